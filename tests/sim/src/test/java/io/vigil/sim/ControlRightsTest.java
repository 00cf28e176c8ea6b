package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The table of control messages in ADR 28, tried with the documented users. */
class ControlRightsTest {
  private static final String ID = "a".repeat(40);
  private static final String APP = "user app on >secret ~* &* +@all -@dangerous";
  private static final String USERS =
      APP
          + """

          user replica on >secret +psync +replconf +ping
          user redis-sentinel on >secret allchannels +multi +slaveof +ping +exec +subscribe \
          +config|rewrite +role +publish +info +client|setname +client|kill +script|kill
          user sentinel on >secret &__sentinel__:* +multi +exec +ping +info +role +subscribe \
          +publish +slaveof +replicaof +config|rewrite +client +script|kill +function|kill \
          +failover +replconf
          masteruser replica
          masterauth secret
          """;
  private static final String HELLO =
      "PUBLISH __sentinel__:hello 10.0.9.1,26379," + ID + ",99,mymaster,10.0.9.9,6379,99";

  private final Scenario scenario = new Scenario(1);
  private SentinelGroup group;

  private SimMachine start(String sentinelUser, String serverConfig, String sentinelConfig) {
    String login = "sentinel auth-pass mymaster secret\nsentinel auth-user mymaster ";
    group =
        SentinelGroup.start(
            scenario,
            3,
            USERS + serverConfig,
            APP + "\n" + login + sentinelUser + "\n" + sentinelConfig);
    return group.primary();
  }

  private static SimClient login(SimMachine node, String user) {
    SimClient client = node.connect();
    assertThat(client.call("AUTH", user, "secret")).isEqualTo("OK");
    return client;
  }

  private static String call(SimMachine node, String user, String command) {
    try (SimClient client = login(node, user)) {
      return client.call(command.split(" "));
    }
  }

  @Test
  void ckquorumFailsWhileTheSentinelsMayNotNominate() {
    start("sentinel", "appendonly yes\nappendfsync always\nvigil-consistency strong", "");
    Supplier<String> quorum = () -> group.sentinel(0).call("SENTINEL", "CKQUORUM", "mymaster");
    assertThat(quorum.get()).startsWith("OK");

    group
        .servers()
        .forEach(each -> each.require("ACL", "SETUSER", "sentinel", "-replicaof", "-slaveof"));
    scenario.run(11_000);
    assertThat(quorum.get()).startsWith("NOGOODSLAVE No replica accepts REPLCONF NOMINATE");

    group.servers().forEach(each -> each.require("ACL", "SETUSER", "sentinel", "+slaveof"));
    scenario.run(11_000);
    assertThat(quorum.get()).startsWith("OK");
  }

  private static List<String> allowedUsers(SimMachine node, String command) {
    return List.of("app", "replica", "redis-sentinel", "sentinel").stream()
        .filter(user -> node.call(("ACL DRYRUN " + user + " " + command).split(" ")).equals("OK"))
        .toList();
  }

  private void awaitSuccessorOf(SimMachine primary, long timeoutMs) {
    scenario.await(
        "a failover", timeoutMs, () -> group.primary() != null && group.primary() != primary);
  }

  @Test
  void eachMessageHasItsSenders() {
    SimMachine node = scenario.server("10.0.0.1", USERS);
    for (String message : "GROUP LEASE FENCE UNFENCE catchup Promote PEERS NOMINATE".split(" ")) {
      assertThat(allowedUsers(node, "REPLCONF " + message + " 1"))
          .containsExactly("redis-sentinel", "sentinel");
    }
    for (String command : List.of("REPLCONF VOTER x", "PSYNC id 1 FAILOVER")) {
      assertThat(allowedUsers(node, command)).containsExactly("replica");
    }
    for (String command : List.of(HELLO, "PUBLISH __sentinel__:leaving x")) {
      assertThat(allowedUsers(node, command)).containsExactly("redis-sentinel", "sentinel");
    }
    for (String command :
        List.of(
            "CONSISTENCY ACCEPT-LOSS",
            "CONSISTENCY REMOVE x",
            "CLUSTER SYNCSLOTS ESTABLISH",
            "CLUSTER FAILOVER",
            "SHUTDOWN")) {
      assertThat(allowedUsers(node, command)).as(command).isEmpty();
    }
    assertThat(allowedUsers(node, "REPLCONF ACK 1")).containsExactly("replica", "sentinel");
    assertThat(allowedUsers(node, "PUBLISH news x")).contains("app");
  }

