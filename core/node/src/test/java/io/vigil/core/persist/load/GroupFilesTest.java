package io.vigil.core.persist.load;

import static io.vigil.core.node.RdbFiles.withKey;
import static io.vigil.core.node.StorageTester.AOF;
import static io.vigil.core.node.StorageTester.BASE;
import static io.vigil.core.node.StorageTester.GROUP;
import static io.vigil.core.node.StorageTester.LIBRARY;
import static io.vigil.core.node.StorageTester.MANIFEST;
import static io.vigil.core.node.StorageTester.POSITION;
import static io.vigil.core.node.StorageTester.started;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Latin1;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.config.Settings;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.RdbFiles;
import io.vigil.core.node.StorageTester;
import io.vigil.core.node.StrictDisk;
import io.vigil.core.persist.load.DataLoader.Origin;
import io.vigil.core.persist.store.GrowingFile;
import io.vigil.core.persist.store.SharedStore;
import io.vigil.core.persist.store.StateFile;
import io.vigil.core.propagation.Position;
import io.vigil.core.rdb.RdbFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which files a node with vigil-group starts from. */
class GroupFilesTest {
  private static final String MEMORY = GROUP + "vigil-group-durability memory\n";
  private static final Position VOTED = POSITION.with(Position.HAS_VIEW, true).withView("voters");
  private static final String RDB = withKey("rdb");

  private static Map<String, String> both(String base, String rdb) {
    return new TreeMap<>(
        Map.of(
            MANIFEST,
            "file appendonly.aof.1.base.rdb seq 1 type b\n",
            BASE,
            base,
            "dump.rdb",
            rdb));
  }

  private static Position seedOf(String options, String rdb) {
    StorageTester node = started(options, Map.of("dump.rdb", rdb));
    assertThat(node.position).isEqualTo(node.seed);
    return node.seed;
  }

  @Test
  void aLoneRdbFileBecomesTheAofUnlessTheLevelIsMemory() {
    Map<String, String> files = Map.of("dump.rdb", RDB);
    assertThat(started(AOF, started(GROUP, files).disk.afterPowerCut()).get("key"))
        .isEqualTo("rdb");
    StorageTester node = started(MEMORY, files);
    assertThat(node.get("key")).isEqualTo("rdb");
    assertThat(node.disk.exists(MANIFEST)).isFalse();
    assertThat(started(MEMORY).disk.files()).containsOnlyKeys("dump.rdb.saved");
    for (String failing : List.of("createDirectory .*", "list .*")) {
      node = new StorageTester(GROUP, files);
      node.disk.put("appendonlydir/notes", "");
      node.disk.fail(failing);
      node.assertRefused(StrictDisk.ERROR);
    }
  }

