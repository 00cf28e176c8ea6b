package io.vigil.core.persist.store;

import static io.vigil.core.node.RdbFiles.withKey;
import static io.vigil.core.node.StorageTester.AOF;
import static io.vigil.core.node.StorageTester.INCREMENT;
import static io.vigil.core.node.StorageTester.started;
import static io.vigil.core.node.TestClient.encode;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Latin1;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.node.RdbFiles;
import io.vigil.core.node.StorageTester;
import io.vigil.core.node.StrictDisk;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.session.Session;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** RESTORE, RESTORE-BATCH and RESTORE-PARTS: what they store, refuse and propagate. */
class RestoreCommandsTest {
  private static final String TEXT =
      payload(
          out -> {
            out.octet(RdbFormat.TYPE_STRING);
            out.string("12");
          });

  private StorageTester node = started(AOF);

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  private static String payload(Consumer<RdbEncoder> value) {
    RdbEncoder out = new RdbEncoder(true);
    value.accept(out);
    return text(DumpPayload.of(out, RdbFormat.WRITTEN_VERSION));
  }

  private static String entry(String payload, long expiryMs) {
    return text(RestoreBatchCommand.entry(Latin1.bytes(payload), expiryMs));
  }

  private String restore(String ttl, String... options) {
    return node.run(
        Stream.concat(Stream.of("RESTORE", "key", ttl, TEXT), Stream.of(options))
            .toArray(String[]::new));
  }

  private void becomeImport() {
    node.node.replication().service.reserveFor(ByteString.of(Session.IMPORT_NAME + "1"));
    node.run("CLIENT", "SETNAME", Session.IMPORT_NAME + "1");
    assertThat(node.run("CLIENT", "IMPORT-SOURCE", "ON")).isEqualTo("+OK");
  }

  private void assertALaterReplayAgrees() {
    assertThat(node.node.propagation().isInUnit()).isFalse();
    StorageTester replay = new StorageTester(AOF, node.disk.files());
    replay.world.passMs(1000);
    assertThat(replay.load().run("DEBUG", "DIGEST")).isEqualTo(node.run("DEBUG", "DIGEST"));
    assertThat(replay.run("PEXPIRETIME", "key")).isEqualTo(node.run("PEXPIRETIME", "key"));
  }

  @Test
  void badOptionsAreRefused() {
    assertThat(restore("-1")).contains("Invalid TTL");
    assertThat(restore("0", "IDLETIME", "-1")).contains("Invalid IDLETIME");
    assertThat(restore("0", "FREQ", "-1")).contains("Invalid FREQ");
    assertThat(restore("0", "FREQ", "256")).contains("Invalid FREQ");
    assertThat(
            Stream.of("FREQ", "IDLETIME", "OTHER 1", "FREQ 1 IDLETIME 1", "IDLETIME 1 FREQ 1")
                .map(options -> restore("0", options.split(" "))))
        .containsOnly("-ERR syntax error");
    assertThat(node.data.isEmpty()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "lru, IDLETIME, 0, 0",
    "lru, IDLETIME, 90, 0",
    "lfu, FREQ, 0, 5",
    "lfu, FREQ, 255, 5"
  })
  void theUsageIsAsGivenOrThatOfANewKey(String policy, String option, String value, int initial) {
    node.run("CONFIG", "SET", "maxmemory-policy", "allkeys-" + policy);
    restore("0");
    assertThat(node.run("OBJECT", option, "key")).isEqualTo(":" + initial);
    assertThat(restore("0")).startsWith("-BUSYKEY");
    restore("0", "REPLACE", option, value);
    assertThat(node.run("OBJECT", option, "key")).isEqualTo(":" + value);
    assertThat(node.disk.text(INCREMENT)).doesNotContain("ABSTTL");
  }

  @Test
  void aTtlIsPropagatedAsAPointInTimeAndAPastOneAsADeletion() {
    node.run("CONFIG", "SET", "vigil-redis-version", "8");
    assertThat(restore("1", "ABSTTL")).isEqualTo("+OK");
    assertThat(restore("1", "ABSTTL", "REPLACE")).isEqualTo("+OK");
    assertThat(node.disk.text(INCREMENT)).isEmpty();
    restore("" + (node.world.wallMs() + 7000), "ABSTTL");
    assertThat(node.run("PTTL", "key")).isEqualTo(":7000");
    assertThat(node.disk.text(INCREMENT)).containsOnlyOnce("ABSTTL");
    restore("5000", "REPLACE");
    assertThat(node.run("PTTL", "key")).isEqualTo(":5000");
    assertALaterReplayAgrees();
    restore("1", "ABSTTL", "REPLACE");
    assertThat(node.data.isEmpty()).isTrue();
    assertThat(node.disk.text(INCREMENT)).contains(encode("DEL", "key"));
  }

