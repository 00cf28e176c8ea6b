package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.base.PlantedBug;
import io.vigil.core.config.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Lets a group elect a primary when too many voters have lost acknowledged writes in a restart.
 *
 * <p>Such an amnesic voter still has its votes and its latest view, so a majority that includes it
 * excludes a second primary. But the winner may lack committed writes. Unless that can be ruled
 * out, the election is held only once no majority with its state can be left. A node that has lost
 * its files too counts only if every node replies.
 *
 * <p>Every copy counts, also that of a node without a vote. Neither silence nor a refused
 * connection shows that a copy is gone, so an election that may lose data first waits for all
 * absent nodes.
 */
final class Recovery {
  /** Long enough for a machine to reboot. */
  private static final long WAIT_MS = 120_000;

  /** A removed node that no list names has dialed this one again by then. */
  private static final long REDIAL_MS = 3_000;

  private static final long NEVER = Long.MAX_VALUE;

  /**
   * An election that may be held.
   *
   * @param view the winner's
   * @param participants the nodes that must all vote, this one included
   * @param skipsEpochs whether nodes that have lost their files may have used later epochs
   * @param forced whether it is a {@link SitePromotion}
   */
  record Plan(
      View view,
      List<String> participants,
      boolean losesData,
      boolean skipsEpochs,
      boolean forced) {
    Plan(View view, List<String> participants, boolean losesData, boolean skipsEpochs) {
      this(view, participants, losesData, skipsEpochs, false);
    }
  }

  private final Consensus node;

  /** When a loss first became possible since this node last had a primary. */
  private long possibleSinceMs = NEVER;

  private boolean waiting;

  Recovery(Consensus node) {
    this.node = node;
  }

  /** Null if an ordinary election will do, or none may be held now. */
  Plan plan() {
    if (node.promotion.isOrdered()) {
      return plan(others());
    }
    Plan plan = null;
    if (node.storage.durability() != Durability.ALWAYS
        || node.voter.isAmnesic()
        || node.peers.any(Status::isAmnesic)) {
      plan = plan(others());
    }
    waiting = false;
    if (plan != null && plan.losesData) {
      possibleSinceMs = Math.min(possibleSinceMs, node.nowMs());
      waiting =
          awaitsAbsent()
              || (!plan.view.removed().isEmpty() && node.nowMs() - possibleSinceMs < REDIAL_MS);
    }
    return waiting ? null : plan;
  }

  /** The statuses of the other nodes that reply. */
  List<Status> others() {
    // A site that overrules the other must not catch up from it.
    boolean onlyVoters =
        node.promotion.isRenewing() || node.hasBug(PlantedBug.NON_VOTER_COPY_IGNORED);
    return node.peers.members().stream()
        .map(peer -> peer.status)
        .filter(
            each ->
                !(onlyVoters
                    && (node.view().isRemoved(each.id()) || node.view().isStandby(each.id()))))
        .toList();
  }

  /** True while a node that does not reply may still return with a better copy. */
  boolean awaitsAbsent() {
    return (!awaited().isEmpty() || awaitsOtherSite())
        && !node.promotion.isOrdered()
        && !node.hasBug(PlantedBug.ABSENT_COPY_NOT_AWAITED);
  }

  /** That site has not shared this one's fate, and may have been promoted meanwhile. */
  private boolean awaitsOtherSite() {
    Sites sites = node.view().sites();
    List<View.Voter> nodes = sites.nodesOf(sites.otherThan(node.manager.site()));
    // By address, since a wiped node has a new id and no copy to wait for.
    long replying =
        nodes.stream()
            .filter(
                each ->
                    node.peers.any(
                        peer -> peer.id().equals(each.id()) || peer.nodeId().equals(each.name())))
            .count();
    return !nodes.isEmpty() && replying <= nodes.size() / 2;
  }

  private List<Address> awaited() {
    long startMs = node.nowMs() - WAIT_MS;
    return node.peers.silent().stream()
        .filter(each -> possibleSinceMs > startMs || node.peers.wasPresentAfter(startMs, each))
        .toList();
  }

