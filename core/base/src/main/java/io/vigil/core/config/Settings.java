package io.vigil.core.config;

import static io.vigil.core.config.Directive.Rule.ASSIGNMENT_COUNTS;
import static io.vigil.core.config.Directive.Rule.DENY_LOADING;
import static io.vigil.core.config.Directive.Rule.GROUP_WIDE;
import static io.vigil.core.config.Directive.Rule.HIDDEN;
import static io.vigil.core.config.Directive.Rule.IMMUTABLE;
import static io.vigil.core.config.Directive.Rule.MULTIPLE;
import static io.vigil.core.config.Directive.Rule.PROTECTED;
import static io.vigil.core.config.Directive.Rule.SENSITIVE;
import static io.vigil.core.config.Directive.Rule.VOLATILE;
import static io.vigil.core.config.NumberDirective.Form.MEMORY;
import static io.vigil.core.config.NumberDirective.Form.PLAIN_MEMORY;

import io.vigil.core.base.RedisVersion;
import io.vigil.core.base.Version;
import io.vigil.core.env.Host;
import java.util.ArrayList;
import java.util.List;

/**
 * Every directive that has a value, declared once: name, older name, type, range, initial value and
 * rules. Names, ranges and initial values are those of Redis; a field's name ends in its unit where
 * it has one. {@link ConfigRegistry} reads and changes them by name.
 *
 * <p>Some directives steer what this version does not have. Their initial values are taken, and so
 * is any value that changes nothing; a value that asks for the missing thing is refused (see {@link
 * #refuseWhatIsMissing}). Some have no meaning on a Java virtual machine (the defragmenter,
 * jemalloc, transparent huge pages); they are kept and shown, and docs/reference/configuration.md
 * lists them.
 *
 * <p>Read a directive where it is used. For a value that is costly to derive, use {@link
 * ConfigRegistry#follow}.
 *
 * <p>One instance per node, read and changed inside the core only.
 */
public final class Settings {
  private static final long INT_MAX = Integer.MAX_VALUE;
  private static final long LONG_MAX = Long.MAX_VALUE;
  private static final String CPU_AFFINITY = "CPU affinity (use taskset instead)";
  private static final String SAVE_AND_NOSAVE =
      "shutdown options SAVE and NOSAVE can't be used simultaneously";

  private final List<Directive> all = new ArrayList<>();

  // ---- yes or no

  public final FlagDirective rdbChecksum = with(flag("rdbchecksum", true), IMMUTABLE);
  public final FlagDirective daemonize = with(flag("daemonize", false), IMMUTABLE);
  public final FlagDirective ioThreadsDoReads = with(flag("io-threads-do-reads", false), IMMUTABLE);
  public final FlagDirective alwaysShowLogo = with(flag("always-show-logo", false), IMMUTABLE);
  public final Protection protectedMode = declare(new Protection("protected-mode"));
  public final FlagDirective rdbCompression =
      flag("rdbcompression", true).withWordsForYes("lzf", "lz4", "zstd");
  public final ChoiceDirective rdbVersionCheck =
      choice("rdb-version-check", "strict", "strict", "relaxed");
  public final FlagDirective rdbDelSyncFiles = flag("rdb-del-sync-files", false);
  public final FlagDirective activeRehashing = groupWide(flag("activerehashing", true));
  public final FlagDirective stopWritesOnBgsaveError = flag("stop-writes-on-bgsave-error", true);
  public final FlagDirective setProcTitle = with(flag("set-proc-title", true), IMMUTABLE);
  public final FlagDirective dynamicHz = groupWide(flag("dynamic-hz", true));
  public final FlagDirective lazyfreeLazyEviction =
      groupWide(flag("lazyfree-lazy-eviction", false));
  public final FlagDirective lazyfreeLazyExpire = groupWide(flag("lazyfree-lazy-expire", false));
  public final FlagDirective lazyfreeLazyServerDel =
      groupWide(flag("lazyfree-lazy-server-del", false));
  public final FlagDirective lazyfreeLazyUserDel = groupWide(flag("lazyfree-lazy-user-del", false));
  public final FlagDirective lazyfreeLazyUserFlush =
      groupWide(flag("lazyfree-lazy-user-flush", false));
  public final FlagDirective replDisableTcpNodelay = flag("repl-disable-tcp-nodelay", false);
  public final FlagDirective replDisklessSync = flag("repl-diskless-sync", true);
  public final FlagDirective aofRewriteIncrementalFsync =
      flag("aof-rewrite-incremental-fsync", true);
  public final FlagDirective noAppendfsyncOnRewrite = flag("no-appendfsync-on-rewrite", false);
  public final FlagDirective clusterRequireFullCoverage =
      flag("cluster-require-full-coverage", true);
  public final FlagDirective rdbSaveIncrementalFsync = flag("rdb-save-incremental-fsync", true);
  public final FlagDirective aofLoadTruncated = flag("aof-load-truncated", true);
  public final FlagDirective aofUseRdbPreamble = flag("aof-use-rdb-preamble", true);
  public final FlagDirective aofTimestampEnabled = flag("aof-timestamp-enabled", false);
  public final FlagDirective clusterReplicaNoFailover =
      alias(
          flag("cluster-replica-no-failover", false).withWordsForNo("if-empty"),
          "cluster-slave-no-failover");
  public final FlagDirective replicaLazyFlush =
      alias(flag("replica-lazy-flush", false), "slave-lazy-flush");
  public final FlagDirective replicaServeStaleData =
      alias(
          with(flag("replica-serve-stale-data", true), ASSIGNMENT_COUNTS),
          "slave-serve-stale-data");
  public final FlagDirective replicaReadOnly =
      alias(flag("replica-read-only", true), "slave-read-only");
  public final FlagDirective replicaIgnoreMaxmemory =
      alias(flag("replica-ignore-maxmemory", true), "slave-ignore-maxmemory");
  public final FlagDirective jemallocBgThread = flag("jemalloc-bg-thread", true);
  public final FlagDirective activeDefrag = flag("activedefrag", false);
  public final FlagDirective syslogEnabled = with(flag("syslog-enabled", false), IMMUTABLE);
  public final FlagDirective clusterEnabled = with(flag("cluster-enabled", false), IMMUTABLE);
  public final FlagDirective appendOnly = with(flag("appendonly", false), DENY_LOADING);
  public final FlagDirective clusterAllowReadsWhenDown =
      flag("cluster-allow-reads-when-down", false);
  public final FlagDirective clusterAllowPubsubshardWhenDown =
      flag("cluster-allow-pubsubshard-when-down", true);
  public final FlagDirective importMode = groupWide(flag("import-mode", false));
  public final ChoiceDirective clusterSlotStatsEnabled =
      with(choice("cluster-slot-stats-enabled", "no", "no", "yes", "cpu", "net", "mem"), MULTIPLE);
  public final FlagDirective crashLogEnabled = flag("crash-log-enabled", true);
  public final FlagDirective crashMemcheckEnabled = flag("crash-memcheck-enabled", true);
  public final FlagDirective useExitOnPanic = with(flag("use-exit-on-panic", false), HIDDEN);
  public final FlagDirective disableThp = with(flag("disable-thp", true), IMMUTABLE);
  public final FlagDirective clusterAllowReplicaMigration =
      flag("cluster-allow-replica-migration", true);
  public final FlagDirective replicaAnnounced = flag("replica-announced", true);
  public final FlagDirective latencyTracking = groupWide(flag("latency-tracking", true));
  public final FlagDirective aofDisableAutoGc = flag("aof-disable-auto-gc", false);
  public final FlagDirective replicaIgnoreDiskWriteErrors =
      flag("replica-ignore-disk-write-errors", false);
  public final FlagDirective luaEnableDeprecatedApi =
      alias(
          with(flag("lua-enable-deprecated-api", false), IMMUTABLE, HIDDEN),
          "lua-enable-insecure-api");

