package io.vigil.core.sentinel.failover;

import io.vigil.core.base.Address;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.members.Membership;
import io.vigil.core.sentinel.monitor.DataNode;
import io.vigil.core.sentinel.monitor.Deadline;
import io.vigil.core.sentinel.monitor.FailoverControl;
import io.vigil.core.sentinel.monitor.FailoverState;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import io.vigil.core.sentinel.net.HelloMessage;
import io.vigil.core.sentinel.policy.Candidates;
import io.vigil.core.sentinel.policy.FailoverMode;
import io.vigil.core.sentinel.policy.FailoverPolicy;
import io.vigil.core.sentinel.policy.Selection;

/**
 * The failover of one group, as a state machine driven by its primary's timer.
 *
 * <pre>
 *   NONE --odown, after rank x 40 ms--> WAIT_START --elected--> SELECT_REPLICA --> SEND_PROMOTION --> WAIT_PROMOTION
 *     ^                                     |                       |                   |                  |
 *     |<----- not elected ------------------+<-- no good replica ---+<----- timeout ----+------------------+
 *     |                                                                                  INFO says "master" |
 *     +<-- (the group starts anew under its new primary) <-- UPDATE_CONFIG <-- RECONFIGURE_REPLICAS <-------+
 * </pre>
 *
 * <p>Exact deadlines would make all Sentinels stand at once and split the vote. So each waits its
 * rank among the reachable ones times {@value #RANK_DELAY_MS} ms, and a little chance, and
 * meanwhile votes for whoever asks first. An election that had no winner, or was won while no
 * replica was fit, is tried again in a new epoch after a growing pause; one that another Sentinel
 * won is not tried again for twice the failover timeout, the time that winner has for its work,
 * unless it stops or stands again: then others get their turn. A primary that answers again before
 * a replica was chosen keeps its place. Timeouts and pauses grow with the delays that this Sentinel
 * observes.
 *
 * <p>The leader {@linkplain Fencing fences} the replicas before it chooses one. A fence that its
 * leader left unresolved starts another election, which may name the old primary again.
 *
 * <p>Where an administrator orders a failover the primary mostly lives. It is then asked to hand
 * over, by its own FAILOVER: it stops writing until the chosen replica has everything, so no write
 * is lost. A Redis that does not know how, may not be asked, or comes to no end is passed over, as
 * a dead primary is. A working Vigil keeps its role if its successor cannot catch up.
 */
public final class Failover implements FailoverControl, FailoverPolicy.Leader {
  private static final int RANK_DELAY_MS = 40;
  private static final int CHANCE_DELAY_MS = 20;

  /** How long a Sentinel that was elected in vain may go on trying before another tries. */
  private static final int TURN_MS = 5_000;

  /** How long a candidate that got a vote, or won, is protected from its rivals. */
  private static final int UNDISTURBED_MS = 1_000;

  /**
   * The pause after an election without a winner; it doubles up to {@link #MAX_DOUBLINGS} times.
   */
  private static final int BACKOFF_MS = 100;

  private static final int MAX_DOUBLINGS = 4;

  /** How long a primary may take to hand over; its clients wait meanwhile. */
  private static final int HANDOVER_MS = 5_000;

  /** Time for the result of an order to show in INFO. */
  private static final int REPORT_WAIT_MS = 500;

  /** A fence this old has lost its leader. */
  private static final int ABANDONED_FENCE_MS = 5_000;

  private final LocalSentinel sentinel;
  private final MonitoredPrimary primary;
  private final Membership members;
  private final FailoverMode mode;
  private final Voter voter;
  private final PrimarySwitch primarySwitch;
  private final LeaderWatch leader;

  private FailoverState state = FailoverState.NONE;
  private long stateSinceMs;
  private long epoch;
  private boolean forced;

  /** A failover only with the help of the primary: one by order, which said so. */
  private boolean onlyTogether;

  /** Until when the primary may hand over; 0 where it does not. */
  private long handoverEndsMs;

  /** When the primary accepted that request. */
  private long handoverBeganMs;

  /** The count of connections to the successor at that request, which a restart raises. */
  private long successorConnection;

  /** The primary is yet to be asked to hand over. */
  private boolean triesHandover;

  /** Null until this Sentinel, as leader, starts to fence the replicas. */
  private Fencing fencing;

  /** This election finishes what an earlier leader began. */
  private boolean resolvesFence;

  /**
   * In strong mode, when the nominated replica last reported on its election; 0 if there is none.
   */
  private long nomineeHeardMs;

  /** This Sentinel leads by a majority's votes, and not only by an order. */
  private boolean won;

  private boolean voteDurable;
  private MonitoredReplica promoted;

