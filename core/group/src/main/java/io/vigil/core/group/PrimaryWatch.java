package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.base.Invariant;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.Tenure;
import io.vigil.core.consensus.View;
import java.util.List;

/**
 * The failure detector: whether this node hears a primary, and whether a primary hears a majority.
 * Only silence waits for the timeout. A primary whose process has ended, or that says it has
 * stepped down, is lost at once. One that signals that it is busy is not silent.
 */
final class PrimaryWatch {
  /** How often a replica that is not attached dials its primary again, beyond its own retries. */
  private static final long FOLLOW_EVERY_MS = 500;

  private final Group group;

  /** The other node that this one hears leading, or null. */
  private Peer leader;

  private Address primary;
  private Address lastPrimary;
  private long epoch;
  private boolean reportedServing;
  private long reportedLoss;

  /** True from the start until it is clear whether the group has a primary. */
  private boolean looking = true;

  private long lostMs;
  private boolean steppedDown;
  private long followedMs;

  PrimaryWatch(Group group) {
    this.group = group;
  }

  Address primary() {
    return primary;
  }

  /** Null on the primary, and while this node hears none. */
  Peer leader() {
    return leader;
  }

  long epoch() {
    return epoch;
  }

  boolean isLooking() {
    return looking;
  }

  boolean withholdsVote() {
    return primary != null || looking;
  }

  /** Since when this node has been without a primary. */
  long lostMs() {
    return lostMs;
  }

  /** True if the last primary gave up its role, perhaps to a successor of its choice. */
  boolean hasSteppedDown() {
    return steppedDown;
  }

  /** The time until the primary's silence would count; unlimited if this node hears none. */
  long leftMs() {
    return leader == null ? Long.MAX_VALUE : leader.leftMs();
  }

  /** True if another node is the primary, and is in a slow command or has just ended one. */
  boolean isPrimaryBusy() {
    return leader != null
        && group.controls().leftMs(group.timeoutMs(), group.controls().busyMs(leader.id())) > 0;
  }

  /** Updates the verdict. */
  void observe() {
    if (group.consensus().leadership() != null) {
      leader = null;
      found(group.self(), group.view().epoch(), group.consensus().isServing());
      return;
    }
    Peer best = choose(group.roster.peers(), group.controls().status().promised(), leader, epoch);
    if (best != null) {
      leader = best;
      found(Roster.addressOf(best), epochOf(best), best.status().has(Status.SERVING));
    } else if (primary != null) {
      lost();
    } else if (looking && hasLookedEverywhere()) {
      looking = false;
      lostMs = group.nowMs();
    }
  }

  private boolean isLeader(Peer peer) {
    return leader != null && leader.address().equals(peer.address());
  }

  private static long epochOf(Peer peer) {
    return peer.status().position().epoch();
  }

  private static boolean isBetter(Peer peer, Peer best) {
    return best == null
        || epochOf(peer) > epochOf(best)
        || (epochOf(peer) == epochOf(best) && !best.isMember());
  }

  /** The primary to follow, or null. A broken link to the last one is redialed before it counts. */
  static Peer choose(List<Peer> peers, long promised, Peer last, long lastEpoch) {
    Peer best = null;
    for (Peer peer : peers) {
      if (peer.isReachable() && peer.status().has(Status.LEADING) && epochOf(peer) >= promised) {
        boolean same =
            last != null && last.address().equals(peer.address()) && last.id().equals(peer.id());
        boolean counts = peer.isMember() || (same && epochOf(peer) == lastEpoch);
        best = counts && isBetter(peer, best) ? peer : best;
      }
    }
    return best;
  }

  private boolean hasLookedEverywhere() {
    boolean dialed = !group.roster.peers().isEmpty() || group.self() != null;
    return dialed
        && group.roster.peers().stream()
            .allMatch(
                peer ->
                    peer.status() != null
                        || peer.contact().isGone()
                        || peer.leftMs() <= 0
                        || peer.address().equals(group.self()));
  }

  private void found(Address address, long itsEpoch, boolean serving) {
    looking = false;
    if (address != null && (!address.equals(primary) || itsEpoch != epoch)) {
      Address before = lastPrimary;
      primary = address;
      lastPrimary = address;
      epoch = itsEpoch;
      reportedServing = false;
      followedMs = Long.MIN_VALUE / 2;
      if (!address.equals(before)) {
        group.primaryChanged(before, address);
      }
      group.report(GroupEvent.Kind.PRIMARY_ELECTED, address, "");
    }
    reportLoss();
    if (serving && !reportedServing) {
      reportedServing = true;
      group.report(GroupEvent.Kind.PRIMARY_SERVING, address, "");
    }
  }

  /** A replica learns of it from the stream, which may be after the primary has begun to serve. */
  private void reportLoss() {
    long lossEpoch = group.view().loss().epoch();
    if (lossEpoch == epoch && lossEpoch > reportedLoss && !group.consensus().isAmnesic()) {
      reportedLoss = lossEpoch;
      String detail =
          "a majority was lost or lost its state, and the group went on from the best copy left";
      group.log.warning("Writes from before epoch " + epoch + " may be lost: " + detail + ".");
      group.report(GroupEvent.Kind.DATA_LOST, primary, detail);
    }
  }

  /** Tells the listeners of a primary outside the group, which has no part in elections. */
  void nameOutsider(Address address) {
    Address before = lastPrimary;
    lastPrimary = address;
    group.primaryChanged(before, address);
  }

  private void lost() {
    Peer last = group.roster.peers().stream().filter(this::isLeader).findFirst().orElse(null);
    boolean replies = last != null && last.isReachable();
    boolean restarted = replies && !last.heartbeat().runId().equals(leader.heartbeat().runId());
    steppedDown = last == null || (replies && !restarted);
    String cause =
        steppedDown ? "its epoch has ended" : restarted ? "it has restarted" : Roster.cause(last);
    Address address = primary;
    if (leader != null) {
      group.log.notice("The primary " + address + " is lost: " + cause + ".");
    }
    leader = null;
    primary = null;
    lostMs = group.nowMs();
    group.report(GroupEvent.Kind.PRIMARY_LOST, address, cause);
  }

  /** Attaches this node to the primary that it hears, under the address that it has dialed. */
  void follow() {
    Invariant.check(leader == null || withholdsVote(), "a node that hears a primary would vote");
    if (leader != null
        && group.self() != null
        && !group.controls().isElecting()
        && group.nowMs() - followedMs >= FOLLOW_EVERY_MS) {
      followedMs = group.nowMs();
      group.controls().follow(leader.status(), leader.address());
    }
  }

  /** A primary that no majority answers makes room for one that the others can reach. */
  void requireMajority() {
    if (group.consensus().leadership() == null) {
      return;
    }
    View view = group.view();
    List<String> heard = view.ids(this::isHeard);
    if (Tenure.hearing(view, heard) == Tenure.NO_MAJORITY) {
      group.controls().stepDown(view.describeMissing(heard::contains));
    }
  }

  private boolean isHeard(String id) {
    return id.equals(group.controls().id())
        || group.roster.any(peer -> peer.id().equals(id) && peer.leftMs() > 0)
        || group.consensus().leadership().isHeardWithin(group.timeoutMs(), id);
  }
}
