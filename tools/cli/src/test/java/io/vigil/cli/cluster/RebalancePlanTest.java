package io.vigil.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RebalancePlanTest {

  private static String text(RebalancePlan plan) {
    return plan.transfers().stream()
        .map(each -> each.source().id + ">" + each.target().id + " " + each.slots())
        .collect(Collectors.joining(", "));
  }

  @Test
  void anEmptyNodeIsFilledByAll() {
    List<Node> nodes = Nodes.withSlots(5461, 5461, 5462, 0).nodes;
    RebalancePlan plan = RebalancePlan.of(nodes, Map.of(), 2);
    assertThat(text(plan)).isEqualTo("c>d 1366, b>d 1365, a>d 1365");
    assertThat(plan.totalWeight()).isEqualTo(4);
  }

  @Test
  void aNodeWithoutWeightIsEmptied() {
    List<Node> nodes = Nodes.withSlots(5461, 5461, 5462).nodes;
    RebalancePlan plan = RebalancePlan.of(nodes, Map.of(nodes.get(0), 0f), 2);
    assertThat(text(plan)).isEqualTo("a>b 2731, a>c 2730");
  }

  @Test
  void smallDifferencesAreTolerated() {
    List<Node> nodes = Nodes.withSlots(8242, 8142).nodes;
    assertThat(RebalancePlan.of(nodes, Map.of(), 2).isNeeded()).isFalse();
    assertThat(text(RebalancePlan.of(nodes, Map.of(), 0.5f))).isEqualTo("a>b 50");
  }

  @Test
  void nodesWithoutAnyWeightKeepWhatTheyHave() {
    List<Node> nodes = Nodes.withSlots(8192, 8192).nodes;
    Map<Node, Float> none = Map.of(nodes.get(0), 0f, nodes.get(1), 0f);
    assertThat(RebalancePlan.of(nodes, none, 2).transfers()).isEmpty();
  }
}
