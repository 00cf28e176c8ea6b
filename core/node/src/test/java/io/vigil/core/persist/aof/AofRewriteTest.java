package io.vigil.core.persist.aof;

import static io.vigil.core.node.StorageTester.AOF;
import static io.vigil.core.node.StorageTester.BASE;
import static io.vigil.core.node.StorageTester.INCREMENT;
import static io.vigil.core.node.StorageTester.LIBRARY;
import static io.vigil.core.node.StorageTester.MANIFEST;
import static io.vigil.core.node.StorageTester.POSITION;
import static io.vigil.core.node.StorageTester.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.StorageTester;
import io.vigil.core.node.StrictDisk;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rewrites, on the loop and in the background, with a crash, failure or order at every step. */
class AofRewriteTest {
  private StorageTester node;
  private AppendOnlyFile aof;

  private void start(String options, boolean background) {
    node = started("appendfsync always\n" + options);
    aof = node.aof;
    aof.syncInBackground(background);
    increment();
    node.world.runTurns();
  }

  private void increment() {
    node.runAlone("INCR", "n");
    aof.beforeOutput();
  }

  private void beginRewrite() {
    if (aof.isEnabled()) {
      aof.startRewrite();
    } else {
      aof.turnOn();
    }
  }

  /** The listed files are all durable, and hold each increment of the counter exactly once. */
  private void assertSettled() throws Exception {
    increment();
    node.world.runTurns();
    assertThat(aof.isDurable()).as(node::log).isTrue();
    assertThat(aof.isSynced(aof.mark())).isTrue();
    assertThat(aof.isRewriting() || aof.isScheduled() || aof.awaitsFirstBase()).isFalse();
    assertThat(aof.failure()).isNull();
    assertThat(node.disk.openFiles()).as(node::log).hasSize(1);
    Map<String, String> durable = node.disk.afterPowerCut();
    StringBuilder content = new StringBuilder();
    for (Manifest.Segment each : Manifest.parse(durable.get(MANIFEST)).toLoad()) {
      content.append(durable.get(aof.files().path(each.name())));
    }
    assertThat(aof.currentBytes()).isEqualTo(content.length());
    assertThat(started(AOF, durable).get("n")).isEqualTo(node.get("n"));
  }

  private void assertNoLeftovers() throws Exception {
    assertThat(aof.files().find()).isEqualTo(aof.files().readManifest().toLoad());
    assertThat(aof.files().readManifest().history()).isEmpty();
    assertThat(node.disk.files().keySet()).noneMatch(path -> path.contains("temp-"));
  }

  @ParameterizedTest
  @CsvSource({"yes, false", "yes, true", "no, true"})
  void noPowerCutLosesAConfirmedWrite(String appendOnly, boolean background) throws Exception {
    start("appendonly " + appendOnly, background);
    List<Long> marks = new ArrayList<>(List.of(aof.mark()));
    Map<Map<String, String>, Long> confirmed = new LinkedHashMap<>();
    node.disk.beforeOperation =
        () ->
            confirmed.put(node.disk.afterPowerCut(), marks.stream().filter(aof::isSynced).count());
    beginRewrite();
    for (int i = 0; i < 6; i++) {
      increment();
      marks.add(aof.mark());
      node.turns(3);
    }
    node.world.runTurns();
    assertSettled();
    assertNoLeftovers();
    confirmed.values().removeIf(writes -> writes == 0);
    confirmed.forEach(
        (files, writes) ->
            assertThat(Long.parseLong(started(AOF, files).get("n")))
                .isGreaterThanOrEqualTo(writes));
  }

