package io.vigil.core.node;

import io.vigil.core.cluster.Routing;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.replication.PrimarySide;
import io.vigil.core.replication.ReplicaSide;
import io.vigil.core.replication.WriteLease;
import io.vigil.core.script.ScriptSlots;
import io.vigil.core.session.ClientPause;
import io.vigil.core.session.Exclusive;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Refusal;

/** What the guards ask, answered by the parts of a server. */
final class NodeConditions implements Conditions {
  private static final String DISK_ERROR =
      "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to"
          + " disk. Commands that may modify the data set are disabled, because this instance is"
          + " configured to report errors during writes if RDB snapshotting fails"
          + " (stop-writes-on-bgsave-error option). Please check the Redis logs for details about"
          + " the RDB error.";

  private static final String TOO_FEW_REPLICAS = "NOREPLICAS Not enough good replicas to write.";

  /** Clients take the first word for a sign to ask the Sentinels where the primary is now. */
  private static final String NOT_LENT =
      "READONLY You can't write against this master: it holds leases from fewer"
          + " Sentinels than 'vigil-min-sentinels-to-write'.";

  /** A snapshot may always hold so much, or that share of the limit of all data if it is less. */
  private static final long LEAST_SNAPSHOT_BYTES = 64 * 1024 * 1024;

  private static final int LEAST_SNAPSHOT_SHARE = 20;

  /** That share of the limit is left free by a snapshot that replicas are sent. */
  private static final int SPARED_SHARE = 16;

  private final Settings settings;
  private final Exclusive exclusive;
  private final Keyspace keyspace;
  private final LoadState loading;
  private Persistence persistence;
  private AppendOnlyFile appendOnlyFile;
  private PrimarySide primary;
  private ReplicaSide replica;
  private WriteLease lease;
  private ClientPause pause;
  private Eviction eviction;
  private MemoryUse memory;
  private MemoryAdmission admission;
  private boolean lackedMemory;

  /** Null where this node is in no cluster. */
  private Routing routing;

  NodeConditions(Settings settings, Exclusive exclusive, Keyspace keyspace, LoadState loading) {
    this.settings = settings;
    this.exclusive = exclusive;
    this.keyspace = keyspace;
    this.loading = loading;
  }

  /** Binds the parts that are made later, since they need the command table. */
  void bind(
      Persistence saving,
      AppendOnlyFile file,
      PrimarySide primarySide,
      ReplicaSide replicaSide,
      WriteLease writeLease,
      ClientPause clientPause,
      MemoryUse memoryUse,
      Eviction letsKeysGo) {
    memory = memoryUse;
    persistence = saving;
    appendOnlyFile = file;
    pause = clientPause;
    eviction = letsKeysGo;
    primary = primarySide;
    replica = replicaSide;
    lease = writeLease;
  }

  /** This node is one of a cluster. */
  void routing(Routing value) {
    routing = value;
  }

  @Override
  public Refusal misplacement(Invocation in, long flags) {
    return routing == null ? null : routing.judge(in, flags);
  }

  @Override
  public ScriptSlots slotsOf(Invocation in, boolean anySlots) {
    boolean free = routing == null || in.origin().mustObey();
    return free ? ScriptSlots.ANY : routing.slotsOf(in, anySlots);
  }

  @Override
  public boolean isLoading() {
    return loading.isLoading();
  }

  @Override
  public boolean hasJustBegunToLoad() {
    return loading.isYoung();
  }

  @Override
  public boolean isLoadingBeside() {
    return loading.isAsync();
  }

  @Override
  public boolean lacksMemory() {
    lackedMemory = eviction.lacksMemory();
    return lackedMemory;
  }

  @Override
  public boolean isOutOfMemory() {
    return !eviction.isEnabled() && eviction.lacksMemory();
  }

  @Override
  public boolean lackedMemory() {
    return lackedMemory;
  }

  /**
   * True where keys may go to make room: the data are complete, this node decides on them, and the
   * stream may move.
   */
  boolean mayEvict() {
    return decidesEviction()
        && !isLoading()
        && !isOccupied()
        && !pause.isActive()
        && !isSnapshotFull();
  }

  /** False on a node that leaves eviction to its primary, or to the source of an import. */
  boolean decidesEviction() {
    return !(replica.isReplica()
        ? settings.replicaIgnoreMaxmemory.get() || isStrongMember()
        : settings.importMode.get());
  }

  @Override
  public boolean isOccupied() {
    return exclusive.isActive();
  }

  @Override
  public String busyError() {
    return exclusive.busyError();
  }

  void admission(MemoryAdmission value) {
    admission = value;
  }

  @Override
  public boolean isFull(Invocation in) {
    return admission.isFull(in);
  }

  @Override
  public Refusal reserveMemory(Invocation in, long flags) {
    return admission.check(in, flags);
  }

  private boolean isCrowded(long bytes) {
    return !keyspace.canTake(
        keyspace.database(0), MemoryAdmission.EXTRA_DATA_BYTES + bytes + memory.crowdingBytes());
  }

  /**
   * Replicas take a snapshot as fast as they can, which may be slow, or never: writers must not
   * wait for them, so one that is streamed may hold what memory there is.
   */
  @Override
  public boolean isSnapshotFull() {
    return keyspace.hasSnapshot()
        && keyspace.snapshotHeldBytes() > snapshotLimitBytes()
        && (!persistence.isRunning(Persistence.Purpose.STREAM)
            || isCrowded(keyspace.memory().limitBytes() / SPARED_SHARE));
  }

  /** Most bytes that an open snapshot may hold back from being freed. */
  long snapshotLimitBytes() {
    int percent = settings.vigilSnapshotMemoryPercent.getInt();
    if (percent == 0) {
      return Long.MAX_VALUE;
    }
    long limit = keyspace.memory().limitBytes();
    long least = Math.min(LEAST_SNAPSHOT_BYTES, limit / LEAST_SNAPSHOT_SHARE);
    return Math.max(least, keyspace.memory().usedBytes() / 100 * percent);
  }

  @Override
  public String diskError() {
    if (persistence.refusesWrites()) {
      return DISK_ERROR;
    }
    String reason = appendOnlyFile.failure();
    return reason == null ? null : "MISCONF Errors writing to the AOF file: " + reason;
  }

  @Override
  public String peerError() {
    if (!primary.hasEnoughReplicas()) {
      return TOO_FEW_REPLICAS;
    }
    return replica.isReplica() || lease.isHeld() ? null : NOT_LENT;
  }

  @Override
  public boolean isReadOnlyReplica() {
    // A local write would become part of the data if this voter were elected.
    return replica.isReplica() && (settings.replicaReadOnly.get() || isStrongMember());
  }

  @Override
  public boolean isInStrongMode() {
    return replica.consensus().takesPart();
  }

  private boolean isStrongMember() {
    return replica.consensus().isMember();
  }

  @Override
  public boolean awaitsQuorum() {
    return replica.consensus().refusesClients();
  }

  @Override
  public Refusal quorumRefusal(Session session) {
    return replica.consensus().refusal(session);
  }

  @Override
  public boolean isBehindReplica() {
    return replica.member().restart().isBehind();
  }

  @Override
  public String primaryAddress() {
    return replica.isReplica() ? replica.host() + ":" + replica.port() : null;
  }

  @Override
  public boolean isStale() {
    return replica.isStale() && !settings.replicaServeStaleData.get();
  }
}
