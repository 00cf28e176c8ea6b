package io.vigil.core.role;

import io.vigil.core.base.Address;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.consensus.Manager;
import io.vigil.core.consensus.ReplicaLink;
import io.vigil.core.consensus.ReplicatedLog;
import io.vigil.core.consensus.SentinelHints;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.replication.replica.ReplicaSide;
import io.vigil.core.session.ClientPause;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Gives the consensus protocol this node's replication stream, role and links. */
public final class ConsensusLog implements ReplicatedLog {

  private static final long RESPONSIVE_MS = 1_000;

  /** More than a jumbo frame. */
  private static final int PADDING_BYTES = 12 * 1024;

  private final Replication node;
  private final Supplier<String> ownPassword;

  /** {@code ownPassword} supplies {@code requirepass}, for a first primary without masterauth. */
  public ConsensusLog(Replication node, Supplier<String> ownPassword) {
    this.node = node;
    this.ownPassword = ownPassword;
  }

  /** The manager of a node that is in no cluster. */
  public Manager sentinels() {
    return new SentinelHints(node.env.clock(), node.lineage::establishedGroup, this::ownAddress);
  }

  /** The announced address, else the one that a replica has dialled; null without either. */
  private Address ownAddress() {
    String announced = node.settings.replicaAnnounceIp.get();
    Optional<String> host =
        !announced.isEmpty()
            ? Optional.of(announced)
            : node.primary.replicas().stream()
                .map(each -> Address.parse(each.session().connection().localAddress()))
                .filter(Objects::nonNull)
                .map(Address::host)
                .findFirst();
    return host.map(each -> new Address(each, node.settings.announcedPort())).orElse(null);
  }

  @Override
  public long offset() {
    return node.stream.offset();
  }

  @Override
  public long lastWriteOffset() {
    return node.propagation.effectOffset();
  }

  @Override
  public long lastMessageOffset() {
    return node.propagation.messageOffset();
  }

  @Override
  public boolean isIntact() {
    return node.lineage.isSynced();
  }

  @Override
  public boolean isDamaged() {
    return node.repair.isPending();
  }

  @Override
  public Address source() {
    return node.role.primary();
  }

  @Override
  public boolean isLinked() {
    return node.replica.isConnected();
  }

  @Override
  public boolean isSourceResponsive() {
    return node.replica.silentMs() < RESPONSIVE_MS;
  }

  @Override
  public boolean isTransferring() {
    return node.replica.state() == ReplicaSide.LinkState.TRANSFER;
  }

  @Override
  public void replicateFrom(Address source) {
    if (source == null) {
      node.role.lead(Cause.ELECTION_PROMOTION, 0);
    } else if (!node.role.follow(Cause.ELECTION_REPLICAOF, source)) {
      node.handOver.overrule();
      node.replica.connectIfIdle();
    }
  }

  @Override
  public void reconnect() {
    if (node.role.isReplica()) {
      // The successor asks for votes before its answer to PSYNC FAILOVER may have arrived.
      node.handOver.answered(true);
      node.replica.reconnect();
    }
  }

  @Override
  public void followWinner(Address winner, boolean hasServed) {
    node.fence.lift();
    if (!node.role.follows(winner)) {
      Cause asPrimary = hasServed ? Cause.DEPOSED : Cause.NEVER_ELECTED;
      Cause cause = node.role.isReplica() ? Cause.NEW_WINNER : asPrimary;
      node.role.follow(cause, winner);
    } else if (node.replica.isConnected()) {
      reconnect();
    } else {
      node.replica.connectIfIdle();
    }
  }

