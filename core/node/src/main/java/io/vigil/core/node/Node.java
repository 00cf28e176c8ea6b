package io.vigil.core.node;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.cluster.Cluster;
import io.vigil.core.command.common.Monitors;
import io.vigil.core.command.common.Services;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.LongCommands;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.IoCounters;
import io.vigil.core.eviction.Eviction;
import io.vigil.core.eviction.MemoryAdmission;
import io.vigil.core.eviction.MemoryReclaim;
import io.vigil.core.eviction.MemoryUse;
import io.vigil.core.eviction.SnapshotThrottle;
import io.vigil.core.execution.Aftermath;
import io.vigil.core.execution.CommandCore;
import io.vigil.core.execution.CopiedData;
import io.vigil.core.execution.Guards;
import io.vigil.core.execution.NodeEffects;
import io.vigil.core.execution.ProtectedCommands;
import io.vigil.core.execution.Statistics;
import io.vigil.core.forwarding.NearCaches;
import io.vigil.core.group.Group;
import io.vigil.core.info.InfoSections;
import io.vigil.core.info.MemorySection;
import io.vigil.core.info.PersistenceSection;
import io.vigil.core.info.StatsSection;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.lifecycle.Housekeeper;
import io.vigil.core.lifecycle.Lifecycle;
import io.vigil.core.lifecycle.NodeEnd;
import io.vigil.core.lifecycle.OutOfMemoryScore;
import io.vigil.core.lifecycle.PeriodicTasks;
import io.vigil.core.lifecycle.RoleEffects;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.migrate.MigrateCommand;
import io.vigil.core.observe.InfoRegistry;
import io.vigil.core.observe.Observations;
import io.vigil.core.observe.SpanTime;
import io.vigil.core.observe.StepTimes;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.backup.Backup;
import io.vigil.core.persist.load.AofTruncation;
import io.vigil.core.persist.load.DataLoader;
import io.vigil.core.persist.load.FunctionFiles;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.FileWatch;
import io.vigil.core.persist.store.KeyspaceSnapshot;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.SaveState;
import io.vigil.core.propagation.KeyspaceEvents;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.pubsub.PubSub;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.replication.primary.PrimarySide;
import io.vigil.core.replication.replica.DataFileHead;
import io.vigil.core.replication.replica.Lineage;
import io.vigil.core.replication.replica.ReplicaSide;
import io.vigil.core.role.ConsensusLog;
import io.vigil.core.role.NodeRole;
import io.vigil.core.role.Replication;
import io.vigil.core.role.ReplicationInfo;
import io.vigil.core.script.LoadedScripts;
import io.vigil.core.script.Scripting;
import io.vigil.core.search.Search;
import io.vigil.core.session.Sessions;
import io.vigil.core.shared.ImportEntry;
import io.vigil.core.shared.SharedState;
import io.vigil.core.shared.SharedUsers;
import io.vigil.core.spec.CommandClock;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Dispatcher;
import io.vigil.core.tracking.Tracking;
import io.vigil.core.type.DataTypes;
import io.vigil.core.type.builtin.BuiltinTypes;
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
public final class Node {

  // Package-private for the other wiring classes. Subsystems receive only the parts they use.
  final Env env;
  final Settings settings;
  final NodeMode mode;
  final Observations observed;
  final Sessions sessions;
  final Services services;
  final Keyspace keyspace;
  final KeyspaceEvents events;
  final NodeEffects effects;
  final NodeConditions conditions;
  final Statistics statistics;
  final CommandCore core;
  final Scripting scripting;
  final FunctionFiles functions;
  final ReplicationStream stream;
  final Propagation propagation;
  final LoadState loading;
  final Persistence persistence;
  final AppendOnlyFile aof;
  final Backup backup;
  private final DataSet data;
  final DataLoader loader;
  final Replication replication;
  final MigrateCommand migrate;
  final Search search;

  /** Null unless users, scripts and settings are replicated. */
  final SharedState shared;

