package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Links to the other data nodes, open only while an election or a missing replica needs them.
 * Addresses are hints: a reply counts for the id that it carries.
 */
final class Peers {
  private static final long IDLE_MS = 3_000;

  private final Consensus node;
  private final Map<Address, Peer> peers = new LinkedHashMap<>();
  private long polledMs;

  /** One address, and the last reply from there. */
  final class Peer implements RespLink.Events {
    final Address address;
    Status status;
    long repliedMs;

    /** It runs Redis, Valkey or an older Vigil. */
    private boolean unsupported;

    /** Its last reply was an error: it is there, but loading or not letting this node in. */
    private boolean refuses;

    private RespLink link;
    private long askedMs = Long.MIN_VALUE / 2;
    private List<String> lastRequest = List.of();
    private String lastError;

    private Peer(Address address) {
      this.address = address;
    }

    private void poll(List<String> request, long periodMs) {
      long sinceMs = node.nowMs() - askedMs;
      LinkPolicy policy = LinkPolicy.consensus(periodMs, node.timing.replyTimeoutMs(awaitsVote()));
      if (link == null) {
        if (sinceMs >= policy.redialMs()) {
          askedMs = node.nowMs();
          link = node.log.connect(address, policy, this);
        }
      } else if (!link.isOpen() || link.pendingReplies() > 0) {
        if (link.isStale(policy, sinceMs)) {
          close();
        }
      } else if (sinceMs >= periodMs || !request.equals(lastRequest)) {
        send(request);
      }
    }

    private boolean awaitsVote() {
      return link != null && link.pendingReplies() > 0 && isVoteRequest();
    }

    private boolean isVoteRequest() {
      return lastRequest.contains("ELECT");
    }

    private void send(List<String> request) {
      askedMs = node.nowMs();
      lastRequest = request;
      List<String> command = new ArrayList<>(List.of("REPLCONF", "VOTER", node.status().encode()));
      command.addAll(request);
      link.send(this::replied, command.toArray(String[]::new));
    }

    @Override
    public void opened() {
      send(List.of());
    }

    private void replied(Reply reply) {
      repliedMs = node.nowMs();
      node.timing.replied(repliedMs - askedMs, isVoteRequest());
      status = reply instanceof Reply.Bulk bulk ? Status.parse(bulk.text()) : null;
      unsupported =
          reply instanceof Reply.Failure error && error.text().startsWith("ERR Unrecognized");
      refuses = reply instanceof Reply.Failure && !unsupported;
      if (refuses && reply instanceof Reply.Failure error && !error.text().equals(lastError)) {
        lastError = error.text();
        node.env
            .log()
            .warning("The data node at " + address + " cannot be asked for its vote: " + lastError);
      }
      node.stepSoon();
    }

    @Override
    public void closed(String reason) {
      link = null;
      status = null;
      refuses = false;
      lastRequest = List.of();
    }

    private void close() {
      if (link != null) {
        link.close();
      }
      closed(null);
    }

    private boolean hasReplied() {
      return (status != null || unsupported)
          && node.nowMs() - repliedMs < node.timing.replyValidMs();
    }
  }

  Peers(Consensus node) {
    this.node = node;
  }

  /**
   * Asks every peer for its status, once per period or as soon as the request changes.
   *
   * @param request gives further arguments for a peer of this group whose status is known
   */
  void poll(long periodMs, Function<Status, List<String>> request) {
    polledMs = node.nowMs();
    Set<Address> addresses = node.peerAddresses();
    peers.values().stream().filter(peer -> !addresses.contains(peer.address)).forEach(Peer::close);
    peers.keySet().retainAll(addresses);
    Status own = node.status();
    for (Address address : addresses) {
      Peer peer = peers.computeIfAbsent(address, Peer::new);
      peer.poll(isMember(peer, own) ? request.apply(peer.status) : List.of(), periodMs);
    }
  }

  private static boolean isMember(Peer peer, Status own) {
    return peer.status != null
        && !peer.status.id().equals(own.id())
        && peer.status.isRelatedTo(own);
  }

  /** The other nodes of this group that have replied lately. */
  List<Peer> members() {
    Status own = node.status();
    return peers.values().stream()
        .filter(peer -> peer.hasReplied() && isMember(peer, own))
        .toList();
  }

  boolean any(Predicate<Status> condition) {
    return members().stream().anyMatch(peer -> condition.test(peer.status));
  }

  /** The addresses from which no node that could belong to this group has replied lately. */
  List<Address> silent() {
    Status own = node.status();
    return peers.values().stream()
        .filter(
            peer -> !peer.hasReplied() || (peer.status != null && !peer.status.isRelatedTo(own)))
        .map(peer -> peer.address)
        .toList();
  }

  /** True if a peer replies with errors, so that it may be a voter with its data. */
  boolean anyRefuses() {
    return peers.values().stream().anyMatch(peer -> peer.refuses);
  }

  int size() {
    return peers.size();
  }

  void closeIfIdle() {
    boolean awaitsVote = peers.values().stream().anyMatch(Peer::awaitsVote);
    if (node.nowMs() - polledMs > Math.max(IDLE_MS, node.timing.replyTimeoutMs(awaitsVote))) {
      close();
    }
  }

  void close() {
    peers.values().forEach(Peer::close);
    peers.clear();
  }
}
