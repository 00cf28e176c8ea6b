package io.vigil.core.node;

import io.vigil.core.cluster.commands.ClusterCommands;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.ShutdownRequest;
import io.vigil.core.command.data.server.DebugCommands;
import io.vigil.core.env.Clock;
import io.vigil.core.env.LoadedTls.Trust;
import io.vigil.core.env.Network.Acceptor;
import io.vigil.core.lifecycle.Mode;
import io.vigil.core.lifecycle.ShutdownEnd;
import io.vigil.core.observe.DeploymentStatus;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.replication.replica.ReplicaSide.LinkState;
import io.vigil.core.role.ConsensusLog;
import io.vigil.core.spec.CommandSpec;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A mode's part in the wiring. It is chosen before the node has any subsystem. */
public abstract class NodeMode implements Mode {
  /** Where the other nodes of a cluster connect. */
  public record BusDoor(Acceptor acceptor, int port) {}

  private static final long HANDSHAKE_SECONDS = 5;

  final Node node;
  private boolean asked;

  NodeMode(Node node) {
    this.node = node;
  }

  static NodeMode of(Node node) {
    if (node.settings.clusterEnabled.get()) {
      return new ClusterMode(node);
    }
    if (node.settings.vigilShards.isSet()) {
      return new ShardsMode(node);
    }
    return node.settings.vigilGroup.isSet() ? new GroupMode(node) : new StandaloneMode(node);
  }

  /** The clock of commands and TTLs. */
  Clock clock() {
    return node.env.clock();
  }

  String runId(String secret) {
    return secret;
  }

  /** Creates its subsystems, once the node has replication. */
  void create(DataSet data, String secret) {}

  /** Binds its subsystems and consensus, once the node has all others. */
  abstract void bind(ConsensusLog log);

  ClusterCommands clusterCommands() {
    return ClusterCommands.disabled();
  }

  /** True for a command that has been passed on to this node, and that another node audits. */
  boolean isPassedOn(Invocation in) {
    return false;
  }

  /** Completes the command table. */
  List<CommandSpec> adapt(List<CommandSpec> specs) {
    if (node.shared != null) {
      return node.shared.adapt(specs);
    }
    return node.importEntry.adapt(node.sharedUsers == null ? specs : node.sharedUsers.adapt(specs));
  }

  /** Once, for a node that is served by a process. */
  public abstract DeploymentStatus status();

  // ---- hand-over

  boolean mayHandOver() {
    return !node.role().isReplica() && node.primary().replicaCount() > 0;
  }

  /** False if nobody will see to a successor. */
  abstract boolean offerRole();

  @Override
  public boolean askForSuccessor(boolean requested) {
    if (!(requested || node.settings.vigilHandOverAtShutdown.get()) || !mayHandOver()) {
      return false;
    }
    asked = offerRole();
    return asked;
  }

  @Override
  public boolean hasHandedOver() {
    return asked && node.role().isReplica();
  }

  // ---- null or empty outside a cluster

  public BusDoor bus() {
    return null;
  }

  DebugCommands.Bus busLevers() {
    return new DebugCommands.Bus() {};
  }

  Supplier<BitSet> slots() {
    return null;
  }

  String openSlots() {
    return "";
  }

  long linkBytes() {
    return 0;
  }

  // ---- what commands and probes ask

  /** For a node that is not ready: true if only the start of other nodes can change that. */
  public boolean awaitsOthers(long sinceLoadMs) {
    LinkState link = node.replication.replica.state();
    // A primary may delay its snapshot, and with it the end of the handshake.
    long handshakeMs =
        (node.settings.replDisklessSyncDelaySeconds.get() + HANDSHAKE_SECONDS) * 1000;
    boolean connects = link == LinkState.CONNECTING || link == LinkState.HANDSHAKE;
    return link != LinkState.TRANSFER
        && !node.replication.replica.isTurnedAway()
        && !(connects && sinceLoadMs < handshakeMs);
  }

  /** Gives {@code done} a peer's objection to this change of CAs, or null. */
  public void askPeers(Trust current, Trust next, Consumer<String> done) {
    done.accept(null);
  }

  /** The name or address under which the other nodes list this one. */
  public Optional<String> listedHost() {
    return Optional.empty();
  }

  /** Why the node has not started, if there is more to say than its health does; else empty. */
  public String startWaitsFor() {
    return node.replication.replica.isTurnedAway()
        ? "its primary, "
            + node.replication.role.primary()
            + ", runs but turns it away. The log has the cause"
        : "";
  }

  @Override
  public String mode() {
    return "standalone";
  }

  @Override
  public String nodeName() {
    return node.services.runId();
  }

  @Override
  public String roleName() {
    return node.role().isReplica() ? "replica" : "master";
  }

  @Override
  public boolean isImporting() {
    return node.replication.service.isInImportMode();
  }

  @Override
  public int databases() {
    return node.settings.databases.getInt();
  }

  @Override
  public void shutdown(ShutdownRequest request, Invocation in) {
    ShutdownEnd.of(node.shutdown, request, in);
  }
}
