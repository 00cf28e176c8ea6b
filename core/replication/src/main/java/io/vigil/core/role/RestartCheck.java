package io.vigil.core.role;

import io.vigil.core.env.Timers.Timer;
import io.vigil.core.persist.load.CopiedFile;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.RestoreId;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.role.RestartedPrimary.Verdict;
import io.vigil.core.session.ClientPause;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Keeps a restarted primary from overwriting replicas that have more data.
 *
 * <pre>
 *   start, files name peers -------------> WAITING --all replicas attached, or timeout--> SERVING
 *   start, no such files --> UNCHECKED --manager expects replicas--^
 *   any of them --PSYNC of a replica that is ahead--> BEHIND --demoted, or loss accepted--> DONE
 *   BEHIND --without a manager: {@link DataFetch}--> WAITING
 * </pre>
 *
 * Commands on keys are paused while WAITING, and refused if BEHIND outlasts that pause.
 */
public final class RestartCheck {
  /** Replicas retry at least once a second, so those that are up have attached by then. */
  private static final long WAIT_ALONE_MS = 2_000;

  static final long WAIT_MANAGED_MS = 10_000;

  /** When the replicas that are ahead stay away for this long, availability wins. */
  private static final long BEHIND_MS = 30_000;

  private static final int MAX_REPLICAS = 1024;

  enum State {
    LOADING,
    UNCHECKED,
    WAITING,
    BEHIND,
    SERVING,
    /** The operator has declared this node's data to be the group's. */
    RESTORED,
    DONE
  }

  private final Replication node;
  private final LongSupplier changes;
  private final FileDispute dispute;

  /** Replicas that were found not to be ahead: what they hold later comes from this run. */
  private final Set<String> cleared = new HashSet<>();

  /** The group id that this run drew, if it loaded none. */
  private String drawnGroup;

  private State state = State.LOADING;
  private Position loaded;
  private boolean startedEmpty;

  /** The files are complete or an operator's choice. Without a manager, they then always win. */
  private boolean filesWin;

  private boolean hadReplica;
  private long listeningSinceMs;
  private long startedMs;
  private long discoveryMs;
  private long changesAtStart;
  private int expected = -1;

  /** Replicas that were refused because they are ahead, by name. */
  private final Map<String, Replica> ahead = new LinkedHashMap<>();

  private Timer timer;

  RestartCheck(Replication node, LongSupplier changes) {
    this.node = node;
    this.changes = changes;
    this.dispute = new FileDispute(node);
  }

  /** The ports are open, so other nodes can make contact during the load. */
  public void loadBegins() {
    listeningSinceMs = node.nowMs();
  }

  void start(Position stored, boolean restored) {
    loaded = stored;
    drawnGroup =
        stored == null || stored.group().isEmpty() ? node.lineage.announced().group() : null;
    startedEmpty = node.data.isEmpty() && (stored == null || !stored.has(Position.SYNCED));
    startedMs = node.nowMs();
    changesAtStart = changes.getAsLong();
    boolean fetched = isBehind();
    filesWin =
        !fetched && !startedEmpty && (node.replicaRecord.wasComplete() || node.copied.isForeign());
    cleared.clear();
    ahead.clear();
    dispute.load();
    if (node.role.isReplica()) {
      state = State.DONE;
    } else if (restored) {
      state = State.RESTORED;
    } else if (dispute.isOpen() && !startedEmpty) {
      refuseForeignFile();
      return;
    } else if (node.repair.isPending()) {
      state = State.BEHIND;
      node.log()
          .warning(
              "This primary has no data and waits for a failover. REPLICAOF NO ONE makes it serve"
                  + " an empty dataset instead.");
    } else if (stored != null && stored.has(Position.MANAGED) && stored.has(Position.SYNCED)) {
      await(WAIT_ALONE_MS);
    } else if (fetched
        || (node.replicaRecord.hadReplicas() && !filesWin && !node.lineage.isManaged())) {
      await(WAIT_ALONE_MS);
    } else {
      state = State.UNCHECKED;
    }
    dispute.close();
    discoveryMs = node.copied.holdClients(startedMs - listeningSinceMs);
  }

