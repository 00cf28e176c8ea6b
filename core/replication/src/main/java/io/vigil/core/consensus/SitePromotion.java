package io.vigil.core.consensus;

import java.util.ArrayList;
import java.util.List;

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
    return node.forced.overrule(node.view())
        && !node.forced.promotedSite().equals(node.manager.site());
  }

  /** True if a node of this site has announced a generation, and no node leads it. */
  public boolean isUnfinished() {
    return node.forced.overrule(node.view()) && !overrulesOtherSite() && objection() == null;
  }

  /** The error reply if this node must not promote its site now; otherwise null. */
  public String objection() {
    return objection(withOwn(node.recovery.others()));
  }

  private String objection(List<Status> all) {
    View view = node.view();
    for (Status each : all) {
      if (each.has(Status.LEADING) || each.has(Status.WITHHOLDS)) {
        return "ERR The node "
            + each.nodeId()
            + " still hears a primary, or has just started and is looking for one";
      }
    }
    if (!renewing && !node.forced.overrule(view) && view.hasMajority(node::canVote)) {
      return "TRYAGAIN A majority of the voters replies, and can elect a primary without a loss";
    }
    List<String> present = participants(all);
    if (node.manager.isApart() || !present.contains(node.id())) {
      return "ERR This node is not a member of its site. Run the command on another one, or use"
          + " CONSISTENCY ACCEPT-LOSS";
    }
    if ((!renewsAlone() && !view.sites().hasMajority(node.manager.site(), present::contains))
        || (renewing && !view.hasMajority(present::contains))) {
      return "ERR No majority of this site's nodes replies. If they are gone for good, run"
          + " CONSISTENCY ACCEPT-LOSS on the node with the newest data";
    }
    return all.stream().anyMatch(each -> each.has(Status.ACTIVE) && each.has(Status.COMPLETE))
        ? null
        : "ERR No node that replies has the data. Restore a backup, or run CONSISTENCY ACCEPT-LOSS"
            + " to go on without them";
  }

  /** Null while there is an {@link #objection}. */
  Recovery.Plan plan(List<Status> others) {
    List<Status> all = withOwn(others);
    if (objection(all) != null) {
      return null;
    }
    String site = node.manager.site();
    Sites sites = node.view().sites();
    View promoted =
        renewsAlone()
            ? node.view().withVoters(node.view().voters())
            : node.view().withVoters(sites.nodesOf(site)).withSites(sites.wanting(site).switched());
    return new Recovery.Plan(promoted, participants(all), true, true, true);
  }

  /** True while this site overrules one that it has removed. */
  private boolean renewsAlone() {
    return renewing && !node.view().sites().exist();
  }

  private List<String> participants(List<Status> all) {
    return all.stream()
        .map(Status::id)
        .filter(
            id ->
                renewsAlone()
                    ? node.view().contains(id)
                    : node.view().sites().siteOf(id).equals(node.manager.site()))
        .toList();
  }

  private List<Status> withOwn(List<Status> others) {
    List<Status> all = new ArrayList<>(others);
    all.addFirst(node.status());
    return all;
  }
}
