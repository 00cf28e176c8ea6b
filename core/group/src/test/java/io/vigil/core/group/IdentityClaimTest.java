package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdentityClaimTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # who calls a, who still replies, verdict
          b,                        b, GENUINE
          d,                        b, GENUINE
          b/run=2,                  ,  GENUINE
          b/run=2,                  b, TAKEN
          d/id=b,                   b, TAKEN
          b/run=2/id=d,             b, TAKEN
          d/id=a,                   ,  TAKEN
          b/run=2/offset=8,         ,  ROLLED_BACK
          b/run=2/offset=8/amnesic, ,  GENUINE
          b/copy,                   ,  COPY
          b/name=other,             b, GENUINE
          d/name=other,             b, OTHER_NAME
          """)
  void anIdentityBelongsToOneProcess(
      String caller, String replying, IdentityClaim.Verdict expected) {
    Peer peer = Nodes.one(caller);
    Status before = Nodes.one("b").status();
    var claim =
        new IdentityClaim(
            peer.status(),
            peer.heartbeat().runId(),
            Long.MAX_VALUE,
            new IdentityClaim.Judge("a", "same", false, Nodes.address("a"), Nodes.address("a")),
            Nodes.VIEW,
            Map.of(Nodes.address("b"), new IdentityClaim.Seen(before, "b", before.position())),
            Nodes.all(replying).stream().map(Peer::contact).toList());
    assertThat(claim.verdict()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # vigil-group, displaced
          a b c, false
          C d e, false
          d e f, true
          """)
  void filesWhoseVotersAreAllUnlistedMayBeACopy(String list, boolean displaced) {
    List<Address> listed = Nodes.all(list).stream().map(Peer::address).toList();
    assertThat(Provenance.isDisplaced(Nodes.VIEW, listed)).isEqualTo(displaced);
    assertThat(Provenance.isDisplaced(View.NONE, listed)).isFalse();
  }
}
