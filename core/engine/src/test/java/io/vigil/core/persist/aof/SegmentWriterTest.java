package io.vigil.core.persist.aof;

import static io.vigil.core.node.TestClient.encode;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Latin1;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.StrictDisk;
import io.vigil.core.observe.InfoRegistry;
import io.vigil.core.observe.Observations;
import io.vigil.core.persist.aof.AofScan.Fault;
import io.vigil.core.persist.aof.AofScan.Verdict;
import io.vigil.core.propagation.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When writes reach the file and the device, and what the writer confirms. Jobs run on demand. */
class SegmentWriterTest implements SegmentWriter.Owner {
  private static final String GROUP =
      "vigil-group 127.0.0.1:6379 127.0.0.1:6380 127.0.0.1:6381\nvigil-group-durability ";
  private static final Position START = new Position("", 1, "a".repeat(40), 0, 0, "x");

  private final ManualEnv world = new ManualEnv();
  private final StrictDisk disk = new StrictDisk();
  private final ConfigRegistry config = new ConfigRegistry(new Settings(world));
  private final Observations observed = new Observations(config, InfoRegistry.ofServer());
  private final SegmentWriter writer = new SegmentWriter(world.env(disk), observed, this);
  private final List<String> abandoned = new ArrayList<>();
  private Position position = START;
  private boolean everyOffset;
  private boolean snapshot;
  private boolean primary;
  private int confirmations;

  @Override
  public boolean snapshotRuns() {
    return snapshot;
  }

  @Override
  public long streamOffset() {
    return position.offset();
  }

  @Override
  public boolean isPrimary() {
    return primary;
  }

  @Override
  public AofWatch.Check checkOfFiles() {
    return null;
  }

  @Override
  public void abandon(String reason) {
    abandoned.add(reason);
    writer.discard();
  }

  private void start(String policy, boolean background, boolean group, String... options)
      throws Exception {
    String lines = (group ? GROUP : "appendfsync ") + policy + "\n" + String.join("\n", options);
    new ConfigLoader(config, disk, world, world, false).load(null, null, lines);
    writer.background(background);
    writer.onSynced(() -> confirmations++);
    writer.recordPositions(() -> position, () -> everyOffset);
    writer.open(disk.append("a"), -1);
  }

  private void startOnLoop(String policy, String... options) throws Exception {
    start(policy, false, false, options);
  }

  private void startInBackground() throws Exception {
    start("always", true, false);
  }

  /** Each command moves the replication offset by one. */
  private void append(String key) {
    byte[] command = Latin1.bytes(encode("DEL", key));
    writer.begin(0);
    writer.append(command, 0, command.length);
    position = position.at(position.offset() + 1);
  }

  private void write(String key) {
    append(key);
    writer.write(false);
  }

  private void writeAfter(long ms) {
    world.passMs(ms);
    writer.write(false);
  }

  private long fsyncs() {
    world.runTurns();
    return disk.count("sync .*");
  }

  private Verdict intact(String path) throws IOException {
    try (Disk.DiskFile file = disk.open(path)) {
      Verdict verdict = new AofScan(file).step();
      assertThat(verdict.fault()).isEqualTo(Fault.NONE);
      assertThat(disk.text(path).substring((int) verdict.tail().offset())).matches("#CRC:.*\r\n");
      return verdict;
    }
  }

