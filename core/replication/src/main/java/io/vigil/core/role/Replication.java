package io.vigil.core.role;

import io.vigil.core.base.RecoverableState;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.config.Settings;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.NodeLinks;
import io.vigil.core.replication.ReplicationCounters;
import io.vigil.core.replication.backlog.BacklogFile;
import io.vigil.core.replication.primary.PrimarySide;
import io.vigil.core.replication.replica.Lineage;
import io.vigil.core.replication.replica.ReplicaSide;
import io.vigil.core.replication.sync.SyncTarget;
import io.vigil.core.replication.verify.Verification;
import io.vigil.core.reply.ReplyGate;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Creates and connects the parts that keep a node's data replicated and decide on its role. */
public final class Replication {
  public final Settings settings;
  public final NodeLinks links;
  public final ReplicationCounters counters = new ReplicationCounters();
  public final NodeRole role = new NodeRole(this);
  public final ServiceState service = new ServiceState(this);
  public final GroupMember member = new GroupMember(this);
  public final Fitness fitness = new Fitness(this);
  public final StallCheck stall = new StallCheck(this);
  public final InSyncReplicas inSync = new InSyncReplicas(this);
  public final SentinelQuorum sentinels = new SentinelQuorum(this);
  public final ReplicaSide replica;
  public final PrimarySide primary;
  public final Lineage lineage;
  public final RestartCheck restart;
  public final WriteLease lease;
  public final ReplyGate gate;
  public final BacklogFile backlogFile;
  private final CommitPolicy commits;

  public final HandOver handOver = new HandOver(this);
  public final RoleRecord roleRecord = new RoleRecord(this);
  final ReplicaRecord replicaRecord = new ReplicaRecord(this);
  final DataFetch fetch = new DataFetch(this);
  Consumer<Invocation> historyRequests;
  Consumer<Invocation> shardRequests;
  ObjLongConsumer<String> graphRequests;
  BiConsumer<String, String> readReports = (policy, entries) -> {};
  Consumer<Invocation> sharedEdits;
  Consumer<Invocation> sharedUsers;
  Consumer<Invocation> sharedChecks;
  Consumer<Invocation> sharedFiles;
  private Runnable afterRelease;
  final EpochFile epochFile;
  final Fence fence;
  final RestoreByCopy copied = new RestoreByCopy(this);
  final RestoreTakeover takeover = new RestoreTakeover(this);
  final RoleSwitch roleSwitch;
  GroupEntry entry = GroupEntry.NONE;
  final Repair repair;
  final Verification verification;

  final Env env;
  final Sessions sessions;
  final Propagation propagation;
  final ReplicationStream stream;
  final Persistence persistence;
  final AppendOnlyFile aof;
  final DataSet data;
  final LoadState loading;
  private final Safeguards async = new AsyncSafeguards(this);
  private Safeguards strong;
  private Consensus consensus;

  /**
   * What the layers above supply.
   *
   * @param commandNanos a monotonic time after the running command was received
   * @param changes how many changes commands have made so far
   * @param rewriter supplies null where there is no configuration file
   */
  public record Execution(
      CommandRunner runner,
      LongSupplier commandNanos,
      LongSupplier changes,
      Supplier<ConfigRewriter> rewriter) {}

  public Replication(
      Services services,
      Propagation propagation,
      ReplicationStream stream,
      Persistence persistence,
      AppendOnlyFile aof,
      DataSet data,
      LoadState loading,
      Execution execution) {
    this.env = services.env();
    this.sessions = services.sessions();
    this.settings = sessions.settings();
    this.links = new NodeLinks(env, settings);
    this.propagation = propagation;
    this.stream = stream;
    this.persistence = persistence;
    this.aof = aof;
    this.data = data;
    this.loading = loading;
    commits = new CommitPolicy(this);
    primary =
        new PrimarySide(
            env,
            propagation,
            stream,
            settings,
            counters,
            persistence,
            sessions.pause(),
            role,
            commits);
    replica =
        new ReplicaSide(
            new SyncTarget.Store(env, persistence, data, loading, sessions.budget()),
            primary,
            links,
            counters,
            aof,
            sessions,
            execution.runner(),
            role,
            new SyncPolicy(this));
    lineage = replica.lineage();
    lineage.countChanges(execution.changes());
    restart = new RestartCheck(this, execution.changes());
    epochFile = new EpochFile(env, settings);
    fence = new Fence(env, epochFile, role, replica);
    roleSwitch =
        new RoleSwitch(
            env,
            sessions,
            role,
            service,
            () -> entry.hasGroup() ? null : execution.rewriter().get());
    repair = new Repair(lineage);
    verification = new Verification(env, sessions, propagation, stream, persistence, data, loading);
    lease = new WriteLease(env.clock(), services.runId());
    backlogFile = new BacklogFile(env, stream, aof, () -> persistence.settings().dbFilename.get());
    gate = new ReplyGate(env, propagation, stream, commits, execution.commandNanos());
    aof.onSynced(commits::synced);
    aof.watch.onUnsyncedWrites(commits::aofLost);
    services.pubSub().beforeMessage(gate::beforeMessage);
    env.network().beforeOutput(this::beforeOutput);
  }