  /** For how long after the load this primary holds clients, in case other nodes turn up. */
  public long discoveryMs() {
    return discoveryMs;
  }

  boolean isLoading() {
    return state == State.LOADING;
  }

  long uptimeMs() {
    return node.nowMs() - startedMs;
  }

  /** True while this primary knows that a replica has more data, and waits to be replaced. */
  public boolean isBehind() {
    return state == State.BEHIND;
  }

  /** True while a replica may still turn out to have more data, or has. */
  boolean holdsClients() {
    return state == State.LOADING || state == State.WAITING || state == State.BEHIND;
  }

  /** True while {@link #expect} has an effect. */
  public boolean isPending() {
    return state == State.UNCHECKED || state == State.WAITING;
  }

  /** The value of {@code vigil_restart_check} in INFO. */
  public String wireName() {
    return switch (state) {
      case LOADING -> "loading";
      case UNCHECKED -> "unchecked";
      case WAITING -> "waiting";
      case BEHIND -> "behind";
      case SERVING, RESTORED, DONE -> "done";
    };
  }

  /** The manager knows of {@code replicas} live replicas: clients wait until they have attached. */
  public void expect(int replicas) {
    if (!isPending()) {
      return;
    }
    boolean first = expected < 0;
    expected = replicas;
    if (node.primary.replicaCount() >= replicas || (first && isInService())) {
      finish(State.SERVING);
    } else if (first) {
      await(WAIT_MANAGED_MS);
    }
  }

  /**
   * Ends the check for good once all {@code replicas} that exist have attached. A node that later
   * shows up with another history has diverged since, and holds nothing that the restart lost.
   */
  public void conclude(int replicas) {
    if (state == State.SERVING && node.primary.replicaCount() >= replicas) {
      finish(State.DONE);
    }
  }

  /** A manager that reconnects long after the start must not stall a primary that is in use. */
  private boolean isInService() {
    boolean founder = node.lineage.establishedGroup().equals(drawnGroup) && startedEmpty;
    return founder || (uptimeMs() >= WAIT_MANAGED_MS && changes.getAsLong() != changesAtStart);
  }

  /**
   * Sentinels of another group expect their own node here, and will promote a replica. Unless this
   * node's own Sentinels turn up, its file is a copy and it would be a second primary.
   */
  void claimedByOtherGroup() {
    if (isPending()
        && node.persistence.state().fileMayBeForeign
        && node.primary.replicaCount() == 0) {
      refuseForeignFile();
    }
  }

  private void refuseForeignFile() {
    stop();
    state = State.BEHIND;
    dispute.open();
    node.log()
        .warning(
            "The Sentinels that watch this address belong to another group than its RDB file, so"
                + " this node serves no data. Send it REPLICAOF to join them, or REPLICAOF NO"
                + " ONE to serve the file apart from them."
                + CopiedFile.ADVICE);
  }

  void claimedByOwnGroup() {
    node.persistence.state().fileMayBeForeign = false;
    if (dispute.isOpen() && isBehind() && ahead.isEmpty()) {
      await(WAIT_ALONE_MS);
    }
    dispute.close();
  }

  void replicaAttached() {
    node.takeover.replicaAttached();
    hadReplica = true;
    if (expected >= 0) {
      expect(expected);
    } else if (state == State.WAITING
        && !node.lineage.isManaged()
        && node.replicaRecord.areAllBack()) {
      finish(State.UNCHECKED);
    }
    if (state != State.WAITING && !node.role.isReplica()) {
      node.replicaRecord.update();
    }
  }

  void shutDown() {
    boolean checked = state != State.WAITING && !isBehind() && (filesWin || hadReplica);
    if (checked && !node.role.isReplica()) {
      node.replicaRecord.shutDown();
    }
  }

