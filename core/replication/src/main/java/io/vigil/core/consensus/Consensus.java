package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.Rng;
import io.vigil.core.env.Env;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.session.ClientPause;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Refusal;
import java.util.List;

/**
 * A data node's part in strong mode.
 *
 * <p>The primary's role alone gives no right to serve. A node that gets the role, by a restart, a
 * failover or a hand-over, is a {@link Candidate} until the voters of its {@link View} elect it. It
 * is then the {@link Leader} until it learns of a later epoch. {@link State} has the diagram.
 */
public final class Consensus {
  /** A node that takes part steps at least this often, unless it is {@link SteadyState steady}. */
  public static final long TICK_MS = 100;

  /** Where the end of this node's log came from. */
  private enum Tail {
    /** Another node, or an earlier run of this one. */
    INHERITED,
    /** This run, as the leader. */
    OWN,
    /** This former primary, whose last writes may never have committed. */
    DIVERGED
  }

  final Env env;
  final ReplicatedLog log;
  final Manager manager;
  final Peers peers = new Peers(this);
  final Ballot ballot = new Ballot(this);
  final Confirmation confirmation = new Confirmation(this);
  final Formation formation = new Formation(this);
  final Recovery recovery;
  final ForcedPromotions forced = new ForcedPromotions(this);
  final RivalGroups rivals = new RivalGroups(this);
  public final SitePromotion promotion = new SitePromotion(this);
  public final Discards discards = new Discards(this);
  public final LatestSharedState sharedState = new LatestSharedState(this);
  public final SteadyState steady = new SteadyState(this);
  final ElectionTiming timing;
  private final OwnStalls stalls = new OwnStalls();
  final Availability availability;
  final Storage storage;
  private final ClientPause pause;
  private final Handshakes handshakes;
  private final Follower follower = new Follower(this);
  VoterState voter;

  private State state = follower;
  private Tail tail = Tail.INHERITED;
  private View view = View.NONE;

  /** The last view of the latest epoch that this node has served and given up. */
  private View resigned = View.NONE;

  /** Until then near caches may use a lease of an epoch that this node has led. */
  private long lentUntilMs = Long.MIN_VALUE;

  // Derived from the view, and read on the command path.
  private String storedView = "";
  private boolean isVoter;

  /** The setting of {@code vigil-consistency}. */
  private boolean strong;

  /**
   * True if this node has had the primary's role ever since it took part in a formed group. Its
   * setting alone must not make it serve asynchronously, even if it has lost its vote.
   */
  private boolean wasGroupPrimary;

  /** True between {@link #start} and {@link #stop}; a stopped leader still holds back output. */
  private boolean running;

  /** True inside {@link #changeSource}, whose role change must not end the election. */
  private boolean changingSource;

  /** True if this run began with the view from the voter file, and none of the group's data. */
  private boolean lostData;

  private Rng random;
  private Timer timer;
  private long tickDueMs;
  private boolean stepScheduled;
  private long steppedOffset;
  private Runnable afterStep = () -> {};

  public Consensus(
      Env env, ReplicatedLog log, Storage storage, Manager manager, Sessions sessions) {
    this.env = env;
    this.log = log;
    this.storage = storage;
    this.manager = manager;
    this.pause = sessions.pause();
    this.timing = new ElectionTiming(env);
    this.availability = new Availability(this, sessions);
    this.handshakes = new Handshakes(this);
    this.recovery = new Recovery(env, peers, promotion, this::own);
  }

  private Recovery.Own own() {
    return new Recovery.Own(
        status(),
        view,
        voter.group(),
        voter.isAmnesic(),
        formation.recoveryLevel(),
        manager.site());
  }

  // ---- start, configuration and end

  /**
   * The data are loaded.
   *
   * @param stored the view in their files
   * @param restored whether they are a backup, or otherwise not what this node last stored
   * @return whether this node is a member of a strong group
   */
  public boolean open(String stored, long offset, boolean restored) {
    voter = new VoterState(env, storage, this::view, manager.nominatesItself());
    View loaded = parseOrNone(stored);
    voter.load(
        loaded,
        loaded.group().isEmpty() ? LogPosition.START : new LogPosition(loaded.epoch(), offset),
        restored);
    lostData = loaded.group().isEmpty() && voter.isAmnesic();
    install(lostData ? voter.remembered().view() : loaded);
    handshakes.restarted(Math.max(loaded.leaseMs(), voter.remembered().view().leaseMs()));
    // The role is not known yet; refresh corrects this for a replica.
    wasGroupPrimary = hasVoterFile() && knowsFormedGroup() && !(restored && stored.isEmpty());
    return isMember();
  }

