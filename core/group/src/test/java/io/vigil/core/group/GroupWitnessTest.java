package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.View;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupWitnessTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # the view's witness, the node that asks, whether it is a second one
           , c/witness/id=new, false
          c, c/witness/id=new, false
          c, x/witness/id=c,   false
          c, b/witness,        true
          c, b,                false
          """)
  void aGroupHasOneWitness(String witness, String node, boolean expected) {
    List<View.Voter> members =
        Nodes.VIEW.voters().stream()
            .map(each -> new View.Voter(each.id(), each.name(), each.id().equals(witness)))
            .toList();
    View view = new View("group", 5, 1, members, "");
    assertThat(GroupWitness.isSecond(Nodes.one(node).status(), view)).isEqualTo(expected);
  }
}
