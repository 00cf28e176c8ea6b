package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the nodes of a group reply to Sentinel clients. */
class GroupDiscoveryTest {
  private static final String[] LOOKUP = {"SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"};

  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = OneLineGroup.start(scenario, 3, "databases 1");
  private final List<SimMachine> nodes = group.nodes();
  private final SimMachine primary = group.primary();
  private final List<SimMachine> replicas = group.others(primary);

  @BeforeEach
  void awaitHeartbeats() {
    scenario.run(500);
  }

  private String host(SimMachine node) {
    return OneLineGroup.host(nodes.indexOf(node));
  }

  private String address(SimMachine node) {
    return "[" + host(node) + ", 6379]";
  }

  private static List<String> names(Reply description) {
    List<Reply> all = description.elements();
    return Stream.iterate(0, i -> i < all.size(), i -> i + 2)
        .map(i -> all.get(i).asText())
        .toList();
  }

  @Test
  void everyNodeDescribesTheGroup() {
    for (SimMachine node : nodes) {
      assertThat(node.call(LOOKUP)).isEqualTo(address(primary));
      assertThat(node.call("SENTINEL", "MASTERS"))
          .startsWith("[[name, mymaster, ip, " + host(primary) + ", port, 6379")
          .contains("runid, " + primary.info("run_id"), "flags, master,")
          .contains("num-slaves, 2, num-other-sentinels, 2, quorum, 2");
      assertThat(
              node.reply("SENTINEL", "REPLICAS", "mymaster").elements().stream()
                  .map(SimClient::text))
          .hasSize(2)
          .allMatch(each -> each.contains("flags, slave,") && each.contains("link-status, ok"));
      assertThat(node.call("SENTINEL", "SENTINELS", "mymaster"))
          .contains("flags, sentinel,")
          .doesNotContain(host(node));
      assertThat(node.call("SENTINEL", "CKQUORUM", "mymaster")).startsWith("OK 3 usable");
    }
  }

  @Test
  void fieldsAreThoseOfASentinel() {
    SimMachine sentinel =
        scenario.sentinel("10.0.1.1", "sentinel monitor mymaster 10.0.2.1 6379 1");
    scenario.sentinel("10.0.1.2", "sentinel monitor mymaster 10.0.2.1 6379 1");
    scenario.server("10.0.2.1", "databases 1");
    scenario.server("10.0.2.2", "databases 1", "replicaof 10.0.2.1 6379");
    scenario.run(12_000);
    try (SimClient resp3 = primary.connect()) {
      resp3.send("HELLO", "3").read();
      for (String list : List.of("MASTERS", "REPLICAS mymaster", "SENTINELS mymaster")) {
        String[] command = ("SENTINEL " + list).split(" ");
        Reply ours = resp3.send(command).read().elements().getFirst();
        assertThat(ours).isInstanceOf(Reply.MapReply.class);
        assertThat(names(ours)).isEqualTo(names(sentinel.reply(command).elements().getFirst()));
      }
    }
  }

  @Test
  void theLastPrimaryIsNamedUntilItHasASuccessor() {
    SimMachine asked = replicas.getFirst();
    primary.kill();
    replicas.getLast().kill();
    scenario.run(8_000);

    assertThat(asked.call(LOOKUP)).isEqualTo(address(primary));
    assertThat(asked.call("SENTINEL", "GET-PRIMARY-ADDR-BY-NAME", "mymaster"))
        .isEqualTo(address(primary));
    assertThat(asked.call("SENTINEL", "MASTERS")).contains(host(primary), "s_down,master");
  }

  @Test
  void aRestartedNodeNamesADataNodeAndCorrectsThatWithAnEvent() {
    SimMachine asked = replicas.getFirst();
    nodes.forEach(SimMachine::kill);
    asked.config(asked.config() + "\nreplica-priority 0\n").start();
    scenario.run(2_000);
    assertThat(asked.call(LOOKUP)).isEqualTo(address(asked));
    assertThat(asked.call("SENTINEL", "MASTERS")).contains(host(asked), "s_down,master");
    RawClient events = new RawClient(scenario, asked);
    events.call("SUBSCRIBE +switch-master");

    group.others(asked).forEach(SimMachine::start);

    SimMachine elected = group.awaitWhole().primary();
    assertThat(events.read(100)).endsWith(host(asked) + " 6379 " + host(elected) + " 6379");
    assertThat(asked.call(LOOKUP)).isEqualTo(address(elected));
  }

