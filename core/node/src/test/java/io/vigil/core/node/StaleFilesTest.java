package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StaleFilesTest {
  private static List<String> temporaryFiles(MemoryDisk disk) {
    List<String> names = new ArrayList<>(disk.list("."));
    names.addAll(disk.list("appendonlydir"));
    return names.stream().filter(name -> name.startsWith("temp-")).toList();
  }

  @ParameterizedTest
  @CsvSource({"no,SAVE", "no,BGSAVE", "yes,BGREWRITEAOF", "no,CONFIG SET appendonly yes"})
  void aKillAtAnyStepLeavesNothingAfterTheNextStart(String appendOnly, String command) {
    MemoryDisk disk = new MemoryDisk();
    FuzzNode server = FuzzNode.start("appendonly " + appendOnly, disk);
    TestClient client = server.connect().send("SET", "k", "v").send("SAVE");
    List<MemoryDisk> killed = new ArrayList<>();
    disk.onChange(() -> killed.add(disk.copy()));
    client.send(command.split(" "));
    server.world().advanceMs(1000);
    assertThat(killed).anyMatch(files -> !temporaryFiles(files).isEmpty());
    for (MemoryDisk files : killed) {
      FuzzNode restarted = FuzzNode.start("appendonly " + appendOnly, files);
      assertThat(temporaryFiles(files)).isEmpty();
      assertThat(restarted.connect().raw("GET", "k")).isEqualTo("$1\r\nv\r\n");
    }
  }

  @Test
  void configuredAndUnrelatedFilesAreKept() {
    MemoryDisk disk = new MemoryDisk();
    List<String> kept = List.of("temp-1.rdb", "temp-2.rdb", "temp-20260101.rdb", "temp-old.rdb");
    kept.forEach(name -> disk.put(name, new byte[0]));
    disk.put("temp-1700000000.3.rdb", new byte[0]);
    FuzzNode.start("dbfilename temp-1.rdb\npreload-file rdb:/data/temp-2.rdb", disk);
    assertThat(temporaryFiles(disk)).containsExactlyInAnyOrderElementsOf(kept);
  }
}
