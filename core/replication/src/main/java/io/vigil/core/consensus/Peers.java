package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.base.Ascii;
import io.vigil.core.env.IoError;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Links to the other data nodes, open only while an election or a missing replica needs them. In a
 * self-managed group they stay open and carry the heartbeats. Addresses are hints: a reply counts
 * for the id that it carries.
 */
final class Peers {
  private static final long IDLE_MS = 3_000;

  /** The port of a process that is being killed may accept one more connection. */
  private static final int QUICK_REDIALS = 4;

  private static final long QUICK_REDIAL_MS = 5;

  /** A peer that has closed its link and lives is connected again by then. */
  private static final long RECONNECT_MS = 100;

  /** In the form of a Pub/Sub message, which a link takes at any time . */
  static final byte[] BUSY_SIGNAL = Ascii.bytes("*3\r\n$7\r\nmessage\r\n$4\r\nbusy\r\n$0\r\n\r\n");

  /** Precedes the run id in the error with which a loading node answers a heartbeat. */
  static final String PROCESS = "; run_id=";

  /** Leaves one tick here and one at the peer before a steady group's shortest timeout ends. */
  private static final long OVERDUE_MS = 250;

  private static final long LONG_AGO = Long.MIN_VALUE / 2;

  private final Consensus node;
  private final Map<Address, Peer> peers = new LinkedHashMap<>();
  private long polledMs;

  /** One address, and the last reply from there. */
  final class Peer implements RespLink.Events {
    final Address address;
    Status status;
    long repliedMs;

    /** When the last status was requested. */
    long statusAskedMs;

    // These outlast the link; see Contact.
    private Status lastStatus;
    private long heardMs = node.nowMs();
    private long reportAskedMs;
    private long reportHeardMs;
    private boolean gone;
    private boolean loading;
    private String failure = "";

    /** The run id in its last reply, if it was loading; otherwise null. */
    private String loadingAs;

    // Only in a self-managed group.
    private boolean accepted = true;
    private long patienceMs;
    private int quickRedials;
    private IoError dialError;
    private long busyMs = LONG_AGO;
    private final LinkDelay delay = new LinkDelay();

    /** The peer has news, so it is asked without waiting for the next heartbeat. */
    private boolean prompted;

    private Status sent;

    /** It runs Redis or Valkey. */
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

    private void poll(List<String> request, long periodMs, Status own) {
      long sinceMs = node.nowMs() - askedMs;
      LinkPolicy policy = LinkPolicy.consensus(periodMs, node.timing.replyTimeoutMs(awaitsVote()));
      if (link == null) {
        if (prompted || sinceMs >= policy.redialMs()) {
          prompted = false;
          askedMs = node.nowMs();
          link = node.log.connect(address, policy, this);
        }
      } else if (!link.isOpen() || link.pendingReplies() > 0) {
        if (node.leftMs(policy.silenceMs(), Math.max(askedMs, busyMs)) < 0) {
          timedOut();
        }
      } else if (!request.equals(lastRequest) || hasNews(own)) {
        send(request);
      } else if (sinceMs >= periodMs) {
        beat();
      }
    }

    private void beat() {
      if (node.steady.isSteady() && !SteadyState.isNewRound(reportAskedMs, node.nowMs())) {
        askedMs = node.nowMs();
        link.send(this::renewed, "REPLCONF", "VOTER", Renewal.REQUEST);
      } else {
        send(lastRequest);
      }
    }

    private void renewed(Reply reply) {
      Renewal renewal = Renewal.parse(reply);
      if (renewal != null) {
        repliedMs = node.nowMs();
        heardMs = repliedMs;
        statusAskedMs = askedMs;
        long delayMs = delay.ms();
        recordRoundTrip();
        if (delay.ms() != delayMs && Math.max(delay.ms(), delayMs) > ReadLease.NEAR_MS) {
          node.steady.inputChanged();
        }
        node.manager.renewed(address, renewal);
      }
      if (renewal == null || prompted || !node.steady.isSteady()) {
        send(lastRequest);
      }
    }

    private boolean isSettled() {
      return !isOverdue() && status.has(Status.SETTLED) && !prompted;
    }

    private boolean isOverdue() {
      return status == null || node.nowMs() - statusAskedMs >= OVERDUE_MS;
    }

