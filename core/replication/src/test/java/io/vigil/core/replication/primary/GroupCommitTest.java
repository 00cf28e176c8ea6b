package io.vigil.core.replication.primary;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class GroupCommitTest {
  private static final int MANY = 50;

  private final Replica first = new Replica(null, null);
  private final Replica second = new Replica(null, null);
  private final Replica spare = new Replica(null, null);
  private final List<Replica> all = List.of(first, second, spare);
  private final List<Replica> fed = new ArrayList<>();
  private final Queue<Runnable> checks = new ArrayDeque<>();
  private long unsentBytes;
  private final GroupCommit commit =
      new GroupCommit(
          (delayMs, action) -> {
            checks.add(action);
            return () -> checks.remove(action);
          },
          replica -> unsentBytes,
          fed::add,
          () -> fed.addAll(all));

  private void send(int waiting) {
    commit.send(List.of(first, second)::contains, waiting, all);
  }

  @Test
  void aLoneClientsWriteGoesToEveryReplica() {
    send(1);
    assertThat(fed).isEqualTo(all);
    assertThat(checks).isEmpty();
  }

  @Test
  void theSpareIsFedAtEveryFifthCheckWhileTheQuorumKeepsUp() {
    for (int i = 0; i < 5; i++) {
      send(MANY);
      assertThat(fed).contains(first, second).doesNotContain(spare);
      first.acknowledgedOffset++;
      second.acknowledgedOffset++;
      checks.remove().run();
    }
    assertThat(fed).contains(spare);
    assertThat(checks).isEmpty();
  }

  @Test
  void theSpareGetsAFullBatchAtOnce() {
    unsentBytes = GroupCommit.FULL_BATCH_BYTES;
    send(MANY);
    assertThat(fed).isEqualTo(all);
  }

  @Test
  void theSpareIsFedAtTheFirstCheckIfOneOfTheQuorumStalls() {
    send(MANY);
    first.acknowledgedOffset++;
    checks.remove().run();
    assertThat(fed).contains(spare);
  }
}
