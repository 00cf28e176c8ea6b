package io.vigil.core.role;

import io.vigil.core.base.ByteString;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.replication.replica.ReplicaSide.LinkState;
import io.vigil.core.session.ClientPause;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Obstacle;
import io.vigil.core.spec.Refusal;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The one verdict on whether this node serves reads and writes, and why not. It is computed when
 * asked, because leases and replica lag change with time alone.
 */
public final class ServiceState implements Obstacle.Source {
  /** Tells the id of a restore from that of an import. */
  public static final String RESTORE_ID_PREFIX = "restore-";

  private static final ByteString RESTORE_NAME =
      ByteString.of(Session.IMPORT_NAME + RESTORE_ID_PREFIX);
  private static final Refusal RESTORING =
      Refusal.error(
          "LOADING vigil backup restore has not finished. If it was interrupted, run it again");
  private static final Refusal IMPORTING =
      Refusal.error("LOADING vigil import is copying the dataset, and has not cut over yet");
  private static final Refusal IMPORT_REPLACED =
      Refusal.error("ERR This import has ended, or another has taken over");

  private final Replication node;
  private BooleanSupplier clusterIsUp = () -> true;
  private BooleanSupplier clusterServesReads = () -> true;
  private BooleanSupplier inClusterMinority = () -> false;
  private BooleanSupplier shuttingDown = () -> false;
  private Supplier<String> groupProblem = () -> null;
  private Supplier<String> sickness = () -> null;
  private Runnable onImportChange = () -> {};

  /** The name of the only connection that may use the data; null outside {@code vigil import}. */
  private ByteString importer;

  // Of the current link: where the primary's log ended at the handshake, and the last ACK.
  long offeredOffset;
  long acknowledgedOffset;

  ServiceState(Replication node) {
    this.node = node;
  }

  public void bindCluster(
      BooleanSupplier isUp, BooleanSupplier servesReads, BooleanSupplier inMinority) {
    inClusterMinority = inMinority;
    clusterServesReads = servesReads;
    clusterIsUp = isUp;
  }

  /** For a node that should get no new clients once it has been asked to end. */
  public void bindShutdown(BooleanSupplier isUnderWay) {
    shuttingDown = isUnderWay;
  }

  public boolean isShuttingDown() {
    return shuttingDown.getAsBoolean();
  }

  /** For a group that may be no member of its deployment; supplies why it is none, or null. */
  public void bindMembership(Supplier<String> problem) {
    groupProblem = problem;
  }

  /** For a replica of a group; supplies why its health makes it unready, or null. */
  public void bindSickness(Supplier<String> problem) {
    sickness = problem;
  }

  // ---- the verdict

  /** Why a read would be refused now, or null. */
  public Obstacle forReads() {
    Obstacle first = forWrites();
    if (first == Obstacle.NO_LEASE || (first != null && first.compareTo(Obstacle.STALE) <= 0)) {
      return first;
    }
    if (awaitsFirstSync()) {
      return Obstacle.LOADING;
    }
    if (importer != null) {
      return Obstacle.IMPORTING;
    }
    return clusterServesReads.getAsBoolean() ? null : Obstacle.CLUSTER_DOWN;
  }

  /** Why a write would be refused now, or null. */
  public Obstacle forWrites() {
    for (Obstacle each : Obstacle.values()) {
      if (applies(each)) {
        return each;
      }
    }
    return null;
  }

  /** Why a write would be refused now, in words; null if it would not. */
  public String writeProblem() {
    Obstacle obstacle = forWrites();
    return obstacle == null ? groupProblem.get() : explain(obstacle);
  }

  /**
   * Why this node is not ready; null if it is. A primary that lacks replicas or a working cluster
   * counts as ready, because an orchestrator might otherwise never start the nodes it waits for.
   */
  public String problem() {
    if (shuttingDown.getAsBoolean()) {
      return "it is shutting down";
    }
    String own = nodeProblem();
    own = own == null && node.role.isReplica() ? sickness.get() : own;
    return own == null ? groupProblem.get() : own;
  }

  /** Why this node is not ready within its group; null if it is. */
  public String nodeProblem() {
    Obstacle obstacle = forWrites();
    boolean ownData = obstacle == Obstacle.LOADING || obstacle == Obstacle.BEHIND_REPLICA;
    if (node.role.isReplica() && !ownData) {
      return linkProblem();
    }
    return obstacle == null || obstacle.compareTo(Obstacle.NO_LEASE) > 0 ? null : explain(obstacle);
  }

  private String explain(Obstacle obstacle) {
    return switch (obstacle) {
      case NO_QUORUM -> node.consensus().problem();
      case STALE -> linkProblem();
      case NO_LEASE -> node.inSync.isCutOff ? node.inSync.problem() : obstacle.explanation;
      case IMPORTING -> isRestoring() ? "a restore has not finished" : obstacle.explanation;
      default -> obstacle.explanation;
    };
  }

  private String linkProblem() {
    if (awaitsHandOverAsWitness()) {
      return "it is a witness, and takes part once " + node.role.primary() + " has handed over";
    }
    if (!node.replica.syncError().isEmpty()) {
      return "out of sync with its primary: " + node.replica.syncError();
    }
    if (node.replica.isStale()) {
      return "no link to its primary, " + node.role.primary();
    }
    return node.consensus().isAmnesic()
        ? "it has yet to catch up after its restart"
        : voteProblem();
  }

