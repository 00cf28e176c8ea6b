package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.base.PlantedBug;
import io.vigil.core.consensus.Status;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.replica.Lineage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * Decides when a new group forms and which node leads it first. Every listed node must reply with
 * the same list and remember no group, so a wiped or isolated node cannot form a second one. Data
 * from before the group are never overwritten by unrelated data.
 */
final class Founding {
  /** Enough of a random id to tell histories apart. */
  private static final int HISTORY_CHARS = 16;

  /** Members of an existing group redial several times within this. */
  private static final long DISCOVERY_MS = 250;

  private static final long SOUGHT_MS = 5_000;

  private static final Comparator<Founder> BY_DATA =
      Comparator.comparing((Founder each) -> each.said().outsidePrimary() != null)
          .thenComparing(each -> each.said().data() == null)
          .thenComparingLong(each -> each.said().data() == null ? 0 : -each.said().data().epoch())
          .thenComparingLong(each -> each.said().data() == null ? 0 : -each.said().offset());

  private static final Comparator<Founder> FIRST =
      BY_DATA
          .thenComparingLong(each -> Nomination.preference(each.said().priority()))
          .thenComparing(each -> each.address().toString(), String.CASE_INSENSITIVE_ORDER);

  private record Founder(Address address, Heartbeat said) {}

  private final Group group;
  private final String listDigest;

  /** A member of an existing group that has lately dialed this node, which need not list it. */
  private String seeker = "";

  private long soughtMs = Long.MIN_VALUE / 2;

  Founding(Group group) {
    this.group = group;
    String sorted =
        group.settings.vigilGroup.get().stream()
            .map(each -> each.toString().toLowerCase(Locale.ROOT))
            .sorted()
            .collect(Collectors.joining(" "));
    CRC32C crc = new CRC32C();
    crc.update(sorted.getBytes(StandardCharsets.ISO_8859_1));
    this.listDigest = Long.toHexString(crc.getValue());
  }

  String listDigest() {
    return listDigest;
  }

  void askedBy(Status sender) {
    if (sender.has(Status.ACTIVE) && sender.has(Status.FORMED)) {
      seeker = sender.nodeId();
      soughtMs = group.nowMs();
    }
  }

  /** Null if this node is empty, or its data are a group's. */
  Heartbeat.Data ownData() {
    boolean inGroup = !group.controls().rememberedGroup().isEmpty();
    return inGroup || !group.hasData.getAsBoolean() ? null : history();
  }

  /** What a primary tells, so that a latecomer with a copy of its first data can join. */
  Heartbeat.Data history() {
    ReplicationStream stream = group.replication.primary.stream();
    Lineage lineage = group.replication.lineage;
    List<String> ids = new ArrayList<>();
    for (String id : List.of(stream.id(), stream.secondId(), lineage.announced().group())) {
      if (id.length() >= HISTORY_CHARS && !id.equals(ReplicationStream.NO_ID)) {
        ids.add(id.substring(0, HISTORY_CHARS));
      }
    }
    return new Heartbeat.Data(lineage.epoch(), ids);
  }

  /** False if joining that peer's group would destroy data that it does not descend from. */
  boolean mayJoin(Status peer, Heartbeat said) {
    Heartbeat.Data own = ownData();
    // A founder has compared the data before it asked for votes, and may have renamed them since.
    boolean voted =
        group.controls().status().promised() > 0 && listDigest.equals(said.listDigest());
    return own == null
        || voted
        || peer.group().isEmpty()
        || (said.data() != null && own.isRelatedTo(said.data().histories()));
  }

  /** A fault of the set-up that only the operator can correct, with its remedy; null if none. */
  String conflict() {
    if (group.provenance.problem() != null) {
      return group.provenance.problem();
    }
    for (Peer peer : group.roster.peers()) {
      boolean refused = peer.replies() && peer.contact().isStranger();
      String objection = refused ? group.identities.objectionToReply(peer.status()) : null;
      if (objection != null) {
        return peer.address() + " does not count as a member: " + objection;
      }
    }
    Status own = group.controls().status();
    String twice = names(peer -> peer.replies() && isSelf(peer) && isListed(peer));
    if (group.self() != null && !twice.isEmpty() && !own.has(Status.ACTIVE)) {
      return "vigil-group names this node twice, as "
          + group.self()
          + " and "
          + twice
          + ". List each node once";
    }
    String copies = names(peer -> peer.replies() && !isSelf(peer) && peer.id().equals(own.id()));
    if (!copies.isEmpty()) {
      return copies + " has the same voter id as this node. Empty the copied data directory";
    }
    String others = names(peer -> peer.replies() && isOtherGroup(own, peer.status()));
    if (!others.isEmpty()) {
      return others
          + " belongs to another group than this node. Correct vigil-group, or empty the"
          + " data directory of the node that should join";
    }
    String groups = names(peer -> peer.replies() && !mayJoin(peer.status(), peer.heartbeat()));
    if (!groups.isEmpty()) {
      return "this node has data that are unrelated to those of the group at "
          + groups
          + ". Move them away and restart it with an empty data directory";
    }
    boolean exists =
        !group.controls().rememberedGroup().isEmpty()
            || !names(peer -> peer.replies() && peer.status().has(Status.FORMED)).isEmpty();
    return exists ? lockout() : conflictAtFormation();
  }