  // ---- text

  public final TextDirective aclFile = with(text("aclfile", ""), IMMUTABLE);
  public final TextDirective unixSocket = with(text("unixsocket", null), IMMUTABLE);
  public final TextDirective pidFile = with(text("pidfile", null), IMMUTABLE);
  public final TextDirective replicaAnnounceIp =
      alias(text("replica-announce-ip", null).check(TextRules::announcedHost), "slave-announce-ip");
  public final TextDirective masterUser =
      alias(with(text("masteruser", null), SENSITIVE), "primaryuser");
  public final TextDirective clusterAnnounceIp =
      text("cluster-announce-ip", null).check(TextRules::announcedHost);
  public final TextDirective clusterConfigFile =
      with(text("cluster-config-file", "nodes.conf"), IMMUTABLE);
  public final TextDirective clusterAnnounceHostname =
      text("cluster-announce-hostname", null).check(TextRules::hostname);
  public final TextDirective clusterAnnounceHumanNodename =
      text("cluster-announce-human-nodename", null).check(TextRules::nodeName);
  public final TextDirective localeCollate = text("locale-collate", "").check(TextRules::byteOrder);
  public final TextDirective syslogIdent = with(text("syslog-ident", "redis"), IMMUTABLE);
  public final TextDirective dbFilename =
      with(text("dbfilename", "dump.rdb").check(TextRules::dataFile), PROTECTED);
  public final TextDirective appendFilename =
      with(text("appendfilename", "appendonly.aof").check(TextRules::appendFile), IMMUTABLE);
  public final TextDirective appendDirname =
      with(text("appenddirname", "appendonlydir").check(TextRules::appendDirectory), IMMUTABLE);
  public final TextDirective backupDirname =
      text("backupdirname", "backupdir").check(TextRules::backupDirectory);
  public final TextDirective preloadFile =
      with(text("preload-file", "").check(TextRules::preloadFile), IMMUTABLE, HIDDEN);
  public final TextDirective serverCpulist = with(text("server_cpulist", null), IMMUTABLE);
  public final TextDirective bioCpulist = with(text("bio_cpulist", null), IMMUTABLE);
  public final TextDirective aofRewriteCpulist = with(text("aof_rewrite_cpulist", null), IMMUTABLE);
  public final TextDirective bgsaveCpulist = with(text("bgsave_cpulist", null), IMMUTABLE);
  public final TextDirective ignoreWarnings = text("ignore-warnings", "");
  public final TextDirective procTitleTemplate =
      text("proc-title-template", "{title} {listen-addr} {server-mode}")
          .check(TextRules::processTitle);
  public final TextDirective bindSourceAddr = text("bind-source-addr", null);
  public final TextDirective logFile = with(text("logfile", ""), IMMUTABLE);

  // ---- secrets

  public final TextDirective masterAuth =
      alias(with(text("masterauth", null), SENSITIVE), "primaryauth");
  public final TextDirective requirePass = groupWide(with(text("requirepass", null), SENSITIVE));

  // ---- one of a few words

  public final ChoiceDirective supervised =
      with(choice("supervised", "no", "upstart", "systemd", "auto", "no"), IMMUTABLE);
  public final ChoiceDirective syslogFacility =
      with(
          choice(
              "syslog-facility",
              "local0",
              "user",
              "local0",
              "local1",
              "local2",
              "local3",
              "local4",
              "local5",
              "local6",
              "local7"),
          IMMUTABLE);
  public final ChoiceDirective replDisklessLoad =
      with(
          choice("repl-diskless-load", "disabled", "disabled", "on-empty-db", "swapdb")
              .withNewer("flushdb", "flush-before-load"),
          DENY_LOADING);
  public final ChoiceDirective logLevel =
      choice("loglevel", "notice", "debug", "verbose", "notice", "warning", "nothing");
  public final ChoiceDirective maxMemoryPolicy =
      groupWide(
          choice(
                  "maxmemory-policy",
                  "noeviction",
                  "volatile-lru",
                  "volatile-lfu",
                  "volatile-random",
                  "volatile-ttl",
                  "allkeys-lru",
                  "allkeys-lfu",
                  "allkeys-random",
                  "noeviction")
              .withNewer("volatile-lrm", "allkeys-lrm"));
  public final ChoiceDirective appendFsync =
      choice("appendfsync", "everysec", "everysec", "always", "no");
  public final ChoiceDirective oomScoreAdj =
      choice("oom-score-adj", "no", "no", "yes", "relative", "absolute").synonym("relative", "yes");
  public final ChoiceDirective aclPubsubDefault =
      groupWide(choice("acl-pubsub-default", "resetchannels", "allchannels", "resetchannels"));
  public final ChoiceDirective sanitizeDumpPayload =
      groupWide(choice("sanitize-dump-payload", "no", "no", "yes", "clients"));
  public final ChoiceDirective enableProtectedConfigs =
      with(choice("enable-protected-configs", "no", "no", "yes", "local"), IMMUTABLE);
  public final ChoiceDirective enableDebugCommand =
      with(choice("enable-debug-command", "no", "no", "yes", "local"), IMMUTABLE);
  public final ChoiceDirective enableModuleCommand =
      with(choice("enable-module-command", "no", "no", "yes", "local"), IMMUTABLE);
  public final ChoiceDirective clusterPreferredEndpointType =
      choice("cluster-preferred-endpoint-type", "ip", "ip", "hostname", "unknown-endpoint");
  public final ChoiceDirective propagationErrorBehavior =
      choice("propagation-error-behavior", "ignore", "ignore", "panic", "panic-on-replicas");
  public final ChoiceDirective shutdownOnSigint =
      with(
          choice("shutdown-on-sigint", "default", "default", "save", "nosave", "now", "force")
              .withNewer("safe", "failover")
              .exclusive("save", "nosave", SAVE_AND_NOSAVE),
          MULTIPLE);
  public final ChoiceDirective shutdownOnSigterm =
      with(
          choice("shutdown-on-sigterm", "default", "default", "save", "nosave", "now", "force")
              .withNewer("safe", "failover")
              .exclusive("save", "nosave", SAVE_AND_NOSAVE),
          MULTIPLE);

