package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.View;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProvenanceTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # group and state of the peer, leads, fork
          group=xxab,            true,  SAME_LINE
          group=xxab/list=other, true,  OTHER_LINE
          group=xxab/name=other, true,  OTHER_LINE
          group=xxab,            false, NONE
          group=abcd,            true,  NONE
          group=wxyz,            true,  NONE
          silent,                true,  NONE
          """)
  void onlyThePrimaryOfAForkIsFollowed(String state, boolean leads, Provenance.Fork expected) {
    View view = new View("abcd", 5, 1, Nodes.VIEW.voters(), "");
    Peer peer = Nodes.one("b/" + state + (leads ? "/leads" : ""));
    assertThat(Provenance.fork(view, peer, "same", "same")).isEqualTo(expected);
  }
}
