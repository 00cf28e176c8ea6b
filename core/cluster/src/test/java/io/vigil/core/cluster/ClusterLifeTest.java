package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.TestNet.Member;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Extensions;
import io.vigil.core.cluster.bus.BusMessage.Greeting;
import io.vigil.core.cluster.bus.BusMessage.Rumour;
import io.vigil.core.cluster.gossip.ForgottenNodes;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.node.MemoryDisk;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How nodes find each other, who is let in, and who is held for gone. */
final class ClusterLifeTest {
  private final TestNet net = new TestNet();

  private Member member(int index) {
    return net.members.get(index);
  }

  private static List<String> ids(Member member) {
    return member.cluster.map.nodes().stream().map(node -> node.id()).sorted().toList();
  }

  private static boolean is(Member member, Member other, NodeFlag flag) {
    return member.view(other).is(flag);
  }

  // ---- who is there

  @Test
  void whoMeetsOneMeetsAll() {
    for (int i = 0; i < 7; i++) {
      net.start();
    }
    for (int i = 1; i < 7; i++) {
      member(i - 1).meet(member(i));
    }
    net.passMs(5000);
    for (Member member : net.members) {
      assertThat(ids(member)).hasSize(7).isEqualTo(ids(member(0)));
      assertThat(member.self().address().host()).isEqualTo(member.host);
      for (Member other : net.members) {
        assertThat(is(member, other, NodeFlag.HANDSHAKE)).isFalse();
        assertThat(member.view(other).address().host()).isEqualTo(other.host);
      }
    }
  }

  @Test
  void aNodeShowsWhenOthersLastHeardItsPong() {
    net.form(3, 0);
    for (Member member : net.members) {
      ClusterNode self = member.self();
      assertThat(self.pongReceivedMs()).isNotEqualTo(ClusterNode.NEVER);
      assertThat(member.cluster.context.nowMs() - self.pongReceivedMs())
          .isLessThan(3 * TestNet.TIMEOUT_MS);
    }
  }

  @Test
  void meetingOneselfOrNobodyLeavesNothing() {
    Member alone = net.start();
    alone.meet(alone);
    alone.meet("10.0.0.99");
    net.passMs(100);
    assertThat(alone.cluster.map.count()).isGreaterThan(1);
    net.passMs(3000);
    assertThat(alone.cluster.map.nodes()).containsExactly(alone.self());
  }

  @Test
  void aNodeThatMovesIsFoundAgain() {
    net.form(3, 1);
    member(0).move("10.0.9.9");
    net.passMs(3000);
    for (Member member : net.members.subList(1, 4)) {
      assertThat(member.view(member(0)).address().host()).isEqualTo("10.0.9.9");
      assertThat(is(member, member(0), NodeFlag.FAILED)).isFalse();
    }
    assertThat(member(3).followed).isEqualTo("10.0.9.9:7000");
  }

  /** Others may tell a replica before its primary does. */
  @Test
  void aReplicaFollowsItsPrimaryWhereGossipSaysItIs() {
    net.form(3, 1);
    net.cut(member(0), member(3));
    net.passMs(2000);
    member(0).move("10.0.9.9");
    net.passMs(5000);
    assertThat(member(3).view(member(0)).address().host()).isEqualTo("10.0.9.9");
    assertThat(member(3).followed).isEqualTo("10.0.9.9:7000");
  }

  /** Another node has taken the address: it must not be held for the one that was there. */
  @Test
  void anotherNodeAtAnAddressIsNotLetIn() {
    net.form(3, 0);
    member(2).stop();
    Member stranger = net.start(member(2).host, new MemoryDisk());
    net.passMs(5000);
    assertThat(member(0).view(stranger)).isNull();
    assertThat(is(member(0), member(2), NodeFlag.NO_ADDRESS)).isTrue();
    assertThat(ids(member(0))).hasSize(3);
  }

  @Test
  void aNodeThatStartsAgainKnowsTheOthers() {
    net.form(3, 1);
    member(3).stop();
    Member again = net.start(member(3).host, member(3).disk);
    assertThat(ids(again)).isEqualTo(ids(member(0)));
    assertThat(again.followed).isEqualTo(member(0).host + ":7000");
    net.passMs(3000);
    assertThat(again.cluster.health.isOk()).isTrue();
    assertThat(is(member(0), again, NodeFlag.SUSPECTED)).isFalse();
  }

  @Test
  void whoIsForgottenByOneIsForgottenByAllForAMinute() {
    net.form(3, 0);
    Member gone = net.start();
    member(1).meet(gone);
    net.passMs(3000);
    assertThat(member(2).view(gone)).isNotNull();
    Cluster cluster = member(0).cluster;
    cluster
        .membership
        .forgotten()
        .add(gone.self().id(), cluster.context.nowMs() + ForgottenNodes.STAY_AWAY_MS);
    cluster.membership.forgotten().remove(member(0).view(gone));
    net.passMs(50_000);
    for (int i = 0; i < 3; i++) {
      assertThat(member(i).view(gone)).isNull();
    }
    net.passMs(15_000);
    member(1).meet(gone);
    net.passMs(3000);
    assertThat(member(0).view(gone)).isNotNull();
  }

