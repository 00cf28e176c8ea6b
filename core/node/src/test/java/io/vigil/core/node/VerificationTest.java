package io.vigil.core.node;

import static io.vigil.core.node.ComparedPair.ALL_BUCKETS;
import static io.vigil.core.node.ComparedPair.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.SnapshotCursor;
import io.vigil.core.replication.verify.KeyPrint;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** REPLCONF VERIFY. {@link DataTypeContractTest} plants a difference in every type. */
class VerificationTest {
  private final CommandTester primary = new CommandTester("appendonly yes");
  private final CommandTester replica = new CommandTester("appendonly yes");
  private final ComparedPair pair = new ComparedPair(primary, replica);

  private static void run(CommandTester node, String commands) {
    for (String command : commands.split(";\\s*")) {
      assertThat(node.text(command.split(" "))).as(command).doesNotStartWith("-");
    }
  }

  private void replicate(String commands) {
    run(primary, commands);
    pair.relay();
  }

  @Test
  void findsValuesTypesTtlsAndMissingKeys() {
    String longValue = "x".repeat(300_000);
    replicate("MSET same 1 value 1 type 1 ttl 1 lost 1 moved 1 long " + longValue);
    replicate("SET later 1 EX 100; HSET field a 1 b 2; RPUSH order a b; HSET swap a 1 b 2");
    assertThat(pair.differences()).isEmpty();
    run(
        replica,
        """
        SET value 2; DEL type; SADD type 1; EXPIRE ttl 100; DEL lost; MOVE moved 1; SET extra 1;
        SETRANGE long 299999 y; EXPIRE later 200; HEXPIRE field 100 FIELDS 1 a;
        LMOVE order order LEFT RIGHT; HSET swap a 2 b 1\
        """);
    assertThat(String.join(" ", pair.differences()))
        .isEqualTo("extra field later long lost moved order swap ttl type value");
  }

  @Test
  void countingAHyperLogLogOnEitherNodeIsNoDifference() {
    replicate("PFADD visitors a b c");
    assertThat(replica.text("PFCOUNT", "visitors")).contains("3");
    assertThat(replica.text("GET", "visitors")).isNotEqualTo(primary.text("GET", "visitors"));
    assertThat(pair.differences()).isEmpty();
    replicate("PFCOUNT visitors");
    assertThat(pair.differences()).isEmpty();
    run(replica, "PFADD visitors d");
    assertThat(pair.differences()).containsExactly("visitors");
  }

  @Test
  void findsFunctions() {
    String library = "#!lua name=lib\nredis.register_function('f', function() return %d end)";
    primary.run("FUNCTION", "LOAD", library.formatted(1));
    assertThat(pair.differences()).isEmpty();
    replica.run("FUNCTION", "LOAD", "REPLACE", library.formatted(2));
    assertThat(pair.differences()).containsExactly("#!lua name=lib");
  }

  @Test
  void findsConsumerGroupsButNotWhatReadsChange() {
    for (String key : List.of("same", "acked", "claimed", "position", "last")) {
      replicate(
          "XADD @ 1 a b; XGROUP CREATE @ g 0; XREADGROUP GROUP g c STREAMS @ >".replace("@", key));
    }
    primary.world().advanceMs(500);
    replicate("XREADGROUP GROUP g c STREAMS same 0; XAUTOCLAIM same g idle 99999 0");
    assertThat(pair.differences()).isEmpty();
    run(
        replica,
        "XACK acked g 1; XCLAIM claimed g d 0 1; XGROUP SETID position g 0; XSETID last 5");
    assertThat(pair.differences()).containsExactly("acked", "claimed", "last", "position");
  }

  @Test
  void ignoresEncodings() {
    run(
        replica,
        "CONFIG SET hash-max-listpack-entries 0 zset-max-listpack-entries 0 set-max-intset-entries"
            + " 0 list-max-listpack-size 1 stream-node-max-entries 1");
    replicate(
        "HSET h a 1 b 2 c 3; HEXPIRE h 100 FIELDS 1 b; ZADD z -0 a 0.1 b inf c; SADD s 3 1 2");
    replicate("RPUSH l 1 b c; XADD x 1 a b; XADD x 2 a c; XADD x 3 d e; XDEL x 2; SET n 12");
    run(replica, "SET n 1; APPEND n 2");
    String padding = "p".repeat(20_000);
    run(
        replica,
        "HSET h @ 1; HDEL h @; ZADD z 1 @; ZREM z @; SADD s @; SREM s @".replace("@", padding));
    assertThat(pair.differences()).isEmpty();
  }

  @Test
  void judgesExpiryByThePrimarysClock() {
    primary.node().keyspace().settings().activeExpiry = false;
    replicate("SET gone 1 PX 100; HSET h a 1; HPEXPIRE h 100 FIELDS 1 a; SET stays 1 EX 5");
    run(replica, "DEL gone h");
    primary.world().advanceMs(200);
    replica.world().advanceMs(6000);
    assertThat(pair.differences()).isEmpty();
  }

