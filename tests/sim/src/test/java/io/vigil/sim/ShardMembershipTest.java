package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only a member speaks for the deployment, and a first group without its files is noticed. */
@Tag("extended")
class ShardMembershipTest {
  private static final int KEYS = 100;
  private static final int CLUSTER_PORT = 7000;
  private static final String TIMEOUT = "vigil-group-client-timeout 2000";
  private static final String PORT_LINE = "vigil-shards-cluster-port " + CLUSTER_PORT;
  private static final String[] CONFIG = {TIMEOUT, PORT_LINE};

  private final Scenario scenario = new Scenario(1);

  private static void fill(SimMachine node, String prefix) {
    try (SimClient client = node.connect()) {
      IntStream.range(0, KEYS).forEach(i -> client.call("SET", prefix + i, "v"));
    }
  }

  private static String problem(SimMachine node) {
    return node.node().replication().service.problem();
  }

  private RawClient clusterClient(SimMachine node) {
    return new RawClient(scenario, node, CLUSTER_PORT);
  }

  @Test
  void aRefusedGroupIsNotReadyAndReachesNothing() {
    ShardedGroups groups = ShardedGroups.start(scenario, 1, TIMEOUT);
    fill(groups.primary(0), "k");
    List<SimMachine> spare = groups.addSpare();
    spare.forEach(node -> node.kill().config(node.config() + "\n" + PORT_LINE).start());
    groups.awaitStatus("a new shard must be empty");
    scenario.run(3_000);

    for (SimMachine node : spare) {
      assertThat(problem(node)).contains("must be empty", "delete their files");
      for (String command : List.of("FLUSHALL", "GET k0", "ACL SETUSER x", "PUBLISH a b")) {
        assertThat(node.call(command.split(" "))).startsWith("MASTERDOWN").contains("be empty");
      }
      assertThat(node.call("PING")).isEqualTo("PONG");
      assertThat(node.info("vigil_shard_is_empty")).isEqualTo("0");
      assertThat(clusterClient(node).call("KEYS *")).startsWith("-MASTERDOWN");
    }
    try (SimClient client = spare.getFirst().connect()) {
      client.call("MULTI");
      assertThat(client.call("DEL", "k0")).startsWith("MASTERDOWN");
      assertThat(client.call("EXEC")).startsWith("EXECABORT");
    }
    SimMachine proxy = scenario.proxy(scenario.newAddress(), ShardedGroups.addresses(1), TIMEOUT);
    assertThat(proxy.call("FLUSHALL")).startsWith("MASTERDOWN");
    assertThat(groups.storedKeys(0)).isEqualTo(KEYS);
    assertThat(groups.storedKeys(1)).isEqualTo(1);
    assertThat(groups.primary(1).node().replication().service.writeProblem()).contains("be empty");
    assertThat(problem(groups.primary(0))).isNull();
  }

  @Test
  void aDrainedShardClosesItsClientsBetweenCommandsAndServesNoMore() {
    ShardedGroups groups = ShardedGroups.start(scenario, 3, CONFIG);
    SimMachine first = groups.primary(0);
    first.require("ACL", "SETUSER", "app", "on", ">old", "+@all", "~*");
    int[] answered = {0};
    boolean[] closed = {false};
    SimMachine node = groups.shard(1).getLast();
    ClientLink link =
        new ClientLink(scenario.clients, node.address(), node.port(), () -> closed[0] = true);
    first.require("SHARDS", "REMOVE", "10.1.2.1:6379");
    for (int i = 0; i < 5_000 && !closed[0]; i++) {
      link.send(reply -> assertThat(reply.asText()).isEqualTo("" + ++answered[0]), "INCR", "n");
      scenario.run(2);
    }
    groups.awaitBalanced(2);
    first.require("ACL", "SETUSER", "app", "resetpass", ">new");
    scenario.run(3_000);

    assertThat(closed[0]).isTrue();
    assertThat(first.call("GET", "n")).isEqualTo("" + answered[0]);
    for (SimMachine removed : groups.shard(1)) {
      assertThat(problem(removed)).contains("has been removed");
      assertThat(removed.info("vigil_shard_is_empty")).isEqualTo("1");
      try (SimClient client = removed.connect()) {
        client.call("AUTH", "app", "old");
        assertThat(client.call("GET", "n")).startsWith("MASTERDOWN This shard has been removed");
      }
    }
  }

