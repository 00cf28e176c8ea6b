package io.vigil.core.consensus;

import static io.vigil.core.config.Durability.ALWAYS;
import static io.vigil.core.config.Durability.EVERYSEC;
import static io.vigil.core.config.Durability.MEMORY;
import static io.vigil.core.consensus.LogPosition.START;
import static io.vigil.core.consensus.Trace.GROUP;
import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.VOTER_FILE;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.Durability;
import io.vigil.core.env.Env;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a voter may promise and acknowledge, judged by what a restart would find on its disk. */
class VoterStateTest {
  private static final String MARK = VOTER_FILE + ".ack";
  private static final IOException FULL = new IOException("No space left on device");

  private final ManualEnv world = new ManualEnv();
  private final MemoryDisk disk = new MemoryDisk();
  private View view = VIEW;
  private LogPosition end = at(100);
  private final FakeStorage storage = new FakeStorage(world, () -> end);
  private final List<Boolean> outcomes = new ArrayList<>();
  private boolean inGroup;
  private VoterState voter;
  private int diskChanges;

  @BeforeEach
  void boot() {
    world.bootId("boot-1");
    disk.onChange(() -> diskChanges++);
  }

  private LogPosition at(long offset) {
    return new LogPosition(view.epoch(), offset);
  }

  private VoterState load(MemoryDisk from, View loaded, long offset) {
    var state = new VoterState(world.env(from), storage, () -> view, inGroup);
    state.load(loaded, new LogPosition(loaded.epoch(), offset), false);
    return state;
  }

  /** The next run, if the process were killed now and its log ended at that offset. */
  private VoterState restartedAt(long offset) {
    return load(disk.copy(), view, offset);
  }

  private VoterState restartedEmpty() {
    return load(disk.copy(), View.NONE, 0);
  }

  private void create(Durability level) {
    storage.durability = level;
    voter = load(disk, view, 0);
    voter.renew(id("a"));
  }

  private void join(Durability level) {
    create(level);
    voter.update(end);
    world.runTurns();
    assertThat(acknowledge(100)).isEqualTo(100);
    diskChanges = 0;
    storage.forces = 0;
  }

  private long acknowledge(long offset) {
    end = at(offset);
    return voter.acknowledge(end);
  }

  private boolean promise(long epoch) {
    voter.promise(epoch, outcomes::add);
    world.runTurns();
    return outcomes.removeLast();
  }

