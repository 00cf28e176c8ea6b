package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;

/**
 * The node that leads a shard, or led it last. A lone group has all slots.
 *
 * @param sample null unless it answers and serves as a primary
 * @param members the latest samples of all nodes that answer, in any shard
 * @param epoch in a cluster; with {@code vigil-shards}, -1 minus the spread database
 * @param open slots that are migrating or importing, key by key
 * @param required false for a cluster node or a shard that has no part in any slot
 */
public record Primary(
    Address address,
    Sample sample,
    List<Sample> members,
    long epoch,
    BitSet slots,
    BitSet open,
    boolean required) {
  /** True with {@code vigil-shards}, where each node routes commands to the right shard. */
  public boolean routes() {
    return epoch < 0;
  }

  /** Whether keys of that database and slot belong to it. It must have a sample. */
  public boolean holds(int database, int slot) {
    return routes() && database != -1 - epoch
        ? sample.info().is("vigil_shard_is_first", "1")
        : slots.get(slot);
  }

  /** True if every node that runs its writes answers and passes the test. It must have a sample. */
  public boolean allNodes(Predicate<Sample> test) {
    long known = Math.max(sample.info().number("vigil_voters"), sample.siteMembers().size());
    return members.size() >= Math.max(known, sample.replicas().size() + 1)
        && members.stream().allMatch(test);
  }
}
