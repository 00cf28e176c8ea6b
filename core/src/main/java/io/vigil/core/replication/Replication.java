package io.vigil.core.replication;

import io.vigil.core.command.common.Services;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.Sessions;
import java.util.function.LongSupplier;

/** Both sides of a node's replication, connected to each other and to the AOF. */
public final class Replication {
  public final ReplicationSettings settings = new ReplicationSettings();
  public final ReplicationCounters counters = new ReplicationCounters();
  public final ReplicaSide replica;
  public final PrimarySide primary;
  public final Failover failover;
  public final WriteLease lease;
  public final ReplyGate gate;
  public final BacklogFile backlogFile;

  public Replication(
      Services services,
      Propagation propagation,
      ReplicationStream stream,
      Persistence persistence,
      AppendOnlyFile aof,
      DataSet data,
      LoadState loading,
      CommandRunner runner,
      LongSupplier commandNanos) {
    Env env = services.env();
    Sessions sessions = services.sessions();
    replica =
        new ReplicaSide(
            env, stream, settings, counters, persistence, data, loading, sessions, runner);
    primary = new PrimarySide(env, propagation, stream, settings, counters, persistence, replica);
    failover = new Failover(env, primary, replica, sessions.pause());
    lease = new WriteLease(env.clock(), services.runId());
    backlogFile = new BacklogFile(env, stream, aof, () -> persistence.settings().dataFileName);
    Runnable writeFiles =
        () -> {
          backlogFile.beforeAof();
          aof.beforeOutput();
        };
    gate = new ReplyGate(env, primary, propagation, settings, lease, writeFiles, commandNanos);
    primary.gate(gate);
    primary.brake(sessions.pause());
    replica.primarySide(primary);
    replica.savedOffset(aof::syncedOffset);
    replica.appendOnly(aof::isEnabled);
    aof.onSynced(primary::moreSaved);
    services.pubSub().beforeMessage(gate::beforeMessage);
    env.network().beforeOutput(gate::beforeOutput);
  }

  /** True while this node is a primary that Sentinels let write, or that need not ask them. */
  public boolean mayWrite() {
    return !replica.isReplica() && lease.isHeld() && !replica.consensus().refusesClients();
  }

  /** The replication section of INFO. */
  public ReplicationInfo info() {
    return new ReplicationInfo(primary, replica, settings, counters, failover, lease);
  }
}