  /**
   * When this Sentinel last stood or voted for another; none may start within twice the failover
   * timeout of it.
   */
  private long lastAttemptMs = Long.MIN_VALUE / 2;

  /** When this Sentinel last voted for another. */
  private long lastVoteMs = Long.MIN_VALUE / 2;

  /**
   * Set after a split vote: the moment of the next try, instead of the rule above. 0 when none is
   * planned.
   */
  private long retryMs;

  /** Elections in a row that had no winner. */
  private int failedElections;

  private long electedMs;

  /** Elections won in a row without a replica to promote. */
  private int vainElections;

  private long downSinceMs;
  private long futileUntilMs = Long.MIN_VALUE;
  private long standMs;
  private long delayLoggedForMs = Long.MIN_VALUE;

  public Failover(MonitoredPrimary primary, Membership members, FailoverMode mode) {
    this.sentinel = primary.sentinel();
    this.primary = primary;
    this.members = members;
    this.mode = mode;
    this.leader = new LeaderWatch(primary);
    this.voter = new Voter(primary, this::wouldDisrupt, () -> votedForAnother(sentinel.nowMs()));
    this.primarySwitch = new PrimarySwitch(primary, this);
  }

  public Voter voter() {
    return voter;
  }

  /** Adopts or disputes the configuration that another Sentinel announces. */
  public void reconcile(HelloMessage hello, OtherSentinel from) {
    primarySwitch.reconcile(hello, from);
  }

  @Override
  public void follow(MonitoredReplica successor) {
    primarySwitch.follow(successor, sentinel.nextEpoch());
  }

  @Override
  public void reported(DataNode node) {
    mode.reported(node);
  }

  @Override
  public void act(long nowMs, Deadline deadline) {
    startWhenDue(nowMs, deadline);
    advance(nowMs, deadline);
  }

  @Override
  public boolean confirmPromotion(MonitoredReplica replica) {
    // A nominee is promoted by its election, not by what its INFO says.
    boolean confirmed =
        replica == promoted && state == FailoverState.WAIT_PROMOTION && nomineeHeardMs == 0;
    if (confirmed) {
      promotionSeen();
    }
    return confirmed;
  }

  @Override
  public FailoverState state() {
    return state;
  }

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public void reset(long nowMs) {
    voter.forgetLeader();
    primarySwitch.reset();
    fencing = null;
    promoted = null;
    forced = false;
    handoverEndsMs = 0;
    voteDurable = false;
    standMs = 0;
    retryMs = 0;
    failedElections = 0;
    vainElections = 0;
    lastAttemptMs = Long.MIN_VALUE / 2;
    lastVoteMs = Long.MIN_VALUE / 2;
    enter(FailoverState.NONE, nowMs);
  }

  @Override
  public boolean isForced() {
    return forced;
  }

  @Override
  public boolean isStanding() {
    return state == FailoverState.WAIT_START && voteDurable;
  }

  @Override
  public boolean isHandingOver() {
    return handoverEndsMs != 0 && state == FailoverState.WAIT_PROMOTION;
  }

  @Override
  public boolean isLeaderless() {
    return leader.hasLeftWork(sentinel.nowMs());
  }

  @Override
  public boolean hasOpenVote() {
    return Long.compareUnsigned(voter.epoch(), primary.configEpoch()) > 0;
  }

  @Override
  public MonitoredReplica promoted() {
    return promoted;
  }

  @Override
  public boolean isAwaiting(MonitoredReplica replica) {
    return switch (state) {
      case SELECT_REPLICA -> fencing != null && fencing.isCatchingUp(replica);
      case WAIT_PROMOTION -> replica == promoted;
      case RECONFIGURE_REPLICAS -> replica.isReconfiguring();
      default -> false;
    };
  }

  /**
   * True if a vote for {@code candidate} could make it a second leader beside one who is at work,
   * or one with an outdated in-sync set. A stock Sentinel is never refused for that, as it would
   * not ask again for minutes.
   */
  private boolean wouldDisrupt(String candidate) {
    if (primary.findSentinel(candidate) == null || members.isStock(candidate)) {
      return false;
    }
    long sinceMs = sentinel.nowMs() - UNDISTURBED_MS - allowanceMs();
    boolean leads = state.compareTo(FailoverState.WAIT_START) > 0 && electedMs > sinceMs;
    return leads
        || (lastVoteMs > sinceMs && !candidate.equals(voter.leader()))
        || members.isOutdated(candidate);
  }

  /** What slow disks and CPUs add to a step: it may wait for a save, need one, and reply late. */
  private long allowanceMs() {
    return 3 * sentinel.delayMs();
  }