  @Test
  void theMarkerStaysOutOfTheAof() {
    replicate("SET a 1");
    pair.differences();
    replicate("SET b 2");
    for (CommandTester node : List.of(primary, replica)) {
      node.world().advanceMs(1000);
      StringBuilder files = new StringBuilder();
      for (String name : node.disk().list("appendonlydir")) {
        files.append(
            new String(node.disk().bytes("appendonlydir/" + name), StandardCharsets.ISO_8859_1));
      }
      assertThat(files).contains("SET").doesNotContain("GETACK");
    }
  }

  @Test
  void aSaveOrAFlushInterruptsARound() {
    replicate("SET a 1");
    replica.configure("rdb-key-save-delay", "1000000");
    pair.start();
    primary.client().arrives(TestClient.encode("FLUSHALL"));
    replica.client().arrives(TestClient.encode("BGSAVE"));
    pair.toPrimary.pump();
    pair.toPrimary.next();
    pair.relay();
    assertThat(result(pair.toPrimary).getFirst().asText()).isEqualTo("INTERRUPTED");
    assertThat(result(pair.toReplica).getFirst().asText()).isEqualTo("INTERRUPTED");
  }

  @Test
  void aRoundEndsWithItsConnection() {
    replicate("SET a 1");
    pair.start();
    assertThat(primary.node().keyspace().hasSnapshot()).isTrue();
    pair.toPrimary.hangUp();
    assertThat(primary.node().keyspace().hasSnapshot()).isFalse();
  }

  @Test
  void leavesTheStreamAloneInAPauseOrTransaction() {
    primary.run("REPLCONF", "VERIFY", "PREPARE", "id", ALL_BUCKETS);
    long offset = primary.node().stream().offset();
    run(primary, "MULTI; REPLCONF VERIFY START");
    assertThat(primary.text("EXEC")).contains("-TRYAGAIN");
    run(primary, "CLIENT PAUSE 1000 WRITE");
    assertThat(primary.text("REPLCONF", "VERIFY", "START")).startsWith("-TRYAGAIN");
    assertThat(primary.node().stream().offset()).isEqualTo(offset);
  }

  @Test
  void onlyItsPrimaryStartsAReplicasRound() {
    replica.run("REPLCONF", "VERIFY", "PREPARE", "id", ALL_BUCKETS);
    assertThat(replica.text("REPLCONF", "VERIFY", "START")).contains("not a primary");
    replica.client().send("REPLCONF", "GETACK", "verify:id:1");
    assertThat(result(replica.client()).getFirst().asText()).isEqualTo("WAITING");
  }

  @Test
  void needsTheRightToReadEverything() {
    run(primary, "ACL SETUSER weak on nopass ~* +@all -psync; AUTH weak x");
    assertThat(primary.text("REPLCONF", "VERIFY", "PREPARE", "id", "x")).startsWith("-NOPERM");
  }

  @Test
  void refusesMalformedRequests() {
    assertThat(primary.text("REPLCONF", "VERIFY", "START")).startsWith("-ERR No comparison");
    assertThat(primary.text("REPLCONF", "VERIFY", "RESULT")).startsWith("-ERR No comparison");
    assertThat(primary.text("REPLCONF", "VERIFY", "PREPARE", "a:1", "")).startsWith("-ERR syntax");
    assertThat(primary.text("REPLCONF", "VERIFY", "PREPARE", "a", ALL_BUCKETS + "x"))
        .startsWith("-ERR syntax");
  }

  /** If this changes, so must {@code Fingerprint.VERSION}. */
  @Test
  void fingerprintsAreStable() {
    replicate("SET s text; HSET h a 1; ZADD z 1.5 a; XADD x 1 a b; JSON.SET j $ [1]");
    pair.start();
    pair.toPrimary.pump();
    pair.toPrimary.next();
    assertThat(
            KeyPrint.decode(result(pair.toPrimary).get(4).bytes()).stream()
                .mapToLong(key -> key.id() ^ key.value())
                .sum())
        .isEqualTo(-6959431052604479212L);
  }

  @Test
  void aLargeDocumentIsMeasuredInSmallSteps() {
    primary.run("JSON.SET", "j", "$", "[" + "\"0123456789abcdef\",".repeat(60_000) + "0]");
    SnapshotCursor cursor = primary.node().keyspace().openSnapshot();
    ImageBuffer image = new ImageBuffer(1 << 20);
    int steps = 0;
    for (; image.length() < 16_000; steps++) {
      cursor.step(32 * 1024 / 64, image);
    }
    cursor.close();
    assertThat(steps).isGreaterThan(20);
  }
}
