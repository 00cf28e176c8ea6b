package io.vigil.core.node;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.cluster.Cluster;
import io.vigil.core.cluster.ClusterCommands;
import io.vigil.core.command.common.AclCommands;
import io.vigil.core.command.common.ClientCommands;
import io.vigil.core.command.common.ConfigCommands;
import io.vigil.core.command.common.ConnectionCommands;
import io.vigil.core.command.common.HotkeyCommands;
import io.vigil.core.command.common.IntrospectionCommands;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.LatencyCommands;
import io.vigil.core.command.common.LogCommands;
import io.vigil.core.command.common.ModuleCommands;
import io.vigil.core.command.common.Monitors;
import io.vigil.core.command.common.PubSubCommands;
import io.vigil.core.command.common.ServerRole;
import io.vigil.core.command.common.Services;
import io.vigil.core.command.common.ShutdownCommand;
import io.vigil.core.command.common.ShutdownRequest;
import io.vigil.core.command.common.StatusCommands;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.LongCommands;
import io.vigil.core.command.data.generic.MemoryCommands;
import io.vigil.core.command.data.server.DebugCommands;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.keyspace.ExpiryMode;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.observe.InfoRegistry;
import io.vigil.core.observe.Observations;
import io.vigil.core.observe.SpanTime;
import io.vigil.core.observe.StepTimes;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.aof.RewriteCommand;
import io.vigil.core.persist.backup.Backup;
import io.vigil.core.persist.backup.BackupCommands;
import io.vigil.core.persist.store.DumpCommands;
import io.vigil.core.persist.store.FileFacts;
import io.vigil.core.persist.store.KeyspaceDataSet;
import io.vigil.core.persist.store.KeyspaceSnapshot;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.PersistenceSettings;
import io.vigil.core.persist.store.SaveCommands;
import io.vigil.core.persist.store.SaveState;
import io.vigil.core.persist.store.SnapshotSource;
import io.vigil.core.propagation.KeyspaceEvents;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.pubsub.PubSub;
import io.vigil.core.replication.Failover;
import io.vigil.core.replication.MigrateCommand;
import io.vigil.core.replication.PrimarySide;
import io.vigil.core.replication.ReplicaSide;
import io.vigil.core.replication.ReplicationCommands;
import io.vigil.core.replication.ReplicationCounters;
import io.vigil.core.replication.ReplicationInfo;
import io.vigil.core.replication.ReplicationSettings;
import io.vigil.core.replication.ReplyGate;
import io.vigil.core.replication.WriteLease;
import io.vigil.core.script.Scripting;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Exclusive;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.CommandClock;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Dispatcher;
import io.vigil.core.tracking.Tracking;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One server: the place where its parts are made and bound to each other. It has no thread of its
 * own: the environment calls in with connections, bytes, timers and completions.
 *
 * <pre>
 *   env.network -> Sessions -> Session -> CommandCore -> Dispatcher -> guards -> handler
 *                                                                                  |
 *   replicas <- PrimarySide <- ReplicationStream <- Propagation <- Aftermath <-----+
 *   primary  -> ReplicaSide -> CommandCore, and the same bytes -> ReplicationStream
 *   Housekeeper: expiry, moving of records, client timeouts, save points
 * </pre>
 */
public final class Node implements ServerRole {
  private final Env env;
  private final Settings settings;
  private final CommandClock clock;
  private final CommandTable table;
  private final Sessions sessions;
  private final AccessControl access;
  private final PubSub pubSub = new PubSub();
  private final Tracking tracking;
  private final Monitors monitors = new Monitors();
  private final Services services;
  private final Keyspace keyspace;
  private final KeyspaceEvents events;
  private final NodeEffects effects;
  private final ReplicationStream stream;
  private final Propagation propagation;
  private final Aftermath aftermath;
  private final Dispatcher dispatcher;
  private final CommandCore core;
  private final Scripting scripting;
  private final LoadState loading;
  private final NodeConditions conditions;
  private final Persistence persistence;
  private final AppendOnlyFile appendOnlyFile;
  private final Backup backup;
  private final ReplicationSettings replicationSettings = new ReplicationSettings();
  private final ReplicationCounters replicationCounters = new ReplicationCounters();
  private final PrimarySide primary;
  private final ReplicaSide replica;
  private final Failover failover;
  private final WriteLease lease;

  /** Null where this node is in no cluster. */
  private final ClusterServer cluster;

