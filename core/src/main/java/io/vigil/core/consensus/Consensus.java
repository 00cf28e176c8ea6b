package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.base.PlantedBug;
import io.vigil.core.base.Rng;
import io.vigil.core.env.Env;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.session.ClientPause;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Refusal;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A data node's part in strong mode.
 *
 * <p>The primary's role alone gives no right to serve. A node that gets the role, by a restart, a
 * failover or a hand-over, first wins an {@link Candidate} among the voters of its {@link View}. It
 * then has a {@link Leadership} until it hears of a later epoch.
 */
public final class Consensus {
  private static final long TICK_MS = 100;
  private static final long ANNOUNCE_MS = 250;

  /** A candidate repeats its request more often than this while it is at work. */
  private static final long VOTE_PENDING_MS = 1_000;

  /** A forced epoch must outrank those that the unreachable nodes may have used. */
  private static final int FORCED_EPOCH_STEP = 1_000_000;

  final Env env;
  final ReplicatedLog log;
  final Peers peers = new Peers(this);
  final Availability availability;
  private final Storage storage;
  private final ClientPause pause;
  private final Handshakes handshakes;
  final Manager manager;
  VoterState voter;

  /** The operator has switched this running primary to strong mode. */
  boolean switchedOnLive;

  /** This primary was a replica earlier in this run. */
  boolean wasPromoted;

  /** When a member of a formed group last asked for this node's status. */
  long soughtMs = Long.MIN_VALUE / 2;

  private boolean strong;
  private boolean running;
  private View view = View.NONE;
  private String storedView = "";
  private boolean isVoter;
  private Candidate election;
  private Leadership leadership;
  private Membership membership;
  private boolean serving;

  /** This run of this node wrote the end of the log. */
  private boolean ownsLog;

  /** This former primary's data may end in writes that never committed. */
  private boolean mayHaveDiverged;