  @AfterEach
  void noFileStaysOpen() {
    writer.close();
    world.runTurns();
    assertThat(writer.isOpen()).isFalse();
    assertThat(writer.failure()).isNull();
    assertThat(disk.openFiles()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      useHeadersInDisplayName = true,
      textBlock =
          """
          policy,   background, group, on the loop, within 999 ms, within 1 s, replies wait
          always,   false,      false, 1,           1,             1,          false
          always,   true,       false, 0,           1,             1,          true
          always,   true,       true,  0,           1,             1,          true
          everysec, false,      false, 0,           0,             1,          false
          everysec, true,       false, 0,           1,             1,          true
          everysec, true,       true,  0,           0,             1,          false
          no,       false,      false, 0,           0,             0,          false
          """)
  void thePolicyDecidesWhenAWriteIsFsynced(
      String policy,
      boolean background,
      boolean group,
      int onLoop,
      int early,
      int due,
      boolean wait)
      throws Exception {
    start(policy, background, group);
    write("one");
    assertThat(disk.text("a")).contains("one");
    assertThat(writer.writtenPosition()).isEqualTo(position);
    assertThat(writer.syncedOffset()).isEqualTo(onLoop);
    assertThat(writer.isFlushed()).isEqualTo(onLoop == 1);
    assertThat(writer.owesSync(writer.appendedBytes())).isEqualTo(wait);
    writeAfter(999);
    assertThat(fsyncs()).isEqualTo(early);
    writeAfter(1);
    assertThat(fsyncs()).isEqualTo(due).isEqualTo(confirmations).isEqualTo(writer.syncedOffset());
    assertThat(writer.durablePosition()).isEqualTo(due == 1 ? position : null);
    assertThat(writer.owesSync(writer.appendedBytes())).isFalse();
    assertThat(writer.pendingSyncs()).isZero();
    assertThat(intact("a").previousBytes()).isEqualTo(-1);
    assertThat(disk.text("a")).doesNotContain("#PREV", "#TS");
  }

  @ParameterizedTest
  @CsvSource({"yes, true, 0", "yes, false, 1", "no, true, 1"})
  void onlyTheOptionSuspendsFsyncsDuringASnapshot(String option, boolean runs, int expected)
      throws Exception {
    startOnLoop("always", "no-appendfsync-on-rewrite " + option);
    snapshot = runs;
    write("one");
    assertThat(fsyncs()).isEqualTo(expected);
  }

  @Test
  void withEverysecWritesDoNotWaitForARunningFsync() throws Exception {
    startOnLoop("everysec");
    append("one");
    writeAfter(1000);
    writeAfter(500);
    write("two");
    assertThat(writer.isWritten()).isTrue();
    assertThat(writer.pendingSyncs()).isOne();
    writeAfter(1500);
    append("three");
    writer.write(true);
    assertThat(disk.text("a")).contains("three");
    assertThat(fsyncs()).isOne();
    assertThat(writer.syncedOffset()).as("what preceded the fsync").isOne();
    assertThat(writer.delayedSyncs()).isOne();
  }

  @Test
  void aRelaxedGroupNeverWaitsForAnFsync() throws Exception {
    start("everysec", true, true);
    append("one");
    writeAfter(1000);
    write("two");
    assertThat(writer.writtenPosition()).isEqualTo(position);
    position = position.withView("voters");
    writer.write(false);
    assertThat(writer.writtenPosition()).isEqualTo(position);
  }

  @Test
  void norDoesADefaultAof() throws Exception {
    startOnLoop("everysec");
    observed.settings.appendOnly.imply("yes", false);
    append("one");
    writeAfter(1000);
    assertThat(writer.pendingSyncs()).isOne();
    write("two");
    assertThat(disk.text("a")).contains("two");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesGatherBehindABackgroundFsyncUpTo256KiB(boolean group) throws Exception {
    start("always", true, group);
    write("one");
    position = position.withView("voters");
    writer.write(false);
    write("two");
    writeAfter(5000);
    assertThat(disk.text("a")).doesNotContain("two", "voters");
    write("x".repeat(256 * 1024));
    assertThat(writer.writtenPosition()).isEqualTo(position);
    assertThat(fsyncs()).isOne();
    writer.write(false);
    assertThat(fsyncs()).isEqualTo(2);
    assertThat(writer.syncedOffset()).isEqualTo(3);
  }

  @Test
  void leavingTheBackgroundFsyncsOnlyWhatIsOutstanding() throws Exception {
    startOnLoop("no");
    append("one");
    writer.background(false);
    writer.background(true);
    writer.background(true);
    assertThat(disk.text("a")).isEmpty();
    assertThat(writer.isFlushed()).isFalse();
    writer.background(false);
    assertThat(writer.syncedOffset()).isOne();
    writer.background(true);
    writer.background(false);
    assertThat(fsyncs()).isOne();
  }

  @Test
  void anOffsetAloneIsWrittenOnRequestAndOnlyAViewIsWorthAnFsync() throws Exception {
    startOnLoop("always");
    write("one");
    position = position.at(5);
    writer.write(false);
    assertThat(writer.writtenPosition().offset()).isOne();
    assertThat(writer.syncedOffset()).isEqualTo(5);
    writer.write(true);
    assertThat(writer.writtenPosition()).isEqualTo(position);
    everyOffset = true;
    position = position.at(6);
    writer.write(false);
    writer.write(false);
    assertThat(disk.text("a")).containsOnlyOnce("#OFF:6");
    assertThat(fsyncs()).isOne();
    position = position.withView("voters");
    writer.write(false);
    assertThat(writer.durablePosition()).isEqualTo(position);
    assertThat(confirmations).as("there are no new commands to confirm").isOne();
  }

  @ParameterizedTest
  @CsvSource({"always, true, 1", "everysec, true, 2", "everysec, false, 2"})
  void anIdleNodeNotesItsLastFsyncOnce(String policy, boolean group, int expectedFsyncs)
      throws Exception {
    start(policy, group, group);
    append("one");
    writeAfter(1000);
    world.runTurns();
    writeAfter(499);
    assertThat(disk.text("a")).doesNotContain("#SYNCED");
    writeAfter(1);
    String noted = disk.text("a");
    assertThat(noted).contains("#SYNCED");
    for (int second = 0; second < 3; second++) {
      writeAfter(1000);
      assertThat(fsyncs()).isEqualTo(expectedFsyncs);
    }
    assertThat(disk.text("a")).isEqualTo(noted);
  }

  @Test
  void timestampsAndSelectAreNotRepeated() throws Exception {
    startOnLoop("no", "aof-timestamp-enabled yes");
    write("one");
    world.passMs(999);
    write("two");
    assertThat(disk.text("a")).containsOnlyOnce("#TS:").containsOnlyOnce(encode("SELECT", "0"));
    world.passMs(1);
    write("three");
    assertThat(disk.text("a")).contains("#TS:" + world.wallMs() / 1000 + "\r\n");
  }

  @ParameterizedTest
  @CsvSource({"always, true, 1", "always, false, -1", "everysec, true, -1"})
  void aFailedWriteEndsOnlyAPrimaryWithAlways(String policy, boolean isPrimary, int status)
      throws Exception {
    startOnLoop(policy);
    primary = isPrimary;
    disk.fail("write a");
    append("one");
    assertThat(writer.finish()).isFalse();
    assertThat(writer.finishLater(ok -> confirmations++)).isFalse();
    assertThat(fsyncs() + confirmations).isZero();
    assertThat(world.exitStatus()).isEqualTo(status);
    assertThat(abandoned).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"always, true, 1", "always, false, -1", "everysec, true, -1"})
  void aFailedFsyncMarksTheFileAndEndsItOrTheNode(String policy, boolean isPrimary, int status)
      throws Exception {
    startOnLoop(policy);
    primary = isPrimary;
    disk.fail("sync a");
    append("one");
    assertThat(writer.finish()).isFalse();
    disk.fail("");
    assertThat(fsyncs()).isOne();
    assertThat(confirmations).isZero();
    assertThat(disk.text("a")).endsWith("#REWRITE\r\n");
    assertThat(world.exitStatus()).isEqualTo(status);
    assertThat(abandoned).hasSize(status == 1 ? 0 : 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aShortWriteIsCompletedOnceAndReportedEvery30Seconds(boolean truncates) throws Exception {
    startOnLoop("no");
    disk.memory.truncates(truncates);
    disk.memory.roomBytes(7);
    write("one");
    assertThat(disk.text("a")).hasSize(truncates ? 0 : 7);
    everyOffset = true;
    position = position.at(9);
    writeAfter(30_000);
    assertThat(world.logged()).hasSize(1);
    writeAfter(1);
    assertThat(world.logged()).hasSize(2).allMatch(line -> line.contains("No space left"));
    disk.memory.roomBytes(Long.MAX_VALUE);
    writer.write(false);
    assertThat(disk.text("a")).containsOnlyOnce("one").containsOnlyOnce("#CRC");
    write("two");
    assertThat(world.logged()).hasSize(3).last().asString().contains("looks solved");
    assertThat(intact("a").goodBytes()).isEqualTo(writer.fileBytes());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void overlappingFsyncsConfirmNothingIfEitherFails(boolean jobFails) throws Exception {
    startInBackground();
    write("one");
    append("two");
    disk.fail(jobFails ? "" : "sync a");
    assertThat(writer.finish()).isEqualTo(jobFails);
    disk.fail(jobFails ? "sync a" : "");
    world.runTurns();
    assertThat(confirmations).isZero();
    assertThat(abandoned).containsExactly(StrictDisk.ERROR);
    assertThat(writer.durablePosition()).isNull();
  }

  @Test
  void aForcedFsyncCountsWhenTheRunningOneEnds() throws Exception {
    startInBackground();
    write("one");
    position = position.at(7);
    assertThat(writer.finish()).isTrue();
    assertThat(writer.durablePosition()).isNull();
    world.runTurns();
    assertThat(writer.durablePosition()).isEqualTo(position);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closingConfirmsTheFileUnlessAnEarlierFsyncFailed(boolean fails) throws Exception {
    startInBackground();
    write("one");
    append("two");
    writer.writeAll();
    writer.close();
    if (fails) {
      disk.failAfter(0);
    }
    world.runTurns();
    assertThat(writer.syncedOffset()).isEqualTo(fails ? 0 : 2);
    assertThat(disk.text("a").endsWith("#REWRITE\r\n")).isEqualTo(fails);
    assertThat(writer.durablePosition()).isNull();
    assertThat(abandoned).isEmpty();
    assertThat(writer.finish()).isTrue();
    assertThat(writer.writeAll()).isFalse();
  }

  @Test
  void aFileThatCannotBeClosedSafelyIsNotConfirmed() throws Exception {
    startOnLoop("no");
    write("one");
    disk.fail("sync a");
    writer.close();
    assertThat(fsyncs()).isOne();
    assertThat(confirmations).isZero();
  }

  @Test
  void aLaterFileConfirmsNothingAfterAFailureInAnEarlierOne() throws Exception {
    startInBackground();
    write("one");
    writer.open(disk.append("b"), -1);
    append("two");
    List<Boolean> results = new ArrayList<>();
    writer.finishLater(results::add);
    writer.close();
    disk.fail("sync a");
    world.runTurns();
    assertThat(results).containsExactly(false);
    assertThat(confirmations).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anFsyncOnTheLoopAwaitsTheForcedJobs(boolean succeeds) throws Exception {
    startOnLoop("no");
    append("one");
    List<Boolean> results = new ArrayList<>();
    assertThat(writer.finishLater(results::add)).isTrue();
    assertThat(writer.isFlushed()).isFalse();
    if (!succeeds) {
      disk.failAfter(0);
    }
    assertThat(writer.finish()).isEqualTo(succeeds);
    assertThat(results).containsExactly(succeeds);
    assertThat(writer.isSynced(writer.appendedBytes())).isEqualTo(succeeds);
  }

  @ParameterizedTest
  @CsvSource({"'', 2", "sync a, 0", "syncDirectory ., 0"})
  void aRotatedFileCountsOnlyOnceItIsListed(String failing, long syncedOffset) throws Exception {
    startInBackground();
    append("one");
    writer.writeAll();
    List<String> events = new ArrayList<>();
    writer.rotate(disk.append("b"), () -> disk.syncDirectory("."), () -> events.add("ended"));
    write("two");
    assertThat(writer.isWritten()).isFalse();
    assertThat(writer.writtenPosition()).isNull();
    assertThat(intact("b").previousBytes()).isEqualTo(disk.text("a").length());
    assertThat(disk.text("b")).contains("SELECT", "#POS:");
    disk.fail(failing);
    world.runTurns();
    assertThat(writer.syncedOffset()).isEqualTo(syncedOffset);
    assertThat(events).containsExactly("ended");
  }

  @Test
  void aNewBaseConfirmsWhatADiscardedFileLacked() throws Exception {
    startOnLoop("no");
    append("one");
    writer.discard();
    writer.discard();
    writer.open(disk.append("b"), 0);
    write("two");
    assertThat(fsyncs()).isZero();
    writer.baseInstalled();
    assertThat(writer.syncedOffset()).isOne();
    assertThat(intact("b").previousBytes()).isZero();
    assertThat(disk.text("b")).doesNotContain("one");
    assertThat(world.logged()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aResumedFileIsFsyncedUnlessEmptyAndKeepsItsChain(boolean background) throws Exception {
    start("no", background, false);
    disk.put("b", "");
    writer.resume("b", ChecksumChain.Tail.NONE);
    append("one");
    writer.writeAll();
    append("two");
    writer.writeAll();
    writer.discard();
    world.runTurns();
    assertThat(disk.count("sync b")).isZero();
    writer.resume("b", intact("b").tail());
    assertThat(writer.isSynced(writer.appendedBytes())).isEqualTo(!background);
    world.runTurns();
    assertThat(disk.afterPowerCut().get("b")).contains("two");
    write("three");
    assertThat(intact("b").goodBytes()).isEqualTo(writer.fileBytes());
  }

  @ParameterizedTest
  @CsvSource({
    "always, false, false, aof-fsync-always aof-write aof-write-alone",
    "always, true, true, aof-fsync-always aof-write aof-write-active-child aof-write-pending-fsync",
    "everysec, false, false, aof-write aof-write-alone aof-write-pending-fsync"
  })
  void aSlowDiskShowsUnderTheLatencyEventsOfRedis(
      String policy, boolean background, boolean saving, String events) throws Exception {
    start(policy, background, false, "latency-monitor-threshold 5");
    snapshot = saving;
    disk.beforeOperation = () -> world.passMs(5);
    append("one");
    writeAfter(1000);
    append("two");
    writer.writeAll();
    world.runTurns();
    assertThat(observed.latency.events()).containsOnlyKeys(events.split(" "));
    assertThat(writer.latency().lastMs()).isBetween(5L, 10L);
  }

  @Test
  void theTypicalFsyncIsTheMedianOfFive() throws Exception {
    startInBackground();
    FsyncLatency latency = writer.latency();
    for (long ms : new long[] {30, 900, 10, 800, 20}) {
      write("key");
      world.passMs(ms);
      assertThat(List.of(latency.runningMs(), latency.idleMs())).containsExactly(ms, 0L);
      world.advanceMs(7);
      assertThat(List.of(latency.runningMs(), latency.idleMs())).containsExactly(0L, 7L);
    }
    assertThat(latency.typicalMs()).isEqualTo(30);
  }
}
