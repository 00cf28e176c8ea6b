package io.vigil.core.cluster.failover;

import io.vigil.core.base.Rng;
import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.bus.BusLink;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.gossip.Gossip;
import io.vigil.core.cluster.gossip.Health;
import io.vigil.core.cluster.gossip.Membership;
import io.vigil.core.cluster.gossip.MembershipListener;
import io.vigil.core.cluster.gossip.Outbox;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.observe.FailoverHistory;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Replaces a shard's primary: the only entry point to this package's state machines.
 *
 * <pre>
 *   Voting, Candidacy, Handover                who replaces a primary
 *   Fencing, ReplicaFence, PendingElections    that the successor has every acknowledged write
 *   InSyncSets, Reelection                     which replicas have them without a fence
 *   RestartRecovery                            a primary that restarted with less data
 *   Upstream, ReplicaMigration                 which node a replica syncs from
 * </pre>
 */
public final class Failover implements MembershipListener {
  final Bus bus;
  final Gossip gossip;
  final Health health;
  final Outbox outbox;
  final ElectionPolicy policy;
  final Supplier<Roles> roles;

  final Candidacy candidacy;
  final Handover handover;
  final Upstream upstream;
  final Fencing fencing;
  final ReplicaFence fence;
  final PendingElections elections;
  final RestartRecovery recovery;
  final FailoverRecorder recorder;

  final InSyncSets inSync;
  final Reelection reelection;

  private final ClusterContext context;
  private final Voting voting;
  private final ReplicaMigration migration;

  public Failover(
      ClusterContext context,
      Bus bus,
      Membership membership,
      ElectionPolicy policy,
      Supplier<Roles> roles,
      Rng rng) {
    this.context = context;
    this.bus = bus;
    this.gossip = membership.gossip();
    this.health = membership.health();
    this.outbox = membership.outbox();
    this.policy = policy;
    this.roles = roles;

    this.candidacy = new Candidacy(context, this, rng);
    this.handover = new Handover(context, this);
    this.upstream = new Upstream(context, this);
    this.fencing = new Fencing(context, this);
    this.fence = new ReplicaFence(context, this);
    this.elections = new PendingElections(context, this);
    this.recovery = new RestartRecovery(context, this);
    this.recorder = new FailoverRecorder(context, this);
    this.inSync = new InSyncSets(context, this);
    this.reelection = new Reelection(context, this);
    this.voting = new Voting(context, this);
    this.migration = new ReplicaMigration(context, this);
  }

  /** Call once the data are loaded, before the bus permits a sync. */
  public void start() {
    inSync.start();
    fence.load();
    if (fence.isActive()) {
      upstream.update();
    }
    checkRestart();
  }

  public void tick() {
    recovery.tick();
    inSync.tick();
    elections.tick();
    reelection.tick();
    fence.tick();
    fencing.tick();
    upstream.update();
    handover.tick();
    candidacy.step();
    migration.tick();
  }

  /** Checks whether this primary restarted with less data than a replica holds. */
  public void checkRestart() {
    recovery.tick();
  }

  /** Advances this replica's election without waiting for the next tick. */
  public void advanceElection() {
    candidacy.step();
  }

  /** Runs {@code sync} once the server at {@code peerAddress} is known to be the right node. */
  public void verifySyncSource(String peerAddress, Runnable sync) {
    upstream.verify(peerAddress, sync);
  }

  public FailoverHistory history() {
    return recorder.history;
  }

  /** Closes the timelines of failovers that will not end in a promotion. */
  public void expireTimelines() {
    recorder.tick();
  }

  // ---- role changes and manual failover

  public void cancelElection() {
    candidacy.startAnew();
  }

  /** Withdraws this node's fence requests and drops the fences that it has granted. */
  public void liftFences() {
    fencing.end();
    fence.clear();
  }

  public void beginHandover(boolean forced) {
    handover.begin(forced);
  }

  public void endHandover() {
    handover.end();
  }