  /** The data are a backup, which was taken with this view. */
  public void restoredFrom(String backupView) {
    formation.restoredFrom(parseOrNone(backupView));
  }

  /** Before {@link #open}: a lone RDB file is about to become an AOF with {@code keptView}. */
  public void seededFrom(String backupView, String keptView) {
    restoredFrom(backupView);
    storedView = keptView;
  }

  /** True if this node took part in strong mode in its last run. */
  public boolean hasVoterFile() {
    return env.disk().exists(storage.voterFile());
  }

  /** Takes part from now on; the stream is at the loaded position. */
  public void start() {
    running = true;
    if (lostData) {
      log.disown();
    }
    if (lostData && log.isDamaged()) {
      voter.rememberMark();
    }
    if (strong && (manager.nominatesItself() || hasLostView())) {
      log.endRestartCheck();
    }
    warnIfVolatile();
    step();
  }

  private View parseOrNone(String text) {
    View parsed = View.parse(text);
    if (parsed == null) {
      env.log().warning("The list of voters that came with the data is damaged and is ignored.");
    }
    return parsed == null ? View.NONE : parsed;
  }

  /** Applies {@code vigil-consistency}. */
  public void configure(boolean wanted) {
    boolean changed = strong != wanted;
    strong = wanted;
    if (running && changed) {
      if (state instanceof Leader leader) {
        leader.configured(wanted);
      }
      formation.switchedOnLive(wanted && log.source() == null);
      warnIfVolatile();
      log.reconnect();
      refresh();
      stepSoon();
    }
  }

  private void warnIfVolatile() {
    if (strong && !storage.fsyncsAlways() && !manager.nominatesItself()) {
      env.log()
          .warning(
              "WARNING: vigil-consistency strong without 'appendonly yes', 'appendfsync always' and"
                  + " 'no-appendfsync-on-rewrite no'. This node keeps its state only through a"
                  + " clean shutdown that saves. If a majority of the voters crashes together, the"
                  + " group stops until CONSISTENCY ACCEPT-LOSS.");
    }
  }

  /** The final save is done and the process is about to exit. */
  public void shutDown() {
    if (running && takesPart()) {
      voter.stop(position());
    }
    stop();
  }

  public void stop() {
    running = false;
    peers.close();
    sharedState.close();
    manager.stop();
    if (voter != null) {
      voter.close();
    }
    Timer.cancelIfSet(timer);
  }

  /** The operator has given up this node's data, so it forgets its group and its promises. */
  public void leave() {
    if (!voter.group().isEmpty() || voter.promised() != 0) {
      stepDown("it has left its group");
      endCandidacy();
      voter.renew(voter.id().isEmpty() ? "" : env.entropy().nextId());
      voter.enter("");
      voter.delete();
      wasGroupPrimary = false;
      install(View.NONE);
      refresh();
    }
  }

  // ---- state

  public boolean isStrong() {
    return strong;
  }

  boolean isRunning() {
    return running;
  }

  /** A voter that was switched to {@code async} keeps its duties until it has been removed. */
  public boolean takesPart() {
    return strong || isVoter || wasGroupPrimary || state instanceof Leader;
  }

  private boolean knowsFormedGroup() {
    return view.isFormed() || hasLostView();
  }

  boolean hasLostView() {
    return view.group().isEmpty() && !voter.group().isEmpty();
  }

  /** True if this node takes part only because it was its group's primary. */
  boolean isHeldByRole() {
    return wasGroupPrimary && !strong && !isVoter;
  }

  /** No node of the group is left that wants strong mode or has a vote. */
  void releaseFromGroup() {
    wasGroupPrimary = false;
    refresh();
  }

  /** True if this node holds the log of a strong group and obeys its rules. */
  public boolean isMember() {
    return takesPart() && view.isActive();
  }

  /**
   * True if this primary's data may be older than its group's, so that no replica should copy them.
   */
  public boolean holdsNoGroupData() {
    return state instanceof Candidate && state.actsAsPrimary() && state() != ConsensusState.FORMING;
  }

  public boolean isVoter() {
    return isVoter;
  }

