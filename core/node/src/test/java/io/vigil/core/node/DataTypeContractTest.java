package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.persist.store.RdbConverter;
import io.vigil.core.persist.store.RdbTarget;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.resp.Reply;
import io.vigil.core.search.index.RecordReader;
import io.vigil.core.type.list.ListType;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the server guarantees for every registered data type, in its small and its big form. */
class DataTypeContractTest {
  /**
   * @param write a command that adds element number {@code #} to the key {@code @}
   * @param create a command that must run once before, or null
   * @param hasBothForms whether one element is stored in the record and many in a structure
   */
  record Sample(String write, String create, boolean hasBothForms) {}

  private static final Map<String, Sample> SAMPLES =
      Map.ofEntries(
          sample("list", "RPUSH @ element-number-#"),
          sample("set", "SADD @ element-number-#"),
          Map.entry(
              "ReJSON-RL", new Sample("JSON.ARRAPPEND @ $ [#,0.#,{}]", "JSON.SET @ $ []", true)),
          sample("hash", "HINCRBY @ element-number-# 1"),
          sample("zset", "ZINCRBY @ #.5 element-number-#"),
          sample("stream", "XADD @ * element number-#"),
          sample("array", "ARSET @ #0 element-number-#"),
          module("MBbloom--", "BF.RESERVE @ 1e-15 10", "BF.ADD @ element-number-#"),
          module("MBbloomCF", "CF.RESERVE @ 16 EXPANSION 8", "CF.INSERT @ ITEMS a# b# c# d#"),
          module("CMSk-TYPE", "CMS.INITBYDIM @ 5000 5", "CMS.INCRBY @ element-number-# #"),
          module("TopK-TYPE", "TOPK.RESERVE @ 200 8 3 0.9", "TOPK.INCRBY @ element-number-# #"),
          module("TDIS-TYPE", "TDIGEST.CREATE @ COMPRESSION 105", "TDIGEST.ADD @ #.5"),
          module("TSDB-TYPE", null, "TS.ADD @ ### #.#7 ON_DUPLICATE SUM CHUNK_SIZE 48 LABELS a b"),
          module(
              "vectorset", null, "VADD @ REDUCE 3 VALUES 4 # 0.# -50 #.# e# M 4 EF 9 SETATTR {}"),
          sample("bag", "BAG.ADD @ element-number-# 1"));

  private static final Map<String, String> READS =
      Map.ofEntries(
          Map.entry("list", "LLEN @"),
          Map.entry("set", "SCARD @"),
          Map.entry("ReJSON-RL", "JSON.GET @ $[0]"),
          Map.entry("hash", "HLEN @"),
          Map.entry("zset", "ZCARD @"),
          Map.entry("stream", "XLEN @"),
          Map.entry("array", "ARGET @ 0"),
          Map.entry("MBbloom--", "BF.EXISTS @ a"),
          Map.entry("MBbloomCF", "CF.EXISTS @ a"),
          Map.entry("CMSk-TYPE", "CMS.QUERY @ a"),
          Map.entry("TopK-TYPE", "TOPK.LIST @"),
          Map.entry("TDIS-TYPE", "TDIGEST.QUANTILE @ 0.5"),
          Map.entry("TSDB-TYPE", "TS.GET @"),
          Map.entry("vectorset", "VSIM @ VALUES 3 1 2 3"),
          Map.entry("bag", "TYPE @"));

  /** As in Redis, the probabilistic and vector set commands send no events of their own. */
  private static final List<String> SILENT =
      List.of("MBbloom--", "MBbloomCF", "CMSk-TYPE", "TopK-TYPE", "TDIS-TYPE", "vectorset", "bag");

  private static final String SMALL = "{b}small";
  private static final String BIG = "{b}big";
  private static final int ELEMENTS = 600;
  private static final String OK = "+OK\r\n";

  private final List<CommandTester> nodes = new ArrayList<>();

  private static Map.Entry<String, Sample> sample(String type, String write) {
    return Map.entry(type, new Sample(write, null, true));
  }