  private final MigrateCommand migrate;
  private final NodeSettings nodeSettings;
  private final Housekeeper housekeeper;
  private final OutOfMemoryScore outOfMemoryScore;
  private final MemoryUse memory;
  private final Eviction eviction;
  private final Observations observed;
  private final Statistics statistics;
  private final InfoSections info;
  private ShutdownSequence shutdown;

  /** A node with the initial value of every setting. */
  public Node(Env env) {
    this(env, new ConfigRegistry(new Settings(env.host())));
  }

  public Node(Env env, ConfigRegistry config) {
    this.env = env;
    this.settings = config.settings();
    this.loading = new LoadState(env.clock(), env.timers());
    this.observed = new Observations(config, InfoRegistry.ofServer());
    this.clock = new CommandClock(env.clock());
    this.sessions = new Sessions(env.clock(), env.timers(), env.log());
    this.tracking = new Tracking(env.timers(), env.entropy().nextLong());
    this.stream = new ReplicationStream(env.entropy().nextId(), settings.replBacklogBytes.get());
    this.propagation = new Propagation(stream);
    this.keyspace = new Keyspace(keyspaceOptions());
    keyspace.memory().setSource(env.host()::newArray);
    this.conditions = new NodeConditions(settings, sessions.exclusive(), keyspace, loading);
    this.table = new CommandTable(new Guards(conditions, new ProtectedCommands(settings)::judge));
    this.access = new AccessControl(env, settings, table, sessions);
    this.services = newServices();
    PersistenceSettings persistenceSettings = new PersistenceSettings();
    this.persistence = persistence(persistenceSettings);
    this.appendOnlyFile = new AppendOnlyFile(env, observed, persistence, propagation, stream);
    this.backup = new Backup(env, settings, persistence, propagation);
    statistics = new Statistics(observed, clock);
    this.aftermath = newAftermath();
    this.dispatcher =
        new Dispatcher(table, clock, List.of(statistics, aftermath), statistics::rejected);
    this.events = new KeyspaceEvents(pubSub);
    this.effects = new NodeEffects(sessions.watches(), tracking, events, propagation, keyspace);
    keyspace.bindEffects(effects);
    DataInvocation invocation = new DataInvocation(services, dispatcher, keyspace, effects);
    this.core =
        new CommandCore(
            dispatcher, invocation, clock, sessions.pause(), tracking, sessions.exclusive());
    this.scripting = scripting(invocation);
    this.replica = newReplicaSide();
    this.primary =
        new PrimarySide(
            env,
            propagation,
            stream,
            replicationSettings,
            replicationCounters,
            persistence,
            replica);
    this.failover = new Failover(env, primary, replica, sessions.pause());
    this.lease = new WriteLease(env.clock(), services.runId());
    bindGate();
    this.cluster = settings.clusterEnabled.get() ? newCluster() : null;
    this.migrate = newMigrate();
    this.nodeSettings =
        new NodeSettings(
            config,
            env.host(),
            sessions.limits(),
            keyspace,
            events,
            persistenceSettings,
            replicationSettings,
            stream);
    this.housekeeper = newHousekeeper();
    this.memory = newMemoryUse();
    this.eviction = newEviction();
    this.outOfMemoryScore =
        new OutOfMemoryScore(env.host(), env.log(), settings, replica::isReplica);
    this.info = new InfoSections(this, observed);
    bind(config);
    applyRole();
  }

  private ReplicaSide newReplicaSide() {
    return new ReplicaSide(
        env,
        stream,
        replicationSettings,
        replicationCounters,
        persistence,
        new KeyspaceDataSet(keyspace, functionFiles(), env.log()),
        loading,
        sessions,
        core);
  }

  private ClusterServer newCluster() {
    ClusterServer made =
        new ClusterServer(
            env,
            settings,
            replica,
            stream,
            loading,
            keyspace,
            effects,
            sessions.pause(),
            pubSub,
            core,
            new SlotTransfer(
                keyspace, persistence, propagation, primary, replicationCounters, table, sessions));
    conditions.routing(made.routing());
    sessions.clusterConnections(made.cluster()::connectionCount);
    return made;
  }

  private CopiedData newCopies() {
    CopiedData copies = new CopiedData(services, settings, keyspace, conditions);
    scripting.copies(copies);
    return copies;
  }

