package io.vigil.core.lifecycle;

import io.vigil.core.command.common.Services;
import io.vigil.core.eviction.Eviction;
import io.vigil.core.eviction.MemoryUse;
import io.vigil.core.eviction.SnapshotThrottle;
import io.vigil.core.execution.CommandCore;
import io.vigil.core.execution.NodeEffects;
import io.vigil.core.info.StatsSection;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.observe.Observations;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.backup.Backup;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.role.Replication;
import io.vigil.core.role.ServiceState;
import io.vigil.core.search.Search;

/** The work that {@link Housekeeper} schedules: active expiry, saves, rewrites and sampling. */
public record PeriodicTasks(
    Services services,
    Observations observed,
    Keyspace keyspace,
    CommandCore core,
    NodeEffects effects,
    LoadState loading,
    Persistence persistence,
    AppendOnlyFile appendOnlyFile,
    Backup backup,
    Replication replication,
    SnapshotThrottle throttle,
    MemoryUse memory,
    Eviction eviction,
    StatsSection stats,
    Search search)
    implements Housekeeper.Tasks {
  @Override
  public int runsPerSecond() {
    return observed.settings.hz.getInt();
  }

  @Override
  public int expiryEffort() {
    return observed.settings.activeExpireEffort.getInt();
  }

  @Override
  public boolean mayExpire() {
    return keyspace.settings().activeExpiry
        && !replication.role.isReplica()
        && !replication.service.isInImportMode()
        && !services.sessions().pause().isActive()
        && !loading.isLoading()
        && !services.sessions().exclusive().isActive()
        && !throttle.isFull();
  }

  @Override
  public long expire(long workUnits) {
    long startNanos = services.clock().monotonicNanos();
    effects.lazyExpiry(observed.settings.lazyfreeLazyExpire.get());
    effects.alone(true);
    long used = keyspace.expireStep(workUnits);
    observed.expireCycle(
        services.clock().monotonicNanos() - startNanos, services.clock().wallMs() / 1000);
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
    if (throttle.isFull()) {
      replication.primary.dropSlowestReceiver();
    }
    if (!loading.isActive()) {
      appendOnlyFile.tick();
      backup.tick();
    }
    services.tracking().limit();
    ServiceState service = replication.service;
    services.tracking().review(service.hasLostMajority(), () -> service.forReads() == null);
    expireLocal();
    if (!loading.isLoading()) {
      core.serveDue();
      search.tick();
      search.recharge(services.sessions().budget());
    }
    stats.sample(services.clock().monotonicMs());
    memory.sample();
    eviction.leaveRoomForState();
    eviction.reviewEventStreams();
  }

  private void expireLocal() {
    if (services.sessions().exclusive().isActive()) {
      return;
    }
    if (effects.localDeadlines().count() > 0 && keyspace.settings().activeExpiry) {
      keyspace.setWallMs(services.clock().wallMs());
      effects.alone(true);
      effects.localDeadlines().expire();
      effects.alone(false);
    }
  }

  @Override
  public void everySecond() {
    services.env().host().holds(memory.heldBytes());
  }
}
