package io.vigil.core.replication;

import io.vigil.core.env.Env;
import io.vigil.core.link.Credentials;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.Prover;

/** What the configuration says of replication: plain values that the node keeps up to date. */
public final class ReplicationSettings {

  /** {@code repl-timeout}. */
  public int timeoutSeconds = 60;

  /** {@code repl-ping-replica-period}. */
  public int pingPeriodSeconds = 10;

  /** {@code vigil-always-sync-field-ttls}. */
  public boolean alwaysSyncsFieldTtls;

  /** {@code vigil-always-sync-module-types}. */
  public boolean alwaysSyncsModuleTypes;

  /** {@code repl-diskless-sync}. */
  public boolean disklessSync = true;

  /** {@code repl-diskless-sync-delay}. */
  public int disklessSyncDelaySeconds = 5;

  /** {@code repl-diskless-sync-max-replicas}; 0 for no such limit. */
  public int disklessSyncMaxReplicas;

  /** {@code repl-diskless-load}. */
  public DisklessLoad disklessLoad = DisklessLoad.DISABLED;

  /**
   * {@code repl-backlog-ttl}: seconds without a replica after which the backlog is given up; 0 for
   * never.
   */
  public long backlogTtlSeconds = 3600;

  /** {@code min-replicas-to-write}; 0 turns the guard off. */
  public int minReplicasToWrite;

  /** {@code vigil-min-replicas-to-answer}; 0 for answers that wait for nobody. */
  public int minReplicasToAnswer;

  /** {@code min-replicas-max-lag}; 0 turns the guard off. */
  public int minReplicasMaxLagSeconds = 10;

  /** {@code tls-replication}: the link to our primary is one over TLS. */
  public boolean tls;

  /** {@code masteruser} and {@code masterauth}. */
  public Credentials primaryCredentials = Credentials.NONE;

  /** Null outside a self-managed group. */
  public Prover prover;

  /** {@code port}, or {@code replica-announce-port} where that is set. */
  public int announcedPort = 6379;

  /** {@code replica-announce-ip}, or null. */
  public String announcedAddress;

  /** {@code bind-source-addr}, or null. */
  public String bindSourceAddress;

  /** {@code replica-serve-stale-data}. */
  public boolean servesStaleData = true;

  /** {@code replica-priority}. */
  public int replicaPriority = 100;

  /** {@code replica-read-only}. */
  public boolean replicaReadOnly = true;

  /** {@code replica-announced}. */
  public boolean replicaAnnounced = true;

  /** {@code port}. */
  public int listeningPort = 6379;

  /** {@code vigil-backlog-memory}: what of a grown backlog stays in memory. */
  public long backlogMemoryBytes = 64L << 20;

  /** {@code vigil-backlog-limit}: how far the backlog grows while a replica synchronises. */
  public long backlogLimitBytes = 4L << 30;

  /** {@code vigil-tail-files}: how many files of lost commands are kept; 0 for none. */
  public int tailFiles = 8;

  /** {@code vigil-tail-size}: most bytes of lost commands that one file holds. */
  public long tailBytes = 64L << 20;

  /** {@code dbfilename}. */
  public String dataFileName = "dump.rdb";

  /** {@code rdb-del-sync-files}; without effect where anything is to keep data on disk. */
  public boolean deletesSyncFiles;

  /** When a replica reads a full synchronisation straight from the link. */
  public enum DisklessLoad {
    DISABLED,
    WHEN_EMPTY,
    SWAPDB
  }

  /** How this node connects to other data nodes. */
  public Dialer dialer(Env env) {
    return new Dialer(env, bindSourceAddress, tls, prover);
  }
}