  @ParameterizedTest
  @CsvSource({
    "RAW, 2, raw",
    "EMBSTR, 2, embstr",
    "EMBSTR, 44, embstr",
    "EMBSTR, 45, raw",
    "INT, 2, int"
  })
  void aMovedStringKeepsItsEncodingIfThatFits(Encoding former, int digits, String expected) {
    node.run(
        "RESTORE",
        "key",
        "0",
        payload(
            out -> {
              out.octet(RdbFormat.TYPE_STRING);
              out.string("1".repeat(digits));
              DumpPayload.addEncoding(out, former.code());
            }));
    assertThat(node.run("OBJECT", "ENCODING", "key")).endsWith(expected);
  }

  @Test
  void aBatchStopsAtItsFirstBadEntry() {
    becomeImport();
    String good = entry(TEXT, 0);
    assertThat(node.run("RESTORE-BATCH", "a", good, "b")).contains("wrong number");
    String emptyList =
        payload(
            out -> {
              out.octet(1);
              out.length(0);
            });
    assertThat(node.run("RESTORE-BATCH", "a", entry(emptyList, 0), "b", good))
        .endsWith("it is empty");
    assertThat(node.run("RESTORE-BATCH", "a", "\1" + good)).endsWith("checksum is wrong");
    assertThat(node.run("RESTORE-BATCH", "key", entry(TEXT, node.world.wallMs() + 5000), "b", good))
        .isEqualTo("+OK");
    assertThat(node.data.size()).isEqualTo(2).isEqualTo(node.persistence.state().changes);
    assertThat(node.disk.text(INCREMENT)).doesNotContain("RESTORE-BATCH");
    assertALaterReplayAgrees();
  }

  @Test
  void aReplicaMirrorsThePartOfABatchThatItHasStored() {
    node.session.becomePrimary(() -> {});
    String good = entry(TEXT, 0);
    node.run("RESTORE-BATCH", "a", good, "b", "bad");
    assertThat(node.disk.text(INCREMENT))
        .contains(encode("RESTORE-BATCH", "a", good))
        .containsOnlyOnce("RESTORE");
    assertThat(node.session.hasFailed()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"RESTORE-BATCH", "RESTORE-PARTS"})
  void aValueThatDoesNotFitIsRefusedToAClientAndFailsAPrimarysLink(String command) {
    byte[] value = new byte[9 << 20];
    String payload =
        payload(
            out -> {
              out.octet(RdbFormat.TYPE_STRING);
              out.string(value, 0, value.length);
            });
    String part =
        RdbFiles.of(
            writer -> {
              writer.entry().octet(RdbFormat.TYPE_STRING);
              writer.entry().string("");
              writer
                  .entry()
                  .raw(Latin1.bytes(payload), 1, payload.length() - 11); // Without type and footer.
            });
    node = new StorageTester("", new StrictDisk(), 8 << 20).load();
    becomeImport();
    node.run("SET", "part", part);
    String argument = command.equals("RESTORE-BATCH") ? entry(payload, 0) : "part";
    assertThat(node.run(command, "key", argument)).startsWith("-OOM");
    assertThat(node.session.hasFailed()).isFalse();
    node.session.becomePrimary(() -> {});
    node.run(command, "key", argument);
    assertThat(node.session.hasFailed()).isTrue();
    assertThat(node.data.size()).isOne();
  }

