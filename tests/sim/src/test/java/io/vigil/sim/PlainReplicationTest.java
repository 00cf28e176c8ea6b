package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without Sentinels, a restart loses nothing that another node has, and an order still holds. */
final class PlainReplicationTest {
  private static final String SNAPSHOTS = "appendonly no\nsave 3600 1";
  private static final String NO_FILES = "appendonly no\nsave \"\"";
  private static final String FOLLOWS = "replicaof 10.0.0.1 6379\n";

  private final Scenario scenario = new Scenario(1);
  private SimMachine primary;
  private SimMachine first;
  private SimMachine second;

  private void start(String ofPrimary, String ofReplicas) {
    primary = scenario.server("10.0.0.1", ofPrimary);
    first = scenario.server("10.0.0.2", FOLLOWS + ofReplicas);
    second = scenario.server("10.0.0.3", FOLLOWS + ofReplicas);
    awaitLinks(first, second);
  }

  private void awaitLinks(SimMachine... replicas) {
    scenario.run(100);
    for (SimMachine each : replicas) {
      scenario.await("a link", 30_000, () -> each.node().replica().isConnected());
    }
    scenario.run(1_500);
  }

  private void set(SimMachine node, String value) {
    node.require("SET", "key", value);
    scenario.run(100);
  }

  private void stop(SimMachine node) {
    node.terminate();
    scenario.await("the exit", 15_000, () -> !node.isAlive());
  }

  private void assertAllHave(String value) {
    awaitLinks(first, second);
    assertThat(primary.isPrimary()).isTrue();
    assertThat(List.of(primary, first, second))
        .allSatisfy(node -> assertThat(node.call("GET", "key")).isEqualTo(value));
  }

  private static List<String> savedDatasets(SimMachine node) {
    return node.disk().list(".").stream().filter(name -> name.matches("vigil-tail.*rdb")).toList();
  }

