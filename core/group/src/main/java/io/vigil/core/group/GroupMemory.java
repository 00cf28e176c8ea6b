package io.vigil.core.group;

import io.vigil.core.base.Numbers;
import io.vigil.core.consensus.Sites;
import io.vigil.core.consensus.View;
import io.vigil.core.memory.MemoryAccount;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The memory limits that a group's nodes exchange in their heartbeats. */
public final class GroupMemory {
  /** Machines of one type differ slightly, which must not cost a full cache a node. */
  private static final double SIMILAR = 0.95;

  private final Group group;

  /** The other voters' limits by id, which outlast a voter that returns with an empty disk. */
  private final Map<String, MemoryLimits> voters = new LinkedHashMap<>();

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
   * The lowest limits among the other voters that have held the data, even those that are down. A
   * standby or a joining node counts only if its heap is about as large as theirs.
   *
   * @param withJoining whether nodes count that have yet to synchronize
   */
  public MemoryLimits lowest(boolean withJoining) {
    MemoryLimits lowest = lowestVoter();
    View view = group.view();
    for (Peer peer : group.roster.peers()) {
      boolean joins = withJoining && peer.isMember() && !view.isRemoved(peer.id());
      if ((joins || holdsData(peer))
          && !voters.containsKey(peer.id())
          && hasSimilarHeap(peer.heartbeat().limits())) {
        lowest =
            lowest.min(
                new MemoryLimits(peer.heartbeat().limits().dataBytes(), MemoryLimits.UNLIMITED));
      }
    }
    return lowest;
  }

  private MemoryLimits lowestVoter() {
    View view = group.view();
    voters.keySet().removeIf(id -> !view.hasMember(id) || view.isWitness(id));
    for (Peer peer : group.roster.peers()) {
      if (peer.heartbeat() != null && isStandby(peer.id(), peer.heartbeat().site())) {
        voters.remove(peer.id());
      } else if (holdsData(peer)) {
        voters.put(peer.id(), peer.heartbeat().limits());
      }
    }
    return voters.values().stream().reduce(MemoryLimits.NONE, MemoryLimits::min);
  }

  /**
   * A witness that has restarted without its line is still one in the view. A founder is in the
   * view before its first sync.
   */
  private boolean holdsData(Peer peer) {
    View view = group.view();
    return peer.heartbeat() != null
        && view.hasMember(peer.id())
        && !view.isWitness(peer.id())
        && (peer.status().position().offset() > 0 || peer.status().isAmnesic());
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
    return group.consensus().isVoter() ? lowestVoter().min(own.get()) : lowestVoter();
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