  @Override
  public void beginEpoch(long epoch, boolean newHistory, boolean founds) {
    ReplicationStream stream = node.stream;
    if (!stream.isActive() || !isIntact()) {
      stream.newHistory(node.env.entropy().nextId());
      stream.activate();
    } else if (newHistory) {
      stream.takeOver(node.env.entropy().nextId());
    }
    stream.database(ReplicationStream.NO_DATABASE);
    node.primary.tail().promoted();
    node.restart.roleChanged();
    node.role.renewEpoch(epoch);
    // ACCEPT-LOSS can come before the Sentinels, which would reject a group with a new id.
    if (!node.lineage.isClustered() && (founds || !node.lineage.awaitsGroupId())) {
      node.lineage.establish();
    }
  }

  @Override
  public void fork() {
    node.lineage.makeProvisional();
    node.lineage.join(node.env.entropy().nextId());
  }

  @Override
  public void disown() {
    node.lineage.makeProvisional();
    node.lineage.synced(false);
  }

  @Override
  public void finishPromotion() {
    if (!node.lineage.isClustered()) {
      node.roleSwitch.switched();
    }
  }

  @Override
  public void finishDemotion() {
    if (!node.lineage.isClustered()) {
      node.roleSwitch.demoted();
    }
  }

  @Override
  public void seal(boolean sealed) {
    node.propagation.seal(sealed);
  }

  /** Every replica, stock or not, takes GETACK and ignores the arguments after it. */
  @Override
  public void append(String view) {
    if (view == null) {
      node.propagation.control("REPLCONF", "GETACK", "*");
    } else {
      node.propagation.control("REPLCONF", "GETACK", "*", "VIEW", view);
    }
  }

  /** Every node of a group stores a record of forwarded commands, even one that lists none. */
  @Override
  public void appendEmptyWrite() {
    node.propagation.record(new SharedRecord(SharedRecord.RELAY, "").command());
  }

  @Override
  public void acknowledge() {
    node.replica.acknowledge();
  }

  @Override
  public boolean isBusy() {
    return node.propagation.isInUnit()
        || node.sessions.exclusive().isActive()
        || node.sessions.pause().isActive(ClientPause.Purpose.MIGRATION);
  }

  @Override
  public boolean isInDoubt() {
    return node.restart.isBehind() || node.sessions.pause().isActive(ClientPause.Purpose.RESTART);
  }

  @Override
  public void endRestartCheck() {
    node.restart.roleChanged();
  }

  @Override
  public void abandonOutput(String reason) {
    node.gate.abandon(reason);
  }

  @Override
  public void holdReplyUntilCommit() {
    node.gate.confirm();
  }

  @Override
  public List<Address> replicas() {
    return node.primary.replicas().stream()
        .filter(each -> each.listeningPort() != 0)
        .map(each -> new Link(each).address())
        .toList();
  }

  @Override
  public RespLink connect(Address peer, LinkPolicy policy, RespLink.Events events) {
    return RespLink.connect(
        node.links.dialer(),
        peer,
        policy,
        () -> node.links.credentials().orPassword(ownPassword.get()),
        events);
  }

  @Override
  public boolean isRefusedByPeer() {
    return node.links.prover != null && node.links.prover.hasRefusals();
  }

  record Link(Replica replica) implements ReplicaLink {
    @Override
    public boolean isOpen() {
      return !replica.session().isClosing();
    }

    @Override
    public long acknowledgedOffset() {
      return replica.acknowledgedOffset();
    }

    @Override
    public long lastHeardMs() {
      return replica.lastHeardMs();
    }

    @Override
    public Address address() {
      return new Address(replica.address(), replica.listeningPort());
    }

    @Override
    public void sendPosition(long offset, long stored, String view) {
      String at = Long.toString(offset);
      String kept = Long.toString(stored);
      replica.send(
          view == null
              ? Arguments.of("REPLCONF", "GETACK", "*", "AT", at, "STORED", kept)
              : Arguments.of("REPLCONF", "GETACK", "*", "AT", at, "STORED", kept, "VIEW", view));
    }

    @Override
    public void sendPadding() {
      replica.send(Arguments.of("PING", "-".repeat(PADDING_BYTES)));
    }

    @Override
    public void close(String reason) {
      replica.session().close(reason);
    }
  }
}