  @Test
  void aProxyPassesALookupOnToTheNextPrimary() {
    SimMachine proxy = GroupFixture.Entry.PROXY.of(scenario, group);
    assertThat(proxy.call(LOOKUP)).isEqualTo(address(primary));
    primary.kill();
    assertThat(proxy.call(LOOKUP)).isEqualTo(address(group.awaitSuccessor(primary, 1_000)));
  }

  @Test
  void aNodeThatIsCutOffFlagsItsPrimaryAsDown() {
    scenario.partition(List.of(primary), replicas, 60_000);
    scenario.run(4_000);
    assertThat(primary.call(LOOKUP)).isEqualTo(address(primary));
    assertThat(primary.call("SENTINEL", "MASTERS")).contains("s_down");
    assertThat(primary.call("SENTINEL", "MASTER", "mymaster")).startsWith("NOQUORUM");
    assertThat(primary.call("SENTINEL", "CKQUORUM", "mymaster")).startsWith("NOQUORUM 1 usable");
    SimMachine successor = replicas.stream().filter(SimMachine::isPrimary).findAny().orElseThrow();
    assertThat(replicas).allMatch(each -> each.call(LOOKUP).equals(address(successor)));
    assertThat(successor.call("SENTINEL", "REPLICAS", "mymaster"))
        .containsOnlyOnce("s_down,slave,disconnected");
    assertThat(successor.call("SENTINEL", "CKQUORUM", "mymaster"))
        .startsWith("OK 2 usable")
        .endsWith("the voters that reply have no majority");
    assertThat(successor.info("vigil_group_failover_obstacle")).endsWith("does not reply");
    successor.require("CONFIG", "SET", "vigil-group-strict-ckquorum", "yes");
    assertThat(successor.call("SENTINEL", "CKQUORUM", "mymaster"))
        .startsWith("NOQUORUM 2 usable")
        .endsWith("does not reply");
  }

  @Test
  void lookupConnectionsOutliveAHandOver() {
    List<SimClient> lookups = nodes.stream().map(SimMachine::connect).toList();
    lookups.forEach(each -> each.call(LOOKUP));
    replicas.getFirst().require("SENTINEL", "FAILOVER", "mymaster");
    SimMachine successor = group.awaitSuccessor(primary, 5_000);
    scenario.run(100);
    assertThat(lookups).allMatch(each -> each.call(LOOKUP).equals(address(successor)));
  }

  @Test
  void lookupsAreAnsweredWhileLoading() {
    for (int i = 0; i < 20; i++) {
      primary.require("SET", "key" + i, "x".repeat(2_000));
    }
    SimMachine node = replicas.getFirst();
    String slow = "\nkey-load-delay 600000\nloading-process-events-interval-bytes 1024\n";
    node.kill().config(node.config() + slow).start();
    scenario.await("a lookup", 8_000, () -> node.call(LOOKUP).equals(address(primary)));
    scenario.run(2_000);
    assertThat(node.call("SENTINEL", "MASTER", "mymaster"))
        .contains(host(primary), "flags, master,");
    assertThat(node.call("SENTINEL", "REPLICAS", "mymaster")).containsOnlyOnce("flags, slave,");
    assertThat(node.info("loading")).isEqualTo("1");
  }