  /**
   * This Sentinel voted for another one, which now has the time of a failover to itself. A second
   * vote within that time tells that it came to nothing, perhaps for want of a replica which that
   * Sentinel can reach and this one can: then it is soon this one's turn.
   */
  private void votedForAnother(long nowMs) {
    boolean inVain =
        !leader.isLost() && nowMs - lastVoteMs < primary.options().failoverTimeoutMs() * 2;
    lastVoteMs = nowMs;
    leader.votedFor(voter.leader(), nowMs);
    if (!inVain) {
      lastAttemptMs = nowMs;
      retryMs = 0;
    } else if (retryMs < nowMs) {
      retryMs =
          nowMs + Math.min(TURN_MS, primary.options().failoverTimeoutMs() * 2) + allowanceMs();
    }
    failedElections = 0;
    if (state == FailoverState.WAIT_START && !forced) {
      abort("-failover-abort-not-elected", nowMs);
    }
  }

  @Override
  public void resetStandDelay() {
    downSinceMs = sentinel.nowMs();
    standMs = 0;
    vainElections = 0;
  }

  /**
   * Starts a failover when the primary is down, none is under way or too recent, and the wait by
   * rank is over.
   */
  private void startWhenDue(long nowMs, Deadline deadline) {
    boolean abandoned =
        primary.hasUnresolvedFence(ABANDONED_FENCE_MS, nowMs)
            && nowMs - Math.max(lastAttemptMs, lastVoteMs) >= ABANDONED_FENCE_MS + allowanceMs();
    if (inProgress()) {
      return;
    }
    boolean replaces =
        primary.objectivelyDown() && !isFutile(nowMs, deadline) && !waitsForOthers(nowMs, deadline);
    if (!abandoned && !replaces && !isUnsettled(nowMs, deadline)) {
      return;
    }
    if (standMs == 0) {
      standMs = nowMs + rank() * RANK_DELAY_MS + sentinel.rng().nextInt(CHANCE_DELAY_MS + 1);
    }
    if (nowMs < standMs) {
      deadline.at(standMs);
      return;
    }
    start(false, nowMs);
  }

  /**
   * True while no replica may be promoted, which {@link QuorumCheck} tells the operator. After a
   * long wait the primary gets a moment more, since it often returns together with its replicas.
   */
  private boolean isFutile(long nowMs, Deadline deadline) {
    if (primary.inSync().binds()
        && new Candidates(primary, nowMs, false).select() == Selection.NO_REPLICA) {
      futileUntilMs = nowMs + 1 + Math.min(UNDISTURBED_MS, nowMs - downSinceMs);
    }
    if (nowMs < futileUntilMs) {
      deadline.at(futileUntilMs);
    }
    return nowMs < futileUntilMs;
  }

  /**
   * True if a working primary needs a new configuration before this Sentinel can confirm its set:
   * it has got its role by a hand-over, or an election has had no known outcome.
   */
  private boolean isUnsettled(long nowMs, Deadline deadline) {
    if (!primary.inSync().binds() || nowMs < retryMs || !primary.canElect()) {
      return false;
    }
    long quietMs = nowMs - Math.max(lastAttemptMs, lastVoteMs) - allowanceMs();
    boolean nobodyLeads =
        quietMs >= ABANDONED_FENCE_MS
            || members.hasEndedFailover(voter.leader(), voter.epoch())
            || (quietMs >= UNDISTURBED_MS && (leader.isLost() || lastAttemptMs > lastVoteMs));
    return primary.successor(nowMs, deadline) != null
        || (hasOpenVote() && nobodyLeads && primary.looksSane(nowMs));
  }

  private boolean waitsForOthers(long nowMs, Deadline deadline) {
    // With no replica known, an early retry in the same outage could only fail again.
    boolean retries = retryMs != 0 && (vainElections == 0 || !primary.replicas().isEmpty());
    long dueMs = retries ? retryMs : lastAttemptMs + primary.options().failoverTimeoutMs() * 2;
    dueMs = mode.policy().nextAttemptMs(dueMs, Math.max(lastAttemptMs, lastVoteMs) + allowanceMs());
    if (leader.isLost()) {
      dueMs = Math.min(dueMs, lastVoteMs + UNDISTURBED_MS + allowanceMs());
    }
    if (nowMs >= dueMs) {
      return false;
    }
    deadline.at(dueMs);
    if (!retries && delayLoggedForMs != lastAttemptMs) {
      delayLoggedForMs = lastAttemptMs;
      sentinel
          .log()
          .warning(
              "Next failover delay: I will not start a failover before "
                  + (dueMs - nowMs)
                  + " ms have passed");
    }
    return true;
  }

