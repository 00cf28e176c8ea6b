package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.relay.Failures;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** With a proxy, the loss of any one node is invisible. */
class ProxyTest implements GroupFixture {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = startGroup(scenario, "timeout 1");
  private final SimMachine primary = group.primary();
  private final List<SimMachine> replicas = group.others(primary);

  enum Fault {
    KILL,
    FREEZE,
    PARTITION,
    HAND_OVER,
    TERMINATE
  }

  private SimMachine proxyFor(List<SimMachine> nodes) {
    List<Address> addresses =
        nodes.stream().map(node -> new Address(node.address(), node.port())).toList();
    return scenario.proxy("10.0.1.1", addresses, "vigil-group-client-timeout 3000");
  }

  private static String counts(int last) {
    return IntStream.rangeClosed(1, last).mapToObj(n -> ":" + n).collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void aFailoverIsOnlyAPause(Fault fault) {
    primary.require("CONFIG", "SET", "requirepass", "secret");
    SimMachine proxy = proxyFor(group.nodes());
    RawClient client = new RawClient(scenario, proxy);
    assertThat(client.call("GET n", "AUTH secret")).matches("-NOAUTH.* \\+OK");
    for (int i = 0; i < 40; i++) {
      client.send("INCR n");
      scenario.run(1);
    }
    switch (fault) {
      case KILL -> primary.kill();
      case FREEZE -> primary.pause(10_000);
      case PARTITION ->
          scenario.partition(
              List.of(primary), List.of(proxy, replicas.get(0), replicas.get(1)), 10_000);
      case HAND_OVER -> primary.connect().send("AUTH", "secret").send("FAILOVER");
      case TERMINATE -> primary.terminate();
    }
    for (int i = 0; i < 40; i++) {
      client.send("INCR n");
      scenario.run(1);
    }
    group.awaitSuccessor(primary, 5_000);
    assertThat(client.read(100)).isEqualTo(counts(80));
  }

  @Test
  void aLoginWhoseReplyWasLostStillHolds() {
    primary.require("CONFIG", "SET", "requirepass", "secret");
    SimMachine proxy = proxyFor(group.nodes());
    scenario.run(300);
    scenario.network.cut(SimNetwork.ways(primary.id(), List.of(proxy.id()), true, false), 60_000);
    RawClient client = new RawClient(scenario, proxy);
    client.call("AUTH secret");
    primary.kill();
    assertThat(client.send("INCR n").read(2_000)).isEqualTo("+OK :1");
  }

  @Test
  void beforeAuthItTakesOnlySmallRequestsWhileThereIsAPassword() {
    SimMachine proxy = proxyFor(group.nodes());
    String large = "x".repeat(20_000);
    scenario.run(300);
    primary.require("CONFIG", "SET", "requirepass", "secret");
    scenario.run(1_500);
    assertThat(new RawClient(scenario, proxy).write("*3\r\n$3\r\nSET\r\n$20000\r\n").read(100))
        .isEqualTo("-ERR Protocol error: unauthenticated bulk length");
    assertThat(new RawClient(scenario, proxy).write("*11\r\n").read(100))
        .isEqualTo("-ERR Protocol error: unauthenticated multibulk length");
    assertThat(new RawClient(scenario, proxy).call("AUTH wrong", "SET k " + large))
        .matches("-WRONGPASS.* -ERR Protocol error: unauthenticated bulk length");
    RawClient client = new RawClient(scenario, proxy);
    assertThat(client.call("AUTH secret", "SET k " + large)).isEqualTo("+OK +OK");
    new RawClient(scenario, primary).call("AUTH secret", "ACL SETUSER default nopass");
    scenario.run(1_500);
    assertThat(new RawClient(scenario, proxy).call("SET k " + large)).isEqualTo("+OK");
  }

  @Test
  void itLearnsTheOtherNodesFromOneReplica() {
    replicas.getLast().kill();
    RawClient client = new RawClient(scenario, proxyFor(replicas));
    assertThat(client.call("INCR n")).isEqualTo(":1");
  }

  @Test
  void itFollowsAPrimaryThatJoinedLater() {
    SimMachine proxy = proxyFor(group.nodes());
    SimMachine added = group.add(OneLineGroup.line(4), "replica-priority 1");
    group.awaitWhole();
    scenario.run(1_500);
    RawClient client = new RawClient(scenario, proxy);
    primary.kill();
    assertThat(group.awaitSuccessor(primary, 5_000)).isSameAs(added);
    assertThat(client.call("INCR n")).isEqualTo(":1");
  }

  @Test
  void closedDiscoveryHidesTheAddressesButNotAListedPrimary() {
    primary.require("CONFIG", "SET", "vigil-group-open-discovery", "no", "requirepass", "secret");
    RawClient client = new RawClient(scenario, proxyFor(group.nodes()));
    assertThat(client.call("AUTH secret", "INCR n")).isEqualTo("+OK :1");
    RawClient watcher = new RawClient(scenario, replicas.getFirst());
    assertThat(watcher.write(RawClient.encode("AUTH", "vigil relay", "watch")).read(100))
        .endsWith(
            this instanceof Routed
                ? ":0 *0 :0 *6 $7 0-16383 :0 $0  :1 *0 :0 :0 :-1 :1"
                : ":0 *0 :0 *0 :0 :-1 :1");
  }

  @Test
  void anotherGroupAtAListedAddressIsIgnored() {
    List<Address> listed =
        List.of(new Address(primary.address(), 6379), new Address("10.0.2.1", 6379));
    SimMachine proxy = scenario.proxy("10.0.1.1", listed);
    scenario.run(100);
    SimMachine stranger = scenario.server("10.0.2.1", "vigil-group 10.0.2.1:6379");
    scenario.await("another group", 5_000, stranger::isPrimary);
    scenario.run(1_500);
    RawClient client = new RawClient(scenario, proxy);
    assertThat(client.call("INCR n")).isEqualTo(":1");
    primary.kill();
    assertThat(client.send("INCR n").read(1_000)).isEqualTo(":2");
  }

  @Test
  void withoutAMajorityClientsAreClosedUntilItReturns() {
    SimMachine proxy = proxyFor(group.nodes());
    RawClient client = new RawClient(scenario, proxy);
    assertThat(client.call("INCR n")).isEqualTo(":1");
    replicas.forEach(SimMachine::kill);
    scenario.run(1_500);
    assertThat(client.send("INCR n").read(3_500)).isEmpty();
    assertThat(client.isClosed()).isTrue();
    assertThat(new RawClient(scenario, proxy).write(RawClient.encode(Failures.WHY)).read(100))
        .startsWith("-MASTERDOWN No primary: no node that this proxy reaches is the primary; ");
    replicas.forEach(SimMachine::start);
    group.awaitWhole();
    scenario.run(500);
    assertThat(new RawClient(scenario, proxy).call("INCR n")).isEqualTo(":2");
  }

  @Test
  void itReportsAnOutageAndCountsOnlyTheErrorsThatItWritesItself() {
    SimMachine machine = proxyFor(group.nodes());
    RawClient client = new RawClient(scenario, machine);
    assertThat(client.send("INCR n", "LPOP n").read(500)).startsWith(":1 -WRONGTYPE");
    assertThat(machine.proxy().healthProblem()).isNull();
    // The write must run before the primary notices that they are gone.
    replicas.forEach(each -> each.pause(1_000));
    client.send("INCR n");
    scenario.run(20);
    replicas.forEach(SimMachine::kill);
    assertThat(client.read(6_000)).startsWith("-INDOUBT");
    assertThat(machine.proxy().healthProblem()).contains("no node that this proxy reaches");
    for (int i = 0; i < 2; i++) {
      assertThat(new RawClient(scenario, machine).send("GET n").read(3_500)).isEmpty();
    }
    assertThat(machine.proxy().errors().countOf("INDOUBT")).isEqualTo(1);
    assertThat(machine.proxy().errors().countOf("MASTERDOWN")).isEqualTo(2);
    assertThat(machine.proxy().errors().total()).isEqualTo(3);
  }

  @Test
  void aCommandThatEndsThePrimaryIsNotRepeatedOnItsSuccessor() {
    RawClient client = new RawClient(scenario, proxyFor(group.nodes()));
    assertThat(client.call("SHUTDOWN")).startsWith("-ERR 'shutdown' concerns a single node");
    long epoch = primary.node().group().epoch();
    client.send("FAILOVER").read(3_000);
    assertThat(group.primary().node().group().epoch()).isEqualTo(epoch + 1);
  }

  @Test
  void inputForAClientThatThePrimaryIsClosingLeavesTheOtherClientsAlone() {
    SimMachine proxy = proxyFor(group.nodes());
    RawClient watcher = new RawClient(scenario, proxy);
    RawClient leaving = new RawClient(scenario, proxy);
    assertThat(watcher.call("WATCH w")).isEqualTo("+OK");
    group.nodes().forEach(node -> node.slowFsync(200));

    leaving.send("INCR n", "QUIT").read(20);
    leaving.send("GET n").read(20);

    assertThat(leaving.send("GET n").read(1_000)).isEqualTo(":1 +OK");
    assertThat(leaving.isClosed()).isTrue();
    assertThat(watcher.send("MULTI", "INCR w", "EXEC").read(1_000)).endsWith("*1 :1");
  }

  @Test
  void itAnswersWhatItHasReadBeforeItEnds() {
    SimMachine proxy = proxyFor(group.nodes());
    RawClient client = new RawClient(scenario, proxy);
    RawClient blocked = new RawClient(scenario, proxy);
    blocked.call("XREAD BLOCK 0 STREAMS s $");
    primary.pause(300);
    client.send("INCR n", "INCR n").read(50);
    proxy.terminate();
    scenario.run(10);
    assertThat(client.send("INCR n").read(1_000)).isEqualTo(counts(2));
    assertThat(proxy.isAlive()).isFalse();
    assertThat(primary.call("GET", "n")).isEqualTo("2");
  }
}
