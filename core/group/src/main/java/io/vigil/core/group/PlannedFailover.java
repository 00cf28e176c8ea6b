package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.base.Invariant;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import io.vigil.core.group.health.PrimaryVerdict;
import io.vigil.core.group.health.Vitals;
import io.vigil.core.group.health.Voter;
import io.vigil.core.link.Backoff;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import io.vigil.core.role.HandOver;
import io.vigil.core.role.HandOver.Successor;
import io.vigil.core.spec.CommandError;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Hands the primary's role to another node: on request, or because this node should not have it.
 * Every case ends in the {@link HandOver} of the FAILOVER command.
 */
public final class PlannedFailover {
  private static final String NO_SUCCESSOR = "NOGOODSLAVE No suitable replica to promote";
  private static final String IN_PROGRESS = "INPROG Failover already in progress";

  /** Writes pause no longer for a hand-over that nobody has asked for. */
  private static final long AUTOMATIC_TIMEOUT_MS = 1_000;

  /** A replica is in sync if it has what was committed this long ago. */
  private static final long LAG_MS = 1_000;

  /** For how long a former primary's clients wait for a node that has not heard the news. */
  private static final long SPREAD_MS = 25;

  private static final long RELAY_TIMEOUT_MS = 2_000;

  private final Group group;
  private final HandOver handOver;
  private final Failback failback = new Failback();
  private final Backoff attempts = new Backoff();
  private long seenSwitches;
  private long inSyncOffset;
  private long sampledOffset;
  private long sampledMs;
  private Relay relay;
  private boolean loggedRemoval;

  PlannedFailover(Group group) {
    this.group = group;
    this.handOver = group.replication.handOver;
    handOver.bind(this::successor, group.sickPrimary::abdicatesOnRequest);
  }

  private boolean mayLead(Member member) {
    String servingId = group.consensus().isServing() ? group.controls().id() : null;
    return HandOverMotive.mayLead(member, group.view(), servingId);
  }

  private boolean isRemoved(Member member) {
    return group.view().isRemoved(member.voterId());
  }

  private Successor successor(String voterId) {
    return group.members().stream()
        .filter(each -> each.voterId().equals(voterId))
        .map(each -> new Successor(each.address(), priorityOf(each)))
        .findFirst()
        .orElse(null);
  }

  /** A sick node leads only if no other can. */
  private int priorityOf(Member member) {
    boolean unfit =
        group.roster.anyMember(
            peer -> peer.id().equals(member.voterId()) && peer.status().has(Status.UNFIT));
    return !mayLead(member) ? 0 : unfit ? Integer.MAX_VALUE : member.priority();
  }

  private boolean isQuarantined(Successor node) {
    Peer peer = group.roster.at(node.address());
    return peer != null && peer.isMember() && peer.heartbeat().vitals().has(Vitals.QUARANTINED);
  }

  boolean isUnderWay() {
    return handOver.isActive() || relay != null;
  }

  /** False if this node has to hand over once a successor is ready. */
  boolean isSettled() {
    boolean failsBack = group.settings.vigilGroupFailback.get();
    long own = Nomination.preference(group.priority());
    return !group.view().isRemoved(group.controls().id())
        && !(group.consensus().isServing()
            && (failsBack || group.priority() == 0)
            && group.roster.anyMember(
                peer -> Nomination.preference(peer.heartbeat().priority()) < own));
  }

  // ---- on request

  /** The error reply if no hand-over is possible as far as this node knows; otherwise null. */
  public String obstacle() {
    if (isUnderWay()) {
      return IN_PROGRESS;
    }
    boolean possible =
        group.members().stream()
            .anyMatch(each -> !each.isPrimary() && each.isReachable() && mayLead(each));
    return group.primary() == null || !possible ? NO_SUCCESSOR : null;
  }

  /** On the primary, hands over to the best replica. Returns null, or else the error reply. */
  public String request() {
    String obstacle = obstacle();
    return obstacle == null ? begin(null, 0) : obstacle;
  }

  /**
   * Asks the primary, which is another node, to hand over. There must be no {@link #obstacle}.
   *
   * @param outcome later gets null if the primary has begun, or else the error reply
   */
  public void askPrimary(Consumer<String> outcome) {
    Invariant.check(relay == null && group.primary() != null, "a hand-over ignores its obstacle");
    relay = new Relay(group.primary(), outcome);
  }

  private String begin(Address successor, long timeoutMs) {
    try {
      handOver.request(successor, timeoutMs);
      return null;
    } catch (CommandError e) {
      return e.text();
    }
  }

  /** Sends FAILOVER to the primary. */
  private final class Relay implements RespLink.Events {
    private final Address primary;
    private final Consumer<String> outcome;
    private final long startedMs = group.nowMs();
    private final RespLink link;

    Relay(Address primary, Consumer<String> outcome) {
      this.primary = primary;
      this.outcome = outcome;
      this.link = group.controls().connect(primary, LinkPolicy.timeout(RELAY_TIMEOUT_MS), this);
    }

    @Override
    public void opened() {
      link.send(this::replied, "FAILOVER");
    }

    private void replied(Reply reply) {
      if (!(reply instanceof Reply.Failure error)) {
        end(null);
      } else if (Phrase.FAILOVER_RUNS.begins(error.text())) {
        end(IN_PROGRESS);
      } else {
        end("ERR The primary " + primary + " refuses to hand over: " + error.text());
      }
    }

