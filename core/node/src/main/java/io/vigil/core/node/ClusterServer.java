package io.vigil.core.node;

import io.vigil.core.base.Address;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.Cluster;
import io.vigil.core.cluster.local.LocalLogins;
import io.vigil.core.cluster.local.LocalServer;
import io.vigil.core.cluster.ownership.Routing;
import io.vigil.core.command.common.CommandMeters;
import io.vigil.core.config.ChoiceDirective;
import io.vigil.core.execution.CommandCore;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.observe.Observations;
import io.vigil.core.propagation.InSyncSet;
import io.vigil.core.propagation.Position;
import io.vigil.core.pubsub.PubSub;
import io.vigil.core.replication.ReplicaFormats;
import io.vigil.core.replication.primary.PrimarySide;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.replication.replica.ReplicaSide;
import io.vigil.core.role.Cause;
import io.vigil.core.role.NodeRole;
import io.vigil.core.role.Replication;
import io.vigil.core.session.ClientPause;
import java.util.BitSet;
import java.util.List;

/** Binds a cluster to the parts of the server that is its node. */
final class ClusterServer extends SlotTransfer implements LocalServer {
  private final Node node;
  private final Replication replication;
  private final NodeRole role;
  private final ReplicaSide replica;
  private final Keyspace keyspace;
  private final ClientPause pause;
  private final PubSub pubSub;
  private final CommandCore core;
  private final PrimarySide primary;
  private final Cluster cluster;
  private final Routing routing;
  private final LocalLogins logins;

  ClusterServer(Node node) {
    super(node, 0);
    this.node = node;
    this.replication = node.replication;
    this.role = node.role();
    this.replica = node.replica();
    this.keyspace = node.keyspace;
    this.pause = node.sessions.pause();
    this.pubSub = node.services.pubSub();
    this.core = node.core;
    this.primary = node.primary();
    this.logins = new ClusterLogins(node.services.access(), node.env.clock());
    this.cluster = new Cluster(node.env, node.settings, this);
    this.routing = cluster.newRouting(keyspace);
    keyspace.unservedSlots(cluster.unservedSlots());
    replication.links.clusterNodeId = cluster::nodeId;
    replication.inSync.onAnnounce(cluster::announceInSyncSet);
    replica.syncPermit(cluster::verifySyncSource);
    replica.onFullSync(facts -> cluster.marks().allReceived(facts.openSlots()));
    pubSub.relay(cluster::publish);
    core.watchTime(cluster::noticeTime);
    node.conditions.routing(routing);
    node.sessions.clusterConnections(cluster::connectionCount);
    follow(node.observed, node.statistics.meters());
  }

  @Override
  public LocalLogins logins() {
    return logins;
  }

  Cluster cluster() {
    return cluster;
  }

  /** Does what the configuration says, and goes on to when it changes. */
  private void follow(Observations observed, CommandMeters meters) {
    cluster.announceFrom(observed.config);
    ChoiceDirective counted = observed.settings.clusterSlotStatsEnabled;
    Runnable count = () -> meters.set(cluster.usage(), !counted.is("no"));
    observed.config.afterChange(counted.name(), count);
    observed.onReset(cluster.usage()::reset);
    count.run();
  }

  // ---- replication

  @Override
  public String followed() {
    return role.isReplica() ? role.primary().toString() : null;
  }

  @Override
  public void resume(String host, int port) {
    role.startAsReplica(new Address(host, port));
  }

  @Override
  public void follow(String host, int port) {
    role.follow(Cause.MANAGER_REPLICAOF, new Address(host, port));
  }

  @Override
  public void disownData() {
    replica.disownData();
  }

  @Override
  public boolean holdsOtherData() {
    return replica.holdsOtherData();
  }

  @Override
  public void lead(long epoch) {
    role.lead(Cause.CLUSTER_PROMOTION, epoch);
  }

  @Override
  public void resumeAsPrimary() {
    replication.member.resumeAsPrimary();
  }

  @Override
  public long dataAgeMs() {
    return replica.silentMs();
  }

  @Override
  public Position position() {
    return replica.lineage().stored();
  }

  @Override
  public boolean hasSynced() {
    return replica.lineage().isSynced();
  }

  @Override
  public boolean isLinked() {
    return replica.isConnected();
  }

  @Override
  public boolean isDialing() {
    return replica.state() == ReplicaSide.LinkState.CONNECTING;
  }

