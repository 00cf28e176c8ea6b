package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.cluster.Heard;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.persist.store.RdbConverter;
import io.vigil.core.persist.store.RdbTarget;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.resp.Reply;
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
          sample("bag", "BAG.ADD @ element-number-# 1"));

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
    RdbConverter converter = new RdbConverter(TestTypes.ALL, writer, target, Assertions::fail);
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
  void migratesWithItsSlot(String type) {
    String from = "a".repeat(40);
    String to = "b".repeat(40);
    String map =
        from
            + " 10.0.0.1:6379@16379 %smaster - 0 0 1 connected 0-9999\n"
            + to
            + " 10.0.0.2:6379@16379 %smaster - 0 0 2 connected 10000-16383\n"
            + "vars currentEpoch 2 lastVoteEpoch 0\n";
    CommandTester source = filled(type, clusterNode(map.formatted("myself,", ""), to));
    CommandTester target = clusterNode(map.formatted("", "myself,"), from);
    String before = digest(source);
    assertThat(source.text("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "3300", "3300", "NODE", to))
        .isEqualTo(OK);
    TestClient link = source.world().outgoing().getLast();
    link.accept();
    relay(link, target.connect());
    assertThat(target.text("TYPE", BIG)).isEqualTo("+" + type + "\r\n");
    assertThat(digest(target)).isEqualTo(before);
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

  private CommandTester clusterNode(String map, String peer) {
    MemoryDisk disk = new MemoryDisk();
    disk.put("nodes.conf", Ascii.bytes(map));
    CommandTester node = node("cluster-enabled yes", disk);
    Heard.from(node.node().cluster(), peer);
    node.world().advanceMs(3000);
    return node;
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
      commands
          .append(SAMPLES.get(type).write.replace("@", key).replace("#", "" + i))
          .append("\r\n");
    }
    return commands.toString();
  }

  private static String digest(CommandTester node) {
    String digest = node.text("DEBUG", "DIGEST");
    assertThat(digest).matches("\\+[0-9a-f]{40}\r\n");
    return digest;
  }
}