  private void beforeOutput() {
    gate.beforeOutput();
    if (afterRelease != null) {
      afterRelease.run();
    }
  }

  /** The listener runs whenever the gate has released what it can, and must not write. */
  public void afterRelease(Runnable listener) {
    afterRelease = listener;
  }

  /** Binds the handler of REPLCONF HISTORY, on a node of a group. */
  public void historyRequests(Consumer<Invocation> handler) {
    historyRequests = handler;
  }

  /** Binds the handler of REPLCONF SHARD, under {@code vigil-shards}. */
  public void shardRequests(Consumer<Invocation> handler) {
    shardRequests = handler;
  }

  /** Binds who hears which keys a replica's clients have read. */
  public void readReports(BiConsumer<String, String> handler) {
    readReports = handler;
  }

  /** Binds who hears that a replica wants the HNSW graph of an index's field. */
  public void graphRequests(ObjLongConsumer<String> handler) {
    graphRequests = handler;
  }

  /** Binds the handlers of REPLCONF SHARED and its relatives, where nodes share state. */
  public void sharedRequests(
      Consumer<Invocation> edits,
      Consumer<Invocation> users,
      Consumer<Invocation> checks,
      Consumer<Invocation> files) {
    sharedEdits = edits;
    sharedUsers = users;
    sharedChecks = checks;
    sharedFiles = files;
  }

  public boolean isLoading() {
    return loading.isActive();
  }

  /** Binds strong mode; once, before the data are loaded. */
  public void consensus(Consensus value) {
    consensus = value;
    strong = new StrongSafeguards(this, value);
  }

  /** Not to be kept: a running node can enter and leave strong mode. */
  Safeguards safeguards() {
    return consensus.isMember() ? strong : async;
  }

  public void entry(GroupEntry bound) {
    entry = bound;
  }

  /** True if only the other nodes of its group have a say in this node's role. */
  boolean isSelfDirected() {
    return entry.hasGroup() && !entry.followsOutsider();
  }

  /** True if this node has {@code vigil-group}, but still follows a primary outside the group. */
  public boolean followsOutsider() {
    return entry.followsOutsider();
  }

  /** This node's id in strong mode. */
  public String voterId() {
    return consensus.id();
  }

  /** True for a voter or a standby. */
  public boolean isMember(String id) {
    return consensus.view().hasMember(id);
  }

  /** True for a primary that serves, and for a replica whose acknowledgements count. */
  public boolean isInWorkingGroup() {
    return consensus.isServing() || consensus.handshakes().isVoting();
  }

  /** True on a node with data from a file, until a group has taken or replaced them. */
  public boolean holdsDataBeforeGroup() {
    return !consensus.view().isActive() && !role.isReplica() && !data.isEmpty();
  }

  /** See {@link Consensus#sharedStateSaving}. */
  public void sharedStateSaving() {
    consensus.sharedStateSaving();
  }

  public void sharedStateSaved(boolean succeeded) {
    consensus.sharedStateSaved(succeeded);
  }

  /** See {@link Consensus#needsAof}. */
  public boolean voterNeedsAof() {
    return consensus.needsAof();
  }

  /** Has a recovery carry over the latest of this state. */
  public void recoverWith(RecoverableState state) {
    consensus.sharedState.bind(state);
  }

  /** See {@link Consensus#requireFsync}. */
  public void requireFsync() {
    consensus.requireFsync();
  }

  public Consensus consensus() {
    return consensus;
  }

  /** True while this node's group is healthy and unchanged, so that periodic reviews can wait. */
  public boolean isSteady() {
    return consensus.steady.isSteady();
  }

  public void endSteadyState() {
    consensus.steady.disturb();
  }

  /**
   * True while replies wait for this node's fsync or its in-sync replicas, and need its role. A
   * hand-over does not wait for the managers, who confirm nothing during one.
   */
  public boolean holdsReplies() {
    return gate.heldCount() > 0
        && ((inSync.isActive() && !inSync.isStuck()) || aof.owesSync(aof.mark()));
  }

  /** How long a reply waits for replicas before it becomes INDOUBT. */
  long replyTimeoutMs() {
    return 1000L * Math.max(1, settings.minReplicasMaxLagSeconds.getInt());
  }

  /**
   * True while the stream up to {@code offset} owes this node an fsync that no majority replaces.
   */
  public boolean awaitsFsync(long offset) {
    return !safeguards().commitsByMajority()
        && aof.owesSync(aof.mark())
        && aof.syncedOffset() < offset;
  }

  long nowMs() {
    return env.clock().monotonicMs();
  }

  Log log() {
    return env.log();
  }

  /** Names the clients that stay connected when this node's role changes. */
  public void keepAcrossRoles(Predicate<Session> which) {
    roleSwitch.outlivesRole = which;
  }

  /** True if a reply that depends on this primary's stream up to {@code offset} could leave. */
  public boolean isCommitted(long offset) {
    return commits.isCommitted(offset);
  }
}
