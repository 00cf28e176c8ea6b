package io.vigil.core.eviction;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Numbers;
import io.vigil.core.cluster.local.ImportRoom;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Log;
import io.vigil.core.env.Timers;
import io.vigil.core.execution.EventStreams;
import io.vigil.core.execution.NodeEffects;
import io.vigil.core.group.MemoryLimits;
import io.vigil.core.keyspace.EvictionPolicy;
import io.vigil.core.keyspace.Evictor;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.observe.Observations;
import io.vigil.core.observe.SpanTime;
import io.vigil.core.observe.StepTimes;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.replication.backlog.BacklogSize;
import io.vigil.core.role.Replication;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.CommandClock;

/**
 * Keeps the memory in use below {@code maxmemory}, and the data below what the heap holds, by
 * letting keys go, in pieces.
 *
 * <pre>
 *   before a command   over the limit? -- no --> run it
 *                        | keys go until enough bytes are free, or the time of a piece is up, or none is left
 *                        |                          |                   |                      |
 *                        |                       run it         run it; the rest at      refuse it, if it
 *                        |                                      the next turns           may take memory
 * </pre>
 *
 * <p>A key that goes is deleted at once, but a big value gives its memory back bit by bit; that is
 * waited for, within the time of a piece, before another key goes.
 *
 * <p>Nothing goes while data are loaded, a long script runs or clients are paused, nor on a replica
 * that leaves this to its primary, nor while the open snapshot holds all it may: then no command is
 * refused either.
 */
public final class Eviction {
  private static final long IMPORT_WARNING_INTERVAL_MS = 60_000;

  private static final int KEYS_PER_LOOK = 16;
  private static final long RECLAIM_UNITS = 500;
  private static final long NANOS_PER_TENACITY = 50_000;
  private static final int LINEAR_TENACITY = 10;
  private static final int UNLIMITED_TENACITY = 100;
  private static final long MESSAGES_LEAVE_NANOS = 100_000_000;

  private final Settings settings;
  private final Keyspace keyspace;
  private final MemoryUse memory;
  private final Sessions sessions;
  private final LoadState loading;
  private final Replication replication;
  private final SnapshotThrottle throttle;
  private final NodeEffects effects;
  private final CommandClock clock;
  private final Timers timers;
  private final Log log;
  private final Observations observed;

  // What clients held but for messages about keys that went, the bytes of these, and when they
  // came.
  private long otherClientBytes;
  private long toldBytes;
  private long toldNanos;

  /** Those of the group's smallest nodes. Exceeding them evicts keys, but refuses no command. */
  private MemoryLimits peers = MemoryLimits.NONE;

  /** That of the running import into a shard, or null. */
  private Reservation reservation;

  /** The excess that an import has left. It goes with that import's keys, so it evicts no other. */
  private long toleratedBytes;

  /**
   * What evictions have added to event streams. It does not count against {@code maxmemory}, or the
   * entry of each small key that goes would make the next one go.
   */
  private long entryBytes;

  private long nextImportWarningMs = Long.MIN_VALUE;
  private Timers.Timer timer;
  private final SpanTime exceeded;

  private enum State {
    KEPT,
    /** The limit is exceeded, and more keys will go at the next turns. */
    RUNNING,
    /** The limit is exceeded, and no key may go. */
    FAILED
  }

  public Eviction(
      Services services,
      Observations observed,
      Keyspace keyspace,
      MemoryUse memory,
      LoadState loading,
      Replication replication,
      SnapshotThrottle throttle,
      NodeEffects effects) {
    this.observed = observed;
    this.settings = observed.settings;
    this.keyspace = keyspace;
    this.memory = memory;
    this.sessions = services.sessions();
    this.loading = loading;
    this.replication = replication;
    this.throttle = throttle;
    this.effects = effects;
    this.clock = services.clock();
    this.log = services.log();
    this.timers = services.env().timers();
    this.exceeded = new SpanTime(clock::monotonicNanos);
    observed.onReset(exceeded::reset);
  }

  /**
   * Lowers the limit for writes by what scripts, functions and users need. A replica or a load must
   * take all data, and keys that cannot be evicted keep the pages that they have.
   */
  public void leaveRoomForState() {
    MemoryAccount account = keyspace.memory();
    long keptBytes = isEnabled() ? 0 : account.committedBytes();
    boolean obeys = replication.role.isReplica() || loading.isActive();
    account.leaveRoom(sessions.budget().stateRoomBytes(), obeys ? Long.MAX_VALUE : keptBytes);
    account.leaveRoomForEvents(!obeys && settings.vigilEventStream.isSet());
  }