  // ---- numbers

  public final NumberDirective databases = with(number("databases", 1, INT_MAX, 16), IMMUTABLE);
  public final NumberDirective port = number("port", 0, 65535, 6379);
  public final NumberDirective ioThreads = with(number("io-threads", 1, 128, 1), IMMUTABLE);
  public final NumberDirective autoAofRewritePercentage =
      number("auto-aof-rewrite-percentage", 0, INT_MAX, 100);
  public final NumberDirective backupSealedTtlSeconds = number("backup-sealed-ttl", 0, INT_MAX, 0);
  public final NumberDirective clusterReplicaValidityFactor =
      alias(
          number("cluster-replica-validity-factor", 0, INT_MAX, 10),
          "cluster-slave-validity-factor");
  public final NumberDirective listMaxListpackSize =
      groupWide(
          alias(
              number("list-max-listpack-size", Integer.MIN_VALUE, INT_MAX, -2),
              "list-max-ziplist-size"));
  public final NumberDirective tcpKeepaliveSeconds =
      groupWide(number("tcp-keepalive", 0, INT_MAX, 300));
  public final NumberDirective clusterMigrationBarrier =
      number("cluster-migration-barrier", 0, INT_MAX, 1);
  public final NumberDirective clusterSlotMigrationLogMaxLen =
      number("cluster-slot-migration-log-max-len", 0, LONG_MAX, 1000);
  public final NumberDirective slotMigrationMaxFailoverReplBytes =
      bytes("slot-migration-max-failover-repl-bytes", -1, LONG_MAX, 0);
  public final NumberDirective activeDefragCycleMin = number("active-defrag-cycle-min", 1, 99, 1);
  public final NumberDirective activeDefragCycleMax = number("active-defrag-cycle-max", 1, 99, 25);
  public final NumberDirective activeDefragThresholdLower =
      number("active-defrag-threshold-lower", 0, 1000, 10);
  public final NumberDirective activeDefragThresholdUpper =
      number("active-defrag-threshold-upper", 0, 1000, 100);
  public final NumberDirective lfuLogFactor = groupWide(number("lfu-log-factor", 0, INT_MAX, 10));
  public final NumberDirective lfuDecayMinutes = groupWide(number("lfu-decay-time", 0, INT_MAX, 1));
  public final NumberDirective replicaPriority =
      alias(number("replica-priority", 0, INT_MAX, 100), "slave-priority");
  public final NumberDirective replDisklessSyncDelaySeconds =
      number("repl-diskless-sync-delay", 0, INT_MAX, 5);
  public final NumberDirective maxMemorySamples =
      groupWide(number("maxmemory-samples", 1, INT_MAX, 5));
  public final NumberDirective maxMemoryEvictionTenacity =
      groupWide(number("maxmemory-eviction-tenacity", 0, 100, 10));
  public final NumberDirective timeoutSeconds = groupWide(number("timeout", 0, INT_MAX, 0));
  public final NumberDirective replicaAnnouncePort =
      alias(number("replica-announce-port", 0, 65535, 0), "slave-announce-port");
  public final NumberDirective tcpBacklog = with(number("tcp-backlog", 0, INT_MAX, 511), IMMUTABLE);
  public final NumberDirective clusterPort = with(number("cluster-port", 0, 65535, 0), IMMUTABLE);
  public final NumberDirective clusterAnnounceBusPort =
      number("cluster-announce-bus-port", 0, 65535, 0);
  public final NumberDirective clusterAnnouncePort = number("cluster-announce-port", 0, 65535, 0);
  public final NumberDirective clusterAnnounceTlsPort =
      number("cluster-announce-tls-port", 0, 65535, 0);
  public final NumberDirective replTimeoutSeconds = number("repl-timeout", 1, INT_MAX, 60);
  public final NumberDirective replPingReplicaPeriodSeconds =
      alias(number("repl-ping-replica-period", 1, INT_MAX, 10), "repl-ping-slave-period");
  public final NumberDirective listCompressDepth =
      groupWide(number("list-compress-depth", 0, INT_MAX, 0));
  public final NumberDirective rdbKeySaveDelayMicros =
      with(number("rdb-key-save-delay", Integer.MIN_VALUE, INT_MAX, 0), HIDDEN);
  public final NumberDirective keyLoadDelayMicros =
      with(number("key-load-delay", Integer.MIN_VALUE, INT_MAX, 0), HIDDEN);
  public final NumberDirective activeExpireEffort =
      groupWide(number("active-expire-effort", 1, 10, 1));
  public final NumberDirective hz = groupWide(number("hz", 0, INT_MAX, 10).clamped(1, 500));
  public final NumberDirective minReplicasToWrite =
      alias(number("min-replicas-to-write", 0, INT_MAX, 0), "min-slaves-to-write");
  public final NumberDirective minReplicasMaxLagSeconds =
      alias(number("min-replicas-max-lag", 0, INT_MAX, 10), "min-slaves-max-lag");
  public final NumberDirective watchdogPeriodMs =
      with(number("watchdog-period", 0, INT_MAX, 0), HIDDEN);
  public final NumberDirective shutdownTimeoutSeconds = number("shutdown-timeout", 0, INT_MAX, 10);
  public final NumberDirective replDisklessSyncMaxReplicas =
      number("repl-diskless-sync-max-replicas", 0, INT_MAX, 0);

  // ---- unsigned numbers

