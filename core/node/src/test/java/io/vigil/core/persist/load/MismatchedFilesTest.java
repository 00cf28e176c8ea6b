package io.vigil.core.persist.load;

import static io.vigil.core.node.StorageTester.AOF;
import static io.vigil.core.node.StorageTester.MANIFEST;
import static io.vigil.core.node.StorageTester.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.StorageTester;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that are well-formed, but not those that the node wrote, never load. */
class MismatchedFilesTest {
  private static final String RECORD = "appendonlydir/appendonly.aof.record";
  private static final String INCREMENT = "appendonlydir/appendonly.aof.3.incr.aof";
  private static final String SET = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$5\r\nRedis\r\n";

  private Map<String, String> older;

  private StorageTester write(String options) {
    StorageTester node = started(AOF + "appendfsync always\n" + options);
    for (int i = 0; i < 2; i++) {
      node.run("INCR", "n");
      older = node.disk.files();
      node.run("BGREWRITEAOF");
    }
    return node;
  }

  private Map<String, String> files(boolean closed) {
    StorageTester node = write("");
    node.run("INCR", "n");
    node.run("INCR", "n");
    node.tickAfter(100);
    if (closed) {
      node.aof.finish(false);
    }
    return new TreeMap<>(node.disk.afterPowerCut());
  }

  private static String find(Map<String, String> files, String kind) {
    return files.keySet().stream().filter(path -> path.contains(kind)).findFirst().orElseThrow();
  }

  private static void assertNeverLoaded(Map<String, String> files, String reason) {
    new StorageTester(AOF, files).assertRefused(reason);
    StorageTester voter = new StorageTester(AOF, files);
    voter.voter = true;
    assertThat(voter.load().repaired).isNotNull();
    assertThat(voter.data.isEmpty()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({".base., true", ".base., false", ".incr., true", ".incr., false"})
  void anEmptyOrOlderFileIsNoticedAlsoAfterACrash(String kind, boolean closed) {
    Map<String, String> files = files(closed);
    assertThat(started(AOF, files).get("n")).isEqualTo("4");
    String path = find(files, kind);
    files.put(path, "");
    assertNeverLoaded(files, path + " is empty");
    files.put(path, older.get(find(older, kind)));
    assertNeverLoaded(files, "do not belong together: " + path);
  }

  @Test
  void aBaseOfCommandsIsTiedToo() {
    StorageTester node = write("aof-use-rdb-preamble no");
    Map<String, String> files = new TreeMap<>(node.disk.files());
    files.put(find(files, ".base."), older.get(find(older, ".base.")));
    assertNeverLoaded(files, "do not belong together");
  }

  @Test
  void anAofThatWasClosedWithoutWritesTakesNoOtherIncrement() {
    StorageTester node = write("");
    node.aof.finish(false);
    Map<String, String> files = new TreeMap<>(node.disk.files());
    files.put(INCREMENT, older.get(find(older, ".incr.")));
    assertNeverLoaded(files, "has been changed or replaced");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyACrashExplainsAShorterLastFile(boolean closed) {
    Map<String, String> files = files(closed);
    files.compute(INCREMENT, (path, text) -> text.substring(0, text.lastIndexOf("*2") + 2));
    if (closed) {
      assertNeverLoaded(files, "vigil-check-aof --fix");
      files.remove(RECORD);
    }
    assertThat(started(AOF, files).get("n")).isEqualTo("3");
  }

  @Test
  void aManifestThatLacksAFileIsNoticedEvenIfTheFileIsGone() {
    Map<String, String> files = files(true);
    files.remove(INCREMENT);
    files.compute(MANIFEST, (path, text) -> text.substring(0, text.indexOf('\n') + 1));
    assertNeverLoaded(files, "no longer lists");
  }

  @Test
  void anotherServerMayAppendOrRewriteAndTheRecordMayBeLost() {
    Map<String, String> files = files(true);
    files.merge(INCREMENT, SET, String::concat);
    assertThat(started(AOF, files).get("k")).isEqualTo("Redis");

    Map<String, String> rewritten =
        Map.of(
            RECORD,
            files.get(RECORD),
            MANIFEST,
            "file appendonly.aof.4.base.aof seq 4 type b\n",
            "appendonlydir/appendonly.aof.4.base.aof",
            SET);
    assertThat(started(AOF, rewritten).get("k")).isEqualTo("Redis");

    files.compute(RECORD, (path, text) -> text.replace("bytes ", "bytes 9"));
    assertThat(started(AOF, files).get("n")).isEqualTo("4");
  }

  @Test
  void anEmptyRdbBaseIsDamageWithoutARecordToo() {
    Map<String, String> files = files(true);
    files.remove(RECORD);
    files.put(find(files, ".base."), "");
    assertNeverLoaded(files, "is empty");
  }
}