  /** Follows the size of the event streams, and warns of one that crowds out the other keys. */
  public void reviewEventStreams() {
    EventStreams streams = effects.streams();
    entryBytes = streams == null ? 0 : Math.min(entryBytes, streams.storedBytes());
    if (streams != null && memory.countedBytes() > effectiveLimitBytes() / 8 * 7) {
      streams.warnOfBacklog(effectiveLimitBytes() / 16);
    }
  }

  /**
   * Lets keys go before a command, where memory is short.
   *
   * @return true when it is short all the same, and no key may go
   */
  public boolean lacksMemory() {
    boolean fits =
        reservation == null
            ? settings.maxMemoryBytes.get() == 0 && softExcessBytes() <= 0
            : reservation.coversCommand();
    if (fits) {
      return false;
    }
    if (mayEvict()) {
      return run() == State.FAILED;
    }
    warnOfImportExcess();
    return false;
  }

  /** Unlike in Valkey, an import may exceed the limit, because released versions allow that. */
  private void warnOfImportExcess() {
    if (replication.service.isInImportMode()
        && !replication.role.isReplica()
        && clock.monotonicMs() >= nextImportWarningMs
        && Math.max(excessBytes(), softExcessBytes()) > 0) {
      nextImportWarningMs = clock.monotonicMs() + IMPORT_WARNING_INTERVAL_MS;
      log.warning(
          "The imported data exceed the effective maxmemory of "
              + Numbers.humanBytes(effectiveLimitBytes())
              + ". Raise it before the import ends, or "
              + (hasPolicy() ? "keys will be evicted." : "writes will be refused."));
    }
  }

  /**
   * True where keys may go to make room: the data are complete, this node decides on them, and the
   * stream may move.
   */
  private boolean mayEvict() {
    return decidesEviction()
        && !loading.isLoading()
        && !sessions.exclusive().isActive()
        && !sessions.pause().isActive()
        && !throttle.isFull();
  }

  /** False on a node that leaves eviction to its primary, or to the source of an import. */
  private boolean decidesEviction() {
    return !(replication.role.isReplica()
        ? settings.replicaIgnoreMaxmemory.get() || replication.service.mirrorsExactly()
        : replication.service.isInImportMode());
  }

  /** The limit has changed: keys go from the next turn on, where it is exceeded. */
  public void limitChanged() {
    long limit = settings.maxMemoryBytes.get();
    if (limit == 0) {
      exceeded.now(false);
    } else if (memory.countedBytes() > limit) {
      schedule();
    }
  }

  private void schedule() {
    if (timer == null) {
      timer = timers.schedule(0, this::goOn);
    }
  }

  private void goOn() {
    timer = null;
    if (mayEvict()) {
      clock.refresh();
      keyspace.setWallMs(clock.wallMs());
      run();
    }
  }

  private State run() {
    long excess = excessBytes();
    long most = Math.max(excess, softExcessBytes());
    toleratedBytes = Arithmetic.clamp(most, 0, toleratedBytes);
    State state = most <= toleratedBytes ? State.KEPT : free(most - toleratedBytes);
    // Without evictable keys the data may still fill their pages.
    state = excess <= toleratedBytes ? State.KEPT : state;
    exceeded.now(state != State.KEPT);
    return state;
  }

  /** The excess that refuses writes if no key may go. */
  private long excessBytes() {
    long reserved = reservedBytes();
    if (reserved > 0) {
      return reserved - roomBytes();
    }
    long limit = settings.maxMemoryBytes.get();
    return limit == 0 ? 0 : countedBytes() - limit;
  }

  /** Without the buffer of an import's link, which holds each value only until it is stored. */
  private long countedBytes() {
    long linkBytes = reservation == null ? 0 : sessions.memory().bytes(reservation.link);
    return memory.countedBytes() - messageBytes() - linkBytes - entryBytes;
  }

  // ---- imports into a shard

  public ImportRoom roomFor(Session link, long bytes, boolean drains) {
    return new Reservation(this, memory, link, bytes, drains);
  }

  void reserve(Reservation room) {
    reservation = room;
  }

