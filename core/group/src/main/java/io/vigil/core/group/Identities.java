package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.base.Sequences;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.consensus.Objection;
import io.vigil.core.consensus.Status;
import io.vigil.core.group.IdentityClaim.Seen;
import io.vigil.core.group.Introduction.Holder;
import io.vigil.core.group.Introduction.Reminder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Remembers who has replied from where, and acts on each peer's {@link IdentityClaim}. */
final class Identities {
  private static final int MAX_REFUSED = 16;

  /** A process that was refused, and whether the log says so. */
  private record Refused(long sinceMs, boolean logged) {}

  private final Group group;
  private final Map<Address, Seen> seen = new LinkedHashMap<>();

  /** By run id. */
  private final LinkedHashMap<String, Refused> refused = new LinkedHashMap<>();

  Identities(Group group) {
    this.group = group;
  }

  /** {@code asker} is the node that this one replies to, or null in a request. */
  String introduction(Status asker) {
    IdentityClaim claim = asker != null && isOtherProcess(asker) ? claimOf(asker) : null;
    return new Introduction(
            group.name(),
            group.provenance.isCopy(),
            group.controls().acknowledged(),
            claim == null ? null : claim.holder(),
            claim == null ? null : claim.reminder())
        .encode();
  }

  /** Why the sender of this request must neither get a vote nor replicate. */
  Optional<Objection> objectionTo(Status sender) {
    IdentityClaim claim = isOtherProcess(sender) ? claimOf(sender) : null;
    String objection = claim == null ? null : objection(claim);
    if (objection != null && sender.isRelatedTo(group.controls().status())) {
      noteRefusal(sender, claim.holder(), objection);
    }
    return objection == null ? Optional.empty() : Optional.of(() -> objection);
  }

  /** A restart looks like a second holder until the link to the former process has failed. */
  private void noteRefusal(Status sender, Holder holder, String objection) {
    Refused before = refused.get(runId(sender));
    boolean certain = holder == null || holder.isProven();
    if (certain && (before == null || !before.logged) && !group.provenance.isCopy()) {
      String node = sender.nodeId().isEmpty() ? "a node" : "the node " + sender.nodeId();
      group.log.warning(printable("Refused " + node + ": " + objection + "."));
    }
    refused.put(
        runId(sender),
        before == null
            ? new Refused(group.nowMs(), certain)
            : new Refused(before.sinceMs, certain || before.logged));
    if (refused.size() > MAX_REFUSED) {
      Sequences.removeFirst(refused.entrySet());
    }
  }

  /** Handles the reply to a heartbeat. False if its sender counts for nothing. */
  boolean replied(Address from, Status reply) {
    if (!isOtherProcess(reply)) {
      return true;
    }
    Introduction told = Introduction.of(reply);
    Holder holder = told == null ? null : told.holder();
    if (holder != null && holder.isProven() && isOwn(holder.address()) && isBinding(reply)) {
      group.provenance.markCopy(holder.address());
    }
    if (objectionToReply(reply) != null) {
      return false;
    }
    IdentityClaim claim = claimOf(reply);
    if (claim.isInView()) {
      remember(from, reply, told, claim.lastSeen());
      Reminder reminder = told == null ? null : told.reminder();
      if (reminder != null && reminder.voterId().equals(group.controls().id())) {
        group.controls().recall(reminder.acknowledged(), from);
      }
    }
    return true;
  }

  void renewed(Address from, LogPosition acknowledged) {
    Seen last = seen.get(from);
    if (last != null && acknowledged.isAfter(last.acknowledged())) {
      seen.put(from, new Seen(last.status(), last.runId(), acknowledged));
    }
  }

  /** Why the sender of this reply counts for nothing; null if it does. */
  String objectionToReply(Status reply) {
    Introduction told = Introduction.of(reply);
    Holder holder = told == null ? null : told.holder();
    if (holder != null && (holder.isProven() || !isOwn(holder.address()))) {
      return "it has another member with this node's identity, at "
          + holder.address()
          + ". Stop one of the two, or correct vigil-group";
    }
    return isOtherProcess(reply) ? objection(claimOf(reply)) : null;
  }

  /** A node that has a primary takes nobody else's word for being a copy. */
  private boolean isBinding(Status reply) {
    return claimOf(reply).isInView()
        && !group.consensus().isServing()
        && (!group.consensus().handshakes().isVoting() || reply.has(Status.LEADING));
  }

  private boolean isOwn(Address address) {
    return address.equals(group.self())
        || address.equals(group.view().addressOf(group.controls().id()));
  }

  private void remember(Address from, Status reply, Introduction told, Seen before) {
    LogPosition acknowledged = told == null ? LogPosition.START : told.acknowledged();
    seen.entrySet()
        .removeIf(
            each ->
                each.getValue().status().id().equals(reply.id())
                    || !group.roster.any(peer -> peer.address().equals(each.getKey())));
    seen.put(
        from,
        new Seen(
            reply,
            runId(reply),
            before == null ? acknowledged : before.acknowledged().max(acknowledged)));
  }

  /** True if that process was the last primary of this node's group. */
  boolean wasPrimary(Peer peer) {
    Seen last = seen.get(peer.address());
    return last != null
        && last.runId().equals(peer.heartbeat().runId())
        && last.status().has(Status.LEADING)
        && last.status().position().epoch() >= group.controls().status().promised();
  }

  private IdentityClaim claimOf(Status peer) {
    Refused first = refused.get(runId(peer));
    var judge =
        new IdentityClaim.Judge(
            group.controls().id(),
            group.name(),
            group.provenance.isCopy(),
            group.self(),
            group.roster.found());
    boolean disputed = IdentityClaim.disputed(peer, runId(peer), group.view(), seen) != null;
    return new IdentityClaim(
        peer,
        runId(peer),
        first == null ? Long.MAX_VALUE : first.sinceMs,
        judge,
        group.view(),
        seen,
        disputed ? group.controls().contacts() : List.of());
  }

  private String objection(IdentityClaim claim) {
    return switch (claim.verdict()) {
      case GENUINE -> null;
      case COPY -> "a copy of a member takes part in no group";
      case OTHER_NAME ->
          printable(
              "vigil-group-name differs ('"
                  + Introduction.of(claim.peer()).name()
                  + "' and '"
                  + group.name()
                  + "'). Correct the name, or the addresses in vigil-group");
      case TAKEN -> "it has the identity of the member that runs at " + claim.holder().address();
      case ROLLED_BACK -> "it has lost writes that it had acknowledged";
    };
  }

  /** False too for a node without {@code vigil-group}. */
  private boolean isOtherProcess(Status peer) {
    Heartbeat said = group.roster.heartbeatOf(peer);
    return said != null && !said.runId().equals(group.runId);
  }

  private String runId(Status peer) {
    return group.roster.heartbeatOf(peer).runId();
  }

  private static String printable(String text) {
    return text.replaceAll("[^ -~]", "?");
  }
}