  public boolean isWitness() {
    return manager.isWitness();
  }

  /** True until this voter again has all that it had acknowledged before its restart. */
  public boolean isAmnesic() {
    return voter != null && voter.isAmnesic();
  }

  /** The users, scripts and settings are being saved apart from the data; acknowledgements wait. */
  public void sharedStateSaving() {
    if (running) {
      voter.awaitsStateFile(true);
    }
  }

  public void sharedStateSaved(boolean succeeded) {
    if (running) {
      voter.awaitsStateFile(false);
      if (succeeded) {
        voter.outdate();
      }
    }
  }

  /** True while the voter file may say that this node's identity rests on its AOF. */
  public boolean needsAof() {
    return voter.isDurable() || voter.isSaving();
  }

  /** Runs {@code action} once the voter file has all changes so far. */
  public void whenSaved(Runnable action) {
    if (running) {
      voter.whenSaved(action);
    } else {
      action.run();
    }
  }

  /** This node has loaded no files, not even those with its users, scripts and settings. */
  public void sharedStateLost() {
    if (!log.isDamaged()) {
      voter.forgetSharedState();
    }
  }

  /** Users or settings have changed, which no power cut may undo once that is acknowledged. */
  public void requireFsync() {
    if (running) {
      voter.requireFsync();
    }
  }

  public View view() {
    return view;
  }

  /** The view as it is stored with the data. */
  public String storedView() {
    return storedView;
  }

  /** Null unless this node is the elected primary, as far as it knows. */
  public Leadership leadership() {
    return state instanceof Leader leader ? leader.leadership : null;
  }

  public Handshakes handshakes() {
    return handshakes;
  }

  public Confirmation confirmation() {
    return confirmation;
  }

  /** True if this is the elected primary and a majority of the voters is connected. */
  public boolean isServing() {
    return state instanceof Leader leader && leader.isServing();
  }

  /** True if this node was elected so lately that its voters may still be on their way. */
  public boolean isNewPrimary() {
    return state instanceof Leader leader && leader.isNew();
  }

  /** True if this node serves and its view can no longer be undone. */
  public boolean isViewFinal() {
    return isServing() && leadership().isViewCommitted();
  }

  /** True if the final view has {@code count} voters, and all are online. */
  public boolean servesWithAllOf(int count) {
    return isViewFinal()
        && view.voters().size() == count
        && view.count(leadership()::isOnline) == count;
  }

  /** True while a candidate replicates from a peer that its manager did not choose. */
  public boolean isCatchingUp() {
    return state instanceof Candidate candidate && candidate.isCatchingUp();
  }

  public ConsensusState state() {
    return state.reported();
  }

  /** Why this node may not serve as the primary; empty if it does. */
  public String problem() {
    return state.problem();
  }

  /** True if only the return of other nodes, or CONSISTENCY ACCEPT-LOSS, can restore service. */
  boolean lacksMajority() {
    return state.lacksMajority() && !peers.anyRefuses();
  }

  boolean isIn(State wanted) {
    return state == wanted;
  }

  /** True if this node is nominated or requests votes. */
  boolean isElecting() {
    return state instanceof Candidate candidate && candidate.isRunning();
  }

  public boolean isHandingOver() {
    return pause.isActive(ClientPause.Purpose.FAILOVER);
  }

  /** For how long clients have not been served. */
  public long unavailableMs() {
    return availability.interruptedForMs();
  }

  /** True if {@link #refusal} applies to commands that use data. */
  public boolean refusesClients() {
    return availability.isInterrupted() || tail == Tail.DIVERGED;
  }

  public Refusal refusal(Session session) {
    return availability.isInterrupted()
        ? availability.refusal(session)
        : Refusal.error(
            "MASTERDOWN This former primary has not synchronized with its successor yet.");
  }

  LogPosition position() {
    return view.group().isEmpty() || !(isWitness() ? log.offset() > 0 : log.isIntact())
        ? LogPosition.START
        : new LogPosition(view.epoch(), log.offset());
  }

  /** This node's voter id. */
  public String id() {
    identify();
    return voter.id();
  }

  Status status() {
    return statusFor("");
  }