  void release(Reservation room) {
    if (reservation == room) {
      reservation = null;
      toleratedBytes = room.mayEvict() ? 0 : Math.max(0, -roomBytes());
    }
  }

  private long reservedBytes() {
    return reservation == null ? 0 : reservation.unusedBytes();
  }

  /** True if a client's write of this size would take room that an import has reserved. */
  boolean isReserved(long bytes) {
    long reserved = reservedBytes();
    return reserved > 0 && bytes > roomBytes() - reserved;
  }

  /** False while an import that must not evict may be what fills the buffers. */
  boolean evictsForBuffers() {
    return reservation == null || reservation.mayEvict();
  }

  boolean evictsAnyKey() {
    return hasPolicy() && !keyspace.settings().evictionPolicy.onlyWithDeadline();
  }

  /** The lowest {@code maxmemory} that applies here. */
  private long maxMemoryBytes() {
    long own = settings.maxMemoryBytes.get();
    long lowest = hasPolicy() ? peers.maxMemoryBytes() : MemoryLimits.UNLIMITED;
    return own == 0 ? lowest : Math.min(own, lowest);
  }

  long importLimitBytes() {
    return Math.min(maxMemoryBytes(), heapLimitBytes());
  }

  /** What can be added before any key is evicted or any write refused, reserved or not. */
  long roomBytes() {
    return Math.min(
        maxMemoryBytes() - countedBytes(), heapLimitBytes() - memory.countedDataBytes());
  }

  /** By how much the backlog can still grow, if it counts against a limit. */
  long backlogRoomBytes() {
    return maxMemoryBytes() == MemoryLimits.UNLIMITED
        ? 0
        : Math.max(0, BacklogSize.countedBytes(settings) - memory.streamBytes());
  }

  // ---- limits

  private boolean hasPolicy() {
    return keyspace.settings().evictionPolicy != EvictionPolicy.NOEVICTION;
  }

  /** The excess over the limits that make keys go, but never refuse a command. */
  private long softExcessBytes() {
    if (!hasPolicy()) {
      return 0;
    }
    long excess = memory.countedDataBytes() - heapLimitBytes();
    return peers.maxMemoryBytes() == MemoryLimits.UNLIMITED
        ? excess
        : Math.max(excess, countedBytes() - peers.maxMemoryBytes());
  }

  void peerLimits(MemoryLimits limits) {
    peers = limits;
    if (!limits.equals(MemoryLimits.NONE) && softExcessBytes() > 0 && isEnabled()) {
      schedule();
    }
  }

  private long writeLimitBytes() {
    return keyspace.memory().writeLimitBytes() - keyspace.memory().graceBytes();
  }

  /** The data limit less a margin for partly filled slabs. */
  private long heapLimitBytes() {
    long limit = Math.min(writeLimitBytes(), peers.dataBytes());
    return limit - MemoryAccount.marginBytes(limit);
  }

  /** The size at which keys are evicted or, without a policy, writes are refused. */
  public long effectiveLimitBytes() {
    long heap =
        hasPolicy() ? Math.min(heapLimitBytes(), peers.maxMemoryBytes()) : writeLimitBytes();
    long configured = settings.maxMemoryBytes.get();
    return configured == 0 ? heap : Math.min(configured, heap);
  }

  /** Logs the effective limit; as a warning if it is below {@code maxmemory}. */
  public void logLimit() {
    long limit = effectiveLimitBytes();
    String text =
        "Effective maxmemory is "
            + Numbers.humanBytes(limit)
            + " ("
            + settings.maxMemoryPolicy.get()
            + ").";
    if (settings.maxMemoryBytes.get() > limit) {
      log.warning(
          text
              + " The heap cannot hold the configured "
              + Numbers.humanBytes(settings.maxMemoryBytes.get())
              + ".");
    } else {
      log.notice(text);
    }
  }

  /** True if this node has keys that it may evict, now or after a pause. */
  public boolean isEnabled() {
    return keyspace.evictor().hasCandidates() && decidesEviction();
  }

  /** As {@link #isEnabled}, or an event stream has entries that nobody needs. */
  public boolean canFree() {
    return isEnabled() || (hasSpareEntries() && decidesEviction());
  }

  private boolean hasSpareEntries() {
    return effects.streams() != null && effects.streams().streamWithSpare() != null;
  }

  /** Evicts up to {@code bytes} within one time slice; false if nothing more can be evicted. */
  boolean evict(long bytes) {
    return bytes > 0 && mayEvict() && free(bytes) != State.FAILED;
  }

