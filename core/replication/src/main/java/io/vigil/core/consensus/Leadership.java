package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.base.Invariant;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The state of an elected primary for one epoch: its followers, the commit offset and the lease.
 *
 * <p>The primary sends entries while it fsyncs them, and counts as one voter among the others. So
 * the commit offset may be ahead of its own disk.
 */
public final class Leadership {
  /** The longest lease of a near cache. */
  public static final long MAX_LENT_MS = ReadLease.MIN_MS;

  private static final long MAX_ACKNOWLEDGEMENT_GAP_MS = 1_000;

  /** Heartbeats outlast a disk that hangs, so a voter must also let commits go on. */
  private static final long STALL_MS = 10_000;

  private static final long NOT_WAITING = Long.MAX_VALUE;

  private final Consensus node;
  private final ReplicatedLog log;
  private final ReadLease lease = new ReadLease();
  private final UncommittedKeys uncommitted;
  final WitnessFeed witness;
  private final Map<String, AttachedReplica> followers = new LinkedHashMap<>();
  private final Map<String, Long> committedAtAttach = new LinkedHashMap<>();
  private final long epoch;
  final long electedMs;

  /** Until then an earlier primary may still serve reads. */
  private long leaseEndsMs;

  /** The end of the log that this node was elected with. */
  private final View inherited;

  private final long inheritedOffset;
  private final long markerOffset;
  private long viewOffset;
  private long committed;
  private long flushedOffset;

  /** The end of a write whose commit is yet to be noted. */
  private long unnotedWrite;

  /** See {@link LostCommits}. */
  private boolean lacksCommits;

  /** The part of {@link #committed} that no near cache contradicts, and the limit that they set. */
  private long visible;

  private long visibleLimit = Long.MAX_VALUE;

  /** Until then a near cache may answer reads under this node's lease. */
  long lentUntilMs = Long.MIN_VALUE;

  /** What this node has acknowledged as a voter. */
  private long ownOffset;

  /** Since when entries have waited without any commit. */
  private long waitingSinceMs = NOT_WAITING;

  private long wantedOffset;
  private boolean established;

  /** The links of the view's voters, for the commit rule; null for this node and absent ones. */
  private ReplicaLink[] links;

  private long[] offsets;
  private int ownIndex;

  Leadership(Consensus node, View marker, long leaseEndsMs) {
    this.node = node;
    this.log = node.log;
    this.uncommitted = new UncommittedKeys(log);
    this.witness = new WitnessFeed(node, this);
    this.epoch = marker.epoch();
    this.electedMs = node.nowMs();
    this.leaseEndsMs = leaseEndsMs;
    this.inherited = node.view();
    this.inheritedOffset = log.offset();
    append(marker);
    markerOffset = viewOffset;
    compareWith(node.voter.committed());
  }

  public long epoch() {
    return epoch;
  }

  /** The epoch in which the log ended when this node was elected. */
  public long inheritedEpoch() {
    return inherited.epoch();
  }

  /** What that epoch's primary wrote after this offset is lost. */
  public long inheritedOffset() {
    return inheritedOffset;
  }

  /**
   * Notices if this node was elected without the writes that have committed up to {@code known}.
   */
  void compareWith(LogPosition known) {
    LogPosition start = new LogPosition(inherited.epoch(), inheritedOffset);
    if (!lacksCommits && new LostCommits(node.view(), start).areShownBy(known)) {
      lacksCommits = true;
      node.env
          .log()
          .warning(
              "Acknowledged writes are lost: offset %d of epoch %d had committed, but this primary"
                  + " was elected with offset %d of epoch %d. A voter's disk has lost data, or was"
                  + " rolled back. The node that has the writes saves them in a vigil-tail file.",
              known.offset(), known.epoch(), start.offset(), start.epoch());
      node.stepSoon();
    }
  }

  boolean hasUnrecordedLoss() {
    return lacksCommits && node.view().loss().epoch() != epoch;
  }

  void recordLoss() {
    View view = node.view();
    append(view.withVoters(view.voters()).withLoss(node.lossIn(epoch)));
    node.stepSoon();
  }

  // ---- what output waits for

  public UncommittedKeys uncommitted() {
    return uncommitted;
  }

  /** The offset up to which nothing can be lost any more, and no near cache has older values. */
  public long committedOffset() {
    return visible;
  }

  /** The offset that a majority holds. Nodes are judged by it, since no proxy can delay it. */
  public long replicatedOffset() {
    return committed;
  }

  /**
   * An offset whose commit proves that this node still led when the stream was at {@code since},
   * and that covers all writes so far. An empty entry is appended if no write reaches it.
   */
  public long confirmation(long since) {
    long offset = Math.max(log.offset(), since + 1);
    wantedOffset = Math.max(wantedOffset, offset);
    return offset;
  }

