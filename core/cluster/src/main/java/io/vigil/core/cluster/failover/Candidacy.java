package io.vigil.core.cluster.failover;

import io.vigil.core.base.ObservedDelay;
import io.vigil.core.base.Rng;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.env.Log;
import io.vigil.core.session.ClientPause.Purpose;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * How a replica takes the place of its primary once that has failed, or hands over: it asks all
 * primaries for their votes and takes the slots when more than half have given theirs.
 *
 * <pre>
 *   primary FAILED --fence, delay----> ask, and ask again --majority--> PRIMARY
 *        ^                                   |
 *        '---- no majority in time: once more after twice that time
 * </pre>
 *
 * <p>The replica with the most data asks after a tenth of a second, others a second later for each
 * that has more, and a fifth of one for each that has as much and a smaller id. So one asks alone,
 * and two rarely share the votes of an epoch. Redis has them all wait half a second, so that
 * everybody knows by then that the primary has failed; here who does not know yet is asked again.
 *
 * <p>A request and a vote each wait for nodes.conf to be saved, so the delays between replicas and
 * the time for an attempt grow with how long saves and votes have lately taken.
 */
final class Candidacy {
  static final int FIXED_DELAY_MS = 100;

  private static final int RANDOM_DELAY_MS = 20;
  private static final int RANK_DELAY_MS = 1000;
  private static final int TIE_DELAY_MS = 200;

  /** Who has not voted is asked again after so long, then after twice as long, and so on. */
  private static final int ASK_AGAIN_MS = 50;

  /**
   * It is never left alone for longer. Redis gives no second vote about a primary for a while, and
   * that may end just before a handover does.
   */
  private static final int MOST_PATIENCE_MS = 500;

  private static final int RETRY_DELAY_MS = 500;

  /**
   * New epochs within one attempt. Each keeps its voters from the shard's other replicas longer.
   */
  private static final int MAX_RETRIES = 4;

  private static final int LEAST_TIMEOUT_MS = 2000;
  private static final int SAY_AGAIN_MS = 300_000;

  /** A replica that cannot stand says so once its primary has been gone for so long. */
  private static final int QUIET_MS = 5000;

  private final ClusterContext context;
  private final Failover failover;
  private final ClusterMap map;
  private final Rng rng;

  /** When this replica asks for votes, or did; {@link ClusterNode#NEVER} before the first time. */
  private long startMs = ClusterNode.NEVER;

  /** How long after {@link #startMs} the current attempt expires. */
  private long attemptMs;

  /** How long primaries take to vote, including those whose votes came too late. */
  private final ObservedDelay voteTime = new ObservedDelay();

  // When the votes of this epoch, and of the attempt before, were requested.
  private long askedMs = ClusterNode.NEVER;
  private long askedBeforeMs = ClusterNode.NEVER;

  private int rank;
  private int ties;

  /** The part of the delay before {@link #startMs} that is left to preferred replicas. */
  private long yieldedMs;

  private boolean asked;
  private boolean asking;
  private long epoch;

  /** The voters of each epoch of this attempt. Redis does not vote again after a retry. */
  private final NavigableMap<Long, Set<ClusterNode>> voters = new TreeMap<>();

  private BusMessage request;
  private long askAgainMs;
  private long patienceMs;

  // The highest epoch of another shard's election, and the jitter that avoids the next collision.
  private long rivalEpoch;
  private double retryFactor;
  private int retries;

  // The last request of a sibling's first attempt. Yielding to later ones could go on for ever.
  private long siblingEpoch;
  private long siblingAskedMs = ClusterNode.NEVER;

  private Obstacle obstacle = Obstacle.NONE;
  private long toldMs = ClusterNode.NEVER;

