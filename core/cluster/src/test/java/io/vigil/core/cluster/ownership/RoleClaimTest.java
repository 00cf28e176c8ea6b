package io.vigil.core.cluster.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleClaimTest {
  private final ClusterMap map = new ClusterMap();

  // The sender is known as a primary in epoch 3, and this node, r, as its replica.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # whom it follows, epoch, just promoted, claim
          ,  3, false, PRIMARY
          x, 4, true,  REPLICA
          x, 2, true,  OUTDATED
          x, 2, false, REPLICA
          r, 2, false, OUTDATED
          r, 3, false, REPLICA
          r, 4, false, FORGOTTEN_PROMOTION
          """)
  void onlyCurrentNewsDemotesAPrimary(
      String follows, long epoch, boolean recent, RoleClaim expected) {
    ClusterNode sender = node("p");
    map.myself(node("r"));
    map.follow(map.myself(), sender);
    map.assign(0, sender);
    sender.configEpoch(3);
    sender.promotedMs(recent ? 1 : 0);
    String named = follows == null ? null : follows.repeat(40);
    var header = new Header(sender.id(), epoch, epoch, 0, sender.slots(), named, null, 0, false, 0);
    assertThat(RoleClaim.of(map, sender, header, 0)).isEqualTo(expected);
  }

  private ClusterNode node(String id) {
    var node = new ClusterNode(id.repeat(40), NodeFlag.PRIMARY.bit(), 0);
    map.add(node);
    return node;
  }
}