  @Test
  void theReplicaUserCannotRedirectAPrimary() {
    SimMachine node = scenario.server("10.0.0.1", USERS);
    scenario.server("10.0.0.2", "repl-diskless-sync-delay 0");
    node.require("SET", "key", "value");

    assertThat(call(node, "replica", "REPLCONF FENCE 1 LEADER " + ID))
        .isEqualTo("NOPERM User replica has no permissions to run the 'replicaof' command");
    assertThat(call(node, "replica", "REPLCONF CATCHUP 1 HOST 10.0.0.2 PORT 6379"))
        .startsWith("NOPERM");
    String voter = "REPLCONF VOTER " + ID + ",,,,0,0,0,0,";
    String id = call(node, "replica", voter).split(",")[0];
    call(node, "replica", voter + " FOLLOW " + id + " AT 10.0.0.2:6379");
    assertThat(call(node, "replica", voter + " ELECT " + id + " EPOCH 7")).doesNotContain(",,,,7,");
    scenario.run(2_000);

    assertThat(node.isPrimary()).isTrue();
    assertThat(node.call("GET", "key")).isEqualTo("value");
    assertThat(node.call("ACL", "LOG")).contains("object, replicaof, username, replica");
  }

  @Test
  void theReplicaUserCannotDeposeAnElectedPrimary() {
    SimMachine primary = start("sentinel", StrongGroupTest.STRONG, "");
    scenario.server("10.0.0.9", "");
    scenario.run(3_000);
    String before = voterStatus(primary)[4];

    for (SimMachine target : group.servers()) {
      for (SimMachine other : group.servers()) {
        String[] forged = voterStatus(other);
        forged[4] = "99";
        forged[5] = "99";
        forged[8] = "safclr";
        String status = String.join(",", forged);
        String voter = "REPLCONF VOTER " + status;
        String id = voterStatus(target)[0];
        login(target, "replica").send((voter + " ELECT " + id + " EPOCH 99").split(" "));
        login(target, "replica").send((voter + " FOLLOW " + id + " AT 10.0.0.9:6379").split(" "));
        SimClient replica = login(target, "replica");
        replica.call("REPLCONF", "capa", "vigil-voter=" + status);
        assertThat(replica.call("PSYNC", "?", "-1")).startsWith("NOMASTERLINK");
      }
      assertThat(call(target, "replica", "PSYNC " + target.info("master_replid") + " 1 FAILOVER"))
          .startsWith("ERR PSYNC FAILOVER");
    }
    scenario.run(5_000);

    assertThat(group.primary()).isSameAs(primary);
    assertThat(primary.info("connected_slaves")).isEqualTo("2");
    group.servers().forEach(node -> assertThat(voterStatus(node)[4]).isEqualTo(before));
    assertThat(call(primary, "app", "SET key value")).isEqualTo("OK");
  }

  private static String[] voterStatus(SimMachine node) {
    return call(node, "replica", "REPLCONF VOTER " + ID + ",,,,0,0,0,0,").split(",", -1);
  }

  @Test
  void confirmedRequestsHandOverAndReplaceAFrozenPrimary() {
    SimMachine first = start("sentinel", StrongGroupTest.STRONG, "");
    scenario.run(3_000);
    first.require("FAILOVER");
    awaitSuccessorOf(first, 2_000);
    group.awaitHealthy();

    SimMachine second = group.primary();
    second.pause(60_000);
    scenario.await(
        "a write",
        10_000,
        () ->
            group.servers().stream()
                .anyMatch(
                    node ->
                        node != second
                            && node.isPrimary()
                            && call(node, "app", "SET key value").equals("OK")));
  }

  @Test
  void anApplicationCannotCauseAFailover() {
    SimMachine primary = start("sentinel", "", "");
    String leaving = "__sentinel__:leaving";
    String runId = primary.info("run_id");

    for (SimMachine node : scenario.machines()) {
      assertThat(call(node, "app", HELLO)).startsWith("NOPERM");
    }
    assertThat(call(primary, "app", "PUBLISH " + leaving + " " + runId)).startsWith("NOPERM");
    SimClient app = login(primary, "app");
    String script = "return redis.call('publish', ARGV[1], ARGV[2])";
    assertThat(app.call("EVAL", script, "0", leaving, runId))
        .contains("No permissions to access a channel");
    app.call("MULTI");
    assertThat(app.call("PUBLISH", leaving, runId)).startsWith("NOPERM");
    for (String command : List.of("SYNC-MEMBERS mymaster x", "TIMELINE mymaster 1")) {
      assertThat(call(group.sentinel(0), "app", "SENTINEL " + command)).startsWith("NOPERM");
    }
    primary.call("PUBLISH", leaving, ID);
    scenario.run(5_000);

    assertThat(group.primary()).isSameAs(primary);
  }