  /** Why a replica does not take over. */
  enum Obstacle {
    NONE(null),
    OLD_DATA(
        "Disconnected from master for longer than allowed. Please check the"
            + " 'cluster-replica-validity-factor' configuration option."),
    OTHER_DATA("The master failed before the first sync: this node holds another shard's data."),
    NEVER_SYNCED("This replica has never completed a sync with its master."),
    NOT_AHEAD("The restarted master waits for a replica with newer data than this one."),
    SIBLINGS("Waiting for the other replicas to stop replicating and to pass on their data."),
    NO_QUORUM(
        "Under strong consistency it needs a majority of the shard's voters, and must be set to"
            + " strong itself."),
    DELAY("Waiting the delay before I can start a new failover."),
    EXPIRED("Failover attempt expired."),
    VOTES("Waiting for votes, but majority still not reached.");

    private final String text;

    Obstacle(String text) {
      this.text = text;
    }
  }

  Candidacy(ClusterContext context, Failover failover, Rng rng) {
    this.context = context;
    this.failover = failover;
    this.map = context.map();
    this.rng = rng;
  }

  /**
   * What was planned or asked for before counts no more: an order has come, or it was about another
   * primary.
   */
  void startAnew() {
    startMs = ClusterNode.NEVER;
    asked = false;
    voters.clear();
  }

  /** Does what is due. */
  void step() {
    if (context.server().isOccupied()) {
      return;
    }
    if (!isWanted()) {
      obstacle = Obstacle.NONE;
      withdraw();
      return;
    }
    Obstacle unfit = dataObstacle();
    if (unfit != Obstacle.NONE) {
      hindered(unfit);
      withdraw();
      return;
    }
    long ageMs = context.nowMs() - startMs;
    if (ageMs > attemptMs + timeoutMs()) {
      plan();
      return;
    }
    if (!asked && !asking && !failover.handover.isActive()) {
      reconsiderDelay();
    }
    if (context.nowMs() < startMs) {
      hindered(Obstacle.DELAY);
    } else if (ageMs > attemptMs) {
      hindered(Obstacle.EXPIRED);
      withdraw();
    } else if (!asked && !asking && !failover.fencing.prepare()) {
      startMs = context.nowMs();
      hindered(Obstacle.SIBLINGS);
    } else if (!asked) {
      ask();
    } else if (wonEpoch() > 0) {
      win(wonEpoch());
    } else if (!failover.handover.isActive() && hasOutdatedRequest()) {
      withdraw();
    } else if (!failover.handover.isActive() && hasLostEpoch()) {
      retries++;
      asked = false;
      ask();
    } else {
      askAgain();
      hindered(Obstacle.VOTES);
    }
  }

  /** The latest epoch with a majority, or 0. */
  private long wonEpoch() {
    return voters.descendingKeySet().stream()
        .filter(each -> voters.get(each).size() >= failover.health.quorum())
        .findFirst()
        .orElse(0L);
  }

  /** Voters refuse a request that lacks the primary's last epoch. */
  private boolean hasOutdatedRequest() {
    return map.myself().primary().configEpoch() > request.header().configEpoch();
  }

  /** A voter has one vote per epoch for all shards, so elections that coincide block each other. */
  private boolean hasLostEpoch() {
    long waitMs = (long) (retryFactor * retryDelayMs());
    return rivalEpoch >= epoch && retries < MAX_RETRIES && context.nowMs() - askedMs > waitMs;
  }

  private long retryDelayMs() {
    return Math.max(RETRY_DELAY_MS, 3 * stepMs());
  }

  /** Another replica has requested votes. */
  void rivalAsked(ClusterNode rival, long requestEpoch) {
    ClusterNode primary = map.myself().primary();
    if (primary != null && rival.primary() == primary) {
      if (primary.is(NodeFlag.FAILED) && context.nowMs() - primary.failedMs() < timeoutMs()) {
        siblingEpoch = requestEpoch;
        siblingAskedMs = context.nowMs();
      }
    } else if (requestEpoch > rivalEpoch) {
      rivalEpoch = requestEpoch;
      retryFactor = 1 + 2 * rng.nextDouble();
    }
  }

