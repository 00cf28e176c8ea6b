package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.View;
import io.vigil.core.group.GroupWitness.Conflict;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupWitnessTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # the view's witness, the node that asks, the voters, conflict
           , c/witness/id=new, a b,
           , c/witness/id=new, a b/old,   OLDER_VOTER
           , c/witness/id=new, a b c/old,
           , b/old,            a c,
          c, b/old,            a c/witness, OLDER_NODE
          c, c/witness/id=new, a b,
          c, x/witness/id=c,   a b,
          c, b/witness,        a c/witness, SECOND_WITNESS
          c, c,                a b,
          """)
  void aGroupHasOneWitnessAndNoOlderNodeBesideIt(
      String witness, String node, String voters, Conflict expected) {
    List<View.Voter> members =
        Nodes.VIEW.voters().stream()
            .map(each -> new View.Voter(each.id(), each.name(), each.id().equals(witness)))
            .toList();
    View view = new View("group", 5, 1, members, "");
    var statuses = Nodes.all(voters).stream().map(Peer::status).toList();
    assertThat(Conflict.of(Nodes.one(node).status(), view, statuses).orElse(null))
        .isEqualTo(expected);
  }
}
