package io.vigil.core.node;

import io.vigil.core.cluster.Cluster;
import io.vigil.core.cluster.ClusterStatus;
import io.vigil.core.cluster.commands.ClusterCommands;
import io.vigil.core.command.data.server.DebugCommands;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.Settings;
import io.vigil.core.consensus.Objection;
import io.vigil.core.link.Backoff;
import io.vigil.core.observe.DeploymentStatus;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.role.ConsensusLog;
import io.vigil.core.role.Fitness;
import java.util.BitSet;
import java.util.function.Supplier;

/** A node of a cluster. */
final class ClusterMode extends NodeMode {
  private final Backoff offers = new Backoff();
  Cluster cluster;

  ClusterMode(Node node) {
    super(node);
  }

  @Override
  void create(DataSet data, String secret) {
    cluster = new ClusterServer(node).cluster();
  }

  @Override
  void bind(ConsensusLog log) {
    ConsensusWiring.bind(node, log, cluster.shardManager());
    Settings settings = node.settings;
    cluster.budget(node.sessions.budget());
    cluster.shardManager().bind(node.replication.consensus(), log);
    node.observed.config.onChange(
        "vigil-consistency",
        () ->
            settings.vigilConsistency.is("strong")
                ? cluster.shardManager().objectionToForming(true).map(Objection::text).orElse(null)
                : null);
    node.replication.service.bindCluster(
        cluster::isOk,
        () -> cluster.isOk() || settings.clusterAllowReadsWhenDown.get(),
        cluster::isInMinority);
  }

  @Override
  ClusterCommands clusterCommands() {
    return cluster.commands();
  }

  @Override
  public DeploymentStatus status() {
    return new ClusterStatus(cluster);
  }

  @Override
  public BusDoor bus() {
    return new BusDoor(cluster::accept, cluster.busPort());
  }

  @Override
  DebugCommands.Bus busLevers() {
    return cluster;
  }

  @Override
  Supplier<BitSet> slots() {
    return cluster::slots;
  }

  @Override
  String openSlots() {
    return cluster.marks().encode();
  }

  @Override
  long linkBytes() {
    return cluster.linkBytes();
  }

  // ---- start, hand-over and stop

  @Override
  public void open() throws ConfigError {
    cluster.open();
  }

  @Override
  public void restoreRole() {
    cluster.restoreRole();
  }

  @Override
  public boolean hasReplicas(boolean managed) {
    return cluster.hasReplicas();
  }

  @Override
  public String objectionToData() {
    for (int i = 1; i < node.keyspace.databaseCount(); i++) {
      if (node.keyspace.database(i).size() > 0) {
        return "You can't have keys in a DB different than DB 0 when in Cluster mode.";
      }
    }
    return null;
  }

  @Override
  public void start() {
    cluster.start();
  }

  @Override
  boolean offerRole() {
    return cluster.offerPlace(id -> true);
  }

  @Override
  public boolean awaitsSuccessor() {
    return node.role().isReplica() ? !node.replica().isConnected() : cluster.awaitsSuccessor();
  }

  @Override
  public boolean ownsSlots() {
    return cluster.ownsSlots();
  }

  @Override
  public String nodeName() {
    return cluster.nodeId();
  }

  /** Hands over after half of the node timeout. A disk that hangs for all of it counts as down. */
  @Override
  public void unfit(Fitness.Verdict verdict) {
    long nowMs = node.services.clock().monotonicMs();
    long timeoutMs = node.settings.clusterNodeTimeoutMs.get();
    if (verdict.hungMs() >= timeoutMs) {
      cluster.declareFailed();
    } else if (verdict.hungMs() == 0
        && verdict.forMs() >= timeoutMs / 2
        && !cluster.awaitsSuccessor()
        && offers.mayTry(nowMs)
        && cluster.offerPlace(verdict.successors()::contains)) {
      offers.failed(nowMs);
    }
  }

  // ---- what commands ask

  @Override
  public String mode() {
    return "cluster";
  }

  @Override
  public boolean isClustered() {
    return true;
  }

  @Override
  public boolean holdsAllKeys() {
    return cluster.holdsAllKeys();
  }

  @Override
  public boolean isInTransit(int slot) {
    return cluster.isInTransit(slot);
  }

  @Override
  public void primaryNoted(String note) {
    cluster.marks().noteReceived(note);
  }
}
