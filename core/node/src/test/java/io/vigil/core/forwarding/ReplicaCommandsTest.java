package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.node.TestSocket;
import io.vigil.core.node.WiredGroup;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.NodeReport;
import io.vigil.core.relay.Relay;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Commands of a replica's clients that need both their node and the primary. */
class ReplicaCommandsTest extends FailoverFixture {
  private static String setting(CommandTester node, String name) {
    return node.node().observed().config.directive(name).text();
  }

  private void assertSettings(String local, String groupWide) {
    assertThat(setting(replica, "replica-priority")).isEqualTo(local);
    assertThat(setting(primary, "replica-priority")).isEqualTo("100");
    assertThat(setting(primary, "timeout")).isEqualTo(groupWide);
  }

  @Test
  void aMixedConfigSetAppliesAllOrNothing() {
    TestSocket client = group.connect(replica);
    int sessions = replica.node().sessions().count();
    assertThat(client.call("CONFIG SET timeout 70 replica-priority 7", "PING"))
        .isEqualTo("+OK +PONG");
    assertSettings("7", "70");
    assertThat(replica.node().sessions().count()).isEqualTo(sessions);
    for (String bad :
        List.of(
            "timeout x replica-priority 8",
            "timeout 80 replica-priority x",
            "timeout 80 replica-priority",
            "timeout 80 nope 1")) {
      assertThat(client.call("CONFIG SET " + bad)).startsWith("-ERR");
      assertSettings("7", "70");
    }
    assertThat(client.call("CLIENT REPLY SKIP", "CONFIG SET replica-priority 9 timeout 90", "PING"))
        .isEqualTo("+PONG");
    assertSettings("9", "90");
    call(primary, "ACL SETUSER app on >pw +@all");
    client.call("AUTH app pw");
    group.hold(traffic -> traffic.to() == replica && !traffic.isRelayLink());
    call(primary, "ACL SETUSER app -config");
    assertThat(client.call("CONFIG SET replica-priority 8 timeout 80")).startsWith("-NOPERM");
    assertThat(client.call("CLIENT REPLY SKIP", "CONFIG SET replica-priority 8 timeout 80", "PING"))
        .isEqualTo("+PONG");
    assertSettings("9", "90");
    assertThat(replica.world().logged()).noneMatch(line -> line.contains("Cannot take back"));
    assertThat(call(primary, "CONFIG SET replica-priority 100 timeout 60")).isEqualTo("+OK");
  }

  @Test
  void aMixedConfigSetWhoseOutcomeIsUnknownSaysSo() {

    group.hold(WiredGroup.Traffic::isRelayLink);
    assertThat(call(replica, "CONFIG SET replica-priority 7")).isEqualTo("+OK");
    TestSocket client = group.connect(replica).send("CONFIG SET timeout 80 replica-priority 8");
    Relay relay = WiredGroup.forwarding(replica).relay;
    relay.close(relay.channels().getLast(), "in doubt");
    assertThat(client.read()).startsWith("-INDOUBT");
    assertSettings("7", "0");
  }

  @Test
  void thePrimaryListsAndKillsTheLocalClientsOfAReplicaAndShowsItsDenials() {
    call(primary, "ACL SETUSER app on >pw +@all -info &*");
    group.advanceMs(1_000);
    TestSocket local =
        group
            .connect(replica)
            .send(
                "AUTH app pw",
                "CLIENT SETNAME local",
                "INFO",
                "SUBSCRIBE +switch-master +sdown +odown",
                "UNSUBSCRIBE +sdown");
    group.connect(replica).send("CLIENT SETNAME monitor", "READONLY", "MONITOR");
    List<String> lines = call(successor, "CLIENT LIST").lines().toList();
    assertThat(lines)
        .filteredOn(line -> line.contains("name=local"))
        .singleElement()
        .asString()
        .contains("sub=2", "cmd=unsubscribe", "user=app");
    assertThat(lines)
        .filteredOn(line -> line.contains("name=monitor"))
        .singleElement()
        .asString()
        .contains("flags=O");
    assertThat(lines)
        .filteredOn(line -> line.contains("laddr=" + local.localAddress()))
        .as("no links between nodes")
        .hasSize(2);
    for (int i = 0; i < 2; i++) {
      assertThat(call(primary, "ACL LOG")).startsWith("*1 ").contains("$4 info", "$3 app");
    }
    assertThat(primary.node().access().log().newest(9)).isEmpty();
    call(primary, "ACL LOG RESET");
    assertThat(call(primary, "ACL LOG")).isEqualTo("*0");
    assertThat(call(primary, "CLIENT KILL USER app")).isEqualTo(":1");
    assertThat(local.closeReason()).isNotNull();
  }