  @Test
  void anApplicationFindsThePrimaryButCannotMoveOrForgeIt() {
    primary.require("ACL", "SETUSER", "app", "on", ">pw", "~*", "&*", "+@all", "-@dangerous");
    try (SimClient app = primary.connect()) {
      app.call("AUTH", "app", "pw");
      assertThat(app.call(LOOKUP)).isEqualTo(address(primary));
      assertThat(app.call("SENTINEL", "FAILOVER", "mymaster")).startsWith("NOPERM");
      assertThat(app.call("PUBLISH", "+switch-master", "mymaster a 1 b 2")).startsWith("ERR Only");
      assertThat(app.call("EVAL", "return redis.call('PUBLISH', '+switch-master', 'x')", "0"))
          .startsWith("ERR Only");
      primary.require("ACL", "SETUSER", "app", "+sentinel");
      assertThat(app.call("SENTINEL", "FAILOVER", "mymaster")).startsWith("NOPERM");
      assertThat(app.call("PUBLISH", "__sentinel__:hello", "x")).startsWith("NOPERM");
      primary.require("ACL", "SETUSER", "app", "+failover");
      assertThat(app.call("SENTINEL", "FAILOVER", "mymaster")).isEqualTo("OK");
    }
  }

  @Test
  void badRequestsGetClearErrors() {
    assertThat(primary.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "other")).isEqualTo("nil");
    for (String subcommand : List.of("MASTER", "REPLICAS", "SENTINELS", "CKQUORUM", "FAILOVER")) {
      assertThat(primary.call("SENTINEL", subcommand, "other")).startsWith("ERR No such master");
    }
    assertThat(primary.call("SENTINEL", "FAILOVER", "mymaster", "NOW")).startsWith("ERR syntax");
    assertThat(primary.call("SENTINEL", "REMOVE", "mymaster"))
        .contains("does not apply to a group");
    SimMachine single = scenario.server("10.0.2.1", "databases 1");
    assertThat(single.call(LOOKUP)).startsWith("ERR unknown command");
    assertThat(single.call("PUBLISH", "+switch-master", "x")).isEqualTo("0");
  }

  @Test
  void aReplicaRepliesToFailoverAsThePrimaryDoes() {
    SimMachine replica = replicas.getFirst();
    primary.require("ACL", "SETUSER", "default", "-failover");
    primary.require("ACL", "SETUSER", "admin", "on", ">pw", "+@all");
    group.awaitWhole();
    try (SimClient admin = replica.connect()) {
      admin.call("AUTH", "admin", "pw");
      assertThat(admin.call("SENTINEL", "FAILOVER", "mymaster"))
          .contains("refuses to hand over", "NOPERM");

      primary.pause(500);
      scenario.partition(List.of(replica), List.of(primary), 5_000);
      assertThat(admin.call("SENTINEL", "FAILOVER", "mymaster")).contains("has not confirmed");
    }
    assertThat(group.awaitWhole().primary()).isSameAs(primary);
  }

  @Test
  void discoveryNeedsNoPasswordAndOpensNothingElse() {
    SimClient admin = primary.connect();
    admin.call("CONFIG", "SET", "requirepass", "secret");
    SimClient guest = primary.connect();
    assertThat(guest.send("HELLO", "3", "SETNAME", "app").read())
        .isInstanceOf(Reply.MapReply.class);
    assertThat(guest.call("CLIENT", "SETINFO", "lib-name", "x")).isEqualTo("OK");
    assertThat(guest.call(LOOKUP)).isEqualTo(address(primary));
    for (String command :
        List.of(
            "PING",
            "GET key",
            "INFO",
            "MULTI",
            "CLIENT LIST",
            "SENTINEL FAILOVER mymaster",
            "PUBLISH +sdown x",
            "SUBSCRIBE +switch-master news",
            "PSUBSCRIBE *",
            "PSUBSCRIBE +*")) {
      assertThat(guest.call(command.split(" "))).as(command).startsWith("NOAUTH");
    }

    SimClient subscriber = primary.connect();
    subscriber.call("SUBSCRIBE", "+switch-master");
    assertThat(subscriber.call("PING")).contains("pong");
  }

  @Test
  void openDiscoveryCanBeTurnedOff() {
    SimClient admin = primary.connect();
    admin.call("CONFIG", "SET", "vigil-group-open-discovery", "no");
    admin.call("CONFIG", "SET", "requirepass", "secret");
    for (SimMachine node : group.awaitWhole().nodes()) {
      assertThat(List.of(node.call(LOOKUP), node.call("HELLO", "3")))
          .allMatch(reply -> reply.startsWith("NOAUTH"));
    }
  }
}