  static Map.Entry<String, Sample> module(String type, String create, String write) {
    return Map.entry(type, new Sample(write, create, false));
  }

  static List<String> types() {
    return TestTypes.ALL.valueTypes().stream().map(ValueType::redisName).toList();
  }

  @AfterEach
  void memoryIsAccountedFor() {
    nodes.forEach(node -> node.node().keyspace().verify());
  }

  @ParameterizedTest
  @MethodSource("types")
  void survivesASnapshotUnderWrites(String type) {
    CommandTester node = filled(type, node("rdb-key-save-delay 1000"));
    String before = digest(node);
    node.client()
        .arrives(
            TestClient.encode("BGSAVE")
                + writes(type, SMALL, 2)
                + writes(type, BIG, ELEMENTS + 50));
    assertThat(node.node().keyspace().preImages()).isEqualTo(2);
    node.world().runTurns();
    assertThat(node.node().keyspace().hasSnapshot()).isTrue();
    write(node, type, BIG, 50);
    node.run("DEL", BIG);
    node.world().advanceMs(100);
    assertThat(digest(node)).isNotEqualTo(before);
    assertThat(digest(node("", node.disk().copy()))).isEqualTo(before);
  }

  @ParameterizedTest
  @MethodSource("types")
  void survivesAnAofRewrite(String type) {
    for (String preamble : List.of("yes", "no")) {
      String options = "appendonly yes\naof-use-rdb-preamble " + preamble;
      CommandTester node = filled(type, node(options));
      node.client().arrives(TestClient.encode("BGREWRITEAOF"));
      write(node, type, BIG, 5);
      node.world().advanceMs(1000);
      assertThat(node.disk().list("appendonlydir")).anyMatch(name -> name.contains(".2.base"));
      assertThat(digest(node(options, node.disk().copy()))).isEqualTo(digest(node));
    }
  }

  @ParameterizedTest
  @MethodSource("types")
  void survivesDumpCopyAndRename(String type) {
    CommandTester node = filled(type, node(""));
    String before = digest(node);
    for (String key : List.of(SMALL, BIG)) {
      assertThat(node.text("RESTORE", "restored", "0", node.run("DUMP", key).asText()))
          .isEqualTo(OK);
      node.run("COPY", "restored", "copied");
      write(node, type, "restored", 1);
      node.run("DEL", key, "restored");
      assertThat(node.text("RENAME", "copied", key)).isEqualTo(OK);
    }
    assertThat(digest(node)).isEqualTo(before);
  }

  @ParameterizedTest
  @MethodSource("types")
  void survivesConversionOneByteAtATime(String type) throws Exception {
    CommandTester node = filled(type, node(""));
    node.run("SAVE");
    byte[] file = node.disk().bytes("dump.rdb");
    ByteArrayOutputStream converted = new ByteArrayOutputStream();
    RdbTarget target = RdbTarget.parse("redis-8.8");
    RdbWriter writer = new RdbWriter(converted::write, true, true, target.version());
    writer.begin(Map.of());
    RdbConverter converter =
        new RdbConverter(TestTypes.ALL, RecordReader::describe, writer, target, Assertions::fail);
    RdbReader reader = new RdbReader(TestTypes.ALL, converter, 16, true);
    for (int at = 0; at < file.length; at++) {
      reader.feed(file, at, 1);
    }
    reader.end();
    writer.finish();
    MemoryDisk disk = new MemoryDisk();
    disk.put("dump.rdb", converted.toByteArray());
    assertThat(digest(node("", disk))).isEqualTo(digest(node));
  }

  @ParameterizedTest
  @MethodSource("types")
  void isReplicated(String type) {
    CommandTester primary = filled(type, node("repl-diskless-sync-delay 0"));
    CommandTester replica = node("");
    replica.run("REPLICAOF", "10.0.0.1", "6379");
    TestClient link = replica.world().outgoing().getLast();
    TestClient accepted = primary.connect();
    link.accept();
    relay(link, accepted);
    assertThat(digest(replica)).isEqualTo(digest(primary));
    write(primary, type, BIG, ELEMENTS + 1);
    relay(link, accepted);
    assertThat(digest(replica)).isEqualTo(digest(primary));
  }

