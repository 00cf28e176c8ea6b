package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.TestNet.Member;
import org.junit.jupiter.api.Test;

/** A replica that never hears from its primary again after that has taken over another shard. */
final class StrayReplicaTest {
  private final TestNet net = new TestNet();

  @Test
  void isNotElectedWithTheOldShardsData() {
    net.form(4, 2, "cluster-allow-replica-migration", "no");
    Member mover = net.members.get(1);
    Member stray = net.members.get(5);
    net.cut(mover, stray);
    mover.cluster.map.releaseAll(mover.self());
    mover.follow(net.members.getFirst());
    net.passMs(3000);
    mover.cluster.roles.takeOver();
    net.passMs(6000);
    net.members.get(0).stop();
    net.members.get(4).stop();
    mover.stop();
    net.passMs(20_000);

    assertThat(stray.self().isReplica()).isTrue();
  }
}