  /** True if no other primary serves at {@code nowMs}. */
  public boolean holdsLease(long nowMs) {
    // A distant successor would never reach the end of a log that early renewals keep extending.
    if (lease.isRenewalDue(nowMs) && !(node.isHandingOver() && lease.isHeld(nowMs))) {
      lease.renewBy(confirmation(log.offset()), nowMs);
    }
    return lease.isHeld(nowMs);
  }

  /** Appends a view with another lease, if the links to the nearest majority call for one. */
  void fitLease() {
    View view = node.view();
    long[] roundTripsMs = new long[links.length];
    for (int i = 0; i < links.length; i++) {
      String id = view.voters().get(i).id();
      boolean commits = isOnline(id) && (!view.isWitness(id) || witness.isNeeded());
      roundTripsMs[i] =
          i == ownIndex ? 0 : commits ? node.peers.roundTripMs(id) : LinkDelay.UNKNOWN;
    }
    Arrays.sort(roundTripsMs);
    long roundTripMs = roundTripsMs[view.majority() - 1];
    if (roundTripMs == LinkDelay.UNKNOWN) {
      return;
    }
    long leaseMs = ReadLease.fit(view.leaseMs(), roundTripMs);
    if (leaseMs != view.leaseMs()) {
      String reason = "a round trip to a majority takes " + roundTripMs + " ms";
      node.env.log().notice("The read lease is now " + leaseMs + " ms: " + reason + ".");
      append(view.withLease(leaseMs));
      node.stepSoon();
    }
  }

  // ---- near caches

  /** What a proxy may have of the lease now. A voter reports at least the shortest length. */
  public long lendableMs(long nowMs) {
    // A renewal is an entry in the log, which stands still during a long command.
    return !log.isBusy() && holdsLease(nowMs) ? Math.min(lease.leftMs(nowMs), MAX_LENT_MS) : 0;
  }

  /** A connected follower that reports {@link Status#EXPOSES_WRITES}, or null. */
  public Address exposingFollower() {
    for (AttachedReplica each : followers.values()) {
      if (each.link().isOpen() && node.peers.exposesWrites(each.status().id())) {
        return each.link().address();
      }
    }
    return null;
  }

  /** Withholds the commit of the current batch until {@link #lent}; returns where it begins. */
  public long withhold() {
    long start = Math.max(flushedOffset, committed);
    visibleLimit = Math.min(visibleLimit, start);
    return start;
  }

  /** Sets when the last lent lease ends, and up to which offset the caches allow commits. */
  public void lent(long untilMs, long limit) {
    lentUntilMs = untilMs;
    visibleLimit = limit;
    reveal();
  }

  public boolean isWithholding() {
    return visibleLimit != Long.MAX_VALUE;
  }

  /** True if a successor would have to wait for a near cache. */
  public boolean isLending() {
    return node.nowMs() < lentUntilMs;
  }

  private void reveal() {
    long reached = Math.min(committed, visibleLimit);
    if (reached > visible) {
      if (visible < viewOffset) {
        node.stepSoon();
      }
      visible = reached;
      if (!log.isBusy()) {
        uncommitted.advance(reached);
      }
    }
  }

  // ---- commit

  void append(View next) {
    if (!next.slots().equals(node.view().slots())) {
      uncommitted.addAll();
    }
    long before = log.offset();
    node.install(next);
    log.append(node.storedView());
    viewOffset = log.offset();
    Invariant.check(viewOffset > before, "a view is in effect but not in the log");
    witness.viewAppended(viewOffset);
    indexVoters();
  }

  /** One voter changes at a time, so that any two majorities in use overlap. */
  void changeVoters(View next) {
    Invariant.check(isViewCommitted(), "the voters change before the last change has committed");
    Invariant.check(next.votersChangedFrom(node.view()) <= 1, "several voters change at once");
    if (next.sites().equals(node.view().sites()) || !next.voters().equals(node.view().voters())) {
      node.env.log().notice("Voters: " + next.voters().stream().map(View.Voter::name).toList());
    }
    append(next);
    node.stepSoon();
  }

  private void indexVoters() {
    List<View.Voter> voters = node.view().voters();
    links = new ReplicaLink[voters.size()];
    offsets = new long[voters.size()];
    ownIndex = -1;
    for (int i = 0; i < links.length; i++) {
      AttachedReplica follower = followers.get(voters.get(i).id());
      links[i] = follower == null ? null : follower.link();
      ownIndex = voters.get(i).id().equals(node.voter.id()) ? i : ownIndex;
    }
    witness.indexVoters();
    lease.resize(node.view().leaseMs());
  }

