package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FoundersTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # own history, voted, peer, may join
          ,  false, b/data=y,     true
          x, false, b/data=x,     true
          x, false, b/data=y,     false
          x, false, b,            false
          x, true,  b/data=y,     true
          x, false, b/new/data=y, true
          """)
  void aNodeWithDataJoinsOnlyTheirDescendants(
      String history, boolean voted, String other, boolean expected) {
    Peer peer = Nodes.one(other);
    var own = history == null ? null : new Heartbeat.Data(0, List.of(history));
    assertThat(Founding.mayJoin(own, voted, peer.status(), peer.heartbeat())).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # this node, the others, situation, verdict
          a/new,        b/new c/new,            ,          READY
          b/new,        a/new c/new,            ,          LEFT_TO_ANOTHER_NODE
          b/new/data=x, a/new/priority=1,       ,          READY
          a/new/data=x, b/new/data=x/offset=10, ,          LEFT_TO_ANOTHER_NODE
          a/new/data=x, b/new/data=y,           ,          UNRELATED_DATA
          a/new/data=x, b,                      unrelated, UNRELATED_TO_GROUP
          a/new,        b/new c/silent,         ,          SILENT_NODES
          a/new,        b/new c,                ,          GROUP_EXISTS
          a/new,        b/new,                  remembers, GROUP_EXISTS
          a/new,        b/new,                  sought,    SOUGHT
          a/new,        b/new,                  listening, LISTENING
          a/new,        b/new/list=other,       ,          LISTS_DIFFER
          a/new,        b/new/old,              ,          TOO_OLD
          a/new,        b/new/id=a,             ,          SAME_ID
          a/new,        b/new/unnamed,          ,          OTHERS_UNNAMED
          a,            b/group=other,          remembers, OTHER_GROUP
          a,            b/silent/error=NOAUTH,  remembers, LOCKED_OUT
          a/new,        b/new/replica,          ,          OUTSIDE_PRIMARY
          c/new,        a/new b/new/replica,    promoted,  READY
          """)
  void oneNodeFormsTheGroupAndOverwritesNoData(
      String node, String others, String situation, FoundingVerdict.Kind expected) {
    Peer own = Nodes.one(node);
    FoundingVerdict verdict =
        new Founders(
                Founders.Founder.of(own),
                own.status(),
                own.heartbeat().runId(),
                List.of(own.address()),
                1,
                "same",
                Nodes.all(others),
                peer -> !"unrelated".equals(situation),
                FoundingVerdict.Kind.READY.with(),
                "remembers".equals(situation),
                "sought".equals(situation) ? "d:1" : null,
                "listening".equals(situation),
                "promoted".equals(situation))
            .verdict();
    assertThat(verdict.kind()).isEqualTo(expected);
    verdict.details().forEach(detail -> assertThat(verdict.text()).contains(detail.toString()));
  }
}
