package io.vigil.core.node;

import static io.vigil.core.node.TestClient.encode;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Crc64;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Replicas may be a Redis 7.0: what they are told must not make one drop a transaction, and leave
 * it with the data of its primary.
 */
class OlderReplicaTest {
  private static final String SCRIPT = "redis.pcall(unpack(ARGV))";

  private final CommandTester tester =
      new CommandTester("repl-diskless-sync-delay 0\nenable-debug-command yes");
  private final TestClient replica = tester.follower();

  @BeforeEach
  void follow() {
    tester.run("SET", "first", "1");
    toldSince();
  }

  private String toldSince() {
    replica.pump();
    return replica.takeText();
  }

  private static String transaction(String... commands) {
    return encode("MULTI") + String.join("", commands) + encode("EXEC");
  }

  @Test
  void deadlinesOfFieldsStandInAScript() {
    tester.run("HSETEX", "h", "PX", "50", "FIELDS", "1", "a", "1");
    String deadline = Long.toString(tester.world().wallMs() + 50);
    assertThat(toldSince())
        .isEqualTo(
            transaction(
                encode("HSET", "h", "a", "1"),
                encode("EVAL", SCRIPT, "1", "h", "HPEXPIREAT", "h", deadline, "FIELDS", "1", "a")));
    tester.world().advanceMs(500);
    assertThat(toldSince()).isEqualTo(encode("HDEL", "h", "a"));
  }

  private String dumped(String key) {
    String reply = tester.text("DUMP", key);
    return reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
  }

  @Test
  void fieldsThatKeepTheSameDeadlineAreToldOfTogether() {
    tester.run("HSET", "h", "a", "1", "b", "2", "c", "3");
    tester.run("HEXPIREAT", "h", "33177117420", "FIELDS", "2", "a", "b");
    toldSince();
    tester.run("HSETEX", "h", "KEEPTTL", "FIELDS", "3", "a", "4", "b", "5", "c", "6");
    String script =
        encode(
            "EVAL", SCRIPT, "1", "h", "HPEXPIREAT", "h", "33177117420000", "FIELDS", "2", "a", "b");
    assertThat(toldSince())
        .isEqualTo(transaction(encode("HSET", "h", "a", "4", "b", "5", "c", "6"), script));
  }

  @Test
  void aPayloadWithDeadlinesOfFieldsGoesInBothVersions() {
    tester.run("HSET", "h", "a", "1");
    String plain = dumped("h");
    tester.run("HEXPIRE", "h", "1000", "FIELDS", "1", "a");
    String newer = dumped("h");
    tester.configure("vigil-rdb-format", "valkey");
    String valkey = dumped("h");
    // Without them the fields are written one by one, as those of a table are.
    tester.configure("hash-max-listpack-entries", "0");
    tester.run("HSET", "table", "a", "1");
    String older = dumped("table");
    tester.configure("hash-max-listpack-entries", "128");
    toldSince();
    assertThat(tester.text("RESTORE", "copy", "0", newer)).isEqualTo("+OK\r\n");
    assertThat(toldSince())
        .isEqualTo(
            transaction(
                encode("RESTORE", "copy", "0", older, "ABSTTL"),
                encode(
                    "EVAL", SCRIPT, "1", "copy", "RESTORE", "copy", "0", valkey, "ABSTTL",
                    "REPLACE"),
                encode(
                    "EVAL", SCRIPT, "1", "copy", "RESTORE", "copy", "0", newer, "ABSTTL",
                    "REPLACE")));
    // A payload that everyone reads goes on as it came.
    tester.run("RESTORE", "copy", "0", plain, "REPLACE");
    assertThat(toldSince()).isEqualTo(encode("RESTORE", "copy", "0", plain, "REPLACE"));
  }

  /** As Redis 7.2 dumps a small set: the version alone would make a 7.0 refuse it. */
  @Test
  void aPayloadOfRedis72IsTranslated() {
    byte[] body = "\u0000\u0001v\u000b\u0000".getBytes(StandardCharsets.ISO_8859_1);
    long checksum = Crc64.update(0, body, 0, body.length);
    StringBuilder payload = new StringBuilder(new String(body, StandardCharsets.ISO_8859_1));
    for (int i = 0; i < 8; i++) {
      payload.append((char) (checksum >>> (8 * i) & 0xFF));
    }
    tester.run("SET", "same", "v");
    String older = dumped("same");
    toldSince();
    long deadlineMs = tester.world().wallMs() + 100;
    assertThat(tester.text("RESTORE", "s", "100", payload.toString())).isEqualTo("+OK\r\n");
    assertThat(toldSince())
        .isEqualTo(encode("RESTORE", "s", Long.toString(deadlineMs), older, "ABSTTL"));
  }