  @ParameterizedTest
  @CsvSource({"yes, false", "yes, true", "no, false"})
  void theNextRewriteRepairsAFailureOfAnyOperation(String appendOnly, boolean background)
      throws Exception {
    start(AOF + "appendfsync no", background);
    for (int passing = 0; ; passing++) {
      if (appendOnly.equals("no")) {
        aof.turnOff();
        node.world.runTurns();
      }
      node.disk.operations.clear();
      node.world.logged().clear();
      node.disk.failAfter(passing);
      beginRewrite();
      node.world.runTurns();
      node.disk.fail("");
      if (node.disk.operations.size() <= passing) {
        assertThat(passing).isGreaterThan(15);
        return;
      }
      String failed = node.disk.operations.get(passing);
      assertThat(node.log()).as(failed).contains(StrictDisk.ERROR);
      if (aof.isComplete()) {
        assertThat(aof.lastRewriteOk())
            .as(failed)
            .isEqualTo(node.log().contains("finished successfully"));
        increment();
      }
      assertThat(started(AOF, node.disk.files()).get("n")).as(failed).isEqualTo(node.get("n"));
      beginRewrite();
      node.world.runTurns();
      assertThat(aof.force()).as(failed).isTrue();
      assertThat(aof.failedRewrites()).isZero();
      assertThat(node.disk.openFiles()).as(failed).hasSize(1);
    }
  }

  enum Interruption {
    OFF_AND_ON,
    FULL_SYNC,
    FLUSH,
    ABANDON
  }

  @ParameterizedTest
  @CsvSource({"yes, true", "no, false"})
  void aRewriteMayBeInterruptedAtAnyTurn(String appendOnly, boolean background) throws Exception {
    start(AOF, background);
    for (Interruption interruption : Interruption.values()) {
      for (int turns = 0; turns < 9; turns++) {
        if (appendOnly.equals("no")) {
          aof.turnOff();
        }
        beginRewrite();
        increment();
        node.turns(turns);
        switch (interruption) {
          case OFF_AND_ON -> {
            aof.turnOff();
            increment();
            aof.turnOn();
          }
          case FULL_SYNC -> {
            node.data.drop();
            aof.dataReplaced();
          }
          case FLUSH -> node.runAlone("FLUSHALL");
          case ABANDON -> aof.abandon("a test");
        }
        increment();
        node.tickAfter(0);
        node.tickAfter(0);
        assertSettled();
        assertNoLeftovers();
        assertThat(node.log()).doesNotContain("Error");
      }
    }
  }

  @Test
  void inTheBackgroundTheLoopNeverWaitsForTheDevice() {
    start(AOF, true);
    node.disk.operations.clear();
    aof.startRewrite();
    increment();
    assertThat(node.disk.count("(sync|rename|delete).*")).isZero();
    assertThat(aof.isWritten() || aof.isDurable()).isFalse();
    assertThat(aof.flush().text()).isEqualTo(node.disk.text(MANIFEST));
  }

  @Test
  void nothingIsPromisedBeforeTheFirstBaseIsInPlace() {
    start("", false);
    List<Runnable> gate = new ArrayList<>();
    List<Boolean> events = new ArrayList<>();
    aof.beforeReplacement(gate::add);
    aof.recordPositions(() -> POSITION, () -> false);
    assertThat(aof.turnOn()).isTrue();
    increment();
    node.tickAfter(2000);
    assertThat(aof.currentRewriteSeconds()).isEqualTo(2);
    assertThat(aof.awaitsFirstBase()).isTrue();
    assertThat(aof.mayRewrite()).isFalse();
    assertThat(node.disk.exists(MANIFEST)).isFalse();
    assertThat(promises(events)).containsOnly(false);
    aof.onSynced(() -> events.add(aof.isComplete()));
    gate.removeFirst().run();
    assertThat(events).containsExactly(true);
    assertThat(promises(events)).containsOnly(true);
    assertThat(aof.currentRewriteSeconds()).isEqualTo(-1);
    node.run("BGREWRITEAOF");
    assertThat(gate).as("an ordinary rewrite replaces no data").isEmpty();
  }

  private List<Boolean> promises(List<Boolean> forced) {
    return List.of(
        aof.isComplete(),
        aof.isWritten(),
        aof.isDurable(),
        aof.isSynced(aof.mark()),
        aof.syncedOffset() >= 0,
        aof.writtenPosition() != null,
        aof.durablePosition() != null,
        aof.force(),
        aof.forceLater(forced::add));
  }