  private long rank() {
    long before = 0;
    for (OtherSentinel other : primary.sentinels()) {
      if (other.isReachable() && other.runId().compareTo(sentinel.myId()) < 0) {
        before++;
      }
    }
    return before;
  }

  @Override
  public long turnMs() {
    return rank() * REPORT_WAIT_MS;
  }

  @Override
  public boolean isLossless() {
    return mode.policy().isLossless();
  }

  @Override
  public void relieve(long nowMs) {
    if (!inProgress() && primary.canHandOver() && mode.policy().best(nowMs) != null) {
      order(true, nowMs);
      primary.step();
    }
  }

  /** A failover by order; {@code together} for one only with the help of the primary. */
  public void order(boolean together, long nowMs) {
    onlyTogether = together;
    start(true, nowMs);
  }

  /**
   * Stands for leader of a new epoch; an administrator's order to replace a failed primary needs no
   * votes.
   */
  private void start(boolean byOrder, long nowMs) {
    primary.inSync().raiseEpoch();
    epoch = sentinel.nextEpoch();
    leader.forget();
    forced = byOrder;
    triesHandover = byOrder;
    resolvesFence = primary.hasUnresolvedFence(0, nowMs);
    standMs = 0;
    retryMs = 0;
    lastAttemptMs = nowMs;
    voteDurable = false;
    enter(FailoverState.WAIT_START, nowMs);
    sentinel.announceEpoch(primary);
    sentinel.events().warning("+try-failover", primary, "");
    long standingIn = epoch;
    voter.voteForSelf(
        epoch, !byOrder, (votedFor, unused) -> ownVoteSaved(standingIn, votedFor != null));
  }

  /**
   * Without its own vote on disk a Sentinel must not lead: it leaves the field to the others, whom
   * it has not asked yet and so not held back, and stands again when the disk may have room.
   */
  private void ownVoteSaved(long standingIn, boolean durable) {
    if (epoch != standingIn || state != FailoverState.WAIT_START) {
      return;
    }
    if (durable) {
      voteDurable = true;
      stateSinceMs = sentinel.nowMs(); // The others' time to answer begins now.
      primary.askOthersNow(sentinel.nowMs());
    } else {
      long nowMs = sentinel.nowMs();
      abort("-failover-abort-not-elected", nowMs);
      retryMs = nowMs + electionTimeoutMs();
    }
    primary.step();
  }

  private long electionTimeoutMs() {
    return Math.min(sentinel.timings().electionTimeoutMs(), mode.policy().stepTimeoutMs())
        + voteTimeoutMs();
  }

  /** It grows with each failure, since a voter's disk may be slower than any seen so far. */
  private long voteTimeoutMs() {
    return allowanceMs() + (failedElections == 0 ? 0 : backoffMs());
  }

  private long backoffMs() {
    long firstMs = BACKOFF_MS + sentinel.delayMs() / 4;
    return firstMs << Math.min(failedElections - 1, MAX_DOUBLINGS);
  }

  private void enter(FailoverState next, long nowMs) {
    state = next;
    stateSinceMs = nowMs;
    nomineeHeardMs = 0;
  }

  /** Takes every step that can be taken now. */
  private void advance(long nowMs, Deadline deadline) {
    FailoverState before;
    do {
      before = state;
      switch (state) {
        case NONE, UPDATE_CONFIG -> {}
        case WAIT_START -> countVotes(nowMs, deadline);
        case SELECT_REPLICA -> selectReplica(nowMs, deadline);
        case SEND_PROMOTION -> sendPromotion(nowMs, deadline);
        case WAIT_PROMOTION -> awaitPromotion(nowMs, deadline);
        case RECONFIGURE_REPLICAS -> reconfigureReplicas(nowMs, deadline);
      }
    } while (state != before && state != FailoverState.UPDATE_CONFIG);
    if (state == FailoverState.UPDATE_CONFIG) {
      if (triesHandover && primary.report().knowsPositions()) {
        // It pauses its clients until this order, and some of them wait for +switch-master.
        primary.confirmRoles(promoted);
      }
      primarySwitch.switchToPromoted();
    }
  }