  private MemoryUse newMemoryUse() {
    return new MemoryUse(
        observed.stats,
        env.host(),
        keyspace,
        sessions,
        stream,
        appendOnlyFile,
        newCopies()::usedBytes,
        () -> cluster == null ? 0 : cluster().linkBytes(),
        scripting);
  }

  private Housekeeper newHousekeeper() {
    return new Housekeeper(env.timers(), clock, keyspace, sessions, observed.steps, new Chores());
  }

  private Eviction newEviction() {
    return new Eviction(observed, keyspace, memory, conditions, effects, clock, env.timers());
  }

  private Persistence persistence(PersistenceSettings persistenceSettings) {
    return new Persistence(
        env,
        persistenceSettings,
        new SaveState(),
        this::snapshot,
        () -> scripting.functions().current().sources(),
        this::factsForFile,
        keyspace::hasFieldDeadlines,
        keyspace::hasArrays);
  }

  private MigrateCommand newMigrate() {
    return new MigrateCommand(
        env,
        primary.gate(),
        keyspace,
        effects,
        persistence.state(),
        persistence.settings(),
        sessions.pause(),
        settings.tlsCluster::get,
        isClustered());
  }

  private Services newServices() {
    return new Services(
        env,
        clock,
        table,
        sessions,
        access,
        pubSub,
        tracking,
        monitors,
        this,
        env.entropy().nextId());
  }

  /** Scripts of clients, whose commands run in {@code invocation}. */
  private Scripting scripting(DataInvocation invocation) {
    invocation.longCommands(new LongCommands(invocation, sessions.exclusive(), env.timers(), core));
    DataInvocation calls = new DataInvocation(services, dispatcher, keyspace, effects);
    return new Scripting(services, settings, calls, conditions);
  }

  private FunctionFiles functionFiles() {
    return new FunctionFiles(scripting.functions());
  }

  private SnapshotSource snapshot() {
    return new KeyspaceSnapshot(keyspace, scripting.functions().current().sources());
  }

  private Aftermath newAftermath() {
    return new Aftermath(
        monitors, tracking, propagation, clock, persistence.state(), keyspace, observed.steps);
  }

  /** A command that waited has been run: its effects go out, and it is told of. */
  private void servedBlocked(DataInvocation invocation, long nanos) {
    statistics.served(invocation, nanos);
    persistence.state().changes += invocation.dirtyCount();
    if (invocation.mustPropagate()) {
      propagation.command(
          invocation.databaseIndex(), invocation.propagatedWords(), invocation.recipients());
    }
    propagation.flushOutsideUnit();
  }

  /** Tells the parts of each other, once all are made. */
  private void bind(ConfigRegistry config) {
    sessions.runner(core);
    sessions.onError(observed.errors::count);
    sessions.onCutShort(statistics::cutShort);
    pubSub.lateWriters(tracking::lateWriter);
    sessions.onDeparture(pubSub::forget);
    sessions.onDeparture(tracking::disable);
    sessions.onDeparture(monitors::remove);
    followRequiredPassword(config, access);
    config.onChange("oom-score-adj", outOfMemoryScore::apply);
    config.onChange("oom-score-adj-values", outOfMemoryScore::apply);
    conditions.bind(
        persistence, appendOnlyFile, primary, replica, lease, sessions.pause(), memory, eviction);
    followAppendOnly(config);
    conditions.admission(new MemoryAdmission(this));
    nodeSettings.onMemoryChange(eviction::limitChanged);
    persistence.onStep(
        nanos -> {
          observed.steps.add(StepTimes.Kind.SNAPSHOT, nanos);
          releaseWriters();
        });
    Exclusive exclusive = sessions.exclusive();
    exclusive.onChange(() -> persistence.hold(exclusive.isActive()));
    persistence.onClosed(sessions.delayedWriters()::releaseAll);
    loading.onGrown(sessions.awaitingData()::releaseAll);
    loading.onStep(nanos -> observed.steps.add(StepTimes.Kind.LOAD, nanos));
    replica.primarySide(primary);
    GroupWiring.bind(this, aftermath::changes, failover);
    replica.onRoleChange(this::roleChanged);
    replica.onReplacement(this::allDataChange);
    effects.onServed(this::servedBlocked);
    effects.onFlushOfEverything(persistence::flushed);
    primary.brake(sessions.pause());
    nodeSettings.onChange(this::applyRole);
    config.afterChange("import-mode", this::applyRole);
    config.onChange("key-load-delay", this::applyLoadDelay);
    applyLoadDelay();
    config.onChange("vigil-min-sentinels-to-write", this::applyLease);
    applyLease();
    config.onChange("tracking-table-max-keys", this::limitTracking);
    limitTracking();
    config.onChange("vigil-script-memory", scripting::limitMemory);
    if (cluster != null) {
      cluster.follow(observed, statistics.meters());
    }
    table.addAll(commands());
    info.register();
    observed.onReset(keyspace.stats()::reset);
    observed.onReset(housekeeper.movingTime()::reset);
    observed.onReset(sessions.counters()::reset);
    observed.onReset(replicationCounters::reset);
    observed.onReset(access.log()::forgetCounts);
  }