  @Override
  public void suspend(boolean value) {
    replica.hold(ReplicaSide.Hold.CLUSTER_FENCE, value);
  }

  @Override
  public boolean isSuspended() {
    return replica.isSuspended();
  }

  @Override
  public boolean isAheadOfPrimary() {
    return replica.isAheadOfPrimary();
  }

  @Override
  public boolean isBehindReplica() {
    return replication.service.isBehindReplica();
  }

  @Override
  public boolean holdsNewRestore() {
    return replication.member.holdsNewRestore();
  }

  @Override
  public void expectReplicas(int count) {
    replication.restart.expect(count);
  }

  @Override
  public void acceptLoss() {
    replication.restart.acceptLoss();
  }

  @Override
  public void concludeRestart(int replicas) {
    replication.restart.conclude(replicas);
  }

  @Override
  public void leadAgain(long epoch) {
    replication.member.leadAgain(epoch);
  }

  @Override
  public InSyncSet inSyncSet() {
    return replication.inSync.published();
  }

  @Override
  public void inSyncSetObserved(boolean value) {
    replication.inSync.managed(value);
  }

  @Override
  public void inSyncSetSeen(long version) {
    replication.inSync.seen(version);
  }

  @Override
  public void inSyncSetConfirmed(long epoch) {
    replication.inSync.confirmed(epoch);
  }

  @Override
  public void doubtInSyncSet() {
    replication.inSync.doubt();
  }

  // ---- data

  @Override
  public List<byte[]> keysIn(int slot, int most) {
    return keyspace.database(0).slotKeys().list(slot, most);
  }

  @Override
  public boolean hasKeys() {
    return keyspace.database(0).size() > 0;
  }

  @Override
  public void deleteAllKeys() {
    replica.forgetData();
  }

  // ---- slots on their way

  @Override
  public void tellReplicas(String... words) {
    node.propagation.control(words);
  }

  @Override
  public boolean isAcknowledged(long offset) {
    return primary.replicas().stream()
        .allMatch(each -> !each.isOnline() || each.acknowledgedOffset() >= offset);
  }

  @Override
  public void askForAcknowledgements() {
    primary.wantAcknowledgements();
  }

  @Override
  public boolean replicasExpectSetSlot() {
    List<ReplicaFormats> others =
        primary.replicas().stream().map(Replica::formats).filter(each -> !each.isVigil()).toList();
    return !others.isEmpty() && others.stream().allMatch(ReplicaFormats::takesSetSlot);
  }

  @Override
  public boolean isHandingOver() {
    return pause.isActive(ClientPause.Purpose.FAILOVER);
  }

  @Override
  public void holdReplyLikeWrite() {
    replication.gate.confirm();
  }

  @Override
  public long partialSynchronisations() {
    return replication.counters.partialSyncs;
  }

  // ---- clients

  @Override
  public void pauseWrites(ClientPause.Purpose purpose, long forMs) {
    if (purpose == ClientPause.Purpose.FAILOVER && !isHandingOver() && holdsReplies()) {
      primary.askReplicasNow(); // Nothing enters the stream afterwards.
    }
    pause.pause(purpose, ClientPause.Mode.WRITE, forMs);
  }

  @Override
  public void resumeWrites(ClientPause.Purpose purpose) {
    pause.resume(purpose);
  }

  @Override
  public boolean isOccupied() {
    return core.isOccupied();
  }

  @Override
  public boolean isMovingKeys() {
    return pause.isActive(ClientPause.Purpose.MIGRATION);
  }

  @Override
  public boolean holdsReplies() {
    return replication.holdsReplies();
  }

  @Override
  public void deliver(byte[] channel, byte[] message, boolean toShard) {
    ByteString name = ByteString.wrap(channel);
    if (toShard) {
      pubSub.publishToShard(name, message, 0, message.length);
    } else {
      pubSub.publish(name, message, 0, message.length);
    }
  }

  @Override
  public void endShardChannels(BitSet slots) {
    pubSub.endShardChannels(name -> slots.get(KeySlot.of(name.array(), 0, name.array().length)));
  }

  @Override
  public void reviewWaitingClients() {
    core.reviewBlocked(routing::objection);
  }

  @Override
  public void closeBlockedClients() {
    replication.member.closeBlocked();
  }
}
