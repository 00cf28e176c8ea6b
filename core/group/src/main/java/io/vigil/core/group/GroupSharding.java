package io.vigil.core.group;

import io.vigil.core.consensus.Objection;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import java.util.Optional;

/**
 * Keeps nodes out of a shard that would serve every slot. A view has slots only once the group is
 * one shard of several, and they begin with the number of the spread database and a dot.
 */
public final class GroupSharding {
  private final Group group;
  Runnable review = () -> {};

  GroupSharding(Group group) {
    this.group = group;
  }

  /** The action runs whenever the view, its commit or this node's leadership may have changed. */
  public void onReview(Runnable action) {
    review = action;
  }

  /** What heartbeats say: the spread database, or nothing without {@code vigil-shards}. */
  String line() {
    return group.settings.vigilShards.isSet() ? group.settings.vigilShardsDatabase.text() : "";
  }

  /** True if every member runs with the same directives for shards. */
  public boolean isUnanimous() {
    View view = group.view();
    long others =
        group.roster.peers().stream()
            .filter(peer -> view.hasMember(peer.id()) && !peer.id().equals(group.controls().id()))
            .filter(peer -> peer.heartbeat() != null && peer.heartbeat().shards().equals(line()))
            .map(Peer::id)
            .distinct()
            .count();
    return others >= view.members().size() - 1;
  }

  /** True while a node that replies has another {@code vigil-group} line. */
  public boolean isBeingRenamed() {
    return group.roster.peers().stream()
        .anyMatch(
            peer ->
                peer.replies()
                    && !peer.heartbeat().listDigest().equals(group.founding.listDigest()));
  }

  /** Why this node must not run with its data, or null. */
  public String objectionToData() {
    return objectionTo(line()).map(Objection::text).orElse(null);
  }

  Optional<Objection> objectionTo(Status peer) {
    Heartbeat said = group.view().slots().isEmpty() ? null : Heartbeat.of(peer);
    return said == null ? Optional.empty() : objectionTo(said.shards());
  }

  private Optional<Objection> objectionTo(String line) {
    String slots = group.view().slots();
    int dot = slots.indexOf('.');
    return dot < 0 || slots.startsWith(line + ".")
        ? Optional.empty()
        : Optional.of(
            () ->
                "The group is a shard, so its nodes need vigil-shards and"
                    + " vigil-shards-database "
                    + slots.substring(0, dot)
                    + ".");
  }
}