  /** Asks the best replica to take over; false if there is none. */
  public boolean offerHandover(Predicate<String> acceptsNodeId) {
    return handover.offer(acceptsNodeId);
  }

  /** True while a handover is offered or running. */
  public boolean isHandoverPending() {
    return handover.isAwaited();
  }

  // ---- incoming messages

  /** Called for each message of a peer. */
  public void heard(BusLink link, ClusterNode sender, BusMessage message) {
    if (context.myself().primary() == sender && message.header().has(BusMessage.PAUSED)) {
      handover.stoppedAt(message.header().offset(), message.header().configEpoch());
    }
    elections.heard(sender, message);
    // Only on its current link is that ordered with the replica's later requests.
    if (message.type() == Type.PONG
        && message.header().has(BusMessage.NO_HANDOVER)
        && link == bus.inbound(sender)) {
      handover.disowned(sender);
    }
  }

  /** Called for each greeting of a peer, after its claims. */
  public void greeted(ClusterNode sender, Header header, BusMessage.Extensions extensions) {
    inSync.heard(sender, header, extensions);
  }

  public void announceInSyncSet() {
    inSync.announce();
  }

  public void pinged(ClusterNode sender, Header header) {
    fence.pinged(sender, header);
  }

  /** A PONG has arrived on an outbound link, which is not marked as verified before this call. */
  public void ponged(BusLink link, Header header) {
    upstream.replied(link, header);
    fencing.replied(link.node(), header);
  }

  /** Handles vote requests, votes and handover requests. */
  public void received(BusLink link, ClusterNode sender, BusMessage message) {
    if (message.type() == Type.VOTE_REQUEST) {
      voting.asked(sender, message.header());
      candidacy.rivalAsked(sender, message.header().currentEpoch());
    } else if (message.type() == Type.VOTE) {
      candidacy.voted(sender, message.header().currentEpoch());
      reelection.voted(sender, message.header().currentEpoch());
    } else if (message.type() == Type.HANDOVER && sender.primary() == context.myself()) {
      context.whenFree(() -> handover.asked(sender, link, message.header().has(BusMessage.YIELDS)));
    } else if (message.type() == Type.HANDOVER && sender == context.myself().primary()) {
      context
          .log()
          .warning("Our master is shutting down or unfit, and asks this replica to take over.");
      context.whenFree(() -> handover.begin(false));
    }
  }

  // ---- membership

  @Override
  public int marks() {
    return BusMessage.READS_POSITION
        | policy.marks()
        | (context.myself().isPrimary() && handover.hasPaused() ? BusMessage.PAUSED : 0)
        | (fencing.isActive() ? BusMessage.FENCING : 0)
        | (fencing.isActive() && handover.isForced() ? BusMessage.FORCED : 0)
        | (recovery.isSteppingDown() ? BusMessage.STEPPING_DOWN : 0)
        | (context.waitsForReplicas() ? BusMessage.WAITS_FOR_REPLICAS : 0);
  }

  @Override
  public boolean isFencedFor(ClusterNode candidate) {
    return fence.holdsFor(candidate);
  }

  @Override
  public BusMessage.InSyncReport inSyncFor(ClusterNode receiver) {
    return inSync.reportFor(receiver);
  }

  @Override
  public boolean awaitsOffset(ClusterNode replica) {
    return handover.successor() == replica;
  }

  @Override
  public boolean isSteppingDown() {
    return recovery.isSteppingDown();
  }

  @Override
  public void suspected(ClusterNode node) {
    recorder.suspected(node);
  }

  @Override
  public void failed(ClusterNode node) {
    recorder.failed(node);
    if (node == context.myself().primary()) {
      context.schedule(0, candidacy::step);
    }
  }

  @Override
  public void primaryChanged() {
    upstream.update();
  }

  @Override
  public void reviewRoles() {
    recorder.review();
  }

  ReplicaRanking ranking() {
    return new ReplicaRanking(
        context.myself(), context.server().offset(), context.server().position());
  }
}