  private void bindGate() {
    ReplyGate gate =
        new ReplyGate(
            env,
            primary,
            propagation,
            replicationSettings,
            lease,
            appendOnlyFile::beforeOutput,
            dispatcher::boundaryNanos);
    primary.gate(gate);
    core.gate(gate);
    aftermath.gate(gate);
    effects.gate(gate);
    pubSub.beforeMessage(gate::beforeMessage);
    env.network().beforeOutput(gate::beforeOutput);
  }

  private void followAppendOnly(ConfigRegistry config) {
    appendOnlyFile.onSynced(primary::moreSaved);
    replica.savedOffset(appendOnlyFile::syncedOffset);
    replica.appendOnly(appendOnlyFile::isEnabled);
    config.onChange("appendonly", this::applyAppendOnly);
    config.onChange(
        "aof-disable-auto-gc",
        () -> {
          appendOnlyFile.deleteHistory();
          return null;
        });
  }

  private String applyAppendOnly() {
    boolean wanted = settings.appendOnly.get();
    if (wanted && !appendOnlyFile.isEnabled()) {
      return appendOnlyFile.turnOn() ? null : "Unable to turn on AOF. Check server logs.";
    }
    if (!wanted) {
      appendOnlyFile.turnOff();
    }
    return null;
  }

  /** The default user's password is what {@code requirepass} says, each time it is said. */
  static void followRequiredPassword(ConfigRegistry config, AccessControl access) {
    config.afterChange("requirepass", access::applyRequiredPassword);
  }

  private String applyLoadDelay() {
    loading.keyDelayMicros(settings.keyLoadDelayMicros.getInt());
    return null;
  }

  private String applyLease() {
    lease.needed(settings.vigilMinSentinelsToWrite.getInt());
    return null;
  }

  private String limitTracking() {
    tracking.maxKeys(settings.trackingTableMaxKeys.get());
    return null;
  }

  /** The open snapshot has made a step: it may hold more again. */
  private void releaseWriters() {
    if (keyspace.snapshotHeldBytes() == 0) {
      sessions.delayedWriters().releaseAll();
    } else if (!conditions.isSnapshotFull()) {
      sessions.delayedWriters().releaseOne();
    }
  }

  private List<CommandSpec> commands() {
    List<CommandSpec> specs = new ArrayList<>();
    specs.addAll(AclCommands.all());
    specs.addAll(ClientCommands.all());
    specs.addAll(ConnectionCommands.all());
    specs.addAll(IntrospectionCommands.all());
    specs.addAll(PubSubCommands.all());
    specs.add(ShutdownCommand.SHUTDOWN);
    specs.addAll(DataCommands.all());
    specs.addAll(new MemoryCommands(memory::facts).all());
    specs.addAll(
        DebugCommands.all(
            new NodeLevers(
                env,
                stream,
                observed,
                new DataReload(env, persistence, loading, functionFiles(), appendOnlyStart()),
                appendOnlyFile,
                housekeeper,
                scripting,
                persistence.settings(),
                cluster())));
    StatusCommands status = new StatusCommands(observed);
    specs.add(status.info());
    specs.addAll(new LogCommands(observed).all());
    specs.add(
        new HotkeyCommands(env, statistics.meters(), cluster == null ? null : cluster()::slots)
            .hotkeys());
    specs.add(new ConfigCommands(observed, loading::isActive).config());
    specs.add(new LatencyCommands(observed).latency());
    specs.add(new ModuleCommands(env.log()).module());
    specs.addAll(new SaveCommands(persistence).all());
    specs.add(new RewriteCommand(appendOnlyFile).spec());
    specs.add(new BackupCommands(backup).backup());
    specs.addAll(new DumpCommands(persistence.settings()).all());
    specs.addAll(
        new ReplicationCommands(env, appendOnlyFile, primary, replica, failover, lease).all());
    specs.add(migrate.spec());
    specs.addAll(new ClusterCommands(cluster()).all());
    specs.addAll(scripting.commands(functionFiles()));
    return specs;
  }

