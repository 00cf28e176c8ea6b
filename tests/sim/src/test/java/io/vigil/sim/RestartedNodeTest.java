package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** What a restarted data node may claim, and how an operator overrules it. */
final class RestartedNodeTest {
  private static final String AOF = "appendonly yes\nappendfsync always";

  private final Scenario scenario = new Scenario(1);

  private void write(SimMachine primary, String... command) {
    primary.call(command);
    scenario.run(300);
  }

  private void awaitLink(SimMachine replica) {
    scenario.await("a link", 20_000, () -> replica.node().replica().isConnected());
    scenario.run(500);
  }

  private SimMachine replicaOf(SimMachine primary, String config) {
    SimMachine replica =
        scenario.server("10.0.0.2", "replicaof " + primary.address() + " 6379", config);
    awaitLink(replica);
    return replica;
  }

  @Test
  void aReplicaResumesFromItsAofInTheSelectedDatabaseAlsoAfterARewrite() {
    SimMachine primary = scenario.server("10.0.0.1");
    SimMachine replica = replicaOf(primary, AOF + "\naof-use-rdb-preamble no");
    SimClient client = primary.connect();
    client.call("SELECT", "3");
    for (String beforeCrash : List.of("PING", "BGREWRITEAOF")) {
      client.call("INCR", "n");
      scenario.run(100);
      write(replica, beforeCrash);
      replica.kill();
      client.call("INCR", "n");
      awaitLink(replica.start());
    }

    SimClient reader = replica.connect();
    reader.call("SELECT", "3");
    assertThat(reader.call("GET", "n")).isEqualTo("4");
    assertThat(primary.info("sync_full")).isEqualTo("1");
  }

  @Test
  void commandsAfterTheLastPositionAreNotAppliedTwice() {
    SimMachine primary = scenario.server("10.0.0.1");
    SimMachine replica = replicaOf(primary, AOF);
    write(primary, "INCR", "n");
    write(primary, "INCR", "n");
    SimDisk disk = replica.kill().disk();
    String path =
        "appendonlydir/"
            + disk.list("appendonlydir").stream()
                .filter(f -> f.endsWith(".incr.aof"))
                .toList()
                .getLast();
    String content = new String(disk.contentOf(path), ISO_8859_1);
    disk.install(path, content.substring(0, content.lastIndexOf("#OFF:") + 3).getBytes(ISO_8859_1));

    awaitLink(replica.start());

    assertThat(replica.call("GET", "n")).isEqualTo("2");
    assertThat(primary.info("sync_full")).isEqualTo("2");
  }

  @Test
  void withoutAFailoverManagerThePrimaryFetchesTheNewerData() {
    SimMachine primary = scenario.server("10.0.0.1");
    SimMachine replica = replicaOf(primary, "");
    write(primary, "SET", "key", "old");
    write(primary, "SAVE");
    write(primary, "SET", "key", "new");

    primary.kill().start();
    scenario.run(10_000);

    assertThat(replica.call("GET", "key")).isEqualTo("new");
  }

  @Test
  void aPrimaryThatLostNothingResumesWithoutElectionOrFullSync() {
    SentinelGroup group = SentinelGroup.start(scenario, 3, AOF, "");
    SimMachine primary = group.server(0);
    write(primary, "SET", "key", "value");
    scenario.run(5_000);

    primary.kill().start();

    assertThat(group.awaitHealthy().primary()).isSameAs(primary);
    assertThat(primary.call("GET", "key")).isEqualTo("value");
    assertThat(primary.info("sync_full")).isEqualTo("0");
  }

  @Test
  void aReplicaPromotedByMistakeDoesNotOutrankThePrimaryOfANewGroup() {
    SentinelGroup group = SentinelGroup.start(scenario, 2, "", "");
    write(group.server(0), "SET", "key", "old");
    write(group.server(1), "REPLICAOF", "NO", "ONE");
    write(group.server(0), "SET", "key", "new");

    assertThat(group.awaitHealthy().primary()).isSameAs(group.server(0));
    assertThat(group.server(1).call("GET", "key")).isEqualTo("new");
  }

  @Test
  void aRestartedSentinelDoesNotPauseARunningPrimary() {
    SentinelGroup group = SentinelGroup.start(scenario, 2, "", "");
    scenario.run(3_000);
    group.server(1).kill();

    group.sentinel(0).kill().start();
    scenario.run(300);

    assertThat(group.server(0).info("vigil_restart_check")).isEqualTo("done");
  }

  private SentinelGroup groupWithAnOldSnapshot() {
    SentinelGroup group = SentinelGroup.start(scenario, 2, "", "");
    write(group.server(0), "SET", "key", "old");
    write(group.server(0), "SAVE");
    write(group.server(0), "SET", "key", "new");
    return group;
  }

