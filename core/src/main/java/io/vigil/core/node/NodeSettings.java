package io.vigil.core.node;

import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.NumberDirective;
import io.vigil.core.config.Settings;
import io.vigil.core.config.TimeSeriesDefaults;
import io.vigil.core.env.Host;
import io.vigil.core.keyspace.EvictionPolicy;
import io.vigil.core.keyspace.FilterSettings;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.ListLimits;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.link.Credentials;
import io.vigil.core.persist.store.PersistenceSettings;
import io.vigil.core.rdb.FieldTtlFormat;
import io.vigil.core.replication.ReplicationSettings;
import io.vigil.core.replication.ReplicationSettings.DisklessLoad;
import io.vigil.core.session.ClientSettings;
import io.vigil.core.session.SessionLimits;
import java.util.function.Consumer;

/** Hands configured values to the parts that use them, at the start and after each CONFIG SET. */
final class NodeSettings {
  private static final String[] DATA = {
    "lfu-log-factor",
    "lfu-decay-time",
    "hll-sparse-max-bytes",
    "hash-max-listpack-entries",
    "hash-max-listpack-value",
    "set-max-intset-entries",
    "set-max-listpack-entries",
    "set-max-listpack-value",
    "zset-max-listpack-entries",
    "zset-max-listpack-value",
    "stream-node-max-bytes",
    "stream-node-max-entries",
    "stream-idmp-duration",
    "stream-idmp-maxsize",
    "array-slice-size",
    "bf-error-rate",
    "bf-initial-size",
    "bf-expansion-factor",
    "cf-initial-size",
    "cf-bucket-size",
    "cf-max-iterations",
    "cf-expansion-factor",
    "cf-max-expansions",
    "ts-compaction-policy",
    "ts-retention-policy",
    "ts-duplicate-policy",
    "ts-chunk-size-bytes",
    "ts-encoding",
    "ts-ignore-max-time-diff",
    "ts-ignore-max-val-diff",
    "maxmemory-policy",
    "maxmemory-samples",
    "activedefrag",
    "active-defrag-threshold-lower",
    "active-defrag-ignore-bytes",
    "notify-keyspace-events",
    "save",
    "dbfilename",
    "rdbcompression",
    "vigil-rdb-format",
    "stop-writes-on-bgsave-error",
    "rdb-key-save-delay"
  };
  private static final String[] REPLICATION = {
    "repl-timeout",
    "repl-ping-replica-period",
    "repl-diskless-sync",
    "vigil-always-sync-field-ttls",
    "vigil-always-sync-module-types",
    "repl-diskless-sync-delay",
    "repl-diskless-sync-max-replicas",
    "repl-diskless-load",
    "repl-backlog-size",
    "repl-backlog-ttl",
    "min-replicas-to-write",
    "min-replicas-max-lag",
    "masterauth",
    "masteruser",
    "replica-announce-ip",
    "replica-announce-port",
    "bind-source-addr",
    "replica-priority",
    "replica-read-only",
    "replica-serve-stale-data",
    "replica-announced",
    "rdb-del-sync-files",
    "vigil-tail-files",
    "vigil-tail-size",
    "vigil-backlog-memory",
    "vigil-backlog-limit",
    "vigil-min-replicas-to-answer"
  };

  private final Node node;
  private final Settings settings;
  private final SessionLimits clients;
  private final Keyspace keyspace;
  private final PersistenceSettings persistence;
  private final ReplicationSettings replication;

  NodeSettings(Node node) {
    ConfigRegistry registry = node.observed.config;
    this.node = node;
    this.settings = node.settings;
    this.clients = node.sessions.limits();
    this.keyspace = node.keyspace;
    this.persistence = node.persistence.settings();
    this.replication = node.replication.settings;
    follow(registry, this::applyClients, ClientSettings.NAMES);
    registry.onChange("maxclients", () -> applyMostClients(node.env.host()));
    follow(registry, this::applyData, DATA);
    registry.afterChange("vigil-redis-version", this::applyThresholds);
    follow(registry, this::applyReplication, REPLICATION);
    follow(registry, this::applyMemoryLimit, new String[] {"maxmemory"});
    applyClients();
    applyData();
    applyReplication();
    followSingleDirectives(registry);
  }

