package io.vigil.core.consensus;

import static io.vigil.core.consensus.ElectionTiming.POLL_MS;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.RecoveryVerdict.Kind;
import io.vigil.core.consensus.RecoveryVerdict.Plan;
import io.vigil.core.consensus.Rivalry.Rival;
import io.vigil.core.consensus.VoteCount.Election;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The state of a node that tries to become the elected primary.
 *
 * <pre>
 * poll the peers --a majority replies--> request votes --a majority is not ahead--> elected
 *                                           |    ^
 *                                           '----' catch up from a voter that is ahead
 * </pre>
 *
 * The poll changes nothing, so a node that cannot win disturbs nobody. Only a nominated node
 * catches up or competes with another candidate. Any other primary reports that it is behind. A
 * nominated replica yields to an election that is further along. {@link ElectionTiming} has all
 * timeouts.
 */
final class Candidate implements State {
  /** A vote, with the time until which an earlier primary may still serve reads. */
  private record Vote(Status voter, long leaseEndsMs) {}

  private final Consensus node;
  private final long startedMs;

  /** Whom this node followed before; null if it was a primary. */
  private final Address formerSource;

  private final Map<String, Vote> votes = new LinkedHashMap<>();

  /** The nodes with smaller ids that have requested votes during this attempt. */
  private final Set<String> rivalsAhead = new LinkedHashSet<>();

  private boolean nominated;

  /** True once this nomination has led to a request for votes. */
  private boolean hasStood;

  private long nominatedMs;
  private long progressMs;
  private long lastOffset;
  private long notBeforeMs;
  private long behindSinceMs = Long.MAX_VALUE;

  /** The epoch in which votes are being requested, or 0. */
  private long epoch;

  /** True while its own vote in that epoch is being saved; it asks for no other before. */
  private boolean saving;

  /** A disk that takes longer than this keeps no other node from standing. */
  private long saveDueMs;

  /** The view of a group that this election forms, or null. */
  private View proposal;

  /** Null unless the votes are requested for a recovery. */
  private Plan recovery;

  private Address catchUpSource;
  private String obstacle = "an election is under way";

  /** True if the obstacle is that this node has lost its view of a group that exists. */
  private boolean lostGroup;

  Candidate(Consensus node) {
    this.node = node;
    this.startedMs = node.nowMs();
    this.notBeforeMs = startedMs;
    this.formerSource = node.log.source();
  }

  void nominate() {
    nominated = true;
    hasStood = false;
    nominatedMs = node.nowMs();
    progressMs = node.nowMs();
    behindSinceMs = Long.MAX_VALUE;
  }

  boolean isRunning() {
    return nominated || epoch != 0;
  }

  boolean isRequesting() {
    return epoch != 0 && (!saving || node.nowMs() < saveDueMs);
  }

  boolean isRecovering() {
    return recovery != null;
  }

  boolean isCatchingUp() {
    return catchUpSource != null;
  }

  @Override
  public boolean actsAsPrimary() {
    return formerSource == null;
  }

  @Override
  public String problem() {
    return obstacle;
  }

  @Override
  public ConsensusState reported() {
    if (behindSinceMs != Long.MAX_VALUE) {
      return ConsensusState.BEHIND;
    }
    if (isCatchingUp() || (epoch != 0 && proposal == null)) {
      return ConsensusState.SYNCING;
    }
    return node.view().isActive() || lostGroup ? ConsensusState.NO_QUORUM : ConsensusState.FORMING;
  }

  @Override
  public boolean lacksMajority() {
    if (epoch != 0
        || node.peers.furthestAhead() != null
        || node.peers.any(peer -> peer.has(Status.LEADING))) {
      return false;
    }
    if (node.recovery.isWaiting()) {
      return false;
    }
    return node.view().isActive()
        ? !node.view().hasMajority(node::canVote) || !node.status().has(Status.COMPLETE)
        : lostGroup;
  }

  @Override
  public void step() {
    node.peers.poll(POLL_MS, this::request);
    noteProgress();
    if (node.isHeldByRole() && !isRunning() && isGroupGone()) {
      node.releaseFromGroup();
      return;
    }
    boolean groupDissolved = isCatchingUp() && node.log.isLinked() && !node.view().isActive();
    boolean late = !saving && node.nowMs() - progressMs > node.timing.attemptMs();
    if (isRunning() && (groupDissolved || late || yieldsToWinner())) {
      giveUp();
      return;
    }
    if (epoch == 0 && !node.ballot.isSaving()) {
      standIfPossible();
    }
    if (epoch != 0 && !saving) {
      countVotes();
    }
  }

