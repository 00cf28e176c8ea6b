package io.vigil.core.replication.backlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.TestClient;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary with an AOF serves partial resyncs from the backlog that it had before a restart. */
class BacklogFileTest {
  private static final String AOF = "appendonly yes\nappendfsync no\nrepl-backlog-size 8mb";
  private static final String FILES = "dump.rdb.backlog.*";
  private static final int MIB = 1 << 20;

  private ReplicationTester node = new ReplicationTester(AOF);
  private final TestClient replica = node.replica(7001);
  private final String id = node.id();

  private void write(int... sizes) {
    for (int size : sizes) {
      node.call("SET k " + "v".repeat(size));
    }
  }

  /** Restarts, checks the backlog against what the replica got, and returns its length. */
  private int keptThroughRestart() {
    replica.pump();
    String stream = replica.takeText();
    node = node.restart(AOF);
    int kept = Integer.parseInt(node.info("repl_backlog_histlen"));
    TestClient link = node.client("PSYNC " + id + " " + (stream.length() - kept + 1));
    link.pump();
    assertThat(link.takeText().equals("+CONTINUE\r\n" + stream.substring(stream.length() - kept)))
        .isTrue();
    return kept;
  }

  @Test
  void aShortStreamIsKeptWholeAndWrittenOnce() {
    write(1, 70_000, 1);
    node.pass(2_000);
    assertThat(node.disk.count("write " + FILES)).isEqualTo(3);
    assertThat(keptThroughRestart()).isEqualTo(node.offset());
    assertThat(node.logged("Cannot")).isZero();
  }

  @ParameterizedTest
  @CsvSource({"400000, 7", "1100000, 2"})
  void ofALongStreamTheLastMebibyteIsKeptInTwoBoundedFiles(int size, int writes) {
    IntStream.range(0, writes).forEach(i -> write(size));
    assertThat(node.files(FILES))
        .hasSize(2)
        .allMatch(name -> node.disk.text(name).length() < 2 * MIB);
    assertThat(node.disk.openFiles()).filteredOn(name -> name.matches(FILES)).hasSize(1);
    assertThat(keptThroughRestart()).isEqualTo(MIB);
  }

  @ParameterizedTest
  @ValueSource(strings = {"changed", "torn", "negative length"})
  void aDamagedRecordIsNotServed(String damage) {
    write(1, 20);
    node.disk.edit(
        node.files(FILES).getFirst(),
        text ->
            switch (damage) {
              case "changed" -> text.replace("vv", "vw");
              case "torn" -> text.substring(0, text.length() - 1);
              default -> "\377".repeat(text.length());
            });
    assertThat(keptThroughRestart()).isZero();
    assertThat(node.logged("bytes of the replication backlog")).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"write", "create|append"})
  void aFailingFileStopsNoWriteAndIsTriedAgainAfterThirtySeconds(String operation) {
    node.disk.fail("(" + operation + ") " + FILES);
    write(1);
    node.pass(29_999);
    write(1);
    assertThat(node.logged("Cannot write the backlog")).isOne();
    assertThat(node.disk.openFiles()).noneMatch(name -> name.matches(FILES));
    node.disk.fail("");
    node.pass(1);
    assertThat(keptThroughRestart()).isEqualTo(node.offset());
  }

  @Test
  void nothingIsWrittenDuringAnFsyncOrWithoutAnAof() {
    node.configure("appendfsync everysec");
    node.world.holdJobs(true);
    write(1);
    node.pass(1_500);
    write(1);
    node.world.holdJobs(false);
    assertThat(node.disk.count("write " + FILES)).isOne();
    node.configure("appendonly no");
    write(1);
    assertThat(node.disk.openFiles()).isEmpty();
  }
}