  private void followSingleDirectives(ConfigRegistry registry) {
    registry.afterChange("requirepass", node.access()::applyRequiredPassword);
    follow(registry, this::applyCredentials, new String[] {"requirepass"});
    registry.afterChange("import-mode", node.roleEffects::apply);
    registry.afterChange("aof-disable-auto-gc", node.aof::deleteHistory);
    registry.onChange("appendonly", this::applyAppendOnly);
    registry.onChange("oom-score-adj", node.outOfMemoryScore::apply);
    registry.onChange("oom-score-adj-values", node.outOfMemoryScore::apply);
    registry.onChange("vigil-script-memory", node.scripting::limitMemory);
    bind(settings.keyLoadDelayMicros, value -> node.loading.keyDelayMicros(value.getInt()));
    bind(settings.loadingProcessEventsIntervalBytes, value -> node.loading.youngBytes(value.get()));
    bind(settings.vigilMinSentinelsToWrite, value -> node.replication.lease.needed(value.getInt()));
    bind(settings.trackingTableMaxKeys, value -> node.services.tracking().maxKeys(value.get()));
  }

  /** Applies the directive now and after each change. */
  private void bind(NumberDirective directive, Consumer<NumberDirective> apply) {
    node.observed.config.afterChange(directive.name(), () -> apply.accept(directive));
    apply.accept(directive);
  }

  private String applyAppendOnly() {
    boolean wanted = settings.appendOnly.get();
    if (wanted && !node.aof.isEnabled()) {
      return node.aof.turnOn() ? null : "Unable to turn on AOF. Check server logs.";
    }
    if (!wanted) {
      node.aof.turnOff();
    }
    return null;
  }

  private void applyMemoryLimit() {
    applyClients();
    applyEviction();
    applyMoving();
    node.eviction.limitChanged();
  }

  private void follow(ConfigRegistry registry, Runnable apply, String[] names) {
    ConfigRegistry.ChangeHook hook =
        () -> {
          apply.run();
          node.roleEffects.apply();
          return null;
        };
    for (String name : names) {
      registry.onChange(name, hook);
    }
  }

  private String applyMostClients(Host host) {
    String problem = ClientSettings.tooManyClients(settings, host);
    if (problem == null) {
      applyClients();
      node.roleEffects.apply();
    }
    return problem;
  }

  private void applyClients() {
    ClientSettings.apply(settings, clients);
  }

  private void applyData() {
    applyEviction();
    keyspace.settings().lfuLogFactor = settings.lfuLogFactor.getInt();
    keyspace.settings().lfuDecayMinutes = settings.lfuDecayMinutes.getInt();
    keyspace.settings().hllSparseMaxBytes =
        (int) Math.min(settings.hllSparseMaxBytes.get(), Integer.MAX_VALUE);
    applyThresholds();
    int classes = 0;
    for (NotifyClass each : NotifyClass.values()) {
      classes |= settings.notifyEvents.includes(each.letter()) ? each.mask() : 0;
    }
    node.events.classes(classes);
    keyspace.settings().tellsNewKeys = (classes & NotifyClass.NEW.mask()) != 0;
    keyspace.settings().tellsMisses = (classes & NotifyClass.KEY_MISS.mask()) != 0;
    persistence.dataFileName = settings.dbFilename.get();
    persistence.packsStrings = settings.rdbCompression.get();
    persistence.fieldTtls =
        settings.vigilRdbFormat.is("valkey") ? FieldTtlFormat.VALKEY : FieldTtlFormat.REDIS;
    persistence.checksums = settings.rdbChecksum.get();
    persistence.stopsWritesOnError = settings.stopWritesOnBgsaveError.get();
    persistence.keySaveDelayMicros = settings.rdbKeySaveDelayMicros.getInt();
    persistence.databases = settings.databases.getInt();
    persistence.savePoints =
        settings.savePoints.get().stream()
            .map(point -> new PersistenceSettings.SavePoint(point.seconds(), point.changes()))
            .toList();
    replication.dataFileName = settings.dbFilename.get();
  }

  private void applyEviction() {
    EvictionPolicy policy = EvictionPolicy.named(settings.maxMemoryPolicy.get());
    keyspace.settings().evictionPolicy = policy;
    keyspace.settings().evictionSamples = settings.maxMemorySamples.getInt();
    keyspace.settings().lfu = policy.countsFrequency();
    keyspace.settings().sharesIntegers = settings.maxMemoryBytes.get() == 0 || !policy.goesByUse();
  }

  /** Records are moved in any case; with {@code activedefrag} perhaps for less. */
  private void applyMoving() {
    boolean told = settings.activeDefrag.get();
    keyspace.settings().movePercent =
        told ? settings.activeDefragThresholdLower.getInt() : Integer.MAX_VALUE;
    keyspace.settings().moveFloorBytes =
        told ? settings.activeDefragIgnoreBytes.get() : Long.MAX_VALUE;
  }

