package io.vigil.core.consensus;

import io.vigil.core.base.Invariant;
import java.util.List;

/**
 * Decides whether a {@link SitePromotion} may be held, and among whom.
 *
 * @param all the statuses of the nodes that reply, this node's first
 * @param canElect whether they could hold an ordinary election
 * @param apart see {@link Manager#isApart}
 */
record PromotionPlanner(
    View view, String site, List<Status> all, boolean renewing, boolean canElect, boolean apart) {
  enum Obstacle {
    NONE,
    PRIMARY_POSSIBLE,
    NOT_NEEDED,
    NOT_A_MEMBER,
    NO_MAJORITY,
    NO_DATA
  }

  Obstacle obstacle() {
    if (all.stream().anyMatch(Status::knowsOfPrimary)) {
      return Obstacle.PRIMARY_POSSIBLE;
    }
    if (canElect && !renewing) {
      return Obstacle.NOT_NEEDED;
    }
    List<String> present = participants();
    if (apart || !present.contains(all.get(0).id())) {
      return Obstacle.NOT_A_MEMBER;
    }
    if (!promoted().hasMajority(present::contains)
        || (renewing && !view.hasMajority(present::contains))) {
      return Obstacle.NO_MAJORITY;
    }
    return all.stream().anyMatch(Status::holdsCopy) ? Obstacle.NONE : Obstacle.NO_DATA;
  }

  RecoveryVerdict plan() {
    if (obstacle() != Obstacle.NONE) {
      return RecoveryVerdict.None.PROMOTION_REFUSED;
    }
    View next = promoted();
    Invariant.check(
        !next.sites().exist() || next.sites().active().equals(site), "another site is promoted");
    return new RecoveryVerdict.Plan(RecoveryVerdict.Kind.FORCED, next, participants());
  }

  private View promoted() {
    Sites sites = view.sites();
    // A site may overrule one that it has removed.
    return renewing && !sites.exist()
        ? view.withVoters(view.voters())
        : view.withVoters(sites.nodesOf(site)).withSites(sites.wanting(site).switched());
  }

  private List<String> participants() {
    return all.stream().map(Status::id).filter(promoted()::contains).toList();
  }

  String error() {
    return switch (obstacle()) {
      case NONE -> throw Invariant.broken("a possible promotion is refused");
      case PRIMARY_POSSIBLE ->
          "ERR The node "
              + all.stream().filter(Status::knowsOfPrimary).findFirst().orElseThrow().nodeId()
              + " still hears a primary, or has just started and is looking for one";
      case NOT_NEEDED ->
          "TRYAGAIN A majority of the voters replies, and can elect a primary without a loss";
      case NOT_A_MEMBER ->
          "ERR This node is not a member of its site. Run the command on another one, or use"
              + " CONSISTENCY ACCEPT-LOSS";
      case NO_MAJORITY ->
          "ERR No majority of this site's nodes replies. If they are gone for good, run"
              + " CONSISTENCY ACCEPT-LOSS on the node with the newest data";
      case NO_DATA ->
          "ERR No node that replies has the data. Restore a backup, or run CONSISTENCY ACCEPT-LOSS"
              + " to go on without them";
    };
  }
}
