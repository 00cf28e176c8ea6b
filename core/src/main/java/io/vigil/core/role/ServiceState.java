package io.vigil.core.role;

import io.vigil.core.session.ClientPause;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Refusal;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The one verdict on whether this node serves reads and writes, and why not. It is computed when
 * asked, because leases and replica lag change with time alone.
 *
 * <p>The command guards test the obstacles one by one, between their other checks, since clients
 * notice which error wins. Everyone else asks for the first that applies.
 */
public final class ServiceState {
  private static final String RDB_ERROR =
      "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to"
          + " disk. Commands that may modify the data set are disabled, because this instance is"
          + " configured to report errors during writes if RDB snapshotting fails"
          + " (stop-writes-on-bgsave-error option). Please check the Redis logs for details about"
          + " the RDB error.";

  /** Why commands are refused. Those up to {@link #STALE} stop reads too. */
  public enum Obstacle {
    LOADING(ServiceState::isLoading),
    BEHIND_REPLICA(ServiceState::isBehindReplica),
    NO_QUORUM(ServiceState::lacksQuorum),
    STALE(ServiceState::isStale),
    READ_ONLY(ServiceState::isReadOnly),
    NO_LEASE(ServiceState::lacksLease),
    /** Writes wait rather than fail. */
    UNCONFIRMED(service -> service.node.stall.isChecking()),
    TOO_FEW_REPLICAS(ServiceState::lacksReplicas),
    CLUSTER_DOWN(service -> !service.clusterIsUp.getAsBoolean()),
    DISK_ERROR(service -> service.diskError() != null),
    BUSY(service -> service.node.sessions.exclusive().busyError() != null),
    PAUSED(ServiceState::isPaused);

    private final Predicate<ServiceState> applies;

    Obstacle(Predicate<ServiceState> applies) {
      this.applies = applies;
    }

    /** For INFO. */
    static String wireName(Obstacle obstacle) {
      return obstacle == null ? "ok" : obstacle.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private final Replication node;
  private BooleanSupplier clusterIsUp = () -> true;
  private BooleanSupplier clusterServesReads = () -> true;
  private BooleanSupplier inClusterMinority = () -> false;

  ServiceState(Replication node) {
    this.node = node;
  }

  public void bindCluster(
      BooleanSupplier isUp, BooleanSupplier servesReads, BooleanSupplier inMinority) {
    inClusterMinority = inMinority;
    clusterServesReads = servesReads;
    clusterIsUp = isUp;
  }

  // ---- the verdict

  /** Why a read would be refused now, or null. */
  public Obstacle forReads() {
    Obstacle first = forWrites();
    if (first != null && first.compareTo(Obstacle.STALE) <= 0) {
      return first;
    }
    return clusterServesReads.getAsBoolean() ? null : Obstacle.CLUSTER_DOWN;
  }

  /** Why a write would be refused now, or null. */
  public Obstacle forWrites() {
    for (Obstacle each : Obstacle.values()) {
      if (each.applies.test(this)) {
        return each;
      }
    }
    return null;
  }

  /** Why a write would be refused now, in words; null if it would not. */
  public String writeProblem() {
    Obstacle obstacle = forWrites();
    return obstacle == null ? null : explain(obstacle);
  }

  /**
   * Why this node is not ready; null if it is. A primary that lacks replicas or a working cluster
   * counts as ready, because an orchestrator might otherwise never start the nodes it waits for.
   */
  public String problem() {
    Obstacle obstacle = forWrites();
    boolean ownData = obstacle == Obstacle.LOADING || obstacle == Obstacle.BEHIND_REPLICA;
    if (node.role.isReplica() && !ownData) {
      return linkProblem();
    }
    return obstacle == null || obstacle.compareTo(Obstacle.NO_LEASE) > 0 ? null : explain(obstacle);
  }

  private String explain(Obstacle obstacle) {
    return switch (obstacle) {
      case LOADING -> "loading the dataset";
      case BEHIND_REPLICA -> "it restarted with less data than a replica holds";
      case NO_QUORUM -> node.consensus().problem();
      case STALE -> linkProblem();
      case READ_ONLY -> "it is a read-only replica";
      case NO_LEASE -> "no write lease from enough Sentinels";
      case UNCONFIRMED -> "it was stalled and waits for its Sentinels to confirm it";
      case TOO_FEW_REPLICAS -> "too few replicas are connected";
      case CLUSTER_DOWN -> "the cluster is down";
      case BUSY -> "a script has run for longer than busy-reply-threshold";
      case PAUSED -> "clients are paused";
      case DISK_ERROR -> "it cannot persist writes";
    };
  }

  private String linkProblem() {
    if (!node.replica.syncError().isEmpty()) {
      return "out of sync with its primary: " + node.replica.syncError();
    }
    return node.replica.isConnected() ? null : "no link to its primary, " + node.role.primary();
  }

  /** True for the one primary that the Sentinels' leases or the voters allow to write. */
  public boolean isAuthorized() {
    return !node.role.isReplica() && !lacksLease() && !lacksQuorum();
  }

  /** True for a primary that a majority may have replaced without its knowledge. */
  public boolean hasLostMajority() {
    return !node.role.isReplica()
        && (!isAuthorized() || node.stall.isReplaced() || inClusterMinority.getAsBoolean());
  }

  /** True while a primary waits for other nodes, as it does for a moment after its promotion. */
  boolean awaitsPeers() {
    return !isAuthorized() || lacksReplicas();
  }

  // ---- the obstacles

  public boolean isLoading() {
    return node.loading.isLoading();
  }

  /** This primary restarted with less data than one of its replicas holds. */
  public boolean isBehindReplica() {
    return node.restart.isBehind();
  }

  /** Strong mode does not let this node serve data. */
  public boolean lacksQuorum() {
    return node.consensus().refusesClients();
  }

  /** What a client gets while this node {@link #lacksQuorum}. */
  public Refusal quorumRefusal(Session session) {
    return node.consensus().refusal(session);
  }

  /** This replica has lost its primary, and must not serve what it has. */
  public boolean isStale() {
    return node.replica.isStale()
        && (!node.settings.replicaServeStaleData.get() || node.repair.isPending());
  }

  /** A local write would become part of the data if a voter were elected. */
  public boolean isReadOnly() {
    return node.role.isReplica() && (node.settings.replicaReadOnly.get() || mirrorsExactly());
  }

  public boolean lacksLease() {
    return !node.role.isReplica() && !node.lease.isHeld();
  }

  public boolean lacksReplicas() {
    return !node.primary.hasEnoughReplicas();
  }

  /** The brief pauses of a role change or a slot migration do not count. */
  private boolean isPaused() {
    ClientPause pause = node.sessions.pause();
    return pause.isActive(ClientPause.Purpose.CLIENT_COMMAND)
        || pause.isActive(ClientPause.Purpose.RESTART);
  }

  /** The error for writes while the disk fails, or null. */
  public String diskError() {
    if (node.persistence.refusesWrites()) {
      return RDB_ERROR;
    }
    String reason = node.aof.failure();
    return reason == null ? null : "MISCONF Errors writing to the AOF file: " + reason;
  }

  // ---- how it serves

  /** True if a replica may change nothing on its own, not even to evict. */
  public boolean mirrorsExactly() {
    return node.consensus().isMember();
  }

  /** True if reads too must wait while the role changes hands. */
  public boolean pausesReadsInHandOver() {
    return node.consensus().takesPart();
  }
}
