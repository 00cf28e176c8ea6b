package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.base.PlantedBug;
import io.vigil.core.consensus.Contact;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import io.vigil.core.group.Introduction.Holder;
import io.vigil.core.group.Introduction.Reminder;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Checks that a peer is the member that it claims to be. A voter's identity belongs to the process
 * that replies at its address in the view. That process may restart, but not with less than it has
 * acknowledged. Any other node must have this group's name.
 */
final class Identities {
  private static final int MAX_REFUSED = 16;

  /** The last reply of a member, and the most that it has acknowledged under that id. */
  private record Seen(Status status, String runId, LogPosition acknowledged) {}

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
    boolean judges = asker != null && isOtherProcess(asker);
    return new Introduction(
            group.name(),
            group.provenance.isCopy(),
            group.controls().acknowledged(),
            judges ? holderOf(asker) : null,
            judges ? reminderFor(asker) : null)
        .encode();
  }

  /** Why the sender of this request must neither get a vote nor replicate; null if it may. */
  String objectionTo(Status sender) {
    String objection = objection(sender);
    if (objection != null && sender.isRelatedTo(group.controls().status())) {
      noteRefusal(sender, objection);
    }
    return objection;
  }

  /** A restart looks like a second holder until the link to the former process has failed. */
  private void noteRefusal(Status sender, String objection) {
    Refused before = refused.get(runId(sender));
    Holder holder = holderOf(sender);
    boolean certain = holder == null || holder.isProven();
    if (certain && (before == null || !before.logged) && !group.provenance.isCopy()) {
      String node = sender.nodeId().isEmpty() ? "a node" : "the node " + sender.nodeId();
      group.log().warning(printable("Refused " + node + ": " + objection + "."));
    }
    refused.put(
        runId(sender),
        before == null
            ? new Refused(group.nowMs(), certain)
            : new Refused(before.sinceMs, certain || before.logged));
    if (refused.size() > MAX_REFUSED) {
      refused.pollFirstEntry();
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
    if (isInView(reply)) {
      remember(from, reply, told);
      Reminder reminder = told == null ? null : told.reminder();
      if (reminder != null && reminder.voterId().equals(group.controls().id())) {
        group.controls().recall(reminder.acknowledged(), from);
      }
    }
    return true;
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
    return objection(reply);
  }

  /** A node that has a primary takes nobody else's word for being a copy. */
  private boolean isBinding(Status reply) {
    return isInView(reply)
        && !group.consensus().isServing()
        && (!group.consensus().handshakes().isVoting() || reply.has(Status.LEADING));
  }

  private boolean isOwn(Address address) {
    return address.equals(group.self()) || address.equals(addressInView(group.controls().id()));
  }

  private void remember(Address from, Status reply, Introduction told) {
    LogPosition acknowledged = told == null ? LogPosition.START : told.acknowledged();
    Seen before = lastSeen(reply);
    seen.entrySet()
        .removeIf(
            each ->
                each.getValue().status.id().equals(reply.id())
                    || !group.roster.any(peer -> peer.address().equals(each.getKey())));
    seen.put(
        from,
        new Seen(
            reply,
            runId(reply),
            before == null ? acknowledged : before.acknowledged.max(acknowledged)));
  }

  private Seen lastSeen(Status peer) {
    for (Seen each : seen.values()) {
      if (each.status.id().equals(peer.id()) && each.status.group().equals(peer.group())) {
        return each;
      }
    }
    return null;
  }

  /** True if that process was the last primary of this node's group. */
  boolean wasPrimary(Peer peer) {
    Seen last = seen.get(peer.address());
    return last != null
        && last.runId.equals(peer.heartbeat().runId())
        && last.status.has(Status.LEADING)
        && last.status.position().epoch() >= group.controls().status().promised();
  }

  // ---- the rules

  private String objection(Status peer) {
    if (!isOtherProcess(peer)) {
      return null;
    }
    Introduction told = Introduction.of(peer);
    if (group.provenance.isCopy() || (told != null && told.isCopy())) {
      return "a copy of a member takes part in no group";
    }
    if (told != null && !told.name().equals(group.name()) && !isRenaming(peer)) {
      return printable(
          "vigil-group-name differs ('"
              + told.name()
              + "' and '"
              + group.name()
              + "'). Correct the name, or the addresses in vigil-group");
    }
    Holder holder = holderOf(peer);
    if (holder != null) {
      return "it has the identity of the member that runs at " + holder.address();
    }
    return reminderFor(peer) == null ? null : "it has lost writes that it had acknowledged";
  }

  /** The name changes one node at a time, so voters that are where they were may differ in it. */
  private boolean isRenaming(Status peer) {
    Address own = addressInView(group.controls().id());
    Address theirs = addressInView(peer.id());
    return isInView(peer)
        && own != null
        && (group.self() == null || group.self().equals(own))
        && theirs != null
        && theirs.equals(Address.parse(peer.nodeId()));
  }

  /** The running member whose voter id or address that peer claims; null if there is none. */
  private Holder holderOf(Status peer) {
    View view = group.consensus().view();
    boolean known = view.hasMember(peer.id());
    Address claimed = known ? addressInView(peer.id()) : Address.parse(peer.nodeId());
    Seen last = claimed == null ? null : seen.get(claimed);
    if (claimed == null || (last != null && last.runId.equals(runId(peer)))) {
      return null;
    }
    if (claimed.equals(group.roster.found())) {
      boolean holds =
          known ? peer.id().equals(group.controls().id()) : view.hasMember(group.controls().id());
      return holds ? new Holder(claimed, true) : null;
    }
    for (Contact contact : group.controls().contacts()) {
      if (contact.isMember() && contact.address().equals(claimed)) {
        String id = contact.status().id();
        boolean holds = known ? id.equals(peer.id()) : view.hasMember(id);
        if (holds && !runId(contact.status()).equals(runId(peer))) {
          Refused first = refused.get(runId(peer));
          return new Holder(claimed, first != null && contact.askedMs() > first.sinceMs);
        }
      }
    }
    return null;
  }

  /** Not null if that peer has restarted from an older copy of its files. */
  private Reminder reminderFor(Status peer) {
    Seen last = lastSeen(peer);
    boolean forgot =
        last != null
            && last.acknowledged.isAfter(peer.position())
            && !last.runId.equals(runId(peer))
            && !peer.introduction().isEmpty()
            && !peer.isAmnesic()
            && !group.env.hasBug(PlantedBug.STRONG_SHORT_LOG_IGNORED);
    return forgot ? new Reminder(peer.id(), last.acknowledged) : null;
  }

  private Address addressInView(String id) {
    return group.consensus().view().addressOf(id);
  }

  private boolean isInView(Status peer) {
    View view = group.consensus().view();
    return view.isActive() && view.group().equals(peer.group());
  }

  /** False too for a node without {@code vigil-group}, and for the PSYNC of release 0.3.0. */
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
