package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The users of Sentinel deployments and clusters with default settings. */
@Tag("extended")
class SharedUsersTest {
  private static final String FORMER = "user former on >leaked ~* &* +@all";

  private final Scenario scenario = new Scenario(1);
  private SentinelGroup group;

  private SimMachine start(String... lines) {
    group = SentinelGroup.start(scenario, 3, String.join("\n", lines), "");
    return group.primary();
  }

  private List<SimMachine> replicas() {
    return group.servers().stream().filter(node -> node != group.primary()).toList();
  }

  private static boolean logsIn(SimMachine node, String user, String password) {
    return node.call("AUTH", user, password).equals("OK");
  }

  private SimMachine failOver() {
    SimMachine old = group.primary().kill();
    scenario.await("a failover", 30_000, () -> group.primary() != null && group.primary() != old);
    old.start();
    return group.awaitHealthy().primary();
  }

  private void restart(SimMachine node, String from, String to) {
    assertThat(node.config()).contains(from);
    node.kill().config(node.config().replace(from, to)).start();
    scenario.run(1_000);
    group.awaitHealthy();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"DELUSER former", "SETUSER former off", "SETUSER former resetpass >other"})
  void aRevocationOutlastsAbsencesFailoversAndRestarts(String change) {
    SimMachine primary = start(FORMER);
    SimMachine absent = replicas().getFirst().kill();
    primary.call(("ACL " + change).split(" "));
    primary.require("ACL", "SETUSER", "added", "on", ">word");
    absent.wipe().start();
    group.awaitHealthy();
    scenario.run(1_000);

    for (Runnable next : List.<Runnable>of(this::failOver, this::restartAll, () -> {})) {
      assertThat(group.servers()).noneMatch(node -> logsIn(node, "former", "leaked"));
      assertThat(group.servers()).allMatch(node -> logsIn(node, "added", "word"));
      next.run();
    }
  }

  private void restartAll() {
    group.servers().forEach(SimMachine::kill);
    group.servers().forEach(SimMachine::start);
    scenario.run(1_000);
  }

  @Test
  void aClustersShardSharesItsChanges() {
    ClusterDeployment cluster = new ClusterDeployment(scenario, 2, FORMER);
    SimMachine old = cluster.primary();
    assertThat(old.call("ACL", "DELUSER", "former")).isEqualTo("1");
    scenario.run(100);
    old.kill();
    scenario.await("a failover", 30_000, () -> cluster.primary() != null);
    assertThat(logsIn(cluster.primary(), "former", "leaked")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aScriptSendsItsChangesToEveryNodeInAnyOrder(boolean primaryFirst) {
    SimMachine primary = start(FORMER, "user app on >old");
    List<SimMachine> order = List.of(primary, replicas().getFirst(), replicas().getLast());
    for (SimMachine node : primaryFirst ? order : order.reversed()) {
      node.require("ACL", "SETUSER", "app", ">new", "~a", "allkeys", "(~b +get)");
      node.require("ACL", "SETUSER", "app", "<old");
      assertThat(node.call("ACL", "DELUSER", "former")).isEqualTo("1");
      node.require("CONFIG", "SET", "requirepass", "word");
      scenario.run(2_000);
    }

    List<String> expected = users(primary);
    assertThat(expected).hasSize(2);
    assertThat(order).allMatch(node -> users(node).equals(expected));
  }

  private static List<String> users(SimMachine node) {
    return node.node().access().users().stream().map(node.node().access()::line).toList();
  }

  @Test
  void theDefaultUsersOldPasswordEndsAfterAMinuteOrAtAPromotion() {
    group =
        SentinelGroup.start(
            scenario, 3, "requirepass old\nmasterauth old", "sentinel auth-pass mymaster old");
    SimMachine primary = group.primary();
    SimClient operator = primary.connect();
    operator.call("AUTH", "old");
    assertThat(operator.call("CONFIG", "SET", "requirepass", "new")).isEqualTo("OK");
    scenario.run(1_000);
    List<SimMachine> replicas = replicas();
    assertThat(replicas).allMatch(n -> logsIn(n, "default", "old") && logsIn(n, "default", "new"));

    SimClient promoter = replicas.getFirst().connect();
    promoter.call("AUTH", "old");
    promoter.call("REPLICAOF", "NO", "ONE");
    assertThat(logsIn(replicas.getFirst(), "default", "old")).isFalse();
    scenario.run(60_000);
    assertThat(replicas).allMatch(n -> !logsIn(n, "default", "old") && logsIn(n, "default", "new"));
  }

  @Test
  void aRemovedPasswordOpensNoReplicaAndReturnsAtARestart() {
    group =
        SentinelGroup.start(
            scenario, 3, "requirepass old\nmasterauth old", "sentinel auth-pass mymaster old");
    SimMachine primary = group.primary();
    SimClient operator = primary.connect();
    operator.call("AUTH", "old");
    assertThat(operator.call("CONFIG", "SET", "requirepass", "")).isEqualTo("OK");
    scenario.run(61_000);
    assertThat(group.servers()).filteredOn(n -> logsIn(n, "default", "any")).containsOnly(primary);

    restartAll();
    assertThat(group.servers())
        .allMatch(n -> logsIn(n, "default", "old") && !logsIn(n, "default", "any"));
  }

  @Test
  void aPasswordThatNoFileHasCanBeRemovedEverywhere() {
    SimMachine primary = start("user app on nopass");
    primary.require("ACL", "SETUSER", "app", ">word");
    scenario.run(1_000);
    assertThat(group.servers()).noneMatch(node -> logsIn(node, "app", "any"));
    primary.require("ACL", "SETUSER", "app", "nopass");
    scenario.run(1_000);
    assertThat(group.servers()).allMatch(node -> logsIn(node, "app", "any"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"vigil-shared-state yes", "requirepass word\nvigil-group 10.0.0.1:6379"})
  void unsavedChangesMoveIntoTheSharedState(String lines) {
    SimMachine primary = start(FORMER);
    primary.call("ACL", "DELUSER", "former");
    primary.require("ACL", "SETUSER", "added", "on", ">word");
    scenario.run(1_000);
    group.sentinels().forEach(SimMachine::kill);
    group.servers().forEach(SimMachine::kill);
    primary.config(primary.config() + "\n" + lines);

    for (int start = 0; start < 2; start++) {
      primary.start();
      scenario.run(10_000);
      assertThat(logsIn(primary, "former", "leaked")).isFalse();
      assertThat(logsIn(primary, "added", "word")).isTrue();
      primary.kill();
    }
  }

  @Test
  void whatTheSharedStateHasRevokedDoesNotReturnWithoutIt() {
    SimMachine primary = start("vigil-shared-state users");
    primary.require("ACL", "SETUSER", "added", "on", ">word");
    scenario.run(1_000);
    group.servers().forEach(node -> restart(node, "state users", "state yes"));
    assertThat(group.primary().call("ACL", "DELUSER", "added")).isEqualTo("1");
    scenario.run(1_000);
    group.servers().forEach(node -> restart(node, "state yes", "state users"));
    assertThat(group.servers()).noneMatch(node -> logsIn(node, "added", "word"));
  }

  @Test
  void whatOnlyAReplicaHasStays() {
    SimMachine primary = start(FORMER);
    SimMachine replica = replicas().getFirst();
    restart(replica, FORMER, FORMER + " >own\nuser analyst on >word");
    primary.require("ACL", "SETUSER", "former", "<leaked", ">other", "-flushall");
    failOver();

    assertThat(logsIn(replica, "analyst", "word")).isTrue();
    assertThat(logsIn(replica, "former", "own")).isTrue();
    assertThat(logsIn(replica, "former", "leaked")).isFalse();
    assertThat(logsIn(primary, "analyst", "word")).isFalse();
  }

  @Test
  void anEditedFileWinsOverEarlierCommands() {
    SimMachine primary = start(FORMER);
    primary.call("ACL", "DELUSER", "former");
    scenario.run(100);
    SimMachine replica = replicas().getFirst();

    restart(replica, "~* &* +@all", "~* +@all");
    assertThat(logsIn(replica, "former", "leaked")).isFalse();
    restart(replica, ">leaked", ">fresh");
    restart(replica, "", "");
    assertThat(logsIn(replica, "former", "fresh")).isTrue();
  }

  @Test
  void aclLoadIsSharedAndFilesCanRollItBack() {
    start("# users");
    for (SimMachine node : group.servers()) {
      writeAclFile(node, FORMER);
      restart(node, "# users", "aclfile users.acl");
    }
    writeAclFile(group.primary(), "user added on >word");
    group.primary().require("ACL", "LOAD");
    failOver();
    assertThat(group.servers()).noneMatch(node -> logsIn(node, "former", "leaked"));

    for (SimMachine node : group.servers()) {
      node.require("ACL", "SAVE");
      scenario.run(100);
      writeAclFile(node, FORMER);
      restart(node, "", "");
    }
    failOver();
    assertThat(group.servers()).allMatch(node -> logsIn(node, "former", "leaked"));
    assertThat(group.servers()).noneMatch(node -> logsIn(node, "added", "word"));
  }

  @Test
  void aUserThatTheReplicasOnlyTookGoesWithThePrimarysFile() {
    start("# users");
    for (SimMachine node : group.servers()) {
      writeAclFile(node, FORMER);
      restart(node, "# users", "aclfile users.acl");
    }
    SimMachine primary = group.primary();
    primary.require("ACL", "SETUSER", "added", "on", ">word");
    primary.require("ACL", "SAVE");
    scenario.run(100);
    assertThat(group.servers()).allMatch(node -> logsIn(node, "added", "word"));

    primary.terminate();
    scenario.await("the exit", 5_000, () -> !primary.isAlive());
    writeAclFile(primary, FORMER);
    primary.start();
    scenario.run(3_000);

    assertThat(group.awaitHealthy().primary()).isSameAs(primary);
    assertThat(group.servers()).noneMatch(node -> logsIn(node, "added", "word"));
  }

  private static void writeAclFile(SimMachine node, String text) {
    node.disk().install("users.acl", (text + "\n").getBytes(ISO_8859_1));
  }

  @Test
  void withSharingOffEachNodeKeepsItsUsers() {
    start(FORMER, "vigil-shared-state no").call("ACL", "DELUSER", "former");
    scenario.run(1_000);
    assertThat(replicas()).allMatch(node -> logsIn(node, "former", "leaked"));
  }

  @Test
  void plainReplicationSharesNothing() {
    SimMachine primary = scenario.server("10.0.0.1", FORMER, "repl-diskless-sync-delay 0");
    SimMachine replica = scenario.server("10.0.0.2", FORMER, "replicaof 10.0.0.1 6379");
    scenario.run(2_000);
    primary.call("ACL", "DELUSER", "former");
    scenario.run(2_000);

    assertThat(logsIn(replica, "former", "leaked")).isTrue();
    assertThat(primary.disk().paths()).noneMatch(path -> path.endsWith(".shared"));
  }
}