    private void timedOut() {
      boolean inHandshake = link.error() == IoError.TLS;
      failure = inHandshake ? "the TLS handshake timed out" : "no reply";
      dialError = inHandshake ? IoError.TLS : link.wasOpened() ? null : IoError.TIMED_OUT;
      close();
    }

    private boolean hasNews(Status own) {
      return haveHeartbeats() && (prompted || !own.tellsSameAs(sent));
    }

    private void prompt() {
      prompted = true;
      node.stepSoon();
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
      prompted = false;
      sent = node.status();
      List<String> command =
          new ArrayList<>(List.of("REPLCONF", "VOTER", node.manager.annotate(sent, null).encode()));
      command.addAll(request);
      link.send(this::replied, command.toArray(String[]::new));
    }

    @Override
    public void opened() {
      dialError = null;
      send(List.of());
    }

    /** The peer cannot reply, but still works; see {@link #BUSY_SIGNAL}. */
    @Override
    public void message(String channel, String payload) {
      if (status != null && channel.equals("busy")) {
        busyMs = node.nowMs();
        heardMs = busyMs;
      }
    }

    private void replied(Reply reply) {
      Status before = status;
      repliedMs = node.nowMs();
      status = reply instanceof Reply.Bulk bulk ? Status.parse(bulk.text()) : null;
      unsupported =
          reply instanceof Reply.Failure error && Phrase.UNKNOWN_REPLCONF.begins(error.text());
      refuses = reply instanceof Reply.Failure && !unsupported;
      if (refuses && reply instanceof Reply.Failure error && !error.text().equals(lastError)) {
        lastError = error.text();
        node.env
            .log()
            .warning("The data node at " + address + " cannot be asked for its vote: " + lastError);
      }
      remember(reply);
      recordRoundTrip();
      node.steady.inputChanged();
      if (!isRoutine(before)) {
        node.stepSoon();
      }
    }

    /** True for a heartbeat that changes nothing in a working group, which the next tick reads. */
    private boolean isRoutine(Status before) {
      return status != null
          && before != null
          && status.continues(before)
          && status.tellsSameAs(before)
          && (node.steady.isSettled()
              || (status.position().offset() == before.position().offset()
                  && status.leaseMs() == before.leaseMs()
                  && status.survival().equals(before.survival())))
          && (node.isServing() || node.handshakes().isVoting())
          && node.status().has(Status.WITHHOLDS)
          && !node.isElecting()
          && !hasNews(node.status());
    }

    /** A group's peer reports how slow it is, so a later reply was held up by an outage. */
    private void recordRoundTrip() {
      if (status != null
          && node.view().isStandby(status.id()) != node.view().isStandby(node.id())) {
        return; // The link between two sites must not slow an election within one.
      }
      long afterMs = repliedMs - askedMs;
      if (!haveHeartbeats() || (afterMs <= patienceMs && busyMs < askedMs)) {
        node.timing.replied(afterMs, isVoteRequest());
        if (haveHeartbeats() && !node.timing.isLagging()) {
          delay.record(afterMs);
        }
      }
    }

    private void remember(Reply reply) {
      String[] parts = (reply instanceof Reply.Failure error ? error.text() : "").split(PROCESS, 2);
      failure = parts[0];
      loadingAs = parts.length == 2 ? parts[1] : null;
      loading = reply.isError("LOADING");
      gone = unsupported || loading;
      if (status == null) {
        return;
      }
      lastStatus = status;
      reportAskedMs = askedMs;
      reportHeardMs = repliedMs;
      statusAskedMs = askedMs;
      heardMs = repliedMs;
      accepted = node.manager.replied(address, status);
      patienceMs = node.manager.patienceMs(status);
      quickRedials = QUICK_REDIALS;
      if (accepted) {
        node.forced.heard(status);
        node.heardOfCommits(status);
      }
      node.rivals.replied(status, accepted);
    }

    @Override
    public void closed(String reason) {
      if (haveHeartbeats()) {
        redial(reason == null ? "connection closed" : reason);
      }
      forget();
    }

    private void redial(String reason) {
      // In TLS 1.3, a rejection of this node's certificate arrives after the link has opened.
      dialError = link.wasOpened() && link.error() != IoError.TLS ? null : link.error();
      failure = refuses ? failure : reason;
      if (status != null && !link.endedAfterOutage()) {
        long lastMs = repliedMs;
        long waitMs = RECONNECT_MS + 4 * (repliedMs - statusAskedMs);
        node.env.timers().schedule(waitMs, () -> goneUnlessBack(lastMs));
      }
      if (dialError == IoError.REFUSED) {
        gone = true;
        quickRedials = 0;
        node.stepSoon();
      } else if (quickRedials > 0) {
        node.env.timers().schedule((QUICK_REDIALS - quickRedials) * QUICK_REDIAL_MS, this::prompt);
        quickRedials--;
      }
    }