    @Override
    public void closed(String reason) {
      end("ERR The primary " + primary + " has not confirmed the hand-over: " + reason);
    }

    private void end(String error) {
      relay = null;
      link.close();
      outcome.accept(error);
    }
  }

  // ---- by itself

  /** Runs on each step of the group. */
  void step() {
    long nowMs = group.nowMs();
    sendClientsOn();
    if (relay != null && group.primary() != null && !relay.primary.equals(group.primary())) {
      relay.end(null); // A primary that cannot be dialed may give way by itself.
    } else if (relay != null && nowMs - relay.startedMs > RELAY_TIMEOUT_MS) {
      relay.closed("no reply");
    }
    Member self = group.roster.selfMember();
    if (self != null) {
      logRemoval(isRemoved(self));
    }
    if (self == null || !group.consensus().isServing() || handOver.isActive()) {
      failback.interrupt();
      return;
    }
    sampleOffset(nowMs);
    View view = group.view();
    if (!isRemoved(self)
        && !view.sites().wants(self.voterId())
        && seenSwitches != view.sites().switches()) {
      seenSwitches = view.sites().switches();
      attempts.clear();
    }
    boolean isFinal = group.consensus().isViewFinal();
    boolean failsBack = group.settings.vigilGroupFailback.get();
    switch (HandOverMotive.of(view, isFinal, self.voterId(), self.priority(), failsBack)) {
      case NONE -> failback.interrupt();
      case REMOVED -> giveWay(best(inSync()), "it has been removed from the group");
      case SITE_CHANGING -> {}
      case SITE_CHANGED ->
          giveWay(best(ableIn(view.sites().wanted())), "the other site becomes active");
      case PRIORITY_ZERO -> giveWay(best(inSync()), "its replica-priority is 0");
      case FAILBACK ->
          failback
              .due(betterThan(self), nowMs)
              .ifPresent(node -> giveWay(node, "that node has a better replica-priority"));
    }
  }

  private List<Successor> inSync() {
    return handOver.successorsAt(inSyncOffset);
  }

  private List<Successor> ableIn(String site) {
    return seenSwitches == 0 ? inSync() : inSyncAmong(group.sites.verdict(site).successors());
  }

  private List<Successor> betterThan(Member self) {
    return inSync().stream()
        .filter(each -> each.priority() < self.priority() && !isQuarantined(each))
        .toList();
  }

  /** Some clients never check ROLE, and would stay here if any node still named this one. */
  private void sendClientsOn() {
    Address primary = group.primary();
    if (primary != null) {
      boolean spread = !group.roster.anyMember(peer -> !primary.equals(peer.heartbeat().primary()));
      handOver.releaseClientsWithin(spread ? 0 : SPREAD_MS);
    }
  }

  private void sampleOffset(long nowMs) {
    if (nowMs - sampledMs >= LAG_MS) {
      inSyncOffset = sampledOffset;
      sampledOffset = group.consensus().leadership().committedOffset();
      sampledMs = nowMs;
    }
  }

  /** Hands over to one of the verdict's successors, if any is in sync. */
  void unfit(PrimaryVerdict verdict) {
    if (group.consensus().isServing() && !handOver.isActive()) {
      List<Successor> better = inSyncAmong(verdict.successors());
      // Each step of the hand-over takes a starved node a stall.
      long timeoutMs =
          verdict.trouble() == PrimaryVerdict.Trouble.SLOW_CPU ? 0 : AUTOMATIC_TIMEOUT_MS;
      giveWay(best(better), verdict.trouble().text, timeoutMs);
    }
  }

  private List<Successor> inSyncAmong(List<Voter> voters) {
    List<String> names = voters.stream().map(Voter::name).toList();
    return inSync().stream().filter(each -> names.contains(each.address().joined())).toList();
  }

  private static Address best(List<Successor> successors) {
    return successors.stream()
        .min(Comparator.comparingInt(Successor::priority))
        .map(Successor::address)
        .orElse(null);
  }

  private void giveWay(Address successor, String reason) {
    giveWay(successor, reason, AUTOMATIC_TIMEOUT_MS);
  }

  private void giveWay(Address successor, String reason, long timeoutMs) {
    long nowMs = group.nowMs();
    if (successor == null || !attempts.mayTry(nowMs)) {
      return;
    }
    attempts.failed(nowMs); // If it succeeds, this node has nothing to hand over.
    group.log.notice("This primary hands over to " + successor + ": " + reason + ".");
    String error = begin(successor, timeoutMs);
    if (error != null) {
      group.log.warning("The hand-over has not begun: " + error);
    }
  }

  private void logRemoval(boolean removed) {
    if (removed && !loggedRemoval) {
      group.log.warning(
          "This node has been removed from its group, and only replicates from now on. Stop"
              + " it. To add it again, start it with an empty directory.");
    }
    loggedRemoval = removed;
  }

  // ---- at shutdown

  /** Begins a hand-over unless one is under way; false if there is none to wait for. */
  public boolean leave() {
    // SHUTDOWN NOSAVE is the way out of an endless script, so it must not wait for the script.
    return !handOver.isObstructed()
        && (handOver.isActive() || (group.consensus().isServing() && request() == null));
  }

  /** True until the successor serves and has this node's vote, or the hand-over has failed. */
  public boolean awaitsSuccessor() {
    return handOver.isActive()
        || (group.replication.role.isReplica()
            && !(group.consensus().handshakes().isVoting() && group.waitingFor().isEmpty()));
  }
}