  @Test
  void aSentinelsNameGrantsNothing() {
    SimMachine node = scenario.server("10.0.0.1", USERS);
    SimClient app = login(node, "app");
    SimClient sentinel = login(node, "sentinel");
    app.call("CLIENT", "SETNAME", "sentinel-0123abcd-cmd");
    sentinel.call("CLIENT", "SETNAME", "sentinel-0123abcd-cmd");
    node.require("CLIENT", "PAUSE", "5000", "WRITE");

    assertThat(sentinel.call(HELLO.split(" "))).isEqualTo("0");
    assertThat(SimClient.text(app.send("PUBLISH", "news", "x").read(500)))
        .isEqualTo(SimClient.TIMEOUT);
  }

  @Test
  void onlyASentinelsSubscriptionMakesANodeManaged() {
    SimMachine node = scenario.server("10.0.0.1", USERS);
    login(node, "app").call("SUBSCRIBE", "__sentinel__:hello");
    assertThat(node.node().replica().lineage().isManaged()).isFalse();
    login(node, "redis-sentinel").call("SUBSCRIBE", "__sentinel__:hello");
    assertThat(node.node().replica().lineage().isManaged()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "vigil-min-sentinels-to-write 2", StrongGroupTest.STRONG})
  void theDocumentedGroupFailsOver(String config) {
    SimMachine primary = start("sentinel", config, "");
    scenario.run(3_000);
    assertThat(call(primary, "app", "SET key value")).isEqualTo("OK");
    scenario.run(100);

    primary.kill();
    awaitSuccessorOf(primary, 10_000);
    primary.start();
    group.awaitHealthy();

    assertThat(call(group.primary(), "app", "GET key")).isEqualTo("value");
    group.servers().forEach(node -> assertThat(node.call("ACL", "LOG")).isEqualTo("[]"));
  }

  @Test
  void aPrimaryThatShutsDownIsReplacedAtOnce() {
    SimMachine primary = start("sentinel", "", "sentinel down-after-milliseconds mymaster 30000");
    primary.connect().send("SHUTDOWN", "FAILOVER");
    awaitSuccessorOf(primary, 5_000);
  }

  @Test
  void redisSentinelsUserFailsOver() {
    SimMachine primary = start("redis-sentinel", "", "");
    primary.kill();
    awaitSuccessorOf(primary, 10_000);
  }

  @ParameterizedTest
  @ValueSource(longs = {300, 8_000})
  void aPlannedFailoverWithThatUserLosesNothing(long lagMs) {
    SimMachine primary = start("redis-sentinel", "", "");
    scenario.run(3_000);
    scenario.delay(List.of(primary), group.servers().subList(1, 3), lagMs, 10_000);
    assertThat(call(primary, "app", "SET key value")).isEqualTo("OK");
    try (SimClient operator = group.sentinel(0).connect()) {
      operator.call("AUTH", "secret");
      assertThat(operator.call("SENTINEL", "FAILOVER", "mymaster")).isEqualTo("OK");
    }
    scenario.run(30_000);
    assertThat(group.primary() == primary).as("no replica caught up").isEqualTo(lagMs > 5_000);
    assertThat(call(group.primary(), "app", "GET key")).isEqualTo("value");
  }

  @Test
  void aFenceNeedsTheNewNameOfReplicaof() {
    SimMachine primary =
        start(
            "default",
            "rename-command SLAVEOF OBEY\nrename-command REPLICAOF \"\"",
            "sentinel rename-command mymaster SLAVEOF OBEY");
    assertThat(primary.call("REPLCONF", "FENCE", "1", "LEADER", ID)).startsWith("NOPERM");
    group.servers().forEach(node -> node.call("CLIENT", "KILL", "TYPE", "normal"));
    scenario.run(3_000);

    primary.kill();
    scenario.awaitLog("Fenced for the failover", 10_000);
    awaitSuccessorOf(primary, 10_000);
  }
}