  public final NumberDirective maxClients = unsignedNumber("maxclients", 1, 0xffff_ffffL, 10000);
  public final NumberDirective unixSocketPermissions =
      with(octal("unixsocketperm", 0, 0777, 0), IMMUTABLE);
  public final NumberDirective socketMarkId =
      with(unsignedNumber("socket-mark-id", 0, 0xffff_ffffL, 0), IMMUTABLE);
  public final NumberDirective activeDefragMaxScanFields =
      number("active-defrag-max-scan-fields", 1, LONG_MAX, 1000);
  public final NumberDirective slowlogMaxLen =
      groupWide(
          alias(number("slowlog-max-len", 0, LONG_MAX, 128), "commandlog-slow-execution-max-len"));
  public final NumberDirective largeRequestMaxLen =
      groupWide(number("commandlog-large-request-max-len", 0, LONG_MAX, 128));
  public final NumberDirective largeReplyMaxLen =
      groupWide(number("commandlog-large-reply-max-len", 0, LONG_MAX, 128));
  public final NumberDirective aclLogMaxLen = groupWide(number("acllog-max-len", 0, LONG_MAX, 128));
  public final NumberDirective busyReplyThresholdMs =
      groupWide(alias(number("busy-reply-threshold", 0, LONG_MAX, 5000), "lua-time-limit"));
  public final NumberDirective clusterNodeTimeoutMs =
      number("cluster-node-timeout", 0, LONG_MAX, 15000);
  public final NumberDirective slowlogLogSlowerThanMicros =
      groupWide(
          alias(
              number("slowlog-log-slower-than", -1, LONG_MAX, 10000),
              "commandlog-execution-slower-than"));
  public final NumberDirective largeRequestBytes =
      groupWide(size("commandlog-request-larger-than", -1, LONG_MAX, 1L << 20));
  public final NumberDirective largeReplyBytes =
      groupWide(size("commandlog-reply-larger-than", -1, LONG_MAX, 1L << 20));
  public final NumberDirective latencyMonitorThresholdMs =
      groupWide(number("latency-monitor-threshold", 0, LONG_MAX, 0));
  public final NumberDirective protoMaxBulkBytes =
      groupWide(bytes("proto-max-bulk-len", 1L << 20, LONG_MAX, 512L << 20));
  public final NumberDirective streamNodeMaxEntries =
      groupWide(number("stream-node-max-entries", 0, LONG_MAX, 100));
  public final NumberDirective streamIdmpSeconds =
      groupWide(number("stream-idmp-duration", 1, 86_400, 100));
  public final NumberDirective streamIdmpMost =
      groupWide(number("stream-idmp-maxsize", 1, 10_000, 100));
  public final NumberDirective arraySliceSize =
      groupWide(number("array-slice-size", 256, 65_536, 4096));
  public final NumberDirective arraySparseMost = groupWide(number("array-sparse-kmax", 0, 256, 10));
  public final NumberDirective arraySparseLeast = groupWide(number("array-sparse-kmin", 0, 256, 5));
  public final TextDirective bfErrorRate =
      groupWide(text("bf-error-rate", "0.01").check(TextRules::errorRate));
  public final NumberDirective bfInitialSize =
      groupWide(moduleNumber("bf-initial-size", 1, 1 << 30, 100));
  public final NumberDirective bfExpansionFactor =
      groupWide(moduleNumber("bf-expansion-factor", 0, 32_768, 2));
  public final NumberDirective cfInitialSize =
      groupWide(moduleNumber("cf-initial-size", 2, 1 << 30, 1024));
  public final NumberDirective cfBucketSize = groupWide(moduleNumber("cf-bucket-size", 1, 255, 2));
  public final NumberDirective cfMaxIterations =
      groupWide(moduleNumber("cf-max-iterations", 1, 65_535, 20));
  public final NumberDirective cfExpansionFactor =
      groupWide(moduleNumber("cf-expansion-factor", 0, 32_768, 1));
  public final NumberDirective cfMaxExpansions =
      groupWide(moduleNumber("cf-max-expansions", 1, 65_536, 32));
  public final TextDirective tsCompactionPolicy =
      groupWide(text("ts-compaction-policy", "").check(TimeSeriesDefaults::checkCompactions));
  public final NumberDirective tsRetentionMs =
      groupWide(number("ts-retention-policy", 0, LONG_MAX, 0));
  public final TextDirective tsDuplicatePolicy =
      groupWide(
          text("ts-duplicate-policy", "block")
              .lowerCase()
              .check(TimeSeriesDefaults::checkDuplicatePolicy));
  public final TextDirective tsChunkBytes =
      groupWide(text("ts-chunk-size-bytes", "4096").check(TimeSeriesDefaults::checkChunkText));
  public final TextDirective tsEncoding =
      groupWide(
          text("ts-encoding", "compressed").lowerCase().check(TimeSeriesDefaults::checkEncoding));
  public final NumberDirective tsIgnoreTimeMs =
      groupWide(number("ts-ignore-max-time-diff", 0, LONG_MAX, 0));
  public final TextDirective tsIgnoreValue =
      groupWide(
          text("ts-ignore-max-val-diff", "0.000000").check(TimeSeriesDefaults::checkIgnoreValue));
  public final NumberDirective tsThreads =
      with(number("ts-num-threads", 1, 16, 3), IMMUTABLE, HIDDEN);
  public final SearchSettings search = new SearchSettings(all::add);
  public final NumberDirective replBacklogBytes =
      bytes("repl-backlog-size", 1, LONG_MAX, 1L << 20).clamped(16 << 10, LONG_MAX);
  public final NumberDirective maxMemoryBytes = unsignedBytes("maxmemory", 0, -1, 0);
  public final NumberDirective clusterLinkSendbufLimitBytes =
      unsignedBytes("cluster-link-sendbuf-limit", 0, -1, 0);
  public final NumberDirective hashMaxListpackEntries =
      groupWide(
          alias(
              unsignedNumber("hash-max-listpack-entries", 0, LONG_MAX, 512),
              "hash-max-ziplist-entries"));
  public final NumberDirective setMaxIntsetEntries =
      groupWide(unsignedNumber("set-max-intset-entries", 0, LONG_MAX, 512));
  public final NumberDirective setMaxListpackEntries =
      groupWide(unsignedNumber("set-max-listpack-entries", 0, LONG_MAX, 0));
  public final NumberDirective setMaxListpackValue =
      groupWide(unsignedNumber("set-max-listpack-value", 0, LONG_MAX, 64));
  public final NumberDirective zsetMaxListpackEntries =
      groupWide(
          alias(
              unsignedNumber("zset-max-listpack-entries", 0, LONG_MAX, 128),
              "zset-max-ziplist-entries"));
  public final NumberDirective activeDefragIgnoreBytes =
      unsignedBytes("active-defrag-ignore-bytes", 1, LONG_MAX, 100L << 20);
  public final NumberDirective hashMaxListpackValue =
      groupWide(
          alias(
              unsignedBytes("hash-max-listpack-value", 0, LONG_MAX, 64), "hash-max-ziplist-value"));
  public final NumberDirective streamNodeMaxBytes =
      groupWide(unsignedBytes("stream-node-max-bytes", 0, LONG_MAX, 4096));
  public final NumberDirective zsetMaxListpackValue =
      groupWide(
          alias(
              unsignedBytes("zset-max-listpack-value", 0, LONG_MAX, 64), "zset-max-ziplist-value"));
  public final NumberDirective hllSparseMaxBytes =
      groupWide(unsignedBytes("hll-sparse-max-bytes", 0, LONG_MAX, 3000));
  public final NumberDirective trackingTableMaxKeys =
      groupWide(unsignedNumber("tracking-table-max-keys", 0, LONG_MAX, 1_000_000));
  public final NumberDirective clientQueryBufferLimitBytes =
      groupWide(unsignedBytes("client-query-buffer-limit", 1L << 20, LONG_MAX, 1L << 30));
  public final NumberDirective maxMemoryClients =
      bytesOrPercent("maxmemory-clients", -100, LONG_MAX, 0);
  public final NumberDirective replBacklogTtlSeconds =
      number("repl-backlog-ttl", 0, LONG_MAX, 3600);
  public final NumberDirective autoAofRewriteMinBytes =
      bytes("auto-aof-rewrite-min-size", 0, LONG_MAX, 64L << 20);
  public final NumberDirective loadingProcessEventsIntervalBytes =
      with(number("loading-process-events-interval-bytes", 1024, INT_MAX, 2L << 20), HIDDEN);