  @Test
  void aLoginFromBeforeTheJoinGivesNoRightsInTheDeployment() {
    ShardedGroups groups = ShardedGroups.start(scenario, 1, CONFIG);
    groups.primary(0).require("ACL", "SETUSER", "app", "on", ">real", "+@all", "~*");
    groups.primary(0).call("SUNIONSTORE", "a", "b"); // The next group waits for SHARDS SPREAD.
    scenario.run(1_000);
    groups.add(ShardedGroups.line("vigil-shards", 0) + "user app on >guessed +@all ~*\n");
    groups.awaitStatus("would get CROSSSLOT");

    RawClient direct = clusterClient(groups.primary(1));
    assertThat(direct.call("AUTH app guessed")).startsWith("+OK");
    try (SimClient client = groups.primary(1).connect()) {
      assertThat(client.call("AUTH", "app", "guessed")).isEqualTo("OK");
      groups.primary(0).require("SHARDS", "SPREAD");
      groups.awaitBalanced(2);

      assertThat(client.isClosed()).isTrue();
      assertThat(direct.isClosed()).isTrue();
    }
    assertThat(problem(groups.primary(1))).isNull();
  }

  @Test
  void anEmptyFirstGroupWaitsForTheShardsThatItsLineLists() {
    ShardedGroups groups = new ShardedGroups(scenario, CONFIG);
    String line = "vigil-shards";
    for (int shard = 0; shard < 3; shard++) {
      line += " " + ShardedGroups.line("", shard).strip();
    }
    for (int shard = 0; shard < 3; shard++) {
      groups.add(line + "\n");
    }
    groups.awaitBalanced(3);
    fill(groups.primary(2), "k");
    long kept = groups.storedKeys(1) + groups.storedKeys(2);
    groups.nodes().forEach(SimMachine::kill);
    groups.shard(0).forEach(node -> node.wipe().start());
    scenario.run(10_000);

    assertThat(groups.status()).contains("state:waiting", "10.1.3.1:6379");
    assertThat(groups.primary(0).call("SET", "k0", "new")).startsWith("MASTERDOWN");
    assertThat(groups.shard(0)).allMatch(node -> problem(node) != null && node.hasStarted());
    SimMachine proxy = scenario.proxy(scenario.newAddress(), ShardedGroups.addresses(0), TIMEOUT);
    try (SimClient client = proxy.connect()) {
      client.call("SELECT", "1");
      for (String command : List.of("GET,job", "SET,job,1", "DBSIZE", "ACL,SETUSER,x")) {
        assertThat(client.call(command.split(","))).as(command).contains("vigil-shards lists");
      }
      assertThat(client.call("EVAL", "return redis.call('GET', 'job')", "0"))
          .contains("vigil-shards lists");
    }

    groups.shard(1).forEach(SimMachine::start);
    groups.shard(2).forEach(SimMachine::start);
    groups.awaitStatus("an earlier first group");
    scenario.run(2_000);
    groups.primary(1).require("SHARDS", "ACCEPT-LOSS", "10.1.1.1:6379");
    groups.awaitBalanced(3);
    assertThat(groups.primary(0).call("DBSIZE")).isEqualTo("" + kept);
  }

