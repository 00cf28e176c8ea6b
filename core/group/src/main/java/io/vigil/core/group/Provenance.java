package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import io.vigil.core.persist.store.MarkerFile;
import io.vigil.core.persist.store.Sidecar;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Keeps a node whose files may be a copy away from the group that they come from. It is displaced
 * if its list names none of its stored voters: the group has moved or been cloned, and only the
 * operator knows which. It is a copy once that group has said that the original runs.
 */
final class Provenance {
  private final Group group;
  private boolean started;

  /** Where the original runs; null unless this node is a copy. */
  private Address original;

  /** The group of which this node is a copy. */
  private String copiedGroup = "";

  /** A group that replaces this node's, and has dialed it from a member's address. */
  private String replacement = "";

  /** The last other group that has dialed this node. */
  private String caller = "";

  // Every step asks, and the view rarely changes.
  private View judged = View.NONE;
  private boolean displaced;

  Provenance(Group group) {
    this.group = group;
  }

  boolean isCopy() {
    return original != null && copiedGroup.equals(group.view().group());
  }

  boolean isDisplaced() {
    if (!group.view().equals(judged)) {
      judged = group.view();
      displaced = isDisplaced(judged, listed());
    }
    return displaced;
  }

  static boolean isDisplaced(View view, List<Address> listed) {
    return view.isActive() && listed.stream().noneMatch(each -> isStored(view, each));
  }

  boolean isApart() {
    return isCopy() || isDisplaced();
  }

  void askedBy(Status peer) {
    if (isOfAnotherGroup(peer)) {
      caller = peer.group();
    }
    if (isOfAnotherGroup(peer) && peer.replaces(group.controls().status())) {
      Address address = Address.parse(peer.nodeId());
      replacement = address != null && isStored(group.view(), address) ? peer.group() : replacement;
    }
  }

  /**
   * True if one of the two groups would replace the other, but they do not name each other. A
   * restore on a machine that has merely inherited a member's address must not reach that group.
   */
  boolean isBystander(Status peer) {
    Heartbeat said = isOfAnotherGroup(peer) ? group.roster.heartbeatOf(peer) : null;
    if (said == null || said.listDigest().equals(group.founding.listDigest())) {
      return false;
    }
    Status own = group.controls().status();
    return own.replaces(peer)
        ? listed().stream().noneMatch(each -> each.toString().equalsIgnoreCase(peer.nodeId()))
        : peer.replaces(own) && !peer.group().equals(replacement);
  }

  /**
   * False if only one address links that other group to this one, as when a lost node's address is
   * reused. A restored group cannot tell, because it may list just one of its former peers.
   */
  boolean mayBeFormerPeer(Status peer, Heartbeat said) {
    return said.listDigest().equals(group.founding.listDigest())
        || group.view().replacement()
        || peer.group().equals(caller)
        || group.roster.peers().stream()
            .filter(Peer::replies)
            .map(Peer::status)
            .anyMatch(each -> each.group().equals(peer.group()) && !each.id().equals(peer.id()));
  }

  private boolean isOfAnotherGroup(Status peer) {
    return !peer.group().equals(group.view().group());
  }

  /** The listed addresses that this node may dial. */
  List<Address> seeds() {
    return isCopy()
        ? listed().stream().filter(each -> !isStored(group.view(), each)).toList()
        : listed();
  }

  private static boolean isStored(View view, Address address) {
    return view.members().stream()
        .anyMatch(voter -> voter.name().equalsIgnoreCase(address.toString()));
  }

  /** What sets this node apart, with the remedy; null if nothing does. */
  String problem() {
    if (group.view().isRemoved(group.controls().id())) {
      return "this node has been removed from its group and cannot reach it. Use another node";
    }
    if (isCopy()) {
      return "this node is a copy of the member at "
          + original
          + ". To make it a new group, give it a vigil-group line of its own and run CONSISTENCY"
          + " FORK. To add it to that group, empty its data directory. To replace that member,"
          + " stop both and delete "
          + mark().path()
          + " here";
    }
    return isDisplaced() ? displacement() : null;
  }