  // ---- TLS

  public final NumberDirective tlsPort = number("tls-port", 0, 65535, 0);
  public final NumberDirective tlsSessionCacheSize =
      number("tls-session-cache-size", 0, INT_MAX, 20 * 1024);
  public final NumberDirective tlsSessionCacheTimeoutSeconds =
      number("tls-session-cache-timeout", 0, INT_MAX, 300);
  public final FlagDirective tlsCluster = flag("tls-cluster", false);
  public final FlagDirective tlsReplication = flag("tls-replication", false);
  public final ChoiceDirective tlsAuthClients =
      choice("tls-auth-clients", "yes", "no", "yes", "optional");
  public final FlagDirective tlsPreferServerCiphers = flag("tls-prefer-server-ciphers", false);
  public final FlagDirective tlsSessionCaching = flag("tls-session-caching", true);
  public final TextDirective tlsCertFile = with(text("tls-cert-file", null), VOLATILE);
  public final TextDirective tlsKeyFile = with(text("tls-key-file", null), VOLATILE);
  public final TextDirective tlsKeyFilePass = with(text("tls-key-file-pass", null), SENSITIVE);
  public final TextDirective tlsClientCertFile = with(text("tls-client-cert-file", null), VOLATILE);
  public final TextDirective tlsClientKeyFile = with(text("tls-client-key-file", null), VOLATILE);
  public final TextDirective tlsClientKeyFilePass =
      with(text("tls-client-key-file-pass", null), SENSITIVE);
  public final TextDirective tlsDhParamsFile = with(text("tls-dh-params-file", null), VOLATILE);
  public final TextDirective tlsCaCertFile = with(text("tls-ca-cert-file", null), VOLATILE);
  public final TextDirective tlsCaCertDir = with(text("tls-ca-cert-dir", null), VOLATILE);
  public final TextDirective tlsProtocols = text("tls-protocols", null);
  public final TextDirective tlsCiphers = text("tls-ciphers", null);
  public final TextDirective tlsCiphersuites = text("tls-ciphersuites", null);

  // ---- from Redis 8 and Valkey. Immutable ones are hidden, because tools written for Redis 7 pass
  // all of CONFIG GET * to CONFIG SET, except the immutable names that they know.

  public final FlagDirective hideUserDataFromLog = flag("hide-user-data-from-log", true);
  public final ChoiceDirective logFormat =
      choice("log-format", "legacy", "legacy", "logfmt", "json");
  public final ChoiceDirective logTimestampFormat =
      choice("log-timestamp-format", "legacy", "legacy", "iso8601", "milliseconds");
  public final ChoiceDirective tlsAuthClientsUser =
      choice("tls-auth-clients-user", "off", "CN", "URI", "off");
  public final NumberDirective tlsAutoReloadSeconds =
      number("tls-auto-reload-interval", 0, INT_MAX, 3);
  public final TextDirective unixSocketGroup =
      with(text("unixsocketgroup", null), IMMUTABLE, HIDDEN);
  public final TextDirective availabilityZone =
      text("availability-zone", null).check(TextRules::singleLine);
  public final TextDirective clusterAnnounceClientIpv4 =
      text("cluster-announce-client-ipv4", null).check(TextRules::ipv4);
  public final TextDirective clusterAnnounceClientIpv6 =
      text("cluster-announce-client-ipv6", null).check(TextRules::ipv6);
  public final NumberDirective clusterAnnounceClientPort =
      number("cluster-announce-client-port", 0, 65535, 0);
  public final NumberDirective clusterAnnounceClientTlsPort =
      number("cluster-announce-client-tls-port", 0, 65535, 0);
  public final NumberDirective clusterBlacklistSeconds =
      number("cluster-blacklist-ttl", 0, LONG_MAX, 60).clamped(0, INT_MAX);
  public final NumberDirective clusterManualFailoverTimeoutMs =
      number("cluster-manual-failover-timeout", 1, INT_MAX, 5000);
  public final NumberDirective slowlogEntryMaxArgc =
      groupWide(number("slowlog-entry-max-argc", 2, INT_MAX, 32));
  public final NumberDirective slowlogEntryMaxStringLen =
      groupWide(number("slowlog-entry-max-string-len", 1, LONG_MAX, 128).clamped(1, INT_MAX));

  // ---- Vigil's own; each field's Javadoc is its description in docs/reference/configuration.md

  /** The HTTP port for Prometheus metrics, health checks and the web console. 0 disables it. */
  public final NumberDirective vigilHttpPort = number("vigil-http-port", 0, 65_535, 0);

  /** Password for the HTTP port's metrics and console. Health checks need none. */
  public final TextDirective vigilHttpPassword = with(text("vigil-http-password", null), SENSITIVE);

  /** Serves HTTPS instead of HTTP, with {@code tls-cert-file} and {@code tls-key-file}. */
  public final FlagDirective vigilHttpTls = flag("vigil-http-tls", false);

  /**
   * How many files of saved writes a node keeps. A demoted primary saves the writes that it has to
   * discard. 0 disables saving them.
   */
  public final NumberDirective vigilTailFiles = number("vigil-tail-files", 0, 1000, 8);

  /**
   * Whether a primary fails over to a replica before it shuts down, under Sentinel or in a cluster.
   */
  public final FlagDirective vigilHandOverAtShutdown = flag("vigil-hand-over-at-shutdown", false);

  /**
   * Replicas that must acknowledge a write before the client gets its reply. {@code auto} waits for
   * all that are in sync, under Vigil's Sentinels or in a cluster of Vigil nodes. 0 waits for none.
   */
  public final NumberDirective vigilMinReplicasToAnswer =
      number("vigil-min-replicas-to-answer", 0, INT_MAX, 0).orAuto();

  /**
   * With strong, commands on the primary are linearizable and a write is acknowledged only once a
   * majority of the data nodes has it.
   */
  public final ChoiceDirective vigilConsistency =
      choice("vigil-consistency", "async", "async", "strong");

  /**
   * The nodes of a group as host:port, this one included. They elect their primary without
   * Sentinels.
   */
  public final GroupList vigilGroup = declare(new GroupList("vigil-group"));

  /**
   * The nodes of the first group, which this node's group joins as a shard. If you also list the
   * other shards' nodes, a first group that has no files waits for them.
   */
  public final GroupList vigilShards = declare(new GroupList("vigil-shards"));

  /** The database that is spread over the shards. All others stay whole on the first group. */
  public final NumberDirective vigilShardsDatabase =
      with(number("vigil-shards-database", 0, INT_MAX, 0), IMMUTABLE, HIDDEN);

  /** The port on which a node of a shard serves Redis Cluster clients. 0 disables it. */
  public final NumberDirective vigilShardsClusterPort =
      with(number("vigil-shards-cluster-port", 0, 65535, 0), IMMUTABLE, HIDDEN);

