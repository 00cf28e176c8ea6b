package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Calls the first group for as long as that does not poll this shard. */
final class Joining implements RespLink.Events {
  static final String REMOVED = "REMOVED";

  /** The reply of a first group that has lost the shared state, and wants this shard's copy. */
  static final String SEND_STATE = "STATE";

  /** The note of a removed shard, whose copies of the map and the users are outdated. */
  private static final String LEFT = "removed";

  static final long REPEAT_MS = 200;
  private static final long UNPOLLED_MS = 2 * ShardLink.POLL_MS;

  private final Shards node;
  private RespLink link;
  private Address dialed;
  private long calledMs = Long.MIN_VALUE / 2;
  private long polledMs = Long.MIN_VALUE / 2;
  private String problem = "";
  private boolean sendsState;

  Joining(Shards node) {
    this.node = node;
  }

  static String text(List<Address> nodes) {
    return String.join(",", nodes.stream().map(Address::joined).toList());
  }

  /** Empty on a replica, and in a shard that works. */
  String waitingFor() {
    if (!node.own.isPrimary() || !problem.isEmpty() || node.own.isSettled()) {
      return node.own.isPrimary() ? problem : "";
    }
    return "the first group to confirm this shard's slots, for which all shards must reply";
  }

  boolean hasLeft() {
    return node.entries.note(LEFT) != null;
  }

  void polled() {
    polledMs = node.nowMs();
    problem = "";
    close();
  }

  void step() {
    Address primary = node.directory.first().primary();
    if (link != null
        && (!dialed.equals(primary)
            || (link.pendingReplies() > 0 && link.isStale(LinkPolicy.RELAY)))) {
      close();
    }
    if (node.nowMs() - polledMs < UNPOLLED_MS || node.nowMs() - calledMs < REPEAT_MS) {
      return;
    }
    calledMs = node.nowMs();
    if (hasLeft()) {
      waitFor(
          "nothing: "
              + Phrase.SHARD_REMOVED.text
              + ". Stop it, or delete its nodes' files to add it again");
    } else if (node.map() != null && node.directory.hasDroppedLine(node.map().first().id())) {
      waitFor("the first group, which runs alone without vigil-shards. Stop this shard");
      noteRefusal();
    } else if (primary == null) {
      problem = "the first group: " + node.directory.first().problem("node");
    } else if (node.map() == null && !node.group.sharding().isUnanimous()) {
      waitFor("all nodes of this group to run with the same vigil-shards directives");
    } else if (link == null) {
      dialed = primary;
      link = node.log.connect(primary, LinkPolicy.RELAY, this);
    } else if (link.isOpen() && link.pendingReplies() == 0) {
      opened();
    }
  }

  @Override
  public void opened() {
    List<String> words =
        List.of(
            "JOIN",
            node.own.groupId(),
            Integer.toString(node.slots.database()),
            node.host.isEmpty() ? "empty" : "data",
            text(node.nodes()),
            node.map() == null ? "-" : node.map().encode(),
            sendsState ? new String(node.state().whole(), StandardCharsets.ISO_8859_1) : "-");
    sendsState = false;
    link.send(this::answered, node.own.request(words));
  }

  private void answered(Reply reply) {
    if (reply instanceof Reply.Failure error && !error.isError("TRYAGAIN")) {
      waitFor("the first group, which says: " + error.text());
      // After other errors, a shard with a map still owns its slots.
      if (node.map() == null || error.text().endsWith(Phrase.FOREIGN_SHARD.text)) {
        noteRefusal();
      }
    } else if (reply instanceof Reply.Bulk answer && answer.text().equals(SEND_STATE)) {
      sendsState = true;
    } else if (reply instanceof Reply.Bulk answer && answer.text().equals(REMOVED)) {
      if (node.own.isFree() && node.entries.mayPublish()) {
        node.entries.note(LEFT, "1");
        node.own.unsettle();
      }
    }
  }

  /** The next copy of the first group's shared state removes the note. */
  private void noteRefusal() {
    if (node.own.isFree() && node.entries.mayPublish()) {
      node.entries.note(Standing.WAITING, problem);
    }
  }

  private void waitFor(String what) {
    if (!what.equals(problem)) {
      problem = what;
      node.logger.warning("This group is not a working shard. It waits for " + what + ".");
    }
  }

  @Override
  public void closed(String reason) {
    link = null;
    problem = "the first group's primary " + dialed + ": " + reason;
  }

  void close() {
    if (link != null) {
      link.close();
      link = null;
    }
  }
}
