package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.role.ServiceState;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdict in INFO and on the HTTP routes is what a command really gets. */
class ServiceStateTest {
  private static void assertVerdict(CommandTester node, String reads, String writes) {
    ServiceState service = node.node().replication().service;
    assertThat(node.text("INFO", "replication"))
        .contains("vigil_reads:" + reads + "\r", "vigil_writes:" + writes + "\r");
    assertThat(node.text("GET", "a").startsWith("-")).isEqualTo(!reads.equals("ok"));
    assertThat(service.writeProblem() == null).isEqualTo(writes.equals("ok"));
    assertThat(node.text("SET", "a", "1").startsWith("-")).isEqualTo(!writes.equals("ok"));
  }

  @ParameterizedTest
  @CsvSource({
    "port 6379, ok, ok",
    "min-replicas-to-write 1, ok, too-few-replicas",
    "vigil-min-replicas-to-answer 1, ok, too-few-replicas",
    "vigil-min-sentinels-to-write 1, no-lease, no-lease",
    "replicaof 10.0.0.1 7000, loading, read-only",
    "replicaof 10.0.0.1 7000;replica-serve-stale-data yes, ok, read-only",
    "replicaof 10.0.0.1 7000;replica-read-only no, loading, ok",
    "replicaof 10.0.0.1 7000;replica-serve-stale-data no, stale, stale",
    "cluster-enabled yes, cluster-down, cluster-down"
  })
  void theVerdictFollowsTheConfiguration(String options, String reads, String writes) {
    assertVerdict(new CommandTester(options.replace(';', '\n') + "\n"), reads, writes);
  }

  @Test
  void aFailingDiskStopsWritesButLeavesTheNodeReady() {
    CommandTester node = new CommandTester("appendonly yes\n");
    node.disk().failWrites(new IOException("No space left on device"));
    node.run("SET", "a", "0");
    assertVerdict(node, "ok", "disk-error");
    assertThat(node.node().replication().service.problem()).isNull();
  }
}
