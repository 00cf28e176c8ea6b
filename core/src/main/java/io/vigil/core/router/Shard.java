package io.vigil.core.router;

import io.vigil.core.base.Address;
import java.util.List;

/**
 * One group in the {@link ShardMap}.
 *
 * @param id the hash of its group id, as in its nodes' reports
 * @param leaving true while it is being drained
 */
public record Shard(String id, List<Address> nodes, boolean leaving) {
  /** True if it has exactly these nodes, in any order. */
  public boolean consistsOf(List<Address> others) {
    return nodes.containsAll(others) && others.containsAll(nodes);
  }

  /** How messages name it. */
  public String name() {
    return String.join(" ", nodes.stream().map(Address::joined).toList());
  }
}