  /** A node that was removed while it was down learns nothing more if the password has changed. */
  private String lockout() {
    String refusing = names(peer -> peer.contact().failure().matches(".*(WRONGPASS|NOAUTH).*"));
    return refusing.isEmpty() || group.roster.any(Peer::isMember)
        ? null
        : "this node cannot log in to "
            + refusing
            + ". It has been removed from the group, or lacks the current password";
  }

  private static boolean isOtherGroup(Status own, Status peer) {
    return own.has(Status.ACTIVE) && !own.isRelatedTo(peer);
  }

  private String conflictAtFormation() {
    String plain =
        names(peer -> peer.status() != null && peer.heartbeat() == null && peer.isAlive());
    if (!plain.isEmpty()) {
      return plain + " runs without vigil-group. Start it with the same line as this node";
    }
    String differing =
        names(peer -> peer.replies() && !peer.heartbeat().listDigest().equals(listDigest));
    if (!differing.isEmpty()) {
      return "vigil-group differs on "
          + differing
          + " from this node's ("
          + group.settings.vigilGroup.text()
          + "). A new group needs the same addresses on every node";
    }
    List<Founder> holders =
        founders().stream().filter(each -> each.said().data() != null).sorted(FIRST).toList();
    for (Founder other : holders) {
      if (!other.said().data().isRelatedTo(holders.getFirst().said().data().histories())) {
        return holders.getFirst().address()
            + " and "
            + other.address()
            + " have unrelated data. Keep those of one node, and restart the others with an empty"
            + " data directory";
      }
    }
    return null;
  }

  /** Why this node does not form the group now; null if it does. */
  String obstacle() {
    String missing = missingFounders();
    if (missing != null) {
      return missing;
    }
    for (Founder each : founders()) {
      if (each.said().outsidePrimary() != null && !group.outside.wasPromoted()) {
        return each.address()
            + " is a replica of "
            + each.said().outsidePrimary()
            + ". The group forms when that primary runs FAILOVER TO one of its nodes, or once"
            + " replicaof is removed";
      }
    }
    Founder first = founders().stream().min(FIRST).orElseThrow();
    if (!first.address().equals(group.self()) && !succeedsOutsiderBefore(first)) {
      return "waiting for " + first.address() + " to form the group";
    }
    return null;
  }

  /** While any node follows the outside primary, only its successor may form the group. */
  private boolean succeedsOutsiderBefore(Founder first) {
    Founder self = new Founder(group.self(), group.manager.heartbeat());
    return BY_DATA.compare(self, first) == 0
        && founders().stream().anyMatch(each -> each.said().outsidePrimary() != null);
  }

  /** Why no node could form the group now; null if all are ready. */
  String missingFounders() {
    String conflict = conflict();
    List<Peer> silent = group.roster.peers().stream().filter(peer -> !peer.isMember()).toList();
    if (group.self() == null && silent.isEmpty() && !group.roster.peers().isEmpty()) {
      return "no address in vigil-group leads to this node. Add it, or correct its port";
    }
    if (conflict != null) {
      return conflict;
    }
    if (group.self() == null) {
      return "waiting to find this node in vigil-group; no reply from "
          + describe(silent)
          + portHint(silent);
    }
    if (!group.controls().rememberedGroup().isEmpty()
        || !names(peer -> peer.isMember() && isInGroup(peer.status())).isEmpty()) {
      return "waiting for the primary of the existing group, whose data this node lacks";
    }
    if (group.nowMs() - soughtMs < SOUGHT_MS) {
      return seeker.replaceAll("[^ -~]", "?")
          + " expects this node in an existing group. Add it to vigil-group to rejoin, or"
          + " stop it to start afresh";
    }
    if (!silent.isEmpty() && !group.env.hasBug(PlantedBug.SILENT_FOUNDERS_IGNORED)) {
      return "waiting for " + describe(silent) + ". A new group forms once all its nodes reply";
    }
    if (!names(
            peer ->
                peer.isMember()
                    && !peer.status().nodeId().equalsIgnoreCase(peer.address().toString()))
        .isEmpty()) {
      return "waiting for the other nodes to find themselves in vigil-group";
    }
    if (group.nowMs() - group.watch.lostMs() < DISCOVERY_MS) {
      return "listening for members of an existing group";
    }
    return null;
  }

  private String portHint(List<Peer> silent) {
    int port = group.settings.linkPort();
    return silent.stream().allMatch(peer -> peer.address().port() == port)
        ? ""
        : ". This node listens on port " + port + ", which its entry must have or be forwarded to";
  }

  private static boolean isInGroup(Status peer) {
    return peer.has(Status.ACTIVE) || peer.has(Status.FORMED);
  }

  private List<Founder> founders() {
    List<Founder> founders = new ArrayList<>();
    if (group.self() != null) {
      founders.add(new Founder(group.self(), group.manager.heartbeat()));
    }
    for (Peer peer : group.roster.peers()) {
      if (peer.isMember()) {
        founders.add(new Founder(peer.address(), peer.heartbeat()));
      }
    }
    return founders;
  }

  private boolean isSelf(Peer peer) {
    return peer.heartbeat().runId().equals(group.runId);
  }

  private boolean isListed(Peer peer) {
    return group.settings.vigilGroup.get().contains(peer.address());
  }

  private String names(Predicate<Peer> which) {
    StringJoiner names = new StringJoiner(" and ");
    for (Peer peer : group.roster.peers()) {
      if (which.test(peer)) {
        names.add(peer.address().toString());
      }
    }
    return names.toString();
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