  private State free(long excess) {
    if (settings.maxMemoryPolicy.is("noeviction") && !hasSpareEntries()) {
      return State.FAILED;
    }
    long startNanos = clock.monotonicNanos();
    effects.alone(true);
    effects.lazyEviction(settings.lazyfreeLazyEviction.get());
    long otherBytes = memory.clientBytes() - messageBytes();
    State state = freeUntil(memory.countedDataBytes() - entryBytes - excess, startNanos);
    effects.alone(false);
    long endNanos = clock.monotonicNanos();
    told(otherBytes, endNanos);
    long nanos = endNanos - startNanos;
    observed.steps.add(StepTimes.Kind.EVICT, nanos);
    addLatency("eviction-cycle", nanos);
    return state;
  }

  /** What clients hold beyond {@code otherBytes} are messages about keys that went. */
  private void told(long otherBytes, long nowNanos) {
    otherClientBytes = otherBytes;
    toldBytes = Math.max(0, memory.clientBytes() - otherBytes);
    toldNanos = nowNanos;
  }

  /**
   * Bytes of these messages that clients still hold. They count only once they had the time to
   * leave: keys that go for their sake would make as many again.
   */
  private long messageBytes() {
    boolean recent = toldBytes > 0 && clock.monotonicNanos() - toldNanos < MESSAGES_LEAVE_NANOS;
    return recent ? Arithmetic.clamp(memory.clientBytes() - otherClientBytes, 0, toldBytes) : 0;
  }

  /**
   * Only what the data take is looked at on the way: what replicas and clients are told of each key
   * that goes must not make more keys go.
   */
  private State freeUntil(long dataBytes, long startNanos) {
    long mostNanos = pieceNanos(settings.maxMemoryEvictionTenacity.getInt());
    int evicted = 0;
    boolean trims = effects.streams() != null;
    while (memory.countedDataBytes() - entryBytes > dataBytes) {
      boolean look = keyspace.isReclaiming();
      if (look) {
        keyspace.reclaimStep(RECLAIM_UNITS);
      } else if (trims) {
        trims = effects.removeSpareEntries();
        look = trims;
        entryBytes = trims ? Math.min(entryBytes, effects.streams().storedBytes()) : entryBytes;
      } else {
        Evictor.Outcome outcome = evictOne();
        writeEntries();
        if (outcome == Evictor.Outcome.NOTHING_LEFT) {
          return State.FAILED;
        }
        evicted++;
        look = evicted % KEYS_PER_LOOK == 0;
      }
      if (look && clock.monotonicNanos() - startNanos > mostNanos) {
        schedule();
        break;
      }
    }
    return timer == null ? State.KEPT : State.RUNNING;
  }

  private void writeEntries() {
    if (effects.streams() != null) {
      long before = memory.countedDataBytes();
      effects.completeRemovals();
      entryBytes = Math.max(0, entryBytes + memory.countedDataBytes() - before);
    }
  }

  private Evictor.Outcome evictOne() {
    if (settings.latencyMonitorThresholdMs.get() == 0) {
      return keyspace.evictor().evictOne();
    }
    long startNanos = clock.monotonicNanos();
    Evictor.Outcome outcome = keyspace.evictor().evictOne();
    addLatency("eviction-del", clock.monotonicNanos() - startNanos);
    return outcome;
  }

  private void addLatency(String event, long nanos) {
    long thresholdMs = settings.latencyMonitorThresholdMs.get();
    observed.latency.add(event, nanos / 1_000_000, thresholdMs, clock.wallMs() / 1000);
  }

  /**
   * For how long keys may go in one piece: up to half a millisecond in even steps, then 15 % more
   * with every step, up to about two minutes; without limit at the last one.
   */
  public static long pieceNanos(int tenacity) {
    if (tenacity <= LINEAR_TENACITY) {
      return NANOS_PER_TENACITY * tenacity;
    }
    if (tenacity >= UNLIMITED_TENACITY) {
      return Long.MAX_VALUE;
    }
    double growth = StrictMath.pow(1.15, tenacity - LINEAR_TENACITY);
    return (long) (NANOS_PER_TENACITY * LINEAR_TENACITY * growth);
  }

  /** For how long the limit has been exceeded. */
  public SpanTime exceededTime() {
    return exceeded;
  }
}
