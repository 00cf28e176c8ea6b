package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.config.WitnessAddress;
import io.vigil.core.consensus.Objection;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import io.vigil.core.group.health.Vitals;
import io.vigil.core.replication.InfoLines;
import java.util.Optional;

/**
 * Which node of a group is its witness, and who may take part beside it. A node's own line makes it
 * the witness. The others go by its status and the view, so the line can change one node at a time.
 */
public final class GroupWitness {
  private static final String SECOND_WITNESS =
      "the group already has a witness. Give all nodes the same vigil-group-witness line. To move"
          + " the witness, first run CONSISTENCY REMOVE for the old one";

  private final Group group;
  private final WitnessAddress line;

  GroupWitness(Group group) {
    this.group = group;
    this.line = group.settings.vigilGroupWitness;
  }

  public boolean isThisNode() {
    return line.isThisNode();
  }

  /** The group's witness, or the one that the line names until the group has formed; or null. */
  public Address address() {
    if (isThisNode() || group.isLoading() || !group.view().isActive()) {
      return line.address();
    }
    View.Voter voter = group.view().witness();
    return voter == null ? null : Address.parse(voter.name());
  }

  /** Takes this node's address. Returns false if that ends the node. */
  boolean identified(Address self) {
    boolean holdsCopy =
        group.hasData.getAsBoolean()
            || (group.replication.lineage.isSynced() && group.view().isActive());
    if (holdsCopy && line.isSet() && line.text().equalsIgnoreCase(self.joined())) {
      group.log.warning(
          "vigil-group-witness names this node, %s, but its directory holds a copy of the data,"
              + " which a witness would not keep. Nothing has been deleted. Correct the line, or"
              + " start the witness with an empty directory. Exiting.",
          self);
      group.env.host().exit(1);
      return false;
    }
    line.identify(self);
    if (isThisNode()) {
      group.log.notice("This node is the group's witness: it votes, and stores no data.");
    }
    return true;
  }

  /** True for a peer that is, or was last known as, a witness. */
  boolean is(Peer peer) {
    return peer.status() == null
        ? peer.address().equals(address())
        : peer.status().has(Status.WITNESS);
  }

  /** Why that node must neither replicate nor get a vote. */
  Optional<Objection> objectionTo(Status node) {
    return isSecond(node, group.view()) ? Optional.of(() -> SECOND_WITNESS) : Optional.empty();
  }

  /** True if that node is a witness, and the view has another. */
  static boolean isSecond(Status node, View view) {
    View.Voter witness = view.witness();
    return node.has(Status.WITNESS)
        && witness != null
        && !witness.id().equals(node.id())
        && !witness.name().equals(node.nodeId());
  }

  /** What keeps this node, if it is a witness, from its primary; otherwise empty. */
  String hint() {
    boolean hasRival =
        isThisNode() && group.roster.anyMember(peer -> peer.status().has(Status.WITNESS));
    return hasRival ? ", but " + SECOND_WITNESS : "";
  }

  /** True if the group has no primary because only a missing node has the latest writes. */
  boolean awaitsCurrentCopy() {
    return !group.isLoading()
        && group.primary() == null
        && group.view().witness() != null
        && group.nomination.preVote().result() == PreVote.Result.NO_CURRENT_COPY;
  }

  /** True if new writes are stored on one data node or site, or the latest ones were. */
  public boolean hasSingleCopy() {
    return group.primary() == null
        ? awaitsCurrentCopy()
        : group.health.primaryVitals().has(Vitals.SINGLE_COPY);
  }

  void writeInfo(InfoLines out) {
    out.field("vigil_group_witness", address() == null ? "" : address().joined());
    out.field("vigil_group_is_witness", isThisNode() ? 1 : 0);
    out.field("vigil_group_single_copy", hasSingleCopy() ? 1 : 0);
  }
}