  @Test
  void nothingIsPromisedOfWritesThatTheDiskRefuses() {
    start(AOF + "appendfsync no", false);
    node.disk.fail("write " + INCREMENT);
    increment();
    assertThat(
            List.of(
                aof.isWritten(),
                aof.isDurable(),
                aof.force(),
                aof.forceLater(ok -> {}),
                aof.startRewrite()))
        .containsOnly(false);
    aof.dataReplaced();
    assertThat(aof.failure()).isEqualTo(StrictDisk.ERROR);
    aof.turnOff();
    aof.dataReplaced();
    assertThat(aof.failure()).isNull();
    assertThat(aof.isEnabled()).isFalse();
  }

  @Test
  void pendingWritesReachTheFileBeforeItIsReadJudgedOrClosed() {
    start(AOF + "appendfsync no", false);
    List<Runnable> uses =
        List.of(aof::tick, aof::isWritten, aof::isDurable, aof::flush, aof::turnOff);
    for (int i = 0; i < uses.size(); i++) {
      node.runAlone("SET", "key", "value " + i);
      uses.get(i).run();
      assertThat(node.disk.text(INCREMENT)).contains("value " + i);
    }
    long mark = aof.mark();
    node.run("INCR", "n");
    assertThat(aof.mark()).isEqualTo(mark);
    assertThat(node.disk.openFiles()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"yes, false, true", "no, false, false", "no, true, true"})
  void aShutdownCancelsARewriteButTheFirstOnlyByForce(
      String appendOnly, boolean force, boolean ends) {
    start("appendfsync no\nappendonly " + appendOnly, false);
    beginRewrite();
    increment();
    assertThat(aof.finish(force)).isEqualTo(ends);
    assertThat(aof.isRewriting()).isEqualTo(!ends);
    assertThat(started(AOF, node.disk.afterPowerCut()).get("n"))
        .isEqualTo(appendOnly.equals("yes") ? "2" : null);
    node.world.runTurns();
    assertThat(node.disk.files().keySet()).noneMatch(path -> path.contains("temp-"));
    assertThat(node.disk.count("rename temp-rewriteaof.*"))
        .as("bases, with that of the start")
        .isEqualTo(force ? 0 : 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"BGSAVE", "BGREWRITEAOF"})
  void turningItOnWaitsForTheOpenSnapshot(String command) throws Exception {
    start("", false);
    node.runAlone(command);
    increment();
    assertThat(aof.turnOn()).isTrue();
    assertThat(aof.isScheduled() && aof.awaitsFirstBase()).isTrue();
    node.tickAfter(0);
    assertThat(aof.isComplete()).isFalse();
    node.tickAfter(0);
    assertSettled();
  }

  @Test
  void theCommandsReportWhatCannotBegin() {
    start("", false);
    node.disk.fail("createDirectory .*");
    assertThat(node.run("BGREWRITEAOF")).startsWith("-ERR Can't execute");
    assertThat(aof.turnOn() || aof.isEnabled()).isFalse();
    node.disk.fail("");
    assertThat(node.runAlone("BGREWRITEAOF")).endsWith("started");
    aof.turnOff();
    assertThat(aof.finish(false)).isTrue();
    assertThat(node.run("BGREWRITEAOF")).endsWith("already in progress");
    assertThat(aof.isEnabled()).isFalse();
    assertThat(started(AOF, node.disk.afterPowerCut()).get("n")).isEqualTo("1");
  }

