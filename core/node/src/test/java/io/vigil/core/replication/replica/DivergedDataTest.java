package io.vigil.core.replication.replica;

import static io.vigil.core.node.ReplicationTester.position;
import static io.vigil.core.propagation.Position.ESTABLISHED;
import static io.vigil.core.replication.PlayedPrimary.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.StrictDisk;
import io.vigil.core.propagation.RestoreId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica saves the writes that its new primary lacks, before it gives them up. */
class DivergedDataTest {
  private static final String SAVED = "vigil-tail-.*rdb";

  private ReplicationTester node = ReplicationTester.syncedReplica();
  private int promotions;

  /** The new primary branched from this node's history at that offset. */
  private void syncFromSuccessor(long branch, RestoreId restore) {
    String id = Integer.toString(++promotions).repeat(40);
    node.link().hangUp();
    node.pass(5_000);
    node.handshake();
    node.offer(position(1 + promotions, id, branch, ESTABLISHED).withRestore(restore), node.id());
    node.fullSync(id, 100, snapshot("k", "new"));
  }

  @ParameterizedTest
  @CsvSource({
    "true, 99, false, 1",
    "true, 100, false, 0",
    "false, 99, false, 1",
    "true, 100, true, 1",
    "false, 100, true, 0"
  })
  void dataAreSavedIfTheyAreAheadOrUndoneByARestore(
      boolean managed, long branch, boolean restored, int files) {
    if (managed) {
      node.sentinel();
    }
    syncFromSuccessor(branch, restored ? new RestoreId(1, 1, true) : RestoreId.NONE);
    assertThat(node.call("GET k")).isEqualTo("$3 new");
    assertThat(node.files(SAVED))
        .hasSize(files)
        .allMatch(name -> node.disk.afterPowerCut().get(name).contains("old"))
        .allMatch(node.info("vigil_kept_tail")::equals);
  }

  @Test
  void theOperatorsOrderNeedsNoCopy() {
    node.sentinel();
    node.call("REPLICAOF h 1");
    syncFromSuccessor(99, new RestoreId(1, 1, true));
    assertThat(node.files(SAVED)).isEmpty();
  }

  @Test
  void onlyTheTwoNewestCopiesStay() {
    node.sentinel();
    node.disk.put("vigil-tail-0.resp", "commands");
    IntStream.range(0, 3).forEach(i -> syncFromSuccessor(99, RestoreId.NONE));
    assertThat(node.files(SAVED))
        .hasSize(2)
        .noneMatch(name -> node.disk.text(name).contains("old"));
    assertThat(node.disk.files()).containsKeys("vigil-tail-0.resp", "dump.rdb");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedSaveStopsTheSyncUntilTheDiskWorksOrTheWritesAreGivenUp(boolean repaired) {
    node.sentinel();
    node.disk.fail("create temp-\\d+\\.0\\.rdb");
    syncFromSuccessor(99, RestoreId.NONE);
    assertThat(node.call("GET k")).isEqualTo("$3 old");
    assertThat(node.info("vigil_full_sync_refused")).isEqualTo("unsaved-writes");
    assertThat(node.logged(StrictDisk.ERROR)).isOne();
    node.node.replica().connectIfIdle();
    assertThat(node.link().isClosed()).as("the next attempt waits").isTrue();
    if (repaired) {
      node.disk.fail("");
    } else {
      node.configure("vigil-tail-files 0");
    }
    syncFromSuccessor(99, RestoreId.NONE);
    assertThat(node.call("GET k")).isEqualTo("$3 new");
    assertThat(node.files(SAVED)).hasSize(repaired ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PING", "CONFIG SET vigil-tail-files 0", "REPLICAOF h 1"})
  void aPrimaryThatMustDeleteKeysRetriesTheirSaveWhileThatIsWanted(String command) {
    node = new ReplicationTester();
    node.call("SET k old");
    node.disk.fail("create .*");
    List<Integer> copiesWhenDone = new ArrayList<>();
    node.node.replica().saveGivenUp(() -> copiesWhenDone.add(node.files(SAVED).size()));
    node.pass(9_999);
    assertThat(copiesWhenDone).isEmpty();
    assertThat(node.logged("They stay until the disk is repaired")).isOne();
    node.disk.fail("");
    node.call(command);
    node.pass(1);
    assertThat(copiesWhenDone).containsExactly(command.equals("PING") ? 1 : 0);
  }
}
