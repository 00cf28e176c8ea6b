package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormationTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # peers that reply, dialed, situation, waited ms, verdict
          b:0/new c:0/new,   2, started,    0,    FORM
          b:0/new c:0/wiped, 2, live,       9000, GROUP_LOST
          b:0/new c:0/new,   2, remembered, 9000, GROUP_LOST
          b:0/new c:0/new,   2, objection,  9000, MANAGER_OBJECTS
          b:0/new c:0/new,   2, sought,     9000, SOUGHT
          b:0/new c:0/new,   2, in doubt,   9000, REPLICA_MAY_BE_AHEAD
          b:0/new/complete,  2, started,    9000, SILENT_PEERS
          b:0/new/complete,  2, promoted,   500,  FORM
          b:0/new,           2, promoted,   9000, SILENT_PEERS
          b:0/new,           2, live,       499,  SILENT_PEERS
          b:0/new,           2, live,       500,  FORM
          ,                  0, started,    1199, DISCOVERING
          ,                  0, started,    1200, FORM
          """)
  void noGroupFormsWhereOneMayExist(
      String replying, int dialed, String situation, long waitedMs, Formation.Verdict expected) {
    List<Status> peers = Nodes.all(replying);
    boolean live = situation.equals("live");
    var node =
        new Formation.Snapshot(
            Nodes.one("a:0/new/complete"),
            peers,
            dialed,
            peers.size() < dialed,
            live,
            situation.equals("promoted"),
            live,
            situation.equals("remembered"),
            situation.equals("objection") ? () -> "not yet" : null,
            situation.equals("sought"),
            situation.equals("in doubt"));
    assertThat(node.verdict(waitedMs)).isEqualTo(expected);
    if (expected == Formation.Verdict.MANAGER_OBJECTS) {
      assertThat(new Formation(null).describe(node, expected))
          .as("the objection as it was decided on, without asking the node again")
          .isEqualTo("not yet");
    }
  }
}
