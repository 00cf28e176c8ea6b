package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shards get their slots although commits outlast the read lease or the interval of polls. */
final class OverloadedShardsTest extends ShardFixture {
  @Test
  void theFirstGroupGivesSlotsAwayWithoutItsLease() {
    aNewShardGetsItsShare(300, 0, 0, 30_000);
  }

  @Tag("extended")
  @ParameterizedTest
  @CsvSource({"0,600,0,60000", "0,0,400,180000"})
  void aNewShardGetsItsShare(long firstFsyncMs, long newFsyncMs, long lagMs, long limitMs) {
    start(1);
    groups.primary(0).require("SET", "a", "1");
    SimClient writer = groups.primary(0).connect();
    groups.shard(0).forEach(node -> node.slowFsync(firstFsyncMs));
    groups.add().forEach(node -> node.slowFsync(newFsyncMs));
    groups.nodes().forEach(node -> node.slowCpu(lagMs));
    SimClient other = groups.shard(1).getFirst().connect();

    while (!hasShare(groups.primary(1))) {
      assertThat(scenario.nowMs()).as(groups::status).isLessThan(limitMs);
      // Only a commit with writes waits for the disk.
      writer.send("INCR", "b");
      other.send("INCR", "a");
      scenario.run(100);
    }
    assertThat(groups.storedKeys(1)).isOne();
  }

  private static boolean hasShare(SimMachine primary) {
    return primary != null && ShardedGroups.ledger(primary).owned().cardinality() == 8192;
  }
}
