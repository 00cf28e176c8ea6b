package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.core.cluster.TestNet.Member;
import io.vigil.core.cluster.topology.ClusterNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Links, disks and processes fail by chance; in the end all agree, and no epoch was won twice. */
@Tag("extended")
final class ChaosTest {
  private final TestNet net = new TestNet();

  /** Who claims slots under an epoch, as all have seen it so far. */
  private final Map<Long, String> winners = new TreeMap<>();

  private Rng rng;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void allAgreeInTheEnd(long seed) {
    rng = new Rng(seed);
    net.form(3, 4);
    for (int round = 0; round < 60; round++) {
      disturb();
      for (int step = 0; step < 5; step++) {
        net.passMs(rng.nextInt(300));
        noteWinners();
      }
    }
    net.heal();
    net.members.forEach(member -> member.disk.failWrites(null));
    net.passMs(40_000);
    assertAgreement();
  }

  private void disturb() {
    List<Member> running = running();
    Member one = running.get(rng.nextInt(running.size()));
    Member other = running.get(rng.nextInt(running.size()));
    switch (rng.nextInt(7)) {
      case 0, 1 -> net.heal();
      case 2 -> net.cut(one, other);
      case 3 -> net.isolate(one);
      case 4 -> one.disk.failWrites(rng.nextInt(2) == 0 ? new IOException("full") : null);
      case 5 -> {
        if (one.self().isReplica() && one.self().primary() != null) {
          one.cluster.failover.beginHandover(rng.nextInt(2) == 0);
        }
      }
      default -> {
        one.stop();
        net.start(one.host, one.disk);
      }
    }
  }

  private List<Member> running() {
    List<Member> running = new ArrayList<>(net.members);
    running.removeIf(member -> member.stopped);
    return running;
  }

  private void noteWinners() {
    for (Member member : running()) {
      ClusterNode self = member.self();
      if (self.isPrimary() && self.slotCount() > 0) {
        assertThat(winners.merge(self.configEpoch(), self.id(), (before, now) -> before))
            .as("epoch " + self.configEpoch())
            .isEqualTo(self.id());
      }
    }
  }

  private void assertAgreement() {
    List<Member> running = running();
    Member first = running.getFirst();
    for (Member member : running) {
      assertThat(member.cluster.health.isOk()).as(member.host).isTrue();
      for (int slot = 0; slot < 16384; slot += 100) {
        assertThat(member.cluster.map.owner(slot).id())
            .isEqualTo(first.cluster.map.owner(slot).id());
      }
      ClusterNode self = member.self();
      assertThat(self.isPrimary()).isEqualTo(member.followed == null);
      if (self.isReplica()) {
        assertThat(member.followed).isEqualTo(self.primary().address().host() + ":7000");
        assertThat(self.primary().slotCount()).isPositive();
      }
    }
  }
}