  Status statusFor(String asker) {
    identify();
    LogPosition held = position();
    boolean granted = ballot.isFor(asker);
    StringBuilder flags = new StringBuilder();
    flag(flags, Status.STRONG, strong);
    flag(flags, Status.ACTIVE, view.isActive());
    flag(flags, Status.FORMED, knowsFormedGroup());
    flag(flags, Status.COMPLETE, log.isIntact() && !voter.floor().isAfter(held));
    flag(flags, Status.LEADING, state instanceof Leader);
    flag(flags, Status.RESIGNED, hasResigned(held.max(voter.floor()).epoch()));
    flag(flags, Status.NEW, knowsNewWinner());
    flag(flags, Status.REQUESTING, state instanceof Candidate each && each.isRequesting());
    flag(flags, Status.BUSY, !granted && (ballot.isPending() || isElecting()));
    flag(flags, Status.RECOVERS, state instanceof Candidate each && each.isRecovering());
    flag(flags, Status.DAMAGED, log.isDamaged());
    flag(flags, Status.REPLACEMENT, view.replacement());
    flag(flags, Status.LONG_LEASE, view.leaseMs() > ReadLease.MIN_MS);
    flag(flags, Status.EXPOSES_WRITES, handshakes.exposesWrites);
    flag(flags, Status.WITNESS, isWitness());
    flags.append(Status.BASELINE).append(Status.GIVES_WAY).append(manager.flags());
    flag(flags, Status.GRANTED, granted);
    flag(flags, Status.SETTLED, steady.isSettled());
    long promised = Math.max(voter.promised(), view.isActive() ? view.epoch() : 0);
    return new Status(
        voter.id(),
        manager.nodeId(),
        manager.origin(),
        view.group(),
        promised,
        held.max(voter.floor()),
        handshakes.leaseMs(),
        flags.toString(),
        "",
        "",
        voter.isAmnesic() ? voter.remembered() : null,
        new Survival(lossEpoch(), sharedState.position(), voter.committed()));
  }

  /**
   * A replica must learn of a loss before it discards data, which may be before the view has it.
   */
  private long lossEpoch() {
    return state instanceof Leader leader && leader.leadership.hasUnrecordedLoss()
        ? view.epoch()
        : view.loss().epoch();
  }

  long lentUntilMs() {
    return state instanceof Leader leader
        ? Math.max(lentUntilMs, leader.leadership.lentUntilMs)
        : lentUntilMs;
  }

  private boolean hasResigned(long epoch) {
    return resigned.isActive()
        && nowMs() >= lentUntilMs
        && resigned.epoch() == epoch
        && resigned.group().equals(view.group());
  }

  boolean knowsNewWinner() {
    return state instanceof Leader leader
        ? leader.isNew()
        : handshakes.isVoting() && ballot.wasLatelyFor(handshakes.leaderEpoch());
  }

  /** A node draws an id only once it has to do with strong mode. */
  private void identify() {
    if (voter.id().isEmpty()) {
      voter.renew(env.entropy().nextId());
    }
  }

  private static void flag(StringBuilder flags, char letter, boolean set) {
    if (set) {
      flags.append(letter);
    }
  }

  View.Voter asVoter() {
    return View.Voter.of(voter.id(), manager.ownName());
  }

  boolean replies(String id) {
    return id.equals(voter.id()) || peers.any(peer -> peer.id().equals(id));
  }

  /** As {@link #replies}, but an amnesic voter does not count. */
  boolean canVote(String id) {
    return replies(id) && !isAmnesic(id);
  }

  boolean isAmnesic(String id) {
    return id.equals(voter.id())
        ? voter.isAmnesic()
        : peers.any(peer -> peer.id().equals(id) && peer.isAmnesic());
  }

  /** Polls the peers; true if this replica could win an election, perhaps after catching up. */
  public boolean canWin() {
    peers.poll(TICK_MS, peer -> List.of());
    Status own = status();
    return view.hasMajority(this::replies)
        || (peers.members().size() + 1 >= view.majority()
            && peers.any(peer -> peer.isAheadOf(own)));
  }

  /** Asks the peers for their status, unless they were asked within the period. */
  void pollPeers(long periodMs) {
    peers.promptAll();
    peers.poll(periodMs, state::request);
  }

  long highestKnownEpoch() {
    return peers.members().stream()
        .mapToLong(peer -> Math.max(peer.status.promised(), peer.status.position().epoch()))
        .reduce(
            Math.max(voter.promised(), Math.max(view.epoch(), voter.floor().epoch())), Math::max);
  }

