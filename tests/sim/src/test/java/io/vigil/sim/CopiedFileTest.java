package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Redis's restore under Sentinel and in a cluster: stop everything, copy dump.rdb, start. */
@Tag("extended")
final class CopiedFileTest {
  static final String KEY = "{b}key";
  static final String COMMAND = "vigil backup restore --from";
  private static final long LONGER_THAN_A_STOP_MS = 610_000;
  private static final String STRONG =
      "appendonly yes\nappendfsync always\nvigil-consistency strong";

  private final Scenario scenario = new Scenario(1);
  private SentinelGroup group;
  private ClusterDeployment cluster;
  private SimMachine first;
  private List<SimMachine> nodes;
  private List<SimMachine> replicas;
  private List<SimMachine> managers;
  private byte[] backup;

  /** A file in which the key is "backup", from Redis, another Vigil server or {@code own}. */
  static byte[] backup(Scenario scenario, String source, SimMachine own) {
    if (source.equals("redis")) {
      return ("REDIS0010\376\0\0\6" + KEY + "\6backup\377" + "\0".repeat(8)).getBytes(ISO_8859_1);
    }
    SimMachine node = source.equals("own") ? own : scenario.server("10.0.9.1", "rdbcompression no");
    node.require("SET", KEY, "backup");
    node.require("SAVE");
    return node.disk().contentOf("dump.rdb");
  }

  private void form(boolean clustered, String source, String lines) {
    String config = "save 3600 1\n" + lines;
    if (clustered) {
      cluster = new ClusterDeployment(scenario, 2, config);
      nodes = List.of(cluster.primary(), cluster.replicas().get(0), cluster.replicas().get(1));
      managers = cluster.voters();
    } else {
      group = SentinelGroup.start(scenario, 3, config, "");
      group.awaitGroupId();
      nodes = group.servers();
      managers = group.sentinels();
    }
    first = nodes.getFirst();
    replicas = nodes.subList(1, 3);
    scenario.run(3_000);
    backup = backup(scenario, source, first);
    write("mistake");
  }

  private SimMachine primary() {
    if (cluster == null) {
      return group.awaitHealthy().primary();
    }
    cluster.awaitHealthy();
    return cluster.primary();
  }

  private void write(String value) {
    primary().require("SET", KEY, value);
    scenario.run(1_500);
  }

  private void stop(List<SimMachine> machines) {
    for (SimMachine each : machines) {
      each.terminate();
      scenario.await("the shutdown", 30_000, () -> !each.isAlive());
    }
  }

  private void stopAll() {
    stop(managers);
    stop(nodes.reversed());
  }

  /** Starts the (p)rimary, (r)eplicas and (m)anagers in this order. */
  private void start(String order, long pauseMs) {
    for (int i = 0; i < order.length(); i++) {
      char part = order.charAt(i);
      (part == 'p' ? List.of(first) : part == 'r' ? replicas : managers).forEach(SimMachine::start);
      scenario.run(pauseMs);
    }
  }

  private void assertAllHold(String value) {
    scenario.run(20_000);
    primary();
    for (SimMachine node : nodes) {
      SimClient client = node.connect();
      client.call("READONLY");
      assertThat(client.call("GET", KEY)).as("%s", String.join("\n", node.log())).isEqualTo(value);
    }
  }

  private void assertRestored() {
    assertAllHold("backup");
    for (SimMachine replica : replicas) {
      assertThat(replica.disk().paths())
          .filteredOn(path -> path.matches("vigil-tail-.*rdb"))
          .anyMatch(
              path -> new String(replica.disk().contentOf(path), ISO_8859_1).contains("mistake"));
    }
  }

  private void assertNeverServed(SimMachine node) {
    for (int i = 0; i < 150; i++) {
      node.connect().send("READONLY").send("GET", KEY);
      scenario.run(100);
      if (node.node().replication().lineage.hasReplicated()) {
        break;
      }
      String hits = node.info("keyspace_hits"); // Its demotion may close that connection.
      assertThat(hits == null ? node.info("keyspace_hits") : hits).isEqualTo("0");
    }
    assertThat(node.log()).anyMatch(line -> line.contains(COMMAND));
  }

  @ParameterizedTest
  @CsvSource({
    "false,own,prm,0",
    "false,own,prm,12000",
    "false,vigil,pmr,40000",
    "false,redis,rpm,40000",
    "false,vigil,mrp,0",
    "false,redis,mpr,3000",
    "false,own,prm,660000",
    "true,own,prm,0",
    "true,vigil,pmr,20000",
    "true,redis,rpm,20000"
  })
  void itWinsAfterAFullStopAndOnlyOnce(
      boolean clustered, String source, String order, long pauseMs) {
    form(clustered, source, "");
    stopAll();
    first.disk().install("dump.rdb", backup);
    start(order, pauseMs);
    assertRestored();

    write("later");
    first.kill();
    stop(managers);
    stop(replicas);
    start("prm", 0);
    assertAllHold("later");
  }