  private void await(long timeoutMs) {
    if (state != State.WAITING) {
      node.log().notice("Restarted as primary: clients wait until no replica has newer data.");
    }
    state = State.WAITING;
    pauseClients(timeoutMs);
    serveAfter(timeoutMs, "Not all replicas were checked for newer data in time");
  }

  void pauseClients(long forMs) {
    node.sessions.pause().pause(ClientPause.Purpose.RESTART, ClientPause.Mode.WRITE, forMs);
  }

  /** Ends the pause, unless this check or the {@link StallCheck} still needs it. */
  void resumeClients() {
    if (state != State.WAITING && !node.stall.isChecking()) {
      node.sessions.pause().resume(ClientPause.Purpose.RESTART);
    }
  }

  private void serveAfter(long delayMs, String reason) {
    stop();
    timer =
        node.env
            .timers()
            .schedule(
                delayMs,
                () -> {
                  if (node.role.isFetching()) {
                    endFetchUnlessLinked(reason);
                    return;
                  }
                  if (node.copied.isUndecided()
                      && node.lineage.isWatched()
                      && uptimeMs() < WAIT_MANAGED_MS) {
                    // The Sentinels may be about to point this node at its successor.
                    await(WAIT_MANAGED_MS - uptimeMs());
                    return;
                  }
                  node.log().warning(reason + ": serving the data that this node loaded.");
                  node.copied.warnIfProvisional();
                  node.replicaRecord.forgetAbsent();
                  node.replicaRecord.update();
                  // A manager that arrives late may still know of replicas to wait for.
                  finish(expected < 0 && !isBehind() ? State.UNCHECKED : State.SERVING);
                });
  }

  /** Replicas cannot renew their claim while this node loads a large dataset. */
  private void endFetchUnlessLinked(String reason) {
    if (node.service.isCatchingUp()) {
      serveAfter(BEHIND_MS, reason);
    } else {
      node.log().warning(reason + ": serving the data that this node has.");
      node.fetch.end();
    }
  }

  void stop() {
    Timer.cancelIfSet(timer);
    timer = null;
  }

  private void finish(State next) {
    stop();
    state = next;
    dispute.close();
    ahead.clear();
    node.fetch.stop();
    if (!node.role.isReplica()) {
      node.copied.served();
    }
    node.sessions.pause().resume(ClientPause.Purpose.STALE);
    resumeClients();
  }

  /** A role change settles the question: the manager or the operator has decided. */
  void roleChanged() {
    if (state != State.LOADING && !node.role.isFetching()) {
      finish(State.DONE);
    }
  }

  /** Declares this primary's data to be the group's, whatever its replicas hold. */
  public void acceptLoss() {
    if (state == State.WAITING || state == State.BEHIND) {
      node.log().warning("By operator request, this node's data replace those of its replicas.");
      node.repair.finish();
      finish(State.RESTORED);
    }
  }

  /** True if the replica at {@code theirs} holds data that this primary lost and must keep them. */
  boolean protects(Position claim, Replica replica) {
    if (replica.isObserver() || overridesByRestore(claim)) {
      return false;
    }
    boolean plain =
        !filesWin
            && replica.listeningPort() != 0
            && !node.safeguards().electsPrimary()
            && RestartedPrimary.keepsWithoutManager(claim);
    Position theirs =
        plain ? claim.with(Position.PROTECTED, true).with(Position.CANDIDATE, true) : claim;
    String name = replica.name();
    // Replicas behind one proxy share a name, so names count only once clients are served.
    boolean isCleared = state != State.WAITING && !isBehind() && cleared.contains(name);
    if (state == State.DONE || isCleared || theirs.group().equals(drawnGroup)) {
      return false;
    }
    Verdict verdict =
        new RestartedPrimary(
                state,
                loaded,
                node.role.isFetching() ? "" : node.stream.id(),
                startedEmpty,
                node.data.isEmpty(),
                changes.getAsLong() != changesAtStart,
                uptimeMs(),
                node.lineage.isStrangerTo(theirs.group()))
            .judge(theirs);
    if (verdict == Verdict.NOTHING_TO_KEEP && cleared.size() < MAX_REPLICAS) {
      cleared.add(name);
    } else if (verdict == Verdict.OVERWRITE_WITH_BACKUP) {
      outrank(theirs);
    }
    if (verdict != Verdict.GIVE_WAY) {
      return verdict == Verdict.REFUSE;
    }
    if (!isBehind() || ahead.isEmpty()) {
      fallBehind(theirs, name);
    }
    if (ahead.size() < MAX_REPLICAS) {
      ahead.put(name, replica);
    }
    if (!node.repair.isPending()) {
      serveAfter(BEHIND_MS, "The replicas with newer data are gone");
    }
    // Redis serves no sync while its own link is down.
    if (plain && replica.position() != null && !node.lineage.isManaged()) {
      node.fetch.offer(replica, theirs);
    }
    return true;
  }