  // ---- what must not be believed

  private static Rumour rumour(String id, String host) {
    return new Rumour(id, 0, 0, new NodeAddress(host, 1, 0, 2), NodeFlag.PRIMARY.bit());
  }

  @Test
  void whatCannotBeANodeIsNotIntroduced() {
    net.form(2, 0);
    String fit = "c".repeat(40);
    Greeting greeting =
        new Greeting(
            List.of(
                rumour("A".repeat(40), "10.0.0.8"),
                rumour("short", "10.0.0.8"),
                rumour("d".repeat(40), "1.1.1.1\nvars"),
                rumour(fit, "10.0.0.8")),
            Extensions.NONE);
    Cluster speaker = member(1).cluster;
    speaker.bus.send(
        speaker.bus.outbound(member(1).view(member(0))),
        speaker.membership.outbox().message(BusMessage.Type.PING, 0, greeting));
    net.passMs(50);
    assertThat(ids(member(0)))
        .containsExactlyInAnyOrder(member(0).self().id(), member(1).self().id(), fit);
  }

  @Test
  void nobodyElseSaysWhatThisNodeServes() {
    net.form(2, 1);
    Member replica = member(2);
    BusMessage.Claim claim = new BusMessage.Claim(replica.self().id(), 99, new java.util.BitSet());
    Cluster speaker = member(1).cluster;
    speaker.bus.send(
        speaker.bus.outbound(member(1).view(replica)),
        speaker.membership.outbox().message(BusMessage.Type.UPDATE, 0, claim));
    net.passMs(50);
    assertThat(replica.self().isReplica()).isTrue();
    assertThat(replica.self().configEpoch()).isZero();
  }

  @Test
  void aDelayedMessageDoesNotUndoAPromotion() {
    net.form(3, 4);
    Member winner = member(3);
    Member sibling = member(6);
    Cluster speaker = winner.cluster;
    BusMessage delayed =
        speaker
            .membership
            .outbox()
            .message(BusMessage.Type.PING, 0, new Greeting(List.of(), Extensions.NONE));
    member(0).stop();
    speaker.roles.takeOver();
    net.passMs(200);
    assertThat(sibling.followed).isEqualTo(winner.host + ":7000");

    sibling.cluster.claims.learnRole(sibling.view(winner), delayed.header());
    sibling.cluster.claims.leaveReplica();
    assertThat(sibling.view(winner).slotCount()).isEqualTo(winner.self().slotCount());
    assertThat(sibling.followed).isEqualTo(winner.host + ":7000");

    // This late, it means that the winner has restarted with an outdated nodes.conf.
    net.passMs(TestNet.TIMEOUT_MS);
    sibling.cluster.claims.learnRole(sibling.view(winner), delayed.header());
    assertThat(sibling.view(winner).isReplica()).isTrue();
  }

  // ---- who is gone

  @Test
  void oneNodeAloneSuspectsButDoesNotJudge() {
    net.form(5, 0);
    net.cut(member(0), member(4));
    net.passMs(5000);
    assertThat(is(member(0), member(4), NodeFlag.SUSPECTED)).isTrue();
    net.cut(member(1), member(4));
    net.passMs(5000);
    assertThat(is(member(1), member(4), NodeFlag.SUSPECTED)).isTrue();
    for (Member member : net.members) {
      assertThat(is(member, member(4), NodeFlag.FAILED)).isFalse();
      assertThat(member.cluster.health.isOk()).isTrue();
    }
    net.cut(member(2), member(4));
    net.passMs(3000);
    assertThat(is(member(3), member(4), NodeFlag.FAILED)).isTrue();
    assertThat(member(0).cluster.health.isOk()).isFalse();
    net.heal();
    net.passMs(5000);
    assertThat(is(member(3), member(4), NodeFlag.FAILED)).isFalse();
    assertThat(member(0).cluster.health.isOk()).isTrue();
  }

  @Test
  void aMinorityServesNobody() {
    net.form(5, 0, "cluster-require-full-coverage", "no");
    for (int i = 0; i < 2; i++) {
      for (int j = 2; j < 5; j++) {
        net.cut(member(i), member(j));
      }
    }
    net.passMs(5000);
    assertThat(IntStream.range(0, 5).mapToObj(i -> member(i).cluster.health.isOk()))
        .containsExactly(false, false, true, true, true);
    assertThat(is(member(0), member(4), NodeFlag.FAILED)).isFalse();
    assertThat(is(member(4), member(0), NodeFlag.FAILED)).isTrue();
  }

  /** It does not take commands yet, but its voice counts at once. */
  @Test
  void aNodeThatHasJustStartedKnowsWhatAMajorityIs() {
    net.form(5, 0, "cluster-node-timeout", "300");
    member(0).stop();
    Member again = net.start(member(0).host, member(0).disk, "cluster-node-timeout", "300");
    net.cut(again, member(4));
    net.cut(member(1), member(4));
    net.passMs(1900);
    assertThat(is(again, member(4), NodeFlag.SUSPECTED)).isTrue();
    assertThat(is(member(2), member(4), NodeFlag.FAILED)).isFalse();
  }
}