  @ParameterizedTest
  @CsvSource({
    "false,false,prm",
    "true,false,prm",
    "false,true,prm",
    "true,true,prm",
    "false,false,mrp",
    "true,false,rmp"
  })
  void aHandOverDuringTheStopDoesNotUndoIt(boolean clustered, boolean everywhere, String order) {
    form(clustered, "vigil", "vigil-hand-over-at-shutdown yes");
    stop(List.of(first));
    scenario.run(30_000);
    SimMachine successor = replicas.stream().filter(SimMachine::isPrimary).findAny().orElseThrow();
    successor.require("SET", KEY, "while stopping");
    stop(replicas);
    stop(managers);
    (everywhere ? nodes : List.of(first)).forEach(node -> node.disk().install("dump.rdb", backup));
    start(order.substring(0, 2), 5_000);
    if (order.endsWith("p")) {
      replicas.stream()
          .filter(SimMachine::isPrimary)
          .forEach(node -> node.call("SET", KEY, "while starting"));
    }
    start(order.substring(2), 5_000);
    assertAllHold("backup");
  }

  @ParameterizedTest
  @CsvSource({"own,false", "vigil,false", "redis,false", "vigil,true", "redis,true"})
  void itWinsFromAnEmptiedDirectory(String source, boolean everywhere) {
    form(false, source, "");
    stopAll();
    (everywhere ? nodes : List.of(first))
        .forEach(node -> node.wipe().disk().install("dump.rdb", backup));
    start("prm", 3_000);
    assertAllHold("backup");
  }

  @ParameterizedTest
  @CsvSource({
    "false,moved,never,rmp",
    "false,moved,before,prm",
    "false,moved,after,rmp",
    "false,crashed,never,prm",
    "true,crashed,never,rmp",
    "false,seeded,before,prm",
    "false,seeded,after,rmp",
    "false,copied,before,prm",
    "true,copied,before,rmp",
    "false,copied,after,rmp",
    "true,copied,after,rmp"
  })
  void aFormerPrimaryGivesWayToItsSuccessor(
      boolean clustered, String how, String writes, String order) {
    form(clustered, "own", how.matches("copied|seeded") ? "vigil-hand-over-at-shutdown yes" : "");
    if (how.equals("crashed")) {
      first.kill();
    } else {
      stop(List.of(first));
    }
    scenario.run(30_000);
    SimMachine successor = replicas.stream().filter(SimMachine::isPrimary).findAny().orElseThrow();
    successor.require("SAVE");
    byte[] seed = successor.disk().contentOf("dump.rdb");
    if (writes.equals("before")) {
      scenario.run(how.equals("copied") ? LONGER_THAN_A_STOP_MS : 0);
      successor.require("SET", KEY, "later");
    }
    stop(managers);
    stop(replicas.stream().filter(node -> !node.equals(successor)).toList());
    stop(List.of(successor));
    if (how.equals("moved")) {
      byte[] own = first.disk().contentOf("dump.rdb");
      first.wipe().disk().install("dump.rdb", own);
    } else {
      first
          .disk()
          .install("dump.rdb", how.equals("seeded") ? seed : backup(scenario, "vigil", null));
    }
    start(order.substring(0, 2), how.equals("copied") ? 32_000 : 12_000);
    if (writes.equals("after")) {
      successor.require("SET", KEY, "later");
    }
    start(order.substring(2), 0);
    assertAllHold(writes.equals("never") ? "mistake" : "later");
    assertThat(first.log()).anyMatch(line -> line.contains(COMMAND));
  }

  @ParameterizedTest
  @CsvSource({"false,later", "true,later", "false,backup", "true,backup"})
  void itUndoesTwoHandOversUnlessOneSuccessorWentIntoService(boolean clustered, String expected) {
    form(clustered, "vigil", "vigil-hand-over-at-shutdown yes");
    // The node that gets the copy has itself been promoted, and has taken a write since.
    stop(List.of(first));
    start("p", 30_000);
    first = primary();
    replicas = nodes.stream().filter(node -> !node.equals(first)).toList();
    write("mistake");
    stop(List.of(first));
    scenario.run(30_000);
    SimMachine middle = replicas.stream().filter(SimMachine::isPrimary).findAny().orElseThrow();
    middle.require("SET", KEY, "later");
    scenario.run(expected.equals("later") ? LONGER_THAN_A_STOP_MS : 1_000);
    stop(List.of(middle));
    scenario.run(30_000);
    stop(managers);
    stop(replicas.stream().filter(SimMachine::isAlive).toList());
    first.disk().install("dump.rdb", backup);
    start("rmp", 5_000);
    assertAllHold(expected);
  }

