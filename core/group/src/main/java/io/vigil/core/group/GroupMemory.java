package io.vigil.core.group;

import io.vigil.core.consensus.View;
import java.util.function.Supplier;

/** The memory limits that a group's nodes exchange in their heartbeats. */
public final class GroupMemory {
  private final Group group;
  Supplier<MemoryLimits> own = () -> MemoryLimits.NONE;
  Runnable step = () -> {};

  GroupMemory(Group group) {
    this.group = group;
  }

  /** Heartbeats report {@code own}, and {@code step} runs at least once for each. */
  public void bind(Supplier<MemoryLimits> own, Runnable step) {
    this.own = own;
    this.step = step;
  }

  /** True on the elected primary, which evicts for all. */
  public boolean leads() {
    return group.consensus().leadership() != null;
  }

  public boolean serves() {
    return group.consensus().isServing();
  }

  /**
   * The lowest limits among the other voters and standbys, even those that are down.
   *
   * @param withJoining whether nodes count that will vote once they have synchronized
   */
  public MemoryLimits lowest(boolean withJoining) {
    View view = group.consensus().view();
    MemoryLimits lowest = MemoryLimits.NONE;
    for (Peer peer : group.roster.peers()) {
      boolean joins = withJoining && peer.isMember() && !view.isRemoved(peer.id());
      if (peer.heartbeat() != null && (joins || view.hasMember(peer.id()))) {
        lowest = lowest.min(peer.heartbeat().limits());
      }
    }
    return lowest;
  }
}