  private Keyspace.Options keyspaceOptions() {
    return new Keyspace.Options(
        settings.databases.getInt(),
        env.entropy().nextLong(),
        env.host().dataLimitBytes(),
        env.host().checksMemory(),
        settings.clusterEnabled.get());
  }

  // ---- start and end

  /**
   * Makes the users that the configuration or the ACL file has. {@link #start} does so where it was
   * not done before; a process does it first, to report what is wrong with them.
   */
  public void loadUsers() throws ConfigError {
    access.loadAtStart();
  }

  /**
   * Reads the file of the cluster's configuration, where this node is in one. {@link #start} does
   * so where it was not done before; a process does it first, to report what is wrong with the
   * file.
   */
  public void openCluster() throws ConfigError {
    cluster().open();
  }

  /** The cluster that this node is in, or null. */
  public Cluster cluster() {
    return cluster == null ? null : cluster.cluster();
  }

  /**
   * Loads the data file, then starts to follow a primary, if one is configured, and the clockwork.
   */
  public void start(Runnable ready) {
    requireUsers(access);
    eviction.logLimit(env.log());
    if (settings.replicaOf.host() != null) {
      replica.configure(settings.replicaOf.host(), settings.replicaOf.port());
    }
    if (cluster != null) {
      requireCluster();
      cluster().restoreRole();
    }
    applyRole();
    outOfMemoryScore.apply();
    String preload = settings.preloadFile.get();
    if (settings.appendOnly.get() && preload.isEmpty()) {
      appendOnlyStart().run(position -> loaded(position, ready));
    } else if (appendOnlyStart().findFiles()) {
      if (preload.isEmpty()) {
        loadDataFile(persistence.settings().dataFileName, ready);
      } else {
        preload(preload, ready);
      }
    }
  }

  /** {@code preload-file}: starts with these data, not with those of the node's own files. */
  private void preload(String source, Runnable ready) {
    String path = source.substring(source.indexOf(':') + 1);
    env.log().warning("Loading " + path + " and not this node's own files, as preload-file says");
    if (!env.disk().exists(path)) {
      env.log().warning("Fatal error: there is no file " + path + ", which preload-file names");
      env.host().exit(1);
    } else if (source.startsWith("rdb:")) {
      loadDataFile(path, () -> appendToPreloaded(ready));
    } else {
      appendOnlyStart().load(path, () -> loaded(null, () -> appendToPreloaded(ready)));
    }
  }

  /** The append-only file that was there is replaced as soon as the data are written. */
  private void appendToPreloaded(Runnable ready) {
    if (settings.appendOnly.get() && !appendOnlyFile.turnOn()) {
      env.host().exit(1);
      return;
    }
    ready.run();
  }

  private void loadDataFile(String path, Runnable ready) {
    new DataFileLoad(
            env,
            persistence,
            loading,
            path,
            new KeyspaceDataSet(keyspace, functionFiles(), env.log()).loadBeside(),
            replica.isReplica(),
            new AfterLoading(ready))
        .start();
  }

  private AppendOnlyStart appendOnlyStart() {
    return new AppendOnlyStart(env, appendOnlyFile, this::appendOnlyFileLoad);
  }

  /** Makes what loads the append-only file in the place of all data. */
  AofLoad appendOnlyFileLoad(AofFiles files, AofLoad.Owner owner) {
    return new AofLoad(
        env,
        persistence,
        loading,
        files,
        new KeyspaceDataSet(keyspace, functionFiles(), env.log()),
        sessions,
        core,
        settings.aofLoadTruncated.get(),
        owner);
  }

  /** What follows from the data file at the start. */
  private final class AfterLoading implements DataFileLoad.Owner {
    private final Runnable ready;

    AfterLoading(Runnable ready) {
      this.ready = ready;
    }

    @Override
    public void expired(int database, byte[] key) {
      stream.activate();
      propagation.also(database, Propagation.deletion("DEL", key));
      propagation.flushOutsideUnit();
    }

    @Override
    public void loaded(FileFacts facts) {
      Node.this.loaded(facts == null ? null : facts.position(), ready);
    }
  }

