package io.vigil.core.group;

import io.vigil.core.consensus.Objection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** What keeps a node from forming or joining a group; {@code details} fill the kind's text. */
record FoundingVerdict(Kind kind, List<Object> details) implements Objection {
  enum Kind {
    READY(""),
    APART("%s"),
    STRANGER("%s does not count as a member: %s"),
    LISTED_TWICE("vigil-group names this node twice, as %s and %s. List each node once"),
    SAME_ID("%s has the same voter id as this node. Empty the copied data directory"),
    OTHER_GROUP(
        "%s belongs to another group than this node. Correct vigil-group, or empty the"
            + " data directory of each node whose data should go"),
    UNRELATED_TO_GROUP(
        "this node has data that are unrelated to those of the group at %s. Move them away and"
            + " restart it with an empty data directory"),
    LOCKED_OUT(
        "this node cannot log in to %s. It has been removed from the group, or lacks the current"
            + " password"),
    NO_LIST("%s runs without vigil-group. Start it with the same line as this node"),
    LISTS_DIFFER(
        "vigil-group differs on %s from this node's (%s). A new group needs the same addresses on"
            + " every node"),
    TWO_WITNESSES("%s and %s are both witnesses. Give all nodes the same vigil-group-witness line"),
    TOO_OLD("%s runs a release before 0.9.0. Upgrade it to 0.9.0 first"),
    UNRELATED_DATA(
        "%s and %s have unrelated data. Keep those of one node, and restart the others with an"
            + " empty data directory"),
    UNLISTED("no address in vigil-group leads to this node. Add it, or correct its port"),
    UNNAMED("waiting to find this node in vigil-group; no reply from %s%s"),
    GROUP_EXISTS("waiting for the primary of the existing group, whose data this node lacks"),
    SOUGHT(
        "%s expects this node in an existing group. Add it to vigil-group to rejoin, or"
            + " stop it to start afresh"),
    SILENT_NODES("waiting for %s. A new group forms once all its nodes reply"),
    OTHERS_UNNAMED("waiting for the other nodes to find themselves in vigil-group"),
    LISTENING("listening for members of an existing group"),
    OUTSIDE_PRIMARY(
        "%s is a replica of %s. The group forms when that primary runs FAILOVER TO one of its"
            + " nodes, or once replicaof is removed"),
    LEFT_TO_ANOTHER_NODE("waiting for %s to form the group");

    private final String text;

    Kind(String text) {
      this.text = text;
    }

    FoundingVerdict with(Object... details) {
      return new FoundingVerdict(this, List.of(details));
    }
  }

  boolean isReady() {
    return kind == Kind.READY;
  }

  Optional<Objection> objection() {
    return isReady() ? Optional.empty() : Optional.of(this);
  }

  @Override
  public String text() {
    return String.format(Locale.ROOT, kind.text, details.toArray());
  }
}