  private void countVotes(long nowMs, Deadline deadline) {
    if (!voteDurable) {
      return;
    }
    var result = Tally.of(primary, voter, epoch, voteTimeoutMs()).result(primary.votesNeeded());
    won = result == Tally.Result.WON && isAuthorized();
    boolean planned = forced && primary.inSync().binds() && primary.canHandOver();
    if (won || (forced && !planned)) {
      elected(nowMs);
    } else if (result == Tally.Result.WON_BY_ANOTHER) {
      abort("-failover-abort-not-elected", nowMs);
    } else if (planned && result == Tally.Result.SPLIT && ++failedElections <= MAX_DOUBLINGS) {
      start(true, nowMs); // A voter may have had a newer set, which this Sentinel has now.
    } else if (result == Tally.Result.SPLIT || nowMs - stateSinceMs > electionTimeoutMs()) {
      failedElections++;
      abort("-failover-abort-not-elected", nowMs);
      long pauseMs = backoffMs();
      long spreadMs = Math.max(2 * BACKOFF_MS, pauseMs);
      // Random delays often collide again on slow links, so the first in rank gets a head start.
      long rankedMs = Math.min(rank(), 1) * (spreadMs + sentinel.delayMs());
      retryMs =
          nowMs + pauseMs + (failedElections == 1 ? rankedMs : sentinel.rng().nextLong(spreadMs));
      deadline.at(retryMs);
    } else {
      deadline.at(stateSinceMs + electionTimeoutMs() + 1);
    }
  }

  private boolean isAuthorized() {
    return !mode.policy().needsMemberMajority() || members.elects(epoch);
  }

  private void elected(long nowMs) {
    failedElections = 0;
    electedMs = nowMs;
    sentinel.events().warning("+elected-leader", primary, "");
    sentinel.crashIfAsked(LocalSentinel.CRASH_AFTER_ELECTION);
    enter(FailoverState.SELECT_REPLICA, nowMs);
    sentinel.events().warning("+failover-state-select-slave", primary, "");
  }

  private void selectReplica(long nowMs, Deadline deadline) {
    triesHandover &= onlyTogether || primary.canHandOver();
    MonitoredReplica successor =
        won && primary.inSync().binds() ? primary.successor(nowMs, deadline) : null;
    if (successor != null) {
      primarySwitch.follow(successor, epoch);
    } else if (triesHandover) {
      select(mode.policy().best(nowMs), nowMs);
    } else if (isPrimaryBack() && !resolvesFence) {
      giveUp("-failover-abort-master-is-back", nowMs);
      retryMs = nowMs; // should it go again, nobody else may stand for a while
    } else {
      mode.policy().selectReplica(this, lastAttemptMs, nowMs, deadline);
    }
  }

  @Override
  public void selectUnderFence(long nowMs, Deadline deadline) {
    if (fencing == null) {
      fencing = new Fencing(primary, epoch, nowMs);
    }
    if (fencing.isComplete(nowMs, deadline)) {
      selectFenced(new Candidates(primary, nowMs, forced), nowMs, deadline);
    }
  }

  @Override
  public void selectNominee(MonitoredReplica nominee, long nowMs) {
    fencing = null;
    select(nominee, nowMs);
  }

  private void nominate(long nowMs) {
    long orderedIn = epoch;
    MonitoredReplica nominee = promoted;
    sentinel.events().notice("+failover-state-wait-promotion", nominee, "");
    enter(FailoverState.WAIT_PROMOTION, nowMs);
    nomineeHeardMs = nowMs;
    mode.nominate(
        nominee,
        () -> {
          boolean wanted = epoch == orderedIn && promoted == nominee && nomineeHeardMs != 0;
          nomineeHeardMs = wanted ? sentinel.nowMs() : nomineeHeardMs;
          return wanted;
        },
        won -> {
          if (won) {
            promotionSeen();
          } else {
            tryNextNominee(sentinel.nowMs());
            primary.step();
          }
        });
  }

  private void tryNextNominee(long nowMs) {
    promoted.lostElection(nowMs);
    promoted = null;
    enter(FailoverState.SELECT_REPLICA, nowMs);
  }

  private boolean isPrimaryBack() {
    return !forced && !primary.subjectivelyDown();
  }

  private void selectFenced(Candidates candidates, long nowMs, Deadline deadline) {
    if (fencing.higherEpoch() != 0) {
      retryAbove(fencing.higherEpoch(), nowMs, deadline);
      return;
    }
    MonitoredReplica preferred = candidates.preferred();
    switch (candidates.select()) {
      case KEEP_PRIMARY -> keepAddress(nowMs);
      case PROMOTE_IN_PLACE -> {
        primary.sendReplicaOf(null);
        keepAddress(nowMs);
      }
      case PROMOTE_PREFERRED, NO_REPLICA -> select(preferred, nowMs);
      case CATCH_UP_FIRST -> {
        if (!fencing.catchesUp(preferred, candidates.newest(), nowMs, deadline)) {
          boolean failed = fencing.isCatchingUp(preferred);
          select(failed ? candidates.newestEligible() : preferred, nowMs);
        }
      }
    }
  }

