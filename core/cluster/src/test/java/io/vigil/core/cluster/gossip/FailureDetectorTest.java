package io.vigil.core.cluster.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.cluster.topology.TestMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureDetectorTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # self, suspected, reporters, cutOff, expected
          q, ,  r,       false, NO_SUSPECT
          q, p, r,       true,  CUT_OFF
          q, p, r,       false, FAILED
          q, p, a empty, false, NO_QUORUM
          a, p, r,       false, NO_QUORUM
          a, p, q r,     false, FAILED
          """)
  void onlyPrimariesWithSlotsDeclareAFailure(
      String self,
      String suspected,
      String reporters,
      boolean cutOff,
      FailureDetector.Verdict expected) {
    var cluster = new TestMap(self).with(NodeFlag.SUSPECTED, suspected);
    var votes =
        new FailureDetector.Votes(cluster.node(self), 3, 2, node -> cluster.nodes(reporters));
    assertThat(votes.on(cluster.node("p"), cutOff)).isEqualTo(expected);
  }
}