  /** Null if {@link #shared} is not. */
  final ImportEntry importEntry;

  /** Null unless this node shares only the changes of users. */
  final SharedUsers sharedUsers;

  final MemoryUse memory;
  final SnapshotThrottle throttle;
  final Eviction eviction;
  final OutOfMemoryScore outOfMemoryScore;
  final RoleEffects roleEffects;
  final Housekeeper housekeeper;
  private final Lifecycle lifecycle;
  MemoryReclaim reclaim;
  ShutdownSequence shutdown;

  /** A node with the initial value of every setting. */
  public Node(Env env) {
    this(env, new ConfigRegistry(new Settings(env.host())));
  }

  public Node(Env env, ConfigRegistry config) {
    this(env, config, BuiltinTypes.ALL);
  }

  public Node(Env env, ConfigRegistry config, DataTypes types) {
    this.env = env;
    settings = config.settings();
    observed = new Observations(config, InfoRegistry.ofServer());
    sessions = new Sessions(settings, env.clock(), env.timers(), env.log());
    loading = new LoadState(env.clock(), env.timers());
    mode = NodeMode.of(this);
    CommandClock clock = new CommandClock(mode.clock());
    Tracking tracking = new Tracking(env.timers(), env.entropy().nextLong());
    stream = new ReplicationStream(env.entropy().nextId(), settings.replBacklogBytes.get());
    propagation = new Propagation(stream);
    keyspace = new Keyspace(settings, types.valueTypes(), keyspaceOptions());
    keyspace.memory().setSource(env.host()::newArray);
    keyspace.settings().kernels = env.host().kernels();
    conditions = new NodeConditions(sessions.exclusive(), loading);
    String secret = env.entropy().nextId();
    services = newServices(clock, tracking, secret);

    persistence = newPersistence(types);
    FileWatch.startForServer(env, observed, persistence);
    aof = new AppendOnlyFile(env, observed, persistence, propagation, stream);
    backup = new Backup(env, settings, persistence, propagation);

    statistics = new Statistics(observed, clock);
    Aftermath aftermath =
        new Aftermath(services, propagation, persistence.state(), keyspace, observed.steps);
    Dispatcher dispatcher =
        new Dispatcher(
            services.table(), clock, List.of(statistics, aftermath), statistics::rejected);
    events = new KeyspaceEvents(services.pubSub());
    effects = new NodeEffects(sessions.watches(), tracking, events, propagation, keyspace);
    keyspace.bindEffects(effects);
    search = new Search(env, keyspace, types, propagation, new SearchConditions(this));
    DataInvocation invocation = new DataInvocation(services, dispatcher, keyspace, effects);
    core = new CommandCore(services, dispatcher, invocation, observed);
    invocation.longCommands(new LongCommands(invocation, sessions.exclusive(), env.timers(), core));
    DataInvocation scriptCalls = new DataInvocation(services, dispatcher, keyspace, effects);
    scripting = new Scripting(services, settings, scriptCalls, conditions);
    functions = new FunctionFiles(scripting.functions(), persistence);

    data = new DataSet(keyspace, types, functions, env.log());
    loader = new DataLoader(env, settings, persistence, aof, loading, data, sessions, core);
    Replication.Execution execution =
        new Replication.Execution(
            core, dispatcher::boundaryNanos, aftermath::changes, observed::rewriter);
    replication =
        new Replication(services, propagation, stream, persistence, aof, data, loading, execution);
    replication.fitness.bind(mode);
    migrate = newMigrate();
    shared = settings.sharesState() ? newSharedState() : null;
    importEntry = shared == null ? newImportEntry() : null;
    sharedUsers = shared == null && settings.vigilSharedState.is("users") ? newSharedUsers() : null;
    mode.create(data, secret);
    memory = newMemoryUse();
    throttle = new SnapshotThrottle(settings, sessions, keyspace, persistence, memory);
    eviction =
        new Eviction(services, observed, keyspace, memory, loading, replication, throttle, effects);
    outOfMemoryScore = new OutOfMemoryScore(env.host(), env.log(), settings, role()::isReplica);
    roleEffects = newRoleEffects();
    NodeSettings.bind(this);
    housekeeper = newHousekeeper(registerInfo());
    lifecycle = newLifecycle();

    bindClients(aftermath);
    bindMemory();
    bindPersistence();
    bindReplication(aftermath);
    services.table().addAll(NodeCommands.of(this));
    roleEffects.apply();
  }

