package io.vigil.core.replication;

import io.vigil.core.consensus.Endpoint;
import io.vigil.core.consensus.Manager;
import io.vigil.core.consensus.ReplicaLink;
import io.vigil.core.consensus.ReplicatedLog;
import io.vigil.core.consensus.SentinelHints;
import io.vigil.core.env.Network.ConnectTarget;
import io.vigil.core.link.RespLink;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.session.ClientPause;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Gives the consensus protocol this node's replication stream, role and links. */
public final class ConsensusLog implements ReplicatedLog {
  private static final long CONNECT_TIMEOUT_MS = 1_000;
  private static final long RESPONSIVE_MS = 1_000;

  private final ReplicaSide side;
  private final Propagation propagation;
  private final Failover failover;
  private final Supplier<String> ownPassword;

  /** {@code ownPassword} supplies {@code requirepass}, for a first primary without masterauth. */
  public ConsensusLog(
      ReplicaSide side, Propagation propagation, Failover failover, Supplier<String> ownPassword) {
    this.side = side;
    this.propagation = propagation;
    this.failover = failover;
    this.ownPassword = ownPassword;
  }

  /** The manager of a node that is in no cluster. */
  public Manager sentinels() {
    return new SentinelHints(side.env.clock(), side.lineage()::establishedGroup, this::ownAddress);
  }

  /** The announced address, else the one that a replica has dialled; null without either. */
  private Endpoint ownAddress() {
    String announced = side.settings.announcedAddress;
    Optional<String> host =
        announced != null && !announced.isEmpty()
            ? Optional.of(announced)
            : side.primarySide().replicas().stream()
                .map(each -> Endpoint.parse(each.session().connection().localAddress()))
                .filter(Objects::nonNull)
                .map(Endpoint::host)
                .findFirst();
    return host.map(each -> new Endpoint(each, side.settings.announcedPort)).orElse(null);
  }

  @Override
  public long offset() {
    return side.stream.offset();
  }

  @Override
  public boolean isIntact() {
    return side.lineage().isSynced();
  }

  @Override
  public Endpoint source() {
    return side.isReplica() ? new Endpoint(side.host(), side.port()) : null;
  }

  @Override
  public boolean isLinked() {
    return side.isConnected();
  }

  @Override
  public boolean isSourceResponsive() {
    return side.silentMs() < RESPONSIVE_MS;
  }

  @Override
  public boolean isTransferring() {
    return side.state() == ReplicaSide.LinkState.TRANSFER;
  }

  @Override
  public void replicateFrom(Endpoint source) {
    failover.overrule();
    if (source == null) {
      side.lead();
    } else if (!side.follows(source.host(), source.port())) {
      side.member().roleSwitch.closeBlocked();
      side.follow(source.host(), source.port());
    } else {
      side.suspend(false);
    }
  }

  @Override
  public void reconnect() {
    if (side.isReplica()) {
      // The successor asks for votes before its answer to PSYNC FAILOVER may have arrived.
      failover.successorStands();
      side.suspend(true);
      side.suspend(false);
    }
  }

  @Override
  public void followWinner(Endpoint winner, boolean hasServed) {
    RoleSwitch roleSwitch = side.member().roleSwitch;
    side.member().fence.lift();
    if (side.follows(winner.host(), winner.port())) {
      if (side.isConnected()) {
        reconnect();
      } else {
        side.suspend(false);
      }
    } else if (side.isReplica()) {
      replicateFrom(winner);
      roleSwitch.switched();
    } else if (!hasServed) {
      replicateFrom(winner);
      roleSwitch.switched();
      roleSwitch.closeSentinels();
    } else {
      failover.overrule();
      roleSwitch.handOverBegins();
      side.follow(winner.host(), winner.port());
      roleSwitch.handedOver(false);
    }
  }

  @Override
  public void beginEpoch(long epoch, boolean newHistory) {
    ReplicationStream stream = side.stream;
    if (!stream.isActive() || !isIntact()) {
      stream.newHistory(side.env.entropy().nextId());
      stream.activate();
    } else if (newHistory) {
      stream.takeOver(side.env.entropy().nextId());
    }
    stream.database(ReplicationStream.NO_DATABASE);
    side.tail().promoted();
    side.member().leadAgain(epoch);
    if (!side.lineage().isClustered()) {
      side.lineage().establish();
    }
  }

  @Override
  public void finishPromotion() {
    if (!side.lineage().isClustered()) {
      side.member().roleSwitch.switched();
    }
  }

  @Override
  public void finishDemotion() {
    if (!side.lineage().isClustered()) {
      side.member().roleSwitch.demoted();
    }
  }

  @Override
  public void seal(boolean sealed) {
    propagation.seal(sealed);
  }

  /** Every replica, stock or not, takes GETACK and ignores the arguments after it. */
  @Override
  public void append(String view) {
    if (view == null) {
      propagation.control("REPLCONF", "GETACK", "*");
    } else {
      propagation.control("REPLCONF", "GETACK", "*", "VIEW", view);
    }
  }

  @Override
  public void acknowledge() {
    side.link().sendAcknowledgement();
  }

  @Override
  public boolean isBusy() {
    return propagation.isInUnit()
        || side.sessions.exclusive().isActive()
        || side.sessions.pause().isActive(ClientPause.Purpose.MIGRATION);
  }

  @Override
  public boolean isInDoubt() {
    return side.member().restart().isBehind()
        || side.sessions.pause().isActive(ClientPause.Purpose.RESTART);
  }

  @Override
  public void endRestartCheck() {
    side.member().restart().roleChanged();
  }

  @Override
  public void abandonOutput(String reason) {
    side.primarySide().gate().abandon(reason);
  }

  @Override
  public void holdReplyUntilCommit() {
    side.primarySide().gate().confirm();
  }

  @Override
  public List<Endpoint> replicas() {
    return side.primarySide().replicas().stream()
        .filter(each -> each.listeningPort != 0)
        .map(each -> new Link(each).address())
        .toList();
  }

  @Override
  public RespLink connect(Endpoint peer, RespLink.Events events) {
    ReplicationSettings settings = side.settings;
    ConnectTarget target =
        new ConnectTarget(
            peer.host(), peer.port(), settings.bindSourceAddress, CONNECT_TIMEOUT_MS, settings.tls);
    return RespLink.connect(side.env.network(), target, events);
  }

  @Override
  public List<String> authentication() {
    byte[] password = side.settings.primaryPassword;
    byte[] user = side.settings.primaryUser;
    if (password == null) {
      return ownPassword.get() == null ? List.of() : List.of("AUTH", ownPassword.get());
    }
    return user == null
        ? List.of("AUTH", text(password))
        : List.of("AUTH", text(user), text(password));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  record Link(Replica replica) implements ReplicaLink {
    @Override
    public boolean isOpen() {
      return !replica.session().isClosing();
    }

    @Override
    public long acknowledgedOffset() {
      return replica.acknowledgedOffset;
    }

    @Override
    public long lastHeardMs() {
      return replica.lastHeardMs();
    }

    @Override
    public Endpoint address() {
      return new Endpoint(replica.address(), replica.listeningPort);
    }

    @Override
    public void close(String reason) {
      replica.session().close(reason);
    }
  }
}