  @ParameterizedTest
  @CsvSource({"SET, 10, false", "SET, 1100000, true", "RPUSH, 10, true", "RPUSH, 600000, false"})
  void aValueInPartsArrivesWhole(String command, int bytes, boolean temporary) throws IOException {
    node.run("CONFIG", "SET", "rdbcompression", "no");
    node.run(command, "source", "0123456789".repeat(bytes / 10));
    Database database = node.node.keyspace().database(0);
    OutputBuffer serialized = new OutputBuffer();
    int version =
        DumpCommands.serialize(
            database,
            database.peek(Latin1.bytes("source"), 0, 6),
            node.persistence,
            piece -> piece.moveTo(serialized));
    int type = serialized.headArray()[serialized.headOffset()];
    serialized.consume(1);
    byte[] key = Latin1.bytes("key");
    PartsWriter parts =
        new PartsWriter(
            version,
            type,
            bytes / 3 + 12,
            index ->
                temporary
                    ? TemporaryParts.name(key, "f".repeat(16), index)
                    : Latin1.bytes("part" + index),
            List.of(),
            words -> {
              String[] texts = words.stream().map(RestoreCommandsTest::text).toArray(String[]::new);
              if (texts[0].equals("DEL")) {
                assertThat(node.get(texts[1]).isEmpty()).isEqualTo(temporary);
                assertThat(TemporaryParts.keyOf(texts[1])).isEqualTo(temporary ? "key" : texts[1]);
              }
              assertThat(node.run(texts)).isIn("+OK", ":1");
            });
    serialized.writeTo(parts::write);
    parts.finish(key);
    assertThat(node.run("DUMP", "key"))
        .isEqualTo(node.run("DUMP", "source"))
        .hasSizeGreaterThan(bytes);
    assertThat(node.data.size()).isEqualTo(2);
    assertThat(node.disk.text(INCREMENT).split("RESTORE-PARTS", -1)).hasSize(2);
    assertALaterReplayAgrees();
  }

  @Test
  void onlyALongCollectionTakesSeveralTurns() {
    node.run("SET", "string", withKey("v".repeat(1_100_000)));
    node.run("SET", "short", RdbFiles.of(writer -> RdbFiles.list(writer, "", 1, "v")));
    node.run(
        "SET", "long", RdbFiles.of(writer -> RdbFiles.list(writer, "", 600, "v".repeat(1000))));
    assertThat(node.runAlone("RESTORE-PARTS", "a", "string")).isEqualTo("+OK");
    assertThat(node.runAlone("RESTORE-PARTS", "b", "short")).isEqualTo("+OK");
    assertThat(node.persistence.state().changes).isEqualTo(5);
    assertThat(node.runAlone("RESTORE-PARTS", "d", "long")).isEmpty();
    assertThat(node.run("LLEN", "d")).isEqualTo("+OK\r\n:600");
  }

  @Test
  void partsThatAreNotExactlyOneValueLeaveNothing() {
    assertThat(node.run("RESTORE-PARTS", "key", "part")).isEqualTo("-ERR no such key");
    String list = RdbFiles.of(writer -> RdbFiles.list(writer, "", 200, "v".repeat(500)));
    for (String part :
        List.of(
            withKey("v") + "surplus",
            list.substring(0, list.length() - 1),
            RdbFiles.of(writer -> {}),
            RdbFiles.of(writer -> RdbFiles.list(writer, "", 0, "")),
            RdbFiles.of(
                writer -> List.of("a", "b").forEach(key -> RdbFiles.string(writer, key, "v"))))) {
      node.run("SET", "part", part);
      long used = usedBytes();
      assertThat(node.run("RESTORE-PARTS", "key", "part")).startsWith("-ERR Bad data format");
      assertThat(usedBytes()).isEqualTo(used);
    }
    assertThat(node.run("RESTORE-PARTS", "part", "part")).startsWith("-BUSYKEY");
    assertALaterReplayAgrees();
  }

  private long usedBytes() {
    node.node.keyspace().reclaimStep(Long.MAX_VALUE);
    return node.node.keyspace().memory().usedBytes();
  }

  @Test
  void aPayloadThatIsNotStoredReturnsItsMemory() {
    long before = usedBytes();
    for (int announced : new int[] {200, 201}) {
      String list =
          payload(
              out -> {
                out.octet(1);
                out.length(announced);
                Collections.nCopies(200, "v".repeat(500)).forEach(out::string);
              });
      assertThat(node.run("RESTORE", "expired", "1", list, "ABSTTL"))
          .startsWith(announced == 200 ? "+OK" : "-ERR Bad data");
      assertThat(usedBytes()).isEqualTo(before);
    }
  }

  @Test
  void underRedis7OnlyAPrimaryMayOmitTheChecksum() {
    node.run("CONFIG", "SET", "vigil-redis-version", "7");
    String body = TEXT.substring(0, TEXT.length() - 8);
    node.run("RESTORE", "of a client", "0", body + "\0".repeat(8));
    node.session.becomePrimary(() -> {});
    node.run("RESTORE", "omitted", "0", body + "\0".repeat(8));
    node.run("RESTORE", "wrong", "0", body + "\1".repeat(8));
    assertThat(Stream.of("of a client", "omitted", "wrong").map(node::get))
        .containsExactly(null, "12", null);
  }
}
