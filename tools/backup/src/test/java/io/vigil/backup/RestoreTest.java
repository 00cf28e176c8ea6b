package io.vigil.backup;

import static io.vigil.backup.archive.Units.time;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.RedisConnection;
import io.vigil.backup.archive.Archive;
import io.vigil.backup.archive.Retention;
import io.vigil.backup.archive.Segment;
import io.vigil.backup.capture.Recording;
import io.vigil.backup.capture.Recording.Feed;
import io.vigil.backup.restore.Moment;
import io.vigil.core.base.KeySlot;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.RdbEncoder;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Archives that the real writers have made from scripted streams, read by the real commands. */
class RestoreTest {
  @TempDir Path folder;
  private Restores tool;
  private Recording recording;
  private Feed feed;

  @BeforeEach
  void record() throws IOException {
    tool = new Restores(folder, folder.resolve("archive"));
    begin(new Recording(tool.archive));
  }

  private void begin(Recording next) throws IOException {
    recording = next;
    feed = recording.follow('a', 100).snapshot("old", "1");
    recording.settle();
    feed.write("SELECT 0");
  }

  @AfterEach
  void end() throws IOException {
    recording.close();
  }

  @Test
  void aTransactionCountsFromItsExec() throws IOException {
    feed.write("SET a 1").write("MULTI", "SET b 1");
    long middleMs = recording.tick(5);
    feed.write("SET c 1", "PING vigil-shared:x", "EXEC", "REPLCONF GETACK * VIEW x");
    long endMs = recording.tick(0);
    assertThat(tool.at(middleMs)).containsExactly("a=1", "old=1");
    assertThat(tool.at(endMs)).containsExactly("a=1", "b=1", "c=1", "old=1");
    assertThat(tool.at(endMs, "--keys", "[ab]")).containsExactly("a=1", "b=1");
  }

  @Test
  void ttlsAreJudgedAsOfTheRestoreTime() throws IOException {
    long expiryMs = recording.nowMs + 100;
    feed.write("SET gone 1 PXAT " + expiryMs, "SET kept 1 PXAT " + expiryMs).write("INCR kept");
    long beforeMs = recording.tick(0);
    feed.write("PERSIST kept");
    long afterMs = recording.tick(500);
    assertThat(tool.at(beforeMs)).contains("gone=1@" + expiryMs, "kept=2@" + expiryMs);
    assertThat(tool.at(afterMs)).containsExactly("kept=2", "old=1");
  }

  @Test
  void noKeyIsDoubledWhenMostHaveExpired() throws IOException {
    String ttl = " PXAT " + recording.nowMs;
    feed.write(
        IntStream.range(0, 40_000)
            .mapToObj(i -> "SET k" + i + " 1" + (i % 5 == 0 ? "" : ttl))
            .toArray(String[]::new));

    assertThat(tool.at(recording.tick(0)).size()).isEqualTo(8001);
  }

  @Test
  void aFlushInATransactionIsListedAndUndoneWithIt() throws IOException {
    feed.write("SELECT 3", "SET a 1");
    String id = "aaaaaaaa-" + feed.offset();
    feed.write("MULTI", "SET b 1", "flushdb", "EXEC");
    recording.tick(0);
    assertThat(tool.list()).contains(id + "  FLUSHDB of database 3");
    assertThat(tool.restore("--before", id)).containsExactly("3/a=1", "old=1");
    assertThat(tool.restore("--at", "latest")).containsExactly("old=1");
  }

  @Test
  void aRestartFromAnOldFileIsANewHistory() throws IOException {
    long savedOffset = feed.offset();
    feed.write("SET unsaved 1");
    recording.tick(0);
    feed.branch('b', savedOffset, false).write("SET new 1");
    recording.tick(0);
    String id = tool.list().replaceAll("(?s).* (\\S+)  new history.*", "$1");
    assertThat(tool.restore("--at", "latest")).containsExactly("new=1", "old=1");
    assertThat(tool.output).contains("Warning: a new history", "the last good time is");
    assertThat(tool.restore("--before", id)).containsExactly("old=1", "unsaved=1");
  }