  /** Whether an MSET may span shards. Readers can then see half of it, which suits only caches. */
  public final FlagDirective vigilShardsSplitMset =
      groupWide(flag("vigil-shards-split-mset", false));

  /**
   * A second port, on which a group's replica answers reads from its own data, which may be stale.
   * Sentinel lookups name it for replicas. 0 disables it.
   */
  public final NumberDirective vigilGroupReadPort =
      with(number("vigil-group-read-port", 0, 65535, 0), IMMUTABLE, HIDDEN);

  /**
   * The name of a group, which Sentinel clients use as the master name. A new node can join only if
   * it has the same name.
   */
  public final TextDirective vigilGroupName =
      text("vigil-group-name", "mymaster").check(TextRules::groupName);

  /** The node of {@code vigil-group} that votes, but stores no data. */
  public final WitnessAddress vigilGroupWitness =
      declare(new WitnessAddress("vigil-group-witness"));

  /** The site of this node. In a group with two sites, one votes and the other is its standby. */
  public final TextDirective vigilGroupSite =
      with(text("vigil-group-site", "").check(SiteName::check), IMMUTABLE, HIDDEN);

  /**
   * What a majority of a group does with a write before the reply. With {@code always} it fsyncs
   * the write, with {@code everysec} it appends it to the AOF, and with {@code memory} it only
   * receives it.
   */
  public final ChoiceDirective vigilGroupDurability =
      groupWide(choice("vigil-group-durability", "always", "always", "everysec", "memory"));

  /** Milliseconds of silence after which a group replaces its primary. */
  public final NumberDirective vigilGroupTimeoutMs =
      number("vigil-group-timeout", 100, 3_600_000, 1000);

  /** Milliseconds for which commands wait for a primary; if unset, longer in a silent network. */
  public final NumberDirective vigilGroupClientTimeoutMs =
      with(number("vigil-group-client-timeout", 100, 3_600_000, 5000), ASSIGNMENT_COUNTS);

  /** Without a primary, a command that has not run gets MASTERDOWN, not a closed connection. */
  public final FlagDirective vigilGroupOutageErrors = flag("vigil-group-outage-errors", false);

  /**
   * Glob patterns for the client libraries that refuse a replica, as CLIENT SETINFO names them.
   * They get the primary's INFO and ROLE from every node of a group.
   */
  public final TextDirective vigilGroupPrimaryFor =
      text("vigil-group-primary-for", "Glide* SE.Redis*");

  /**
   * Glob patterns for the client names or ACL users that get this node's own SLOWLOG, COMMANDLOG
   * and HOTKEYS instead of the group's. An asterisk matches every client.
   */
  public final TextDirective vigilGroupOwnViewFor =
      text("vigil-group-own-view-for", "redis_exporter");

  /**
   * The prefixes of the keys whose reads the group's proxies may answer from their [near
   * cache](../clients/near-cache.md).
   */
  public final KeyPrefixes vigilGroupNearCache =
      groupWide(declare(new KeyPrefixes("vigil-group-near-cache")));

  /**
   * A stream, the [key events](../clients/events.md) that become its entries, and a key pattern.
   */
  public final EventRules vigilEventStream =
      groupWide(declare(new EventRules("vigil-event-stream")));

  /**
   * Whether the primary of a group hands over to a node with a better {@code replica-priority} once
   * that has been in sync for 10 seconds.
   */
  public final FlagDirective vigilGroupFailback = flag("vigil-group-failback", false);

  /**
   * Whether SENTINEL CKQUORUM on this node fails whenever the group cannot lose a node, instead of
   * only when no majority is usable.
   */
  public final FlagDirective vigilGroupStrictCkquorum = flag("vigil-group-strict-ckquorum", false);

  /**
   * Whether Sentinel clients may look up the nodes of a group, and subscribe to its events, without
   * a password.
   */
  public final FlagDirective vigilGroupOpenDiscovery =
      groupWide(flag("vigil-group-open-discovery", true));

  /**
   * What survives a failover: with {@code users}, a primary's changes of ACL users; with {@code
   * yes}, and always in a group, all users, loaded scripts and group-wide settings.
   */
  public final ChoiceDirective vigilSharedState =
      with(choice("vigil-shared-state", "users", "users", "yes", "no"), IMMUTABLE, HIDDEN);

  /**
   * Whose encoding of hash field TTLs is used in RDB files, the AOF base and DUMP payloads. Vigil
   * reads both.
   */
  public final ChoiceDirective vigilRdbFormat =
      choice("vigil-rdb-format", "redis", "redis", "valkey");

  /**
   * Serves replicas that do not announce support for hash field TTLs while the dataset has some.
   * Redis 7.4 replicas need this. Older replicas then fail to sync.
   */
  public final FlagDirective vigilAlwaysSyncFieldTtls = flag("vigil-always-sync-field-ttls", false);

  /**
   * Serves Redis and Valkey replicas even while the dataset has JSON, probabilistic types, time
   * series, vector sets or indexes, and Redis 8 if it has arrays. A replica must support those.
   */
  public final FlagDirective vigilAlwaysSyncModuleTypes =
      flag("vigil-always-sync-module-types", false);

  /**
   * Whether a Redis file or primary is loaded without the search indexes and spelling dictionaries
   * that Vigil cannot hold. The log names them.
   */
  public final FlagDirective vigilSkipUnsupportedIndexes =
      flag("vigil-skip-unsupported-indexes", false);

  /**
   * The Redis version to report: 7.2 or 8.8. It also selects the spelling of doubles, encoding
   * names, ACL rules and errors.
   */
  public final ChoiceDirective vigilRedisVersion =
      groupWide(choice("vigil-redis-version", "8", "7", "8"));

  /**
   * Sentinels that must grant a primary a lease before it serves data. {@code auto} needs a
   * majority only to go on without a replica. 0 needs none. Cluster mode allows no leases.
   */
  public final NumberDirective vigilMinSentinelsToWrite =
      number("vigil-min-sentinels-to-write", 0, 1000, 0).orAuto();

  /**
   * Memory that a snapshot may use for old versions of changed records, as a percentage of the
   * data, before writers are throttled. 0 means no limit.
   */
  public final NumberDirective vigilSnapshotMemoryPercent =
      number("vigil-snapshot-memory-percent", 0, 100, 10);

  /**
   * Memory limit for Lua values, capped at a quarter of the space for data. Above it, a script
   * fails with {@code not enough memory}.
   */
  public final NumberDirective vigilScriptMemoryBytes =
      bytes("vigil-script-memory", 1L << 20, LONG_MAX, 256L << 20);

  /** Maximum size of each file of unreplicated writes. */
  public final NumberDirective vigilTailBytes = bytes("vigil-tail-size", 1, 1L << 30, 64L << 20);

  /** Backlog kept in memory for replicas during a full sync. The rest spills to disk. */
  public final NumberDirective vigilBacklogMemoryBytes =
      bytes("vigil-backlog-memory", 1L << 20, LONG_MAX, 64L << 20);

