package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients and operators see when the disk of a Sentinel group's member fails. */
@Tag("extended")
final class DamagedDiskTest {
  private static final String ALWAYS = "appendonly yes\nappendfsync always";

  private final Scenario scenario = new Scenario(1);
  private SentinelGroup group;

  private SimMachine start(int size, String config) {
    group = SentinelGroup.start(scenario, size, config, "");
    group.awaitHealthy();
    scenario.run(3_000);
    group.primary().require("SET", "balance", "100");
    scenario.run(100);
    return group.primary();
  }

  private static String log(SimMachine node) {
    return node.disk().paths().stream()
        .filter(path -> path.startsWith("appendonlydir/") && path.endsWith(".incr.aof"))
        .toList()
        .getLast();
  }

  private static void damage(SimMachine node, String path) {
    byte[] bytes = node.kill().disk().contentOf(path);
    bytes[bytes.length - 40] ^= 1;
    node.disk().install(path, bytes);
  }

  private String voterId(SimMachine node) {
    return new String(node.disk().contentOf("dump.rdb.voter")).split(" ")[1];
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDamagedPrimaryServesNothingUntilItIsReplaced(boolean hasAof) {
    SimMachine primary = start(2, hasAof ? ALWAYS : "save 3600 1");
    SimMachine replica = group.server(1).kill();
    if (!hasAof) {
      replica.start();
      group.awaitHealthy();
      replica.save();
      replica.kill();
      primary.save();
    }
    String path = hasAof ? log(primary) : "dump.rdb";
    damage(primary, path);
    if (!hasAof) {
      primary.disk().install(path, new byte[100]); // Not even its head says who wrote it.
    }
    byte[] damaged = primary.disk().contentOf(path);

    for (int start = 0; start < 2; start++) {
      primary.kill().start();
      scenario.run(40_000);
      assertThat(primary.call("GET", "balance")).startsWith("MASTERDOWN");
      assertThat(primary.info("vigil_repairing")).isEqualTo("1");
    }
    assertThat(primary.disk().paths())
        .filteredOn(each -> each.startsWith("vigil-replaced-"))
        .map(primary.disk()::contentOf)
        .contains(damaged);

    replica.start();
    scenario.await("a repair", 60_000, () -> primary.call("GET", "balance").equals("100"));
    scenario.run(1_100);
    assertThat(primary.disk().exists("dump.rdb.repair")).isFalse();
  }

  @Test
  void theOperatorCanGiveUpTheDamagedData() {
    SimMachine primary = start(2, ALWAYS);
    group.server(1).kill();
    damage(primary, log(primary));
    primary.start();
    scenario.run(1_000);
    primary.require("REPLICAOF", "NO", "ONE");
    primary.require("SET", "balance", "0");
    assertThat(primary.disk().exists("dump.rdb.repair")).isFalse();
  }

  @Test
  void aDamagedReplicaOffersNothingUntilItHasSynchronized() {
    SimMachine primary = start(2, ALWAYS);
    SimMachine replica = group.server(1);
    damage(replica, log(replica));
    primary.kill();
    replica.start();
    scenario.run(20_000);
    assertThat(replica.call("GET", "balance")).startsWith("MASTERDOWN");
    assertThat(replica.info("slave_priority")).isEqualTo("0");

    primary.start();
    group.awaitHealthy();
    assertThat(replica.call("GET", "balance")).isEqualTo("100");
    assertThat(replica.info("slave_priority")).isEqualTo("100");
  }

  @ParameterizedTest
  @ValueSource(strings = {"always", "everysec"})
  void aReplicaOutlastsAFullDiskWithABoundedBuffer(String policy) {
    SimMachine primary = start(2, "appendonly yes\nappendfsync " + policy);
    SimMachine replica = group.server(1);
    replica.disk().full(true);
    for (int i = 1; i <= 12; i++) {
      primary.call("SETRANGE", "large", "0", "x".repeat(1 << 20));
    }
    primary.require("SET", "balance", "200");
    scenario.await("the replica", 20_000, () -> replica.call("GET", "balance").equals("200"));
    assertThat(replica.info("aof_last_write_status")).isEqualTo("err");
    assertThat(Long.parseLong(replica.info("mem_aof_buffer"))).isLessThan(9 << 20);

    replica.disk().full(false);
    scenario.await("a rewrite", 40_000, () -> replica.info("aof_last_write_status").equals("ok"));
    primary.kill();
    replica.powerOff().start();
    scenario.await("the load", 5_000, () -> replica.call("GET", "balance").equals("200"));
  }

  @Test
  void aVoterKeepsItsIdOnlyWithItsWholeState() {
    start(3, StrongGroupTest.DURABLE);
    SimMachine voter = group.server(1);
    for (String path : List.of("", "dump.rdb.voter", "dump.rdb.voter.ack", "log", "cut")) {
      scenario.await("3 voters", 30_000, () -> voter.node().replication().consensus().isVoter());
      scenario.run(1_000);
      String before = voterId(voter);
      byte[] earlier = voter.disk().contentOf(log(voter));
      group.primary().require("SET", "balance", path);
      scenario.run(100);
      switch (path) {
        case "" -> voter.powerOff();
        case "log" -> voter.kill().disk().install(log(voter), earlier);
        case "cut" -> {
          String content = new String(voter.kill().disk().contentOf(log(voter)));
          voter.disk().install(log(voter), (content + "#CUT\r\n").getBytes());
        }
        default -> damage(voter, path);
      }
      voter.start();
      scenario.run(1_000);
      assertThat(voterId(voter).equals(before)).as(path).isEqualTo(path.isEmpty());
    }
  }
}