  /** Removes the flag that releases up to 0.6.0 do not write, and the checksum. */
  private static byte[] asOfEarlierRelease(byte[] file) {
    String text = new String(file, 0, file.length - 8, ISO_8859_1);
    String earlier = text.replaceFirst("(:0:[xsm]*)d(?![0-9a-f]{39})", "$1_");
    assertThat(earlier).isNotEqualTo(text);
    return (earlier + "\0".repeat(8)).getBytes(ISO_8859_1);
  }

  @ParameterizedTest
  @CsvSource({"own,prm", "vigil,prm", "own,pmr", "vigil,pmr", "redis,pmr", "vigil,rpm"})
  void soDoesAFileOfRedisOrAnEarlierRelease(String source, String order) {
    form(false, source, "rdbcompression no");
    stopAll();
    first
        .wipe()
        .disk()
        .install("dump.rdb", source.equals("redis") ? backup : asOfEarlierRelease(backup));
    start(order, 15_000);
    assertThat(first.log()).anyMatch(line -> line.contains("has no record"));
    assertRestored();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 30_000})
  void besideRunningNodesSuchAFileLeavesOnePrimary(long downMs) {
    form(false, "own", "");
    SimMachine other = scenario.server("10.0.9.1", "rdbcompression no");
    other.require("REPLICAOF", "10.0.9.2", "6379");
    other.require("REPLICAOF", "NO", "ONE"); // Its epoch is now later than the group's.
    byte[] file = asOfEarlierRelease(backup(scenario, "own", other));
    first.kill().wipe().disk().install("dump.rdb", file);
    scenario.run(downMs);
    assertNeverServed(first.start());
    assertAllHold("mistake");
    assertThat(first.log()).anyMatch(line -> line.contains(COMMAND));
  }

  @ParameterizedTest
  @CsvSource({"false,vigil,mistake", "true,vigil,backup", "true,own,mistake", "true,redis,mistake"})
  void withoutARecordTheLogGivesTheCommand(boolean clustered, String source, String kept) {
    form(clustered, source, "rdbcompression no");
    stopAll();
    nodes.forEach(node -> node.disk().delete("dump.rdb.saved"));
    first.disk().install("dump.rdb", backup);
    start("prm", 0);
    scenario.run(70_000);
    assertThat(first.log()).anyMatch(line -> line.contains("no record") && line.contains(COMMAND));
    assertThat(clustered ? nodes : replicas)
        .filteredOn(SimMachine::isPrimary)
        .extracting(node -> node.call("GET", KEY))
        .containsExactly(kept);
  }

  @ParameterizedTest
  @CsvSource({"prm,operator", "mrp,operator", "prm,sentinel"})
  void aForeignFileWithoutARecordMakesNoSecondPrimary(String order, String releasedBy) {
    form(false, "vigil", "rdbcompression no");
    stopAll();
    nodes.forEach(node -> node.disk().delete("dump.rdb.saved"));
    first.disk().install("dump.rdb", backup);
    start(order, 0);
    scenario.await("a failover", 70_000, () -> replicas.stream().anyMatch(SimMachine::isPrimary));
    scenario.run(40_000);
    assertThat(first.call("SET", "lock", "1", "NX")).contains("MASTERDOWN");
    stop(List.of(first));
    first.start();
    scenario.run(15_000);
    assertThat(first.call("SET", "lock", "1", "NX")).contains("MASTERDOWN");

    if (releasedBy.equals("operator")) {
      first.require("REPLICAOF", "NO", "ONE");
    } else {
      first.require("REPLCONF", "GROUP", first.node().replication().lineage.establishedGroup());
      first.require("CONSISTENCY", "ACCEPT-LOSS"); // That stand-in for a Sentinel confirms no set.
    }
    scenario.run(15_000);
    assertThat(first.call("GET", KEY)).isEqualTo("backup");
    assertThat(first.disk().exists("dump.rdb.disputed")).isFalse();
  }

  @Test
  void anUpgradeOfCrashedNodesWithoutAnyRecordsIsNoRestore() {
    form(false, "own", "rdbcompression no");
    stop(managers);
    first.kill();
    stop(replicas);
    for (SimMachine node : nodes) {
      byte[] file = asOfEarlierRelease(node.disk().contentOf("dump.rdb"));
      node.wipe().disk().install("dump.rdb", file);
    }
    start("prm", 0);
    assertAllHold("mistake");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itSurvivesARestartAndCanBeRepeated(boolean crashes) {
    form(false, "own", "");
    for (int i = 0; i < 2; i++) {
      stopAll();
      first.disk().install("dump.rdb", backup);
      start("p", 3_000);
      if (crashes) {
        first.powerOff();
      } else {
        stop(List.of(first));
      }
      start("prm", 3_000);
      assertRestored();
      write("mistake");
    }
  }

  @ParameterizedTest
  @CsvSource({"false,own", "true,own", "false,upgraded", "true,upgraded", "false,damaged"})
  void aCrashedPrimaryGivesWayAfterAFullStop(boolean clustered, String record) {
    form(clustered, "own", "");
    stop(managers);
    first.kill();
    stop(replicas);
    if (record.equals("upgraded")) {
      nodes.forEach(node -> node.disk().delete("dump.rdb.saved"));
    } else if (record.equals("damaged")) {
      first.disk().install("dump.rdb.saved", new byte[80]);
    }
    start("prm", 0);
    assertAllHold("mistake");
    assertThat(first.log()).anyMatch(line -> line.contains(COMMAND));
  }

  @ParameterizedTest
  @CsvSource({"vigil,0", "redis,0", "redis,7000"})
  void aPlainReplicaServesItOnlyWithoutItsPrimary(String source, long ranMs) {
    first = scenario.server("10.0.0.1", "repl-diskless-sync-delay 5");
    first.require("SET", KEY, "current");
    SimMachine replica = scenario.server("10.0.0.2", "replicaof 10.0.0.1 6379");
    scenario.run(ranMs);
    backup = backup(scenario, source, null);
    replica.kill().disk().install("dump.rdb", backup);
    assertThat(replica.start().call("GET", KEY)).startsWith("LOADING");
    assertNeverServed(replica);
    assertThat(replica.call("GET", KEY)).isEqualTo("current");

    first.kill();
    replica.kill().disk().install("dump.rdb", backup);
    replica.start();
    scenario.run(50);
    assertThat(replica.call("GET", KEY)).isEqualTo("backup");
  }

  @ParameterizedTest
  @CsvSource({"redis,0,0", "redis,0,30000", "vigil,0,0", "redis,1,0"})
  void inAnEmptiedDirectoryBesideRunningNodesItIsNeverServed(
      String source, int index, long downMs) {
    form(false, source, "repl-diskless-sync-delay 3");
    SimMachine node = nodes.get(index).kill().wipe();
    scenario.run(downMs);
    node.disk().install("dump.rdb", backup);
    assertNeverServed(node.start());
    assertAllHold("mistake");
  }

  @ParameterizedTest
  @CsvSource({"false,0,0", "true,0,0", "false,0,30000", "true,0,30000", "false,1,0", "true,1,0"})
  void besideRunningNodesItIsNeverServed(boolean clustered, int index, long downMs) {
    form(clustered, "vigil", "repl-diskless-sync-delay 3");
    SimMachine node = nodes.get(index).kill();
    scenario.run(downMs);
    node.disk().install("dump.rdb", backup);
    assertNeverServed(node.start());
    assertAllHold("mistake");
  }

  @ParameterizedTest
  @ValueSource(strings = {"appendonly yes", STRONG, "vigil-consistency strong"})
  void besideAnAofOrOnAVoterTheLogGivesTheCommand(String config) {
    form(false, "own", config);
    stopAll();
    first.disk().install("dump.rdb", backup);
    start("prm", 0);
    assertAllHold("mistake");
    assertThat(first.log()).anyMatch(line -> line.contains(COMMAND));
    assertThat(replicas.getFirst().log()).noneMatch(line -> line.contains(COMMAND));
  }

  @ParameterizedTest
  @CsvSource({
    "false,vigil,rm,false",
    "false,own,rm,true",
    "false,redis,mr,true",
    "true,vigil,r,false",
    "true,own,r,true"
  })
  void inStrongModeAPreloadedFileLeavesOnePrimary(
      boolean clustered, String source, String order, boolean restarts) {
    form(clustered, source, STRONG);
    nodes.forEach(SimMachine::kill);
    if (clustered) {
      ClusterDeployment.restoreData(first, new SimDisk());
    } else {
      stop(managers);
      first.wipe();
    }
    first.disk().install("copy.rdb", backup);
    first.config(first.config() + "preload-file rdb:copy.rdb\n");
    start("p", 1_000);
    if (restarts) {
      first.kill();
      start("p", 1_000);
    }
    first.require("CONSISTENCY", "ACCEPT-LOSS");
    start(order, 5_000);
    assertRestored();
    assertThat(first.info("vigil_voters")).isEqualTo("3");
    replicas.forEach(
        node -> assertThat(node.log()).noneMatch(line -> line.contains("Elected primary")));
  }
}
