package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.Sequences;
import io.vigil.core.config.Durability;
import io.vigil.core.consensus.RecoveryVerdict.Kind;
import io.vigil.core.consensus.RecoveryVerdict.None;
import io.vigil.core.consensus.RecoveryVerdict.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Chooses the {@link Recovery} that some nodes could hold by themselves.
 *
 * @param held this node's view
 * @param group the one that this node remembers, or empty
 * @param all their statuses, this node's last
 * @param portClosed the addresses that refuse connections
 */
record RecoveryPlanner(
    View held,
    String group,
    List<Status> all,
    Durability durability,
    boolean allReply,
    List<Address> portClosed) {
  RecoveryVerdict plan() {
    if (any(Status::knowsOfPrimary)) {
      return None.PRIMARY_POSSIBLE;
    }
    RecoveryVerdict verdict = held.isActive() ? fromView(latestView()) : fromNothing();
    if (verdict instanceof Plan plan) {
      Invariant.check(plan.participants().contains(own().id()), "a node recovers without a vote");
      Invariant.check(
          plan.participants().size() >= plan.view().majority(), "a minority recovers a group");
      Invariant.check(
          plan.kind() != Kind.SKIPS_EPOCHS || allReply,
          "voters are replaced while a node is absent");
    }
    return verdict;
  }

  private RecoveryVerdict fromView(View view) {
    Status own = own();
    if (view.isOverruledBy(own.promised())) {
      return None.OVERRULED;
    }
    Status best =
        all.stream()
            .filter(each -> each.has(Status.COMPLETE) && each.sharesGroupWith(own))
            .reduce((one, other) -> other.position().isAfter(one.position()) ? other : one)
            .orElse(null);
    if (best == null && any(each -> view.contains(each.id()) && hasLaterSharedState(each, own))) {
      return None.LEFT_TO_ANOTHER_NODE;
    }
    Predicate<Status> intact = each -> !each.isAmnesic() && !isAfter(each, best);
    if (!held.isOverruledBy(own.promised())
        && any(each -> !each.isAmnesic() && holds(each, best))
        && count(held, intact) >= held.majority()) {
      return None.NOT_NEEDED;
    }
    List<String> present = all.stream().map(Status::id).filter(view::contains).toList();
    Predicate<Status> covered = intact.or(each -> isCovered(each, best));
    if (view.equals(held) && view.contains(own.id()) && count(view, covered) >= view.majority()) {
      return new Plan(Kind.LOSSLESS, view, present);
    }
    if (awaitsCurrentCopy(view, best)) {
      return None.AWAITS_NODES;
    }
    return needsDamagedFiles(view, best)
        ? None.NEEDS_DAMAGED_FILES
        : withLoss(view, present, count(view, intact.negate()));
  }

  /**
   * A witness that is ahead shows that an absent data node has later writes, and perhaps those of
   * hours. With an AOF, that node will still have them when it returns.
   */
  private boolean awaitsCurrentCopy(View view, Status best) {
    return durability != Durability.MEMORY
        && any(each -> each.has(Status.WITNESS) && isAfter(each, best))
        && view.voters().stream()
            .filter(voter -> !any(each -> each.id().equals(voter.id())))
            .anyMatch(voter -> successorOf(voter, view) == null);
  }

  private RecoveryVerdict withLoss(View view, List<String> present, int amnesic) {
    List<View.Voter> voters = new ArrayList<>();
    int replaced = 0;
    int ended = 0;
    for (View.Voter voter : view.voters()) {
      Status successor = present.contains(voter.id()) ? null : successorOf(voter, view);
      if (successor != null && durability != Durability.ALWAYS) {
        replaced++;
      } else if (!present.contains(voter.id()) && hasEnded(voter)) {
        ended++;
      }
      voters.add(successor == null ? voter : View.Voter.of(successor, voter.name()));
    }
    int mayBeIntact = voters.size() - amnesic - replaced - ended;
    if (mayBeIntact >= view.majority()) {
      return None.AWAITS_NODES;
    }
    Plan plan =
        replaced > 0 && present.size() + replaced == voters.size() && allReply
            ? new Plan(Kind.SKIPS_EPOCHS, view.withVoters(voters), ids(voters))
            : new Plan(Kind.LOSES_DATA, view, present);
    if (plan.participants().size() < view.majority()) {
      return None.AWAITS_NODES;
    }
    return plan.participants().contains(own().id()) ? plan : None.LEFT_TO_ANOTHER_NODE;
  }

  /** Every node may have lost its view too, while this one has heard of the group. */
  private RecoveryVerdict fromNothing() {
    if (any(each -> each.has(Status.ACTIVE) && !each.has(Status.WITNESS))) {
      return None.LEFT_TO_ANOTHER_NODE;
    }
    if (!own().has(Status.FORMED) || durability == Durability.ALWAYS) {
      return None.NOTHING_TO_RECOVER;
    }
    if (any(each -> each.has(Status.DAMAGED))) {
      return None.NEEDS_DAMAGED_FILES;
    }
    if (!allReply || any(each -> each.nodeId().isEmpty())) {
      return None.AWAITS_NODES;
    }
    List<View.Voter> voters =
        all.stream().map(each -> View.Voter.of(each, each.nodeId())).distinct().toList();
    return new Plan(Kind.SKIPS_EPOCHS, new View(group, 0, 1, voters, ""), ids(voters));
  }

  private Status own() {
    return Sequences.last(all);
  }

  private boolean any(Predicate<Status> which) {
    return all.stream().anyMatch(which);
  }

  /**
   * A damaged node is not an empty one. Its files can be done without if the best copy reaches as
   * far as they did, or if a majority has kept its own, and with them all that was long fsynced.
   */
  private boolean needsDamagedFiles(View view, Status best) {
    List<Status> damaged = all.stream().filter(each -> each.has(Status.DAMAGED)).toList();
    if (damaged.isEmpty() || count(view, each -> each.has(Status.COMPLETE)) >= view.majority()) {
      return false;
    }
    return best == null
        || !allReply
        || damaged.stream().anyMatch(each -> each.hasSetAsideMoreThan(best));
  }

  private static List<String> ids(List<View.Voter> voters) {
    return voters.stream().map(View.Voter::id).toList();
  }

  /**
   * Without files, a voter's state ends with its process. A firewall may refuse connections too, so
   * this counts only once the wait for absent nodes is over.
   */
  private boolean hasEnded(View.Voter voter) {
    return durability == Durability.MEMORY && portClosed.contains(Address.parse(voter.name()));
  }

  /** The node that now runs at that voter's address under another id; null if there is none. */
  private Status successorOf(View.Voter voter, View view) {
    return all.stream()
        .filter(each -> each.nodeId().equalsIgnoreCase(voter.name()) && !view.contains(each.id()))
        .findFirst()
        .orElse(null);
  }

  private View latestView() {
    View latest = held;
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
    return each.isAmnesic() && each.remembered().offset() > 0 && !each.has(Status.WITNESS);
  }

  /** True if the best copy has all that this amnesic voter can have acknowledged. */
  private boolean isCovered(Status voter, Status best) {
    if (best == null || !voter.isAmnesic()) {
      return false;
    }
    long epoch = voter.remembered().view().epoch();
    return best.position().epoch() > epoch
        || (best.position().epoch() == epoch
            && any(each -> holds(each, best) && each.has(Status.RESIGNED)));
  }

  private static boolean holds(Status each, Status best) {
    return best != null && each.has(Status.COMPLETE) && each.position().equals(best.position());
  }

  /** True for a voter that has acknowledged more than any node holds. */
  private static boolean isAfter(Status each, Status best) {
    return each.position().isAfter(best == null ? LogPosition.START : best.position());
  }

  private int count(View view, Predicate<Status> which) {
    return view.count(id -> any(each -> each.id().equals(id) && which.test(each)));
  }
}
