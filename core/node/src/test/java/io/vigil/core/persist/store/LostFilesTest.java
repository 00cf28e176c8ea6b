package io.vigil.core.persist.store;

import static io.vigil.core.node.StorageTester.AOF;
import static io.vigil.core.node.StorageTester.BASE;
import static io.vigil.core.node.StorageTester.INCREMENT;
import static io.vigil.core.node.StorageTester.MANIFEST;
import static io.vigil.core.node.StorageTester.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.FileKeeper;
import io.vigil.core.env.FileKeeper.Loss;
import io.vigil.core.env.FileKeeper.Protection;
import io.vigil.core.node.StorageTester;
import io.vigil.core.node.StrictDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Another program deletes or changes the files of a running node. */
class LostFilesTest implements FileKeeper {
  private final StrictDisk disk = new StrictDisk();
  private final List<Runnable> ownerActions = new ArrayList<>();
  private StorageTester node;
  private Function<String, Protection> protection;
  private List<Loss> losses = List.of();
  private Boolean needsDirectory;
  private int unsyncedReports;

  @Override
  public void protect(Function<String, Protection> byPath) {
    protection = byPath;
  }

  @Override
  public void watch(String path, Runnable onLoss) {
    ownerActions.add(onLoss);
  }

  @Override
  public List<Loss> repair(boolean directory, List<Runnable> owners) {
    needsDirectory = directory;
    owners.addAll(ownerActions);
    return losses;
  }

  private void start(String options) {
    disk.keeper = this;
    node = new StorageTester(options, disk, 1 << 30).load();
  }

  private void startAof(String policy) {
    start(AOF + "appendfsync " + policy);
    node.aof.watch.onUnsyncedWrites(() -> unsyncedReports++);
    node.run("INCR", "n");
    disk.nowMs++;
  }

  private void tamper(String path, String how) {
    switch (how) {
      case "deleted" -> disk.remove(path);
      case "truncated" -> disk.edit(path, text -> text.substring(0, text.length() - 1));
      default -> disk.put(path, disk.text(path).replace('1', '7'));
    }
  }

  private long lostFiles() {
    return node.info("vigil_lost_files");
  }