  private boolean changingSource;
  private String votedFor = "";
  private long votedMs = Long.MIN_VALUE / 2;
  private String lastObstacle = "";
  private Rng random;
  private Timer timer;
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
    this.availability = new Availability(this, sessions);
    this.handshakes = new Handshakes(this);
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
    voter = new VoterState(env, storage);
    View loaded = parseOrNone(stored);
    voter.load(
        loaded,
        loaded.group().isEmpty() ? LogPosition.START : new LogPosition(loaded.epoch(), offset),
        restored);
    install(loaded);
    return isMember();
  }

  /** True if this node took part in strong mode in its last run. */
  public boolean hasVoterFile() {
    return env.disk().exists(storage.voterFile());
  }

  /** Takes part from now on; the stream is at the loaded position. */
  public void start() {
    running = true;
    if (strong && view.group().isEmpty() && !voter.group().isEmpty()) {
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
      switchedOnLive = wanted && log.source() == null;
      warnIfVolatile();
      log.reconnect();
      refresh();
      stepSoon();
    }
  }

  private void warnIfVolatile() {
    if (strong && !storage.fsyncsAlways()) {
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
    if (voter != null) {
      voter.close();
    }
    if (timer != null) {
      timer.cancel();
    }
  }

  /** The operator has given up this node's data, so it forgets its group and its promises. */
  public void leave() {
    if (!voter.group().isEmpty() || voter.promised() != 0) {
      stepDown("it has left its group");
      election = null;
      voter.renew(voter.id().isEmpty() ? "" : env.entropy().nextId());
      voter.enter("");
      voter.delete();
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
    return strong || isVoter || leadership != null;
  }

  /** True if this node holds the log of a strong group and obeys its rules. */
  public boolean isMember() {
    return takesPart() && view.isActive();
  }

  /**
   * True if this primary's data may be older than its group's, so that no replica should copy them.
   */
  public boolean holdsNoGroupData() {
    return election != null && election.startedAsPrimary() && state() != ConsensusState.FORMING;
  }

  public boolean isVoter() {
    return isVoter;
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
    return leadership;
  }

  public Handshakes handshakes() {
    return handshakes;
  }

  /** True if this is the elected primary and a majority of the voters is connected. */
  public boolean isServing() {
    return serving;
  }

  /** True if this node serves and its view can no longer be undone. */
  public boolean isViewFinal() {
    return serving && leadership.isViewCommitted();
  }

  /** True if the final view has {@code count} voters, and all are online. */
  public boolean servesWithAllOf(int count) {
    return isViewFinal()
        && view.voters().size() == count
        && view.count(leadership::isOnline) == count;
  }

  /** True while a candidate replicates from a peer that its manager did not choose. */
  public boolean isCatchingUp() {
    return election != null && election.isCatchingUp();
  }

  public ConsensusState state() {
    if (leadership != null) {
      return serving
          ? ConsensusState.SERVING
          : leadership.isTakingOffice() || view.hasMajority(leadership::isOnItsWay)
              ? ConsensusState.SYNCING
              : ConsensusState.NO_QUORUM;
    }
    if (election == null) {
      return takesPart() && log.source() != null ? ConsensusState.FOLLOWING : ConsensusState.OFF;
    }
    if (election.isBehind()) {
      return ConsensusState.BEHIND;
    }
    if (election.isCatchingUp()) {
      return ConsensusState.SYNCING;
    }
    return view.isActive() || election.obstacle().equals(Formation.LOST)
        ? ConsensusState.NO_QUORUM
        : ConsensusState.FORMING;
  }

  /** Why this node may not serve as the primary; empty if it does. */
  public String problem() {
    if (leadership == null) {
      return election == null ? lastObstacle : election.obstacle();
    }
    if (serving) {
      return "";
    }
    return view.hasMajority(leadership::isOnline)
        ? "the new epoch has not begun yet"
        : describeMissing(leadership::isOnline);
  }

  String describeMissing(Predicate<String> present) {
    if (!view.isActive()) {
      return Formation.LOST;
    }
    List<String> missing =
        view.voters().stream()
            .filter(each -> !present.test(each.id()))
            .map(each -> each.name().isEmpty() ? each.id() : each.name())
            .toList();
    return view.count(present)
        + " of "
        + view.voters().size()
        + " voters are available and "
        + view.majority()
        + " are needed; unreachable or restarted without their state: "
        + String.join(" ", missing);
  }

  /** For how long clients have not been served. */
  public long unavailableMs() {
    return availability.interruptedForMs();
  }

  /** True if {@link #refusal} applies to commands that use data. */
  public boolean refusesClients() {
    return availability.isInterrupted() || mayHaveDiverged;
  }

  public Refusal refusal(Session session) {
    return availability.isInterrupted()
        ? availability.refusal(session)
        : Refusal.error(
            "MASTERDOWN This former primary has not synchronized with its successor yet.");
  }

  LogPosition position() {
    return view.group().isEmpty() || !log.isIntact()
        ? LogPosition.START
        : new LogPosition(view.epoch(), log.offset());
  }

  Status status() {
    return statusFor("");
  }

  Status statusFor(String asker) {
    identify();
    LogPosition held = position();
    boolean granted = !asker.isEmpty() && asker.equals(votedFor);
    boolean lostView = view.group().isEmpty() && !voter.group().isEmpty();
    String flags =
        flag(Status.STRONG, strong)
            + flag(Status.ACTIVE, view.isActive())
            + flag(Status.FORMED, view.isFormed() || lostView)
            + flag(Status.COMPLETE, log.isIntact() && !voter.floor().isAfter(held))
            + flag(Status.LEADING, leadership != null)
            + flag(
                Status.BUSY,
                !granted && (hasJustVoted() || (election != null && election.isRunning())))
            + flag(Status.GRANTED, granted);
    long promised = Math.max(voter.promised(), view.isActive() ? view.epoch() : 0);
    return new Status(
        voter.id(),
        manager.nodeId(),
        manager.origin(),
        view.group(),
        promised,
        held.max(voter.floor()),
        handshakes.leaseMs(),
        flags);
  }

  /** A node draws an id only once it has to do with strong mode. */
  private void identify() {
    if (voter.id().isEmpty()) {
      voter.renew(env.entropy().nextId());
    }
  }

  private static String flag(char letter, boolean set) {
    return set ? String.valueOf(letter) : "";
  }

  View.Voter asVoter() {
    return View.Voter.of(voter.id(), manager.ownName());
  }

  /** A view from a foreign backup names other people's nodes, so only a voter dials its names. */
  Set<Address> peerAddresses() {
    Set<Address> addresses = new LinkedHashSet<>(manager.peers());
    if (!manager.knowsAllPeers()) {
      addresses.addAll(log.replicas());
      addresses.addAll(handshakes.refused());
    }
    for (View.Voter each : view.voters()) {
      Address address = manager.addressOf(each.name());
      if (isVoter && address != null && !each.id().equals(voter.id())) {
        addresses.add(address);
      }
    }
    return addresses;
  }

  boolean replies(String id) {
    return id.equals(voter.id())
        || peers.any(peer -> peer.id().equals(id))
        || (leadership == null && hasBug(PlantedBug.STRONG_MINORITY_ELECTS));
  }

  /** Polls the peers; true if this replica could win an election, perhaps after catching up. */
  public boolean canWin() {
    peers.poll(TICK_MS, peer -> List.of());
    Status own = status();
    return view.hasMajority(this::replies)
        || (peers.members().size() + 1 >= view.majority()
            && peers.any(peer -> peer.isAheadOf(own)));
  }

  long highestKnownEpoch() {
    return peers.members().stream()
        .mapToLong(peer -> Math.max(peer.status.promised(), peer.status.position().epoch()))
        .reduce(
            Math.max(voter.promised(), Math.max(view.epoch(), voter.floor().epoch())), Math::max);
  }

  // ---- events of replication

  /** A view has arrived in the stream, or with a full sync. */
  public void received(String text) {
    View next = parseOrNone(text);
    if (view.isActive() && !view.group().equals(next.group())) {
      leave();
    }
    install(next);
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
    ownsLog = false;
    if (!running || changingSource) {
      return;
    }
    boolean primary = log.source() == null;
    mayHaveDiverged = !primary && isMember() && (mayHaveDiverged || actsAsPrimary());
    if (!primary && actsAsPrimary() && !voter.group().isEmpty()) {
      env.timers().schedule(0, log::finishDemotion); // After the reply to a REPLICAOF.
    }
    stepDown("it has become a replica");
    lastObstacle = "the node's role was changed";
    election = null;
    switchedOnLive = false;
    wasPromoted = primary && log.isIntact();
    refresh();
    if (election != null) {
      election.nominate();
      stepSoon();
    }
  }

  private boolean actsAsPrimary() {
    return leadership != null || (election != null && election.startedAsPrimary());
  }

  /** Ends a batch: runs after the AOF is written and before any output leaves. */
  public void beforeOutput() {
    if (leadership != null) {
      if (running) {
        leadership.flush();
      }
    } else if (timer != null) {
      handshakes.flush();
      mayHaveDiverged &= !handshakes.isVoting();
      if (isCatchingUp() && log.offset() != steppedOffset) {
        stepSoon();
      }
    }
  }

  /** A replica has sent an acknowledgement; {@code first} if it is the link's first. */
  public void acknowledged(boolean first) {
    if (leadership != null) {
      leadership.advance();
      if (first || !serving) {
        stepSoon();
      }
    }
  }

  // ---- votes

  /**
   * Promises {@code epoch} to a candidate: nothing of an earlier epoch is acknowledged from now on.
   */
  boolean promise(long epoch, String candidate) {
    stepDown("it has voted in epoch " + epoch);
    if (!hasBug(PlantedBug.STRONG_VOTER_NOT_FENCED)
        && !(isCatchingUp() && log.isTransferring() && handshakes.leaderEpoch() == 0)) {
      log.reconnect();
    }
    boolean saved = voter.promise(epoch);
    votedFor = saved ? candidate : "";
    return saved;
  }

  void voteRequested(Status candidate, long epoch) {
    if (epoch > status().promised() && promise(epoch, candidate.id())) {
      env.log().notice("Voted for the data node " + candidate.id() + " in epoch " + epoch + ".");
    }
    if (epoch == voter.promised() && candidate.id().equals(votedFor)) {
      votedMs = nowMs();
    }
    refresh();
  }

  boolean hasJustVoted() {
    return nowMs() - votedMs < VOTE_PENDING_MS && voter.promised() > view.epoch();
  }

  /** A node of this group has sent its status. */
  void heardFrom(Status peer) {
    learnOfGroup(peer);
    if (leadership != null && peer.promised() > view.epoch()) {
      stepDown("another node is in epoch " + peer.promised());
      refresh();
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
    boolean attached =
        handshakes.leaderEpoch() == winner.position().epoch()
            && (log.isLinked() || log.isTransferring());
    boolean chained = !isVoter && log.isLinked() && view.epoch() == winner.position().epoch();
    boolean candidate = election != null && election.isRunning();
    if (attached || chained || candidate || log.isBusy() || status().objectionTo(winner) != null) {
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
    log.followWinner(address, ownsLog);
  }

  /** The manager wants this node to be the primary. */
  public void nominate() {
    if (leadership == null) {
      election = election == null ? new Candidate(this) : election;
      election.nominate();
      stepSoon();
    }
  }

  boolean isElecting() {
    return election != null && election.isRunning();
  }

  /** Changes the role for the election's own purposes. */
  void changeSource(Address source) {
    changingSource = true;
    log.replicateFrom(source);
    changingSource = false;
    refresh();
  }

  void elected(View marker, long leaseEndsMs) {
    boolean promoted = !actsAsPrimary();
    if (log.source() != null) {
      changeSource(null);
    }
    log.beginEpoch(marker.epoch(), view.isActive() && !ownsLog);
    log.seal(false);
    election = null;
    ownsLog = true;
    mayHaveDiverged = false;
    switchedOnLive = false;
    handshakes.refused().clear();
    leadership = new Leadership(this, marker, leaseEndsMs);
    membership = new Membership(this, leadership);
    env.log()
        .notice(
            "Elected primary in epoch "
                + marker.epoch()
                + " with "
                + marker.voters().size()
                + " voters.");
    refresh();
    if (promoted) {
      log.finishPromotion();
    }
    env.timers().schedule(Math.max(0, leaseEndsMs - nowMs()), this::stepSoon);
    stepSoon();
  }

  /** Makes this node's data the group's, with this node as the only voter. */
  void acceptLoss() {
    long epoch = highestKnownEpoch() + FORCED_EPOCH_STEP + random().nextInt(FORCED_EPOCH_STEP);
    String group = voter.group().isEmpty() ? env.entropy().nextId() : voter.group();
    env.log()
        .warning(
            "By operator request, this node becomes the only voter. Writes that it lacks are"
                + " lost.");
    stepDown("the operator has forced a new epoch");
    voter.renew(env.entropy().nextId());
    elected(
        new View(group, epoch, view.version() + 1, List.of(asVoter()), manager.initialSlots()),
        nowMs());
  }

  private void stepDown(String reason) {
    if (leadership != null) {
      env.log().notice("This node no longer leads epoch " + view.epoch() + ": " + reason + ".");
      log.abandonOutput("the epoch ended before its replies were committed");
      leadership = null;
      serving = false;
      manager.review();
    }
  }

  /** Appends a view with other slots; only on the elected primary. */
  public void changeSlots(String slots) {
    leadership.append(view.withSlots(slots));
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
      voter.relocate();
      handshakes.tick();
      peers.closeIfIdle();
    }
    step();
    if (leadership != null) {
      membership.tick();
    }
  }

  private void step() {
    if (!running) {
      return;
    }
    steppedOffset = log.offset();
    if (!log.isBusy()) {
      refresh();
      if (leadership != null) {
        lead();
      } else if (election != null && !election.step()) {
        lastObstacle = election.obstacle();
        env.log().warning("This replica was not elected: " + lastObstacle + ".");
        election = null;
      }
      refresh();
      manager.review();
      afterStep.run();
    }
    if (!takesPart()) {
      peers.close();
      voter.enter(view.group());
      voter.delete();
    } else if (timer == null) {
      identify();
      voter.update(position());
      timer = env.timers().schedule(TICK_MS, this::tick);
    }
  }

  private void lead() {
    leadership.flush();
    long online =
        leadership.followers().stream()
            .filter(each -> leadership.isOnline(each.voter().id()))
            .count();
    if (view.count(leadership::isOnline) < view.voters().size()
        || manager.peers().size() > Math.max(online, log.replicas().size())) {
      peers.poll(ANNOUNCE_MS, this::announcement);
      peers.members().stream()
          .filter(peer -> belongsHere(peer.status))
          .forEach(peer -> heardFrom(peer.status));
    }
    if (leadership == null
        || !leadership.isViewCommitted()
        || pause.isActive(ClientPause.Purpose.FAILOVER)) {
      return;
    }
    if (!view.isFormed()) {
      change(view.withVoters(view.voters()));
    } else if (serving && !strong && manager.mayDissolve()) {
      env.log().warning("The group returns to asynchronous replication.");
      leadership.append(view.withVoters(List.of()));
      leadership = null;
    } else if (leadership.isEstablished()) {
      change(membership.next());
    }
  }

  /** Appends {@code next}, unless it is null. The current view must have committed. */
  void change(View next) {
    if (next != null) {
      env.log().notice("Voters: " + next.voters().stream().map(View.Voter::name).toList());
      leadership.append(next);
      stepSoon();
    }
  }

  private boolean belongsHere(Status peer) {
    return view.contains(peer.id()) || view.group().equals(peer.group());
  }

  private List<String> announcement(Status peer) {
    boolean due = manager.needsAnnouncements() && !leadership.isOnline(peer.id());
    if (!due
        || !(belongsHere(peer)
            || (peer.has(Status.STRONG)
                && !peer.origin().isEmpty()
                && peer.origin().equals(manager.origin())))) {
      return List.of();
    }
    Address address = manager.ownAddress();
    return address == null ? List.of() : List.of("FOLLOW", peer.id(), "AT", address.toString());
  }

  /** Derives from role, view and configuration whether clients are served and the log may grow. */
  public void refresh() {
    if (!running) {
      return;
    }
    boolean primary = log.source() == null;
    if (primary && !takesPart() && view.isActive()) {
      env.log()
          .warning(
              "These data come from a strongly consistent group, which this asynchronous primary"
                  + " now leaves.");
      leave();
    }
    boolean needsElection = takesPart() && (view.isActive() || manager.needsGroup());
    if (!needsElection && !isCatchingUp()) {
      election = null;
    } else if (primary && leadership == null && election == null) {
      election = new Candidate(this);
    }
    mayHaveDiverged &= isMember();
    serving =
        leadership != null && leadership.isEstablished() && view.hasMajority(leadership::isOnline);
    // A script that began under this node's leadership still appends its effects.
    log.seal(isMember() && leadership == null && !(ownsLog && log.isBusy()));
    availability.update(!serving && (actsAsPrimary() || (primary && election != null)));
  }

  long nowMs() {
    return env.clock().monotonicMs();
  }

  public boolean hasBug(PlantedBug which) {
    return env.hasBug(which);
  }

  Rng random() {
    if (random == null) {
      random = Rng.stream(0, env.entropy().nextId());
    }
    return random;
  }
}
