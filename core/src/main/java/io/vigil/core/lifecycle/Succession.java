package io.vigil.core.lifecycle;

import io.vigil.core.base.ByteString;
import io.vigil.core.cluster.Cluster;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.config.FlagDirective;
import io.vigil.core.group.Group;
import io.vigil.core.persist.load.RestoreRecord;
import io.vigil.core.replication.Role;
import io.vigil.core.replication.primary.PrimarySide;
import io.vigil.core.replication.replica.ReplicaSide;
import io.vigil.core.role.Replication;
import io.vigil.core.sentinel.net.LeavingMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/**
 * A primary that ends has a replica take its place first, where that is asked for: nobody then has
 * to find out that it is gone, and writers wait for a moment instead of for {@code
 * down-after-milliseconds}.
 *
 * <pre>
 *   SHUTDOWN -> "leaving" to the Sentinels -> one orders a failover -> FAILOVER -> this node is a replica -> it ends
 *         `-> in a cluster: to the best replica -> it asks for the votes --------------^
 *         `-> in a self-managed group: FAILOVER at once -------------------------------^
 * </pre>
 */
public final class Succession {
  private static final ByteString CHANNEL = ByteString.of(LeavingMessage.CHANNEL);

  private final Services services;
  private final FlagDirective wanted;
  private final PrimarySide primary;
  private final ReplicaSide replica;
  private final Role role;
  private final Cluster cluster;
  private final Group group;
  private final Supplier<ConfigRewriter> rewriter;
  private final RestoreRecord restores;
  private boolean asked;

  /**
   * {@code cluster} and {@code group} are null for a node of none; {@code rewriter} gives null
   * where there is no configuration file.
   */
  public Succession(
      Services services,
      FlagDirective wanted,
      Replication replication,
      Cluster cluster,
      Group group,
      Supplier<ConfigRewriter> rewriter,
      RestoreRecord restores) {
    this.services = services;
    this.wanted = wanted;
    this.primary = replication.primary;
    this.replica = replication.replica;
    this.role = replication.role;
    this.cluster = cluster;
    this.group = group;
    this.rewriter = rewriter;
    this.restores = restores;
  }

  /** Asks for a successor; false when there is none, or nobody who would see to it. */
  boolean ask(boolean requested) {
    if (!requested && !wanted.get()) {
      return false;
    }
    if (group != null) {
      asked = group.plannedFailover().leave();
      return asked;
    }
    if (role.isReplica() || primary.replicaCount() == 0) {
      return false;
    }
    if (cluster != null) {
      asked = cluster.offerPlace(id -> true);
      return asked;
    }
    byte[] id = services.runId().getBytes(StandardCharsets.ISO_8859_1);
    asked = services.pubSub().publish(CHANNEL, id, 0, id.length) > 0;
    return asked;
  }

  boolean ownsSlots() {
    return cluster != null && cluster.ownsSlots();
  }

  /** True until it serves in this node's place, or cannot come any more. */
  boolean isAwaited() {
    if (group != null) {
      return group.plannedFailover().awaitsSuccessor();
    }
    if (role.isReplica()) {
      return !replica.isConnected();
    }
    return cluster == null ? primary.replicaCount() > 0 : cluster.awaitsSuccessor();
  }

  /** The node starts as a replica next time: clients must not find two primaries. */
  void remember() {
    if (!asked || !role.isReplica()) {
      return;
    }
    restores.handedOver();
    ConfigRewriter file = rewriter.get();
    if (cluster != null || group != null || file == null) {
      return;
    }
    try {
      file.rewrite();
    } catch (IOException e) {
      services
          .env()
          .log()
          .warning("The configuration file still says that this is a master: " + e.getMessage());
    }
  }
}