  private void hindered(String reason) {
    obstacle = reason;
    lostGroup = false;
  }

  private boolean hinderedIf(boolean applies, String reason) {
    if (applies) {
      hindered(reason);
    }
    return applies;
  }

  private void giveUp() {
    nominated = false;
    withdraw();
    if (isCatchingUp()) {
      catchUpSource = null;
      node.changeSource(formerSource);
    }
    if (!actsAsPrimary()) {
      node.notElected(obstacle);
    }
  }

  /** A manager that has not heard of a winner yet nominates the next replica. */
  private boolean yieldsToWinner() {
    if (node.manager.nominatesItself()) {
      return hearsPrimary();
    }
    Rival rival = rival();
    return hinderedIf(rival == Rival.WINNER || rival == Rival.PRIMARY, rival.text);
  }

  private Rival rival() {
    if (!mayYield() || epoch != 0) {
      return Rival.NONE;
    }
    return new Rivalry(
            node.status(),
            node.peers.statuses(),
            node.highestKnownEpoch(),
            node.timing.wasJustCutOff(),
            node.ballot.isPendingForRival())
        .rival();
  }

  private boolean isNomineeInPartition() {
    return !node.manager.nominatesItself() && mayYield() && node.timing.wasJustCutOff();
  }

  /** An older reply may be from the primary that has handed over to this node. */
  private boolean hearsPrimary() {
    for (Peers.Peer peer : node.peers.members()) {
      if (peer.status.has(Status.LEADING)
          && peer.status.position().epoch() >= node.status().promised()
          && peer.statusAskedMs > nominatedMs) {
        hindered("the primary is " + peer.address);
        return true;
      }
    }
    return false;
  }

  private boolean isGroupGone() {
    boolean knowsPeers =
        node.view().isActive() || node.manager.knowsAllPeers() || node.manager.namesThisNode();
    List<Status> peers = node.peers.statuses();
    boolean allReply = knowsPeers && node.peers.silent().isEmpty();
    long waitedMs = node.nowMs() - startedMs;
    return Tenure.ofFormerVoter(node.view(), allReply, waitedMs, peers) == Tenure.DISSOLVED;
  }

  private void noteProgress() {
    if (!isCatchingUp()) {
      return;
    }
    boolean replies =
        node.peers.members().stream().anyMatch(peer -> peer.address.equals(catchUpSource));
    if (replies
        && (node.log.isTransferring()
            || (epoch != 0 && node.log.offset() != lastOffset && hasVoteAhead()))) {
      progressMs = node.nowMs();
    }
    lastOffset = node.log.offset();
  }

  private boolean hasVoteAhead() {
    Status own = node.status();
    return compared().stream().anyMatch(each -> each.isAheadOf(own));
  }

  /** The nodes that have voted, and in a recovery also those that have no vote. */
  private List<Status> compared() {
    List<Status> nodes = new ArrayList<>();
    votes.values().forEach(vote -> nodes.add(vote.voter()));
    if (recovery != null) {
      node.recovery.others().stream()
          .filter(each -> !votes.containsKey(each.id()) && !recovery.view().contains(each.id()))
          .forEach(nodes::add);
    }
    return nodes;
  }

  @Override
  public List<String> request(Status peer) {
    // A former primary that is no voter is asked too, so that it stops at once.
    boolean asked =
        epoch != 0 && !saving && (electorate().contains(peer.id()) || peer.has(Status.LEADING));
    return asked ? List.of("ELECT", peer.id(), "EPOCH", Long.toString(epoch)) : List.of();
  }

  private View electorate() {
    if (recovery != null) {
      return recovery.view();
    }
    return proposal == null ? node.view() : proposal;
  }

  // ---- the poll

  private void standIfPossible() {
    Peers.Peer best = node.peers.furthestAhead();
    if (best != null && !nominated) {
      fallBehind(best);
      return;
    }
    behindSinceMs = Long.MAX_VALUE;
    // A witness has nothing to catch up from, but may be the last node that knows the group.
    node.peers.statuses().stream()
        .filter(each -> each.has(Status.WITNESS))
        .forEach(node::learnOfGroup);
    Plan plan = node.recovery.plan() instanceof Plan found ? found : null;
    var poll =
        new Poll(
            node.view(),
            node.view().ids(node::canVote),
            node.status().has(Status.COMPLETE),
            best != null,
            plan != null,
            node.promotion.isRenewing(),
            node.forced.overruleView());
    switch (poll.verdict()) {
      case STAND -> standInTurn(plan);
      case AWAITS_RENEWAL -> {}
      case OVERRULED -> {
        hindered(node.forced.explanation());
        catchUp(best);
      }
      case NO_GROUP -> formGroup();
      case NO_MAJORITY -> awaitMajority(poll, best);
      case INCOMPLETE ->
          hindered("this node's data are incomplete, and no node that has them replies");
    }
  }