  View.Loss lossIn(long epoch) {
    return new View.Loss(epoch, env.clock().wallMs() / 1000);
  }

  // ---- events of replication

  /** A view has arrived in the stream, or with a full sync. */
  public void received(String text) {
    View next = parseOrNone(text);
    if (view.isActive() && !view.group().equals(next.group())) {
      leave();
    }
    install(next);
    sharedState.review();
    if (takesPart()) {
      stepSoon();
    }
  }

  void install(View next) {
    view = next;
    storedView = next.encode();
    isVoter = next.contains(voter.id());
    if (!next.group().isEmpty()) {
      voter.enter(next.group());
    }
  }

  /** The node has become a primary, or follows another node than before. */
  public void roleChanged() {
    tail = tail == Tail.OWN ? Tail.INHERITED : tail;
    if (!running || changingSource) {
      return;
    }
    boolean primary = log.source() == null;
    boolean demoted = !primary && state.actsAsPrimary();
    if (primary || !isMember()) {
      tail = Tail.INHERITED;
    } else if (demoted) {
      tail = Tail.DIVERGED;
    }
    if (demoted && !voter.group().isEmpty()) {
      env.timers().schedule(0, log::finishDemotion); // After the reply to a REPLICAOF.
    }
    stepDown("it has become a replica");
    follower.problem("the node's role was changed");
    endCandidacy();
    formation.roleChanged(primary && log.isIntact());
    refresh();
    if (state instanceof Candidate) {
      nominate();
    }
  }

  /** Ends a batch: runs after the AOF is written and before any output leaves. */
  public void beforeOutput() {
    if (state instanceof Leader leader) {
      if (running) {
        leader.leadership.flush();
      }
    } else if (timer != null) {
      handshakes.flush();
      if (tail == Tail.DIVERGED && handshakes.isVoting()) {
        tail = Tail.INHERITED;
      }
      if (isCatchingUp() && log.offset() != steppedOffset) {
        stepSoon();
      }
    }
  }

  /** A replica has sent an acknowledgement; {@code first} if it is the link's first. */
  public void acknowledged(boolean first) {
    if (state instanceof Leader leader) {
      leader.leadership.advance();
      if (first || !leader.isServing()) {
        stepSoon();
      }
    }
  }

  // ---- messages from peers

  /** A node of this group has sent its status. */
  void heardFrom(Status peer) {
    learnOfGroup(peer);
    forced.heard(peer);
    if (state instanceof Leader && Tenure.meeting(view, voter.promised(), peer) != Tenure.KEPT) {
      stepDown("another node is in epoch " + peer.promised());
      refresh();
    }
  }

  /**
   * A primary compares the commits that a peer knows of with its own log. A replica adopts only
   * those of its own epoch, so that it keeps its evidence until a later primary has seen it.
   */
  void heardOfCommits(Status peer) {
    LogPosition committed = peer.survival().committed();
    if (!view.isActive() || !view.group().equals(peer.group())) {
      return;
    }
    if (state instanceof Leader leader) {
      leader.leadership.compareWith(committed);
    } else if (committed.epoch() == view.epoch()) {
      voter.noteCommitted(committed);
    }
  }

  /** A node without a view remembers that a group exists, and so never forms a second one. */
  void learnOfGroup(Status peer) {
    if (strong && view.group().isEmpty() && peer.has(Status.ACTIVE) && peer.has(Status.FORMED)) {
      voter.enter(peer.group());
      log.endRestartCheck();
    }
  }

  /** The elected primary at {@code address} asks this node to follow it. */
  void winnerAnnounced(Status winner, Address address) {
    boolean chained = !isVoter && log.isLinked() && view.epoch() == winner.position().epoch();
    if (!chained) {
      follow(winner, address);
    }
  }

  void follow(Status winner, Address address) {
    boolean attached =
        handshakes.leaderEpoch() == winner.position().epoch()
            && (log.isLinked() || log.isTransferring());
    if (attached || isElecting() || log.isBusy() || !status().mayFollow(winner)) {
      return;
    }
    if (!address.equals(log.source())) {
      env.log()
          .notice(
              "Following "
                  + address
                  + ", which was elected in epoch "
                  + winner.position().epoch()
                  + ".");
    }
    log.followWinner(address, tail == Tail.OWN);
  }

  // ---- transitions