  private boolean isWanted() {
    ClusterNode primary = map.myself().primary();
    if (!map.myself().isReplica()
        || primary == null
        || (primary.slotCount() == 0 && !failover.policy.electsWithoutSlots())) {
      return false;
    }
    return failover.handover.isReady()
        || primary.is(NodeFlag.FAILED) && !context.settings().clusterReplicaNoFailover.get();
  }

  private Obstacle dataObstacle() {
    ClusterNode primary = map.myself().primary();
    long pingMs = context.settings().replPingReplicaPeriodSeconds.get() * 1000;
    long factor = context.settings().clusterReplicaValidityFactor.get();
    return new ReplicaData(
            context.server().holdsOtherData(),
            context.isSynced(),
            context.server().isAheadOfPrimary() || failover.fencing.catchUpSource() != null,
            primary.has(BusMessage.STEPPING_DOWN) && primary.isConnected(),
            new ReplicaData.Age(failover.handover.dataAgeMs(), context.timeoutMs(), pingMs, factor))
        .obstacle(failover.policy.eligibility(asked), failover.handover.isReady());
  }

  /** Lifts the fences. Votes that were requested under them must not count afterwards. */
  private void withdraw() {
    failover.fencing.end();
    if (context.nowMs() - startMs <= attemptMs) {
      startAnew();
    }
  }

  /** The time for an attempt on fast machines. */
  long timeoutMs() {
    return Math.max(2 * context.timeoutMs(), LEAST_TIMEOUT_MS);
  }

  /** How long a node takes to save nodes.conf and to reply. */
  private long stepMs() {
    return Math.max(context.file().saveMs(), voteTime.ms());
  }

  /** Gives the attempt at least {@code moreMs} from now, but not beyond its siblings' fences. */
  private void extendAttempt(long moreMs) {
    long wantedMs = Math.min(context.nowMs() - startMs + moreMs, failover.fencing.maxAttemptMs());
    attemptMs = Math.max(timeoutMs(), wantedMs);
  }

  /** A replica that is preferred gets the time to save and send its request first. */
  private long yieldMs() {
    long turnMs = 3 * stepMs();
    return rank * Math.max(RANK_DELAY_MS, turnMs) + ties * Math.max(TIE_DELAY_MS, turnMs);
  }

  private void plan() {
    long nowMs = context.nowMs();
    voteTime.age(nowMs);
    rivalEpoch = 0;
    retries = 0;
    voters.clear();
    asked = false;
    rank = failover.handover.isActive() ? 0 : failover.ranking().rank(failover.policy::yieldsTo);
    ties = failover.ranking().ties();
    yieldedMs = yieldMs();
    long delayMs = FIXED_DELAY_MS + rng.nextInt(RANDOM_DELAY_MS) + yieldedMs;
    attemptMs = timeoutMs();
    startMs = failover.handover.isActive() ? nowMs : nowMs + delayMs;
    context
        .log()
        .warning(
            "Start of election delayed for "
                + (startMs - nowMs)
                + " milliseconds (rank #"
                + rank
                + ", offset "
                + context.server().offset()
                + ").");
    // A paused replica has received writes that it has not applied yet.
    context.server().resumeWrites(Purpose.CLIENT_COMMAND);
    if (failover.policy.usesFencing()
        && (!failover.handover.isReady() || failover.handover.isForced())) {
      failover.fencing.begin();
    }
    // The other replicas learn how far this one is, and answer how far they are.
    failover.gossip.ping(map.myself().primary().replicas());
    context.schedule(startMs - nowMs, this::step);
  }

  /** Saves are rare, so the one that records the failure may be the first to show a slow disk. */
  private void reconsiderDelay() {
    int newRank = failover.ranking().rank(failover.policy::yieldsTo);
    boolean outranked = newRank > rank;
    rank = Math.max(rank, newRank);
    long addedMs = Math.max(0, yieldMs() - yieldedMs);
    yieldedMs += addedMs;
    startMs += addedMs;
    if (rivalEpoch >= siblingEpoch) {
      // The sibling will retry. Asking before that would split the shard's votes for two timeouts.
      startMs = Math.max(startMs, siblingAskedMs + 4 * retryDelayMs());
    }
    if (outranked) {
      context
          .log()
          .warning(
              "Replica rank updated to #"
                  + newRank
                  + ", added "
                  + addedMs
                  + " milliseconds of delay.");
    }
  }