  private String displacement() {
    return "the data come from the group at "
        + group.view().members().stream().map(View.Voter::name).collect(Collectors.joining(" "))
        + ", which this node does not contact because vigil-group names none of them. If the data"
        + " are a copy, run CONSISTENCY FORK to make them a new group. If the group has moved, it"
        + " resumes once most of its nodes run at the new addresses";
  }

  /** Runs first in each step, so before this node dials anyone. */
  void step() {
    if (!started) {
      started = true;
      readMark();
      if (isDisplaced() && !isCopy() && !group.view().isRemoved(group.controls().id())) {
        group.log.warning("All addresses have changed: " + displacement() + ".");
      }
    }
    if (original != null && !isCopy()) {
      original = null;
      mark().set(null);
    }
    if (isCopy() && group.controls().mayChangeRole()) {
      group.controls().detach("it is a copy of another node");
    }
  }

  /** Follows CONSISTENCY FORK on this node's primary, or on a copy with the same list. */
  void followFork() {
    for (Peer peer : group.roster.peers()) {
      Fork fork = fork(group.view(), peer, group.founding.listDigest(), group.name());
      boolean joins =
          switch (fork) {
            case NONE -> false;
            case OTHER_LINE -> group.identities.wasPrimary(peer);
            case SAME_LINE -> group.identities.wasPrimary(peer) || isApart();
          };
      if (joins && group.controls().mayChangeRole()) {
        group.log.notice("Joining the new group that " + peer.address() + " has forked.");
        group.controls().joinFork(peer.status());
        return;
      }
    }
  }

  /** Whether a peer leads a fork of this node's group, and with which vigil-group line. */
  enum Fork {
    NONE,
    OTHER_LINE,
    SAME_LINE
  }

  static Fork fork(View view, Peer peer, String listDigest, String name) {
    Status status = peer.status();
    if (!peer.replies() || !status.has(Status.LEADING) || !view.isOriginOf(status.group())) {
      return Fork.NONE;
    }
    Introduction told = Introduction.of(status);
    boolean sameList = peer.heartbeat().listDigest().equals(listDigest);
    return sameList && told != null && told.name().equals(name) ? Fork.SAME_LINE : Fork.OTHER_LINE;
  }

  /**
   * Replaces all stored addresses at once. Renamed one by one, the first would make this node dial
   * the others. An absent voter gets a listed address that no voter replies from.
   */
  View relocated(View view) {
    if (!isDisplaced()) {
      return view;
    }
    Map<String, Address> known = new LinkedHashMap<>();
    if (group.self() != null) {
      known.put(group.controls().id(), group.self());
    }
    for (Peer peer : group.roster.peers()) {
      if (peer.isMember() && view.hasMember(peer.id())) {
        known.putIfAbsent(peer.id(), peer.address());
      }
    }
    List<Address> vacant = new ArrayList<>(listed());
    vacant.removeAll(known.values());
    return view.withNames(
        id ->
            known.containsKey(id)
                ? known.get(id).toString()
                : vacant.isEmpty() ? "" : vacant.remove(0).toString());
  }

  // ---- the file that keeps a copy out even if it restarts while its original is down

  void markCopy(Address holder) {
    if (isCopy()) {
      return;
    }
    original = holder;
    copiedGroup = group.view().group();
    group.log.warning("The group has refused this node: " + problem() + ".");
    mark().set(markPrefix() + holder + "\n");
  }

  /** The mark lapses with other data or another list. */
  private void readMark() {
    String line = mark().read();
    if (line != null && line.startsWith(markPrefix())) {
      original = Address.parse(line.substring(markPrefix().length()).strip());
      copiedGroup = group.view().group();
    } else if (line != null && !line.isEmpty()) {
      mark().set(null);
    }
  }

  private String markPrefix() {
    return group.view().group() + " " + group.founding.listDigest() + " ";
  }

  private MarkerFile mark() {
    return new MarkerFile(group.env, Sidecar.COPY.path(group.settings));
  }

  private List<Address> listed() {
    return group.settings.vigilGroup.get();
  }
}
