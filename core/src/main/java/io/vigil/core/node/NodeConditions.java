package io.vigil.core.node;

import io.vigil.core.cluster.Routing;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.Settings;
import io.vigil.core.eviction.Eviction;
import io.vigil.core.eviction.MemoryAdmission;
import io.vigil.core.eviction.SnapshotThrottle;
import io.vigil.core.execution.Conditions;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.replication.PrimarySide;
import io.vigil.core.replication.ReplicaSide;
import io.vigil.core.replication.WriteLease;
import io.vigil.core.script.ScriptSlots;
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

  private final Settings settings;
  private final Exclusive exclusive;
  private final LoadState loading;
  private Persistence persistence;
  private AppendOnlyFile appendOnlyFile;
  private PrimarySide primary;
  private ReplicaSide replica;
  private WriteLease lease;
  private Eviction eviction;
  private SnapshotThrottle throttle;
  private MemoryAdmission admission;
  private boolean lackedMemory;

  /** Null where this node is in no cluster. */
  private Routing routing;

  NodeConditions(Settings settings, Exclusive exclusive, LoadState loading) {
    this.settings = settings;
    this.exclusive = exclusive;
    this.loading = loading;
  }

  /** Binds the parts that are made later, since they need the command table. */
  void bind(Node node, MemoryAdmission memoryAdmission) {
    persistence = node.persistence;
    appendOnlyFile = node.aof;
    primary = node.primary();
    replica = node.replica();
    lease = node.replication.lease;
    eviction = node.eviction;
    throttle = node.throttle;
    admission = memoryAdmission;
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

  @Override
  public boolean isOccupied() {
    return exclusive.isActive();
  }

  @Override
  public String busyError() {
    return exclusive.busyError();
  }

  @Override
  public boolean isFull(Invocation in) {
    return admission.isFull(in);
  }

  @Override
  public Refusal reserveMemory(Invocation in, long flags) {
    return admission.check(in, flags);
  }

  @Override
  public boolean isSnapshotFull() {
    return throttle.isFull();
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
    return replica.isStale()
        && (!settings.replicaServeStaleData.get() || replica.member().repair().isPending());
  }
}