  private void ask() {
    if (asking) {
      return;
    }
    epoch = map.nextEpoch();
    asking = true;
    askedBeforeMs = askedMs;
    askedMs = ClusterNode.NEVER;
    extendAttempt(2 * ObservedDelay.MAX_MS); // Until the save tells how slow the disk is.
    failover.recorder.electionStarted(epoch);
    context.log().warning("Starting a failover election for epoch " + epoch + ".");
    int marks = failover.handover.isActive() ? BusMessage.FORCED : 0;
    if (knowsShard()) {
      marks |= BusMessage.KNOWS_SHARD;
    }
    request = failover.outbox.message(BusMessage.Type.VOTE_REQUEST, marks);
    long plannedMs = startMs;
    context
        .file()
        .save(
            error -> {
              asking = false;
              if (error == null && startMs == plannedMs) {
                asked = true;
                voters.put(epoch, new LinkedHashSet<>());
                askedMs = context.nowMs();
                extendAttempt(3 * stepMs());
                failover.bus.broadcast(map.nodes(), request);
                patienceMs = ASK_AGAIN_MS;
                waitForVotes();
              } else if (startMs == plannedMs) {
                extendAttempt(0);
              }
            });
  }

  /** A nodes.conf from Redis may have no shard ids, or ones that its writer made up. */
  private boolean knowsShard() {
    ClusterNode self = map.myself();
    return !self.shardId().isEmpty()
        && self.shardId().equals(self.primary().shardId())
        && BusMessage.mayBeVigil(self.primary());
  }

  private void waitForVotes() {
    askAgainMs = context.nowMs() + patienceMs;
    context.schedule(patienceMs, this::step);
    patienceMs = Math.min(2 * patienceMs, MOST_PATIENCE_MS);
  }

  /** They may not have known yet that the primary has failed, or not have heard the question. */
  private void askAgain() {
    if (context.nowMs() < askAgainMs) {
      return;
    }
    List<ClusterNode> silent = map.primaries();
    silent.removeAll(voters.get(epoch));
    failover.bus.broadcast(silent, request);
    waitForVotes();
  }

  /** A primary has voted. */
  void voted(ClusterNode voter, long voterEpoch) {
    long sinceMs = voterEpoch >= epoch ? askedMs : askedBeforeMs;
    if (sinceMs != ClusterNode.NEVER) {
      voteTime.record(context.nowMs(), context.nowMs() - sinceMs);
    }
    Set<ClusterNode> ofEpoch = voters.get(Math.min(voterEpoch, epoch));
    if (ofEpoch != null && voter.isPrimary() && voter.slotCount() > 0) {
      if (ofEpoch.add(voter)) {
        failover.recorder.voted(voter, map.myself());
      }
      step();
    }
  }

  private void win(long wonEpoch) {
    Log log = context.log();
    log.warning("Failover election won: I'm the new master.");
    ClusterNode self = map.myself();
    if (self.configEpoch() < wonEpoch) {
      self.configEpoch(wonEpoch);
      log.warning("configEpoch set to " + wonEpoch + " after successful failover");
    }
    startAnew();
    failover.roles.get().replacePrimary();
  }

  private void hindered(Obstacle reason) {
    long nowMs = context.nowMs();
    if (reason == obstacle && nowMs - toldMs < SAY_AGAIN_MS) {
      return;
    }
    obstacle = reason;
    ClusterNode primary = map.myself().primary();
    boolean recent =
        primary.is(NodeFlag.FAILED) && nowMs - primary.failedMs() < context.timeoutMs() + QUIET_MS;
    if (!recent) {
      toldMs = nowMs;
      context.log().warning("Currently unable to failover: " + reason.text);
    }
  }
}
