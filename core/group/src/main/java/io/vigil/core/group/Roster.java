package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Contact;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Who is in the group: which address is this node's own, and which of the others are alive. */
final class Roster {
  /** A node may block on several fsyncs in a row, as when it saves a vote and a manifest. */
  private static final int BLOCKING_FSYNCS = 6;

  private static final long MAX_DISK_MS = 10_000;

  private final Group group;

  /** When each known node last sent a heartbeat of its own, by voter id. */
  private final Map<String, Long> askedMs = new LinkedHashMap<>();

  /** A peer's log had this length at that time. */
  record Progress(long offset, long atMs) {}

  /** From each peer's last reply, which in a steady group is newer than the last step. */
  private final Map<Address, Progress> progress = new LinkedHashMap<>();

  private final Set<Address> down = new LinkedHashSet<>();
  private final Set<Address> vanished = new LinkedHashSet<>();
  private List<Peer> peers = List.of();
  private long refreshedMs;

  /** The listed address at which this process has answered itself. */
  private Address found;

  /** A member has dialed this process, so the group's address for it leads here. */
  private boolean dialed;

  private Address self;
  private String selfName = "";

  private Status lastParsed;
  private Heartbeat lastHeartbeat;

  Roster(Group group) {
    this.group = group;
  }

  /** Null until this node has found itself in the list or in its view. */
  Address self() {
    return self;
  }

  /** Null until this process has answered itself at a listed address. */
  Address found() {
    return found;
  }

  /** {@link #self} as text, or empty. */
  String selfName() {
    return selfName;
  }

  /** This node's entry of {@link #members}; null while {@link #self} is. */
  Member selfMember() {
    return self == null ? null : member(self, group.view());
  }

  List<Peer> peers() {
    return peers;
  }

  /** The list is a seed. A node that it does not name can be the primary, so peers point there. */
  List<Address> addressesToDial() {
    Set<Address> addresses = new LinkedHashSet<>(group.provenance.seeds());
    for (Peer peer : peers) {
      if (peer.isMember() && peer.heartbeat().primary() != null) {
        addresses.add(peer.heartbeat().primary());
      }
    }
    if (group.primary() != null) {
      addresses.add(group.primary());
    }
    group.unlisted.addTo(addresses);
    addresses.remove(found);
    return List.copyOf(addresses);
  }

  long patienceMs(Heartbeat heartbeat) {
    long diskMs = heartbeat == null ? 0 : Math.min(heartbeat.diskMs(), MAX_DISK_MS);
    return Math.max(group.timeoutMs(), BLOCKING_FSYNCS * diskMs);
  }

  /**
   * A peer's own heartbeats show that it lives while it turns this node's away, as at {@code
   * maxclients}. That does not help a replica that cannot replicate from it.
   */
  void askedBy(Status sender) {
    dialed |= sender.group().equals(group.view().group());
    boolean counts = !sender.has(Status.LEADING) || group.consensus().handshakes().isVoting();
    for (Peer peer : peers) {
      if (counts && peer.id().equals(sender.id()) && peer.status().hasSameRoleAs(sender)) {
        askedMs.put(sender.id(), group.nowMs());
      }
    }
  }

  void heard(Address from, long offset) {
    progress.put(from, new Progress(offset, group.nowMs()));
  }

  void reported(Address from, Status reply) {
    Heartbeat said = heartbeatOf(reply);
    if (said != null) {
      heard(from, said.offset());
    }
  }

  /** Only for a peer with a heartbeat. */
  Progress progressOf(Peer peer) {
    Progress latest = progress.get(peer.address());
    return new Progress(latest.offset, Math.max(latest.atMs, refreshedMs - peer.silentMs()));
  }

  /** Parses each reply once, although every step looks at it. */
  @SuppressWarnings("ReferenceEquality")
  Heartbeat heartbeatOf(Status status) {
    for (Peer peer : peers) {
      if (peer.status() == status) {
        return peer.heartbeat();
      }
    }
    if (status != lastParsed) {
      lastParsed = status;
      lastHeartbeat = Heartbeat.of(status);
    }
    return lastHeartbeat;
  }

  void refresh() {
    group.provenance.step();
    long nowMs = group.nowMs();
    List<Peer> next = new ArrayList<>();
    for (Contact contact : group.controls().contacts()) {
      Status status = contact.status();
      Heartbeat heartbeat = status == null ? null : heartbeatOf(status);
      boolean isSelf = heartbeat != null && heartbeat.runId().equals(group.runId);
      if (isSelf && found == null && group.settings.vigilGroup.get().contains(contact.address())) {
        found = contact.address();
      }
      if (!contact.address().equals(found)) {
        long heardMs = contact.heardMs();
        if (status != null) {
          heardMs = Math.max(heardMs, askedMs.getOrDefault(status.id(), heardMs));
        }
        long leftMs = group.controls().leftMs(patienceMs(heartbeat), heardMs);
        next.add(new Peer(contact, heartbeat, nowMs - heardMs, leftMs));
      }
    }
    peers = next;
    refreshedMs = nowMs;
    progress.keySet().removeIf(address -> at(address) == null);
    askedMs.keySet().removeIf(id -> !any(peer -> peer.id().equals(id)));
    identify();
    group.provenance.followFork();
  }