  private Keyspace.Options keyspaceOptions() {
    boolean sharded = settings.vigilShards.isSet();
    return new Keyspace.Options(
        settings.databases.getInt(),
        env.entropy().nextLong(),
        env.host().dataLimitBytes(),
        env.host().checksMemory(),
        mode.isClustered() || sharded,
        sharded ? settings.vigilShardsDatabase.getInt() : Keyspace.Options.NOT_SPREAD);
  }

  private Services newServices(CommandClock clock, Tracking tracking, String secret) {
    CommandTable table =
        new CommandTable(new Guards(conditions, new ProtectedCommands(settings)::judge));
    AccessControl access = new AccessControl(env, settings, table, sessions);
    String runId = mode.runId(secret);
    return new Services(
        env, clock, table, sessions, access, new PubSub(), tracking, new Monitors(), mode, runId);
  }

  private Persistence newPersistence(DataTypes types) {
    return new Persistence(
        env,
        settings,
        types,
        new SaveState(),
        () -> new KeyspaceSnapshot(keyspace, scripting.functions().current().sources()),
        () -> scripting.functions().current().sources(),
        this::fileFacts,
        keyspace);
  }

  private Map<String, String> fileFacts(Persistence.Purpose purpose) {
    Map<String, String> facts =
        new DataFileHead(
                env, keyspace, stream, replica(), mode.openSlots(), aof.recorder.relation())
            .facts(purpose);
    if (shared != null && purpose != Persistence.Purpose.SLOTS) {
      shared.addTo(facts);
    } else if (purpose != Persistence.Purpose.SLOTS) {
      importEntry.addTo(facts);
    }
    if (sharedUsers != null && purpose != Persistence.Purpose.SLOTS) {
      sharedUsers.addTo(facts);
    }
    return facts;
  }

  private SharedState newSharedState() {
    SharedState state =
        new SharedState(
            services,
            observed.config,
            new LoadedScripts(scripting),
            replication,
            new SharedState.Data(
                propagation,
                stream,
                loading,
                persistence.state(),
                aof,
                () -> scripting.functions().current().sourcesByName(),
                functions,
                () -> keyspace.size() == 0));
    data.share(state);
    return state;
  }

  private ImportEntry newImportEntry() {
    ImportEntry entry = new ImportEntry(replication, propagation, loading, persistence.state());
    data.share(entry);
    return entry;
  }

  private SharedUsers newSharedUsers() {
    SharedUsers users = new SharedUsers(services, replication, propagation, loading, importEntry);
    data.share(users);
    return users;
  }

  private RoleEffects newRoleEffects() {
    return new RoleEffects(
        settings, sessions, role(), replication.service, core, effects, migrate, outOfMemoryScore);
  }

  private MigrateCommand newMigrate() {
    return new MigrateCommand(
        env.withClock(mode.clock()),
        replication.gate,
        keyspace,
        effects,
        persistence,
        sessions.pause(),
        settings.tlsCluster::get,
        mode.isClustered());
  }

  private MemoryUse newMemoryUse() {
    CopiedData copies = new CopiedData(services, settings, keyspace, conditions);
    scripting.copies(copies);
    return new MemoryUse(
        observed.stats,
        env.host(),
        keyspace,
        sessions,
        stream,
        aof,
        copies::usedBytes,
        mode::linkBytes,
        scripting);
  }

