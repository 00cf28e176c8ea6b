package io.vigil.core.group;

import io.vigil.core.base.Invariant;
import io.vigil.core.consensus.Sites;
import io.vigil.core.consensus.View;

/** Why a healthy primary gives up its role without being asked. */
enum HandOverMotive {
  NONE,
  REMOVED,
  /** It waits to be its site's last voter, so that the election need not cross the sites. */
  SITE_CHANGING,
  SITE_CHANGED,
  PRIORITY_ZERO,
  /** Only to a node that {@link Failback} names. */
  FAILBACK;

  static HandOverMotive of(View view, boolean isFinal, String id, int priority, boolean failback) {
    Invariant.check(view.isActive(), "a primary without voters hands over");
    if (view.isRemoved(id)) {
      return REMOVED;
    }
    if (!view.sites().wants(id)) {
      return isFinal && isLastOfItsSite(view, id) ? SITE_CHANGED : SITE_CHANGING;
    }
    if (priority == 0) {
      return PRIORITY_ZERO;
    }
    return failback ? FAILBACK : NONE;
  }

  /** The role stays in the wanted site. {@code id} is this node's if it serves, otherwise null. */
  static boolean mayLead(Member heir, View view, String id) {
    boolean leavesSite =
        id != null && view.sites().wants(id) && !view.sites().wants(heir.voterId());
    return heir.isVoter() && heir.priority() > 0 && !view.isRemoved(heir.voterId()) && !leavesSite;
  }

  private static boolean isLastOfItsSite(View view, String id) {
    Sites sites = view.sites();
    return view.isSwitching()
        && sites.hasMajority(sites.wanted(), view::contains)
        && view.voters().stream().allMatch(each -> each.id().equals(id) || sites.wants(each.id()));
  }
}