  /** A restore outranks what a replica held before it, also after a further restart. */
  private boolean overridesByRestore(Position theirs) {
    if (!theirs.has(Position.PROTECTED)
        || node.role.isReplica()
        || node.safeguards().electsPrimary()) {
      return false;
    }
    if (!isBehind()) {
      node.copied.identifyBy(theirs);
    }
    RestoreId own = node.lineage.restore();
    if (state == State.RESTORED && own.repeats(theirs.restore())) {
      node.log().warning("The group has restored this backup before, and keeps its newer data.");
      node.lineage.forgetRestore();
      startedEmpty = true;
      state = State.UNCHECKED;
      return false;
    }
    boolean overrides =
        !isBehind()
            && (node.copied.isHeld()
                ? node.copied.overridesReplica(theirs)
                : own.supersedes(theirs.restore(), node.env.clock().wallMs()));
    if (overrides) {
      outrank(theirs);
    }
    return overrides;
  }

  /** For INFO, where Sentinels that do not know them yet can discover them. */
  Collection<Replica> replicasAhead() {
    return ahead.values();
  }

  /** Replicas that still hold the replaced data must lose the next election. */
  private void outrank(Position theirs) {
    node.lineage.join(theirs.group());
    if (theirs.epoch() >= node.lineage.epoch()) {
      node.lineage.promoted(theirs.epoch() + 1);
      node.primary.disconnectAll("the epoch has changed");
    }
  }

  private void fallBehind(Position theirs, String name) {
    state = State.BEHIND;
    node.lineage.join(theirs.group());
    boolean foreign = loaded != null && node.lineage.isStrangerTo(loaded.group());
    if (startedEmpty || foreign || node.lineage.isStrangerTo(theirs.group())) {
      node.lineage.synced(false);
    }
    node.log()
        .warning(
            "This primary restarted with less data than its replica "
                + name
                + " (offset "
                + (loaded == null ? 0 : loaded.offset())
                + " against "
                + theirs.offset()
                + "). It serves no data until it has those, or a replica is promoted.");
    if (!startedEmpty && !node.settings.appendOnly.get()) {
      node.log().notice("If its RDB file is a backup, that is not restored." + CopiedFile.ADVICE);
    }
    pauseClients(WAIT_ALONE_MS);
    // If the offset moved on, the next restart could take these data for the newer ones.
    node.sessions.pause().pause(ClientPause.Purpose.STALE, ClientPause.Mode.WRITE, Long.MAX_VALUE);
    node.primary.disconnectAll("another replica has newer data");
  }

  /** A restart draws a new replication id. With nothing appended, the stored one still holds. */
  void restoreLoadedId() {
    boolean untouched =
        state != State.DONE
            && loaded != null
            && loaded.has(Position.EXACT)
            && loaded.offset() == node.stream.offset()
            && loaded.replicationId().equals(node.stream.secondId());
    if (untouched) {
      node.primary.disconnectAll("the replication id has changed");
      node.replica.resumeFrom(loaded.replicationId(), loaded.offset(), loaded.database());
    }
  }
}