  @Test
  void writesThatAFailoverDiscardedAreRestoredAtNoTime() throws IOException {
    long sharedOffset = feed.write("SET shared 1").offset();
    feed.write("SET lost 1").snapshot("old", "1", "shared", "1", "lost", "1").write("FLUSHALL");
    long beforeMs = recording.tick(0);
    feed.branch('b', sharedOffset, true).write("SET new 1");
    long afterMs = recording.tick(0);
    assertThat(tool.at(beforeMs)).containsExactly("old=1", "shared=1");
    assertThat(tool.output).contains("which a failover discarded");
    assertThat(tool.at(afterMs)).containsExactly("new=1", "old=1", "shared=1");
    assertThat(tool.at(beforeMs, "--include-discarded")).isEmpty();
    assertThat(tool.list()).doesNotContain("FLUSHALL", "gap");
  }

  @Test
  void aSecondFailoverCanDiscardWhatTheFirstKept() throws IOException {
    long sharedOffset = feed.offset();
    feed.write("SET lost 1");
    long atMs = recording.tick(0);
    feed.branch('b', feed.offset(), true).branch('c', sharedOffset, true);
    recording.tick(100);
    assertThat(tool.at(atMs)).containsExactly("old=1");
  }

  @Test
  void unconfirmedWritesAreLeftOutInCaseTheToolMissedAFailover() throws IOException {
    feed.confirmable = feed.write("SET safe 1").offset();
    feed.write("SET doubtful 1");
    long atMs = recording.tick(0);
    assertThat(tool.at(atMs)).containsExactly("old=1", "safe=1");
    assertThat(tool.output).contains("no replica had confirmed");
    feed.confirmable = Long.MAX_VALUE;
    recording.tick(200);
    assertThat(tool.at(atMs)).contains("doubtful=1");
  }

  @Test
  void writesThatARestartLostCanBeRestored() throws IOException {
    long savedOffset = feed.offset();
    feed.write("SET unsaved 1");
    long beforeMs = recording.tick(0);
    feed.branch('b', savedOffset, false);
    assertThat(tool.at(recording.tick(100))).containsExactly("old=1");
    assertThat(tool.at(beforeMs)).containsExactly("old=1", "unsaved=1");
  }

  @Test
  void twoInstancesMayWriteTheSameStream() throws IOException {
    try (Recording second = new Recording(tool.archive)) {
      second.nowMs = recording.nowMs + 3;
      Feed copy = second.follow('a', feed.offset());
      for (int i = 0; i < 3; i++) {
        feed.write("INCR n");
        copy.write("INCR n");
        recording.tick(100);
        second.tick(100);
      }
    }
    assertThat(tool.restore("--at", "latest")).containsExactly("n=3", "old=1");
  }

  @Test
  void aFullSpoolLeavesARecordedGapUntilTheNextSnapshot() throws IOException {
    recording.close();
    tool = new Restores(folder, folder.resolve("small"));
    begin(new Recording(tool.archive, 2000, Long.MAX_VALUE));
    long beforeMs = recording.tick(0);
    feed.write("SET big " + new BigInteger(40_000, new Random(1)).toString(36));
    long droppedMs = recording.spool(400);
    feed.write("DEL big");
    long uselessMs = recording.tick(400);
    feed.write("SET new 1").snapshot("new", "1");
    long afterMs = recording.settle();
    assertThat(tool.list()).containsPattern("gap .* the spool is full");
    assertThat(tool.at(beforeMs)).containsExactly("old=1");
    assertThat(tool.refusal(time(droppedMs - 1))).contains("nearest earlier", "nearest later");
    assertThat(tool.refusal(time(uselessMs))).contains("No snapshot and unbroken stream");
    assertThat(tool.at(afterMs)).containsExactly("new=1");
  }