  private void assertTheReplicaTakesOver(SentinelGroup group) {
    scenario.await("a failover", 30_000, () -> group.primary() == group.server(1));
    assertThat(group.server(1).call("GET", "key")).isEqualTo("new");
  }

  @Test
  void aSnapshotFromBeforeTheUpgradeIsOlderThanTheReplica() {
    SentinelGroup group = groupWithAnOldSnapshot();
    SimMachine primary = group.server(0).kill();
    // One key, no auxiliary field, no checksum.
    String stockFile = "REDIS0010\376\0\0\3key\3old\377" + "\0".repeat(8);
    primary.disk().install("dump.rdb", stockFile.getBytes(ISO_8859_1));

    primary.start();

    assertTheReplicaTakesOver(group);
  }

  @Test
  void aReplicaThatIsAheadIsDiscoveredAtANewAddress() {
    SentinelGroup group = groupWithAnOldSnapshot();
    write(group.server(1), "SAVE");

    group.server(1).kill().moveTo("10.0.0.9");
    SimClient writer = group.server(0).kill().start().connect().send("SET", "key", "lost");
    scenario.run(500);
    group.server(1).start();
    // The Sentinels cannot tell it from the member at the old address, which may have more.
    scenario.await(
        "their advice",
        20_000,
        () ->
            group.sentinel(0).log().stream().anyMatch(line -> line.contains("SENTINEL FAILOVER")));
    group.sentinel(0).require("SENTINEL", "FAILOVER", SentinelGroup.NAME);

    assertTheReplicaTakesOver(group);
    assertThat(SimClient.text(writer.read())).isNotEqualTo("OK");
  }

  @Test
  void helloMessagesDoNotLetAStalePrimaryCatchUp() {
    SentinelGroup group = groupWithAnOldSnapshot();
    group.sentinel(1).kill();
    group.sentinel(2).kill();
    SimMachine primary = group.server(0).kill().start();
    scenario.run(60_000);
    write(primary, "SAVE");

    primary.kill().start();
    scenario.run(3_000);
    group.sentinel(1).start();

    assertTheReplicaTakesOver(group);
  }

  @Test
  void aPrimaryWithoutReplicasKeepsItsGroupIdInItsAof() {
    SentinelGroup group = SentinelGroup.start(scenario, 1, AOF, "");
    SimMachine primary = group.server(0);
    scenario.run(3_000);
    write(primary, "SET", "key", "value");
    String id = primary.info("vigil_group_id");

    primary.kill().start();

    assertThat(group.awaitHealthy().primary().info("vigil_group_id")).hasSize(40).isEqualTo(id);
  }

  @Test
  void preloadFileRestoresABackupToTheWholeGroup() {
    SentinelGroup group = groupWithAnOldSnapshot();
    SimMachine primary = group.server(0);

    String config = primary.config();
    primary.kill().config(config + "preload-file rdb:dump.rdb\n").start();
    assertThat(primary.config(config).call("CONFIG", "REWRITE")).isEqualTo("OK");
    assertThat(primary.config()).doesNotContain("preload-file");

    assertThat(group.awaitHealthy().primary()).isSameAs(primary);
    assertThat(group.server(1).call("GET", "key")).isEqualTo("old");
  }

  @Test
  void aStalePrimaryServesNothingUntilTheOperatorAcceptsTheLoss() {
    SentinelGroup group = groupWithAnOldSnapshot();
    group.sentinels().forEach(SimMachine::kill);
    SimMachine primary = group.server(0).kill().start();
    scenario.run(120_000);

    assertThat(primary.call("GET", "key")).contains("MASTERDOWN");
    assertThat(group.server(1).info("vigil_full_sync_refused")).isEqualTo("stale-primary");
    assertThat(group.server(1).call("GET", "key")).isEqualTo("new");

    assertThat(primary.call("REPLICAOF", "NO", "ONE")).isEqualTo("OK");
    awaitLink(group.server(1));
    assertThat(group.server(1).call("GET", "key")).isEqualTo("old");
  }

  @Test
  void writesToAPrimaryThatRestartedEmptyAreSavedBeforeItIsOverwritten() {
    SentinelGroup group = groupWithAnOldSnapshot();
    SimMachine primary = group.server(0).kill().wipe();
    scenario.partition(List.of(primary), group.sentinels(), 500);
    scenario.partition(List.of(primary), List.of(group.server(1)), 500);
    assertThat(primary.start().call("SET", "early", "write")).isEqualTo("OK");

    assertThat(group.awaitHealthy().primary().call("GET", "key")).isEqualTo("new");

    assertThat(primary.disk().list("."))
        .filteredOn(name -> name.matches("vigil-tail-\\d+\\.rdb"))
        .map(name -> new String(primary.disk().contentOf(name), ISO_8859_1))
        .singleElement()
        .asString()
        .contains("early");
  }
}
