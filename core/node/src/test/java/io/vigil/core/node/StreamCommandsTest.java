package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StreamCommandsTest {
  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);
  private final TestClient first = tester.connect();
  private final TestClient second = tester.connect();

  private static String entry(String id, String field, String value) {
    return "*2\r\n$"
        + id.length()
        + "\r\n"
        + id
        + "\r\n*2\r\n$"
        + field.length()
        + "\r\n"
        + field
        + "\r\n$"
        + value.length()
        + "\r\n"
        + value
        + "\r\n";
  }

  @Test
  void aFullNodeKeepsNoRoomToGrow() {
    for (int i = 1; i <= 1700; i++) {
      tester.run("XADD", "s", "1-" + i, "user", "1000000", "event", "v".repeat(100));
    }
    long bytes = Long.parseLong(tester.text("MEMORY", "USAGE", "s").substring(1).strip());
    assertThat(bytes / 1700).isBetween(116L, 125L);
  }

  @Test
  void idsAreMadeByTheClockAndNeverGoBack() {
    String id = tester.text("XADD", "s", "*", "f", "v");
    String next = tester.text("XADD", "s", "*", "f", "v");
    assertThat(next).isEqualTo(id.replace("-0\r\n", "-1\r\n"));
    tester.run("XADD", "s", "18446744073709551615-18446744073709551614", "f", "v");
    assertThat(tester.text("XADD", "s", "*", "f", "v"))
        .isEqualTo("$41\r\n18446744073709551615-18446744073709551615\r\n");
    assertThat(tester.text("XADD", "s", "*", "f", "v")).contains("exhausted");
    shadow.verify();
  }

  @Test
  void waitingReadersGetWhatIsAddedInTheOrderOfTheirWait() {
    assertThat(first.raw("XREAD", "BLOCK", "0", "STREAMS", "other", "s", "$", "$")).isEmpty();
    assertThat(second.raw("XREAD", "BLOCK", "0", "STREAMS", "s", "5-0")).isEmpty();
    tester.run("XADD", "s", "1-0", "f", "v");
    assertThat(first.takeText())
        .isEqualTo("*1\r\n*2\r\n$1\r\ns\r\n*1\r\n" + entry("1-0", "f", "v"));
    assertThat(second.takeText()).isEmpty();
    tester.run("MULTI");
    tester.run("XADD", "s", "6-0", "f", "v");
    tester.run("XDEL", "s", "6-0");
    tester.run("EXEC");
    assertThat(second.takeText()).isEqualTo("*1\r\n*2\r\n$1\r\ns\r\n*0\r\n");
    shadow.verify();
  }

  @Test
  void aGroupGivesEachEntryToOneConsumer() {
    tester.run("XGROUP", "CREATE", "s", "g", "$", "MKSTREAM");
    first.raw("XREADGROUP", "GROUP", "g", "one", "BLOCK", "0", "STREAMS", "s", ">");
    second.raw("XREADGROUP", "GROUP", "g", "two", "BLOCK", "0", "STREAMS", "s", ">");
    tester.run("XADD", "s", "1-0", "f", "v");
    assertThat(first.takeText())
        .isEqualTo("*1\r\n*2\r\n$1\r\ns\r\n*1\r\n" + entry("1-0", "f", "v"));
    assertThat(second.takeText()).isEmpty();
    tester.run("XADD", "s", "2-0", "f", "w");
    assertThat(second.takeText()).contains("2-0");
    assertThat(tester.text("XPENDING", "s", "g"))
        .isEqualTo(
            "*4\r\n:2\r\n$3\r\n1-0\r\n$3\r\n2-0\r\n*2\r\n*2\r\n$3\r\none\r\n$1\r\n1\r\n"
                + "*2\r\n$3\r\ntwo\r\n$1\r\n1\r\n");
    shadow.verify();
  }

  /** As XINFO CONSUMERS tells them: name, pending, idle, inactive of each. */
  private String consumers() {
    return String.join(
        " ",
        tester
            .text("XINFO", "CONSUMERS", "s", "g")
            .lines()
            .filter(line -> !line.startsWith("$") && !line.startsWith("*"))
            .toList());
  }

  @Test
  void consumersAreActiveByWhatTheyAreGiven() {
    tester.run("XGROUP", "CREATE", "s", "g", "$", "MKSTREAM");
    tester.run("XADD", "s", "1-0", "f", "v");
    tester.run("XREADGROUP", "GROUP", "g", "a", "NOACK", "STREAMS", "s", ">");
    tester.run("XADD", "s", "2-0", "f", "v");
    tester.run("XREADGROUP", "GROUP", "g", "b", "STREAMS", "s", ">");
    tester.world().advanceMs(50);
    tester.run("XREADGROUP", "GROUP", "g", "b", "STREAMS", "s", "0");
    String never = "name a pending :0 idle :50 inactive :-1 ";
    assertThat(consumers()).isEqualTo(never + "name b pending :1 idle :0 inactive :50");
    tester.run("COPY", "s", "copy");
    tester.run("RENAME", "copy", "s");
    assertThat(consumers()).isEqualTo(never + "name b pending :1 idle :0 inactive :50");
    tester.run("XCLAIM", "s", "g", "a", "0", "2-0", "JUSTID");
    tester.world().advanceMs(7);
    assertThat(consumers())
        .isEqualTo("name a pending :1 idle :7 inactive :7 name b pending :0 idle :7 inactive :57");
  }

  @Test
  void plusMeansTheLastEntryThatIsThere() {
    assertThat(tester.text("XREAD", "STREAMS", "s", "+")).isEqualTo("*-1\r\n");
    for (String id : new String[] {"1-1", "1-2", "2-0"}) {
      tester.run("XADD", "s", id, "f", "v");
    }
    tester.run("XDEL", "s", "2-0");
    assertThat(tester.text("XREAD", "COUNT", "5", "STREAMS", "s", "+"))
        .isEqualTo("*1\r\n*2\r\n$1\r\ns\r\n*1\r\n*2\r\n$3\r\n1-2\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n");
    tester.run("XTRIM", "s", "MAXLEN", "0");
    assertThat(first.raw("XREAD", "BLOCK", "0", "STREAMS", "s", "+")).isEmpty();
    tester.run("XADD", "s", "3-0", "f", "v");
    assertThat(first.takeText()).contains("3-0");
  }

  @Test
  void waitersOfAGroupAreToldOfItsEnd() {
    tester.run("XGROUP", "CREATE", "s", "g", "$", "MKSTREAM");
    String[] wait = {"XREADGROUP", "GROUP", "g", "one", "BLOCK", "0", "STREAMS", "s", ">"};
    assertThat(first.raw(wait)).isEmpty();
    tester.run("XGROUP", "DESTROY", "s", "g");
    assertThat(first.takeText())
        .isEqualTo("-NOGROUP the consumer group this client was blocked on no longer exists\r\n");
    for (String[] end :
        new String[][] {
          {"DEL", "s"}, {"SET", "s", "x"}, {"FLUSHALL"}, {"RENAME", "s", "t"}, {"SWAPDB", "0", "1"}
        }) {
      tester.run("DEL", "s");
      tester.run("XGROUP", "CREATE", "s", "g", "$", "MKSTREAM");
      assertThat(first.raw(wait)).as(end[0]).isEmpty();
      tester.run(end);
      assertThat(first.takeText())
          .as(end[0])
          .isEqualTo("-UNBLOCKED the stream key no longer exists\r\n");
    }
  }

  @Test
  void theExpiryOfAStreamEndsAWait() {
    tester.run("XGROUP", "CREATE", "s", "g", "$", "MKSTREAM");
    tester.run("PEXPIRE", "s", "50");
    first.raw("XREADGROUP", "GROUP", "g", "one", "BLOCK", "0", "STREAMS", "s", ">");
    tester.world().advanceMs(2000);
    assertThat(first.takeText()).isEqualTo("-UNBLOCKED the stream key no longer exists\r\n");
  }

  /** Files of Redis 5 know less, those of Redis 7.2 one time more. */
  @Test
  void payloadsOfOtherVersionsAreRead() {
    tester.run("XADD", "s", "1-0", "f", "v");
    tester.run("XGROUP", "CREATE", "s", "g", "0", "ENTRIESREAD", "0");
    tester.run("XGROUP", "CREATECONSUMER", "s", "g", "c");
    byte[] payload = ((Reply.Bulk) tester.run("DUMP", "s")).bytes();
    int end = payload.length - 10;
    // Behind the consumer's time stands how much is pending for it: nothing.
    byte[] newer = new byte[payload.length + 8];
    System.arraycopy(payload, 0, newer, 0, end - 1);
    System.arraycopy(payload, end - 1, newer, end + 7, 11);
    newer[0] = 21;
    sign(newer);
    String word = new String(newer, StandardCharsets.ISO_8859_1);
    assertThat(tester.text("RESTORE", "newer", "0", word)).isEqualTo("+OK\r\n");
    assertThat(tester.text("XINFO", "GROUPS", "newer"))
        .isEqualTo(tester.text("XINFO", "GROUPS", "s"));

    // Facts of 8 bytes, of which 3 were there; the number of groups; a group of 18 bytes, of which
    // the fifth says how many entries it has read.
    int facts = end - 18 - 1 - 8;
    ByteArrayOutputStream parts = new ByteArrayOutputStream();
    parts.write(15);
    parts.write(payload, 1, facts + 2);
    parts.write(payload, facts + 8, 5);
    parts.write(payload, facts + 14, payload.length - facts - 14);
    byte[] older = parts.toByteArray();
    sign(older);
    word = new String(older, StandardCharsets.ISO_8859_1);
    assertThat(tester.text("RESTORE", "older", "0", word)).isEqualTo("+OK\r\n");
    assertThat(tester.text("XINFO", "STREAM", "older"))
        .isEqualTo(tester.text("XINFO", "STREAM", "s"));
    assertThat(tester.text("XINFO", "GROUPS", "older"))
        .isEqualTo(tester.text("XINFO", "GROUPS", "s"));
  }

  @Test
  void effectsNameWhatWasChosen() {
    TestClient replica = tester.connect();
    tester.configure("repl-diskless-sync-delay", "0");
    replica.send("SYNC");
    replica.pump();
    replica.takeText();
    tester.run("SELECT", "0");
    tester.run("XADD", "s", "1-*", "f", "v");
    tester.run("XADD", "s", "MAXLEN", "~", "1", "2-*", "f", "v");
    tester.run("XGROUP", "CREATE", "s", "g", "0");
    tester.run("XREADGROUP", "GROUP", "g", "c", "NOACK", "STREAMS", "s", ">");
    tester.run("XTRIM", "s", "MAXLEN", "0");
    replica.pump();
    assertThat(replica.takeText().replaceAll("\\$\\d+\r\nvigil-note:.*", "\\$4\r\nnote"))
        .isEqualTo(
            TestClient.encode("SELECT", "0")
                + TestClient.encode("XADD", "s", "1-0", "f", "v")
                + TestClient.encode("XADD", "s", "MAXLEN", "=", "2", "2-0", "f", "v")
                + TestClient.encode("XGROUP", "CREATE", "s", "g", "0")
                + TestClient.encode("MULTI")
                + TestClient.encode("XGROUP", "CREATECONSUMER", "s", "g", "c")
                + TestClient.encode("PING", "note")
                + TestClient.encode("XGROUP", "SETID", "s", "g", "2-0", "ENTRIESREAD", "2")
                + TestClient.encode("EXEC")
                + TestClient.encode("XTRIM", "s", "MAXLEN", "0"));
  }

  /** Payloads with bytes turned over are refused, or give a whole stream. */
  @Test
  void damagedPayloadsNeverBreakTheData() {
    tester.configure("sanitize-dump-payload", "no");
    for (int i = 1; i <= 30; i++) {
      tester.run("XADD", "s", i + "-0", "field", "value" + i, i % 3 == 0 ? "g" : "f", "7");
    }
    tester.run("XGROUP", "CREATE", "s", "g", "0");
    tester.run("XREADGROUP", "GROUP", "g", "c", "COUNT", "20", "STREAMS", "s", ">");
    tester.run("XDEL", "s", "3-0", "4-0");
    tester.run("DEBUG", "SET-SKIP-CHECKSUM-VALIDATION", "1");
    byte[] payload = ((Reply.Bulk) tester.run("DUMP", "s")).bytes();
    Random random = new Random(5);
    int taken = 0;
    for (int i = 0; i < 3000; i++) {
      byte[] damaged = payload.clone();
      for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
        damaged[1 + random.nextInt(damaged.length - 11)] = (byte) random.nextInt(256);
      }
      sign(damaged);
      String word = new String(damaged, StandardCharsets.ISO_8859_1);
      if (tester.text("RESTORE", "r", "0", word, "REPLACE").equals("+OK\r\n")) {
        taken++;
        tester.node().keyspace().verify();
        tester.run("XRANGE", "r", "-", "+");
        tester.run("XREVRANGE", "r", "+", "-");
        tester.run("XADD", "r", "*", "a", "b");
        tester.run("XAUTOCLAIM", "r", "g", "x", "0", "0");
        tester.run("XTRIM", "r", "MAXLEN", "3");
        tester.node().keyspace().verify();
      }
    }
    assertThat(taken).isBetween(1, 2999);
  }

  /** Gives a payload the checksum that fits. */
  private static void sign(byte[] payload) {
    long sum = io.vigil.core.base.Crc64.update(0, payload, 0, payload.length - 8);
    for (int i = 0; i < 8; i++) {
      payload[payload.length - 8 + i] = (byte) (sum >>> (8 * i));
    }
  }

  /** A node longer than a block lies in chunks, and is changed there. */
  @Test
  void nodesMayBeOfAnySize() {
    tester.configure("stream-node-max-bytes", "0");
    tester.configure("stream-node-max-entries", "0");
    for (int i = 1; i <= 400; i++) {
      tester.run("XADD", "s", i + "-0", "f", "v".repeat(i));
    }
    assertThat(tester.text("XINFO", "STREAM", "s")).contains("radix-tree-keys\r\n:1\r\n");
    assertThat(tester.text("XRANGE", "s", "300-0", "300-0"))
        .isEqualTo("*1\r\n" + entry("300-0", "f", "v".repeat(300)));
    tester.run("XDEL", "s", "300-0");
    tester.run("XTRIM", "s", "MAXLEN", "200");
    assertThat(tester.text("XLEN", "s")).isEqualTo(":200\r\n");
    tester.run("COPY", "s", "t");
    shadow.verify();
  }
}
