package io.vigil.core.sentinel.configfile;

import io.vigil.core.env.Log;
import io.vigil.core.propagation.InSyncSet;
import io.vigil.core.sentinel.config.StateFields;
import io.vigil.core.sentinel.group.Group;
import io.vigil.core.sentinel.group.Groups;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import java.util.ArrayList;
import java.util.List;

/**
 * The state of a group that only Vigil has. It is stored as one comment line per group, so that a
 * stock Sentinel still starts from the file.
 */
public final class GroupState {
  static final String MARK = "#vigil-state";

  private GroupState() {}

  static String encode(Group group) {
    MonitoredPrimary primary = group.primary();
    StateFields out = new StateFields();
    out.put("group", primary.name());
    out.put("group-id", primary.groupId());
    group.mode().write(out);
    out.put("primary", primary.currentAddress().spaced());
    out.put("in-sync", primary.inSync().binds() ? primary.inSync().get().encode() : null);
    group.members().write(out);
    primary.formerPrimaries().write(out);
    return out.encode();
  }

  /** Restores the configured groups. The state of a damaged line is learned again from peers. */
  public static void restore(Groups groups, Log log, List<String> states) {
    List<MonitoredPrimary> withoutState = new ArrayList<>(groups.primaries());
    for (String text : states) {
      try {
        StateFields in = StateFields.parse(text);
        Group group = groups.find(in.text("group"));
        if (group != null) {
          read(group, in);
          withoutState.remove(group.primary());
        }
      } catch (IllegalArgumentException damaged) {
        log.warning("Damaged " + MARK + " line skipped: " + damaged.getMessage());
      }
    }
    for (MonitoredPrimary primary : withoutState) {
      if (primary.configEpoch() != 0) {
        // There was a failover, and the file does not say from which node.
        primary.replicas().forEach(replica -> primary.formerPrimaries().add(replica.address()));
      }
    }
  }

  private static void read(Group group, StateFields in) {
    MonitoredPrimary primary = group.primary();
    group.members().read(in);
    primary.formerPrimaries().read(in);
    // An edited monitor line may name another data set.
    if (!in.all("primary").contains(primary.address().spaced())) {
      group.mode().reset();
      return;
    }
    group.mode().read(in);
    in.all("in-sync").forEach(text -> primary.inSync().loaded(InSyncSet.parse(text)));
    if (in.has("group-id")) {
      if (!in.text("group-id").matches("[0-9a-fA-F]{40}")) {
        throw new IllegalArgumentException("'group-id' must be 40 hex digits");
      }
      primary.groupId(in.text("group-id"));
    }
  }
}