  private void formGroup() {
    Formation.Snapshot seen = node.formation.snapshot();
    Formation.Verdict verdict = seen.verdict(node.nowMs() - startedMs);
    if (verdict == Formation.Verdict.FORM) {
      standInTurn(null);
    } else {
      hindered(node.formation.describe(seen, verdict));
      lostGroup = verdict == Formation.Verdict.GROUP_LOST;
    }
  }

  private void awaitMajority(Poll poll, Peers.Peer best) {
    hindered(poll.view().describeMissing(poll.able()::contains));
    lostGroup = !poll.view().isActive();
    node.timing.missedMajority(node.nowMs() - startedMs);
    if (isNomineeInPartition()) {
      // The primary's link may heal a little after the others.
      notBeforeMs = Math.max(notBeforeMs, node.nowMs() + 3 * POLL_MS);
    }
    catchUp(best); // Its view may have voters that this node does not know.
  }

  private boolean hasTurn() {
    if (node.manager.nominatesItself()) {
      return nominated && node.nowMs() >= notBeforeMs && passesPreVote();
    }
    boolean contested = node.ballot.isPending() || node.peers.any(peer -> peer.has(Status.BUSY));
    return node.nowMs() >= notBeforeMs && !(nominated ? awaitsRival() : contested);
  }

  private boolean passesPreVote() {
    String objection = node.manager.objectionToStanding().map(Objection::text).orElse(null);
    return !hinderedIf(objection != null, objection);
  }

  /** A replica does not interrupt an election that may still succeed. */
  private boolean awaitsRival() {
    Rival rival = rival();
    return hinderedIf(rival != Rival.NONE, rival.text);
  }

  /** A node that has been given the primary's role is the one that clients are sent to. */
  private boolean mayYield() {
    return !actsAsPrimary();
  }

  private void fallBehind(Peers.Peer best) {
    hindered("the node at " + best.address + " has newer data");
    behindSinceMs = Math.min(behindSinceMs, node.nowMs());
    node.learnOfGroup(best.status);
    long waitedMs = node.nowMs() - behindSinceMs;
    boolean contested = node.peers.any(peer -> peer.has(Status.LEADING) || peer.has(Status.BUSY));
    if (waitedMs > (contested ? 3 : 1) * node.timing.replacementMs()
        && node.manager.namesThisNode()) {
      nominate();
    }
  }

  private void catchUp(Peers.Peer best) {
    if (best == null || !nominated || best.address.equals(catchUpSource)) {
      return;
    }
    if (!isCatchingUp()) {
      progressMs = node.nowMs();
    }
    node.env.log().notice("Catching up from " + best.address + " before this node can be elected.");
    hindered("catching up from " + best.address);
    catchUpSource = best.address;
    node.learnOfGroup(best.status);
    node.changeSource(catchUpSource);
  }

  // ---- the vote

  private void standInTurn(Plan plan) {
    if (!hasTurn()) {
      return;
    }
    recovery = plan;
    long next = nextEpoch();
    epoch = next;
    proposal = node.view().isActive() || recovery != null ? null : node.formation.firstView();
    hindered("saving its vote in epoch " + epoch);
    saving = true;
    saveDueMs = node.nowMs() + node.timing.attemptMs();
    node.ballot.promise(
        next,
        node.voter.id(),
        saved -> {
          if (node.isRunning() && node.isIn(this) && epoch == next) {
            requestVotes(saved);
          }
        });
  }

  private void requestVotes(boolean saved) {
    saving = false;
    if (!saved) {
      epoch = 0;
      hindered("this node cannot save its vote");
      withdraw();
      return;
    }
    // Split votes do not extend a nomination, but the time for the first fsync is not counted.
    // Nobody else ends a self-managed node's nomination, so each attempt gets its full time.
    boolean counted = hasStood && !node.manager.nominatesItself();
    progressMs = nominated && counted ? progressMs : node.nowMs();
    hasStood = true;
    hindered("waiting for votes in epoch " + epoch);
    node.env.log().notice("Requesting the votes of the data nodes for epoch " + epoch + ".");
    node.peers.poll(POLL_MS, this::request);
    if (node.manager.nominatesItself()) {
      node.stepSoon();
    }
  }