  @Test
  void aPromotionByHandOutlastsRestartsUntilTheNextReplicaof() {
    start("appendonly yes", "appendonly yes");
    stop(primary);
    first.require("REPLICAOF", "NO", "ONE");
    set(first, "new");
    first.kill().start();
    primary.start();
    scenario.run(3_000);
    assertThat(first.isPrimary()).isTrue();
    assertThat(first.call("GET", "key")).isEqualTo("new");

    first.require("REPLICAOF", "10.0.0.1", "6379");
    scenario.run(100);
    assertThat(first.kill().start().isPrimary()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestartedPrimaryDoesNotFetchAReplicasOwnWrites(boolean replicaRestarts) {
    start(SNAPSHOTS, "appendonly yes\nreplica-read-only no");
    second.kill();
    set(primary, "old");
    primary.save();
    primary.call("INCR", "visits");
    set(first, "local");
    primary.kill();
    if (replicaRestarts) {
      first.kill().start();
    }
    primary.start();
    awaitLinks(first);
    assertThat(primary.call("GET", "key")).isEqualTo("old");
    assertThat(first.call("GET", "key")).isEqualTo("old");
    assertThat(savedDatasets(first)).hasSize(1);

    // The full sync has undone the local write, so the replica is a source again.
    set(primary, "new");
    primary.kill().start();
    awaitLinks(first);
    assertThat(primary.call("GET", "key")).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot", "no files", "no files, clean stop"})
  void aRestartedPrimaryGetsItsDataBackBeforeItServes(String kind) {
    start(kind.equals("snapshot") ? SNAPSHOTS : NO_FILES, SNAPSHOTS + "\nreplica-priority 0");
    set(primary, "old");
    if (kind.equals("snapshot")) {
      primary.save();
    }
    set(primary, "new");
    if (kind.endsWith("stop")) {
      stop(primary);
    } else {
      primary.kill();
    }
    primary.start();
    RawClient client = new RawClient(scenario, primary);
    assertThat(client.send("GET key").read(4_000)).contains("new");
    assertAllHave("new");
    assertThat(savedDatasets(primary)).isEmpty();
    assertThat(savedDatasets(first)).isEmpty();
    set(primary, "later");
    assertAllHave("later");
  }

  @Test
  void itEndsWithTheDataOfTheFurthestReplica() {
    start(NO_FILES, SNAPSHOTS);
    set(primary, "old");
    stop(first);
    set(primary, "new");
    primary.kill();
    second.pause(1_000);
    primary.start();
    first.start();
    assertAllHave("new");
  }

  @Test
  void aWipedPrimaryFetchesFromRestartedReplicasAndSavesItsOwnWrites() {
    start(SNAPSHOTS, SNAPSHOTS);
    set(primary, "kept");
    List.of(first, second).forEach(this::stop);
    primary.kill().wipe().start();
    primary.require("SET", "other", "1");
    List.of(first, second).forEach(SimMachine::start);
    assertAllHave("kept");
    assertThat(savedDatasets(primary)).hasSize(1);
  }

  @Test
  void aPrimaryWithoutMasterauthLogsInWithTheSharedPassword() {
    start(NO_FILES + "\nrequirepass secret", "requirepass secret\nmasterauth secret");
    assertThat(new RawClient(scenario, primary).send("AUTH secret", "SET key kept").read(100))
        .doesNotContain("-");
    primary.kill().start();
    assertThat(new RawClient(scenario, primary).send("AUTH secret", "GET key").read(4_000))
        .contains("kept");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ifItCannotFetchItServesNothingUntilTheOperatorDecides(boolean givesUp) {
    start(NO_FILES, SNAPSHOTS);
    set(primary, "kept");
    List.of(first, second).forEach(each -> each.require("ACL", "SETUSER", "default", "-psync"));
    primary.kill().start();
    scenario.run(60_000);
    assertThat(primary.call("GET", "key")).startsWith("MASTERDOWN");
    primary.require("CONFIG", "REWRITE");
    assertThat(primary.config()).doesNotContain("replicaof");
    if (givesUp) {
      primary.require("REPLICAOF", "NO", "ONE");
      set(primary, "fresh");
      assertAllHave("fresh");
      assertThat(savedDatasets(first)).hasSize(1);
    } else {
      first.require("ACL", "SETUSER", "default", "+psync");
      first.require("REPLICAOF", "NO", "ONE");
      primary.require("REPLICAOF", "10.0.0.2", "6379");
      awaitLinks(primary);
      assertThat(primary.isPrimary()).isFalse();
      assertThat(primary.call("GET", "key")).isEqualTo("kept");
    }
  }

  @Test
  void itServesWhatItHasOnceThoseReplicasAreGone() {
    start(SNAPSHOTS, SNAPSHOTS);
    set(primary, "old");
    primary.save();
    set(primary, "new");
    List.of(first, second).forEach(each -> each.require("ACL", "SETUSER", "default", "-psync"));
    primary.kill().start();
    scenario.run(5_000);
    List.of(first, second).forEach(SimMachine::kill);
    scenario.run(33_000);
    assertThat(primary.isPrimary()).isTrue();
    assertThat(primary.call("GET", "key")).isEqualTo("old");
  }

  @Test
  void aPrimaryWithAnAofLacksNothingAfterACrash() {
    start("appendonly yes", SNAPSHOTS);
    set(primary, "kept");
    scenario.run(25_000);
    primary.kill().start();
    assertAllHave("kept");
    assertThat(primary.log()).noneMatch(line -> line.contains("less data"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopiedBackupReplacesTheReplicasData(boolean killed) {
    start(SNAPSHOTS, SNAPSHOTS);
    set(primary, "backup");
    primary.save();
    byte[] backup = primary.disk().contentOf("dump.rdb");
    set(primary, "mistake");
    primary.save();
    if (killed) {
      primary.kill();
    } else {
      stop(primary);
    }
    primary.disk().install("dump.rdb", backup);
    primary.start();
    assertAllHave("backup");
    assertThat(savedDatasets(first)).hasSize(1);
  }

  @Test
  void soDoesADirectoryThatWasCopiedWhileThePrimaryWasStopped() {
    start("appendonly yes", SNAPSHOTS);
    set(primary, "backup");
    stop(primary);
    SimDisk backup = primary.disk().copy();
    primary.start();
    awaitLinks(first, second);
    set(primary, "mistake");
    stop(primary);
    primary.restore(backup).start();
    assertAllHave("backup");
  }

  @Test
  void emptiedReplicasDoNotUndoTheRecoveryFromAFlush() {
    start(NO_FILES, SNAPSHOTS);
    set(primary, "saved");
    primary.save();
    primary.require("FLUSHDB");
    scenario.run(100);
    primary.kill().start();
    assertAllHave("saved");
  }

  @Test
  void anotherAddressInTheConfigurationIsAnOrder() {
    start(SNAPSHOTS, SNAPSHOTS);
    set(primary, "former");
    SimMachine other = scenario.server("10.0.0.4", NO_FILES);
    set(other, "other");
    stop(first);
    first.config(first.config().replace("10.0.0.1", "10.0.0.4")).start();
    awaitLinks(first);
    assertThat(first.call("GET", "key")).isEqualTo("other");
    assertThat(first.log()).anyMatch(line -> line.contains("discards this node's dataset of 1 "));
  }

  @Test
  void aNewReplicaDoesNotSayThatAKeyIsMissing() {
    first = scenario.server("10.0.0.2", FOLLOWS);
    assertThat(first.call("GET", "key")).startsWith("LOADING");
    assertThat(first.call("EVAL", "return redis.call('EXISTS', 'key')", "0")).contains("LOADING");
    assertThat(first.call("PING")).isEqualTo("PONG");
    second = scenario.server("10.0.0.3", FOLLOWS + "replica-serve-stale-data yes");
    assertThat(second.call("EXISTS", "key")).isEqualTo("0");
    primary = scenario.server("10.0.0.1", NO_FILES);
    awaitLinks(first);
    primary.kill();
    assertThat(first.call("EXISTS", "key")).isEqualTo("0");
  }

  @Test
  void restartsDoNotUndoAFailover() {
    start(SNAPSHOTS, SNAPSHOTS);
    primary.require("FAILOVER", "TO", "10.0.0.2", "6379");
    awaitLinks(primary);
    set(first, "after");
    for (SimMachine node : List.of(primary, first)) {
      node.kill().start();
      awaitLinks(primary);
      assertThat(first.isPrimary()).isTrue();
      assertThat(first.call("GET", "key")).isEqualTo("after");
    }
    first.require("FAILOVER");
    awaitLinks(first);
    List.of(primary, first).forEach(this::stop);
    List.of(primary, first).forEach(SimMachine::start);
    assertAllHave("after");
  }

  @Test
  void aLineThatIsWrittenAfterAFailoverHolds() {
    start(SNAPSHOTS, SNAPSHOTS);
    String asReplica = first.config();
    primary.require("FAILOVER", "TO", "10.0.0.2", "6379");
    awaitLinks(primary);
    first.require("CONFIG", "REWRITE");
    List.of(primary, first).forEach(this::stop);
    first.config(asReplica).start();
    primary.config(primary.config() + "replicaof 10.0.0.9 6379\n").start();
    assertThat(first.isPrimary()).isFalse();
    assertThat(primary.info("master_host")).isEqualTo("10.0.0.9");
  }
}