  @Test
  void aCopyOfAShardServesNoProxyAndNoClusterClient() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2, CONFIG);
    groups.primary(0).require("SET", "a", "1");
    assertThat(groups.ownerOf("a")).isEqualTo(1);
    scenario.run(200);
    List<SimMachine> copies = groups.add();
    for (int i = 0; i < copies.size(); i++) {
      SimMachine copy = copies.get(i).kill();
      String config = copy.config();
      copy.restore(groups.shard(1).get(i).disk().copy()).config(config).start();
    }
    SimMachine copy = groups.awaitPrimary(2);
    SimMachine proxy = scenario.proxy(scenario.newAddress(), ShardedGroups.addresses(2), TIMEOUT);
    scenario.run(1_000);

    assertThat(proxy.call("SET", "a", "2")).startsWith("MASTERDOWN").contains("If it is a copy");
    assertThat(clusterClient(copy).call("GET a")).startsWith("-MASTERDOWN");
  }

  @Test
  void aShardThatWasGivenUpIsNotReadyAfterTheFirstGroupHasDroppedTheLine() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2, CONFIG);
    groups.shard(1).forEach(SimMachine::kill);
    scenario.run(6_000);
    groups.primary(0).require("SHARDS", "ACCEPT-LOSS", "10.1.2.1:6379");
    groups.awaitBalanced(1);
    scenario.run(1_000);
    for (SimMachine node : groups.shard(0)) {
      node.kill().config(node.config().replaceAll("vigil-shards.*\n?", "")).start();
    }
    groups.awaitPrimary(0);

    assertReturnsAsNoMember(groups, "without vigil-shards");
  }

  @Test
  void aShardOfAnEarlierFirstGroupIsNotReadyOnceTheNewOneHasOthers() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2, CONFIG);
    groups.shard(1).forEach(SimMachine::kill);
    groups.replaceFirstGroup();
    groups.add();
    groups.awaitBalanced(2);

    assertReturnsAsNoMember(groups, "another deployment");
  }

  @Test
  void aWipedFirstGroupWaitsForTheShardsThatItHad() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2, CONFIG);
    groups.shard(1).forEach(SimMachine::kill);
    groups.wipe(0);
    scenario.run(10_000);
    assertThat(groups.primary(0).call("GET", "a")).startsWith("MASTERDOWN");
    groups.primary(0).require("SHARDS", "ACCEPT-LOSS", "10.1.1.1:6379");
    groups.awaitBalanced(1);
  }

  @Test
  void aRemovedShardLeavesTheLine() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2, CONFIG);
    assertThat(groups.shard(0)).allMatch(node -> node.config().contains("10.1.2.1:6379"));
    groups.primary(0).require("SHARDS", "REMOVE", "10.1.2.1:6379");
    groups.awaitBalanced(1);
    scenario.run(1_000);
    assertThat(groups.shard(0)).noneMatch(node -> node.config().contains("10.1.2.1:6379"));
  }

  private void assertReturnsAsNoMember(ShardedGroups groups, String reason) {
    groups.shard(1).forEach(SimMachine::start);
    groups.awaitPrimary(1);
    scenario.run(3_000);
    for (SimMachine node : groups.shard(1)) {
      assertThat(problem(node)).contains(reason);
      assertThat(node.call("SET", "a", "1")).startsWith("MASTERDOWN");
      assertThat(clusterClient(node).call("SET a 1")).doesNotContain("+OK");
    }
  }

  @Test
  void whatAFirstGroupHasWrittenAloneIsSavedAndCountedAsALoss() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2, CONFIG);
    groups.shard(1).forEach(SimMachine::kill);
    groups.replaceFirstGroup();
    groups.awaitBalanced(1);
    fill(groups.primary(0), "alone");
    groups.shard(1).forEach(SimMachine::start);
    groups.awaitStatus("an earlier first group");
    scenario.run(2_000);
    assertThat(problem(groups.primary(0))).contains("an earlier first group");

    groups.primary(0).require("SHARDS", "ACCEPT-LOSS", "10.1.1.1:6379");
    groups.awaitBalanced(2);

    assertThat(groups.primary(0).log())
        .anyMatch(line -> line.matches(".*gives up keys.*saved in vigil-tail-\\d+\\.rdb.*"));
    assertThat(groups.storedKeys(0)).isBetween(1L, KEYS - 1L);
    assertThat(groups.status()).doesNotContain("last_loss_timestamp_seconds:0");
  }
}