  /** Ends a batch of commands. */
  void flush() {
    Invariant.check(log.offset() >= flushedOffset, "a leader's log has become shorter");
    witness.coverMessages(viewOffset);
    if (wantedOffset > log.offset()) {
      log.append(null);
    }
    flushedOffset = log.offset();
    if (ownOffset < flushedOffset) {
      long reached = node.voter.acknowledge(node.position());
      if (reached > ownOffset) {
        ownOffset = reached;
        advance();
      }
    }
    witness.step(viewOffset);
    noteCommittedWrite();
    if (committed < flushedOffset && waitingSinceMs == NOT_WAITING) {
      waitingSinceMs = node.nowMs();
    }
  }

  /**
   * Notes a commit before its replies leave. Only the end of a write counts, because the voters do
   * not store what follows it. Under load the last write is never committed, so one is singled out.
   */
  private void noteCommittedWrite() {
    long last = log.lastWriteOffset();
    long reached = last <= committed ? last : unnotedWrite;
    if (reached <= committed) {
      unnotedWrite = last;
      if (reached > markerOffset) {
        node.voter.noteCommitted(new LogPosition(epoch, reached));
      }
    }
  }

  /** Commits what a majority has, but entries of earlier epochs only along with the marker. */
  void advance() {
    Invariant.check(log.offset() >= committed, "a leader has lost committed entries");
    for (int i = 0; i < links.length; i++) {
      offsets[i] = i == ownIndex ? ownOffset : links[i] == null ? 0 : links[i].acknowledgedOffset();
    }
    Arrays.sort(offsets);
    int needed = node.view().majority();
    long reached = Math.min(offsets[offsets.length - needed], log.offset());
    if (reached > committed && reached >= markerOffset) {
      committed = reached;
      waitingSinceMs = NOT_WAITING;
      lease.committed(reached);
      reveal();
    }
  }

  /** True for the first up-to-date voters that make a majority, with this node if it is one. */
  public boolean isInQuorum(ReplicaLink link) {
    int needed = node.view().majority() - (ownIndex < 0 || ownOffset < committed ? 0 : 1);
    for (int i = 0; i < links.length && needed > 0; i++) {
      if (links[i] != null
          && links[i].acknowledgedOffset() >= committed
          && !node.view().voters().get(i).isWitness()) {
        if (links[i].equals(link)) {
          return true;
        }
        needed--;
      }
    }
    return false;
  }

  /** True just after the election, while the voters reconnect. */
  public boolean isTakingOffice() {
    return !established && node.nowMs() - electedMs < node.timing.takeOfficeMs();
  }

  boolean isViewCommitted() {
    return visible >= viewOffset;
  }

  /** True once the marker has committed and all earlier leases have ended. */
  boolean isEstablished() {
    if (!established && isViewCommitted() && node.nowMs() >= leaseEndsMs) {
      established = node.view().isFormed();
    }
    return established;
  }

  // ---- followers

  SyncVerdict attach(AttachedReplica follower) {
    String id = follower.status().id();
    AttachedReplica before = followers.get(id);
    boolean taken =
        before != null
            && before.link().isOpen()
            && !before.voter().equals(follower.voter())
            && node.nowMs() - before.link().lastHeardMs() < MAX_ACKNOWLEDGEMENT_GAP_MS;
    if (taken || id.equals(node.voter.id())) {
      return SyncVerdict.ID_TAKEN;
    }
    if (before != null) {
      before.link().close("the replica has reconnected");
    }
    followers
        .values()
        .removeIf(each -> !each.link().isOpen() && !node.view().contains(each.status().id()));
    followers.put(id, follower);
    committedAtAttach.put(id, committed);
    committedAtAttach.keySet().retainAll(followers.keySet());
    witness.attached(follower);
    indexVoters();
    if (isResignedPredecessor(follower.status())) {
      leaseEndsMs = electedMs;
    }
    return SyncVerdict.ALLOWED;
  }

  /**
   * Then no lease is left. That node has outlasted those of earlier epochs, and a later one would
   * rest on a committed marker, which the inherited log would contain.
   */
  private boolean isResignedPredecessor(Status follower) {
    return follower.has(Status.RESIGNED)
        && inherited.isActive()
        && follower.group().equals(inherited.group())
        && follower.position().epoch() == inherited.epoch();
  }

  /** True unless there is another site, and no majority of it is online with {@code offset}. */
  public boolean otherSiteHolds(long offset) {
    Sites sites = node.view().sites();
    return !sites.exist()
        || sites.hasMajority(
            sites.otherThan(node.manager.site()),
            id ->
                isAttached(id)
                    && isOnline(id)
                    && followers.get(id).link().acknowledgedOffset() >= offset);
  }