  private void putFile(String text) {
    disk.put(VOTER_FILE, text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private void assertNeedsLogUpTo(long offset) {
    assertThat(restartedAt(offset).id()).isEqualTo(voter.id());
    assertThat(restartedAt(offset).isAmnesic()).isFalse();
    assertThat(restartedAt(offset - 1).id()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void aPromiseSurvivesARestartAtEveryLevel(Durability level) {
    join(level);
    assertThat(promise(5)).isTrue();
    assertThat(restartedAt(100).id()).isEqualTo(id("a"));
    assertThat(restartedAt(100).promised()).isEqualTo(5);
    assertThat(restartedAt(100).isAmnesic()).isEqualTo(level == MEMORY);
    assertThat(VoterState.savedPromise(world.env(disk), VOTER_FILE)).isEqualTo(5);
    assertThat(restartedEmpty().group()).isEqualTo(GROUP);
    assertThat(disk.exists(MARK)).isEqualTo(level != MEMORY);
    assertThat(voter.hasNoFile()).isFalse();
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void anAcknowledgementWritesOnlyTheMark(Durability level) {
    join(level);
    assertThat(acknowledge(110)).isEqualTo(110);
    assertThat(acknowledge(110)).isEqualTo(110);
    assertThat(diskChanges).isEqualTo(level == MEMORY ? 0 : 1);
    assertThat(storage.forces).isEqualTo(0);
    assertThat(voter.acknowledged()).isEqualTo(at(110));
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void aFailedSaveStopsAcknowledgementsAndIsRetriedEachSecond(Durability level) {
    join(level);
    disk.failWrites(FULL);
    assertThat(promise(5)).isFalse();
    world.advanceMs(1_000);
    assertThat(acknowledge(100)).isEqualTo(-1);
    disk.failWrites(null);
    world.advanceMs(999);
    assertThat(acknowledge(110)).isEqualTo(-1);
    world.advanceMs(1);
    assertThat(acknowledge(110)).isEqualTo(110);
    assertThat(world.logged()).singleElement().asString().contains("No space left");
    assertThat(restartedAt(110).promised()).isEqualTo(5);
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void noDamagedOrTruncatedFileKeepsTheId(Durability level) {
    join(level);
    byte[] whole = disk.bytes(VOTER_FILE);
    for (int i = 0; i < whole.length; i++) {
      disk.put(VOTER_FILE, Arrays.copyOf(whole, i));
      assertThat(restartedAt(100).id()).isEmpty();
      byte[] flipped = whole.clone();
      flipped[i] ^= 1;
      disk.put(VOTER_FILE, flipped);
      assertThat(restartedAt(100).id()).isEmpty();
    }
    assertThat(restartedAt(100).group()).isEqualTo(GROUP);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "durable ID 1 GROUP 1",
        "durable x 1 GROUP 1 100",
        "durable ID 1 x 1 100",
        "durable ID x GROUP 1 100",
        "other ID 1 GROUP 1 100",
        "relaxed ID 1 GROUP 1 100"
      })
  void aFileWithoutAChecksumIsValidatedByField(String line) {
    putFile(line.replace("ID", id("a")).replace("GROUP", GROUP) + "\n");
    assertThat(restartedAt(100).id()).isEmpty();
    assertThat(world.logged()).singleElement().asString().startsWith("Cannot read");
  }

  @Test
  void beforeTheLoadADamagedFileCountsAsMembershipWithoutAPromise() {
    Env env = world.env(disk);
    assertThat(VoterState.hasSavedGroup(env, VOTER_FILE)).isFalse();
    assertThat(VoterState.savedPromise(env, VOTER_FILE)).isEqualTo(0);
    assertThat(restartedEmpty().id()).isEmpty();
    assertThat(world.logged()).isEmpty();
    putFile("durable");
    assertThat(VoterState.hasSavedGroup(env, VOTER_FILE)).isTrue();
    assertThat(VoterState.savedPromise(env, VOTER_FILE)).isEqualTo(0);
    putFile("volatile " + id("a") + " 3 - 0 0\n");
    assertThat(VoterState.hasSavedGroup(env, VOTER_FILE)).isFalse();
    assertThat(VoterState.savedPromise(env, VOTER_FILE)).isEqualTo(3);
    assertThat(restartedEmpty().group()).isEmpty();
    assertThat(world.logged()).isEmpty();
    join(ALWAYS);
    assertThat(VoterState.hasSavedGroup(env, VOTER_FILE)).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"ALWAYS", "EVERYSEC"})
  void aDamagedOrForeignMarkProvesNothing(Durability level) throws IOException {
    join(level);
    byte[] flipped = disk.bytes(MARK);
    flipped[95] = 0; // The offset's lowest byte.
    new AcknowledgedMark(world.env(disk), VOTER_FILE).create(id("b"), GROUP, START, START);
    for (byte[] mark : List.of(disk.bytes(MARK), flipped, new byte[0])) {
      disk.put(MARK, mark);
      VoterState next = restartedAt(100);
      assertThat(level == ALWAYS ? next.id().isEmpty() : next.isAmnesic()).isTrue();
      assertThat(restartedEmpty().group()).isEqualTo(GROUP);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ALWAYS", "EVERYSEC"})
  void aMarkThatCannotBeWrittenOrFsyncedIsCreatedAgain(Durability level) {
    join(level);
    disk.failWrites(FULL);
    assertThat(acknowledge(110)).isEqualTo(-1);
    disk.failWrites(null);
    disk.delete(MARK);
    assertThat(acknowledge(110)).isEqualTo(-1);
    world.advanceMs(1_000);
    assertThat(acknowledge(110)).isEqualTo(110);
    assertThat(disk.exists(MARK)).isTrue();
    acknowledge(120);
    disk.failSyncs(FULL);
    world.advanceMs(1_000);
    disk.failSyncs(null);
    disk.delete(MARK);
    assertThat(acknowledge(130)).isEqualTo(130);
    assertThat(disk.exists(MARK)).isTrue();
  }

  @Test
  void theMarkIsFsyncedEachSecondWhileItChanges() {
    join(ALWAYS);
    assertThat(disk.synced(MARK)).isEqualTo(disk.bytes(MARK));
    acknowledge(110);
    acknowledge(120);
    assertThat(world.pendingTimers()).isEqualTo(1);
    world.holdJobs(true);
    world.advanceMs(1_000);
    acknowledge(130);
    world.holdJobs(false);
    world.runTurns();
    assertThat(world.pendingTimers()).as("the fsync may have missed the last write").isEqualTo(1);
    world.advanceMs(1_000);
    assertThat(disk.synced(MARK)).isEqualTo(disk.bytes(MARK));
    assertThat(world.pendingTimers()).isEqualTo(0);
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void aNewIdOrGroupIsSavedBeforeTheNextAcknowledgement(Durability level) {
    join(level);
    voter.renew(id("b"));
    assertThat(voter.floor()).isEqualTo(START);
    assertThat(acknowledge(50)).isEqualTo(50);
    assertThat(restartedAt(50).id()).isEqualTo(id("b"));
    view = new View(id("0"), 1, 1, view.voters(), "");
    assertThat(restartedAt(50).id()).as("with another group's data").isEmpty();
    assertThat(restartedAt(50).group()).isEqualTo(id("0"));
    voter.enter(view.group());
    assertThat(voter.acknowledged()).isEqualTo(START);
    assertThat(acknowledge(20)).isEqualTo(20);
    assertThat(restartedAt(20).id()).isEqualTo(id("b"));
    assertThat(restartedAt(20).isAmnesic()).isEqualTo(level == MEMORY);
  }

  @ParameterizedTest
  @EnumSource(names = {"ALWAYS", "EVERYSEC"})
  void aPromiseUnderANewIdClaimsNoneOfTheOldLog(Durability level) {
    join(level);
    voter.renew(id("b"));
    assertThat(promise(2)).isTrue();
    assertThat(restartedEmpty().id()).isEqualTo(id("b"));
    assertThat(restartedEmpty().isAmnesic()).isFalse();
  }

  @Test
  void aDurableVoterKeepsItsIdOnlyWithAllThatItAcknowledged() {
    join(ALWAYS);
    acknowledge(120);
    assertNeedsLogUpTo(120);
    assertThat(world.logged())
        .singleElement()
        .asString()
        .contains("may have lost acknowledged writes");
    assertThat(restartedEmpty().id()).isEmpty();
    storage.appendOnly = false;
    assertThat(restartedAt(120).id()).isEmpty();
  }

  @Test
  void theFirstAcknowledgementDoesNotRestOnTheUnsyncedMark() {
    create(ALWAYS);
    assertThat(voter.update(START)).isTrue();
    assertThat(voter.update(START)).isTrue();
    assertThat(storage.forces).isEqualTo(1);
    assertThat(restartedEmpty().id()).isEqualTo(id("a"));
    acknowledge(100);
    disk.put(MARK, disk.synced(MARK));
    assertNeedsLogUpTo(100);
  }

  @Test
  void aVoterWithoutAGroupNeedsNoMark() {
    view = View.NONE;
    create(ALWAYS);
    voter.update(START);
    assertThat(promise(3)).isTrue();
    disk.delete(MARK);
    assertThat(restartedEmpty().promised()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"vote", "checkpoint", "checkpoint during a vote", "shutdown"})
  void theFileTakesOverTheMarksPosition(String event) {
    inGroup = true;
    join(ALWAYS);
    acknowledge(120);
    if (event.contains("vote")) {
      voter.promise(2, outcomes::add);
    }
    if (event.contains("checkpoint")) {
      voter.checkpoint(end);
    }
    if (event.equals("shutdown")) {
      voter.stop(end);
    } else {
      world.runTurns();
    }
    disk.put(MARK, disk.synced(MARK));
    assertNeedsLogUpTo(120);
    assertThat(storage.forces).isEqualTo(event.contains("vote") ? 0 : 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCheckpointMakesNoRelaxedVoterDurable(boolean duringVote) {
    inGroup = true;
    join(EVERYSEC);
    if (duringVote) {
      voter.promise(2, outcomes::add);
    }
    voter.checkpoint(end);
    world.runTurns();
    assertThat(voter.isDurable()).isFalse();
  }

  @Test
  void onlyAStoredLogOfTheCurrentEpochIsAcknowledged() {
    join(ALWAYS);
    view = view.inEpoch(2);
    storage.fsynced = false;
    storage.stored = FakeStorage.position(1, 110);
    assertThat(acknowledge(130)).isEqualTo(-1);
    storage.stored = FakeStorage.position(2, 120);
    assertThat(acknowledge(130)).isEqualTo(120);
    assertNeedsLogUpTo(120);
  }

  @Test
  void filesThatNameNoPositionLeaveTheMarkAlone() {
    join(ALWAYS);
    storage.complete = false;
    assertThat(acknowledge(110)).isEqualTo(110);
    assertThat(voter.acknowledged()).isEqualTo(at(100));
    assertThat(voter.floor()).isEqualTo(at(110));
  }

  @Test
  void aVolatileVoterKeepsItsIdOnlyThroughACleanShutdown() {
    storage.appendOnly = false;
    storage.fsynced = false;
    join(ALWAYS);
    assertThat(promise(4)).isTrue();
    assertThat(acknowledge(120)).isEqualTo(120);
    assertThat(diskChanges).isEqualTo(0);
    assertThat(disk.exists(MARK)).isFalse();
    assertThat(restartedAt(120).id()).isEmpty();
    voter.stop(end);
    assertNeedsLogUpTo(120);
    voter = load(disk, view, 120);
    assertThat(voter.promised()).isEqualTo(4);
    disk.failWrites(FULL);
    assertThat(promise(5)).as("the file still says that the node is stopped").isFalse();
    assertThat(acknowledge(130)).isEqualTo(-1);
    disk.failWrites(null);
    world.advanceMs(1_000);
    assertThat(promise(6)).isTrue();
    assertThat(restartedAt(130).id()).isEmpty();
  }

  @Test
  void switchingTheAofOffAndOnChangesWhatTheFileClaims() {
    join(ALWAYS);
    storage.appendOnly = false;
    assertThat(acknowledge(110)).isEqualTo(110);
    assertThat(voter.isDurable()).isFalse();
    storage.appendOnly = true;
    storage.complete = false;
    diskChanges = 0;
    assertThat(acknowledge(120)).isEqualTo(120);
    assertThat(promise(2)).isTrue();
    assertThat(diskChanges).isEqualTo(0);
    storage.complete = true;
    assertThat(acknowledge(130)).isEqualTo(130);
    assertNeedsLogUpTo(130);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAGroupWaitsForItsAofBeforeItAcknowledges(boolean group) {
    inGroup = group;
    storage.complete = false;
    create(ALWAYS);
    acknowledge(100);
    world.runTurns();
    assertThat(acknowledge(100)).isEqualTo(group ? -1 : 100);
    assertThat(disk.exists(VOTER_FILE)).isTrue();
  }

  @Test
  void aDurableVoterStaysDurableWhileItsAofFails() {
    join(ALWAYS);
    voter = load(disk, view, 100);
    storage.forceFails = true;
    assertThat(acknowledge(110)).isEqualTo(-1);
    assertNeedsLogUpTo(100);
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void withoutADiskOnlyTheMemoryLevelTakesPart(Durability level) {
    disk.failWrites(FULL);
    create(level);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(voter.update(end)).isEqualTo(level == MEMORY);
    }
    assertThat(promise(2)).isEqualTo(level == MEMORY);
    putFile("left by a failed write");
    assertThat(promise(3)).isFalse();
  }

  @Test
  void aVolatileVoterNeedsNoFile() {
    storage.appendOnly = false;
    disk.failWrites(FULL);
    join(ALWAYS);
    assertThat(promise(2)).isTrue();
  }

  @Test
  void atEverysecTheLogIsTrustedOnlyWithinOneBoot() {
    join(EVERYSEC);
    storage.fsynced = false;
    assertThat(acknowledge(120)).isEqualTo(120);
    storage.written = false;
    assertThat(acknowledge(130)).isEqualTo(-1);
    assertThat(restartedAt(120).isAmnesic()).isFalse();
    assertThat(restartedAt(120).floor()).isEqualTo(at(120));
    assertThat(restartedAt(119).isAmnesic()).isTrue();
    assertThat(restartedAt(119).floor()).isEqualTo(START);
    storage.complete = false;
    assertThat(restartedAt(120).isAmnesic()).isTrue();
    storage.complete = true;
    world.bootId("boot-2");
    assertThat(restartedAt(120).isAmnesic()).isTrue();
  }

  @Test
  void anUnknownBootIsNeverTheSameOne() {
    world.bootId("");
    join(EVERYSEC);
    assertThat(restartedAt(100).isAmnesic()).isTrue();
  }

  private void rebootAt(long offset) {
    world.bootId("boot-2");
    voter = load(disk, view, offset);
  }

  @ParameterizedTest
  @EnumSource(names = {"ALWAYS", "EVERYSEC"})
  void amnesiaEndsWhereThePrimarysLogEnded(Durability next) {
    join(EVERYSEC);
    storage.durability = next;
    rebootAt(80);
    assertThat(acknowledge(90)).isEqualTo(90);
    storage.fsynced = false;
    assertThat(acknowledge(95)).isEqualTo(next == ALWAYS ? -1 : 95);
    storage.fsynced = true;
    voter.recoversAt(at(150));
    acknowledge(149);
    assertThat(voter.isAmnesic()).isTrue();
    assertThat(restartedAt(149).isAmnesic()).isTrue();
    acknowledge(150);
    assertThat(voter.isAmnesic()).isFalse();
    assertThat(restartedAt(150).isAmnesic()).isFalse();
    assertThat(voter.isDurable()).isEqualTo(next == ALWAYS);
  }

  @ParameterizedTest
  @CsvSource({
    "EVERYSEC, false, 100, true",
    "EVERYSEC, false, 99, false",
    "EVERYSEC, true, 100, false",
    "MEMORY, false, 100, false"
  })
  void aShutdownVouchesOnlyForACompleteAof(
      Durability level, boolean amnesic, long offset, boolean vouches) {
    join(level);
    if (amnesic) {
      rebootAt(100);
    }
    voter.stop(at(offset));
    world.bootId("boot-3");
    assertThat(restartedAt(100).isAmnesic()).isEqualTo(!vouches);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void dataFromBeforeTheGroupAreFsyncedOnceAndLaterViewsAreNot(boolean group) {
    inGroup = group;
    create(EVERYSEC);
    voter.update(START);
    world.runTurns();
    assertThat(storage.forces).isEqualTo(0);
    assertThat(restartedEmpty().isAmnesic()).isFalse();
    storage.forceFails = true;
    assertThat(acknowledge(100)).isEqualTo(-1);
    world.runTurns();
    assertThat(restartedEmpty().isAmnesic()).isFalse();
    storage.forceFails = false;
    assertThat(acknowledge(100)).isEqualTo(group ? -1 : 100);
    world.runTurns();
    assertThat(storage.forces).isEqualTo(2);
    view = view(3, 2, "a b");
    acknowledge(110);
    world.runTurns();
    assertThat(storage.forces).isEqualTo(2);
    assertThat(restartedEmpty().remembered()).isEqualTo(new Remembered(view, 110));
    assertThat(restartedEmpty().promised()).isEqualTo(3);
  }

  @Test
  void whatIsRememberedNeverGoesBack() {
    storage.complete = false;
    join(MEMORY);
    voter.outdate();
    acknowledge(120);
    voter.outdate();
    acknowledge(110);
    voter.update(START);
    assertThat(restartedEmpty().remembered()).isEqualTo(new Remembered(view, 120));
  }

  @ParameterizedTest
  @CsvSource({"1, 120, 120", "1, 90, 100", "2, 120, 100"})
  void theMarkTellsHowFarDamagedFilesReachedInTheirEpoch(long epoch, long marked, long expected)
      throws IOException {
    join(EVERYSEC);
    new AcknowledgedMark(world.env(disk), VOTER_FILE)
        .create(id("a"), GROUP, new LogPosition(epoch, marked), START);
    VoterState next = restartedEmpty();
    next.rememberMark();
    assertThat(next.remembered().offset()).isEqualTo(expected);
  }

  @ParameterizedTest
  @EnumSource(names = {"ALWAYS", "EVERYSEC"})
  void aRaisedLevelAppliesOnceTheAofIsComplete(Durability level) {
    join(MEMORY);
    storage.durability = level;
    storage.complete = false;
    storage.written = false;
    storage.fsynced = false;
    assertThat(acknowledge(110)).isEqualTo(110);
    assertThat(restartedAt(110).isAmnesic()).isTrue();
    storage.complete = true;
    assertThat(acknowledge(120)).isEqualTo(-1);
    assertThat(restartedAt(120).isAmnesic()).isFalse();
    storage.complete = false;
    assertThat(acknowledge(120)).isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVoterThatCountsForNothingYetWaitsForItsNewAof(boolean amnesic) {
    if (amnesic) {
      join(MEMORY);
      rebootAt(100);
      acknowledge(100);
    } else {
      create(MEMORY);
      voter.update(end);
    }
    storage.durability = EVERYSEC;
    storage.complete = false;
    storage.written = false;
    assertThat(acknowledge(110)).isEqualTo(-1);
  }

  @Test
  void theMarkGoesAndReturnsWithTheAof() {
    join(ALWAYS);
    storage.durability = MEMORY;
    assertThat(acknowledge(110)).isEqualTo(110);
    assertThat(disk.exists(MARK)).isFalse();
    assertThat(restartedAt(110).isAmnesic()).isTrue();
    storage.durability = ALWAYS;
    assertThat(acknowledge(120)).isEqualTo(120);
    assertNeedsLogUpTo(120);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChangeOfUsersIsFsyncedOnceAtEverysec(boolean group) {
    inGroup = group;
    join(EVERYSEC);
    voter.requireFsync();
    storage.forceFails = true;
    assertThat(acknowledge(110)).isEqualTo(-1);
    world.runTurns();
    storage.forceFails = false;
    assertThat(acknowledge(110)).isEqualTo(group ? -1 : 110);
    world.runTurns();
    assertThat(acknowledge(120)).isEqualTo(120);
    assertThat(storage.forces).isEqualTo(2);
  }

  @Test
  void atAlwaysItNeedsNoExtraFsync() {
    join(ALWAYS);
    voter.requireFsync();
    assertThat(acknowledge(110)).isEqualTo(110);
    assertThat(storage.forces).isEqualTo(0);
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void inAGroupVotesAreSavedInTurnAndOnlyTheLatestCounts(Durability level) {
    inGroup = true;
    join(level);
    for (long epoch = 2; epoch <= 4; epoch++) {
      voter.promise(epoch, outcomes::add);
    }
    assertThat(acknowledge(110)).isEqualTo(-1);
    assertThat(outcomes).isEmpty();
    world.runTurns();
    assertThat(outcomes).containsExactly(false, false, true);
    assertThat(restartedAt(100).promised()).isEqualTo(4);
    voter.promise(5, outcomes::add);
    world.passMs(30);
    world.runTurns();
    assertThat(voter.saveMs()).isEqualTo(level == MEMORY ? 30 : 0);
  }

  @Test
  void aVoteOfAFormerIdDoesNotCount() {
    inGroup = true;
    join(ALWAYS);
    voter.promise(2, outcomes::add);
    voter.renew(id("b"));
    assertThat(promise(2)).isTrue();
    assertThat(outcomes).containsExactly(false);
  }

  @Test
  void aViewOfAFormerIdIsNotRemembered() {
    inGroup = true;
    create(EVERYSEC);
    voter.update(end);
    voter.renew(id("b"));
    world.runTurns();
    assertThat(voter.remembered()).isEqualTo(Remembered.NOTHING);
  }

  @Test
  void aShutdownFinishesTheVoteInProgress() {
    inGroup = true;
    join(ALWAYS);
    voter.promise(2, outcomes::add);
    voter.stop(end);
    assertThat(outcomes).containsExactly(true);
    assertThat(restartedAt(100).promised()).isEqualTo(2);
  }

  @Test
  void aShutdownDuringAnFsyncLeavesTheFileAlone() {
    inGroup = true;
    join(ALWAYS);
    voter.requireFsync();
    storage.durability = EVERYSEC;
    voter.update(end);
    voter.stop(end);
    assertThat(diskChanges).isEqualTo(0);
  }

  @Test
  void theFilesFollowDbfilenameAndGoWithStrongMode() {
    inGroup = true;
    create(ALWAYS);
    storage.voterFile = "b.voter";
    voter.relocate();
    voter.update(end);
    storage.voterFile = "c.voter";
    voter.relocate();
    world.runTurns();
    assertThat(disk.list(".")).containsExactly("b.voter", "b.voter.ack");
    voter.relocate();
    world.runTurns();
    voter.update(end);
    world.runTurns();
    voter.relocate();
    world.runTurns();
    assertThat(disk.list(".")).containsExactly("c.voter", "c.voter.ack");
    voter.delete();
    world.runTurns();
    assertThat(disk.list(".")).isEmpty();
    voter.delete();
    assertThat(voter.isSaving()).isFalse();
    voter.update(end);
    world.runTurns();
    assertNeedsLogUpTo(100);
  }

  @Test
  void aPromiseAfterARestartKeepsTheMarksPosition() {
    join(ALWAYS);
    acknowledge(120);
    voter = load(disk, view, 120);
    assertThat(promise(2)).isTrue();
    assertNeedsLogUpTo(120);
  }

  @Test
  void aRiseToAlwaysAcknowledgesNothingUntilItIsSaved() {
    join(EVERYSEC);
    storage.durability = ALWAYS;
    storage.forceFails = true;
    assertThat(voter.update(end)).isFalse();
    storage.forceFails = false;
    disk.failWrites(FULL);
    assertThat(voter.update(end)).isFalse();
    disk.failWrites(null);
    world.advanceMs(1_000);
    assertThat(acknowledge(110)).isEqualTo(110);
    assertNeedsLogUpTo(110);
  }

  @Test
  void fieldsThatALaterReleaseAppendsToADurableFileAreIgnored() {
    join(ALWAYS);
    putFile(new String(disk.bytes(VOTER_FILE), StandardCharsets.ISO_8859_1).strip() + " later\n");
    assertNeedsLogUpTo(100);
  }
}
