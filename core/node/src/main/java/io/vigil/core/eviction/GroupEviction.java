package io.vigil.core.eviction;

import io.vigil.core.base.Numbers;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.Settings;
import io.vigil.core.group.Group;
import io.vigil.core.group.Member;
import io.vigil.core.group.MemoryLimits;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.ReadReports;
import io.vigil.core.replication.UsageReports;
import io.vigil.core.replication.backlog.BacklogSize;
import io.vigil.core.role.Replication;
import io.vigil.core.session.Session;
import java.util.List;

/**
 * What a group's primary does so that any voter can take over: it keeps the data within the
 * smallest node's limits, and sends {@link UsageReports}. Replicas send it {@link ReadReports}.
 */
public final class GroupEviction {
  private static final int CONGESTED_BYTES = 1024;

  private final Services services;
  private final Settings settings;
  private final Group group;
  private final Replication replication;
  private final Keyspace keyspace;
  private final Eviction eviction;
  private final Propagation propagation;
  private final UsageReports reports;
  private final ReadReports reads;
  private long loggedLimitBytes = MemoryLimits.UNLIMITED;

  public GroupEviction(
      Services services,
      Group group,
      Replication replication,
      Keyspace keyspace,
      Eviction eviction,
      Propagation propagation) {
    this.services = services;
    this.settings = services.sessions().settings();
    this.group = group;
    this.replication = replication;
    this.keyspace = keyspace;
    this.eviction = eviction;
    this.propagation = propagation;
    this.reports = new UsageReports(keyspace, propagation, services.log());
    this.reads = new ReadReports(keyspace, services.env().timers(), this::sendReads);
    replication.readReports(reports::replicaRead);
    group
        .memory()
        .bind(
            this::ownLimits,
            () -> keyspace.memory().usedBytes() - keyspace.snapshotOwnBytes(),
            this::step);
  }

  /** The argument of a PING in the primary's stream. */
  public void primaryNoted(String note) {
    reports.received(note);
  }

  /** Reports must not pile up before the acknowledgements on a congested link. */
  private void sendReads(List<String> report) {
    Session link = replication.replica.session();
    if (link != null && link.connection().written().sendableBytes() < CONGESTED_BYTES) {
      replication.replica.acknowledgeWith(report);
    }
  }

  private MemoryLimits ownLimits() {
    return new MemoryLimits(keyspace.memory().ownLimitBytes(), settings.maxMemoryBytes.get());
  }

  private void step() {
    boolean leads = group.memory().leads();
    keyspace.memory().grantGrace(replication.role.isReplica());
    // A joining node that is slightly smaller may shrink a cache, but must not make writes fail.
    boolean evicts = leads && eviction.isEnabled();
    limitTo(leads ? group.memory().lowest(evicts) : MemoryLimits.NONE, evicts);
    boolean follows = group.primary() != null && replication.replica.isConnected();
    keyspace.logReads(follows && keyspace.settings().evictionPolicy.goesByReads() ? reads : null);
    if (leads && isReportWanted() && mayAppend()) {
      services.clock().refresh();
      keyspace.setWallMs(services.clock().wallMs());
      reports.step(services.clock().monotonicMs());
    }
  }

  /**
   * With the smallest node's data limit, the primary admits, compacts and evicts as that node
   * would. Far above it, the limit follows the pages down, so that writes need not wait.
   */
  private void limitTo(MemoryLimits lowest, boolean evicts) {
    MemoryAccount account = keyspace.memory();
    long pages = account.committedBytes();
    boolean farAbove = pages - pages / 8 > lowest.dataBytes();
    account.cap(farAbove ? Math.min(account.limitBytes(), pages + pages / 8) : lowest.dataBytes());
    eviction.peerLimits(lowest);
    MemoryLimits own = ownLimits();
    long limit = Math.min(lowest.dataBytes(), evicts ? lowest.maxMemoryBytes() : Long.MAX_VALUE);
    if (limit < Math.min(own.dataBytes(), own.maxMemoryBytes()) && limit != loggedLimitBytes) {
      loggedLimitBytes = limit;
      services
          .log()
          .notice(
              "Another node of the group has less memory: the effective maxmemory is "
                  + Numbers.humanBytes(eviction.effectiveLimitBytes())
                  + ".");
    }
  }

  /** Far below the limit, a new primary has time to see the reads itself. */
  private boolean isReportWanted() {
    long used = keyspace.memory().usedBytes() + BacklogSize.countedBytes(settings);
    return keyspace.settings().evictionPolicy.goesByReads()
        && used > eviction.effectiveLimitBytes() / 2;
  }

  private boolean mayAppend() {
    return group.memory().serves()
        && !services.sessions().pause().isActive()
        && !services.sessions().exclusive().isActive()
        && !propagation.isInUnit()
        && !propagation.isBatchOpen()
        && group.members().stream().noneMatch(this::isAboutToLoseBacklog);
  }

  /** Reports must not cost a restarting node its partial resync. */
  private boolean isAboutToLoseBacklog(Member member) {
    ReplicationStream stream = replication.primary.stream();
    long lag = stream.offset() - member.offset();
    return lag > stream.backlogBytes() / 2 && lag <= stream.backlogBytes();
  }
}
