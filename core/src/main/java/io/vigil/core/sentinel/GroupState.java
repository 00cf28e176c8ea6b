package io.vigil.core.sentinel;

import java.util.ArrayList;
import java.util.List;

/**
 * The state of a group that only Vigil has. It is stored as one comment line per group, so that a
 * stock Sentinel still starts from the file.
 */
final class GroupState {
  static final String MARK = "#vigil-state";

  private GroupState() {}

  static String encode(MonitoredPrimary group) {
    StateFields out = new StateFields();
    out.put("group", group.name);
    out.put("group-id", group.groupId);
    out.put("strong", group.strong.formed ? "1" : null);
    out.put("primary", group.currentAddress().spaced());
    group.members.write(out);
    group.formerPrimaries.write(out);
    return out.encode();
  }

  /** Restores the configured groups. The state of a damaged line is learned again from peers. */
  static void restore(Sentinel sentinel, List<String> states) {
    List<MonitoredPrimary> withoutState = new ArrayList<>(sentinel.primaries.values());
    for (String text : states) {
      try {
        StateFields in = StateFields.parse(text);
        MonitoredPrimary group = sentinel.primaries.get(in.text("group"));
        if (group != null) {
          read(group, in);
          withoutState.remove(group);
        }
      } catch (IllegalArgumentException damaged) {
        sentinel.env().log().warning("Damaged " + MARK + " line skipped: " + damaged.getMessage());
      }
    }
    for (MonitoredPrimary group : withoutState) {
      if (group.configEpoch != 0) {
        // There was a failover, and the file does not say from which node.
        group.replicas.values().forEach(replica -> group.formerPrimaries.add(replica.address));
      }
    }
  }

  private static void read(MonitoredPrimary group, StateFields in) {
    group.members.read(in);
    group.formerPrimaries.read(in);
    // An edited monitor line may name another data set.
    group.strong.formed = in.has("strong") && in.all("primary").contains(group.address.spaced());
    if (in.has("group-id") && in.all("primary").contains(group.address.spaced())) {
      if (!in.text("group-id").matches("[0-9a-fA-F]{40}")) {
        throw new IllegalArgumentException("'group-id' must be 40 hex digits");
      }
      group.groupId = in.text("group-id");
    }
  }
}