  boolean anyMember(Predicate<Peer> which) {
    return any(peer -> peer.isMember() && which.test(peer));
  }

  boolean any(Predicate<Peer> which) {
    for (Peer peer : peers) {
      if (which.test(peer)) {
        return true;
      }
    }
    return false;
  }

  private void identify() {
    Address known = found == null && self == null ? nameInView() : found;
    if (known != null && !known.equals(self) && group.witness.identified(known)) {
      self = known;
      selfName = known.toString();
      group.log.notice("This node is " + self + " in the group " + group.name() + ".");
      group.controls().renamed();
    }
  }

  /**
   * For a node that cannot dial itself. Nobody dials a clone, which so stays without a name. A node
   * whose file has taken the nodes' rights away refuses every caller, itself included.
   */
  private Address nameInView() {
    Address named = group.view().addressOf(group.controls().id());
    boolean refuses =
        any(peer -> peer.address().equals(named) && peer.contact().failedWith("NOPERM"));
    return (dialed || refuses) && !group.provenance.isApart() ? named : null;
  }

  void reportChanges() {
    down.removeIf(address -> !any(peer -> peer.address().equals(address)));
    for (Peer peer : peers) {
      if (peer.heartbeat() == null || peer.address().equals(self)) {
        continue;
      }
      if (!peer.isReachable() && down.add(peer.address())) {
        group.log.notice("The node " + peer.address() + " is down: " + cause(peer) + ".");
        group.report(GroupEvent.Kind.MEMBER_DOWN, peer.address(), cause(peer));
      } else if (peer.isReachable() && down.remove(peer.address())) {
        group.log.notice("The node " + peer.address() + " replies again.");
        group.report(GroupEvent.Kind.MEMBER_UP, peer.address(), "");
      }
      if (Presence.of(peer) == Presence.UNREACHABLE) {
        vanished.add(peer.address());
      }
    }
    vanished.retainAll(down);
  }

  /** True if the peer's machine has been unreachable at some time since its last reply. */
  boolean hasVanished(Peer peer) {
    return vanished.contains(peer.address());
  }

  static String cause(Peer peer) {
    if (peer.replies() && peer.contact().isStranger()) {
      return "the process at its address does not count as a member";
    }
    return peer.contact().isGone()
        ? "its process has ended"
        : "no reply for " + peer.silentMs() + " ms";
  }

  /** The members, or the listed nodes before there are any, and other nodes that take part. */
  List<Member> members() {
    View view = group.view();
    Set<Address> addresses = new LinkedHashSet<>();
    if (view.isActive() && !group.provenance.isApart()) {
      view.members().forEach(voter -> addresses.add(Address.parse(voter.name())));
    } else {
      // Clients and proxies dial these, so a copy names no voter of its original either.
      addresses.addAll(group.provenance.seeds());
    }
    addresses.add(self);
    addresses.add(group.primary());
    for (Peer peer : peers) {
      if (peer.isMember() && !view.hasMember(peer.id())) {
        addresses.add(addressOf(peer));
      }
    }
    addresses.remove(null);
    return addresses.stream().map(address -> member(address, view)).toList();
  }

  /** A node that is listed under another address than its own is still one member. */
  static Address addressOf(Peer peer) {
    Address own = Address.parse(peer.status().nodeId());
    return own == null ? peer.address() : own;
  }

  private Member member(Address address, View view) {
    boolean isPrimary = address.equals(group.primary());
    if (address.equals(self)) {
      String id = group.controls().id();
      return new Member(
          address,
          id,
          group.runId,
          true,
          view.contains(id) && !group.consensus().isAmnesic(),
          isPrimary,
          true,
          0,
          group.offset(),
          group.priority(),
          group.readPort(),
          group.isAnnounced());
    }
    Peer peer = at(address);
    if (peer == null || peer.heartbeat() == null || peer.contact().isStranger()) {
      boolean votes =
          group.provenance.isApart()
              || view.voters().stream().anyMatch(v -> v.name().equals(address.toString()));
      long silentMs = peer == null ? 0 : peer.silentMs();
      boolean announced = !address.equals(group.witness.address());
      return new Member(
          address, "", "", false, votes, isPrimary, false, silentMs, 0, 0, 0, announced);
    }
    Heartbeat heard = peer.heartbeat();
    return new Member(
        address,
        peer.id(),
        heard.runId(),
        false,
        view.contains(peer.id()) && !peer.status().isAmnesic(),
        isPrimary,
        peer.isReachable(),
        peer.silentMs(),
        progressOf(peer).offset(),
        heard.priority(),
        heard.readPort(),
        heard.announced());
  }

  /** Null if that address is not dialed. */
  Peer at(Address address) {
    Peer best = null;
    for (Peer peer : peers) {
      boolean matches =
          peer.address().equals(address) || (peer.isMember() && addressOf(peer).equals(address));
      best = matches && (best == null || !best.isReachable()) ? peer : best;
    }
    return best;
  }
}
