package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.service.ConsoleLogin;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Sentinels without a password of their own, whose data nodes have one. */
class SentinelStrangerTest {
  private static final String AUTH_PASS = "sentinel auth-pass mymaster secret";

  private final Scenario scenario = new Scenario(1);

  private SentinelGroup start() {
    return SentinelGroup.start(
        scenario,
        3,
        """
        requirepass secret
        masterauth secret
        user app on >app-1 ~* +@all -@dangerous +info
        user admin on >admin-1 +@all
        """,
        AUTH_PASS);
  }

  @Test
  void aStrangerLooksUpButDoesNotAdminister() {
    SimClient client = start().sentinel(0).connect();
    assertThat(client.call("AUTH", "wrong")).startsWith("ERR AUTH <password> called without");
    assertThat(client.call("AUTH", "default", "wrong")).isEqualTo("OK");

    for (String command :
        List.of(
            "SENTINEL SET mymaster quorum 1",
            "SENTINEL REMOVE mymaster",
            "SENTINEL MONITOR other 10.0.9.9 6379 1",
            "SENTINEL RESET *",
            "SENTINEL FAILOVER mymaster",
            "SENTINEL CONFIG GET *",
            "SENTINEL DEBUG",
            "SENTINEL SIMULATE-FAILURE help",
            "SENTINEL INFO-CACHE mymaster",
            "ACL SETUSER mine on >mine +@all",
            "CLIENT KILL TYPE pubsub",
            "SHUTDOWN")) {
      assertThat(client.call(command.split(" "))).as(command).startsWith("NOAUTH");
    }
    assertThat(client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")).contains("10.0.0.1");
    assertThat(client.call("SENTINEL", "REPLICAS", "mymaster")).contains("10.0.0.2");
    assertThat(client.call("ROLE")).contains("sentinel");
    assertThat(client.call("SUBSCRIBE", "+switch-master")).contains("subscribe");
  }

  @Test
  void theDataNodesPasswordOpensItForOneConnection() {
    SimMachine sentinel = start().sentinel(0);
    for (String login :
        List.of("AUTH secret", "AUTH default secret", "HELLO 2 AUTH default secret")) {
      SimClient client = sentinel.connect();
      client.call(login.split(" "));
      assertThat(client.call("SENTINEL", "SET", "mymaster", "quorum", "2"))
          .as(login)
          .isEqualTo("OK");
      assertThat(sentinel.call("SENTINEL", "SET", "mymaster", "quorum", "2")).startsWith("NOAUTH");
    }
  }

  @Test
  void theClientThatSetsTheFirstPasswordGoesOn() {
    SimMachine sentinel = scenario.sentinel("10.0.1.1");
    SimClient operator = sentinel.connect();
    SimClient other = sentinel.connect();
    assertThat(other.call("SENTINEL", "MONITOR", "g", "10.0.0.1", "6379", "1")).isEqualTo("OK");

    assertThat(operator.call("SENTINEL", "SET", "g", "auth-pass", "secret")).isEqualTo("OK");

    assertThat(other.call("SENTINEL", "REMOVE", "g")).startsWith("NOAUTH");
    assertThat(operator.call("SENTINEL", "REMOVE", "g")).isEqualTo("OK");
  }

  @Test
  void aStrangersHelloChangesNothing() {
    SimMachine sentinel = start().sentinel(0);
    String hello = "10.0.9.1,26379," + "a".repeat(40) + ",99,mymaster,10.0.9.9,6379,99";

    SimClient client = sentinel.connect();
    client.call("PUBLISH", "__sentinel__:hello", hello);
    client.call("PUBLISH", "__sentinel__:hello", "vigil-direct 00 " + hello.replace(',', '\n'));

    assertThat(client.call("INFO", "sentinel"))
        .contains("address=10.0.0.1:6379,slaves=2,sentinels=3");
  }

  @Test
  void aFailoverReachesASentinelThatKnowsOnlyTheDeadPrimary() {
    SentinelGroup group = start();
    SimMachine first = group.primary();
    first.kill();
    scenario.await("a failover", 30_000, () -> group.primary() != null && group.primary() != first);
    scenario.run(5_000);

    String fresh =
        """
        port 26379
        protected-mode no
        sentinel monitor mymaster 10.0.0.1 6379 2
        sentinel down-after-milliseconds mymaster 1000
        """;
    SimMachine stranded = group.sentinel(2).kill().wipe().config(fresh + AUTH_PASS).start();
    scenario.run(15_000);

    assertThat(stranded.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"))
        .contains(group.primary().address());
  }

  @Test
  void theConsolesAskForThePassword() {
    SentinelGroup group = start();
    for (SimMachine machine : List.of(group.primary(), group.sentinel(0))) {
      assertThat(
              List.of(
                  ConsoleLogin.NONE,
                  new ConsoleLogin("default", "wrong"),
                  new ConsoleLogin("app", "app-1")))
          .noneMatch(machine.telemetry()::opensConsole);
      assertThat(machine.telemetry().opensConsole(new ConsoleLogin("any", "secret"))).isTrue();
    }
    assertThat(group.primary().telemetry().opensConsole(new ConsoleLogin("admin", "admin-1")))
        .isTrue();
    assertThat(scenario.server("10.0.5.1").telemetry().opensConsole(ConsoleLogin.NONE)).isTrue();
  }
}