    /** A killed container takes its address or name with it, so nothing refuses the redial. */
    private void goneUnlessBack(long lastRepliedMs) {
      boolean streams = address.equals(node.log.source()) && node.log.isLinked();
      if (repliedMs == lastRepliedMs && !streams && (link == null || !link.isOpen())) {
        gone = true;
        node.stepSoon();
      }
    }

    private void forget() {
      link = null;
      status = null;
      refuses = false;
      lastRequest = List.of();
    }

    private void close() {
      if (link != null) {
        link.close();
      }
      forget();
    }

    private boolean hasReplied() {
      long validMs = haveHeartbeats() ? patienceMs : node.timing.replyValidMs();
      return (status != null || unsupported) && node.nowMs() - repliedMs < validMs;
    }
  }

  Peers(Consensus node) {
    this.node = node;
  }

  boolean haveHeartbeats() {
    return node.manager.heartbeatMs() > 0;
  }

  /**
   * Asks every peer for its status, once per period or as soon as the request changes.
   *
   * @param request gives further arguments for a peer of this group whose status is known
   */
  void poll(long periodMs, Function<Status, List<String>> request) {
    polledMs = node.nowMs();
    // A little less than the heartbeat, whose timer would otherwise often come just too early.
    long everyMs = haveHeartbeats() ? node.manager.heartbeatMs() * 3 / 4 : periodMs;
    Set<Address> addresses = addresses();
    for (Iterator<Peer> each = peers.values().iterator(); each.hasNext(); ) {
      Peer peer = each.next();
      if (!addresses.contains(peer.address)) {
        peer.close();
        each.remove();
      }
    }
    Status own = node.status();
    for (Address address : addresses) {
      Peer peer = peers.computeIfAbsent(address, Peer::new);
      peer.poll(isMember(peer, own) ? request.apply(peer.status) : List.of(), everyMs, own);
    }
  }

  /** A view from a foreign backup names other people's nodes, so only a member dials its names. */
  Set<Address> addresses() {
    Manager manager = node.manager;
    Set<Address> addresses = new LinkedHashSet<>(manager.peers());
    if (!manager.knowsAllPeers()) {
      addresses.addAll(node.log.replicas());
      addresses.addAll(node.handshakes().refused());
    }
    View view = node.view();
    boolean dials = node.isVoter() || node.isHeldByRole() || view.isStandby(node.voter.id());
    for (View.Voter each : manager.isApart() ? List.<View.Voter>of() : view.members()) {
      Address address = manager.addressOf(each.name());
      if (dials && address != null && !each.id().equals(node.voter.id())) {
        addresses.add(address);
      }
    }
    return addresses;
  }

  /** The {@link #poll} of a skipped step. */
  void beat() {
    for (Peer peer : peers.values()) {
      if (peer.status != null && peer.link.pendingReplies() == 0) {
        peer.beat();
      }
    }
  }

  boolean anyIsOverdue() {
    return peers.values().stream().anyMatch(Peer::isOverdue);
  }

  boolean areSettled() {
    for (Peer peer : peers.values()) {
      if (!peer.isSettled()) {
        return false;
      }
    }
    return true;
  }

  /** Only a reply counts, so a sender with news or a new one is asked at once. */
  void askedBy(Status sender) {
    boolean known = false;
    for (Peer peer : peers.values()) {
      if (peer.status != null && peer.status.id().equals(sender.id())) {
        known = true;
        if (!peer.status.tellsSameAs(sender)) {
          peer.prompt();
        }
      }
    }
    Peer named = known ? null : peers.get(Address.parse(sender.nodeId()));
    if (named != null && named.link == null) {
      named.quickRedials = QUICK_REDIALS; // A node that has just started may drop one connection.
      named.prompt();
    }
  }

  /** Asks all peers without waiting for the next heartbeat. */
  void promptAll() {
    if (haveHeartbeats()) {
      peers.values().forEach(Peer::prompt);
    }
  }