  /** A replica has granted this epoch to another leader, who may still be at work. */
  private void retryAbove(long granted, long nowMs, Deadline deadline) {
    boolean busy =
        primary.replicas().stream()
            .anyMatch(each -> each.report().fenceEpoch() == granted && !fencing.holds(each));
    boolean byOrder = forced;
    sentinel.raiseEpoch(granted);
    abort("-failover-abort-not-elected", nowMs);
    if (!busy) {
      start(byOrder, nowMs);
    } else {
      retryMs = nowMs + ABANDONED_FENCE_MS;
      deadline.at(retryMs);
    }
  }

  /** This epoch names the old address again, which overrules what an earlier leader decided. */
  private void keepAddress(long nowMs) {
    abort("-failover-abort-master-is-back", nowMs);
    retryMs = nowMs + REPORT_WAIT_MS;
    primarySwitch.keep(epoch);
  }

  /** The voters confirm no in-sync set until they know that nobody was promoted in this epoch. */
  private void giveUp(String event, long nowMs) {
    abort(event, nowMs);
    if (won && primary.inSync().binds()) {
      primarySwitch.keep(epoch);
    }
  }

  private void select(MonitoredReplica chosen, long nowMs) {
    if (chosen == null) {
      giveUp("-failover-abort-no-good-slave", nowMs);
      lookAgainForReplica(nowMs);
      return;
    }
    sentinel.events().warning("+selected-slave", chosen, "");
    vainElections = 0;
    promoted = chosen;
    enter(FailoverState.SEND_PROMOTION, nowMs);
    sentinel.events().notice("+failover-state-send-slaveof-noone", chosen, "");
  }

  /**
   * A replica that is unfit now may be fit soon, and those who voted hold back in favour of this
   * Sentinel: it stands again after a pause that grows to what the rule is.
   */
  private void lookAgainForReplica(long nowMs) {
    vainElections++;
    long longestMs = primary.options().failoverTimeoutMs() * 2;
    long pauseMs = 1_000L << Math.min(vainElections - 1, 20);
    retryMs = nowMs + Math.min(pauseMs, longestMs);
  }

  private void promotionRefused(long orderedIn) {
    if (epoch == orderedIn && state == FailoverState.WAIT_PROMOTION) {
      long nowMs = sentinel.nowMs();
      giveUp("-failover-abort-no-good-slave", nowMs);
      lookAgainForReplica(nowMs);
    }
  }

  private void sendPromotion(long nowMs, Deadline deadline) {
    long orderedIn = epoch;
    if (triesHandover && primary.canHandOver()) {
      askForHandover(nowMs);
    } else if (triesHandover) {
      giveUp("-failover-abort-master-is-away", nowMs);
    } else if (fencing == null) {
      nominate(nowMs);
    } else if (fencing.promote(promoted, () -> promotionRefused(orderedIn))) {
      sentinel.events().notice("+failover-state-wait-promotion", promoted, "");
      enter(FailoverState.WAIT_PROMOTION, nowMs);
      promoted.step();
    } else {
      abortWhenLate(nowMs, deadline);
    }
  }

  private void askForHandover(long nowMs) {
    long patienceMs = Math.min(primary.options().failoverTimeoutMs() / 2, HANDOVER_MS);
    long endsMs = nowMs + patienceMs + REPORT_WAIT_MS;
    // CLIENT PAUSE blocks the link to a stock primary, which then has nothing left to hand over.
    boolean mayBeBlocked = !primary.report().knowsPositions() && !onlyTogether;
    handoverEndsMs = mayBeBlocked ? Math.min(endsMs, nowMs + 2 * REPORT_WAIT_MS) : endsMs;
    if (promoted.report().knowsPositions()) {
      promoted.link().send(reply -> {}, promoted.command("CLIENT"), "UNPAUSE");
    }
    // The primary knows its replica only by what that announces, be it a name or an IP address.
    Address listed =
        primary.report().replicas().stream()
            .filter(each -> sentinel.names().areSame(each, promoted.address()))
            .findFirst()
            .orElse(promoted.address());
    successorConnection = promoted.link().connectionCount();
    handoverBeganMs = Long.MAX_VALUE;
    sendHandover(listed, patienceMs, endsMs, false);
    sentinel.events().notice("+failover-state-wait-promotion", promoted, "");
    enter(FailoverState.WAIT_PROMOTION, nowMs);
    promoted.step();
  }

