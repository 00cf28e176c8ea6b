package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.bus.BusCodec;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.cluster.topology.NodeFlag;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who can join a cluster that has a password. */
class ClusterAdmissionTest {
  private final Scenario scenario = new Scenario(1);
  private final SimMachine member =
      node("10.0.0.1", "requirepass secret\nuser app on >app-1 +@all -@dangerous");

  private SimMachine node(String address, String config) {
    SimMachine node =
        scenario.server(
            address, "cluster-enabled yes", "user test on >" + address + " +@all", config);
    scenario.run(200);
    return node;
  }

  private boolean becomesMember(SimMachine node) {
    scenario.run(3_000);
    SimClient application = member.connect();
    assertThat(application.call("AUTH", "app", "app-1")).isEqualTo("OK");
    return application.call("CLUSTER", "NODES").contains(call(node, "CLUSTER", "MYID"));
  }

  /** Runs a command as an operator whose password only this node has. */
  private static String call(SimMachine node, String... command) {
    try (SimClient client = node.connect()) {
      assertThat(client.call("AUTH", "test", node.address())).isEqualTo("OK");
      return client.call(command);
    }
  }

  /** The MEET of Redis or Valkey, from the clients' machine, in the name of {@code node}. */
  private void meetWithoutProof(SimMachine node) {
    NodeAddress address = new NodeAddress(node.address(), 6379, 0, 16379);
    BusMessage.Header header =
        new BusMessage.Header(
            call(node, "CLUSTER", "MYID"),
            0,
            0,
            0,
            new BitSet(),
            null,
            address,
            NodeFlag.PRIMARY.bit(),
            false,
            0);
    BusMessage.Greeting body = new BusMessage.Greeting(List.of(), BusMessage.Extensions.NONE);
    byte[] meet = BusCodec.encode(new BusMessage(BusMessage.Type.MEET, header, body));
    new RawClient(scenario, member, 16379).write(new String(meet, StandardCharsets.ISO_8859_1));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "requirepass secret",
        "user default on >other >secret +@all",
        "user default off\nuser admin on >secret +@all"
      })
  void aNodeWithThePasswordJoins(String config) {
    SimMachine node = node("10.0.0.2", config);
    call(node, "CLUSTER", "MEET", member.address(), "6379");

    assertThat(becomesMember(node)).isTrue();
    assertThat(member.log()).noneMatch(line -> line.contains("Refused"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "requirepass other"})
  void anyOtherJoinsOnlyWhenAMemberNamesIt(String config) {
    SimMachine node = node("10.0.0.2", config);
    call(node, "CLUSTER", "MEET", member.address(), "6379");
    scenario.run(40_000);

    assertThat(becomesMember(node)).isFalse();
    assertThat(call(node, "ACL", "LOG")).isEqualTo("[]");
    assertThat(member.log())
        .filteredOn(line -> line.contains("Refused the CLUSTER MEET of 10.0.0.2:6379"))
        .hasSize(1);

    call(member, "CLUSTER", "MEET", node.address(), "6379", "16379");
    assertThat(becomesMember(node)).isTrue();
  }

  @Test
  void anApplicationsPasswordIsNotEnough() {
    SimMachine node = node("10.0.0.2", "requirepass app-1");
    call(node, "CLUSTER", "MEET", member.address(), "6379");
    meetWithoutProof(node);

    assertThat(becomesMember(node)).isFalse();
  }

  @Test
  void aNodeWithoutProofWaitsForALoginFromItsMachine() {
    SimMachine open = node("10.0.0.2", "");
    SimMachine closed = node("10.0.0.3", "requirepass unchecked");
    meetWithoutProof(open);
    meetWithoutProof(closed);
    assertThat(becomesMember(closed)).isFalse();

    assertThat(member.connect().call("AUTH", "secret")).isEqualTo("OK");

    assertThat(becomesMember(closed)).isTrue();
    assertThat(becomesMember(open)).isFalse();
    assertThat(call(closed, "ACL", "LOG")).as("an untrusted host gets no AUTH").isEqualTo("[]");
  }
}