  private void become(State next) {
    Invariant.check(
        state instanceof Leader ? next == follower : next.getClass() != state.getClass(),
        "an illegal change of the consensus state");
    lentUntilMs = lentUntilMs();
    state = next;
    steady.disturb();
    checkLeader();
  }

  private void checkLeader() {
    if (state instanceof Leader leader) {
      long epoch = leader.leadership.epoch();
      Invariant.check(log.source() == null, "a replica leads an epoch");
      Invariant.check(tail == Tail.OWN, "a leader has not written the end of its log");
      Invariant.check(view.isActive() && view.epoch() == epoch, "a leader has another's view");
      Invariant.check(voter.promised() <= epoch, "a leader has voted in a later epoch");
    }
  }

  /** The manager wants this node to be the primary. */
  public void nominate() {
    if (isWitness()) {
      return;
    }
    if (state instanceof Follower) {
      become(new Candidate(this));
    }
    if (state instanceof Candidate candidate) {
      candidate.nominate();
      peers.promptAll(); // A successor may not have heard yet that its primary has stepped down.
      stepSoon();
    }
  }

  /** A nominated replica has given up. */
  void notElected(String obstacle) {
    follower.problem(obstacle);
    env.log().warning("This replica was not elected: " + obstacle + ".");
    endCandidacy();
  }

  private void endCandidacy() {
    if (state instanceof Candidate) {
      become(follower);
    }
  }

  /** Changes the role for the election's own purposes. */
  void changeSource(Address source) {
    changingSource = true;
    log.replicateFrom(source);
    changingSource = false;
    refresh();
  }

  void elected(View marker, long leaseEndsMs) {
    Invariant.check(marker.epoch() > position().epoch(), "an election has set the epoch back");
    Invariant.check(!isWitness(), "a witness leads");
    boolean promoted = !state.actsAsPrimary();
    if (log.source() != null) {
      changeSource(null);
    }
    List<String> laterState = marker.loss().epoch() == marker.epoch() ? sharedState.news() : null;
    if (laterState != null) {
      log.disown(); // After a partial sync, a replica could hold the marker without that state.
    }
    log.beginEpoch(marker.epoch(), view.isActive() && tail != Tail.OWN, !marker.isFormed());
    log.seal(false);
    voter.recovered();
    promotion.cancel();
    tail = Tail.OWN;
    formation.switchedOnLive(false);
    handshakes.refused().clear();
    become(new Leader(this, marker, leaseEndsMs));
    sharedState.elected(laterState);
    env.log()
        .notice(
            "Elected primary in epoch "
                + marker.epoch()
                + " with "
                + marker.voters().size()
                + " voters.");
    refresh();
    manager.elected();
    if (promoted) {
      log.finishPromotion();
    }
    env.timers().schedule(Math.max(0, leaseEndsMs - nowMs()), this::stepSoon);
    stepSoon();
  }

  /** Makes this node the only voter of its group or, if it {@code forks}, of a new one. */
  void acceptLoss(boolean forks) {
    long epoch = forks ? forced.distantEpoch() : forced.forcedEpoch();
    String group = voter.group().isEmpty() && !forks ? formation.forcedGroup() : voter.group();
    env.log()
        .warning(
            forks
                ? "By operator request, this node starts a new group with its data."
                : "By operator request, this node becomes the only voter. Writes that it lacks are"
                    + " lost.");
    stepDown("the operator has forced a new epoch");
    if (forks) {
      group = view.forkId(env.entropy().nextId());
      log.fork();
    }
    voter.renew(env.entropy().nextId());
    String slots = manager.nominatesItself() && !forks ? view.slots() : manager.initialSlots();
    View alone = new View(group, epoch, view.version() + 1, List.of(asVoter()), slots);
    if (!forks && formation.replacesUnknownGroup()) {
      alone = alone.asReplacement();
    }
    if (view.sites().exist() && !forks) {
      alone = alone.withSites(view.sites().ledBy(new Sites.Member(asVoter(), manager.site())));
    }
    elected(
        manager.nominatesItself() && !forks ? alone.withLoss(lossIn(epoch)) : alone,
        Math.max(nowMs(), lentUntilMs));
  }

  void stepDown(String reason) {
    if (state instanceof Leader leader) {
      resigned = leader.leadership.isEstablished() ? view : resigned;
      env.log().notice("This node no longer leads epoch " + view.epoch() + ": " + reason + ".");
      log.abandonOutput("the epoch ended before its replies were committed");
      become(follower);
      manager.review();
      if (peers.haveHeartbeats()) {
        stepSoon(); // Tells the peers.
      }
    }
  }