  /** Returns the section whose rates need periodic sampling. */
  private StatsSection registerInfo() {
    SpanTime defragTime = new SpanTime(services.clock()::monotonicNanos);
    IoCounters io = env.network().ioCounters();
    StatsSection stats =
        new StatsSection(
            services,
            observed,
            keyspace,
            memory,
            eviction,
            scripting,
            replication.counters,
            migrate,
            effects.localDeadlines(),
            io,
            defragTime);
    new InfoSections(services, observed, keyspace)
        .register(
            new MemorySection(
                env.host(), settings, sessions, keyspace, memory, eviction, scripting),
            new PersistenceSection(env.clock(), sessions, keyspace, loading, persistence, aof),
            stats,
            new ReplicationInfo(replication));
    observed.info.section("search", search::writeInfo);
    observed.onReset(keyspace.stats()::reset);
    observed.onReset(io::reset);
    observed.onReset(defragTime::reset);
    observed.onReset(scripting::resetStats);
    observed.onReset(sessions.counters()::reset);
    observed.onReset(replication.counters::reset);
    observed.onReset(access().log()::forgetCounts);
    return stats;
  }

  private Housekeeper newHousekeeper(StatsSection stats) {
    PeriodicTasks tasks =
        new PeriodicTasks(
            services,
            observed,
            keyspace,
            core,
            effects,
            loading,
            persistence,
            aof,
            backup,
            replication,
            throttle,
            memory,
            eviction,
            stats,
            search);
    return new Housekeeper(services, keyspace, observed.steps, stats.movingTime(), tasks);
  }

  private Lifecycle newLifecycle() {
    return new Lifecycle(
        env,
        settings,
        access(),
        loader,
        backup,
        propagation,
        stream,
        replication,
        mode,
        roleEffects,
        eviction,
        housekeeper);
  }

  // ---- callbacks from lower layers to higher ones

  private void bindClients(Aftermath aftermath) {
    sessions.runner(core);
    sessions.onError(observed.errors::count);
    sessions.onCutShort(statistics::cutShort);
    sessions.onDeparture(services.pubSub()::forget);
    sessions.onDeparture(services.tracking()::disable);
    sessions.onDeparture(services.monitors()::remove);
    services.pubSub().lateWriters(services.tracking()::lateWriter);
    effects.onServed(
        (invocation, nanos) -> {
          statistics.served(invocation, nanos);
          aftermath.served(invocation);
        });
  }

  private void bindMemory() {
    reclaim = new MemoryReclaim(services, keyspace, memory, eviction, primary(), aof, persistence);
    conditions.bind(
        this,
        new MemoryAdmission(services, keyspace, propagation, memory, eviction, reclaim, effects));
    sessions.backpressure().supply(reclaim);
    primary().budget(sessions.budget());
    propagation.budget(sessions.budget());
    services.tracking().budget(sessions.budget());
  }

  private void bindPersistence() {
    // Keys that are loaded before the first command need a time of last use too.
    keyspace.setWallMs(services.clock().wallMs());
    persistence.onStep(
        nanos -> {
          observed.steps.add(StepTimes.Kind.SNAPSHOT, nanos);
          throttle.releaseWriters();
        });
    persistence.onClosed(sessions.delayedWriters()::releaseAll);
    sessions.exclusive().onChange(() -> persistence.hold(sessions.exclusive().isActive()));
    sessions.exclusive().onBusy(loading::stopHoldingClients);
    loading.onGrown(sessions.awaitingData()::releaseAll);
    loading.onStep(nanos -> observed.steps.add(StepTimes.Kind.LOAD, nanos));
    effects.persistence(persistence);
  }

