package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Invariant;
import io.vigil.core.consensus.View;
import io.vigil.core.replication.replica.ReplicaSide;
import io.vigil.core.replication.replica.ReplicaSide.Hold;
import io.vigil.core.replication.replica.ReplicaSide.LinkState;
import io.vigil.core.role.Cause;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeRoleTest {
  private final CommandTester tester = new CommandTester("replicaof 10.0.0.1 7000\n");
  private final ReplicaSide link = tester.node().replica();

  private void fence() {
    tester.connect().send("REPLCONF", "FENCE", "1", "LEADER", "a".repeat(40));
    tester.world().runTurns();
    assertThat(link.isSuspended()).isTrue();
  }

  @Test
  void switchingToStrongModeLeavesAFenceInPlace() {
    fence();
    tester.configure("vigil-consistency", "strong");
    tester.world().advanceMs(2_000);
    assertThat(link.isSuspended()).isTrue();
  }

  @Test
  void eachOwnerLiftsOnlyItsOwnHold() {
    fence();
    link.hold(Hold.CLUSTER_FENCE, true);
    tester.run("REPLCONF", "UNFENCE", "1");
    assertThat(link.isSuspended()).isTrue();
    link.hold(Hold.CLUSTER_FENCE, false);
    assertThat(link.state()).isEqualTo(LinkState.CONNECTING);
  }

  @Test
  void aPromotionLiftsTheFenceAndRaisesTheEpoch() {
    fence();
    tester.run("REPLICAOF", "NO", "ONE");
    assertThat(link.state()).isEqualTo(LinkState.NONE);
    assertThat(tester.text("INFO", "replication"))
        .contains("role:master", "vigil_epoch:1\r", "vigil_fence_epoch:0\r", "vigil_writes:ok");
  }

  @Test
  void aReplicaThatOverheardAStrongGroupCanBePromoted() {
    String id = "b".repeat(40);
    View view = new View(id, 5, 1, List.of(new View.Voter(id, "10.0.0.9:7000")), "");
    tester.node().replication().consensus().received(view.encode());
    assertThat(tester.text("INFO", "replication")).contains("vigil_epoch:5\r");
    assertThat(tester.text("REPLICAOF", "NO", "ONE")).isEqualTo("+OK\r\n");
    assertThat(tester.text("SET", "a", "1")).isEqualTo("+OK\r\n");
  }

  @Test
  void aCauseCannotLeadToAnotherRole() {
    assertThatThrownBy(() -> tester.node().role().lead(Cause.DEPOSED, 0))
        .isInstanceOf(Invariant.class);
  }

  @Test
  void aLinkThatIsAttachedBehindTheRolesBackStopsTheNode() {
    tester.run("REPLICAOF", "NO", "ONE");
    assertThatThrownBy(link::attach).isInstanceOf(Invariant.class);
  }

  @Test
  void aManagerHasTheSamePrimaryDialedAgain() {
    tester.world().runTurns();
    int dials = tester.world().outgoing().size();
    tester.node().role().follow(Cause.MANAGER_REPLICAOF, tester.node().role().primary());
    tester.world().runTurns();
    assertThat(tester.world().outgoing()).hasSize(dials + 1);
  }
}
