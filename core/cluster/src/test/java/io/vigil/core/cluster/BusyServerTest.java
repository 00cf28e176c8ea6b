package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.TestNet.Member;
import io.vigil.core.cluster.topology.NodeFlag;
import org.junit.jupiter.api.Test;

/** The cluster waits for scripts, for keys on their way and for pauses. */
class BusyServerTest {
  private final TestNet net = new TestNet();

  @Test
  void aPrimaryHandsOverOnceItsScriptHasEnded() {
    net.form(3, 1);
    Member primary = net.members.get(0);
    Member replica = net.members.get(3);
    primary.occupied = true;
    replica.cluster.failover.beginHandover(false);
    net.passMs(500);
    assertThat(primary.writesPaused).isFalse();
    assertThat(replica.self().isReplica()).isTrue();
    primary.occupied = false;
    net.passMs(1000);
    assertThat(replica.self().isPrimary()).isTrue();
    assertThat(primary.followed).startsWith(replica.host);
  }

  @Test
  void aPrimaryHandsOverOnceItsKeysHaveArrived() {
    net.form(3, 1);
    Member primary = net.members.get(0);
    Member replica = net.members.get(3);
    primary.movingKeys = true;
    replica.cluster.failover.beginHandover(false);
    net.passMs(500);
    assertThat(primary.writesPaused).isFalse();
    primary.movingKeys = false;
    net.passMs(1000);
    assertThat(replica.self().isPrimary()).isTrue();
  }

  @Test
  void aReplicaThatIsPastTheOffsetItWasToldTakesOver() {
    net.form(3, 1);
    Member replica = net.members.get(3);
    net.members.get(0).offset = 100;
    replica.offset = 107;
    replica.cluster.failover.beginHandover(false);
    net.passMs(1000);
    assertThat(replica.self().isPrimary()).isTrue();
  }

  @Test
  void theStateOfTheClusterStandsStillDuringAScript() {
    net.form(3, 0);
    Member busy = net.members.get(0);
    busy.occupied = true;
    net.members.get(2).stop();
    net.passMs(3 * TestNet.TIMEOUT_MS);
    assertThat(busy.view(net.members.get(2)).is(NodeFlag.FAILED)).isTrue();
    assertThat(busy.cluster.health.isOk()).isTrue();
    busy.occupied = false;
    net.passMs(200);
    assertThat(busy.cluster.health.isOk()).isFalse();
  }

  @Test
  void keysOfLostSlotsGoOnceWritesMayAndOutliveARestart() {
    net.form(2, 0);
    Member loser = net.members.get(0);
    Member winner = net.members.get(1);
    loser.keys.put(7, 250);
    loser.writesPaused = true;
    winner.assign(7, 7);
    winner.cluster.context.bumpEpoch();
    net.passMs(2 * TestNet.TIMEOUT_MS);
    assertThat(loser.view(winner).slots().get(7)).isTrue();
    assertThat(loser.keys.get(7)).isEqualTo(250);

    loser.stop();
    Member again = net.start(loser.host, loser.disk);
    again.keys.put(7, 250);
    assertThat(again.cluster.map.importingFrom(7)).isNull();
    net.passMs(100);
    assertThat(again.keys.get(7)).isZero();
  }
}