  private long nextEpoch() {
    return switch (recovery == null ? Kind.LOSSLESS : recovery.kind()) {
      case LOSSLESS, LOSES_DATA -> node.highestKnownEpoch() + 1;
      case SKIPS_EPOCHS -> node.forced.distantEpoch();
      case FORCED -> node.promotion.epoch();
    };
  }

  private void withdraw() {
    withdraw(false);
  }

  private void withdraw(boolean takesTurns) {
    if (epoch != 0) {
      node.timing.attemptFailed();
    }
    epoch = 0;
    proposal = null;
    recovery = null;
    saving = false;
    votes.clear();
    notBeforeMs =
        node.nowMs() + node.timing.backoffMs(node.random(), rivalsAhead.size(), takesTurns);
    rivalsAhead.clear();
  }

  private VoteCount collectVotes(Status own) {
    for (Peers.Peer peer : node.peers.members()) {
      Status status = peer.status;
      if (status.has(Status.REQUESTING) && status.id().compareTo(own.id()) < 0) {
        rivalsAhead.add(status.id());
      }
      if (status.promised() == epoch && status.has(Status.GRANTED)) {
        votes.putIfAbsent(
            status.id(), new Vote(status, peer.repliedMs + ReadLease.waitFor(status.leaseMs())));
      }
    }
    Election election = proposal == null ? Election.ORDINARY : Election.FIRST_VIEW;
    election = recovery == null ? election : Election.RECOVERY;
    List<Status> granted = votes.values().stream().map(Vote::voter).toList();
    return new VoteCount(election, electorate(), epoch, own, node.peers.statuses(), granted);
  }

  private void countVotes() {
    Status own = node.status();
    VoteCount count = collectVotes(own);
    VoteCount.Result result = count.result();
    if (result == VoteCount.Result.LOST) {
      withdraw();
    } else if (result == VoteCount.Result.WON || (isRecovering() && hasRecovered(count))) {
      long ownLeaseEndsMs = node.nowMs() + ReadLease.waitFor(own.leaseMs());
      long leaseEndsMs =
          votes.values().stream().mapToLong(Vote::leaseEndsMs).reduce(ownLeaseEndsMs, Math::max);
      node.elected(node.manager.relocated(wonView()).inEpoch(epoch), leaseEndsMs);
    } else if (result == VoteCount.Result.SPLIT) {
      rankUnseenRival(count.refusing());
      withdraw(node.manager.nominatesItself());
    } else if (hasVoteAhead() || !own.has(Status.COMPLETE)) {
      catchUp(sourceOfLog(own));
    }
  }

  /**
   * The log of a primary that has abdicated would not arrive, so other votes are awaited instead.
   */
  private Peers.Peer sourceOfLog(Status own) {
    Peers.Peer best = node.peers.furthestAhead();
    boolean avoids =
        best != null
            && best.status.has(Status.ABDICATED)
            && recovery == null
            && own.has(Status.COMPLETE)
            && node.view().hasMajority(id -> !id.equals(best.status.id()) && node.canVote(id));
    return avoids ? node.peers.furthestAhead(peer -> !peer.has(Status.ABDICATED)) : best;
  }

  private View wonView() {
    if (recovery != null && recovery.losesData()) {
      return recovery.view().withLoss(node.lossIn(epoch));
    }
    return proposal == null ? electorate() : proposal.withSlots(node.manager.initialSlots());
  }

  /** The plan is made again from the votes, after which no participant's log can have grown. */
  private boolean hasRecovered(VoteCount count) {
    List<Status> copies = compared();
    if (recovery.losesData()) {
      // Nodes may have come or gone since the votes were requested.
      List<Status> others = node.recovery.others();
      if (node.recovery.awaitsAbsent() || others.stream().anyMatch(node.sharedState::lacks)) {
        return false;
      }
      copies.addAll(others);
    }
    if (!(node.recovery.plan(compared()) instanceof Plan decided)
        || count.resultOf(recovery, decided, node.view(), copies) != VoteCount.Result.WON) {
      return false;
    }
    recovery = decided;
    return true;
  }

  /** The rival may have withdrawn before it replied, but it is among the voters that refuse. */
  private void rankUnseenRival(List<String> refusing) {
    if (rivalsAhead.isEmpty() && refusing.stream().allMatch(id -> id.compareTo(node.id()) < 0)) {
      rivalsAhead.add(refusing.get(0));
    }
  }
}
