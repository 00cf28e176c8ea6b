package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Contact;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import io.vigil.core.group.Introduction.Holder;
import io.vigil.core.group.Introduction.Reminder;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Checks that a peer is the member that it claims to be. A voter's identity belongs to the process
 * that replies at its address in the view. That process may restart, but not with less than it has
 * acknowledged. Any other node must have this group's name.
 *
 * @param refusedMs when that process was first refused
 * @param contacts needed only if an address is {@link #disputed}
 */
record IdentityClaim(
    Status peer,
    String runId,
    long refusedMs,
    Judge judge,
    View view,
    Map<Address, Seen> seen,
    List<Contact> contacts) {
  enum Verdict {
    GENUINE,
    COPY,
    OTHER_NAME,
    TAKEN,
    ROLLED_BACK
  }

  /** This node; see {@link Roster#self} and {@link Roster#found}. */
  record Judge(String id, String groupName, boolean isCopy, Address self, Address found) {}

  /** The last reply of a member, and the most that it has acknowledged under that id. */
  record Seen(Status status, String runId, LogPosition acknowledged) {}

  Verdict verdict() {
    Introduction told = Introduction.of(peer);
    if (judge.isCopy || (told != null && told.isCopy())) {
      return Verdict.COPY;
    }
    if (told != null && !told.name().equals(judge.groupName) && !isRenaming()) {
      return Verdict.OTHER_NAME;
    }
    if (holder() != null) {
      return Verdict.TAKEN;
    }
    return reminder() == null ? Verdict.GENUINE : Verdict.ROLLED_BACK;
  }

  boolean isInView() {
    return view.isActive() && view.group().equals(peer.group());
  }

  /** The name changes one node at a time, so voters that are where they were may differ in it. */
  private boolean isRenaming() {
    Address own = view.addressOf(judge.id);
    Address theirs = view.addressOf(peer.id());
    return isInView()
        && own != null
        && (judge.self == null || judge.self.equals(own))
        && theirs != null
        && theirs.equals(Address.parse(peer.nodeId()));
  }

  /** The address that a peer claims, unless its process has replied from there; otherwise null. */
  static Address disputed(Status peer, String runId, View view, Map<Address, Seen> seen) {
    Address claimed =
        view.hasMember(peer.id()) ? view.addressOf(peer.id()) : Address.parse(peer.nodeId());
    Seen last = claimed == null ? null : seen.get(claimed);
    return last != null && last.runId.equals(runId) ? null : claimed;
  }

  /** The running member whose voter id or address that peer claims; null if there is none. */
  Holder holder() {
    Address claimed = disputed(peer, runId, view, seen);
    if (claimed == null) {
      return null;
    }
    Predicate<String> holds = view.hasMember(peer.id()) ? peer.id()::equals : view::hasMember;
    if (claimed.equals(judge.found)) {
      return holds.test(judge.id) ? new Holder(claimed, true) : null;
    }
    return contacts.stream()
        .filter(each -> each.isMember() && each.address().equals(claimed))
        .filter(each -> holds.test(each.status().id()))
        .filter(each -> !Heartbeat.of(each.status()).runId().equals(runId))
        .map(each -> new Holder(claimed, each.askedMs() > refusedMs))
        .findFirst()
        .orElse(null);
  }

  /** Not null if that peer has restarted from an older copy of its files. */
  Reminder reminder() {
    Seen last = lastSeen();
    boolean forgot =
        last != null
            && last.acknowledged.isAfter(peer.position())
            && !last.runId.equals(runId)
            && !peer.introduction().isEmpty()
            && !peer.isAmnesic();
    return forgot ? new Reminder(peer.id(), last.acknowledged) : null;
  }

  Seen lastSeen() {
    for (Seen each : seen.values()) {
      if (each.status.id().equals(peer.id()) && each.status.group().equals(peer.group())) {
        return each;
      }
    }
    return null;
  }
}