  /** Runs on each step. */
  void step() {
    if (node.isServing() || node.handshakes().isVoting()) {
      possibleSinceMs = NEVER;
      waiting = false;
    } else if (waiting) {
      plan();
    }
  }

  /** True while only the wait for absent nodes delays an election. */
  boolean isWaiting() {
    return waiting;
  }

  /** Why no node is elected although a majority may reply; null if that is not the case. */
  String obstacle() {
    if (waiting && awaitsOtherSite()) {
      return "a majority has lost its state, and the other site may have a better copy. The group"
          + " waits for it, or for CONSISTENCY ACCEPT-LOSS";
    }
    if (waiting) {
      String names = awaited().stream().map(Address::toString).collect(Collectors.joining(" or "));
      return "a majority has lost its state, and "
          + (names.isEmpty() ? "a removed node" : names)
          + " may have a better copy. The group waits for it for up to "
          + WAIT_MS / 1000
          + " s, or until CONSISTENCY ACCEPT-LOSS";
    }
    if (node.forced.overrule(node.view())) {
      return node.forced.explanation();
    }
    boolean damaged = node.log.isDamaged() || node.peers.any(peer -> peer.has(Status.DAMAGED));
    return damaged
            && node.view().hasMajority(node::replies)
            && !node.view().hasMajority(node::canVote)
        ? "files that were set aside as damaged may hold writes that no running node has. Repair"
            + " them, or restore a backup"
        : null;
  }

  /** The election that this node and {@code others} could hold by themselves; null if none. */
  Plan plan(List<Status> others) {
    if (node.promotion.isOrdered()) {
      return node.promotion.plan(others);
    }
    Status own = node.status();
    List<Status> all = new ArrayList<>(others);
    all.add(own);
    if (all.stream().anyMatch(each -> each.has(Status.WITHHOLDS) || each.has(Status.LEADING))) {
      return null;
    }
    if (!node.view().isActive()) {
      return all.stream().anyMatch(each -> each.has(Status.ACTIVE)) ? null : fromNothing(all);
    }
    Status best =
        all.stream()
            .filter(each -> each.has(Status.COMPLETE) && each.sharesGroupWith(own))
            .reduce((one, other) -> other.position().isAfter(one.position()) ? other : one)
            .orElse(null);
    View view = latestView(all);
    if (node.forced.overrule(view)) {
      return null;
    }
    if (best == null
        && others.stream()
            .anyMatch(each -> view.contains(each.id()) && hasLaterSharedState(each, own))) {
      return null;
    }
    Predicate<Status> intact = each -> !each.isAmnesic() && !isAfter(each, best);
    if (!node.forced.overrule(node.view())
        && all.stream().anyMatch(each -> !each.isAmnesic() && holds(each, best))
        && count(node.view(), all, intact) >= node.view().majority()) {
      return null;
    }
    List<String> present = all.stream().map(Status::id).filter(view::contains).toList();
    Predicate<Status> covered = intact.or(each -> isCovered(each, best, all));
    if (view.equals(node.view())
        && view.contains(own.id())
        && count(view, all, covered) >= view.majority()) {
      return new Plan(view, present, false, false);
    }
    return needsDamagedFiles(view, all, best)
        ? null
        : withLoss(view, all, present, count(view, all, intact.negate()));
  }

  /**
   * A damaged node is not an empty one. Its files can be done without if the best copy reaches as
   * far as they did, or if a majority has kept its own, and with them all that was long fsynced.
   */
  private boolean needsDamagedFiles(View view, List<Status> all, Status best) {
    List<Status> damaged = all.stream().filter(each -> each.has(Status.DAMAGED)).toList();
    if (damaged.isEmpty()
        || count(view, all, each -> each.has(Status.COMPLETE)) >= view.majority()) {
      return false;
    }
    return best == null
        || !everyNodeReplies()
        || damaged.stream().anyMatch(each -> each.hasSetAsideMoreThan(best));
  }

