package io.vigil.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.admin.discovery.NodeLine;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ChecksTest {
  private static final String FIRST =
      """
      aaaa 10.0.0.1:7000@17000,name myself,master - 0 0 3 connected 0-5460 7000 [12->-bbbb] [9-<-cccc]
      bbbb 10.0.0.2:7000@17000 master - 0 1700000000000 2 connected 5461-6999 7001-16383
      cccc 10.0.0.3:7000@17000 slave aaaa 0 1700000000000 3 disconnected
      """;

  private static Node firstNode() throws IOException {
    Node node = new Node(NodeAddress.parse("first:7000"));
    node.describe(NodeLine.parse(FIRST).getFirst());
    return node;
  }

  @Test
  void viewsAreEqualWhereOwnersAre() throws IOException {
    String second =
        """
        bbbb 10.0.0.2:7000@17000 myself,master - 0 0 2 connected 7001-16383 5461-6999
        aaaa 10.0.0.1:7000@17000 master - 0 0 3 connected 7000 0-5460
        """;
    String view = Checks.view(NodeLine.parse(FIRST));
    assertThat(view).isEqualTo(Checks.view(NodeLine.parse(second)));
    assertThat(view).isNotEqualTo(Checks.view(NodeLine.parse(second.replace("5460", "5459"))));
    assertThat(Checks.view(NodeLine.parse("a h:1@2 myself,master - 0 0 0 connected\n"))).isNull();
  }

  @Test
  void aNodeIsDescribedAsItDescribesItself() throws IOException {
    Node node = firstNode();
    node.replicas = 1;
    assertThat(node.describe("  "))
        .isEqualTo(
            "  M: aaaa first:7000\n"
                + "     slots:[0-5460],[7000] (5462 slots) master\n"
                + "     1 additional replica(s)");
    assertThat(node.told.hasUnusualBusPort()).isFalse();
  }

  @Test
  void slotsOnTheirWayAreToldBothWays() throws IOException {
    Cluster cluster = new Cluster();
    cluster.nodes.add(firstNode());
    assertThat(Checks.openSlotWarnings(cluster))
        .containsExactly(
            "[WARNING] Node first:7000 has slots in migrating state 12.",
            "[WARNING] Node first:7000 has slots in importing state 9.");
    assertThat(Checks.openSlots(cluster)).containsExactly(9, 12);
  }

  @Test
  void brokenLinksAreSeen() throws IOException {
    assertThat(NodeLine.parse(FIRST).stream().map(NodeLine::isOutOfReach))
        .containsExactly(false, false, true);
  }

  @Test
  void whatIsNoListOfNodesIsRefused() {
    assertThatThrownBy(() -> NodeLine.parse("a b c\n")).hasMessage("invalid CLUSTER NODES reply");
  }
}
