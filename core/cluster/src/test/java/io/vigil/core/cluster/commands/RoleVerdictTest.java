package io.vigil.core.cluster.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.cluster.topology.TestMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleVerdictTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # self, target, hasKeys, expected
          a,     a, false, SELF
          a,     b, false, TARGET_IS_REPLICA
          p,     q, false, NOT_EMPTY
          empty, q, true,  NOT_EMPTY
          empty, q, false, ALLOWED
          a,     q, true,  ALLOWED
          """)
  void onlyAnEmptyPrimaryBecomesAReplica(
      String self, String target, boolean hasKeys, RoleVerdict expected) {
    var cluster = new TestMap(self);
    assertThat(RoleVerdict.ofReplicate(cluster.node(self), cluster.node(target), hasKeys))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # self, failed, option, synced, expected
          p, ,    ,         true,  NOT_A_REPLICA
          a, ,    ,         false, ALLOWED
          a, p,   ,         true,  PRIMARY_DOWN
          a, p,   FORCE,    true,  ALLOWED
          a, p,   FORCE,    false, NEVER_SYNCED
          a, b,   FORCE,    false, NEVER_SYNCED
          a, p b, FORCE,    false, ALLOWED
          a, ,    TAKEOVER, false, ALLOWED
          """)
  void onlyTakeoverDiscardsALiveCopy(
      String self, String failed, String option, boolean synced, RoleVerdict expected) {
    ClusterNode node = new TestMap(self).with(NodeFlag.FAILED, failed).node(self);
    node.linkState(ClusterNode.LinkState.NONE);
    assertThat(RoleVerdict.ofFailover(node, option != null, "TAKEOVER".equals(option), synced))
        .isEqualTo(expected);
  }
}
