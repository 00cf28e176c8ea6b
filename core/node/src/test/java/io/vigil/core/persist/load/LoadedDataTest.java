package io.vigil.core.persist.load;

import static io.vigil.core.node.RdbFiles.withKey;
import static io.vigil.core.node.StorageTester.AOF;
import static io.vigil.core.node.StorageTester.BASE;
import static io.vigil.core.node.StorageTester.GROUP;
import static io.vigil.core.node.StorageTester.INCREMENT;
import static io.vigil.core.node.StorageTester.POSITION;
import static io.vigil.core.node.StorageTester.started;
import static io.vigil.core.node.TestClient.encode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.RdbFiles;
import io.vigil.core.node.StorageTester;
import io.vigil.core.node.StrictDisk;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.propagation.Position;
import io.vigil.core.rdb.RdbException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a load takes from intact files, and what it reports on the way. */
class LoadedDataTest {
  private static final long NOW_MS = new ManualEnv().wallMs();

  private static Map<String, String> rdb(RdbFiles.Content content) {
    return Map.of("dump.rdb", RdbFiles.of(content));
  }

  private static Map<String, String> expiring(Map<String, String> facts) {
    return rdb(
        writer -> {
          for (Map.Entry<String, String> fact : facts.entrySet()) {
            writer.aux(fact.getKey(), fact.getValue());
          }
          writer.entry().metadata(NOW_MS - 1, -1, -1);
          RdbFiles.list(writer, "expired", 1, "v");
          writer.entry().metadata(NOW_MS, -1, -1);
          RdbFiles.string(writer, "last moment", "v");
        });
  }

  @Test
  void onlyAnOrdinaryPrimaryDropsExpiredKeys() {
    Map<String, String> files = expiring(Map.of());
    StorageTester node = started("", files);
    assertThat(
            List.of(
                node.data.size(),
                node.info("rdb_last_load_keys_loaded"),
                node.info("rdb_last_load_keys_expired")))
        .containsOnly(1L);
    assertThat(started("preload-file rdb:dump.rdb", files).data.size()).isOne();
    for (String options : List.of("", "preload-file rdb:dump.rdb")) {
      node = new StorageTester(options, files);
      node.replica = true;
      assertThat(node.load().data.size()).isEqualTo(2);
    }
    assertThat(started("import-mode yes", files).data.size()).isEqualTo(2);
    assertThat(started(GROUP + "preload-file rdb:dump.rdb", files).data.size()).isEqualTo(2);
    assertThat(started("", expiring(Map.of(Position.RDB_VIEW_FIELD, "voters"))).data.size())
        .isEqualTo(2);
  }

  @Test
  void replicasMayResumeFromAFileOfRedisThatNamesItsWholePosition() {
    Map<String, String> facts =
        Map.of("repl-id", POSITION.replicationId(), "repl-offset", "9", "repl-stream-db", "2");
    StorageTester node = started("", expiring(facts));
    assertThat(node.position)
        .isEqualTo(
            new Position(
                "", 0, POSITION.replicationId(), 9, 2, "" + Position.EXACT + Position.SYNCED));
    assertThat(node.expiredKeys).containsExactly("expired");
    for (String name : facts.keySet()) {
      Map<String, String> partial = new TreeMap<>(facts);
      partial.put(name, "?");
      node = started("", expiring(partial));
      assertThat(node.position).isNull();
      assertThat(node.expiredKeys).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "allkeys-lru, SAVE, IDLETIME, 0, 30",
    "volatile-lrm, BGSAVE, IDLETIME, 30, 30",
    "allkeys-lfu, BGSAVE, FREQ, 6, 5",
    "volatile-lfu, BGREWRITEAOF, FREQ, 6, 5",
    "allkeys-random, SAVE, IDLETIME, 0, 0"
  })
  void aRestartKeepsTheUsageThatThePolicyNeeds(
      String policy, String save, String measure, int hot, int cold) {
    String options =
        (save.endsWith("AOF") ? StorageTester.AOF : "")
            + "lfu-decay-time 0\nmaxmemory-policy "
            + policy;
    CommandTester node = new CommandTester(options);
    node.run("MSET", "hot", "v", "cold", "v");
    node.world().advanceMs(30_000);
    node.run("GET", "hot");
    node.run(save);
    node.world().runTurns();

    CommandTester restarted = new CommandTester(options, node.disk());
    assertThat(Stream.of("hot", "cold").map(key -> restarted.text("OBJECT", measure, key).strip()))
        .containsExactly(":" + hot, ":" + cold);
  }

