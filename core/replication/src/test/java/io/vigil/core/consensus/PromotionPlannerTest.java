package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PromotionPlannerTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # site, nodes that reply, state, obstacle
          west, x:9 y:8,                 cut off,   NONE
          west, x:0/partial y:8,         cut off,   NONE
          west, x:9 y:8/withholds,       cut off,   PRIMARY_POSSIBLE
          west, x:9 y:8 a:9 b:9,         can elect, NOT_NEEDED
          west, x:9 a:9,                 cut off,   NO_MAJORITY
          west, x:0/wiped y:8 z:8,       cut off,   NOT_A_MEMBER
          west, x:9 y:8,                 apart,     NOT_A_MEMBER
          west, x:0/partial y:0/partial, cut off,   NO_DATA
          east, a:9 b:9,                 renewing,  NONE
          east, a:9 x:9 y:9,             renewing,  NO_MAJORITY
          west, x:9 y:9,                 renewing,  NO_MAJORITY
          """)
  void aSiteIsPromotedByItsOwnMajority(
      String site, String nodes, String state, PromotionPlanner.Obstacle expected) {
    List<Sites.Member> members =
        Stream.of("a", "b", "c", "x", "y", "z")
            .map(id -> new Sites.Member(Nodes.voter(id), Nodes.VIEW.contains(id) ? "east" : "west"))
            .toList();
    Sites sites = new Sites("east", "east", 0, members);
    boolean renewing = state.equals("renewing");
    var planner =
        new PromotionPlanner(
            Nodes.VIEW.withSites(sites),
            site,
            Nodes.all(nodes),
            renewing,
            renewing || state.equals("can elect"),
            state.equals("apart"));
    assertThat(planner.obstacle()).isEqualTo(expected);
    if (expected == PromotionPlanner.Obstacle.NONE) {
      assertThat(((RecoveryVerdict.Plan) planner.plan()).view().voters())
          .isEqualTo(sites.nodesOf(site));
    } else {
      assertThat(planner.plan()).isEqualTo(RecoveryVerdict.None.PROMOTION_REFUSED);
      assertThat(planner.error()).matches("(ERR|TRYAGAIN) .+");
    }
  }
}