  /** The leader ends strong mode for its whole group. */
  void dissolve() {
    env.log().warning("The group returns to asynchronous replication.");
    leadership().append(view.withVoters(List.of()));
    wasGroupPrimary = false;
    become(follower);
  }

  /** Appends a view with other slots; only on the elected primary. */
  public void changeSlots(String slots) {
    leadership().append(view.withSlots(slots));
    stepSoon();
  }

  // ---- the clock

  public void stepSoon() {
    if (!stepScheduled) {
      stepScheduled = true;
      env.timers()
          .schedule(
              0,
              () -> {
                stepScheduled = false;
                step();
              });
    }
  }

  void afterStep(Runnable action) {
    afterStep = action;
  }

  private void tick() {
    timer = null;
    if (takesPart()) {
      timing.lagged(nowMs() - tickDueMs);
      timing.synced(storage.fsyncMs());
      if (isServing() || handshakes.isVoting()) {
        timing.settled();
      }
      voter.relocate();
      confirmation.tick();
      handshakes.tick();
      peers.closeIfIdle();
    }
    if (steady.maySkipStep()) {
      skipStep();
    } else {
      step();
    }
    if (state instanceof Leader leader) {
      leader.tick();
    }
  }

  private void skipStep() {
    steady.offerToAudit(this::step);
    if (timer == null) {
      stalls.running(nowMs(), manager.heartbeatMs());
      manager.stepSkipped();
      peers.beat();
      scheduleTick();
    }
  }

  private void step() {
    if (!running) {
      return;
    }
    checkLeader();
    steppedOffset = log.offset();
    boolean beats = peers.haveHeartbeats() && takesPart();
    if (beats) {
      stalls.running(nowMs(), manager.heartbeatMs());
      ballot.step();
      recovery.step(isServing() || handshakes.isVoting());
      manager.step(!log.isBusy());
    }
    if (!log.isBusy()) {
      refresh();
      if (beats) {
        sharedState.step();
      }
      state.step();
      refresh();
      manager.review();
      afterStep.run();
    }
    if (beats) {
      steady.stepped();
      peers.poll(TICK_MS, state::request);
    }
    if (!takesPart()) {
      peers.close();
      voter.enter(view.group());
      voter.delete();
    } else if (timer == null) {
      scheduleTick();
    }
  }

  private void scheduleTick() {
    identify();
    voter.update(position());
    tickDueMs = nowMs() + TICK_MS;
    timer = env.timers().scheduleTick(TICK_MS, this::tick);
  }

  /** Derives from role, view and configuration whether clients are served and the log may grow. */
  public void refresh() {
    if (!running) {
      return;
    }
    boolean primary = log.source() == null;
    wasGroupPrimary =
        (primary || (wasGroupPrimary && isCatchingUp())) && takesPart() && knowsFormedGroup();
    if (primary && !takesPart() && view.isActive()) {
      env.log()
          .warning(
              "These data come from a strongly consistent group, which this asynchronous primary"
                  + " now leaves.");
      leave();
    }
    boolean needsElection = takesPart() && (view.isActive() || manager.needsGroup());
    if (!needsElection && !isCatchingUp()) {
      endCandidacy();
    } else if (primary && state instanceof Follower) {
      become(new Candidate(this));
    }
    if (tail == Tail.DIVERGED && !isMember()) {
      tail = Tail.INHERITED;
    }
    if (state instanceof Leader leader) {
      leader.refresh();
    }
    // A script that began under this node's leadership still appends its effects.
    log.seal(isMember() && !(state instanceof Leader) && !(tail == Tail.OWN && log.isBusy()));
    availability.update(
        !isServing() && (state.actsAsPrimary() || (primary && state instanceof Candidate)));
  }

  long nowMs() {
    return env.clock().monotonicMs();
  }

  /** What is left of a timeout for a peer. In a group, this node's own stalls hardly count. */
  long leftMs(long timeoutMs, long sinceMs) {
    return stalls.leftMs(timeoutMs, sinceMs, nowMs());
  }

  Rng random() {
    if (random == null) {
      random = Rng.stream(0, env.entropy().nextId());
    }
    return random;
  }
}
