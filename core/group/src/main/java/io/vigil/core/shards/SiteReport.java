package io.vigil.core.shards;

import io.vigil.core.consensus.View;
import io.vigil.core.group.GroupSites;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;

/**
 * The part of a {@link ShardReport} that says where the shard is active.
 *
 * @param active empty if it has no standby site
 * @param switches see {@link io.vigil.core.consensus.Sites#switches}
 * @param canSwitchTo its standby site if a planned switch would work now; otherwise empty
 */
record SiteReport(String active, boolean switching, long switches, String canSwitchTo) {
  static SiteReport of(View view, GroupSites sites) {
    boolean can = view.sites().exist() && sites.verdict(sites.standby()).canSwitch();
    return new SiteReport(
        sites.active(), view.isSwitching(), view.sites().switches(), can ? sites.standby() : "");
  }

  static SiteReport decode(Fields in) throws Malformed {
    return new SiteReport(in.text(), in.flag(), in.number(), in.text());
  }

  void encode(ByteQueue out) {
    out.text(active).number(switching ? 1 : 0).number(switches).text(canSwitchTo);
  }
}