  /**
   * The most backlog that is kept for replicas during a full sync. Above half of it, writers are
   * throttled. At the limit, the slowest replica is disconnected.
   */
  public final NumberDirective vigilBacklogLimitBytes =
      bytes("vigil-backlog-limit", 1L << 20, LONG_MAX, 4L << 30);

  // ---- with a form of their own

  public final WorkingDirectory workingDirectory;
  public final SavePoints savePoints = declare(new SavePoints(vigilGroupWitness::isThisNode));
  public final OutputLimits outputLimits = declare(new OutputLimits());
  public final OomScores oomScores = declare(new OomScores());
  public final NotifyEvents notifyEvents = groupWide(declare(new NotifyEvents()));
  public final BindAddresses bindAddresses = declare(new BindAddresses());
  public final ReplicaOf replicaOf = declare(new ReplicaOf(clusterEnabled));
  public final Percentiles latencyPercentiles = groupWide(declare(new Percentiles()));

  /** The {@code user} lines of the configuration, for access control lists to read. */
  public final List<ConfigLoader.UserLine> userLines = new ArrayList<>();

  /** The initial values; {@code host} holds the working directory that {@code dir} shows. */
  public Settings(Host host) {
    workingDirectory = declare(new WorkingDirectory(host));
    declareWithoutEffect();
    declareUnsupported();
    declareOfLatestReleases();
    refuseWhatIsMissing();
  }

  /** All directives, in the order of their declaration. */
  public List<Directive> all() {
    return all;
  }

  /** The value of {@code vigil-redis-version}. */
  public RedisVersion redisVersion() {
    return vigilRedisVersion.is("8") ? RedisVersion.V8 : RedisVersion.V7;
  }

  /** True if users, loaded scripts and group-wide settings are replicated. */
  public boolean sharesState() {
    return vigilSharedState.is("yes") || vigilGroup.isSet();
  }

  /** {@link Durability#ALWAYS} outside a group. */
  public Durability durability() {
    if (vigilGroupDurability.is("always") || !vigilGroup.isSet()) {
      return Durability.ALWAYS;
    }
    return vigilGroupDurability.is("memory") ? Durability.MEMORY : Durability.EVERYSEC;
  }

  /** True in a group at that level, whose AOF may still be set up for the previous one. */
  public boolean promisesFsyncs() {
    return vigilGroup.isSet() && durability() == Durability.ALWAYS;
  }

  /** Sets the directives for files as a group's node needs them at {@code level}. */
  public void keepFilesFor(Durability level) {
    appendOnly.imply(GroupSettings.appendOnly(level), false);
    appendFsync.imply(GroupSettings.appendFsync(level), false);
    savePoints.suspend(level == Durability.MEMORY);
  }

  /** Keeps CONFIG REWRITE from writing lines for the AOF that contradict a new level. */
  public void durabilityChanged() {
    appendOnly.imply(appendOnly.text(), false);
    appendFsync.imply(appendFsync.text(), false);
  }

  /** True on a group's node that writes no data to disk unless it is told to. */
  public boolean isMemoryOnly() {
    return vigilGroup.isSet() && !appendOnly.get();
  }

  /** How many files of discarded writes are kept. */
  public int tailFiles() {
    return isMemoryOnly() ? 0 : vigilTailFiles.getInt();
  }

  /** The port that clients may be told of: that without TLS if there is one. */
  public int clientPort() {
    return port.getInt() != 0 ? port.getInt() : tlsPort.getInt();
  }

  /**
   * The port for other servers and Sentinels, which speak TLS if {@code tls-replication} says so.
   */
  public int linkPort() {
    return tlsReplication.get() && tlsPort.getInt() != 0 ? tlsPort.getInt() : port.getInt();
  }

  /** The port that this node reports to its primary. */
  public int announcedPort() {
    return replicaAnnouncePort.get() != 0 ? replicaAnnouncePort.getInt() : linkPort();
  }

  // ---- what this version does not have

  /** Tuning of Redis 8 and Valkey internals: validated and stored, so that their files load. */
  private void declareWithoutEffect() {
    flag("dual-channel-replication-enabled", false);
    flag("extended-redis-compatibility", false);
    flag("ts-topology-events", true);
    choice("ts-libmr-protocol", "INTERNAL", "INTERNAL", "GEARS");
    flag("vset-force-single-threaded-execution", false);
    choice("cluster-config-save-behavior", "sync", "sync", "best-effort");
    number("active-defrag-cycle-us", 0, 100_000, 500);
    number("cluster-slot-migration-write-pause-timeout", 0, LONG_MAX, 10_000);
    number("lookahead", 1, INT_MAX, 16);
    number("max-new-connections-per-cycle", 1, 1000, 10);
    number("max-new-tls-connections-per-cycle", 1, 1000, 1);
    number("prefetch-batch-max-size", 0, 128, 16);
    bytes("cluster-slot-migration-handoff-max-lag-bytes", 0, LONG_MAX, 1L << 20);
    bytes("replica-full-sync-buffer-limit", 0, LONG_MAX, 0);
    for (Directive directive :
        List.of(
            flag("enable-debug-assert", false),
            flag("io-threads-always-active", false),
            flag("lazyexpire-nested-arbitrary-keys", true),
            flag("repl-rdb-channel", true),
            number("cluster-message-gossip-perc", 1, 100, 10),
            number("cluster-ping-interval", 0, LONG_MAX, 0),
            number("cluster-slot-migration-max-archived-tasks", 1, INT_MAX, 32),
            number("cluster-slot-migration-sync-buffer-drain-timeout", 0, LONG_MAX, 60_000),
            number("min-io-threads-avoid-copy-reply", 0, INT_MAX, 7),
            size("min-string-size-avoid-copy-reply", 0, INT_MAX, 16_384),
            size("min-string-size-avoid-copy-reply-threaded", 0, INT_MAX, 65_536),
            number("rdma-completion-vector", -1, INT_MAX, -1),
            bytes("rdma-rx-size", 0, INT_MAX, 1L << 20),
            text("debug-context", null))) {
      directive.add(HIDDEN);
    }
  }

  /** Features of Redis 8 and Valkey that Vigil lacks: only the value that disables them loads. */
  private void declareUnsupported() {
    missing(
        size("aof-load-corrupt-tail-max-size", 0, LONG_MAX, 0),
        "automatic repair of a corrupt AOF (use vigil-check-aof --fix instead)");
    missing(number("cluster-compatibility-sample-ratio", 0, 100, 0), "cross-slot sampling");
    missing(flag("key-memory-histograms", false), "histograms of key memory");
    missing(text("hash-seed", null), "SCAN cursors that are valid across nodes");
    missing(flag("mptcp", false), "Multipath TCP");
    missing(flag("repl-mptcp", false), "Multipath TCP");
    missing(number("rdma-port", 0, 65535, 0), "RDMA");
    missing(text("rdma-bind", null), "RDMA");
    for (String threads : List.of("server", "bio", "aof-rewrite", "bgsave")) {
      missing(text(threads + "-cpulist", null), CPU_AFFINITY);
    }
    clusterSlotStatsEnabled.setUnavailable(
        () ->
            clusterSlotStatsEnabled.includes("mem")
                ? needs(clusterSlotStatsEnabled, "memory statistics per slot")
                : null);
    NumberDirective count = with(number("cluster-databases", 1, INT_MAX, 1), IMMUTABLE, HIDDEN);
    count.setUnavailable(
        () ->
            count.get() > 1 && clusterEnabled.get()
                ? needs(count, "multiple databases in cluster mode")
                : null);
  }