  private void bindReplication(Aftermath aftermath) {
    replication.graphRequests(search::graphWanted);
    core.gate(replication.gate);
    aftermath.gate(replication.gate);
    aftermath.onLocalWrite(replication.replica::wroteLocally);
    effects.gate(replication.gate);
    mode.bind(new ConsensusLog(replication, settings.requirePass::orNull));
    if (shared != null) {
      observed.info.section("replication", out -> shared.writeInfo(InfoLines.into(out)));
    } else {
      observed.info.section("replication", out -> importEntry.writeInfo(InfoLines.into(out)));
    }
    Lineage lineage = replication.lineage;
    lineage.managers(
        mode.isClustered(),
        () ->
            services
                .pubSub()
                .hasSubscriber(
                    PubSub.Kind.CHANNEL,
                    StandaloneMode.HELLO_CHANNEL,
                    each -> each.identity().mayActAsSentinel()));
    lineage.recordWatched(loader.damagedFiles()::recordManaged);
    replica().rewind().bind(new AofTruncation(env, settings, aof, loader));
    // Hello messages and PINGs move the offset; a primary that forgot them would seem to have lost
    // data.
    aof.recordPositions(
        () ->
            stream.isActive() || (!mode.isClustered() && lineage.isManaged())
                ? lineage.stored()
                : null,
        () -> !role().isReplica() && (lineage.isManaged() || stream.isActive()));
    role()
        .onChange(
            () -> {
              eviction.leaveRoomForState();
              roleEffects.changed();
              if (sharedUsers != null) {
                sharedUsers.roleChanged();
              }
            });
    role().onPrimaryConfirmed(roleEffects::redirectBlocked);
    replication.replica.onReplacement(
        () -> {
          effects.dataReplaced();
          aof.dataReplaced();
          backup.dataReplaced();
        });
  }

  // ---- startup and shutdown

  /** Loads the data and starts replication and periodic tasks, then runs {@code ready}. */
  public void start(Runnable ready) {
    if (shared != null) {
      shared.start();
    } else if (sharedUsers != null) {
      sharedUsers.start();
    }
    lifecycle.start(ready);
  }

  private void finishSharedFiles() {
    if (shared != null) {
      shared.beforeShutdown();
    }
    if (sharedUsers != null) {
      sharedUsers.beforeShutdown();
    }
  }

  /** This node's part in the end of its process; {@code pidFile} is null when there is none. */
  public ShutdownSequence.Owner shutdownOwner(String pidFile, Runnable stopListening) {
    return new NodeEnd(
        env,
        settings,
        persistence,
        aof,
        loading,
        scripting,
        replication,
        sessions.pause(),
        mode,
        this::finishSharedFiles,
        pidFile,
        stopListening);
  }

  /** Binds what SHUTDOWN asks for. */
  public void shutdownSequence(ShutdownSequence sequence) {
    shutdown = sequence;
    observed.info.section("server", sequence::writeInfo);
  }

  // ---- parts

  public NodeMode mode() {
    return mode;
  }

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
    return aof;
  }

  public LoadState loading() {
    return loading;
  }

  public PrimarySide primary() {
    return replication.primary;
  }

  public NodeRole role() {
    return replication.role;
  }

  public ReplicaSide replica() {
    return replication.replica;
  }

  /** Who may do what. */
  public AccessControl access() {
    return services.access();
  }

  public Replication replication() {
    return replication;
  }

  /** For {@code embed} and tests; null unless cluster mode is enabled. */
  public Cluster cluster() {
    return mode instanceof ClusterMode own ? own.cluster : null;
  }

  /** Likewise; null unless {@code vigil-group} is set. */
  public Group group() {
    return mode instanceof GroupMode own ? own.group : null;
  }

  /** Null unless {@code vigil-group} is set. */
  public NearCaches nearCaches() {
    return mode instanceof GroupMode own ? own.nearCaches() : null;
  }

  public Scripting scripting() {
    return scripting;
  }

  /** Null unless users, scripts and settings are replicated. */
  public SharedState shared() {
    return shared;
  }

  /** Null unless this node shares only the changes of users. */
  public SharedUsers sharedUsers() {
    return sharedUsers;
  }
}