  @Test
  void mergedSegmentsRestoreTheSame() throws IOException {
    recording.close();
    tool = new Restores(folder, folder.resolve("merged"));
    begin(new Recording(tool.archive, Long.MAX_VALUE, 3000));
    for (int i = 0; i < 10; i++) {
      feed.write("INCR n");
      recording.tick(390);
    }
    recording.close();
    assertThat(objects("stream")).hasSizeLessThan(10);
    assertThat(tool.at(Recording.START_MS + 2000)).containsExactly("n=3", "old=1");
    assertThat(tool.restore("--at", "latest")).containsExactly("n=10", "old=1");
  }

  @Test
  void damageToAnyObjectIsRefusedByName() throws IOException {
    for (int i = 0; i < 4; i++) {
      feed.write("INCR n");
      recording.tick(400);
    }
    for (Path object : objects("")) {
      String name = tool.archive.relativize(object).toString();
      byte[] intact = Files.readAllBytes(object);
      byte[] flipped = intact.clone();
      flipped[flipped.length - 6] ^= 1;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, 30))) {
        Files.write(object, damaged);
        assertThat(tool.refusal("latest")).contains(name + " is damaged");
        assertThat(tool.run("verify")).isOne();
        assertThat(tool.output).contains(name + " is damaged");
      }
      Files.write(object, intact);
    }
    assertThat(tool.run("verify")).as(tool.output).isZero();
  }

  @Test
  void aMissingObjectIsRefusedByName() throws IOException {
    long earlyMs = recording.tick(0);
    for (int i = 0; i < 3; i++) {
      feed.write("INCR n");
      recording.tick(400);
    }
    List<Segment> segments = Archive.open(recording.store).segments();
    recording.store.delete(segments.get(4).name());
    assertThat(tool.refusal("latest"))
        .contains("missing between " + segments.get(3).name() + " and " + segments.get(5).name());
    assertThat(tool.run("list")).isOne();
    assertThat(tool.at(earlyMs)).containsExactly("old=1");

    Path part = objects("snapshot").getLast();
    Files.delete(part);
    assertThat(tool.refusal(time(earlyMs))).contains(tool.archive.relativize(part) + " is missing");
  }

  @Test
  void theEndsOfARunAndAManifestAreMissedToo() throws IOException {
    feed.write("SET a 1");
    recording.tick(400);
    try (Recording restarted = new Recording(tool.archive)) {
      restarted.nowMs = recording.nowMs + 5000;
      restarted.follow('a', feed.offset()).write("SET b 1");
      restarted.settle();
    }
    assertThat(tool.restore("--at", "latest")).containsExactly("a=1", "b=1", "old=1");
    List<Segment> segments = Archive.open(recording.store).segments();
    recording.store.delete(segments.get(2).name());
    assertThat(tool.refusal("latest"))
        .contains("missing at " + segments.get(2).name().substring(0, 21));
    recording.store.delete(segments.get(0).name());
    recording.store.delete(segments.get(1).name());
    Files.delete(objects("snapshot").getFirst());
    assertThat(tool.refusal("latest")).contains("/ has no manifest");
  }

  @Test
  void retentionKeepsEveryTimeWithinItAndTheLatest() throws IOException {
    List<Long> times = new ArrayList<>();
    for (int minute = 1; minute <= 9; minute++) {
      feed = minute == 5 ? feed.branch('b', feed.offset(), true) : feed;
      feed.write("SET old " + minute);
      if (minute % 3 == 0) {
        feed.snapshot("old", "" + minute);
      }
      times.add(recording.tick(60_000));
    }
    expire(recording.nowMs, recording.nowMs - times.get(4));
    assertThat(tool.refusal(time(times.get(0)))).contains("nearest later");
    assertThat(tool.at(times.get(4))).containsExactly("old=5");
    assertThat(Archive.open(recording.store).catalog().snapshots()).hasSize(3);

    expire(recording.nowMs + 1_000_000_000, 1000);
    assertThat(tool.restore("--at", "latest")).containsExactly("old=9");
    assertThat(Archive.open(recording.store).catalog().snapshots()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void retentionMakesNoGapWhereAShardJoined(boolean leaves) throws IOException {
    recording.tick(20_000);
    assertRetentionMakesNoGapAtTheJoinOf(shardWithoutSlots(), leaves);
  }

  @ParameterizedTest
  @CsvSource({"true, 0, false", "false, 0, false", "true, 3, false", "false, 3, true"})
  void retentionMakesNoGapWhereAShardWaitedForSlots(
      boolean leaves, int minutes, boolean hasLateSnapshot) throws IOException {
    Feed joined = shardWithoutSlots();
    for (int i = 0; i < minutes; i++) {
      joined.write("PING");
      recording.tick(60_000);
    }
    feed.snapshot("old", "1");
    recording.tick(5000);
    if (hasLateSnapshot) {
      joined.snapshot();
    }
    assertRetentionMakesNoGapAtTheJoinOf(joined, leaves);
  }

  private Feed shardWithoutSlots() throws IOException {
    Feed joined = recording.follow('b', 0).snapshot();
    joined.slots.clear();
    joined.required = false;
    recording.settle();
    return joined;
  }

  private void assertRetentionMakesNoGapAtTheJoinOf(Feed joined, boolean leaves)
      throws IOException {
    joined.required = true;
    feed.slots.clear(slot("new"));
    joined.slots.set(slot("new"));
    recording.tick(0);
    joined.write("SELECT 0", "SET new 1");
    long joinedMs = recording.tick(20_000);
    recording.tick(20_000);
    joined.snapshot("new", "1");
    if (leaves) {
      joined.end();
      feed.slots.set(slot("new"));
    }
    recording.settle();
    recording.tick(60_000);
    assertThat(tool.list()).doesNotContain("gap");

    expire(recording.nowMs, 1000);
    assertThat(tool.list()).doesNotContain("gap");
    assertThat(tool.at(joinedMs)).containsExactly("new=1", "old=1");

    feed.snapshot("old", "1");
    recording.tick(60_000);
    expire(recording.nowMs, 1000);
    assertThat(tool.list()).doesNotContain("gap").contains(leaves ? "1 snapshot," : "2 snapshots,");
  }

  /** Every step must leave an archive without damage. */
  private void expire(long nowMs, long retentionMs) throws IOException {
    for (String name : Retention.expired(Archive.open(recording.store), nowMs, retentionMs)) {
      recording.store.delete(name);
      assertThat(Archive.open(recording.store).problems()).isEmpty();
    }
  }

  @Test
  void aMigratingKeyIsRestoredOnceWhicheverHalfArrivesFirst() throws IOException {
    Feed target = secondShard();
    feed.open.set(slot("old"));
    recording.tick(0);
    feed.write("DEL old");
    long deletedMs = recording.nowMs;
    target.writeWords(List.of("RESTORE-ASKING", "old", "0", payload("1")));
    target.write("INCR old");
    long movedMs = recording.nowMs;
    feed.writeWords(List.of("RESTORE-ASKING", "old", "0", payload("2")));
    feed.write("DEL old");
    long doubledMs = recording.nowMs;
    target.write("DEL old");
    long endMs = recording.tick(100);
    assertThat(tool.at(deletedMs)).containsExactly("old=1");
    assertThat(tool.at(movedMs)).containsExactly("old=2");
    assertThat(tool.at(doubledMs)).containsExactly("old=2");
    assertThat(tool.at(endMs)).isEmpty();
  }

  @Test
  void aSlotThatMovesAtomicallyComesFromAShardThatHasAllOfIt() throws IOException {
    Feed target = secondShard();
    feed.write("SET {old}2 1");
    recording.tick(0);
    target.write("CLUSTER SYNCSLOTS ESTABLISH", "SET old 1");
    long copyingMs = recording.nowMs;
    feed.slots.clear(slot("old"));
    feed.write("DEL old");
    long cleaningMs = recording.nowMs;
    long releasedMs = recording.tick(0); // The target's stream is late.
    target.write("SET {old}2 1", "CLUSTER SYNCSLOTS FINISH", "DEL {old}2");
    long takenMs = recording.nowMs;
    target.slots.set(slot("old"));
    recording.tick(100);
    for (long atMs : List.of(copyingMs, cleaningMs, releasedMs)) {
      assertThat(tool.at(atMs)).containsExactly("old=1", "{old}2=1");
    }
    assertThat(tool.at(takenMs)).containsExactly("old=1");
  }

  @Test
  void aFlushOfEveryShardIsOneEvent() throws IOException {
    Feed other = secondShard();
    feed.slots.clear(slot("b"));
    other.slots.set(slot("b"));
    other.write("SET b 1");
    recording.tick(0);
    String id = "aaaaaaaa-" + feed.offset();
    feed.write("FLUSHALL");
    recording.nowMs -= 10;
    other.write("FLUSHALL");
    recording.tick(100);
    assertThat(tool.list()).contains(id + "  FLUSHALL on 2 shards");
    assertThat(tool.restore("--before", id)).containsExactly("b=1", "old=1");
  }

  @Test
  void aFlushFromOneShardsBacklogIsNotUndoneWithoutTheOthers() throws IOException {
    Feed other = secondShard();
    feed.slots.clear(slot("b"));
    other.slots.set(slot("b"));
    other.write("SET b 1");
    recording.tick(0);
    try (Recording restarted = new Recording(tool.archive)) {
      restarted.nowMs = recording.nowMs + 60_000;
      restarted.follow('a', feed.offset()).write("FLUSHALL").slots.clear(slot("b"));
      restarted.nowMs += 10;
      restarted.follow('b', other.offset()).write("FLUSHALL").slots.and(other.slots);
      restarted.settle();
    }

    String id = "aaaaaaaa-" + feed.offset();
    assertThat(tool.run("restore", "--before", id, "--rdb", tool.rdb.toString())).isOne();
    assertThat(tool.output).contains("nearest earlier time");
  }

  @Test
  void aRangeBeginsOnlyOnceTheBacklogHasArrived() throws IOException {
    recording.tick(0);
    try (Recording restarted = new Recording(tool.archive)) {
      restarted.nowMs = recording.nowMs + 60_000;
      long askedMs = restarted.nowMs;
      restarted.follow('a', feed.offset()).write("SET backlog 1");
      restarted.catchUp(askedMs);
    }

    long fromMs = Archive.open(recording.store).catalog().ranges().getLast().from();
    assertThat(tool.at(fromMs)).containsExactly("backlog=1", "old=1");
  }

  @Test
  void aStreamThatIsBehindKeepsItsTimes() throws IOException {
    assertLateWritesKeepTheirTimes(false);
  }

  @Test
  void aStreamThatIsBehindAtAFailoverKeepsItsTimes() throws IOException {
    assertLateWritesKeepTheirTimes(true);
  }

  private void assertLateWritesKeepTheirTimes(boolean failsOver) throws IOException {
    Feed other = recording.follow('c', 0).snapshot();
    other.slots.clear();
    other.slots.set(slot("c"));
    feed.slots.clear(slot("c"));
    long beforeMs = recording.watch(2000);
    feed.behind = Recording.resp("SET", "a", "1").length;
    long firstMs = recording.watch(500);
    recording.watch(10_000);
    other.write("SET c 1");
    feed.behind *= 2;
    long secondMs = recording.watch(500);
    recording.watch(10_000);
    if (failsOver) {
      feed = feed.branch('b', feed.offset() + feed.behind, true);
      feed.slots.clear(slot("c"));
    }
    feed.write("SET a 1", "SET a 2", "SET a 3").behind = 0;
    long lastMs = recording.watch(500);

    assertThat(Archive.open(recording.store).catalog().summary().gaps()).isEmpty();
    assertThat(tool.at(beforeMs)).containsExactly("old=1");
    assertThat(tool.at(firstMs)).containsExactly("a=1", "old=1");
    assertThat(tool.at(secondMs - 1)).containsExactly("a=1", "c=1", "old=1");
    assertThat(tool.at(secondMs + 9000)).containsExactly("a=2", "c=1", "old=1");
    assertThat(tool.at(lastMs)).containsExactly("a=3", "c=1", "old=1");
  }

  @Test
  void aTimeWithoutPollsIsAGapAlsoWhileTheStreamIsBehind() throws IOException {
    recording.watch(1000);
    feed.behind = 1;
    long lastPollMs = recording.watch(1000);
    recording.nowMs += 5000;
    recording.watch(1000);
    feed.write("SET a 1", "SET a 2").behind = 0;
    recording.watch(1000);

    assertThat(tool.refusal(time(lastPollMs + 3000))).contains("nearest earlier time");
  }

  @Test
  void aCommandThatFailsInTheReplayIsNamed() throws IOException {
    long beforeMs = recording.tick(0);
    feed.write("SET a 1 NEWOPTION");
    long optionMs = recording.tick(0);
    feed.write("SELECT 20", "SET old 2");

    assertThat(tool.refusal(time(optionMs))).contains("cannot replay 1 command", "'SET'");
    assertThat(tool.refusal(time(recording.tick(0)))).contains("'SELECT'");
    assertThat(tool.at(beforeMs)).containsExactly("old=1");
  }

  @Test
  void timesAreReadAsOtherProgramsPrintThem() {
    for (String time :
        List.of(
            "2023-11-15 00:13:21+02",
            "2023-11-15 00:13:21 +0200",
            "2023-11-14T17:13:21,000999-05",
            "2023-11-15T03:43:21+05:30",
            "2023-11-14 22:13:21 UTC")) {
      List<byte[]> words = RedisConnection.words("verify", "--at", time);
      assertThat(new BackupOptions(words).moment())
          .as(time)
          .isEqualTo(new Moment.At(Recording.START_MS + 1000));
    }
  }

  @Test
  void anOptionsValueIsNoRequestForHelp() throws IOException {
    feed.write("SET help 1");
    assertThat(tool.at(recording.tick(0), "--keys", "help")).containsExactly("help=1");
  }

  @Test
  void slotsThatRedisOrValkeyEmptyStayEmpty() throws IOException {
    feed.write("MSET x{a}y 1 {}b 1 c{ 1 d 1");
    feed.write("TRIMSLOTS RANGES 2 %d %<d %d %<d".formatted(slot("a"), slot("{}b")));
    feed.write("CLUSTER FLUSHSLOT " + slot("c{"), "CLUSTER SETSLOT 1 STABLE");
    assertThat(tool.at(recording.tick(0))).containsExactly("d=1", "old=1");
  }

  @Test
  void anExistingFileIsReplacedOnlyOnRequest() throws IOException {
    Files.writeString(tool.rdb, "precious");
    assertThat(tool.run("restore", "--at", "latest", "--rdb", tool.rdb.toString())).isOne();
    assertThat(tool.rdb).hasContent("precious");
    assertThat(tool.run("restore", "--at", "latest", "--rdb", "" + tool.rdb, "--yes")).isZero();
    assertThat(Files.readString(tool.rdb, StandardCharsets.ISO_8859_1)).startsWith("REDIS0010");
  }

  @Test
  void mistakesInTheCommandLineAreNamed() {
    assertThat(tool.run("restore", "--at", "latest")).isEqualTo(2);
    assertThat(tool.output).contains("either --rdb FILE, --dir DIR or a node");
    assertThat(tool.run("restore", "--at", "yesterday", "--rdb", "x")).isEqualTo(2);
    assertThat(tool.output).contains("not 'yesterday'");
    assertThat(tool.run("list", "--once")).isEqualTo(2);
    assertThat(tool.output).contains("list has no option '--once'");
    assertThat(tool.run("verify", "--at", "2023-11-15T00:13:21+0200")).as(tool.output).isZero();
  }

  private Feed secondShard() throws IOException {
    Feed second = recording.follow('b', 0).snapshot();
    second.slots.clear();
    recording.settle();
    return second.write("SELECT 0");
  }

  private static int slot(String key) {
    return KeySlot.of(key.getBytes(StandardCharsets.UTF_8), 0, key.length());
  }

  private static String payload(String value) {
    var encoder = new RdbEncoder(false);
    encoder.octet(0);
    encoder.string(value);
    return new String(DumpPayload.of(encoder, 10), StandardCharsets.ISO_8859_1);
  }

  private List<Path> objects(String prefix) throws IOException {
    try (Stream<Path> files = Files.walk(tool.archive.resolve(prefix))) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