  private Plan withLoss(View view, List<Status> all, List<String> present, int amnesic) {
    boolean relaxed = node.storage.durability() != Durability.ALWAYS;
    List<View.Voter> voters = new ArrayList<>();
    int replaced = 0;
    int ended = 0;
    for (View.Voter voter : view.voters()) {
      Status successor = present.contains(voter.id()) ? null : successorOf(voter, view, all);
      if (successor != null && relaxed) {
        replaced++;
      } else if (!present.contains(voter.id()) && hasEnded(voter)) {
        ended++;
      }
      voters.add(successor == null ? voter : new View.Voter(successor.id(), voter.name()));
    }
    int mayBeIntact = voters.size() - amnesic - replaced - ended;
    if (mayBeIntact >= view.majority() && !node.hasBug(PlantedBug.RECOVERY_TOO_EAGER)) {
      return null;
    }
    Plan plan = null;
    if (replaced > 0 && present.size() + replaced == voters.size() && everyNodeReplies()) {
      plan = new Plan(view.withVoters(voters), ids(voters), true, true);
    } else if (present.size() >= view.majority()) {
      plan = new Plan(view, present, true, false);
    }
    return plan != null && plan.participants.contains(node.id()) ? plan : null;
  }

  /** Every node has lost its view too, but this one has heard of the group. */
  private Plan fromNothing(List<Status> all) {
    if (!node.hasLostView()
        || node.storage.durability() == Durability.ALWAYS
        || !everyNodeReplies()
        || all.stream().anyMatch(each -> each.nodeId().isEmpty() || each.has(Status.DAMAGED))) {
      return null;
    }
    List<View.Voter> voters =
        all.stream().map(each -> View.Voter.of(each.id(), each.nodeId())).distinct().toList();
    return new Plan(new View(node.voter.group(), 0, 1, voters, ""), ids(voters), true, true);
  }

  private boolean everyNodeReplies() {
    return node.peers.silent().isEmpty();
  }

  private static List<String> ids(List<View.Voter> voters) {
    return voters.stream().map(View.Voter::id).toList();
  }

  /**
   * Without files, a voter's state ends with its process. A firewall may refuse connections too, so
   * this counts only once the wait for absent nodes is over.
   */
  private boolean hasEnded(View.Voter voter) {
    return node.storage.durability() == Durability.MEMORY
        && node.peers.isPortClosed(node.manager.addressOf(voter.name()));
  }

  /** The node that now runs at that voter's address under another id; null if there is none. */
  private static Status successorOf(View.Voter voter, View view, List<Status> all) {
    return all.stream()
        .filter(each -> each.nodeId().equalsIgnoreCase(voter.name()) && !view.contains(each.id()))
        .findFirst()
        .orElse(null);
  }

  private View latestView(List<Status> all) {
    View latest = node.view();
    for (Status each : all) {
      View view = each.isAmnesic() ? each.remembered().view() : View.NONE;
      latest = view.group().equals(latest.group()) && view.isLaterThan(latest) ? view : latest;
    }
    return latest;
  }

  /** Among empty nodes, the one that saved users, scripts and settings last must win. */
  private static boolean hasLaterSharedState(Status peer, Status own) {
    return hasSharedState(peer)
        && (!hasSharedState(own) || peer.remembered().isAfter(own.remembered()));
  }

  private static boolean hasSharedState(Status each) {
    return each.isAmnesic() && each.remembered().offset() > 0;
  }

  /** True if the best copy has all that this amnesic voter can have acknowledged. */
  private static boolean isCovered(Status voter, Status best, List<Status> all) {
    if (best == null || !voter.isAmnesic()) {
      return false;
    }
    long epoch = voter.remembered().view().epoch();
    return best.position().epoch() > epoch
        || (best.position().epoch() == epoch
            && all.stream().anyMatch(each -> holds(each, best) && each.has(Status.RESIGNED)));
  }

  private static boolean holds(Status each, Status best) {
    return best != null && each.has(Status.COMPLETE) && each.position().equals(best.position());
  }

  /** True for a voter that has acknowledged more than any node holds. */
  private static boolean isAfter(Status each, Status best) {
    return each.position().isAfter(best == null ? LogPosition.START : best.position());
  }

  private static int count(View view, List<Status> all, Predicate<Status> which) {
    return view.count(
        id -> all.stream().anyMatch(each -> each.id().equals(id) && which.test(each)));
  }
}