  private void sendHandover(Address target, long timeoutMs, long endsMs, boolean asOrder) {
    long orderedIn = epoch;
    Address numeric = new Address(sentinel.names().numeric(target.host()), target.port());
    String port = Integer.toString(target.port());
    String limit = Long.toString(Math.max(1, timeoutMs));
    String host = target.host();
    String command = primary.command(asOrder ? "REPLCONF" : "FAILOVER");
    String[] request =
        asOrder
            ? new String[] {command, "HANDOVER", limit, "HOST", host, "PORT", port}
            : new String[] {command, "TO", host, port, "TIMEOUT", limit};
    primary
        .link()
        .send(
            reply -> {
              if (epoch != orderedIn || handoverEndsMs == 0) {
                return;
              }
              if (!(reply instanceof Reply.Failure failure)) {
                handoverEndsMs = endsMs;
                handoverBeganMs = sentinel.nowMs();
              } else if (Phrase.NO_SUCH_TARGET.begins(failure.text()) && !numeric.equals(target)) {
                // It attached after the last INFO.
                sendHandover(numeric, timeoutMs, endsMs, asOrder);
              } else if (!asOrder
                  && primary.report().knowsPositions()
                  && (reply.isError("NOPERM") || Phrase.UNKNOWN.begins(failure.text()))) {
                // Redis's manual does not give a Sentinel the right to FAILOVER.
                sendHandover(target, timeoutMs, endsMs, true);
              } else {
                handoverRefused(failure.text());
              }
            },
            request);
  }

  private void handoverRefused(String reason) {
    if (state != FailoverState.WAIT_PROMOTION || handoverEndsMs == 0) {
      return;
    }
    tellNoHandover(reason);
    if (Phrase.FAILOVER_RUNS.begins(reason)) {
      abort("-failover-abort-not-elected", sentinel.nowMs()); // for somebody else: let it be
    } else {
      promoteAlone(sentinel.nowMs());
    }
    primary.step();
  }

  private void tellNoHandover(String reason) {
    sentinel.log().warning(primary.describe() + " does not hand over: " + reason);
  }

  /** The primary does not hand over: its replica is promoted as if it were dead. */
  private void promoteAlone(long nowMs) {
    handoverEndsMs = 0;
    if (onlyTogether) {
      giveUp("-failover-abort-master-is-away", nowMs);
    } else {
      triesHandover = false;
      promoted = null;
      enter(FailoverState.SELECT_REPLICA, nowMs);
    }
  }

  private void awaitPromotion(long nowMs, Deadline deadline) {
    if (nomineeHeardMs != 0) {
      long silentMs = nowMs - nomineeHeardMs;
      if (!promoted.takesOrders()
          || (!promoted.answers(nowMs) && !mode.excusesSilence(silentMs))
          || silentMs > mode.nomineeTimeoutMs()) {
        tryNextNominee(nowMs);
      }
      deadline.at(nowMs + REPORT_WAIT_MS);
      return;
    }
    if (handoverEndsMs != 0) {
      awaitHandover(nowMs, deadline);
    } else if (forced && promoted.subjectivelyDown()) {
      giveUp("-failover-abort-slave-timeout", nowMs);
    }
    if (state == FailoverState.WAIT_PROMOTION) {
      abortWhenLate(nowMs, deadline);
    }
  }

  private void awaitHandover(long nowMs, Deadline deadline) {
    boolean late = nowMs >= handoverEndsMs;
    boolean restarted = promoted.link().connectionCount() != successorConnection;
    boolean resumed = primary.infoRefreshMs() > handoverBeganMs && primary.report().keepsItsRole();
    if (resumed && primary.inSync().binds()) {
      // Its writes may be waiting for the voters.
      tellNoHandover("it has aborted the failover");
      giveUp("-failover-abort-slave-timeout", nowMs);
    } else if (promoted.subjectivelyDown() || (late && (restarted || !promoted.takesOrders()))) {
      tellNoHandover("its successor is down");
      if (primary.canHandOver() && primary.report().knowsPositions()) {
        // It may still wait for a silent successor, with its writes paused.
        primary.link().send(reply -> {}, primary.command("FAILOVER"), "ABORT");
      }
      handoverEndsMs = 0;
      promoted = null;
      enter(FailoverState.SELECT_REPLICA, nowMs);
    } else if (late || primary.subjectivelyDown()) {
      tellNoHandover(late ? "it takes too long" : "it is down");
      // A working primary has resumed its writes, and the replica that is too slow lacks some.
      onlyTogether |=
          primary.canHandOver() && primary.report().knowsPositions() && primary.isResponsive(nowMs);
      promoteAlone(nowMs);
    } else {
      deadline.at(handoverEndsMs);
    }
  }

  private void abortWhenLate(long nowMs, Deadline deadline) {
    if (nowMs - stateSinceMs > primary.options().failoverTimeoutMs()) {
      giveUp("-failover-abort-slave-timeout", nowMs);
    } else {
      deadline.at(stateSinceMs + primary.options().failoverTimeoutMs() + 1);
    }
  }