  @ParameterizedTest
  @MethodSource("types")
  void isComparedWithItsReplica(String type) {
    ComparedPair pair = new ComparedPair(filled(type, node("")), node(""));
    pair.start();
    pair.primary.client().arrives(writes(type, SMALL, 2) + writes(type, BIG, ELEMENTS + 50));
    assertThat(pair.primary.node().keyspace().preImages()).isEqualTo(2);
    pair.primary.client().pump();
    pair.primary.client().takeText();
    assertThat(pair.finish()).isEmpty();
    for (String key : List.of(SMALL, BIG)) {
      assertThat(pair.replica.text(command(type, key, 987))).doesNotStartWith("-");
    }
    assertThat(pair.differences()).containsExactly(BIG, SMALL);
  }

  @ParameterizedTest
  @MethodSource("types")
  void isEvictedAndFreed(String type) {
    CommandTester node = filled(type, node("maxmemory-policy allkeys-lru"));
    assertThat(((Reply.Int) node.run("MEMORY", "USAGE", BIG)).value())
        .isGreaterThan(10L * ELEMENTS);
    node.run("CONFIG", "SET", "maxmemory", "1");
    node.world().advanceMs(1000);
    assertThat(node.text("INFO", "stats")).contains("evicted_keys:2\r\n");
    assertThat(node.node().keyspace().usedBytes()).isZero();
  }

  @ParameterizedTest
  @MethodSource("types")
  void migratesWithItsSlotUnderWrites(String type) {
    TwoShards shards = new TwoShards(TestTypes::node, TestTypes::node);
    nodes.addAll(List.of(filled(type, shards.source), shards.target));
    shards.startMigration();
    TestClient writer = shards.source.client();
    writer.arrives(writes(type, SMALL, 2) + writes(type, BIG, 50));
    assertThat(shards.source.node().keyspace().preImages()).isEqualTo(2);
    write(shards.source, type, BIG, ELEMENTS + 50);
    String before = digest(shards.source);
    assertThat(shards.finishMigration()).contains("success");
    assertThat(shards.target.text("TYPE", BIG)).isEqualTo("+" + type + "\r\n");
    assertThat(digest(shards.target)).isEqualTo(before);
  }

  @ParameterizedTest
  @MethodSource("types")
  void aWriteInvalidatesWatchersAndCaches(String type) {
    CommandTester node = filled(type, node(""));
    for (String key : List.of(SMALL, BIG)) {
      TestClient reader = node.connect();
      reader.call("HELLO", "3");
      reader.call("CLIENT", "TRACKING", "ON");
      reader.call("WATCH", key);
      assertThat(reader.raw(READS.get(type).replace("@", key).split(" "))).doesNotStartWith("-");
      assertThat(node.text(command(type, key, ELEMENTS + 1))).doesNotStartWith("-");
      assertThat(reader.takeText()).contains("invalidate", key);
      reader.call("MULTI");
      assertThat(reader.raw("EXEC")).isEqualTo("_\r\n");
    }
  }

  @ParameterizedTest
  @MethodSource("types")
  void sendsKeyspaceEvents(String type) {
    CommandTester node = filled(type, node("notify-keyspace-events KA"));
    TestClient subscriber = node.connect();
    subscriber.call("SUBSCRIBE", "__keyspace@0__:" + BIG);
    node.run(command(type, BIG, ELEMENTS + 1));
    assertThat(subscriber.takeText().isEmpty()).isEqualTo(SILENT.contains(type));
    node.run("PEXPIRE", BIG, "1");
    node.world().advanceMs(1000);
    assertThat(subscriber.takeText()).endsWith("expired\r\n");
  }