  @Test
  void copiesOfOneFileGetOneLineageAndNoVoters() {
    Position stock = seedOf(GROUP, RDB);
    assertThat(stock).isEqualTo(seedOf(GROUP, RDB)).isNotEqualTo(seedOf(GROUP, withKey("other")));
    assertThat(stock.has(Position.EXACT)).isFalse();
    Position ungrouped = new Position("", 0, POSITION.replicationId(), 9, 0, "x");
    assertThat(seedOf(GROUP, withKey("v", ungrouped)).group()).isEqualTo(POSITION.replicationId());
    Position complete = POSITION.with(Position.SYNCED, true).with(Position.MANAGED, true);
    assertThat(seedOf(GROUP, withKey("v", POSITION))).isEqualTo(complete);
    assertThat(seedOf(GROUP, withKey("v", VOTED))).isEqualTo(complete.with(Position.EXACT, false));
    assertThat(seedOf(GROUP, RdbFiles.of(writer -> {})))
        .as("nothing to found a group with")
        .isNull();
    String shard = GROUP + GROUP.replace("vigil-group", "vigil-shards");
    assertThat(seedOf(shard, withKey("v", VOTED))).as("the view has the slots").isEqualTo(VOTED);
    assertThat(seedOf(shard, RDB)).isEqualTo(stock);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberOrReplicaFoundsNoGroupAndTrustsItsAof(boolean member) {
    for (Map<String, String> files :
        List.of(Map.of("dump.rdb", withKey("v", POSITION)), both(withKey("v", POSITION), RDB))) {
      StorageTester node = new StorageTester(GROUP, files);
      node.disk.put("dump.rdb.saved", "");
      node.voter = member;
      node.replica = !member;
      assertThat(node.load().position).isEqualTo(POSITION);
      assertThat(node.seed).isNull();
      assertThat(node.origin).isEqualTo(Origin.OWN_FILES);
      if (member) {
        assertThat(node.log())
            .contains(files.size() == 1 ? CopiedFile.ON_VOTER : FileOrder.GROUP_LOG.reason);
      }
    }
  }

  @Test
  void anAofFromBeforeTheGroupHidesAnRdbFileOnlyIfTheOperatorSaysSo() {
    String aof = withKey("aof");
    for (Map<String, String> files :
        List.of(
            both(aof, RDB),
            both(withKey("aof", POSITION), RDB),
            Map.of("dump.rdb", RDB, "appendonly.aof", aof))) {
      StorageTester node = new StorageTester(GROUP, files).load();
      assertThat(node.ready).isFalse();
      assertThat(node.log()).contains("cannot tell which is current");
    }
    new StorageTester(GROUP, Map.of("dump.rdb", RDB, BASE, aof)).assertRefused("is missing");
    assertThat(started(GROUP + AOF, both(aof, RDB)).get("key")).isEqualTo("aof");
    assertThat(started(GROUP, both(aof, RdbFiles.of(writer -> {}))).get("key")).isEqualTo("aof");
    assertThat(started(GROUP, both(withKey("aof", VOTED), RDB)).aof.syncsAlways()).isTrue();
  }

  @Test
  void aSeedOfTheRestoreToolStartsAnyServerThatHasNoAof() {
    String seed =
        RdbFiles.of(
            writer -> {
              writer.aux(RdbFormat.SEED_FIELD, "1");
              RdbFiles.string(writer, "key", "seed");
            });
    StorageTester node = started(AOF, Map.of("dump.rdb", seed));
    assertThat(node.seed).isNull();
    node.run("APPEND", "key", "ling");
    assertThat(started(AOF, node.disk.files()).get("key")).isEqualTo("seedling");
    assertThat(started("", Map.of("dump.rdb", seed)).aof.isEnabled()).isFalse();
  }

  @Test
  void theFilesSayAtWhichLevelTheNodeLastRan() throws IOException {
    StorageTester last = started("", Map.of("dump.rdb", RDB));
    StateFile state = new StateFile(last.disk, last.persistence.settings());
    List<SharedRecord> records = List.of(new SharedRecord("name", "a value".repeat(10_000)));
    GrowingFile.write(
            last.disk, state.path(), StateFile.content(POSITION.group(), records, List.of()))
        .add(last.disk, StateFile.lines(List.of(), List.of(Latin1.bytes(LIBRARY))));
    StorageTester node = new StorageTester(GROUP, last.disk.afterPowerCut());
    List<SharedRecord> shared = new ArrayList<>();
    node.loader
        .data()
        .share(
            new SharedStore() {
              @Override
              public void replace(List<SharedRecord> loaded) {
                shared.addAll(loaded);
              }

              @Override
              public void dropped() {
                shared.clear();
              }
            });
    assertThat(node.load().position.group()).isEqualTo(POSITION.group());
    assertThat(node.persistence.settings().isMemoryOnly() && node.data.isEmpty()).isTrue();
    assertThat(node.node.scripting().functions().current().sources()).hasSize(1);
    assertThat(shared).isEqualTo(records);
    node.loader.data().drop();
    assertThat(shared).isEmpty();

    String text = last.disk.text(state.path());
    for (String damaged : List.of("", text.substring(0, text.indexOf("record")))) {
      assertThat(started(GROUP, Map.of(state.path(), damaged)).log()).contains("it is damaged");
    }
    Map<String, String> files = both(withKey("aof", VOTED), RDB);
    files.put(state.path(), text);
    node = started(MEMORY, files);
    assertThat(node.get("key")).isEqualTo("aof");
    assertThat(node.persistence.settings().isMemoryOnly()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 8192})
  void aTrialNeedsRoomForTheWholeNextStateFile(int presentBytes) throws IOException {
    StrictDisk disk =
        new StrictDisk(
            presentBytes == 0 ? Map.of() : Map.of("dump.rdb.state", "x".repeat(presentBytes)));
    StateFile state = new StateFile(disk, new Settings(new ManualEnv()));
    disk.memory.roomBytes(presentBytes + 4096);
    assertThatThrownBy(() -> state.writeTrial("trial", 4096, true))
        .hasMessageContaining("No space");
    disk.memory.roomBytes(presentBytes + 4096);
    state.writeTrial("trial", 4000, true);
  }
}