  public boolean otherSiteHoldsView() {
    return otherSiteHolds(viewOffset);
  }

  Collection<AttachedReplica> followers() {
    return followers.values();
  }

  /** Null if that voter has not connected in this epoch. */
  AttachedReplica follower(String id) {
    return followers.get(id);
  }

  /** True if the node of this id is acknowledging entries of this epoch. */
  boolean isOnline(String id) {
    if (id.equals(node.voter.id())) {
      return keepsUp(id, ownOffset);
    }
    return isAttached(id)
        && keepsUp(id, progress(id))
        && isHeardWithin(node.timing.silenceMs(), id);
  }

  /** What that voter, which may be this node, has acknowledged on its latest link. */
  public long acknowledgedOffset(String id) {
    if (id.equals(node.voter.id())) {
      return ownOffset;
    }
    return followers.containsKey(id) ? followers.get(id).link().acknowledgedOffset() : 0;
  }

  /** As {@link #acknowledgedOffset}, but a witness does not lag by what it has not been sent. */
  public long progress(String id) {
    return witness.owesNothing(id) ? log.offset() : acknowledgedOffset(id);
  }

  /** True if the witness would help to elect no other node until that has copied this one's log. */
  public boolean isWitnessAhead() {
    return witness.isAheadOfReplicas();
  }

  /**
   * True if the data nodes that are in sync are no majority without the witness. That leaves one
   * copy or, in a group of two sites, the copies of one site.
   */
  public boolean hasSingleCopy() {
    View view = node.view();
    return view.witness() != null
        && view.count(id -> !view.isWitness(id) && isInSync(id)) < view.majority();
  }

  /** True if this node and all attached ones are voters that are there, and have that offset. */
  boolean allHave(long offset) {
    int attached = 0;
    for (AttachedReplica each : followers.values()) {
      attached += each.link().isOpen() ? 1 : 0;
    }
    for (int i = 0; i < links.length; i++) {
      ReplicaLink link = links[i];
      if (i != ownIndex
          && (link == null
              || !link.isOpen()
              || progress(node.view().voters().get(i).id()) < offset
              || node.nowMs() - link.lastHeardMs() >= MAX_ACKNOWLEDGEMENT_GAP_MS)) {
        return false;
      }
    }
    return ownIndex >= 0 && ownOffset >= offset && attached == links.length - 1;
  }

  /** True once a voter has all that was committed when it attached, or without it since. */
  public boolean hasCaughtUp(String id) {
    return id.equals(node.voter.id())
        || (isAttached(id)
            && acknowledgedOffset(id) >= Math.max(markerOffset, committedAtAttach.get(id))
            && (followers.get(id).voter().isWitness() || witness.isCurrent(id)));
  }

  /** True for an online voter that has the data, so that an operator may count on it. */
  boolean isInSync(String id) {
    return isOnline(id) && !node.isAmnesic(id) && hasCaughtUp(id) && node.manager.keepsUp(id);
  }

  /** A voter that is busy may be applying a slow write. */
  private boolean keepsUp(String id, long acknowledged) {
    boolean stalled =
        waitingSinceMs != NOT_WAITING
            && node.leftMs(STALL_MS, Math.max(waitingSinceMs, node.peers.busyMs(id))) < 0;
    return acknowledged >= markerOffset && (!stalled || acknowledged > committed);
  }

  /** True if it is online, or will be once it has synchronized and rewritten its AOF. */
  boolean isOnItsWay(String id) {
    if (id.equals(node.voter.id()) || isOnline(id)) {
      return true;
    }
    return isAttached(id)
        && followers.get(id).link().acknowledgedOffset() < markerOffset
        && node.replies(id);
  }

  boolean isPresent(String id) {
    return id.equals(node.voter.id()) || isAttached(id);
  }

  private boolean isAttached(String id) {
    return followers.containsKey(id) && followers.get(id).link().isOpen();
  }

  /** On its replication link. Slow commands here or there are no silence. */
  public boolean isHeardWithin(long timeoutMs, String id) {
    return node.leftMs(timeoutMs, Math.max(heardMs(id), node.peers.busyMs(id))) > 0;
  }

  /** What is left of a wait for replicas to acknowledge {@code offset}; slow commands pause it. */
  public long leftMs(long timeoutMs, long sinceMs, long offset) {
    long fromMs = sinceMs;
    for (AttachedReplica each : followers.values()) {
      if (each.link().acknowledgedOffset() < offset) {
        fromMs = Math.max(fromMs, node.peers.busyMs(each.status().id()));
      }
    }
    return node.leftMs(timeoutMs, fromMs);
  }

  private long heardMs(String id) {
    AttachedReplica follower = followers.get(id);
    return follower == null ? electedMs : follower.link().lastHeardMs();
  }
}
