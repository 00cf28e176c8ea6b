package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ClientCommandsTest {
  private final CommandTester tester = new CommandTester();

  @Test
  void namesAndLines() {
    assertThat(tester.text("CLIENT", "GETNAME")).isEqualTo("$-1\r\n");
    assertThat(tester.text("CLIENT", "SETNAME", "me")).isEqualTo("+OK\r\n");
    assertThat(tester.text("CLIENT", "GETNAME")).isEqualTo("$2\r\nme\r\n");
    assertThat(tester.text("CLIENT", "ID")).isEqualTo(":1\r\n");
    tester.world().advanceMs(3500);
    assertThat(tester.text("CLIENT", "INFO"))
        .contains("id=1 addr=127.0.0.1:50000 laddr=127.0.0.1:6379 fd=8 name=me age=3 idle=0")
        .contains(" flags=N db=0 sub=0 psub=0 ssub=0 multi=-1 qbuf=")
        .contains(" cmd=client|info user=default redir=-1 resp=2 lib-name= lib-ver= watch=0");
    TestClient other = tester.connect();
    other.send("SUBSCRIBE", "x");
    assertThat(tester.text("CLIENT", "LIST").lines().filter(l -> l.startsWith("id="))).hasSize(2);
    assertThat(tester.text("CLIENT", "LIST", "TYPE", "pubsub"))
        .contains("id=2")
        .doesNotContain("id=1");
    assertThat(tester.text("CLIENT", "LIST", "ID", "1", "7"))
        .contains("id=1")
        .doesNotContain("id=2");
    assertThat(tester.text("CLIENT", "LIST", "TYPE", "x"))
        .isEqualTo("-ERR Unknown client type 'x'\r\n");
  }

  @Test
  void kills() {
    TestClient other = tester.connect();
    assertThat(tester.text("CLIENT", "KILL", "1.2.3.4:5")).isEqualTo("-ERR No such client\r\n");
    assertThat(tester.text("CLIENT", "KILL", "ID", "2", "TYPE", "normal")).isEqualTo(":1\r\n");
    assertThat(other.isClosed()).isTrue();
    assertThat(tester.text("CLIENT", "KILL", "TYPE", "normal")).isEqualTo(":0\r\n");
    assertThat(tester.text("CLIENT", "KILL", "ID", "0"))
        .isEqualTo("-ERR client-id should be greater than 0\r\n");
    assertThat(tester.text("CLIENT", "KILL", "127.0.0.1:50000")).isEqualTo("+OK\r\n");
    assertThat(tester.client().isClosed()).isTrue();
  }

  @Test
  void librariesTellWhoTheyAre() {
    assertThat(tester.text("CLIENT", "SETINFO", "lib-name", "jedis")).isEqualTo("+OK\r\n");
    assertThat(tester.text("CLIENT", "SETINFO", "LIB-VER", "7.0")).isEqualTo("+OK\r\n");
    assertThat(tester.text("CLIENT", "SETINFO", "LIB-VER", "a b"))
        .isEqualTo("-ERR lib-ver cannot contain spaces, newlines or special characters.\r\n");
    assertThat(tester.text("CLIENT", "SETINFO", "os", "x"))
        .isEqualTo("-ERR Unrecognized option 'os'\r\n");
    tester.run("RESET");
    assertThat(tester.text("CLIENT", "INFO")).contains(" lib-name=jedis lib-ver=7.0 ");
  }

  @Test
  void newerFieldsCountWhatAClientDid() {
    TestClient other = tester.connect();
    other.raw("WATCH", "a", "b");
    other.raw("CLIENT", "CAPA", "redirect");
    assertThat(tester.text("CLIENT", "LIST", "CAPA", "r"))
        .containsOnlyOnce("laddr=")
        .endsWith(" watch=2 capa=r tot-net-in=69 tot-net-out=10 tot-cmds=2\n\r\n");
    tester.connect().raw("SUBSCRIBE", "news");
    tester.run("CLIENT", "PAUSE", "500", "WRITE");
    assertThat(tester.text("INFO", "clients").lines())
        .contains(
            "pubsub_clients:1",
            "watching_clients:1",
            "total_watched_keys:2",
            "paused_reason:client_pause",
            "paused_actions:write",
            "paused_timeout_milliseconds:500");
  }

  /** The IDs of the clients that CLIENT LIST shows under {@code filter}, or its error. */
  private String listed(String filter) {
    String text = tester.text(("CLIENT LIST " + filter).split(" "));
    if (text.startsWith("-")) {
      return text.strip();
    }
    return text.lines()
        .filter(line -> line.startsWith("id="))
        .map(line -> line.substring(3, line.indexOf(' ')))
        .collect(Collectors.joining(" "));
  }

  @Test
  void filtersHoldTogether() {
    tester.world().advanceMs(10_000);
    TestClient other = tester.connect();
    other.raw("CLIENT", "SETINFO", "LIB-NAME", "lettuce");
    other.raw("CLIENT", "SETNAME", "it");
    other.raw("SELECT", "3");
    tester.connectFrom("[::1]:9").raw("CLIENT", "NO-TOUCH", "ON");
    assertThat(listed("ID 3 1 3")).isEqualTo("3 1 3");
    assertThat(listed("ID 3 1 SKIPME yes")).isEqualTo("3");
    assertThat(listed("NOT-ID 3 1")).isEqualTo("2");
    assertThat(listed("IP ::1")).isEqualTo("3");
    assertThat(listed("IP 127.0.0.1 not-db 0")).isEqualTo("2");
    assertThat(listed("NAME it LIB-NAME lettuce")).isEqualTo("2");
    assertThat(listed("NAME it NOT-LIB-NAME lettuce")).isEmpty();
    assertThat(listed("FLAGS T")).isEqualTo("3");
    assertThat(listed("NOT-FLAGS T TYPE normal")).isEqualTo("1 2");
    assertThat(listed("MAXAGE 10")).isEqualTo("1");
    assertThat(listed("TYPE primary")).isEmpty();
    assertThat(listed("DB 1 DB 3")).isEqualTo("2");
    tester.world().advanceMs(60_000);
    assertThat(listed("IDLE 60 USER default")).isEqualTo("2 3");
    assertThat(tester.text("CLIENT", "KILL", "MAXAGE", "61")).isEqualTo(":0\r\n");
    assertThat(tester.text("CLIENT", "KILL", "MAXAGE", "60", "NOT-DB", "3")).isEqualTo(":1\r\n");
    assertThat(listed("")).isEqualTo("1 2");
  }

  @Test
  void wrongFiltersAreRefusedInTheWordsOfOthers() {
    assertThat(listed("ID 1 x")).isEqualTo("-ERR Invalid client ID");
    assertThat(listed("ID")).isEqualTo("-ERR syntax error");
    assertThat(listed("NOT-SKIPME yes")).isEqualTo("-ERR syntax error");
    assertThat(listed("FLAGS NQ")).isEqualTo("-ERR Unknown flags found in the provided filter: NQ");
    assertThat(listed("MAXAGE 0")).isEqualTo("-ERR maxage should be greater than 0");
    assertThat(listed("IDLE x")).isEqualTo("-ERR idle is not an integer or out of range");
    assertThat(listed("DB 16")).isEqualTo("-ERR DB number should be between 0 and 15");
    assertThat(listed("USER nobody")).isEqualTo("-ERR No such user 'nobody'");
    assertThat(tester.text("CLIENT", "KILL", "ID", "10", "x")).isEqualTo("-ERR syntax error\r\n");
    assertThat(tester.text("CLIENT", "KILL", "ID", "x"))
        .isEqualTo("-ERR client-id should be greater than 0\r\n");
  }

  @Test
  void whoDoesNotTouchLeavesKeysIdle() {
    tester.run("SET", "k", "v");
    tester.run("CLIENT", "NO-TOUCH", "ON");
    tester.world().advanceMs(100_000);
    tester.run("GET", "k");
    tester.run("EVAL", "return redis.call('GET', 'k')", "1", "k");
    assertThat(tester.text("OBJECT", "IDLETIME", "k")).isEqualTo(":100\r\n");
    tester.run("MULTI");
    tester.run("TOUCH", "k");
    tester.run("EXEC");
    assertThat(tester.text("OBJECT", "IDLETIME", "k")).isEqualTo(":0\r\n");
    tester.world().advanceMs(50_000);
    tester.run("GET", "k");
    assertThat(tester.text("OBJECT", "IDLETIME", "k")).isEqualTo(":50\r\n");
    tester.connect().raw("GET", "k");
    assertThat(tester.text("OBJECT", "IDLETIME", "k")).isEqualTo(":0\r\n");
    tester.run("RESET");
    tester.world().advanceMs(50_000);
    tester.run("GET", "k");
    assertThat(tester.text("OBJECT", "IDLETIME", "k")).isEqualTo(":0\r\n");
  }

  @Test
  void repliesCanBeTurnedOff() {
    assertThat(tester.text("CLIENT", "REPLY", "SKIP")).isEmpty();
    assertThat(tester.text("PING")).isEmpty();
    assertThat(tester.text("PING")).isEqualTo("+PONG\r\n");
    assertThat(tester.text("CLIENT", "REPLY", "OFF")).isEmpty();
    assertThat(tester.text("PING")).isEmpty();
    assertThat(tester.text("NOPE")).isEmpty();
    assertThat(tester.text("CLIENT", "REPLY", "ON")).isEqualTo("+OK\r\n");
    assertThat(tester.text("PING")).isEqualTo("+PONG\r\n");
  }

  @Test
  void aSkippedReplyStaysSkippedWhenTheCommandWaits() {
    tester.run("CLIENT", "PAUSE", "1000", "WRITE");
    String skip = TestClient.encode("CLIENT", "REPLY", "SKIP");
    tester.client().sendRaw(skip + TestClient.encode("SET", "a", "1") + "ECHO 1\r\n");
    tester.world().advanceMs(1001);
    assertThat(tester.client().takeText()).isEqualTo("$1\r\n1\r\n");
    tester.client().sendRaw(skip + TestClient.encode("BLPOP", "none", "1") + "ECHO 2\r\n");
    tester.world().advanceMs(1001);
    assertThat(tester.client().takeText()).isEqualTo("$1\r\n2\r\n");
  }

  @Test
  void aSkippedReplyStaysSkippedWhenTheCommandIsToTellOfAllInput() {
    String skip = TestClient.encode("CLIENT", "REPLY", "SKIP");
    for (String telling : List.of("INFO", "CLIENT LIST")) {
      tester.client().sendRaw(skip + telling + "\r\nECHO 1\r\nECHO 2\r\n");
      assertThat(tester.client().takeText()).isEqualTo("$1\r\n1\r\n$1\r\n2\r\n");
    }
  }

  @Test
  void namesOfWhatAClientListensToAndWatchesAreCounted() {
    TestClient other = tester.connect();
    String id = other.raw("CLIENT", "ID").substring(1).strip();
    long before = memoryOf(id);
    other.raw("WATCH", "k".repeat(10_000));
    other.raw("WATCH", "l".repeat(10_000));
    assertThat(memoryOf(id) - before).isBetween(20_000L, 21_000L);
    other.raw("UNWATCH");
    assertThat(memoryOf(id)).isEqualTo(before);
    other.raw("SUBSCRIBE", "c".repeat(10_000));
    other.raw("PSUBSCRIBE", "p".repeat(10_000));
    other.raw("SSUBSCRIBE", "s".repeat(10_000));
    assertThat(memoryOf(id) - before).isBetween(30_000L, 31_000L);
    other.raw("UNSUBSCRIBE");
    other.raw("PUNSUBSCRIBE");
    other.raw("SUNSUBSCRIBE");
    assertThat(memoryOf(id)).isEqualTo(before);
  }

  private long memoryOf(String id) {
    String line = tester.text("CLIENT", "LIST", "ID", id);
    return Long.parseLong(line.replaceAll("(?s).* tot-mem=(\\d+) .*", "$1"));
  }

  @Test
  void pauseHoldsBackAndKeepsOrder() {
    TestClient other = tester.connect();
    assertThat(other.raw("CLIENT", "PAUSE", "1000")).isEqualTo("+OK\r\n");
    tester.client().sendRaw(TestClient.encode("ECHO", "1") + TestClient.encode("ECHO", "2"));
    assertThat(tester.client().takeText()).isEmpty();
    tester.world().advanceMs(999);
    assertThat(tester.client().takeText()).isEmpty();
    tester.world().advanceMs(2);
    assertThat(tester.client().takeText()).isEqualTo("$1\r\n1\r\n$1\r\n2\r\n");
  }

  @Test
  void pauseOfWritesLetsReadsPass() {
    tester.run("CLIENT", "PAUSE", "100000", "WRITE");
    assertThat(tester.text("PING")).isEqualTo("+PONG\r\n");
    TestClient other = tester.connect();
    assertThat(other.raw("PUBLISH", "c", "m")).isEmpty();
    assertThat(tester.text("CLIENT", "LIST")).contains("flags=b");
    assertThat(tester.text("CLIENT", "UNPAUSE")).isEqualTo("+OK\r\n");
    assertThat(other.takeText()).isEqualTo(":0\r\n");
  }

  @Test
  void pauseChecksItsWords() {
    assertThat(tester.text("CLIENT", "PAUSE", "x"))
        .isEqualTo("-ERR timeout is not an integer or out of range\r\n");
    assertThat(tester.text("CLIENT", "PAUSE", "-1")).isEqualTo("-ERR timeout is negative\r\n");
    assertThat(tester.text("CLIENT", "PAUSE", "1", "x"))
        .isEqualTo("-ERR CLIENT PAUSE mode must be WRITE or ALL\r\n");
  }

  @Test
  void slowReadersAreCutAtTheHardLimit() {
    tester.configure("client-output-buffer-limit", "pubsub 100000 0 0");
    TestClient slow = tester.connect();
    slow.send("SUBSCRIBE", "c");
    slow.stopReading();
    String message = "x".repeat(10_000);
    for (int i = 0; i < 9; i++) {
      assertThat(tester.text("PUBLISH", "c", message)).isEqualTo(":1\r\n");
    }
    tester.run("PUBLISH", "c", message);
    assertThat(slow.isClosed()).isTrue();
    assertThat(tester.world().logged())
        .anyMatch(
            line ->
                line.startsWith("Client id=2 ")
                    && line.endsWith(
                        " scheduled to be closed ASAP for overcoming of output buffer limits."));
    assertThat(tester.text("PUBLISH", "c", message)).isEqualTo(":0\r\n");
  }

  @Test
  void softLimitNeedsTime() {
    tester.configure("client-output-buffer-limit", "pubsub 0 5000 3");
    TestClient slow = tester.connect();
    slow.send("SUBSCRIBE", "c");
    slow.stopReading();
    tester.run("PUBLISH", "c", "x".repeat(10_000));
    tester.world().advanceMs(3000);
    tester.run("PUBLISH", "c", "x");
    assertThat(slow.isClosed()).isFalse();
    tester.world().advanceMs(2000);
    tester.run("PUBLISH", "c", "x");
    assertThat(slow.isClosed()).isTrue();
  }

  /**
   * At most the second that is begun and a tenth more, whenever it was that the limit was reached.
   */
  @Test
  void softLimitHoldsWithoutTraffic() {
    tester.configure("client-output-buffer-limit", "pubsub 0 5000 3");
    tester.run("CONFIG", "SET", "hz", "7"); // whose runs fall on other parts of each second
    for (int phase = 0; phase < 10; phase++) {
      tester.world().advanceMs(130);
      TestClient slow = tester.connect();
      slow.send("SUBSCRIBE", "c");
      slow.stopReading();
      tester.run("PUBLISH", "c", "x".repeat(10_000));
      tester.world().advanceMs(3000);
      assertThat(slow.isClosed()).isFalse();
      tester.world().advanceMs(1150);
      assertThat(slow.isClosed()).isTrue();
    }
  }

  @Test
  void queriesHaveALimit() {
    tester.node().sessions().settings().clientQueryBufferLimitBytes.adjust(50_000);
    tester.client().sendRaw("*2\r\n$4\r\nECHO\r\n$100000\r\n" + "x".repeat(60_000));
    assertThat(tester.client().isClosed()).isTrue();
    assertThat(tester.world().logged())
        .anyMatch(line -> line.startsWith("Closing client that reached max query buffer length:"));
  }
}
