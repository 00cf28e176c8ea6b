package io.vigil.admin.doctor;

import io.vigil.admin.discovery.Member;
import io.vigil.core.base.JsonObject;
import io.vigil.core.observe.InfoFields;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The two sites of a group, as its best-informed node reports them. */
record Sites(String group, Member witness) {
  private static final String LAG = "vigil_group_standby_lag_seconds";
  private static final String CAN_SWITCH = "vigil_group_can_switch";

  /** Empty for a group without a standby site. */
  static Optional<Sites> of(String group, List<Member> nodes) {
    return nodes.stream()
        .filter(each -> each.info.has(LAG))
        .max(
            Comparator.comparingLong(Member::lossEpoch)
                .thenComparing(Member::isPrimary)
                .thenComparingLong(Member::offset))
        .map(witness -> new Sites(group, witness));
  }

  String active() {
    return witness.info.text("vigil_group_active_site");
  }

  String standby() {
    return witness.info.text("vigil_group_standby_site");
  }

  /** Empty unless the votes are moving. */
  String switchingTo() {
    return witness.info.text("vigil_group_switching_to");
  }

  /** Null if the node's release does not tell. */
  Boolean canSwitch() {
    return witness.info.has(CAN_SWITCH) ? Boolean.valueOf(witness.info.is(CAN_SWITCH, "1")) : null;
  }

  /** Why a planned switch would not work now; empty if it would, or if that is unknown. */
  String obstacle() {
    return witness.info.text("vigil_group_switch_obstacle");
  }

  long standbys() {
    return witness.info.number("vigil_group_standbys");
  }

  long online() {
    return witness.info.number("vigil_group_standbys_online");
  }

  long lagMs() {
    String seconds = witness.info.text(LAG);
    return Math.round(1000 * Double.parseDouble(seconds));
  }

  /** Also known for a member that does not reply. Empty for a node of another group. */
  String siteOf(Member node) {
    InfoFields entry = witness.siteMembers().get(node.address);
    return entry == null ? "" : entry.text("site");
  }

  boolean isStandby(Member node) {
    InfoFields entry = witness.siteMembers().get(node.address);
    return entry != null && entry.is("site", standby()) && entry.is("voter", "0");
  }

  String summary() {
    return "%s is active; %s is the standby, %s behind, with %s of %s nodes online%s"
        .formatted(
            active(),
            standby(),
            lagText(),
            online(),
            standbys(),
            switchingTo().isEmpty() ? "" : "; switching to " + switchingTo());
  }

  String lagText() {
    return String.format(Locale.ROOT, "%.2f s", lagMs() / 1e3);
  }

  JsonObject json() {
    return new JsonObject()
        .put("group", group)
        .put("active", active())
        .put("standby", standby())
        .put("switchingTo", switchingTo().isEmpty() ? null : switchingTo())
        .put("canSwitch", canSwitch())
        .put("switchObstacle", obstacle().isEmpty() ? null : obstacle())
        .put("lagMs", lagMs())
        .put("standbys", standbys())
        .put("standbysOnline", online());
  }
}
