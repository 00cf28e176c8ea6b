package io.vigil.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.discovery.NodeLine;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class ClusterRepairTest {
  private static final int SLOT = 5;

  private final FakeNodes nodes =
      new FakeNodes()
          .answer("a CLUSTER COUNTKEYSINSLOT", ":2\r\n")
          .answer("b CLUSTER COUNTKEYSINSLOT", ":1\r\n")
          .answer("c CLUSTER COUNTKEYSINSLOT", ":0\r\n")
          .answer("b CLUSTER GETKEYSINSLOT", "*1\r\n$1\r\nk\r\n", "*0\r\n")
          .answer("a EXEC", "*3\r\n+OK\r\n+OK\r\n+OK\r\n");

  private ClusterRepair repair() {
    ClusterOptions options = new ClusterOptions();
    SlotOwner slotOwner = new SlotOwner(nodes.links);
    return new ClusterRepair(
        options,
        nodes.report,
        new Questions(InputStream.nullInputStream(), nodes.report),
        new SlotMover(options, nodes.links, nodes.report, slotOwner, true),
        slotOwner);
  }

  @Test
  void theOthersGiveUpASlotBeforeItsOwnerTakesIt() throws IOException {
    Cluster cluster = nodes.cluster(3);
    assertThat(repair().owners(cluster, SLOT, cluster.nodes.subList(0, 2))).isTrue();
    assertThat(nodes.commands("a MULTI", "b CLUSTER DEL", "b CLUSTER SET", "b MIGRATE"))
        .containsExactly(
            "b CLUSTER DELSLOTS 5",
            "b CLUSTER SETSLOT 5 node a",
            "b CLUSTER SETSLOT 5 importing a",
            "a MULTI",
            "b MIGRATE a 7000  0 60000 KEYS k",
            "b CLUSTER SETSLOT 5 STABLE");
  }

  @Test
  void soTheyDoWithAnOpenSlot() throws IOException {
    Cluster cluster = nodes.cluster(3);
    Node second = cluster.nodes.get(1);
    second.slots.set(SLOT);
    second.migrating.add(new NodeLine.OpenSlot(SLOT, true, "c"));
    assertThat(repair().openSlot(cluster, SLOT)).isTrue();
    assertThat(nodes.commands("a MULTI", "b CLUSTER DEL", "b CLUSTER SET", "b MIGRATE"))
        .containsExactly(
            "b CLUSTER DELSLOTS 5",
            "b CLUSTER SETSLOT 5 node a",
            "b CLUSTER SETSLOT 5 importing a",
            "a MULTI",
            "b MIGRATE a 7000  0 60000 KEYS k",
            "b CLUSTER SETSLOT 5 STABLE",
            "b CLUSTER SETSLOT 5 node a");
  }
}
