package io.vigil.core.group;

import io.vigil.core.base.Numbers;
import io.vigil.core.consensus.Sites;
import io.vigil.core.consensus.View;
import io.vigil.core.memory.MemoryAccount;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The memory limits that a group's nodes exchange in their heartbeats. */
public final class GroupMemory {
  /** Machines of one type differ slightly, which must not cost a full cache its standby. */
  private static final double SIMILAR = 0.95;

  private final Group group;
  private LongSupplier usedBytes = () -> 0;
  Supplier<MemoryLimits> own = () -> MemoryLimits.NONE;
  Runnable step = () -> {};

  GroupMemory(Group group) {
    this.group = group;
  }

  /** Heartbeats report {@code own}, and {@code step} runs at least once for each. */
  public void bind(Supplier<MemoryLimits> own, LongSupplier usedBytes, Runnable step) {
    this.usedBytes = usedBytes;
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
   * The lowest limits among the other voters, even those that are down. A standby counts only if
   * its heap is about as large as theirs.
   *
   * @param withJoining whether nodes count that will vote once they have synchronized
   */
  public MemoryLimits lowest(boolean withJoining) {
    MemoryLimits lowest = lowestVoter(withJoining);
    for (Peer peer : group.roster.peers()) {
      if (counts(peer, withJoining)
          && isStandby(peer.id(), peer.heartbeat().site())
          && hasSimilarHeap(peer.heartbeat().limits())) {
        lowest =
            lowest.min(
                new MemoryLimits(peer.heartbeat().limits().dataBytes(), MemoryLimits.UNLIMITED));
      }
    }
    return lowest;
  }

  private MemoryLimits lowestVoter(boolean withJoining) {
    MemoryLimits lowest = MemoryLimits.NONE;
    for (Peer peer : group.roster.peers()) {
      if (counts(peer, withJoining) && !isStandby(peer.id(), peer.heartbeat().site())) {
        lowest = lowest.min(peer.heartbeat().limits());
      }
    }
    return lowest;
  }

  private boolean counts(Peer peer, boolean withJoining) {
    View view = group.view();
    boolean joins = withJoining && peer.isMember() && !view.isRemoved(peer.id());
    return peer.heartbeat() != null && (joins || view.hasMember(peer.id()));
  }

  /** By its heartbeat, since the view lists a new standby only after its first sync. */
  private boolean isStandby(String id, String site) {
    Sites sites = group.sites.stored();
    String voting = sites.exist() ? sites.wanted() : group.sites.own();
    return !voting.isEmpty()
        && !site.isEmpty()
        && !site.equals(voting)
        && !group.view().contains(id);
  }

  private MemoryLimits activeLimits() {
    return group.consensus().isVoter() ? lowestVoter(false).min(own.get()) : lowestVoter(false);
  }

  private boolean hasSimilarHeap(MemoryLimits limits) {
    return limits.dataBytes() >= SIMILAR * activeLimits().dataBytes();
  }

  /** Why that node, if it is a standby, cannot hold this node's data; otherwise null. */
  String shortageOf(String id, String site, MemoryLimits limits) {
    long roomBytes = limits.dataBytes() - MemoryAccount.marginBytes(limits.dataBytes());
    if (usedBytes.getAsLong() <= roomBytes || !isStandby(id, site) || hasSimilarHeap(limits)) {
      return null;
    }
    return "the standby's heap holds "
        + Numbers.humanBytes(roomBytes)
        + " and the data take "
        + Numbers.humanBytes(usedBytes.getAsLong())
        + ". Give it as much memory as the active site has";
  }

  /** True for a standby whose vote would make the group evict keys or refuse writes at once. */
  boolean isTooSmall(String id) {
    return id.equals(group.controls().id())
        ? isTooSmall(id, group.sites.own(), own.get())
        : group.roster.anyMember(
            peer ->
                peer.id().equals(id)
                    && isTooSmall(id, peer.heartbeat().site(), peer.heartbeat().limits()));
  }

  private boolean isTooSmall(String id, String site, MemoryLimits limits) {
    long maxMemory = limits.maxMemoryBytes();
    return shortageOf(id, site, limits) != null
        || (isStandby(id, site)
            && maxMemory < usedBytes.getAsLong()
            && maxMemory < SIMILAR * activeLimits().maxMemoryBytes());
  }
}