  /** By the last status of that node. */
  boolean exposesWrites(String id) {
    for (Peer peer : peers.values()) {
      Status last = peer.lastStatus;
      if (last != null && last.has(Status.EXPOSES_WRITES) && last.id().equals(id)) {
        return true;
      }
    }
    return false;
  }

  long busyMs(String id) {
    long lastMs = LONG_AGO;
    for (Peer peer : peers.values()) {
      if (peer.status != null && peer.accepted && peer.status.id().equals(id)) {
        lastMs = Math.max(lastMs, peer.busyMs);
      }
    }
    return lastMs;
  }

  /** By the heartbeats, so {@link LinkDelay#UNKNOWN} outside a self-managed group. */
  long roundTripMs(String id) {
    long shortestMs = LinkDelay.UNKNOWN;
    for (Peer peer : peers.values()) {
      if (peer.lastStatus != null && peer.accepted && peer.lastStatus.id().equals(id)) {
        shortestMs = Math.min(shortestMs, peer.delay.ms());
      }
    }
    return shortestMs;
  }

  List<Contact> contacts() {
    Status own = node.status();
    List<Contact> contacts = new ArrayList<>();
    for (Peer peer : peers.values()) {
      contacts.add(
          new Contact(
              peer.address,
              peer.lastStatus,
              peer.statusAskedMs,
              peer.heardMs,
              peer.reportAskedMs,
              peer.reportHeardMs,
              peer.gone,
              peer.hasReplied() && isMember(peer, own),
              peer.lastStatus != null && !(peer.accepted && peer.lastStatus.isRelatedTo(own)),
              peer.failure,
              peer.dialError));
    }
    return contacts;
  }

  private static boolean isMember(Peer peer, Status own) {
    return peer.status != null
        && peer.accepted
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

  /** The peer with the latest log that this node lacks, or null. */
  Peer furthestAhead() {
    return furthestAhead(any -> true);
  }

  Peer furthestAhead(Predicate<Status> eligible) {
    Status own = node.status();
    Peer best = null;
    for (Peer peer : members()) {
      boolean repairs =
          own.has(Status.ACTIVE)
              && !own.has(Status.COMPLETE)
              && SyncVerdict.of(own, peer.status) == SyncVerdict.ALLOWED;
      boolean better =
          best == null ? repairs || peer.status.isAheadOf(own) : peer.status.isAheadOf(best.status);
      best = better && peer.status.has(Status.COMPLETE) && eligible.test(peer.status) ? peer : best;
    }
    return best;
  }

  List<Status> statuses() {
    return members().stream().map(peer -> peer.status).toList();
  }

  boolean any(Predicate<Status> condition) {
    for (Peer peer : peers.values()) {
      // This node's own status is the costly part, so it comes last.
      if (peer.hasReplied()
          && peer.status != null
          && condition.test(peer.status)
          && isMember(peer, node.status())) {
        return true;
      }
    }
    return false;
  }

  /** The addresses from which no node that could belong to this group has replied lately. */
  List<Address> silent() {
    Status own = node.status();
    return peers.values().stream()
        .filter(
            peer ->
                !peer.hasReplied()
                    || (peer.status != null && !(peer.accepted && peer.status.isRelatedTo(own))))
        .map(peer -> peer.address)
        .toList();
  }

  /** True if a peer replies with errors, so that it may be a voter with its data. */
  boolean anyRefuses() {
    return peers.values().stream().anyMatch(peer -> peer.refuses) || node.log.isRefusedByPeer();
  }

  /** True if a node is loading at that address, or a member has replied from there since then. */
  boolean wasPresentAfter(long timeMs, Address address) {
    Peer peer = peers.get(address);
    boolean wasMember =
        peer.lastStatus == null || (peer.accepted && peer.lastStatus.isRelatedTo(node.status()));
    return (peer.refuses && peer.loading) || (wasMember && peer.heardMs > timeMs);
  }

  boolean isLoading(String runId) {
    return peers.values().stream().anyMatch(peer -> runId.equals(peer.loadingAs));
  }

  /** The addresses to which the last connection was refused. */
  List<Address> closedPorts() {
    return peers.keySet().stream()
        .filter(at -> peers.get(at).dialError == IoError.REFUSED)
        .toList();
  }

  int size() {
    return peers.size();
  }

  void closeIfIdle() {
    if (haveHeartbeats()) {
      return; // Its links are idle only during its own stalls.
    }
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
