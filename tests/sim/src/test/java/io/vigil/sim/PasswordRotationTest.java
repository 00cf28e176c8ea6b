package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The manual's procedure for changing a password, and old files afterwards. It includes
 * docs/operate/security.md#change-the-password-outside-a-group.
 */
@Tag("extended")
class PasswordRotationTest {
  private static final String OLD = "old-word";
  private static final String NEW = "new-word";

  private final Scenario scenario = new Scenario(1);
  private List<SimMachine> nodes;

  private OneLineGroup startGroup() {
    OneLineGroup group =
        OneLineGroup.start(scenario, 3, "requirepass " + OLD, "user app on >app-1");
    nodes = group.nodes();
    scenario.run(500);
    return group;
  }

  private void run(String password, SimMachine node, String command) {
    try (SimClient client = node.connect()) {
      assertThat(client.call("AUTH", password)).isEqualTo("OK");
      assertThat(client.call(command.split(" "))).as(command).isIn("OK", "1");
    }
    scenario.run(200);
  }

  private void restart(SimMachine node, String config) {
    node.kill().config(config).start();
    scenario.run(3_000);
  }

  /** Asks each node's own users, since a replica may leave AUTH to its primary. */
  private void assertValid(String... passwords) {
    for (SimMachine node : nodes) {
      assertThat(List.of(OLD, NEW, "typo"))
          .filteredOn(node.node().services().access().defaultUser()::accepts)
          .as(node.toString())
          .containsExactly(passwords);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bothPasswordsWorkUntilTheLastStep(boolean sharded) {
    if (sharded) {
      ShardedGroups groups = ShardedGroups.start(scenario, 2, "# password");
      nodes = groups.nodes();
      nodes.forEach(
          node -> restart(node, node.config().replace("# password", "requirepass " + OLD)));
    } else {
      startGroup();
    }
    run(OLD, nodes.getLast(), "ACL SETUSER default >" + NEW);
    for (SimMachine node : nodes) {
      restart(node, node.config().replace(OLD, NEW));
      assertValid(OLD, NEW);
      run(OLD, node, "MSET a 1 b 1");
      run(NEW, node, "MSET a 2 b 2");
    }
    SimClient moved = nodes.getFirst().connect();
    moved.call("AUTH", NEW);

    run(NEW, nodes.getLast(), "CONFIG SET requirepass " + NEW);
    assertValid(NEW);
    assertThat(moved.call("MGET", "a", "b")).isEqualTo("[2, 2]");

    for (SimMachine node : nodes) {
      restart(node, node.config().replace(NEW, OLD));
      assertValid(NEW);
      assertThat(node.log()).anyMatch(line -> line.contains("not in effect for requirepass"));
    }
    run(NEW, nodes.getLast(), "CONFIG SET requirepass " + OLD);
    assertValid(OLD);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CONFIG SET requirepass " + NEW,
        "ACL SETUSER app <app-1 >app-2",
        "ACL SETUSER app off",
        "ACL DELUSER app"
      })
  void filesFromBeforeARewriteReviveNoLogin(String change) {
    OneLineGroup group = startGroup();
    String password = change.contains(NEW) ? NEW : OLD;
    run(OLD, group.primary(), "ACL SETUSER later on >word");
    run(OLD, group.primary(), change);
    String before = group.primary().call("AUTH", "app", "app-1");

    List<String> files = nodes.stream().map(SimMachine::config).toList();
    nodes.forEach(node -> run(password, node, "CONFIG REWRITE"));
    nodes.forEach(SimMachine::kill);
    nodes.forEach(node -> node.config(files.get(nodes.indexOf(node))).start());
    group.awaitWhole();
    scenario.run(2_000);

    assertValid(password);
    assertThat(group.primary().call("AUTH", "app", "app-1")).isEqualTo(before);
    assertThat(group.primary().call("AUTH", "later", "word")).startsWith("WRONGPASS");
  }

  @ParameterizedTest
  @ValueSource(strings = {OLD, NEW})
  void bothPasswordsWorkWhileANodeLoads(String inFile) {
    SimMachine node = startGroup().node(0);
    run(OLD, node, "ACL SETUSER default >" + NEW);

    node.kill().config(node.config().replace(OLD, inFile)).start();

    assertThat(node.node().group().isLoading()).isTrue();
    assertValid(OLD, NEW);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLoadingNodeAcceptsNoOutdatedLogin(boolean rewritten) {
    SimMachine node = startGroup().node(0);
    String original = node.config();
    run(OLD, node, "ACL DELUSER app");
    run(OLD, node, "CONFIG SET requirepass " + NEW);
    if (rewritten) {
      run(NEW, node, "CONFIG REWRITE");
    }
    node.kill().config(original).start();

    assertThat(node.node().group().isLoading()).isTrue();
    assertValid(NEW);
    assertThat(node.node().services().access().user("app")).isNull();
  }

  @Test
  void anEditedPasswordLeavesTheDefaultUsersRightsAlone() {
    OneLineGroup group = startGroup();
    run(OLD, group.primary(), "ACL SETUSER default -flushall");
    nodes.forEach(SimMachine::kill);
    nodes.forEach(node -> node.config(node.config().replace(OLD, NEW)).start());
    group.awaitWhole();
    scenario.run(2_000);

    SimClient client = group.primary().connect();
    assertThat(client.call("AUTH", NEW)).isEqualTo("OK");
    assertThat(client.call("FLUSHALL")).startsWith("NOPERM");
  }

  @Test
  void filesCanEnableAUserThatFilesHaveDisabled() {
    SimMachine first = startGroup().node(0);
    nodes.forEach(node -> restart(node, node.config().replace("app on", "app off")));
    assertThat(first.call("AUTH", "app", "app-1")).startsWith("WRONGPASS");
    nodes.forEach(node -> restart(node, node.config().replace("app off", "app on")));
    assertThat(first.call("AUTH", "app", "app-1")).isEqualTo("OK");
  }

  @Test
  void aProxysClientsOutlastTheRotation() {
    OneLineGroup group = startGroup();
    SimMachine proxy =
        scenario.proxy(
            "10.0.1.1",
            nodes.stream().map(node -> new Address(node.address(), node.port())).toList());
    SimClient early = proxy.connect();
    assertThat(early.call("AUTH", OLD)).isEqualTo("OK");
    run(OLD, proxy, "ACL SETUSER default >" + NEW);
    for (SimMachine node : nodes) {
      restart(node, node.config().replace(OLD, NEW));
      assertThat(early.call("SET", "a", "1")).isEqualTo("OK");
    }
    SimClient moved = proxy.connect();
    assertThat(moved.call("AUTH", NEW)).isEqualTo("OK");
    run(NEW, proxy, "CONFIG SET requirepass " + NEW);
    restart(group.primary(), group.primary().config());

    assertThat(moved.call("INCR", "a")).isEqualTo("2");
    assertThat(proxy.call("AUTH", OLD)).startsWith("WRONGPASS");
  }

  /** Runs the block of docs/operate/security.md that starts so. */
  private void follow(String start, String password, List<SimMachine> machines) throws IOException {
    String block =
        DocumentedOptionsTest.block("docs/operate/security.md", start)
            .replace("OLD", OLD)
            .replace("NEW", NEW);
    machines.forEach(machine -> block.lines().forEach(line -> run(password, machine, line)));
  }

  /** The primaries come first in {@link #nodes}, as shared state requires. */
  private void rotateOutsideAGroup(String option, List<SimMachine> sentinels) throws IOException {
    boolean shared = option.contains("shared-state");
    follow(
        "ACL SETUSER default >",
        OLD,
        nodes.stream().filter(node -> !shared || node.isPrimary()).toList());
    follow("ACL SETUSER default >", OLD, sentinels);
    follow("CONFIG SET masterauth", OLD, nodes);
    follow("SENTINEL SET", OLD, sentinels);
    assertValid(OLD, NEW);
    follow("CONFIG SET requirepass", NEW, nodes);
    follow("ACL SETUSER default <", NEW, sentinels);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "vigil-shared-state yes", "vigil-consistency strong\nappendonly yes"})
  void aClusterStillFailsOver(String option) throws IOException {
    ClusterDeployment cluster = new ClusterDeployment(scenario, 2, option);
    nodes = cluster.nodes();
    scenario.run(3_000);
    List<SimClient> operators = nodes.stream().map(SimMachine::connect).toList();
    for (String directive : List.of("masterauth", "requirepass")) {
      for (SimClient operator : operators) {
        assertThat(operator.call("CONFIG", "SET", directive, OLD)).isEqualTo("OK");
        scenario.run(200);
      }
    }
    rotateOutsideAGroup(option, List.of());
    SimMachine former = cluster.primary().kill();
    scenario.await("a failover", 30_000, () -> cluster.primary() != null);
    former.start();
    scenario.await("its return", 30_000, () -> former.node().replication().replica.isConnected());
    assertValid(NEW);
  }

  @Test
  void oneFileChangesNoPasswordAndAMajorityDoes() {
    SimMachine node = startGroup().node(0);
    String original = node.config();
    restart(node, original.replace(OLD, "typo"));
    assertValid(OLD);
    restart(node, original);
    assertValid(OLD);

    nodes.forEach(each -> restart(each, each.config().replace(OLD, NEW)));
    restart(node, original);
    assertValid(NEW);
    restart(nodes.getLast(), original);
    assertValid(OLD);
  }

  @Test
  void aNodeThatMissedTheLastStepRevivesNothing() {
    OneLineGroup group = startGroup();
    SimMachine node = group.others(group.primary()).getFirst();
    run(OLD, node, "ACL SETUSER app >app-2");
    node.kill();
    run(OLD, group.primary(), "ACL SETUSER app <app-1");

    restart(node, node.config().replace(">app-1", ">app-1 +get"));

    assertThat(nodes)
        .noneMatch(each -> each.node().services().access().user("app").accepts("app-1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "vigil-shared-state yes", "vigil-consistency strong\nappendonly yes"})
  void aSentinelDeploymentStillFailsOver(String option) throws IOException {
    SentinelGroup group =
        new SentinelGroup(
            scenario,
            3,
            SentinelGroup.Addressing.IP,
            option + "\nrequirepass " + OLD + "\nmasterauth " + OLD,
            "requirepass " + OLD + "\nsentinel auth-pass mymaster " + OLD);
    nodes = group.servers();
    scenario.run(5_000);
    SimMachine primary = group.primary();

    rotateOutsideAGroup(option, group.sentinels());
    for (SimMachine sentinel : group.sentinels()) {
      restart(sentinel, sentinel.config());
      assertThat(sentinel.call("AUTH", OLD)).startsWith("WRONGPASS");
    }
    assertThat(group.primary()).isSameAs(primary);

    primary.kill();
    scenario.await(
        "a failover", 15_000, () -> group.primary() != null && group.primary() != primary);
    primary.start();
    scenario.awaitNoProblem(30_000, group::divergence);
    assertValid(NEW);
  }
}
