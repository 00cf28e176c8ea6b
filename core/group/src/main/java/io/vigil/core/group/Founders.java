package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.base.Invariant;
import io.vigil.core.consensus.Status;
import io.vigil.core.group.FoundingVerdict.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides when a new group forms and which node leads it first. Every listed node must reply with
 * the same list and remember no group, so a wiped or isolated node cannot form a second one. Data
 * from before the group are never overwritten by unrelated data.
 *
 * @param self its address is null until this node has found itself
 * @param exclusion what {@link Provenance} and {@link Identities} have found
 * @param seeker a member of an existing group that has lately dialed this node, or null
 */
record Founders(
    Founder self,
    Status own,
    String runId,
    List<Address> listed,
    int port,
    String listDigest,
    List<Peer> peers,
    Predicate<Peer> mayJoin,
    FoundingVerdict exclusion,
    boolean remembersGroup,
    String seeker,
    boolean listening,
    boolean succeedsOutsider) {
  record Founder(
      Address address, Heartbeat.Data data, long offset, int priority, Address outsidePrimary) {
    static Founder of(Peer peer) {
      Heartbeat said = peer.heartbeat();
      return new Founder(
          peer.address(), said.data(), said.offset(), said.priority(), said.outsidePrimary());
    }
  }

  private static final Comparator<Founder> BY_DATA =
      Comparator.comparing((Founder each) -> each.outsidePrimary != null)
          .thenComparing(each -> each.data == null)
          .thenComparingLong(each -> each.data == null ? 0 : -each.data.epoch())
          .thenComparingLong(each -> each.data == null ? 0 : -each.offset);

  private static final Comparator<Founder> FIRST =
      BY_DATA
          .thenComparingLong(each -> Nomination.preference(each.priority))
          .thenComparing(each -> each.address.toString(), String.CASE_INSENSITIVE_ORDER);

  /** Whether this node forms the group now. */
  FoundingVerdict verdict() {
    FoundingVerdict readiness = readiness();
    if (!readiness.isReady()) {
      return readiness;
    }
    Invariant.check(!own.has(Status.ACTIVE), "a member forms a second group");
    Founder replica =
        all()
            .filter(each -> each.outsidePrimary != null && !isWitness(each))
            .findFirst()
            .orElse(null);
    if (replica != null && !succeedsOutsider) {
      return Kind.OUTSIDE_PRIMARY.with(replica.address, replica.outsidePrimary);
    }
    Founder first = all().filter(each -> !isWitness(each)).min(FIRST).orElseThrow();
    // While any node follows the outside primary, only its successor may form the group.
    boolean leads =
        first.address.equals(self.address)
            || (replica != null && BY_DATA.compare(self, first) == 0 && !isWitness(self));
    return leads ? readiness : Kind.LEFT_TO_ANOTHER_NODE.with(first.address);
  }

  /** Whether any node could form the group now. */
  FoundingVerdict readiness() {
    List<Peer> silent = peers.stream().filter(peer -> !peer.isMember()).toList();
    if (self.address == null && silent.isEmpty() && !peers.isEmpty()) {
      return Kind.UNLISTED.with();
    }
    FoundingVerdict conflict = conflict();
    if (!conflict.isReady()) {
      return conflict;
    }
    if (self.address == null) {
      return Kind.UNNAMED.with(describe(silent), portHint(silent));
    }
    if (remembersGroup || members().map(Peer::status).anyMatch(Founders::isInGroup)) {
      return Kind.GROUP_EXISTS.with();
    }
    if (seeker != null) {
      return Kind.SOUGHT.with(seeker);
    }
    if (!silent.isEmpty()) {
      return Kind.SILENT_NODES.with(describe(silent));
    }
    if (!members()
        .allMatch(peer -> peer.status().nodeId().equalsIgnoreCase(peer.address().toString()))) {
      return Kind.OTHERS_UNNAMED.with();
    }
    return (listening ? Kind.LISTENING : Kind.READY).with();
  }

  /** Finds a fault of the set-up that only the operator can correct. */
  FoundingVerdict conflict() {
    if (!exclusion.isReady()) {
      return exclusion;
    }
    String twice = replying(peer -> isSelf(peer) && listed.contains(peer.address()));
    if (self.address != null && !twice.isEmpty() && !own.has(Status.ACTIVE)) {
      return Kind.LISTED_TWICE.with(self.address, twice);
    }
    String copies = replying(peer -> !isSelf(peer) && peer.id().equals(own.id()));
    if (!copies.isEmpty()) {
      return Kind.SAME_ID.with(copies);
    }
    String others = replying(peer -> own.has(Status.ACTIVE) && !own.isRelatedTo(peer.status()));
    if (!others.isEmpty()) {
      return Kind.OTHER_GROUP.with(others);
    }
    String groups = replying(mayJoin.negate());
    if (!groups.isEmpty()) {
      return Kind.UNRELATED_TO_GROUP.with(groups);
    }
    boolean exists =
        remembersGroup || !replying(peer -> peer.status().has(Status.FORMED)).isEmpty();
    return exists ? lockout() : conflictAtFormation();
  }

  /** A node that was removed while it was down learns nothing more if the password has changed. */
  private FoundingVerdict lockout() {
    String refusing = names(peer -> peer.contact().failedWith("WRONGPASS", "NOAUTH"));
    return refusing.isEmpty() || members().findAny().isPresent()
        ? Kind.READY.with()
        : Kind.LOCKED_OUT.with(refusing);
  }

  private FoundingVerdict conflictAtFormation() {
    String older =
        names(peer -> peer.status() != null && !peer.status().isSupported() && peer.isAlive());
    if (!older.isEmpty()) {
      return Kind.TOO_OLD.with(older);
    }
    String plain =
        names(peer -> peer.status() != null && peer.heartbeat() == null && peer.isAlive());
    if (!plain.isEmpty()) {
      return Kind.NO_LIST.with(plain);
    }
    String differing = replying(peer -> !peer.heartbeat().listDigest().equals(listDigest));
    if (!differing.isEmpty()) {
      String line = listed.stream().map(Address::joined).collect(Collectors.joining(" "));
      return Kind.LISTS_DIFFER.with(differing, line);
    }
    List<Address> witnesses = all().filter(this::isWitness).map(Founder::address).toList();
    if (witnesses.size() > 1) {
      return Kind.TWO_WITNESSES.with(witnesses.get(0), witnesses.get(1));
    }
    List<Founder> holders = all().filter(each -> each.data != null).sorted(FIRST).toList();
    for (Founder other : holders) {
      if (!other.data.isRelatedTo(holders.get(0).data.histories())) {
        return Kind.UNRELATED_DATA.with(holders.get(0).address, other.address);
      }
    }
    return Kind.READY.with();
  }

  private boolean isWitness(Founder node) {
    return node.address.equals(self.address)
        ? own.has(Status.WITNESS)
        : members()
            .anyMatch(
                peer -> peer.address().equals(node.address) && peer.status().has(Status.WITNESS));
  }

  private Stream<Peer> members() {
    return peers.stream().filter(Peer::isMember);
  }

  private Stream<Founder> all() {
    return Stream.concat(Stream.of(self), members().map(Founder::of))
        .filter(each -> each.address != null);
  }

  private static boolean isInGroup(Status peer) {
    return peer.has(Status.ACTIVE) || peer.has(Status.FORMED);
  }

  private boolean isSelf(Peer peer) {
    return peer.heartbeat().runId().equals(runId);
  }

  private String replying(Predicate<Peer> which) {
    return names(peer -> peer.replies() && which.test(peer));
  }

  private String names(Predicate<Peer> which) {
    return peers.stream()
        .filter(which)
        .map(peer -> peer.address().toString())
        .collect(Collectors.joining(" and "));
  }

  private String portHint(List<Peer> silent) {

    return silent.stream().allMatch(peer -> peer.address().port() == port)
        ? ""
        : ". This node listens on port " + port + ", which its entry must have or be forwarded to";
  }

  private static String describe(List<Peer> silent) {
    return silent.stream()
        .map(
            peer ->
                peer.contact().failure().isEmpty()
                    ? peer.address().toString()
                    : peer.address() + " (" + peer.contact().failure() + ")")
        .collect(Collectors.joining(" and "));
  }
}