  private void abort(String event, long nowMs) {
    sentinel.events().warning(event, primary, "");
    // Once a promotion has been sent, only another election may lift the fences.
    if (fencing != null && state.compareTo(FailoverState.WAIT_PROMOTION) < 0) {
      fencing.release();
    }
    fencing = null;
    if (forced) {
      retryMs = nowMs; // An order that came to nothing must not keep a dead primary in its place.
    }
    forced = false;
    handoverEndsMs = 0;
    promoted = null;
    enter(FailoverState.NONE, nowMs);
    primary.sentinels().forEach(other -> other.exchange().sendNow());
  }

  /**
   * The chosen replica reports that it is a primary: from here on the group's address is its
   * address.
   */
  private void promotionSeen() {
    long nowMs = sentinel.nowMs();
    primary.configEpoch(epoch);
    primary.inSync().inherit();
    enter(FailoverState.RECONFIGURE_REPLICAS, nowMs);
    sentinel.saveConfiguration();
    sentinel.events().warning("+promoted-slave", promoted, "");
    sentinel.crashIfAsked(LocalSentinel.CRASH_AFTER_PROMOTION);
    if (handoverEndsMs != 0) {
      handoverEndsMs = 0;
      if (!primary.report().knowsPositions()) {
        primary.confirmRoles(promoted);
      }
    } else if (primary.isResponsive(nowMs) && !promoted.isSameProcess(primary)) {
      primary.sendReplicaOf(promoted.address());
    }
    sentinel.events().warning("+failover-state-reconf-slaves", primary, "");
    primarySwitch.runReconfigScript("leader", primary.address(), promoted.address());
    primary.publishSoon();
    primary.step();
  }

  /**
   * A newer configuration says that {@code decided} is the primary: this failover ends, unless it
   * says the same. What it has ordered is taken back at once, so that there are two primaries, or
   * none, for no longer than must be.
   */
  void giveWayTo(Address decided, long nowMs) {
    if (promoted == null && !forced) {
      return;
    }
    if (promoted != null && sentinel.names().areSame(promoted.address(), decided)) {
      return;
    }
    MonitoredReplica chosen = primary.findReplica(decided);
    if (chosen != null && chosen.reconfiguration() != MonitoredReplica.Reconfiguration.NONE) {
      chosen.sendReplicaOf(null);
    }
    if (state.compareTo(FailoverState.WAIT_PROMOTION) >= 0) {
      promoted.sendReplicaOf(decided);
    }
    abort("-failover-abort-not-elected", nowMs);
  }

  private void reconfigureReplicas(long nowMs, Deadline deadline) {
    int busy = 0;
    for (MonitoredReplica replica : primary.replicas()) {
      replica.expireReconfiguration(nowMs);
      busy += replica.isReconfiguring() ? 1 : 0;
    }
    for (MonitoredReplica replica : primary.replicas()) {
      if (busy >= mode.policy().parallelSyncs()) {
        break;
      }
      boolean waiting =
          !replica.isPromoted()
              && replica.reconfiguration() == MonitoredReplica.Reconfiguration.NONE;
      if (waiting && replica.reconfigure(promoted, "+slave-reconf-sent", nowMs)) {
        busy++;
        replica.step();
      }
    }
    detectEnd(nowMs, deadline);
  }

  private void detectEnd(long nowMs, Deadline deadline) {
    if (forced && promoted.subjectivelyDown()) {
      // Only as the group's primary can it be replaced.
      tellTheRest(nowMs);
      sentinel.events().warning("+failover-end", primary, "");
      enter(FailoverState.UPDATE_CONFIG, nowMs);
      return;
    }
    if (!mode.policy().mayEnd(promoted)) {
      return;
    }
    int left = 0;
    for (MonitoredReplica replica : primary.replicas()) {
      boolean settled =
          replica.isPromoted()
              || replica.reconfiguration() == MonitoredReplica.Reconfiguration.DONE
              || replica.subjectivelyDown();
      left += settled ? 0 : 1;
    }
    boolean late = nowMs - stateSinceMs > mode.policy().stepTimeoutMs();
    if (late) {
      sentinel.events().warning("+failover-end-for-timeout", primary, "");
    }
    if (left == 0 || late) {
      sentinel.events().warning("+failover-end", primary, "");
      enter(FailoverState.UPDATE_CONFIG, nowMs);
    }
    if (late) {
      tellTheRest(nowMs);
    }
    deadline.at(stateSinceMs + mode.policy().stepTimeoutMs() + 1);
  }

  private void tellTheRest(long nowMs) {
    for (MonitoredReplica replica : primary.replicas()) {
      if (!replica.isPromoted()
          && replica.reconfiguration() == MonitoredReplica.Reconfiguration.NONE) {
        replica.reconfigure(promoted, "+slave-reconf-sent-be", nowMs);
      }
    }
  }
}