  @Test
  void eachApplicationAndEachForwardedCommandCountsOnce() {
    Supplier<List<Long>> counts =
        () -> nodes.stream().map(node -> Applications.count(node.node().sessions())).toList();
    assertThat(counts.get()).as("each tester has one client").containsExactly(1L, 1L, 1L);
    TestSocket client = group.connect(replica).send("INCR n");
    new PlayedRelay(group, "proxy").open();
    group.connect(successor).write(TestClient.encode("AUTH", Greeting.USER, NodeReport.REQUEST));
    assertThat(counts.get()).containsExactly(2L, 1L, 2L);
    assertThat(client.call("INFO"))
        .contains("vigil_forwarded_commands:1 ", "vigil_forwarded_clients:1 ");
    assertThat(client.call("CONFIG RESETSTAT", "INFO")).contains("vigil_forwarded_commands:0 ");
  }

  @Test
  void aLocalReadIsNeverOlderThanADeliveredMessageOrTheClientsOwnWrite() {
    group.advanceMs(500);
    TestSocket reader = group.connect(replica);
    reader.call("READONLY");
    TestSocket port = group.connectToReadPort(replica);
    call(replica, "SUBSCRIBE a");
    group.hold(traffic -> traffic.to() == replica && !traffic.isRelayLink());
    call(primary, "INCR n");
    assertThat(reader.call("GET n") + port.call("GET n")).isEqualTo("$-1$-1");
    assertThat(port.call("INCR n", "GET n")).isEqualTo(":2 $1 2");
    call(primary, "PUBLISH a 1");
    assertThat(reader.call("GET n") + port.call("GET n")).isEqualTo("$1 2$1 2");
    group.resetLinks(replica);
    assertThat(reader.call("GET n")).as("without a primary, any copy will do").isEqualTo("$-1");
    assertThat(port.call("GET n")).isEmpty();
  }

  @Test
  void aRequestIsStreamedOnlyByANodeThatForwardsIt() {
    Arguments set = Arguments.of("SET", "k", "");
    Forwarding forwarding = WiredGroup.forwarding(replica);
    for (CommandTester node : List.of(primary, replica)) {
      for (TestSocket client : List.of(group.connect(node), group.connect(node).send("PING"))) {
        assertThat(WiredGroup.forwarding(node).stream(client.session(), set) != null)
            .isEqualTo(node == replica);
      }
    }
    TestSocket forwarded = group.connect(replica).send("XREAD BLOCK 0 STREAMS s $");
    forwarding.drain(List::of, 1_000, () -> {});
    assertThat(forwarding.stream(group.connect(replica).session(), set)).isNull();
    assertThat(forwarded.read()).isEmpty();
    assertThat(forwarded.closeReason()).contains("shuts down");
  }

  @Test
  void aClientWithoutALoginSendsOneCommandAtATime() {
    call(primary, "CONFIG SET requirepass pw");
    assertThat(group.connect(replica).send("AUTH pw").session().attachment().isForwarded())
        .as("the primary checks it")
        .isTrue();
    String large = "x".repeat(20_000);
    assertThat(call(replica, "GET k", "AUTH pw", "SET k " + large, "RESET", "INFO"))
        .matches("-NOAUTH.* \\+OK \\+OK \\+RESET -NOAUTH[^$]*");
  }
}