  /** An entry that must stay stands between others that go, which no command of 7.0 trims. */
  @Test
  void entriesTrimmedWithRegardToGroupsAreNamed() {
    for (String id : new String[] {"1-0", "2-0", "3-0", "4-0"}) {
      tester.run("XADD", "s", id, "f", "v");
    }
    tester.run("XGROUP", "CREATE", "s", "g", "0");
    tester.run("XREADGROUP", "GROUP", "g", "me", "STREAMS", "s", ">");
    tester.run("XACK", "s", "g", "1-0", "3-0");
    toldSince();
    tester.run("XADD", "s", "ACKED", "MAXLEN", "~", "1", "5-*", "f", "v");
    assertThat(toldSince())
        .isEqualTo(
            transaction(
                encode("XDEL", "s", "3-0"),
                encode("XSETID", "s", "4-0", "MAXDELETEDID", "0-1"),
                encode("XADD", "s", "MAXLEN", "=", "3", "5-0", "f", "v")));
    tester.run("XTRIM", "s", "MINID", "4", "DELREF");
    assertThat(toldSince())
        .isEqualTo(
            transaction(encode("XACK", "s", "g", "2-0"), encode("XTRIM", "s", "MAXLEN", "=", "2")));
    tester.run("XADD", "s", "KEEPREF", "NOMKSTREAM", "6-0", "f", "v");
    assertThat(toldSince()).isEqualTo(encode("XADD", "s", "6-0", "f", "v"));
    tester.run("XTRIM", "s", "ACKED", "MAXLEN", "0");
    assertThat(toldSince()).isEmpty();
  }

  @Test
  void newerBitOperationsAreToldByTheirResult() {
    tester.run("SET", "a", "abc");
    tester.run("SET", "b", "a");
    toldSince();
    assertThat(tester.text("BITOP", "DIFF", "d", "a", "b")).isEqualTo(":3\r\n");
    assertThat(toldSince()).isEqualTo(encode("SET", "d", "\0bc"));
    assertThat(tester.text("BITOP", "DIFF", "d", "none", "nobody")).isEqualTo(":0\r\n");
    assertThat(toldSince()).isEqualTo(encode("DEL", "d"));
  }

  @Test
  void placesWithinAPolygonAreNamed() {
    tester.run("GEOADD", "places", "13.36", "38.11", "Palermo", "2.35", "48.85", "Paris");
    tester.run("SET", "found", "old");
    toldSince();
    String[] search = "GEOSEARCHSTORE found places BYPOLYGON 4 12 37 12 40 16 40 16 37".split(" ");
    assertThat(tester.text(search)).isEqualTo(":1\r\n");
    String score = tester.text("ZSCORE", "places", "Palermo").split("\r\n")[1];
    assertThat(toldSince())
        .isEqualTo(transaction(encode("DEL", "found"), encode("ZADD", "found", score, "Palermo")));
    search[2] = "nowhere";
    assertThat(tester.text(search)).isEqualTo(":0\r\n");
    assertThat(toldSince()).isEqualTo(encode("DEL", "found"));
    assertThat(tester.text(search)).isEqualTo(":0\r\n");
    assertThat(toldSince()).isEmpty();
  }

  @Test
  void countsOfSourcesAreToldByTheirResult() {
    tester.run("ZADD", "z", "5", "a", "6", "b");
    tester.run("SADD", "s", "a");
    toldSince();
    String[] union = "ZUNIONSTORE z 2 z s WEIGHTS 2 0.5 AGGREGATE COUNT".split(" ");
    assertThat(tester.text(union)).isEqualTo(":2\r\n");
    assertThat(toldSince())
        .isEqualTo(transaction(encode("DEL", "z"), encode("ZADD", "z", "2", "b", "2.5", "a")));
    String[] none = "ZINTERSTORE z 2 z none AGGREGATE COUNT".split(" ");
    assertThat(tester.text(none)).isEqualTo(":0\r\n");
    assertThat(toldSince()).isEqualTo(encode("DEL", "z"));
    union[union.length - 1] = "SUM";
    assertThat(tester.text(union)).isEqualTo(":1\r\n");
    assertThat(toldSince()).isEqualTo(encode(union));
  }

  @Test
  void placesTakeTheRoomOfAKeyThatIsDue() {
    tester.run("DEBUG", "SET-ACTIVE-EXPIRE", "0");
    tester.run("GEOADD", "places", "13.36", "38.11", "Palermo");
    tester.run("SET", "found", "old", "PX", "1");
    tester.world().advanceMs(10);
    toldSince();
    String[] search = "GEOSEARCHSTORE found places BYPOLYGON 4 12 37 12 40 16 40 16 37".split(" ");
    assertThat(tester.text(search)).isEqualTo(":1\r\n");
    String score = tester.text("ZSCORE", "places", "Palermo").split("\r\n")[1];
    assertThat(toldSince())
        .isEqualTo(transaction(encode("DEL", "found"), encode("ZADD", "found", score, "Palermo")));
  }

  @Test
  void whatIsCountedWithinBoundsIsTold() {
    tester.run("INCREX", "a", "BYINT", "5", "UBOUND", "3", "SATURATE");
    assertThat(toldSince()).isEqualTo(encode("SET", "a", "3", "KEEPTTL"));
    tester.run("INCREX", "a", "UBOUND", "3");
    assertThat(toldSince()).isEmpty();
    tester.run("INCREX", "a", "PX", "50");
    String deadline = Long.toString(tester.world().wallMs() + 50);
    assertThat(toldSince()).isEqualTo(encode("SET", "a", "4", "PXAT", deadline));
    tester.run("INCREX", "a", "BYFLOAT", "0.5", "PERSIST");
    assertThat(toldSince()).isEqualTo(encode("SET", "a", "4.5"));
    tester.run("INCREX", "a", "BYFLOAT", "0.5", "EXAT", "1");
    assertThat(toldSince()).isEqualTo(encode("DEL", "a"));
  }
}
