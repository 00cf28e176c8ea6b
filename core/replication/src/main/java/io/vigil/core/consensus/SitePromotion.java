package io.vigil.core.consensus;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * CONSISTENCY SWITCH FORCE: an election among the members of this node's site, which starts a new
 * generation ({@link ForcedPromotions}). {@link Candidate} holds it like a {@link Recovery}, so the
 * winner has the best log that it can reach.
 */
public final class SitePromotion {
  private final Consensus node;
  private boolean ordered;
  private boolean renewing;
  private long otherClockMs;

  SitePromotion(Consensus node) {
    this.node = node;
  }

  boolean isOrdered() {
    return ordered;
  }

  /** Runs for election, unless this node already does. */
  public void order() {
    ordered = true;
    if (!node.isElecting()) {
      node.nominate();
    }
  }

  /**
   * The primary ends its epoch and stands for a new generation, which overrules any that the other
   * site has begun. An election is needed because this node may have been replaced unawares.
   *
   * @param otherClockMs the time on the other site's fastest clock, or 0 if it is unknown
   */
  public void renew(long otherClockMs) {
    this.otherClockMs = otherClockMs;
    node.stepDown("the operator overrules the other site");
    node.refresh();
    renewing = true;
    order();
  }

  long epoch() {
    return renewing ? node.forced.overrulingEpoch(otherClockMs) : node.forced.forcedEpoch();
  }

  /** True from {@link #renew} until that candidacy ends. */
  public boolean isRenewing() {
    return renewing && node.isElecting();
  }

  public void cancel() {
    ordered = false;
    renewing = false;
  }

  /** True if the other site has been promoted, and this node lacks all its writes since. */
  public boolean overrulesOtherSite() {
    return node.forced.overruleView() && !node.forced.promotedSite().equals(node.manager.site());
  }

  /** True if a node of this site has announced a generation, and no node leads it. */
  public boolean isUnfinished() {
    return node.forced.overruleView() && !overrulesOtherSite() && isPossible();
  }

  public boolean isPossible() {
    return objection().isEmpty();
  }

  /** Its text is an error reply. */
  public Optional<Objection> objection() {
    PromotionPlanner planner = planner(node.recovery.others());
    return planner.obstacle() == PromotionPlanner.Obstacle.NONE
        ? Optional.empty()
        : Optional.of(planner::error);
  }

  PromotionPlanner planner(List<Status> others) {
    List<Status> all = new ArrayList<>(others);
    all.add(0, node.status());
    View view = node.view();
    boolean canElect = !node.forced.overruleView() && view.hasMajority(node::canVote);
    return new PromotionPlanner(
        view, node.manager.site(), all, renewing, canElect, node.manager.isApart());
  }
}
