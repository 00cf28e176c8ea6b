package io.vigil.core.router;

import io.vigil.core.base.Address;
import java.util.List;

/**
 * One group in the {@link ShardMap}.
 *
 * @param id the hash of its group id, as in its nodes' reports
 * @param leaving true while it is being drained
 * @param located false from when the first group has moved, or been copied, until this shard calls
 *     it; its addresses may be those of the original, and are not dialed
 */
public record Shard(String id, List<Address> nodes, boolean leaving, boolean located) {
  public Shard(String id, List<Address> nodes, boolean leaving) {
    this(id, nodes, leaving, true);
  }

  /** True if it has none of these nodes. */
  public boolean lacksAll(List<Address> others) {
    return others.stream().noneMatch(nodes::contains);
  }

  /** True if it has exactly these nodes, in any order. */
  public boolean consistsOf(List<Address> others) {
    return nodes.containsAll(others) && others.containsAll(nodes);
  }

  /** How messages name it. */
  public String name() {
    return String.join(" ", nodes.stream().map(Address::joined).toList());
  }
}