  /**
   * The directives of Redis 8.10 to 8.12 and Valkey 9.2, so that their files load. They have no
   * effect, and those that would protect a connection or change data can only be off.
   */
  private void declareOfLatestReleases() {
    int first = all.size();
    for (String bound : List.of("min", "max", "rdb-load-min", "rdb-load-max")) {
      number("hash-" + bound + "-template-entries", 0, LONG_MAX, 0);
    }
    number("hash-rdb-load-template-disassembly-threshold", 0, LONG_MAX, 0);
    List.of("bitmap-default-roaring", "stream-stats").forEach(name -> flag(name, false));
    flag("repl-throttling-enabled", false);
    flag("forkless-infrastructure-enabled", false);
    flag("json-legacy-rdb-depth-limit", false);
    flag("off-cpu-tracking", true);
    with(text("io-threads-client-types", "all"), IMMUTABLE, MULTIPLE);
    text("repl-compression", "no"); // Redis takes a level, and Valkey a codec.
    number("repl-compression-max-latency", 0, INT_MAX, 100);
    choice("forkless-policy", "require-fork", "require-fork", "prefer-forkless");
    number("priority-preemptive-poll-interval-us", 0, INT_MAX, 2000);
    text("priority-subnets", null);
    number("maxclients-reserved", 0, LONG_MAX, 0);
    bytesOrPercent("maxmemory-scripts", -100, LONG_MAX, 0);
    number("cluster-replica-priority", 0, LONG_MAX, 0);
    number("hotkeys-top-k", 0, INT_MAX, 0);
    number("hotkeys-sampling-percentage", 1, 100, 1);
    number("hotkeys-window-seconds", 1, INT_MAX, 1);
    missing(flag("json-auto-create-deep-paths", false), "a JSON.SET that creates missing parents");
    missing(text("tls-groups", null), "a choice of TLS groups");
    missing(text("tls-expected-peer-name", null), "a check of the names of TLS peers");
    missing(text("tls-alt-cert-file", null), "a second TLS certificate");
    missing(text("tls-alt-key-file", null), "a second TLS certificate");
    with(text("tls-alt-key-file-pass", null), SENSITIVE);
    FlagDirective protectedBus = with(flag("cluster-bus-port-protected-mode", false), IMMUTABLE);
    protectedBus.setUnavailable(
        () ->
            protectedBus.get() && clusterEnabled.get() && !tlsCluster.get()
                ? "cluster-bus-port-protected-mode yes needs tls-cluster yes"
                : null);
    all.subList(first, all.size()).forEach(directive -> directive.add(HIDDEN));
  }

  private void refuseWhatIsMissing() {

    missing(socketMarkId, "marking of sockets");
    vigilMinSentinelsToWrite.setUnavailable(
        () ->
            vigilMinSentinelsToWrite.get() != 0 && clusterEnabled.get()
                ? "vigil-min-sentinels-to-write directive not allowed in cluster mode"
                : null);
    for (TextDirective list :
        List.of(serverCpulist, bioCpulist, aofRewriteCpulist, bgsaveCpulist)) {
      missing(list, CPU_AFFINITY);
    }
  }

  private static void missing(FlagDirective directive, String what) {
    directive.setUnavailable(() -> directive.get() ? needs(directive, what) : null);
  }

  private static void missing(NumberDirective directive, String what) {
    directive.setUnavailable(() -> directive.get() != 0 ? needs(directive, what) : null);
  }

  static void missing(TextDirective directive, String what) {
    directive.setUnavailable(() -> directive.isSet() ? needs(directive, what) : null);
  }

  private static String needs(Directive directive, String what) {
    return missing(directive.name() + " " + directive.text(), what);
  }

  /** The text of a refusal: {@code asked} needs {@code what}. */
  static String missing(String asked, String what) {
    return "'" + asked + "' needs " + what + ", which vigil " + Version.VIGIL + " does not have";
  }

  // ---- declarations

  private <D extends Directive> D declare(D directive) {
    all.add(directive);
    return directive;
  }

  /** The value of {@code bf-error-rate}. */
  public double bloomErrorRate() {
    return TextRules.real(bfErrorRate.get());
  }

  private FlagDirective flag(String name, boolean initial) {
    return declare(new FlagDirective(name, initial));
  }

  private TextDirective text(String name, String initial) {
    return declare(new TextDirective(name, initial));
  }

  private ChoiceDirective choice(String name, String initial, String... choices) {
    return declare(new ChoiceDirective(name, initial, choices));
  }

  private NumberDirective number(String name, long low, long high, long initial) {
    return declare(
        new NumberDirective(name, NumberDirective.Form.INTEGER, false, low, high, initial));
  }

  private NumberDirective moduleNumber(String name, long low, long high, long initial) {
    return declare(
        new NumberDirective(name, NumberDirective.Form.MODULE_INTEGER, false, low, high, initial));
  }

  private NumberDirective unsignedNumber(String name, long low, long high, long initial) {
    return declare(
        new NumberDirective(name, NumberDirective.Form.INTEGER, true, low, high, initial));
  }

  private NumberDirective bytes(String name, long low, long high, long initial) {
    return declare(new NumberDirective(name, MEMORY, false, low, high, initial));
  }

  private NumberDirective size(String name, long low, long high, long initial) {
    return declare(new NumberDirective(name, PLAIN_MEMORY, false, low, high, initial));
  }

  private NumberDirective unsignedBytes(String name, long low, long high, long initial) {
    return declare(new NumberDirective(name, MEMORY, true, low, high, initial));
  }

  private NumberDirective bytesOrPercent(String name, long low, long high, long initial) {
    return declare(
        new NumberDirective(
            name, NumberDirective.Form.MEMORY_OR_PERCENT, false, low, high, initial));
  }

  private NumberDirective octal(String name, long low, long high, long initial) {
    return declare(new NumberDirective(name, NumberDirective.Form.OCTAL, true, low, high, initial));
  }

  private static <D extends Directive> D groupWide(D directive) {
    return with(directive, GROUP_WIDE);
  }

  private static <D extends Directive> D alias(D directive, String older) {
    directive.setAlias(older);
    return directive;
  }

  private static <D extends Directive> D with(D directive, Directive.Rule... rules) {
    for (Directive.Rule rule : rules) {
      directive.add(rule);
    }
    return directive;
  }
}