  static void requireUsers(AccessControl access) {
    if (!access.isLoaded()) {
      try {
        access.loadAtStart();
      } catch (ConfigError e) {
        throw new IllegalStateException(e.getMessage(), e);
      }
    }
  }

  private void requireCluster() {
    try {
      openCluster();
    } catch (ConfigError e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  private void loaded(Position position, Runnable ready) {
    replica.member().loaded(position, !settings.preloadFile.get().isEmpty());
    housekeeper.start();
    primary.start();
    replica.start();
    if (cluster != null && !joinCluster()) {
      return;
    }
    ready.run();
  }

  private boolean joinCluster() {
    if (cluster.hasMisplacedKeys()) {
      env.log()
          .warning(
              "You can't have keys in a DB different than DB 0 when in Cluster mode. Exiting.");
      env.host().exit(1);
      return false;
    }
    cluster().start();
    return true;
  }

  /**
   * Stops the clockwork, lets go of the primary and closes the append-only file; for a node that
   * ends without its process.
   */
  public void stop() {
    housekeeper.stop();
    eviction.stop();
    if (cluster != null) {
      cluster().stop();
    }
    primary.stop();
    replica.stop();
    appendOnlyFile.turnOff();
    backup.stop();
  }

  /** This node's part in the end of its process; {@code pidFile} is null when there is none. */
  public ShutdownSequence.Owner shutdownOwner(String pidFile, Runnable stopListening) {
    return new NodeEnd(
        settings,
        persistence,
        appendOnlyFile,
        loading,
        scripting,
        primary,
        sessions.pause(),
        new Succession(
            services,
            settings.vigilHandOverAtShutdown,
            primary,
            replica,
            cluster(),
            observed::rewriter),
        pidFile,
        stopListening);
  }

  /** Binds what SHUTDOWN asks for. */
  public void shutdownSequence(ShutdownSequence sequence) {
    shutdown = sequence;
  }

  /** Milliseconds for which a shutdown under way still waits for replicas, or -1. */
  long shutdownInMs() {
    return shutdown == null ? -1 : shutdown.patienceLeftMs();
  }

  /** Facts at the head of a data file written now. */
  private Map<String, String> factsForFile(Persistence.Purpose purpose) {
    return new DataFileHead(env, keyspace, stream, replica).facts(purpose);
  }

  // ---- the role

  private void roleChanged() {
    applyRole();
    lease.roleChanged();
    primary.gate().abandon("the role changed before its writes were acknowledged");
    migrate.roleChanged();
    outOfMemoryScore.apply();
    effects.localDeadlines().clear();
    settings.replicaOf.adjust(replica.host(), replica.host() == null ? 0 : replica.port());
    if (replica.isReplica()) {
      sessions.forEach(this::endWaitAtReplica);
    }
  }

  /** Whoever watches a key that is there hears that it changes. */
  private void allDataChange() {
    for (int i = 0; i < keyspace.databaseCount(); i++) {
      effects.modifiedDatabase(i, -1);
    }
    effects.allKeysChanged();
    appendOnlyFile.dataReplaced();
    backup.dataReplaced();
  }

  /** Who waited for the writes of others, or for replicas, is better off at the new primary. */
  private void endWaitAtReplica(Session session) {
    BlockedReason reason = session.blockedReason();
    if (reason != BlockedReason.KEYS && reason != BlockedReason.WAIT) {
      return;
    }
    if (session.canBeRedirected()) {
      session.unblockWithError(Invocation.REDIRECTION + conditions.primaryAddress());
    } else {
      session.unblockWithError(
          "UNBLOCKED force unblock from blocking operation, instance state changed (master ->"
              + " replica?)");
      session.closeAfterReply("became a replica");
    }
  }

  /** What follows from being a primary or a replica. */
  private void applyRole() {
    boolean isReplica = replica.isReplica();
    propagation.primary(!isReplica);
    effects.localDeadlines().active(isReplica);
    core.importing(!isReplica && isImporting());
    if (!isReplica) {
      core.clientExpiry(isImporting() ? ExpiryMode.HIDE_UNLESS_WRITTEN : ExpiryMode.DELETE);
    } else if (settings.replicaReadOnly.get()) {
      core.clientExpiry(ExpiryMode.HIDE);
    } else {
      core.clientExpiry(ExpiryMode.HIDE_UNLESS_WRITTEN);
    }
  }

  /** What the clockwork asks and does. */
  private final class Chores implements Housekeeper.Tasks {
    @Override
    public int runsPerSecond() {
      return settings.hz.getInt();
    }

    @Override
    public int expiryEffort() {
      return settings.activeExpireEffort.getInt();
    }

    @Override
    public boolean mayExpire() {
      return keyspace.settings().activeExpiry
          && !replica.isReplica()
          && !isImporting()
          && !sessions.pause().isActive()
          && !loading.isLoading()
          && !sessions.exclusive().isActive()
          && !conditions.isSnapshotFull();
    }

    @Override
    public long expire(long workUnits) {
      long startNanos = clock.monotonicNanos();
      effects.lazyExpiry(settings.lazyfreeLazyExpire.get());
      effects.alone(true);
      long used = keyspace.expireStep(workUnits);
      observed.expireCycle(clock.monotonicNanos() - startNanos, clock.wallMs() / 1000);
      effects.alone(false);
      // Who waits for a stream that has come to its end is told so.
      core.serveBlocked();
      return used;
    }

    @Override
    public void everyRun() {
      if (!loading.isLoading()) {
        persistence.tick();
      }
      if (conditions.isSnapshotFull()) {
        primary.dropSlowestReceiver();
      }
      if (!loading.isActive()) {
        appendOnlyFile.tick();
        backup.tick();
      }
      tracking.limit();
      expireLocal();
      if (!loading.isLoading()) {
        core.serveDue();
      }
      info.sample(clock.monotonicMs());
      memory.sample();
    }

    private void expireLocal() {
      if (sessions.exclusive().isActive()) {
        return;
      }
      if (effects.localDeadlines().count() > 0 && keyspace.settings().activeExpiry) {
        keyspace.setWallMs(clock.wallMs());
        effects.alone(true);
        effects.localDeadlines().expire();
        effects.alone(false);
      }
    }

    @Override
    public void everySecond() {
      nodeSettings.applyPort();
      env.host().holds(memory.heldBytes());
    }
  }

  // ---- what commands ask

  @Override
  public String roleName() {
    return replica.isReplica() ? "replica" : "master";
  }

  @Override
  public String mode() {
    return isClustered() ? "cluster" : "standalone";
  }

  @Override
  public boolean isImporting() {
    return settings.importMode.get();
  }

  @Override
  public boolean isClustered() {
    return cluster != null;
  }

  @Override
  public int databases() {
    return settings.databases.getInt();
  }

  @Override
  public void shutdown(ShutdownRequest request, Invocation in) {
    ShutdownEnd.of(shutdown, request, in);
  }

  // ---- parts

  public Sessions sessions() {
    return sessions;
  }

  public Services services() {
    return services;
  }

  /** What this node knows of itself. */
  public Observations observed() {
    return observed;
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  /** For how long there has been something to move out of sparse slabs. */
  SpanTime movingTime() {
    return housekeeper.movingTime();
  }

  MemoryUse memory() {
    return memory;
  }

  Eviction eviction() {
    return eviction;
  }

  public ReplicationStream stream() {
    return stream;
  }

  public Propagation propagation() {
    return propagation;
  }

  public Persistence persistence() {
    return persistence;
  }

  public AppendOnlyFile appendOnlyFile() {
    return appendOnlyFile;
  }

  public LoadState loading() {
    return loading;
  }

  public PrimarySide primary() {
    return primary;
  }

  public ReplicaSide replica() {
    return replica;
  }

  /** Who may do what. */
  public AccessControl access() {
    return access;
  }

  /** True while this node is a primary that Sentinels let write, or that need not ask them. */
  public boolean mayWrite() {
    return !replica.isReplica() && lease.isHeld() && !replica.consensus().refusesClients();
  }

  /** The replication section of INFO. */
  public ReplicationInfo replicationInfo() {
    return new ReplicationInfo(
        primary, replica, replicationSettings, replicationCounters, failover, lease);
  }

  /** Keys with a deadline that clients of a writable replica made. */
  int localDeadlines() {
    return effects.localDeadlines().count();
  }

  /** Connections that MIGRATE keeps to other servers. */
  int migrateConnections() {
    return migrate.keptConnections();
  }

  /** Scripts and functions. */
  Scripting scripting() {
    return scripting;
  }

  public ReplicationCounters replicationCounters() {
    return replicationCounters;
  }
}
