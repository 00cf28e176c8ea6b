package io.vigil.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class SlotMoverTest {
  private final FakeNodes nodes =
      new FakeNodes()
          .answer("a CLUSTER GETKEYSINSLOT", "*1\r\n$1\r\nk\r\n", "*0\r\n")
          .answer("a CLUSTER COUNTKEYSINSLOT", ":0\r\n");

  private void move(Cluster cluster, Node source, Node target) throws IOException {
    new SlotMover(
            new ClusterOptions(), nodes.links, nodes.report, new SlotOwner(nodes.links), false)
        .move(cluster, source, target, 5, false);
  }

  @Test
  void aSlotStaysWhereKeysOfItAre() throws IOException {
    nodes.answer("a CLUSTER COUNTKEYSINSLOT", ":2\r\n");
    Cluster cluster = nodes.cluster(2);
    assertThatThrownBy(() -> move(cluster, cluster.nodes.get(0), cluster.nodes.get(1)))
        .isInstanceOf(Refusal.class)
        .hasMessage("2 keys of slot 5 are left");
    assertThat(nodes.commands("b")).containsExactly("b CLUSTER SETSLOT 5 importing a");
  }

  @Test
  void theSourceIsToldWhereTheTargetTakesItselfToBe() throws IOException {
    Cluster cluster = nodes.cluster(2);
    Node target = cluster.nodes.get(1);
    target.told = NodeAddress.parse("10.0.0.2:7001@17001");
    move(cluster, cluster.nodes.get(0), target);
    target.told = NodeAddress.parse(":7001@17001");
    nodes.answer("a CLUSTER GETKEYSINSLOT", "*1\r\n$1\r\nk\r\n", "*0\r\n");
    move(cluster, cluster.nodes.get(0), target);
    assertThat(nodes.commands("a MIGRATE"))
        .containsExactly(
            "a MIGRATE 10.0.0.2 7001  0 60000 KEYS k", "a MIGRATE b 7000  0 60000 KEYS k");
  }

  @Test
  void bothEndsAreToldBeforeTheOthers() throws IOException {
    nodes.answer("c CLUSTER GETKEYSINSLOT", "*0\r\n").answer("c CLUSTER COUNTKEYSINSLOT", ":0\r\n");
    Cluster cluster = nodes.cluster(3);
    move(cluster, cluster.nodes.get(2), cluster.nodes.get(1));
    assertThat(nodes.commands("").stream().filter(command -> command.contains(" node ")))
        .containsExactly(
            "b CLUSTER SETSLOT 5 node b",
            "c CLUSTER SETSLOT 5 node b",
            "a CLUSTER SETSLOT 5 node b");
  }
}
