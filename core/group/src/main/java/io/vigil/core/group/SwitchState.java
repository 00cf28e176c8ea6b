package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Sites;
import io.vigil.core.consensus.View;
import java.util.function.Predicate;

/**
 * How the orders of {@link SiteSwitch} stand, as one node sees its group.
 *
 * @param primary the one that it hears, or null
 * @param settled whether this node follows it, or leads under a final view
 * @param replies by voter id
 */
record SwitchState(
    View view, Address primary, boolean settled, String standby, Predicate<String> replies) {
  enum Progress {
    WAITS,
    DONE,
    NEEDLESS,
    UNCONFIRMED,
    IMPOSSIBLE,
    SUPERSEDED,
    TIMED_OUT
  }

  boolean isActive(String site) {
    return sites().active().equals(site) && !view.isSwitching() && settled;
  }

  boolean mayOverrule(String ownSite) {
    if (!sites().exist()) {
      // A standby that was removed while the link was down does not know it.
      return settled && !view.removed().isEmpty();
    }
    return isActive(ownSite)
        && sites().hasMajority(ownSite, replies)
        && !sites().nodesOf(standby).stream().map(View.Voter::id).allMatch(replies);
  }

  Progress ofCheck(String site, boolean canSwitch, boolean misconfigured, boolean late) {
    if (isActive(site)) {
      // FORCE needs a majority of the standby, so any other majority would have heard of it.
      return sites().hasMajority(standby, replies) ? Progress.NEEDLESS : Progress.UNCONFIRMED;
    }
    boolean leads = primary != null && sites().siteAt(primary.toString()).equals(site);
    if (leads || sites().wanted().equals(site) || canSwitch) {
      return Progress.DONE;
    }
    return misconfigured ? Progress.IMPOSSIBLE : pending(late || primary == null);
  }

  /** {@code number} is the {@link Sites#switches} that the order asks for. */
  Progress ofPlanned(String site, long number, boolean late) {
    if (isActive(site)) {
      return Progress.DONE;
    }
    boolean open = sites().wanted().equals(site) || number == sites().switches() + 1;
    return open ? pending(late) : Progress.SUPERSEDED;
  }

  Progress ofPromotion(String site, long number, boolean leads, boolean late) {
    if (leads && sites().switches() >= number && isActive(site)) {
      return Progress.DONE;
    }
    return primary != null && (settled || !leads) ? Progress.SUPERSEDED : pending(late);
  }

  Progress ofOverruling(String site, View before, boolean late) {
    if (sites().exist() && !sites().wanted().equals(site)) {
      return Progress.SUPERSEDED;
    }
    boolean serves = sites().exist() ? isActive(site) : settled;
    return serves && view.overrules(before) ? Progress.DONE : pending(late);
  }

  private static Progress pending(boolean late) {
    return late ? Progress.TIMED_OUT : Progress.WAITS;
  }

  private Sites sites() {
    return view.sites();
  }
}