  @ParameterizedTest
  @MethodSource("types")
  void aScriptsWritesReachTheAof(String type) {
    CommandTester node = filled(type, node("appendonly yes"));
    String before = digest(node);
    List<String> call = new ArrayList<>(List.of("EVAL_RO", "redis.call(unpack(ARGV))", "0"));
    call.addAll(List.of(command(type, BIG, ELEMENTS + 1)));
    assertThat(node.text(call.toArray(String[]::new))).contains("not allowed from read-only");
    call.set(0, "EVAL");
    assertThat(node.text(call.toArray(String[]::new))).isEqualTo("$-1\r\n");
    assertThat(digest(node))
        .isNotEqualTo(before)
        .isEqualTo(digest(node("appendonly yes", node.disk().copy())));
  }

  @Test
  void aTypeRaisesTheRdbVersionOnlyWhileItHasValues() {
    CommandTester node = filled("bag", node(""));
    assertThat(node.text("INFO", "keysizes")).contains("db0_distrib_bags_items:1=1,512=1");
    node.run("SAVE");
    assertThat(node.disk().bytes("dump.rdb")).startsWith(Ascii.bytes("REDIS0013"));
    assertThat(new CommandTester("", node.disk().copy()).world().exitStatus()).isOne();
    node.run("DEL", SMALL, BIG);
    node.run("SAVE");
    assertThat(node.disk().bytes("dump.rdb")).startsWith(Ascii.bytes("REDIS0010"));
  }

  @Test
  void aTypeNumberCannotBeRegisteredTwice() {
    assertThatThrownBy(() -> TestTypes.builtinAnd(new ListType()))
        .hasMessage("Type number 1 is not available for list");
  }

  private CommandTester node(String options) {
    return node(options, new MemoryDisk());
  }

  private CommandTester node(String options, MemoryDisk disk) {
    nodes.add(TestTypes.node("enable-debug-command yes\n" + options, disk));
    return nodes.getLast();
  }

  /** Carries bytes between the two ends of a connection for a simulated second. */
  private void relay(TestClient one, TestClient other) {
    for (int i = 0; i < 50; i++) {
      other.sendRaw(one.takeText());
      one.sendRaw(other.takeText());
      nodes.forEach(node -> node.world().advanceMs(20));
    }
  }

  private static CommandTester filled(String type, CommandTester node) {
    assertThat(SAMPLES).as("a sample for each registered type").containsKey(type);
    Sample sample = SAMPLES.get(type);
    if (sample.create != null) {
      for (String key : List.of(SMALL, BIG)) {
        assertThat(node.text(sample.create.replace("@", key).split(" "))).doesNotStartWith("-");
      }
    }
    write(node, type, SMALL, 1);
    write(node, type, BIG, ELEMENTS);
    Database database = node.node().keyspace().database(0);
    for (String key : List.of(SMALL, BIG)) {
      long record = database.peek(Arguments.of(key), 0);
      assertThat(database.type(record).redisName()).isEqualTo(type);
      if (sample.hasBothForms) {
        assertThat(database.collections(database.type(record)).isSmall(record))
            .isEqualTo(key.equals(SMALL));
      }
    }
    return node;
  }

  private static void write(CommandTester node, String type, String key, int count) {
    node.client().sendRaw(writes(type, key, count));
    node.client().pump();
    assertThat(node.client().takeText().lines()).noneMatch(line -> line.startsWith("-"));
  }

  private static String writes(String type, String key, int count) {
    StringBuilder commands = new StringBuilder();
    for (int i = 1; i <= count; i++) {
      commands.append(TestClient.encode(command(type, key, i)));
    }
    return commands.toString();
  }

  private static String[] command(String type, String key, int number) {
    return SAMPLES.get(type).write.replace("@", key).replace("#", "" + number).split(" ");
  }

  private static String digest(CommandTester node) {
    String digest = node.text("DEBUG", "DIGEST");
    assertThat(digest).matches("\\+[0-9a-f]{40}\r\n");
    return digest;
  }
}