  /** Until this replica counts in its group's majority, no other node can be spared. */
  private String voteProblem() {
    Consensus consensus = node.consensus();
    if (!node.entry.hasGroup()
        || node.entry.followsOutsider()
        || consensus.view().isRemoved(consensus.id())) {
      return null;
    }
    if (!consensus.handshakes().isVoting() || acknowledgedOffset < offeredOffset) {
      return "it has yet to catch up with its primary";
    }
    if (consensus.handshakes().missesPrimary()) {
      return "its primary does not reply";
    }
    boolean standsBy =
        consensus.view().isStandby(consensus.id())
            && !consensus.view().sites().wants(consensus.id());
    return consensus.isVoter() || standsBy ? null : "it has no vote yet";
  }

  /** True while this node loads its files, or receives data from another. */
  public boolean isCatchingUp() {
    return isLoading() || node.replica.isConnected() || node.replica.state() == LinkState.TRANSFER;
  }

  /** True for the one primary that the Sentinels' leases or the voters allow to write. */
  public boolean isAuthorized() {
    return !node.role.isReplica() && !applies(Obstacle.NO_LEASE) && !lacksQuorum();
  }

  /** True for a primary that a majority may have replaced without its knowledge. */
  public boolean hasLostMajority() {
    return !node.role.isReplica()
        && (!isAuthorized() || node.stall.isReplaced() || inClusterMinority.getAsBoolean());
  }

  /** True while a primary waits for other nodes, as it does for a moment after its promotion. */
  boolean awaitsPeers() {
    return !isAuthorized() || applies(Obstacle.TOO_FEW_REPLICAS);
  }

  // ---- the obstacles

  @Override
  public boolean applies(Obstacle obstacle) {
    return switch (obstacle) {
      case LOADING -> isLoading();
      case BEHIND_REPLICA -> isBehindReplica();
      case NO_QUORUM -> lacksQuorum();
      case STALE -> isStale();
      // A local write would become part of the data if a voter were elected.
      case READ_ONLY ->
          node.role.isReplica() && (node.settings.replicaReadOnly.get() || mirrorsExactly());
      case NO_LEASE -> lacksLease();
      case UNCONFIRMED -> node.stall.isChecking();
      case TOO_FEW_REPLICAS -> !node.primary.hasEnoughReplicas();
      case CLUSTER_DOWN -> !clusterIsUp.getAsBoolean();
      case DISK_ERROR -> node.persistence.refusesWrites() || node.aof.failure() != null;
      case BUSY -> node.sessions.exclusive().busyError() != null;
      case PAUSED -> isPaused();
      case IMPORTING -> importer != null;
    };
  }

  @Override
  public String error(Obstacle obstacle) {
    if (obstacle == Obstacle.NO_LEASE && node.inSync.isCutOff) {
      String code = node.lineage.isClustered() ? "CLUSTERDOWN" : "READONLY";
      return code
          + " This master serves no data: "
          + explain(obstacle)
          + ". "
          + node.inSync.remedy()
          + ".";
    }
    return obstacle == Obstacle.DISK_ERROR && !node.persistence.refusesWrites()
        ? "MISCONF Errors writing to the AOF file: " + node.aof.failure()
        : obstacle.error;
  }

  /** This primary may have been replaced, so it serves neither writes nor reads. */
  public boolean lacksLease() {
    return (node.inSync.isCutOff || !node.lease.isHeld()) && !node.role.isReplica();
  }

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
        && (!node.settings.replicaServeStaleData.get()
            || node.repair.isPending()
            || awaitsHandOverAsWitness()
            // A group's node forwards the reads instead.
            || (node.replica.holdsPartialWrite()
                && (!node.entry.hasGroup() || node.entry.followsOutsider()))
            || node.copied.isWithheld());
  }

  /**
   * This replica is empty only because it has never synchronized. Redis documents an empty reply
   * for {@code replica-serve-stale-data yes}, so that line keeps it.
   */
  public boolean awaitsFirstSync() {
    return node.role.isReplica()
        && !node.lineage.isSynced()
        && !node.settings.replicaServeStaleData.isAssigned()
        && node.replica.isStale()
        && node.data.isEmpty();
  }

  /** A primary outside the group would send a witness its data, so there is no link. */
  private boolean awaitsHandOverAsWitness() {
    return node.settings.vigilGroupWitness.mayBeThisNode() && node.entry.followsOutsider();
  }

  /** This replica is stale only because its first sync has yet to replace a copied file. */
  public boolean replacesCopiedFile() {
    return node.copied.awaitsReplacement() && node.settings.replicaServeStaleData.get();
  }

  /** The brief pauses of a role change or a slot migration do not count. */
  private boolean isPaused() {
    ClientPause pause = node.sessions.pause();
    return pause.isActive(ClientPause.Purpose.CLIENT_COMMAND)
        || pause.isActive(ClientPause.Purpose.RESTART);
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

  // ---- imports

  public void onImportChange(Runnable listener) {
    onImportChange = listener;
  }

  /** Closes the data to all but the import's connection of that name; null opens them. */
  public void reserveFor(ByteString clientName) {
    if (!Objects.equals(importer, clientName)) {
      boolean wasRestoring = isRestoring();
      importer = clientName;
      if (isRestoring()) {
        node.primary.restoreBegan();
        node.env
            .log()
            .warning(
                "The data are closed to clients until vigil backup restore has finished. If it was"
                    + " interrupted, run it again.");
      } else if (wasRestoring && importer == null) {
        node.env.log().notice("The data are open to clients again.");
      }
      onImportChange.run();
    }
  }

  boolean isRestoring() {
    return importer != null && importer.startsWith(RESTORE_NAME);
  }

  /** True while another server decides what expires and is evicted. */
  public boolean isInImportMode() {
    return importer != null || node.settings.importMode.get();
  }

  /** Why an import keeps this client from the data, or null. */
  public Refusal importRefusal(Session session) {
    if (session.isImportRun()) {
      return session.name().equals(importer) ? null : IMPORT_REPLACED;
    }
    return importer == null ? null : isRestoring() ? RESTORING : IMPORTING;
  }
}