  private void assertNextAttemptAfter(long ms) {
    long before = aof.rewrites();
    node.tickAfter(0);
    node.tickAfter(ms - 1);
    assertThat(aof.rewrites()).isEqualTo(before);
    node.tickAfter(1);
    assertThat(aof.rewrites()).isEqualTo(before + 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutAUsableAofEachRetryWaitsOneSecondLonger(boolean abandoned) throws Exception {
    start(AOF, false);
    node.disk.fail("create temp-rewriteaof.*");
    if (abandoned) {
      aof.abandon("a test");
    } else {
      aof.dataReplaced();
    }
    assertThat(aof.awaitsFirstBase()).isEqualTo(!abandoned);
    for (int i = 0; i < 4; i++) {
      node.tickAfter(0);
    }
    assertThat(aof.rewrites()).isEqualTo(abandoned ? 1 : 4);
    for (int attempt = 1; attempt < 33; attempt++) {
      assertThat(aof.awaitsFirstBase()).isFalse();
      assertNextAttemptAfter(Math.min(attempt, 30) * 1000L);
      if (abandoned) {
        aof.abandon("again");
      }
    }
    assertThat(node.disk.openFiles()).isEmpty();
    node.disk.fail("");
    assertNextAttemptAfter(30_000);
    assertSettled();
    aof.abandon("a new failure");
    aof.tick();
    assertThat(aof.awaitsFirstBase()).isTrue();
  }

  @Test
  void afterThreeFailuresAutomaticRewritesBackOffUpToAnHour() {
    start(AOF + "auto-aof-rewrite-min-size 1\nauto-aof-rewrite-percentage 1", false);
    node.disk.fail("create temp-rewriteaof.*");
    for (int i = 0; i < 3; i++) {
      node.tickAfter(0);
    }
    for (int minutes : new int[] {1, 2, 4, 8, 16, 32, 60, 60}) {
      assertNextAttemptAfter(minutes * 60_000L);
    }
    aof.schedule();
    node.tickAfter(0);
    assertThat(aof.failedRewrites()).as("an operator's request starts over").isOne();
  }

  @Test
  void aRewriteStartsAboveTheMinimumSizeAndAtThePercentage() {
    start(AOF, false);
    node = started(AOF, node.disk.files());
    long base = node.disk.text(BASE).length();
    long added = node.disk.text(INCREMENT).length();
    assertThat(rewritesWith(1, 0)).isZero();
    assertThat(rewritesWith(base + added, 1)).isZero();
    assertThat(rewritesWith(1, 100 * added / base + 1)).isZero();
    assertThat(rewritesWith(base + added - 1, 100 * added / base)).isOne();
    node.run("SET", "key", "x".repeat(1000));
    node.aof.turnOff();
    assertThat(rewritesWith(1, 1)).isOne();
  }

  private long rewritesWith(long minBytes, long percent) {
    node.run(
        "CONFIG",
        "SET",
        "auto-aof-rewrite-min-size",
        "" + minBytes,
        "auto-aof-rewrite-percentage",
        "" + percent);
    node.tickAfter(0);
    return node.aof.rewrites();
  }

  @Test
  void historyThatWasKeptGoesAtTheNextStart() throws Exception {
    start(AOF + "aof-disable-auto-gc yes", false);
    assertThat(aof.bytesAfterRewrite()).isEqualTo(node.disk.text(BASE).length());
    node.run("BGREWRITEAOF");
    assertThat(node.disk.files()).containsKeys(BASE, INCREMENT);
    node.disk.remove(BASE);
    node = started(AOF, node.disk.files());
    aof = node.aof;
    assertNoLeftovers();
    assertThat(node.log()).doesNotContain("Error");
    assertThat(started(AOF, node.disk.files()).disk.count("(create|rename|write) .*")).isZero();
  }

  @ParameterizedTest
  @CsvSource({"yes, '', 0", "no, '', 1", "yes, create .*incr, 1", "yes, rename dump.rdb, 1"})
  void aReceivedRdbFileSparesTheRewriteIfItCanBeTheBase(
      String preamble, String failing, int rewrites) throws Exception {
    start(AOF + "aof-use-rdb-preamble " + preamble, true);
    node.persistence.save();
    aof.adoptBase("dump.rdb");
    assertThat(aof.isRewriting()).as("the data were not replaced").isFalse();
    aof.dataReplaced();
    node.disk.fail(failing);
    aof.adoptBase("dump.rdb");
    aof.adoptBase("dump.rdb");
    increment();
    node.persistence.save(); // Must not become the base, which would count the increment twice.
    node.world.runTurns();
    node.disk.fail("");
    node.tickAfter(0);
    assertThat(aof.rewrites()).isEqualTo(rewrites);
    assertSettled();
  }

  @ParameterizedTest
  @CsvSource({"'', false, 1", "delete .*manifest, true, 2"})
  void deletedFilesAreForgottenWithTheirManifest(String failing, boolean stays, int nextSequence)
      throws Exception {
    start(AOF, false);
    aof.turnOff();
    node.disk.fail(failing);
    List<Boolean> failed = new ArrayList<>();
    aof.deleteFiles(failure -> failed.add(failure != null));
    assertThat(failed).containsExactly(stays);
    assertThat(
            List.of(
                node.disk.afterPowerCut().containsKey(MANIFEST),
                node.disk.exists(BASE),
                node.disk.exists(INCREMENT)))
        .containsOnly(stays);
    aof.turnOn();
    node.world.runTurns();
    assertThat(aof.files().readManifest().base().sequence()).isEqualTo(nextSequence);
  }

  @Test
  void aManifestThatVanishesBeforeItsRenameDoesNotEmptyTheRealOne() {
    start(AOF + "appendfsync no", true);
    String manifest = node.disk.text(MANIFEST);
    aof.startRewrite();
    node.disk.remove("appendonlydir/temp-appendonly.aof.manifest");
    node.world.runTurns();
    assertThat(node.disk.text(MANIFEST)).isEqualTo(manifest);
    assertThat(aof.failure()).endsWith("has been removed");
  }

  @ParameterizedTest
  @CsvSource({
    "'', true",
    "appendonly no, false",
    "appendfsync everysec, false",
    "no-appendfsync-on-rewrite yes, false"
  })
  void everyWriteIsFsyncedOnlyIfThreeDirectivesAgree(String option, boolean always) {
    start(AOF + option, false);
    assertThat(aof.syncsAlways()).isEqualTo(always);
    node.runAlone("INCR", "n");
    node.disk.operations.clear();
    aof.tick();
    assertThat(always && node.disk.count("sync .*") > 0)
        .as("a second fsync in one iteration")
        .isFalse();
  }

  @Test
  void aBaseOfCommandsHasFunctionsIndexesAndLongValues() {
    start(AOF + "aof-use-rdb-preamble no", false);
    node.run("FUNCTION", "LOAD", LIBRARY);
    node.run("FT.CREATE", "index", "SCHEMA", "field", "TAG");
    node.run("HSET", "document", "field", "tag");
    for (int i = 0; i < 70; i++) {
      node.run("RPUSH", "list", i + "v".repeat(3000));
    }
    node.run("CONFIG", "SET", "rdbcompression", "no");
    node.disk.fail("sync temp-rewriteaof.*");
    node.run("BGREWRITEAOF");
    assertThat(node.disk.openFiles()).hasSize(1);
    node.disk.fail("");
    node.run("BGREWRITEAOF");
    assertThat(aof.flush().base().name()).endsWith(".aof");
    StorageTester restarted = started(AOF, node.disk.afterPowerCut());
    for (String read : List.of("DEBUG DIGEST", "FCALL f 0", "FT.SEARCH index @field:{tag}")) {
      assertThat(restarted.run(read.split(" ")))
          .isEqualTo(node.run(read.split(" ")))
          .doesNotStartWith("-");
    }
  }

  @Test
  void aDiskThatRefusesTooManyWritesCostsARewriteInsteadOfTheHeap() {
    node = new StorageTester(AOF, new StrictDisk(), 16 << 20).load();
    node.aof.syncInBackground(true);
    node.disk.fail("write " + INCREMENT);
    node.run("SET", "key", "v".repeat(600_000));
    assertThat(node.aof.bufferBytes()).isLessThan(100_000);
    node.tickAfter(0);
    assertThat(node.aof.isSynced(node.aof.mark())).isTrue();
  }
}