  @ParameterizedTest
  @CsvSource({"allkeys-lru, IDLETIME, 70, -1", "allkeys-lfu, FREQ, -1, 70"})
  void keysOfEveryKindKeepTheirUsage(String policy, String measure, int idle, int frequency) {
    StorageTester node =
        started(
            "maxmemory-policy " + policy,
            rdb(
                writer -> {
                  writer.entry().metadata(-1, idle, frequency);
                  RdbFiles.string(writer, "short", "v");
                  writer.entry().metadata(NOW_MS + 5, idle, frequency);
                  RdbFiles.string(writer, "long", "v".repeat(1_100_000));
                  writer.entry().metadata(-1, idle, frequency);
                  RdbFiles.list(writer, "list", 1, "v");
                  RdbFiles.string(writer, "unstated", "v");
                }));
    assertThat(Stream.of("short", "long", "list").map(key -> node.run("OBJECT", measure, key)))
        .containsOnly(":70");
    node.run("SET", "new", "v");
    assertThat(node.run("OBJECT", measure, "unstated"))
        .isEqualTo(node.run("OBJECT", measure, "new"));
    assertThat(node.run("PTTL", "long")).isEqualTo(":5");
    assertThat(node.log()).doesNotContain("empty keys");
  }

  @Test
  void emptyKeysAreSkippedAndTheFirstTenNamed() {
    StorageTester node =
        started(
            "",
            rdb(
                writer ->
                    IntStream.range(0, 12).forEach(i -> RdbFiles.list(writer, "k" + i, 0, ""))));
    assertThat(node.data.isEmpty()).isTrue();
    assertThat(node.log()).contains("key: k9", "empty keys skipped: 12").doesNotContain("k10");
  }

  @Test
  void aRepeatedKeyIsRefused() {
    new StorageTester(
            "",
            rdb(
                writer -> {
                  RdbFiles.string(writer, "k", "v");
                  RdbFiles.list(writer, "k", 1, "v");
                }))
        .assertRefused("duplicated key 'k'");
  }