  private void seconds(int count) {
    for (int i = 0; i < count; i++) {
      node.tickAfter(1000);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "deleted, " + MANIFEST,
    "truncated, " + MANIFEST,
    "replaced, " + MANIFEST,
    "deleted, " + BASE,
    "truncated, " + BASE,
    "replaced, " + BASE,
    "deleted, " + INCREMENT,
    "truncated, " + INCREMENT,
    "replaced, " + INCREMENT
  })
  void anIdleNodeSetsChangedFilesAsideAtTheSecondCheck(String how, String path) throws IOException {
    startAof("always");
    tamper(path, how);
    disk.put("appendonlydir/appendonly.aof.2.base.rdb", "somebody's backup");
    List<String> left = disk.list("appendonlydir");
    node.tickAfter(0);
    node.tickAfter(999);
    assertThat(lostFiles()).isZero();
    node.tickAfter(1);
    assertThat(lostFiles()).isOne();
    assertThat(node.aof.failure()).startsWith(path + " was " + how);
    assertThat(node.aof.awaitsFirstBase()).isTrue();
    seconds(4);
    node.run("BGREWRITEAOF");
    assertThat(lostFiles()).isOne();
    assertThat(unsyncedReports).isZero();
    assertThat(node.setAside()).containsOnlyKeys(left).containsValue("somebody's backup");
    assertThat(started(AOF, disk.afterPowerCut()).get("n")).isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anFsyncOfADeletedFileConfirmsNothing(boolean background) {
    startAof("always");
    node.aof.syncInBackground(background);
    List<Long> confirmed = new ArrayList<>();
    node.aof.onSynced(() -> confirmed.add(node.aof.mark()));
    disk.remove(INCREMENT);
    node.run("INCR", "n");
    node.world.runTurns();
    assertThat(confirmed).isEmpty();
    assertThat(unsyncedReports).isOne();
    seconds(1);
    assertThat(node.aof.isSynced(node.aof.mark())).isTrue();
  }

  @Test
  void fsyncsLookAtTheClosedFilesEveryTenMilliseconds() {
    startAof("always");
    disk.remove(BASE);
    node.world.passMs(9);
    node.run("INCR", "n");
    assertThat(lostFiles()).isZero();
    node.world.passMs(1);
    node.run("INCR", "n");
    assertThat(lostFiles()).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theNodesOwnChangesAreNoLoss(boolean background) {
    startAof("always");
    node.aof.syncInBackground(background);
    for (int turn = 0; turn < 60; turn++) {
      node.runAlone("INCR", "n");
      node.world.passMs(1000);
      node.aof.tick();
      node.aof.beforeOutput();
      node.runAlone("BGREWRITEAOF");
      node.turns(3);
    }
    seconds(3);
    node.run("DEBUG", "LOADAOF");
    seconds(3);
    assertThat(node.aof.rewrites()).isGreaterThan(2);
    assertThat(node.log()).doesNotContain("another program");
    assertThat(node.setAside()).isEmpty();
  }

  @Test
  void harmlessAndPassingChangesAreNoLoss() {
    startAof("no");
    String manifest = disk.text(MANIFEST);
    for (int i = 0; i < 2; i++) {
      disk.remove(MANIFEST);
      seconds(1);
      disk.put(MANIFEST, "# a comment\n" + manifest);
      seconds(2);
    }
    disk.fail("open .*|truncate .*");
    disk.memory.roomBytes(3);
    node.run("INCR", "n");
    seconds(3);
    assertThat(lostFiles()).isZero();
  }

  @Test
  void aFailedRewriteDoesNotHideAChangeOfAClosedFile() {
    startAof("always");
    tamper(BASE, "truncated");
    disk.fail("create temp-rewriteaof.*");
    node.run("BGREWRITEAOF");
    seconds(2);
    assertThat(node.aof.failure()).isEqualTo(BASE + " was truncated");
  }

  @Test
  void foreignAppendsAreNoticedAndEverySetOfFilesIsKept() {
    startAof("always");
    for (int i = 0; i < 12; i++) {
      disk.edit(
          node.aof.files().path(node.aof.flush().increments().getLast().name()),
          text -> text + "x");
      node.run("INCR", "n");
      seconds(3);
    }
    assertThat(lostFiles()).isEqualTo(12);
    assertThat(node.setAside().keySet()).filteredOn(name -> name.endsWith(".rdb")).hasSize(12);
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "truncated", "replaced"})
  void aShutdownFindsChangedFilesAndWaitsForNewOnes(String how) {
    startAof("always");
    node.aof.finish(false);
    tamper(INCREMENT, how);
    node.aof.finish(false);
    assertThat(node.aof.awaitsFirstBase()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostRdbFileIsSavedAgainAfterTenSeconds(boolean emptied) {
    start("save 3600 1");
    seconds(12);
    assertThat(disk.files()).as("there never was a file").isEmpty();
    node.run("SAVE");
    for (int lost = 0; lost < 2; lost++) {
      if (emptied) {
        disk.put("dump.rdb", "");
      } else {
        disk.remove("dump.rdb");
      }
      seconds(9);
      assertThat(lostFiles()).isEqualTo(lost);
      seconds(1);
      assertThat(lostFiles()).isEqualTo(lost + 1);
      node.tickAfter(0);
      assertThat(disk.text("dump.rdb")).startsWith("REDIS");
    }
    assertThat(node.log()).contains("dump.rdb was " + (emptied ? "truncated" : "deleted"));
    disk.put("dump.rdb", "a backup");
    seconds(12);
    assertThat(disk.text("dump.rdb")).isEqualTo("a backup");
  }

  @ParameterizedTest
  @CsvSource({
    "save 3600 1, true, true",
    "'', false, false",
    "'save 3600 1\nappendonly yes', true, false"
  })
  void theRdbFileIsWatchedOnlyIfARestartDependsOnIt(
      String options, boolean directory, boolean watched) {
    start(options);
    node.run("SAVE");
    seconds(1);
    disk.remove("dump.rdb");
    seconds(12);
    assertThat(disk.exists("dump.rdb")).isEqualTo(watched);
    assertThat(needsDirectory).isEqualTo(directory);
  }

  @Test
  void aStateFileThatCannotBeRepairedIsReportedOnce() {
    start("");
    losses = List.of(new Loss("a", "deleted", "no space"));
    seconds(3);
    assertThat(node.info("vigil_unrepaired_files")).isOne();
    assertThat(node.log()).containsOnlyOnce("keeps trying: no space");
    losses = List.of(new Loss("a", "deleted", null));
    watch("b", () -> disk.put("b", "by its owner"));
    seconds(1);
    assertThat(node.info("vigil_unrepaired_files")).isZero();
    assertThat(node.log()).endsWith("This node creates it again.");
    assertThat(disk.exists("b")).isTrue();
  }

  @Test
  void stateFilesAreProtectedAndThoseOfOperatorsStayEditable() {
    start("");
    assertThat(
            Stream.of("dump.rdb.voter", "dump.rdb.state", "dump.rdb.member", "vigil-epoch-6379")
                .map(protection))
        .containsOnly(Protection.EXACT);
    assertThat(Stream.of("nodes.conf", "dump.rdb.saved").map(protection))
        .containsOnly(Protection.EDITABLE);
    assertThat(Stream.of("dump.rdb", "else.rdb.voter", "users.acl").map(protection))
        .containsOnly(Protection.NONE);
  }

  @Test
  void aSentinelWatchesOnlyItsConfiguration() {
    node = started(AOF + "save 1 1");
    disk.keeper = this;
    FileWatch.startForSentinel(node.world.env(disk), node.node.observed(), "sentinel.conf");
    seconds(1);
    assertThat(needsDirectory).isFalse();
    assertThat(Stream.of("sentinel.conf", "nodes.conf").map(protection))
        .containsExactly(Protection.EDITABLE, Protection.NONE);
  }
}