  private void applyThresholds() {
    keyspace.settings().redisVersion = settings.redisVersion();
    settings.setMaxListpackEntries.defaultTo(settings.redisVersion().setMaxListpackEntries());
    keyspace.settings().hashMaxListpackEntries = settings.hashMaxListpackEntries.get();
    keyspace.settings().hashMaxListpackValue = settings.hashMaxListpackValue.get();
    keyspace.settings().setMaxIntsetEntries = settings.setMaxIntsetEntries.get();
    keyspace.settings().setMaxListpackEntries = settings.setMaxListpackEntries.get();
    keyspace.settings().setMaxListpackValue = settings.setMaxListpackValue.get();
    keyspace.settings().zsetMaxListpackEntries = settings.zsetMaxListpackEntries.get();
    keyspace.settings().zsetMaxListpackValue = settings.zsetMaxListpackValue.get();
    keyspace.settings().lists =
        new ListLimits(
            settings.listMaxListpackSize.getInt(),
            settings.listCompressDepth.getInt(),
            keyspace.settings().lists.largeBytes());
    keyspace.settings().streamNodeMaxBytes = settings.streamNodeMaxBytes.get();
    keyspace.settings().streamNodeMaxEntries = settings.streamNodeMaxEntries.get();
    keyspace.settings().streamIdmpSeconds = settings.streamIdmpSeconds.get();
    keyspace.settings().streamIdmpMost = settings.streamIdmpMost.get();
    keyspace.settings().arraySliceSize = settings.arraySliceSize.get();
    keyspace.settings().filters =
        new FilterSettings(
            settings.bloomErrorRate(),
            settings.bfInitialSize.get(),
            settings.bfExpansionFactor.get(),
            settings.cfInitialSize.get(),
            settings.cfBucketSize.get(),
            settings.cfMaxIterations.get(),
            settings.cfExpansionFactor.get(),
            settings.cfMaxExpansions.get());
    keyspace.settings().timeSeries = TimeSeriesDefaults.of(settings);
  }

  private void applyReplication() {
    replication.timeoutSeconds = settings.replTimeoutSeconds.getInt();
    replication.pingPeriodSeconds = settings.replPingReplicaPeriodSeconds.getInt();
    replication.alwaysSyncsFieldTtls = settings.vigilAlwaysSyncFieldTtls.get();
    replication.alwaysSyncsModuleTypes = settings.vigilAlwaysSyncModuleTypes.get();
    replication.disklessSync = settings.replDisklessSync.get();
    replication.disklessSyncDelaySeconds = settings.replDisklessSyncDelaySeconds.getInt();
    replication.disklessSyncMaxReplicas = settings.replDisklessSyncMaxReplicas.getInt();
    replication.disklessLoad =
        switch (settings.replDisklessLoad.get()) {
          case "swapdb" -> DisklessLoad.SWAPDB;
          case "on-empty-db" -> DisklessLoad.WHEN_EMPTY;
          default -> DisklessLoad.DISABLED;
        };
    replication.backlogTtlSeconds = settings.replBacklogTtlSeconds.get();
    replication.minReplicasToWrite = settings.minReplicasToWrite.getInt();
    replication.minReplicasToAnswer = settings.vigilMinReplicasToAnswer.getInt();
    replication.minReplicasMaxLagSeconds = settings.minReplicasMaxLagSeconds.getInt();
    applyCredentials();
    replication.announcedAddress = settings.replicaAnnounceIp.get();
    replication.bindSourceAddress = settings.bindSourceAddr.orNull();
    replication.replicaPriority = settings.replicaPriority.getInt();
    replication.servesStaleData = settings.replicaServeStaleData.get();
    replication.replicaReadOnly = settings.replicaReadOnly.get();
    replication.replicaAnnounced = settings.replicaAnnounced.get();
    replication.deletesSyncFiles = settings.rdbDelSyncFiles.get();
    replication.tailFiles = settings.vigilTailFiles.getInt();
    replication.tailBytes = settings.vigilTailBytes.get();
    replication.backlogMemoryBytes = settings.vigilBacklogMemoryBytes.get();
    replication.backlogLimitBytes = settings.vigilBacklogLimitBytes.get();
    clients.backlogBytes = settings.replBacklogBytes.get();
    node.stream.backlogBytes(settings.replBacklogBytes.get());
    applyPort();
  }

  /** The nodes of a self-managed group share {@code requirepass}. */
  private void applyCredentials() {
    Credentials own =
        new Credentials(settings.masterUser.orNull(), settings.masterAuth.orNull())
            .withNodeKey(node.shared == null ? null : node.shared.nodeKey());
    replication.primaryCredentials =
        settings.vigilGroup.isSet() ? own.orPassword(settings.requirePass.orNull()) : own;
  }

  /**
   * The port others are told may move with the listening one, whose hook belongs to the process.
   */
  void applyPort() {
    replication.tls = settings.tlsReplication.get();
    int port = settings.linkPort();
    replication.listeningPort = port;
    int announced = settings.replicaAnnouncePort.getInt();
    replication.announcedPort = announced != 0 ? announced : port;
  }
}