  @Test
  void dataBeyondTheHeapStopTheStart() {
    String value = "v".repeat(50_000);
    for (Map<String, String> files :
        List.of(
            rdb(
                writer ->
                    IntStream.range(0, 120).forEach(i -> RdbFiles.string(writer, "k" + i, value))),
            rdb(writer -> RdbFiles.string(writer, "k", value.repeat(120))),
            rdb(writer -> RdbFiles.list(writer, "k", 120, value)),
            Map.of("appendonly.aof", encode("RPUSH", "k", value).repeat(120)),
            Map.of("appendonly.aof", encode("SETRANGE", "k", "9000000", "v")))) {
      StorageTester node =
          new StorageTester(
              files.containsKey("dump.rdb") ? "" : AOF, new StrictDisk(files), 2 << 20);
      assertThat(node.load().ready).isFalse();
      assertThat(node.log()).contains("memory");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "no, '', 70, 70",
    "yes, '', 70, 70",
    "yes, '#OFF:99\r\n', 99, 99",
    "yes, '*1\r\n$4\r\nPING\r\n', -1, 70"
  })
  void peersLearnDuringTheLoadWhereItWillEnd(
      String appendOnly, String increment, long announced, long reached) {
    String file = withKey("v", POSITION);
    Map<String, String> files = started(AOF).disk.files();
    files.keySet().removeIf(name -> name.endsWith(".saved") || name.endsWith(".record"));
    files.putAll(Map.of("dump.rdb", file, BASE, file, INCREMENT, increment));
    StorageTester node = new StorageTester("key-load-delay 5000\nappendonly " + appendOnly, files);
    LoadState state = node.node.loading();
    List<Long> steps = new ArrayList<>();
    state.onStep(steps::add);
    node.loader.loadAtStart(false, node, () -> {});
    node.world.advanceMs(4);
    assertThat(state.isLoadingOwnFiles()).isTrue();
    assertThat(state.endOffset()).isEqualTo(announced);
    assertThat(state.loadedBytes())
        .isEqualTo(file.length())
        .isEqualTo(state.totalBytes() - increment.length());
    assertThat(steps).hasSize(1);
    node.world.advanceMs(10);
    assertThat(node.position.offset()).isEqualTo(reached);
    assertThat(node.position.has(Position.EXACT)).isEqualTo(announced == reached);
    assertThat(node.info("rdb_last_load_keys_loaded")).isOne();
    assertThat(node.log().contains("DB loaded from incr file")).isEqualTo(!increment.isEmpty());
    state.begin(0, false);
    assertThat(state.isLoadingOwnFiles()).as("a later full sync").isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"RELOAD", "LOADAOF"})
  void aReloadAbortsWatchersAndIsRefusedInATransaction(String how) {
    StorageTester node = started(AOF);
    node.run("SET", "key", "v");
    node.run("MULTI");
    node.run("DEBUG", how);
    assertThat(node.run("EXEC")).contains("not possible inside a transaction");
    node.run("WATCH", "key");
    assertThat(node.run("DEBUG", how)).isEqualTo("+OK");
    node.run("MULTI");
    assertThat(node.run("EXEC")).isEqualTo("*-1");
    node.node.loading().begin(0, true);
    assertThat(node.run("DEBUG", how)).contains("not possible while");
  }

  @Test
  void aReloadNeedsItsOwnSave() {
    StorageTester node = started("");
    node.runAlone("BGSAVE");
    assertThat(node.run("DEBUG", "RELOAD")).contains("not possible while");
    node.disk.fail("create .*");
    assertThat(node.run("DEBUG", "RELOAD")).contains("Error trying to save");
  }

  @Test
  void theAofContinuesWhereAReloadHasCutIt() {
    StorageTester node = started(AOF);
    node.run("INCR", "n");
    node.disk.edit(INCREMENT, text -> text + encode("INCR", "n") + encode("MULTI"));
    node.run("DEBUG", "LOADAOF");
    node.run("INCR", "n");
    assertThat(node.log()).contains("Revert incomplete MULTI");
    assertThat(node.setAside()).isEmpty();
    assertThat(started(AOF, node.disk.files()).get("n")).isEqualTo("3");
    node.disk.fail("append .*");
    node.run("DEBUG", "LOADAOF");
    assertThat(node.world.exitStatus()).isOne();
  }

  @Test
  void skippingChecksumsAppliesToBothKindsOfFile() {
    String damaged = withKey("saved").replace("saved", "sated");
    for (String options : List.of("", AOF)) {
      StorageTester node =
          new StorageTester(options, Map.of("dump.rdb", damaged, "appendonly.aof", damaged));
      node.persistence.skipsChecksums = true;
      assertThat(node.load().get("key")).isEqualTo("sated");
    }
  }

  @Test
  void aTornTransactionLeavesThePositionExact() {
    String file = withKey("v", POSITION) + encode("MULTI") + encode("DEL", "key");
    assertThat(started(AOF, Map.of("appendonly.aof", file)).position).isEqualTo(POSITION);
  }

  @Test
  void aDiscardedLoadReturnsItsMemory() {
    StorageTester node = started("");
    long before = node.node.keyspace().memory().usedBytes();
    String file =
        RdbFiles.of(
            writer ->
                List.of("whole", "torn")
                    .forEach(key -> RdbFiles.list(writer, key, 200, "v".repeat(500))));
    DataSet.Loading loading = node.data.loadBeside();
    assertThatThrownBy(() -> RdbFiles.read(file.substring(0, file.length() - 100), loading))
        .isInstanceOf(RdbException.class);
    loading.discard();
    node.node.keyspace().reclaimStep(Long.MAX_VALUE);
    assertThat(node.node.keyspace().memory().usedBytes()).isEqualTo(before);
  }
}
