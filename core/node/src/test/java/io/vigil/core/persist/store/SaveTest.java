package io.vigil.core.persist.store;

import static io.vigil.core.node.StorageTester.GROUP;
import static io.vigil.core.node.StorageTester.LIBRARY;
import static io.vigil.core.node.StorageTester.started;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.RdbFiles;
import io.vigil.core.node.StorageTester;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueVisitor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the RDB file is written, and what failures and cancellations leave. */
class SaveTest {
  private static final String STARTED = "+Background saving started";
  private static final String BUSY = "-ERR Background save already in progress";

  private final StorageTester node = started("save 10 2");
  private final Persistence persistence = node.persistence;

  private long savesAfter(long seconds) {
    node.tickAfter(seconds * 1000);
    return persistence.state().saves;
  }

  private String saved() {
    return node.disk.afterPowerCut().getOrDefault("dump.rdb", "");
  }

  @AfterEach
  void nothingIsLeft() {
    node.world.runTurns();
    assertThat(node.disk.openFiles()).isEmpty();
    assertThat(node.disk.files().keySet()).noneMatch(path -> path.startsWith("temp-"));
  }

  @Test
  void aSavePointNeedsItsChangesAndMoreThanItsSeconds() {
    node.run("MSET", "a", "1", "b", "1");
    assertThat(savesAfter(10)).isZero();
    assertThat(savesAfter(1)).isOne();
    assertThat(node.run("LASTSAVE")).isEqualTo(":" + node.world.wallMs() / 1000);
    node.run("INCR", "a");
    assertThat(savesAfter(60)).isOne();
    node.run("INCR", "a");
    assertThat(savesAfter(0)).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  void aFailedSaveIsRetriedAfterFiveSecondsIfItIsDueOrBlocksWrites(String stopsWrites) {
    node.run("CONFIG", "SET", "stop-writes-on-bgsave-error", stopsWrites);
    if (stopsWrites.equals("no")) {
      node.run("MSET", "a", "1", "b", "1");
    }
    node.world.passMs(20_000);
    node.disk.fail("write .*");
    node.run("BGSAVE");
    node.disk.fail("");
    assertThat(savesAfter(5)).isOne();
    assertThat(persistence.refusesWrites()).isEqualTo(stopsWrites.equals("yes"));
    assertThat(savesAfter(1)).isEqualTo(2);
    assertThat(persistence.refusesWrites()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SAVE", "BGSAVE"})
  void aSaveIsReportedOnlyIfItIsDurableWhicheverOperationFails(String command) throws Exception {
    node.run("CONFIG", "SET", "save", "");
    node.run("SAVE");
    int operations = node.disk.operations.size();
    for (int passing = 0; passing <= operations; passing++) {
      assertThat(node.run("SET", "key", "value " + passing)).isEqualTo("+OK");
      node.disk.failAfter(passing);
      boolean reported =
          node.run(command).startsWith("+") && persistence.state().lastBackgroundSaveOk;
      node.disk.fail("");
      assertThat(persistence.state().changes == 0).isEqualTo(reported);
      assertThat(saved()).contains(reported ? "value " + passing : "REDIS");
      RdbFiles.read(saved(), entry -> ValueVisitor.SKIP);
      nothingIsLeft();
    }
  }

  @Test
  void aCancellationComesInTimeOrHasNoEffect() {
    List<Boolean> cancelled = new ArrayList<>();
    for (int turns = 0; turns < 8; turns++) {
      node.run("SET", "key", "value " + turns);
      persistence.startBackgroundSave((failure, byOrder) -> cancelled.add(byOrder));
      node.turns(turns);
      persistence.cancel();
      persistence.cancel();
      nothingIsLeft();
      assertThat(cancelled).hasSize(turns + 1);
      assertThat(saved().contains("value " + turns))
          .isEqualTo(!cancelled.getLast())
          .isEqualTo(persistence.state().changes == 0);
    }
    assertThat(cancelled).startsWith(true).endsWith(false);
  }

  @Test
  void noBackgroundSaveBringsFlushedDataBack() {
    for (int turns = 0; turns < 8; turns++) {
      node.run("SET", "key", "flushed");
      node.runAlone("BGSAVE");
      node.turns(turns);
      node.run("FLUSHALL");
      node.tickAfter(0);
      assertThat(saved()).isNotEmpty().doesNotContain("flushed");
    }
    node.run("FLUSHALL");
    node.run("BGSAVE");
    assertThat(persistence.unschedule()).as("a later save is not outdated").isFalse();
    assertThat(persistence.flushed()).isTrue();
    node.disk.fail("create .*");
    assertThat(persistence.flushed()).isFalse();
    assertThat(started("").persistence.flushed()).isFalse();
  }

  @Test
  void aGroupsNodeSavesInTheBackgroundAfterAFlush() {
    StorageTester member = started(GROUP + "save 10 2");
    assertThat(member.persistence.flushed()).isFalse();
    assertThat(member.persistence.unschedule()).isTrue();
  }

  @Test
  void oneSnapshotRunsAtATime() {
    for (String wrong : List.of("BGSAVE now", "BGSAVE SCHEDULE now", "BGSAVE CANCEL now")) {
      assertThat(node.run(wrong.split(" "))).isEqualTo("-ERR syntax error");
    }
    assertThat(node.runAlone("BGSAVE", "SCHEDULE")).isEqualTo(STARTED);
    node.world.passMs(3000);
    assertThat(persistence.isSaving()).isTrue();
    assertThat(persistence.runningSeconds()).isEqualTo(3);
    assertThat(node.runAlone("SAVE")).isEqualTo(BUSY);
    assertThat(node.run("BGSAVE")).isEqualTo(BUSY);
    assertThat(persistence.isSaving()).isFalse();
    assertThat(persistence.runningSeconds()).isEqualTo(-1);

    node.runAlone("BGREWRITEAOF");
    assertThat(persistence.isSaving()).isFalse();
    assertThat(node.runAlone("BGSAVE")).startsWith("-ERR Another child");
    assertThat(node.runAlone("BGSAVE", "SCHEDULE")).endsWith("scheduled");
    node.runAlone("MULTI");
    node.runAlone("BGSAVE");
    assertThat(node.runAlone("EXEC")).endsWith("scheduled");
    assertThat(savesAfter(0)).isOne();
    assertThat(node.info("rdb_last_bgsave_time_sec")).isEqualTo(3);
    assertThat(savesAfter(0)).isEqualTo(2);
  }

  @Test
  void nothingIsSavedInTheMiddleOfAScript() {
    List<Boolean> wakeUps = new ArrayList<>();
    persistence.onIdle(() -> wakeUps.add(persistence.mayStart()));
    persistence.hold(true);
    persistence.schedule();
    assertThat(persistence.save()).isFalse();
    assertThat(savesAfter(1)).isZero();
    persistence.hold(false);
    persistence.tick();
    persistence.hold(false);
    node.world.runTurns();
    assertThat(wakeUps).containsExactly(true, true);
  }

  @Test
  void anEndingNodeRemovesItsUnfinishedFileAtOnce() {
    persistence.end();
    node.runAlone("BGSAVE");
    node.turns(1);
    assertThat(node.disk.files()).hasSize(1);
    persistence.end();
    assertThat(node.disk.files()).isEmpty();
    node.world.runTurns();
    assertThat(saved()).isEmpty();
    assertThat(node.log()).contains("Killing it");
  }

  @ParameterizedTest
  @CsvSource({"yes, no", "no, yes"})
  void compressionAndChecksumFollowTheirDirectives(String compression, String checksum) {
    StorageTester writer = started("rdbcompression " + compression + "\nrdbchecksum " + checksum);
    writer.run("SET", "key", "v".repeat(300_000));
    writer.run("RPUSH", "list", "v".repeat(300_000));
    writer.run("BGSAVE");
    String file = writer.disk.text("dump.rdb");
    assertThat(file.length() < 100_000).isEqualTo(compression.equals("yes"));
    assertThat(file.endsWith("\0".repeat(8))).isEqualTo(checksum.equals("no"));
    assertThat(writer.disk.count("sync temp.*")).as("the file and its record").isEqualTo(2);
    assertThat(started("", writer.disk.files()).get("key")).isEqualTo(writer.get("key"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFileWithoutKeysHasTheFunctionsOnRequest(boolean functions) {
    node.run("SET", "key", "v");
    node.run("FUNCTION", "LOAD", LIBRARY);
    StorageTester reader =
        started(
            "", Map.of("dump.rdb", new String(persistence.fileWithoutKeys(functions), ISO_8859_1)));
    assertThat(reader.data.isEmpty()).isTrue();
    assertThat(reader.run("FCALL", "f", "0")).startsWith(functions ? ":1" : "-ERR");
  }

  @Test
  void eachDatabaseIsAnnouncedOnceWithItsSize() throws RdbException {
    node.run("MSET", "a", "1", "b", "2");
    node.run("SELECT", "15");
    node.run("SETEX", "c", "100", "3");
    node.run("SAVE");
    List<String> sizes = new ArrayList<>();
    RdbFiles.read(
        saved(),
        new RdbVisitor() {
          @Override
          public void sizes(int database, long keys, long expires) {
            sizes.add("db" + database + ":keys=" + keys + ",expires=" + expires);
          }

          @Override
          public ValueVisitor entry(RdbEntry entry) {
            assertThat(List.of(entry.idleSeconds(), (long) entry.frequency()))
                .as("no policy needs them")
                .containsOnly(RdbEntry.NONE);
            return ValueVisitor.SKIP;
          }
        });
    assertThat(sizes).containsExactly("db0:keys=2,expires=0", "db15:keys=1,expires=1");
  }

  @Test
  void evenAnEmptyFileIsPutInPlaceDurably() throws IOException {
    node.disk.createDirectory("directory");
    new FileTarget(node.disk, "temp-1", "directory/file").finish();
    assertThat(node.disk.afterPowerCut()).containsEntry("directory/file", "");
    assertThat(FileTarget.directoryOf("/file")).isEqualTo("/");
  }
}
