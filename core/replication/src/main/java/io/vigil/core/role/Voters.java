package io.vigil.core.role;

import io.vigil.core.consensus.Controls;
import java.util.LinkedHashMap;
import java.util.Map;

/** A group's voters and standbys, for the layers that do not see consensus. */
public record Voters(Replication node) {
  /** Their addresses by voter id; empty until the group has formed. */
  public Map<String, String> names() {
    Map<String, String> names = new LinkedHashMap<>();
    node.consensus().view().members().forEach(voter -> names.put(voter.id(), voter.name()));
    return names;
  }

  /** The id of the group; empty until it has formed. */
  public String group() {
    return node.consensus().view().group();
  }

  public long epoch() {
    return node.consensus().view().epoch();
  }

  /** Changes whenever the members do, within an epoch. */
  public long version() {
    return node.consensus().view().version();
  }

  /** See {@link Controls#heardOfEpoch}. */
  public void heardOfEpoch(long epoch) {
    Controls controls = new Controls(node.consensus());
    if (controls.isRunning() && controls.mayChangeRole()) {
      controls.heardOfEpoch(epoch);
    }
  }

  public boolean isRemoved(String voterId) {
    return node.consensus().view().isRemoved(voterId);
  }

  /** This node's address in its group, or empty while that is unknown. */
  public String ownName() {
    Controls controls = new Controls(node.consensus());
    return controls.isRunning() ? controls.status().nodeId() : "";
  }
}
