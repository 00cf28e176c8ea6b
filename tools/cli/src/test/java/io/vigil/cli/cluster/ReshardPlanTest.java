package io.vigil.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ReshardPlanTest {

  private static Map<String, Long> counts(List<ReshardPlan.Move> moves) {
    return moves.stream()
        .collect(Collectors.groupingBy(move -> move.source().id, Collectors.counting()));
  }

  @Test
  void nodesGiveInProportion() {
    List<Node> nodes = Nodes.withSlots(1000, 3000, 100).nodes;
    List<ReshardPlan.Move> moves = ReshardPlan.of(nodes, 41);
    assertThat(counts(moves)).isEqualTo(Map.of("a", 10L, "b", 30L, "c", 1L));
    assertThat(moves.getFirst()).isEqualTo(new ReshardPlan.Move(nodes.get(1), 1000));
  }

  @Test
  void theLargestGivesWhatRoundingLeaves() {
    List<Node> nodes = Nodes.withSlots(10, 10, 11).nodes;
    assertThat(counts(ReshardPlan.of(nodes, 10))).isEqualTo(Map.of("a", 3L, "b", 3L, "c", 4L));
    assertThat(ReshardPlan.of(nodes, -1)).isEmpty();
  }

  @Test
  void nobodyGivesMoreThanItHas() {
    assertThat(ReshardPlan.of(Nodes.withSlots(5, 0).nodes, 100)).hasSize(5);
  }
}
