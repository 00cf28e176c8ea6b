package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TrackingCommandsTest {
  private static final String ALL = ">2\r\n$10\r\ninvalidate\r\n_\r\n";

  private final CommandTester tester = new CommandTester();
  private final TestClient cache = tester.connect();

  @BeforeEach
  void speaksThree() {
    cache.raw("HELLO", "3");
  }

  private static String told(String... keys) {
    StringBuilder text = new StringBuilder(">2\r\n$10\r\ninvalidate\r\n*" + keys.length + "\r\n");
    for (String key : keys) {
      text.append('$').append(key.length()).append("\r\n").append(key).append("\r\n");
    }
    return text.toString();
  }

  private String infoField(String name) {
    String info = tester.text("INFO", "everything");
    int at = info.indexOf("\r\n" + name + ":") + name.length() + 3;
    return info.substring(at, info.indexOf('\r', at));
  }

  @Test
  void whatWasReadIsToldOnce() {
    cache.raw("CLIENT", "TRACKING", "ON");
    cache.raw("MGET", "a", "b");
    assertThat(infoField("tracking_total_items")).isEqualTo("2");
    tester.run("SET", "a", "1");
    assertThat(cache.takeText()).isEqualTo(told("a"));
    tester.run("SET", "a", "2");
    tester.run("SET", "c", "2");
    assertThat(cache.takeText()).isEmpty();
    tester.run("DEL", "a");
    tester.run("SELECT", "3");
    tester.run("SET", "b", "of another database");
    assertThat(cache.takeText()).isEqualTo(told("b"));
    assertThat(infoField("tracking_total_keys")).isEqualTo("0");
    assertThat(infoField("tracking_clients")).isEqualTo("1");
    cache.hangUp();
    assertThat(infoField("tracking_clients")).isEqualTo("0");
  }

  @Test
  void ownChangesAreToldAfterTheAnswer() {
    cache.raw("CLIENT", "TRACKING", "ON");
    cache.raw("GET", "a");
    assertThat(cache.raw("SET", "a", "1")).isEqualTo("+OK\r\n" + told("a"));
    cache.raw("GET", "a");
    cache.raw("MULTI");
    cache.raw("INCR", "a");
    cache.raw("FLUSHALL");
    cache.raw("GET", "b");
    assertThat(cache.raw("EXEC")).isEqualTo("*3\r\n:2\r\n+OK\r\n_\r\n" + told("a") + ALL);
    cache.raw("CLIENT", "TRACKING", "ON", "NOLOOP");
    cache.raw("GET", "a");
    assertThat(cache.raw("SET", "a", "1")).isEqualTo("+OK\r\n");
  }

  @Test
  void ownChangesAreToldThoughTheTransactionEndsTracking() {
    cache.raw("CLIENT", "TRACKING", "ON");
    cache.raw("MGET", "a", "b");
    cache.raw("MULTI");
    cache.raw("SET", "a", "1");
    cache.raw("CLIENT", "TRACKING", "OFF");
    cache.raw("SET", "b", "1");
    assertThat(cache.raw("EXEC")).isEqualTo("*3\r\n+OK\r\n+OK\r\n+OK\r\n" + told("a"));
    // What counts is what was asked for when the key changed.
    cache.raw("CLIENT", "TRACKING", "ON");
    cache.raw("GET", "a");
    cache.raw("MULTI");
    cache.raw("SET", "a", "2");
    cache.raw("CLIENT", "TRACKING", "OFF");
    cache.raw("CLIENT", "TRACKING", "ON", "NOLOOP");
    assertThat(cache.raw("EXEC")).isEqualTo("*3\r\n+OK\r\n+OK\r\n+OK\r\n" + told("a"));
  }

  @Test
  void flushesAndSwapsMakeAllCopiesVoid() {
    cache.raw("CLIENT", "TRACKING", "ON");
    cache.raw("GET", "a");
    tester.run("FLUSHDB");
    assertThat(cache.takeText()).isEqualTo(ALL);
    assertThat(infoField("tracking_total_keys")).isEqualTo("0");
    tester.run("FLUSHALL", "ASYNC");
    assertThat(cache.takeText()).isEqualTo(ALL);
    tester.run("SWAPDB", "0", "1");
    assertThat(cache.takeText()).isEqualTo(ALL);
  }

  @Test
  void keysWhoseTimeHasComeAreTold() {
    cache.raw("CLIENT", "TRACKING", "ON");
    TestClient prefixes = tester.connect();
    prefixes.raw("HELLO", "3");
    prefixes.raw("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "a");
    tester.run("SET", "a", "1", "PX", "50");
    assertThat(prefixes.takeText()).isEqualTo(told("a"));
    cache.raw("GET", "a");
    tester.world().advanceMs(400);
    assertThat(cache.takeText()).isEqualTo(told("a"));
    assertThat(prefixes.takeText()).isEqualTo(told("a"));
  }

  @Test
  void prefixesAreToldOfWholeBursts() {
    cache.raw("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "b", "PREFIX", "a");
    String burst =
        TestClient.encode("SET", "b2", "1")
            + TestClient.encode("MSET", "c", "1", "b1", "1", "a", "1")
            + TestClient.encode("SET", "b2", "2");
    tester.client().sendRaw(burst);
    assertThat(cache.takeText()).isEqualTo(told("a") + told("b1", "b2"));
    assertThat(infoField("tracking_total_prefixes")).isEqualTo("2");
    assertThat(cache.raw("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "abc"))
        .isEqualTo(
            "-ERR Prefix 'abc' overlaps with an existing prefix 'a'. Prefixes for a single client"
                + " must not overlap.\r\n");
    assertThat(cache.raw("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "x", "PREFIX", "xy"))
        .isEqualTo(
            "-ERR Prefix 'x' overlaps with another provided prefix 'xy'. Prefixes for a single"
                + " client must not overlap.\r\n");
    cache.raw("CLIENT", "TRACKING", "OFF");
    assertThat(infoField("tracking_total_prefixes")).isEqualTo("0");
  }

  private String broadcast(String... prefixes) {
    Stream<String> options = Stream.of(prefixes).flatMap(prefix -> Stream.of("PREFIX", prefix));
    return cache.raw(
        Stream.concat(Stream.of("CLIENT", "TRACKING", "ON", "BCAST"), options)
            .toArray(String[]::new));
  }

  @Test
  void theFirstOverlapInArgumentOrderIsReported() {
    assertThat(broadcast("z", "xc", "ab", "a", "xb", "x"))
        .contains("'xc' overlaps with another provided prefix 'x'");
    assertThat(broadcast("x", "xc", "xb"))
        .contains("'x' overlaps with another provided prefix 'xc'");
    assertThat(broadcast("b", "a", "b")).contains("'b' overlaps with another provided prefix 'b'");
    assertThat(broadcast("mc", "mb", "a")).isEqualTo("+OK\r\n");
    assertThat(broadcast("z", "m", "m")).contains("'m' overlaps with an existing prefix 'mb'");
    assertThat(broadcast("mc")).contains("'mc' overlaps with an existing prefix 'mc'");
    assertThat(broadcast()).isEqualTo("+OK\r\n");
    assertThat(broadcast("z")).contains("'z' overlaps with an existing prefix ''");
  }

  /** Comparing all pairs would take five billion steps. */
  @Test
  void manyPrefixesAreAccepted() {
    for (String end : new String[] {"a", "b"}) {
      assertThat(
              broadcast(IntStream.range(0, 50_000).mapToObj(i -> i + end).toArray(String[]::new)))
          .isEqualTo("+OK\r\n");
    }
    assertThat(infoField("tracking_total_prefixes")).isEqualTo("100000");
  }

  @Test
  void optInAndOptOutHoldForOneCommandOrTransaction() {
    cache.raw("CLIENT", "TRACKING", "ON", "OPTIN");
    cache.raw("GET", "a");
    cache.raw("CLIENT", "CACHING", "YES");
    cache.raw("GET", "b");
    cache.raw("GET", "c");
    cache.raw("CLIENT", "CACHING", "YES");
    cache.raw("MULTI");
    cache.raw("GET", "d");
    cache.raw("EXEC");
    tester.run("MSET", "a", "1", "b", "1", "c", "1", "d", "1");
    assertThat(cache.takeText()).isEqualTo(told("b") + told("d"));
    cache.raw("CLIENT", "TRACKING", "OFF");
    cache.raw("CLIENT", "TRACKING", "ON", "OPTOUT");
    cache.raw("CLIENT", "CACHING", "NO");
    cache.raw("GET", "a");
    cache.raw("GET", "b");
    tester.run("MSET", "a", "1", "b", "1");
    assertThat(cache.takeText()).isEqualTo(told("b"));
  }

  @Test
  void anotherConnectionIsToldInItsOwnWay() {
    TestClient reader = tester.connect();
    TestClient ear = tester.connect();
    ear.raw("CLIENT", "ID");
    String id = ear.raw("CLIENT", "ID").substring(1).trim();
    assertThat(reader.raw("CLIENT", "TRACKING", "ON", "REDIRECT", id)).isEqualTo("+OK\r\n");
    assertThat(reader.raw("CLIENT", "GETREDIR")).isEqualTo(":" + id + "\r\n");
    reader.raw("GET", "a");
    tester.run("SET", "a", "1");
    assertThat(ear.takeText()).isEmpty();
    ear.raw("SUBSCRIBE", "__redis__:invalidate");
    reader.raw("GET", "a");
    tester.run("SET", "a", "1");
    assertThat(ear.takeText())
        .isEqualTo("*3\r\n$7\r\nmessage\r\n$20\r\n__redis__:invalidate\r\n*1\r\n$1\r\na\r\n");
    tester.run("FLUSHALL");
    assertThat(ear.takeText())
        .isEqualTo("*3\r\n$7\r\nmessage\r\n$20\r\n__redis__:invalidate\r\n$-1\r\n");
    assertThat(tester.text("CLIENT", "LIST")).contains("flags=t ").contains(" redir=" + id + " ");
    ear.hangUp();
    reader.raw("HELLO", "3");
    reader.raw("GET", "a");
    tester.run("SET", "a", "1");
    assertThat(reader.takeText())
        .isEqualTo(">2\r\n$21\r\ntracking-redir-broken\r\n:" + id + "\r\n");
    assertThat(reader.raw("CLIENT", "TRACKINGINFO")).contains("$15\r\nbroken_redirect\r\n");
    assertThat(tester.text("CLIENT", "LIST")).contains("flags=tR ");
  }

  @Test
  void tooManyKeysAreForgottenAndTold() {
    cache.raw("CLIENT", "TRACKING", "ON");
    for (int i = 0; i < 250; i++) {
      cache.raw("GET", "k" + i);
    }
    tester.configure("tracking-table-max-keys", "10");
    tester.world().advanceMs(1000);
    assertThat(infoField("tracking_total_keys")).isEqualTo("10");
    assertThat(cache.takeText().split("invalidate", -1)).hasSize(241);
    tester.configure("tracking-table-max-keys", "1");
    assertThat(cache.raw("PING")).startsWith(told("k").substring(0, 24)).endsWith("+PONG\r\n");
  }

  @Test
  void aClientThatWaitedIsToldAfterItsAnswer() {
    cache.raw("CLIENT", "TRACKING", "ON");
    cache.raw("LRANGE", "to", "0", "-1");
    cache.raw("BLMOVE", "from", "to", "LEFT", "LEFT", "0");
    tester.run("RPUSH", "from", "x");
    assertThat(cache.takeText()).isEqualTo("$1\r\nx\r\n" + told("to"));
  }

  @Test
  void aResetConnectionIsToldNothing() {
    cache.raw("CLIENT", "TRACKING", "ON");
    cache.raw("GET", "a");
    cache.raw("RESET");
    assertThat(cache.raw("CLIENT", "GETREDIR")).isEqualTo(":-1\r\n");
    tester.run("SET", "a", "1");
    assertThat(cache.takeText()).isEmpty();
  }

  @Test
  void aClientMayBeCutByWhatAnotherHasSentToIt() {
    tester.configure("client-output-buffer-limit", "normal 100000 0 0");
    tester.run("SET", "a", "x".repeat(99_980));
    TestClient target = tester.connect();
    target.raw("HELLO", "3");
    String id = target.raw("CLIENT", "ID").substring(1).strip();
    cache.raw("CLIENT", "TRACKING", "ON", "REDIRECT", id);
    target.raw("CLIENT", "TRACKING", "ON");
    target.stopReading();
    target.send("GET", "a");
    assertThat(target.isClosed()).isFalse();
    assertThat(tester.text("FLUSHALL")).isEqualTo("+OK\r\n");
    assertThat(target.closedBecause()).isEqualTo("output buffer limit");
  }

  /** EXEC of SET a, a script that takes several turns of the loop, and SET b. */
  private String longTransaction() {
    cache.raw("MULTI");
    cache.raw("SET", "a", "1");
    cache.raw("EVAL", "for i = 1, 3000000 do end return 1", "0");
    cache.raw("SET", "b", "1");
    return cache.raw("EXEC");
  }

  @Test
  void whatALongTransactionChangesIsToldBehindItsAnswer() {
    String answer = "*3\r\n+OK\r\n:1\r\n+OK\r\n";
    cache.raw("CLIENT", "TRACKING", "ON");
    cache.raw("MGET", "a", "b");
    assertThat(longTransaction()).isEqualTo(answer + told("a") + told("b"));
    cache.raw("CLIENT", "TRACKING", "ON", "NOLOOP");
    cache.raw("MGET", "a", "b");
    assertThat(longTransaction()).isEqualTo(answer);
    cache.raw("CLIENT", "TRACKING", "OFF");
    cache.raw("CLIENT", "TRACKING", "ON", "BCAST");
    assertThat(longTransaction()).isEqualTo(answer + told("a", "b"));
    cache.raw("CLIENT", "TRACKING", "ON", "BCAST", "NOLOOP");
    assertThat(longTransaction()).isEqualTo(answer);
  }

  @Test
  void theChoiceHoldsForACommandThatIsHeldBack() {
    cache.raw("CLIENT", "TRACKING", "ON", "OPTIN");
    cache.raw("CLIENT", "CACHING", "YES");
    tester.run("CLIENT", "PAUSE", "600", "ALL");
    assertThat(cache.raw("GET", "a")).isEmpty();
    tester.world().advanceMs(601);
    assertThat(cache.raw("GET", "b")).isEqualTo("_\r\n_\r\n");
    tester.run("MSET", "a", "1", "b", "1");
    assertThat(cache.takeText()).isEqualTo(told("a"));
  }
}
