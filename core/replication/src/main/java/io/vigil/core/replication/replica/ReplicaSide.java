package io.vigil.core.replication.replica;

import io.vigil.core.base.Address;
import io.vigil.core.base.Invariant;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.link.Backoff;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.FileFacts;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.replication.NodeLinks;
import io.vigil.core.replication.ReplicationCounters;
import io.vigil.core.replication.Role;
import io.vigil.core.replication.SyncOffer;
import io.vigil.core.replication.backlog.LostTail;
import io.vigil.core.replication.primary.PrimarySide;
import io.vigil.core.replication.sync.SyncTarget;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What a node does as a replica: keeps a link to its primary, whatever happens to it.
 *
 * <pre>
 *   NONE -----attach----> CONNECT --> CONNECTING --> HANDSHAKE --+--CONTINUE---> CONNECTED
 *     ^                    ^  |             |            |       |                  |
 *     |                    |  '--1 s--------'------------'       '-FULLRESYNC-> TRANSFER
 *     '--detach            '------------------ link lost ---------------------------'
 * </pre>
 *
 * <p>The history: while the node is a replica, {@link ReplicationStream#id} is its primary's id and
 * {@link ReplicationStream#offset} is what it has applied. They say from where on it can go on,
 * after a lost link and, since a primary turned replica keeps its own, after a change of roles. New
 * data replace the old in one step at the end of a load; a load that fails leaves data and history
 * as they were.
 */
public final class ReplicaSide implements SyncTarget {
  private static final int RECONNECT_CHECK_MS = 1000;

  private static final int QUICK_RETRIES_FOR_MS = 5_000;

  /** A little less than the tick, so that only quick retries go unlogged. */
  private static final int LOG_DIALS_EVERY_MS = 900;

  final Env env;
  final ReplicationStream stream;
  final Settings settings;
  final NodeLinks links;
  final ReplicationCounters counters;
  final Persistence persistence;
  final DataSet dataSet;
  final LoadState loadState;
  final Sessions sessions;
  final CommandRunner runner;
  final Role role;
  final ReplicaGroup group;
  private final Store store;
  final AppendOnlyFile aof;
  private final PrimarySide primarySide;
  private LinkState state = LinkState.NONE;
  private PrimaryLink link;
  private boolean turnedAway;
  private boolean resumable;
  private boolean holdsOtherData;

  /** The database that the primary's stream had selected when the link was lost. */
  private int database;

  private long downSinceMs = -1;
  private long upSinceMs;

  /** When a link that was up last heard of a primary; -1 where the data are none of a replica. */
  private long heardMs = -1;

  private RefusedSync refusedSync = RefusedSync.NONE;

  /** The ids held when the link to this address was last up; null since the last order. */
  private String heldId;

  private String heldSecondId;

  private boolean owesAcknowledgement;
  private String syncError = "";
  private String linkToken;

  private final LostTail tail;
  private final List<Runnable> afterScript = new ArrayList<>();
  private Runnable replacing = () -> {};
  Consumer<FileFacts> fullSyncLoaded = facts -> {};
  private final Backoff backoff = new Backoff();
  private Timer retryTimer;

  // The primary whose failed dial was last logged, and when.
  private Address undialable;
  private long undialableMs;

  private final Lineage lineage;
  private final DonorChoice donors = new DonorChoice();
  private final DivergedData diverged = new DivergedData(this);
  final DataSource source = new DataSource(this);
  final SyncSpace space = new SyncSpace(this, diverged);
  private SyncPermit syncPermit;
  private final Rewind rewind = new Rewind(this);
  private final Set<Hold> holds = EnumSet.noneOf(Hold.class);

  /** The operator wants the primary's data, whatever they are. */
  private boolean yields;

  /** This node has been a primary since it last synchronized. */
  boolean tookWrites;

  boolean holdsPartialWrite;

  /** Verifies who answers at the primary's address before any data are requested from it. */
  @FunctionalInterface
  public interface SyncPermit {
    /** Runs {@code granted} now, later or never. */
    void request(String peerAddress, Runnable granted);
  }

  /** Who keeps this replica from following its primary. Each lifts only its own hold. */
  public enum Hold {
    SENTINEL_FENCE,
    CLUSTER_FENCE
  }

  /** States of the link to the primary; ROLE shows Redis's words. */
  public enum LinkState {
    /** This node is a primary. */
    NONE("none"),
    /** A connection is to be made. */
    CONNECT("connect"),
    /** A connection is being made. */
    CONNECTING("connecting"),
    /** Both sides say who they are. */
    HANDSHAKE("handshake"),
    /** The primary's data set arrives, or is being loaded. */
    TRANSFER("sync"),
    /** The stream is being applied. */
    CONNECTED("connected");

    private final String wireName;

    LinkState(String wireName) {
      this.wireName = wireName;
    }

    public String wireName() {
      return wireName;
    }
  }

  /** Why this replica keeps its data instead of its primary's; INFO shows the words. */
  public enum RefusedSync {
    NONE("none"),
    /** The primary came back without any data, and with a history unrelated to ours. */
    EMPTY_PRIMARY("empty-primary"),
    /** The primary restarted with less data than this replica holds. */
    STALE_PRIMARY("stale-primary"),
    /** The node at the primary's address holds the data of another group. */
    OTHER_GROUP("other-group"),
    /** There is no memory for both data sets, or no disk for one of them. */
    NO_ROOM("no-room");

    private final String wireName;

    RefusedSync(String wireName) {
      this.wireName = wireName;
    }

    /** How a primary's refusal of PSYNC for this reason begins. */
    public String errorPrefix() {
      return "NOMASTERLINK " + wireName + ": ";
    }

    public String wireName() {
      return wireName;
    }
  }

  public ReplicaSide(
      Store store,
      PrimarySide primarySide,
      NodeLinks links,
      ReplicationCounters counters,
      AppendOnlyFile aof,
      Sessions sessions,
      CommandRunner runner,
      Role role,
      ReplicaGroup group) {
    this.store = store;
    this.env = store.env();
    this.persistence = store.persistence();
    this.dataSet = store.data();
    this.loadState = store.loading();
    this.primarySide = primarySide;
    this.stream = primarySide.stream();
    this.tail = primarySide.tail();
    this.settings = sessions.settings();
    this.links = links;
    this.counters = counters;
    this.aof = aof;
    this.sessions = sessions;
    this.runner = runner;
    this.role = role;
    this.group = group;
    this.lineage = new Lineage(this, nowMs());
    sessions.exclusive().beforeRelease(() -> env.timers().schedule(0, this::goOn));
  }

  /** What waited for a script of a client, which had the core to itself, goes on. */
  private void goOn() {
    if (sessions.exclusive().isActive()) {
      return;
    }
    List<Runnable> actions = List.copyOf(afterScript);
    afterScript.clear();
    actions.forEach(Runnable::run);
    if (link != null) {
      link.goOn();
    }
  }

  @Override
  public void whenNoScriptRuns(Runnable action) {
    if (sessions.exclusive().isActive()) {
      afterScript.add(action);
    } else {
      action.run();
    }
  }

  /** Saves the data set as before a full sync, and then runs {@code then}. */
  public void saveGivenUp(Runnable then) {
    diverged.saveGivenUp(then);
  }

  public Lineage lineage() {
    return lineage;
  }

  /** With a permit, the group id no longer decides whether the primary is a stranger. */
  public void syncPermit(SyncPermit permit) {
    syncPermit = permit;
  }

  void requestSync(String peerAddress, Runnable granted) {
    if (syncPermit == null || group.verifiesSource()) {
      granted.run();
    } else {
      syncPermit.request(peerAddress, granted);
    }
  }

  LostTail tail() {
    return tail;
  }

  PrimarySide primarySide() {
    return primarySide;
  }

  /** Up to which offset the stream is in a file that lasts; -1 where there is none. */
  long savedOffset() {
    return aof.syncedOffset();
  }

  @Override
  public boolean deletesSyncFiles() {
    return (settings.rdbDelSyncFiles.get() || settings.isMemoryOnly())
        && persistence.settings().savePoints.get().isEmpty()
        && !aof.isEnabled();
  }

  /** Calls {@code action} right before and right after other data take the place of all data. */
  public void onReplacement(Runnable action) {
    replacing = action;
  }

  /** Passes on the facts of each full sync's payload, before the stream is applied. */
  public void onFullSync(Consumer<FileFacts> listener) {
    fullSyncLoaded = listener;
  }

  /** Starts the clockwork, and connects when a primary is configured. */
  public void start() {
    env.timers().schedule(RECONNECT_CHECK_MS, this::tick);
    connectIfIdle();
  }

  // ---- steps of a role change

  /** Call once, when the data are loaded. */
  public void loadSource() {
    source.load();
  }

  /** A client has written to this replica, so a restarted primary must not fetch its data. */
  public void wroteLocally() {
    source.written(true);
  }

  /** The node starts as a replica. */
  public void configured() {
    state = LinkState.CONNECT;
    downSinceMs = -1;
  }

  /**
   * Says that the data loaded at the start are those of a history up to {@code offset}: the link
   * tries to go on from there.
   *
   * @param selectedDatabase the database selected in the stream at that offset
   */
  public void resumeFrom(String id, long offset, int selectedDatabase) {
    stream.restoreIds(id, ReplicationStream.NO_ID, -1);
    if (!stream.isActive() || stream.offset() != offset) {
      stream.restartAt(offset);
    }
    database = selectedDatabase;
    resumable = true;
  }

  /** Ends the link and forgets all attempts at it; nothing is dialled until {@link #attach}. */
  public void detach(String reason) {
    dropLink(reason, LinkState.NONE);
    forgetAttempts();
    state = LinkState.NONE;
  }

  /** Connects to the primary that the role names. */
  public void attach() {
    downSinceMs = downSinceMs < 0 ? nowMs() : downSinceMs;
    state = LinkState.CONNECT;
    if (holds.isEmpty()) {
      dial();
    }
  }

  /** A primary has become a replica, and may go on from its own history. */
  public void demoted() {
    env.log()
        .notice(
            "Before turning into a replica, using my own master parameters to synthesize a cached"
                + " master: I may be able to synchronize with the new master with just a partial"
                + " transfer.");
    tail.demoted();
    heardMs = -1;
    resumable = true;
    tookWrites = true;
    database = Math.max(0, stream.database());
    stream.database(ReplicationStream.NO_DATABASE);
  }

  /**
   * A replica has become a primary.
   *
   * @param takesOver whether the history goes on under a new id at once
   */
  public void promoted(boolean takesOver, long leastEpoch) {
    if (takesOver) {
      lineage.promoted(leastEpoch);
      tail.promoted();
      stream.takeOver(env.entropy().nextId());
      env.log()
          .warning(
              "Setting secondary replication ID to %s, valid up to offset: %d. New replication"
                  + " ID is %s",
              stream.secondId(), stream.secondIdLimit(), stream.id());
      primarySide.disconnectAll("the replication id has changed");
    } else {
      lineage.synced(lineage.isSynced());
    }
    stream.database(takesOver ? ReplicationStream.NO_DATABASE : database);
    resumable = false;
    holdsOtherData = false;
    syncError = "";
    holdsPartialWrite = false;
    primarySide.restartBacklogTtl();
    downSinceMs = -1;
  }

  /** Stops or resumes following the primary. A role change lifts all holds. */
  public void hold(Hold owner, boolean held) {
    if (held && role.isReplica()) {
      holds.add(owner);
      disconnect();
    } else {
      holds.remove(owner);
      connectIfIdle();
    }
  }

  /** Replaces the link with a new one, unless a hold forbids that. */
  public void reconnect() {
    disconnect();
    connectIfIdle();
  }

  private void disconnect() {
    if (link != null && link.loadsOnlyCopy()) {
      link.disconnect("fenced");
    } else {
      dropLink("fenced", LinkState.CONNECT);
    }
  }

  /** True while this node could not use more of the stream, if it came. */
  public boolean isHeldUp() {
    return rewind.isRunning() || (link != null && link.isHeldUp());
  }

  public boolean isWitness() {
    return settings.vigilGroupWitness.isThisNode();
  }

  /** True while the offset cannot move. */
  public boolean isSuspended() {
    return !holds.isEmpty() && link == null;
  }

  /** True if the primary restarted with less data than this replica holds. */
  public boolean isAheadOfPrimary() {
    return refusedSync == RefusedSync.STALE_PRIMARY;
  }

  private void forgetAttempts() {
    holds.clear();
    donors.reset();
    yields = false;
    backoff.clear();
    heldId = null;
    space.reset();
    refusedSync = RefusedSync.NONE;
  }

  /**
   * An order to follow the node that is followed already. It says that this node's data are wanted,
   * whatever they are.
   */
  public void acceptAnyData() {
    if (isConnected()) {
      return;
    }
    boolean refused = refusedSync != RefusedSync.NONE;
    forgetAttempts();
    yields = true;
    if (refused && link == null) {
      dial();
    }
  }

  public boolean isConnected() {
    return state == LinkState.CONNECTED;
  }

  /** The link's state as clients see it: replicating from a donor is part of the sync. */
  public LinkState shownState() {
    return isConnected() && link.donor != null ? LinkState.TRANSFER : state;
  }

  /** True while what clients read may be old: {@code replica-serve-stale-data} decides. */
  public boolean isStale() {
    return role.isReplica() && shownState() != LinkState.CONNECTED;
  }

  public LinkState state() {
    return state;
  }

  public Rewind rewind() {
    return rewind;
  }

  @Override
  public Store store() {
    return store;
  }

  /** Tells the primary how far this replica is; only while it is connected. */
  public void acknowledge() {
    link.sendAcknowledgement();
  }

  /** Adds words that other servers ignore. False while it is not connected. */
  public boolean acknowledgeWith(List<String> more) {
    if (isConnected()) {
      link.sendAcknowledgement(more);
    }
    return isConnected();
  }

  PrimaryLink link() {
    return link;
  }

  /**
   * The primary that is followed now has other data than the one before: what is here is no part of
   * them, however new it is.
   */
  public void disownData() {
    holdsOtherData = !isConnected();
    resumable &= !holdsOtherData;
  }

  /** True until the data of the present primary have come, if those here are of another. */
  public boolean holdsOtherData() {
    return holdsOtherData;
  }

  /** True from a failure inside a replicated command or transaction until the next sync. */
  public boolean holdsPartialWrite() {
    return holdsPartialWrite;
  }

  /** True when the history at hand may be gone on with. */
  public boolean isResumable() {
    return resumable;
  }

  /** Seconds for which the link has been down; -1 when it never was up. */
  long downSeconds() {
    return downSinceMs < 0 ? -1 : (nowMs() - downSinceMs) / 1000;
  }

  long upSeconds() {
    return (nowMs() - upSinceMs) / 1000;
  }

  /**
   * For how long this node has not heard of its primary, in milliseconds; {@link Long#MAX_VALUE}
   * when it never has.
   */
  public long silentMs() {
    if (isConnected()) {
      return nowMs() - link.lastHeardMs();
    }
    return heardMs < 0 ? Long.MAX_VALUE : nowMs() - heardMs;
  }

  /**
   * What this node has applied of its primary's stream; 0 when it is no replica or knows no
   * history.
   */
  public long appliedOffset() {
    return role.isReplica() && (resumable || isConnected()) ? stream.offset() : 0;
  }

  /** The database selected in the primary's stream; -1 when that is not known. */
  public int streamDatabase() {
    if (isConnected()) {
      return link.database();
    }
    return resumable ? database : -1;
  }

  long nowMs() {
    return env.clock().monotonicMs();
  }

  // ---- the link

  public void connectIfIdle() {
    if (state == LinkState.CONNECT && holds.isEmpty() && backoff.mayTry(nowMs())) {
      dial();
    }
  }

  private void dial() {
    if (group.mayDial()) {
      env.log().notice("Connecting to MASTER " + role.primary());
      connect();
    }
  }

  /** What this replica tells its primary in the handshake. */
  Position claim() {
    boolean isProtected = !yields && lineage.isManaged() && lineage.isSynced();
    boolean returns = heldId != null || (!yields && source.isPrimary());
    return lineage
        .announced()
        .with(Position.PROTECTED, isProtected)
        .with(Position.RETURNING, returns && !source.isWritten())
        .with(Position.RECORDED, lineage.knowsFiles() || lineage.hasReplicated())
        .with(Position.COLD, !lineage.hasReplicated())
        .with(Position.VERIFIED, syncPermit != null)
        .with(Position.CANDIDATE, settings.replicaPriority.getInt() != 0 || syncPermit != null)
        .with(Position.EMPTY, dataSet.isEmpty());
  }

  /** The primary answered PSYNC with {@code error}. */
  void syncRefused(String error) {
    for (RefusedSync why : List.of(RefusedSync.STALE_PRIMARY, RefusedSync.OTHER_GROUP)) {
      if (error.startsWith(why.errorPrefix()) && refusedSync != why) {
        refusedSync = why;
        if (isAheadOfPrimary()) {
          // Stock Sentinels skip a replica whose link was down for as long as a large load takes.
          downSinceMs = nowMs();
        }
        env.log()
            .warning(
                "Full synchronization refused ("
                    + why.wireName()
                    + "): this replica keeps its "
                    + dataSet.size()
                    + " keys. REPLICAOF "
                    + role.primary().host()
                    + " "
                    + role.primary().port()
                    + " gives them up.");
      }
    }
  }

  private void connect() {
    if (rewind.isRunning()
        || space.awaitsSave()
        || space.awaitsOtherStandby()
        || !group.mayDial()) {
      return;
    }
    Invariant.check(role.isReplica() && holds.isEmpty(), "a primary or a fenced node replicates");
    if (!hasJustLoggedFailedDial()) {
      env.log().notice("MASTER <-> REPLICA sync started");
    }
    link = new PrimaryLink(this, database, donors.take());
    state = LinkState.CONNECTING;
    if (link.donor != null) {
      env.log().notice("Taking the full sync from the replica " + link.donor + ".");
    }
    link.dial(links.dialer(), link.donor == null ? role.primary() : link.donor, linkPolicy());
  }

  public DonorChoice donors() {
    return donors;
  }

  /** The replica that this node copies in its primary's place, or null. */
  public Address donor() {
    return link == null || link.isUnconnected() ? null : link.donor;
  }

  void dialFailed(String reason) {
    if (!hasJustLoggedFailedDial()) {
      undialable = role.primary();
      undialableMs = nowMs();
      env.log().warning("Error condition on socket for SYNC: " + reason);
    }
  }

  /** True if the last attempt to sync has failed although the primary runs. */
  public boolean isTurnedAway() {
    return turnedAway && role.isReplica() && state != LinkState.CONNECTED;
  }

  private boolean hasJustLoggedFailedDial() {
    return undialable != null
        && undialable.equals(role.primary())
        && nowMs() - undialableMs < LOG_DIALS_EVERY_MS;
  }

  /** Lets a primary recognize the links of this process. */
  String linkToken() {
    if (linkToken == null) {
      linkToken = Long.toHexString(env.entropy().nextLong());
    }
    return linkToken;
  }

  private LinkPolicy linkPolicy() {
    return LinkPolicy.replication(
        settings.replTimeoutSeconds.getInt() * 1000L, lineage.isManaged());
  }

  void enter(PrimaryLink from, LinkState next) {
    if (from == link) {
      state = next;
    }
  }

  /** The link is up and the stream is being applied. */
  void connected(PrimaryLink from) {
    if (from == link) {
      state = LinkState.CONNECTED;
      upSinceMs = nowMs();
      downSinceMs = -1;
      historyHeld();
      if (link.donor == null) {
        donors.reset();
      }
    }
  }

  /** The data are the primary's up to the stream's offset: a link may go on from there. */
  void historyHeld() {
    syncError = "";
    holdsPartialWrite = false;
    resumable = true;
    holdsOtherData = false;
    heldId = stream.id();
    heldSecondId = stream.secondId();
    space.reset();
    refusedSync = RefusedSync.NONE;
    yields = false;
    tookWrites = false;
    diverged.reset();
    source.record();
    tail.continued();
  }

  /**
   * A link has ended by itself.
   *
   * @param retry whether to connect again at once rather than at the next tick
   */
  void lost(PrimaryLink from, boolean retry) {
    if (from != link) {
      return;
    }
    boolean wasConnected = state == LinkState.CONNECTED;
    PrimaryLink old = link;
    turnedAway = !wasConnected && old.foundSource();
    group.primaryReplies(old.hasReplied());
    database = old.database();
    link = null;
    state = LinkState.CONNECT;
    if (wasConnected) {
      env.log().notice("Connection with master lost.");
      env.log().notice("Caching the disconnected master state.");
      heardMs = old.lastHeardMs();
      downSinceMs = nowMs();
    }
    if (group.isHandingOver()) {
      group.successorLost(old.awaitsPsyncReply(), old.wasRefused());
    }
    if (!holds.isEmpty() || !role.isReplica()) {
      return;
    }
    if ((wasConnected || retry) && backoff.mayTry(nowMs())) {
      env.log()
          .notice(
              "Reconnecting to MASTER " + role.primary() + (wasConnected ? "" : " after failure"));
      connect();
    } else if (lineage.isManaged()
        && refusedSync == RefusedSync.NONE
        && downSinceMs >= 0
        && nowMs() - downSinceMs < QUICK_RETRIES_FOR_MS) {
      Timer.cancelIfSet(retryTimer);
      retryTimer = env.timers().schedule(linkPolicy().redialMs(), this::connectIfIdle);
    }
  }

  /**
   * The primary's stream can be neither parsed nor applied further. The data may hold part of the
   * command that failed, so they no longer are what their id and offset say: they get an id of
   * their own until a full synchronisation has replaced them.
   */
  void streamFailed(String reason) {
    counters.streamFailures++;
    syncError = reason.replaceAll("[^ -~]|[,=]", "?");
    long delayMs = backoff.failed(nowMs());
    env.log()
        .warning(
            "The stream of the master cannot be applied after offset %d: %s. A full"
                + " synchronization is asked for in %d ms.",
            stream.offset(), reason, delayMs);
    stream.newHistory(env.entropy().nextId());
    link.fail(false);
    resumable = false;
    if (group.comparesLogs()) {
      lineage.synced(false);
    }
  }

  /** Ends the current link, if any, without connecting again. */
  private void dropLink(String reason, LinkState next) {
    if (link == null) {
      return;
    }
    PrimaryLink old = link;
    database = old.database();
    if (state == LinkState.CONNECTED) {
      heardMs = old.lastHeardMs();
      env.log().notice("Connection with master lost.");
      env.log().notice("Caching the disconnected master state.");
      downSinceMs = nowMs();
    }
    link = null;
    state = next;
    old.abandon(reason);
  }

  /** The primary serves another history: nothing at hand may be gone on with. */
  void newHistoryBegins(String id, long offset) {
    resumable = false;
    primarySide.disconnectAll("a full synchronization replaces the data");
    stream.follow(id, offset);
  }

  // ---- data of a full synchronisation

  /**
   * Judges data that have arrived whole: a primary that lost everything, and is still at its
   * address, must not take the last copy with it. Only an order to follow it says otherwise.
   */
  @Override
  public boolean refuses(String offeredId, long keys, boolean hasIndexes) {
    List<String> heldIds = heldId == null ? List.of() : Arrays.asList(heldId, heldSecondId);
    // An application may create its indexes again on a primary that has lost the keys.
    boolean losesNothing = dataSet.isEmpty() || (hasIndexes && dataSet.size() == 0);
    if (group.comparesLogs()
        || OldData.forPayload(offeredId, keys, heldIds, losesNothing) == OldData.REPLACE) {
      return false;
    }
    refusedSync = RefusedSync.EMPTY_PRIMARY;
    long delayMs = backoff.failed(nowMs());
    env.log()
        .warning(
            "Full synchronization refused: the master %s:%d came back empty, with a history"
                + " (%s) unrelated to ours (%s), and this replica holds %d keys. They are kept"
                + " and served as stale; REPLICAOF %s %d gives them up. Next attempt in %d ms.",
            role.primary().host(),
            role.primary().port(),
            offeredId,
            heldId,
            dataSet.size(),
            role.primary().host(),
            role.primary().port(),
            delayMs);
    return true;
  }

  /** The primary offers data of another history, in whose place ours have to go. */
  void fullSyncOffered(SyncOffer offer, String id) {
    if (source.fate(offer, id, yields) == OldData.SAVE_FIRST) {
      diverged.save();
    }
    tail.discarded();
  }

  @Override
  public void whenKept(Runnable action) {
    tail.whenKept(() -> diverged.whenSaved(action));
  }

  @Override
  public void commit(DataSet.Loading loading) {
    group.discarding();
    persistence.cancel();
    replacing.run();
    loading.commit();
    source.written(false);
    replacing.run();
  }

  @Override
  public void dropData() {
    group.discarding();
    // A snapshot would keep the memory of the old data.
    persistence.cancel();
    replacing.run();
    dataSet.drop();
    lineage.synced(false);
    resumable = false;
    heldId = null;
    heardMs = -1;
    stream.newHistory(env.entropy().nextId());
    primarySide.disconnectAll("a full synchronization replaces the data");
  }

  /** Forgets all data and their history: this node begins anew. */
  public void forgetData() {
    dropData();
    replacing.run();
  }

  @Override
  public void noRoomForBoth() {
    space.noRoomForBoth();
  }

  /** Whether the data come from this history, even if its stream could not be applied further. */
  boolean holdsDataOf(String id) {
    return id.equals(stream.id()) || (!syncError.isEmpty() && id.equals(heldId));
  }

  /** A payload could not be written or loaded. */
  void payloadFailed(Exception failure) {
    boolean noRoom = failure instanceof RdbException rdb && rdb.kind() == RdbException.Kind.NO_ROOM;
    boolean noDisk = space.needsDisk() && !(failure instanceof RdbException);
    long delayMs = backoff.failed(nowMs());
    if (noDisk) {
      env.log()
          .warning(
              "Full synchronization refused: there is no memory for the new data beside the old,"
                  + " and they cannot be written to disk ("
                  + failure.getMessage()
                  + "). The old data are kept; repl-diskless-load disabled or more memory helps."
                  + " Next attempt in "
                  + delayMs
                  + " ms.");
    }
    if (failure instanceof RdbException rdb) {
      syncError = "cannot load its RDB (" + rdb.kind() + ")";
    }
    if (noDisk || noRoom) {
      refusedSync = RefusedSync.NO_ROOM;
    }
  }

  /** Why the primary's data could not be applied; empty once this replica is in sync again. */
  public String syncError() {
    return syncError;
  }

  /** Why the last full synchronisation was refused. */
  public RefusedSync refusedSync() {
    return refusedSync;
  }

  /** The primary goes on with our history under a new id. */
  void historyRenamed(String id) {
    env.log().warning("Master replication ID changed to " + id);
    stream.restoreIds(id, stream.id(), stream.offset() + 1);
    primarySide.disconnectAll("the replication id has changed");
  }

  /**
   * The primary asks what has been applied. It is told once its question is part of the stream:
   * then it sees that nothing is missing, where it has written nothing since.
   */
  public void acknowledgementWanted() {
    owesAcknowledgement = true;
  }

  /** A command of the primary has become part of the stream. */
  void passedOn() {
    if (owesAcknowledgement && isConnected() && !group.acknowledgesBatches()) {
      link.sendAcknowledgement();
    }
    owesAcknowledgement = false;
  }

  private void tick() {
    env.timers().scheduleTick(RECONNECT_CHECK_MS, this::tick);
    // A donor that is stuck in a save of its own still sends keepalives.
    boolean stuck = donor() != null && link.waitedMs() > settings.replTimeoutSeconds.get() * 1000;
    if (stuck || (link != null && link.isStale(linkPolicy()))) {
      timedOut();
    }
    lineage.tick();
    group.tick();
    if (link == null) {
      connectIfIdle();
    } else {
      link.tick();
    }
  }

  private void timedOut() {
    PrimaryLink silent = link;
    switch (state) {
      case CONNECTING, HANDSHAKE -> env.log().warning("Timeout connecting to the MASTER...");
      case TRANSFER ->
          env.log()
              .warning(
                  "Timeout receiving bulk data from MASTER... If the problem persists try to set"
                      + " the 'repl-timeout' parameter in redis.conf to a larger value.");
      default -> env.log().warning("MASTER timeout: no data nor PING received...");
    }
    silent.fail(true);
  }

  /** The session of the link, while the stream is being applied; else null. */
  public Session session() {
    return isConnected() ? link.session() : null;
  }

  Log log() {
    return env.log();
  }
}
