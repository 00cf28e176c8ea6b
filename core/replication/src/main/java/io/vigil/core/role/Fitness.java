package io.vigil.core.role;

import io.vigil.core.base.ObservedDelay;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.persist.aof.FsyncLatency;
import io.vigil.core.propagation.Position;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Obstacle;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The verdict that this primary's disk keeps it from its job, and which replicas would do better.
 * Replicas report on their disks once a second, with an acknowledgement. Where all nodes have the
 * same trouble there is no successor, and nothing happens.
 *
 * <p>The group's {@link Manager} decides how long is too long, and starts an ordinary hand-over.
 */
public final class Fitness {
  /** Reports that are not the duration of an fsync in milliseconds. */
  private static final String FAILING = "failing";

  private static final String WORKING = "working";

  private static final long SLOW_MS = 100;

  /** A snapshot competes for the disk, as it would on the successor. */
  private static final long SLOW_IN_SNAPSHOT_MS = 1_000;

  /** A successor's fsyncs must be this many times faster. */
  private static final long SLOW_FACTOR = 10;

  /** Just under the report interval: replicas have had the time to meet the same trouble. */
  private static final long MIN_TROUBLE_MS = 900;

  /** No hand-over waits longer. */
  private static final long HUNG_MS = 5_000;

  private static final long REPORT_VALID_MS = 1_500;
  private static final long RECENT_MS = 200;
  private static final long SAMPLES_VALID_MS = 10_000;

  /** If it is the role that slows a disk, the role must not go round and round. */
  public static final long QUARANTINE_MS = 600_000;

  private static final long LAG_CHECK_MS = 20;
  private static final long NEVER = Long.MIN_VALUE / 2;

  /** Why a primary is unfit. */
  public enum Trouble {
    /** It refuses writes because it cannot persist them. */
    FAILING_DISK("its disk is full or failing"),
    /** Every write waits for an fsync that is far slower than a replica's. */
    SLOW_DISK("its disk is far slower than a replica's");

    private final String text;

    Trouble(String text) {
      this.text = text;
    }
  }

  /**
   * An unfit primary.
   *
   * @param forMs how long the trouble has lasted
   * @param hungMs the age of an fsync that seems to hang, else 0. A hand-over would wait for it, so
   *     only a failover helps.
   * @param successors the {@linkplain Manager#nodeName names} of the fit replicas; at least one
   */
  public record Verdict(Trouble trouble, long forMs, long hungMs, List<String> successors) {}

  /** Whoever can have a replica take over. */
  public interface Manager {
    /** The name by which the manager knows this node. */
    String nodeName();

    /** Called about once a second for each replica, for as long as the verdict holds. */
    void unfit(Verdict verdict);
  }

  record Report(String disk, String name, long receivedMs) {}

  /** A primary's trouble. {@code fsyncMs} excludes the lag of its event loop. */
  record Snapshot(Trouble trouble, long sinceMs, long fsyncMs, long slowMs) {
    List<String> successors(List<Report> online) {
      return online.stream().filter(this::isFit).map(Report::name).toList();
    }

    private boolean isFit(Report replica) {
      if (replica.receivedMs - sinceMs < MIN_TROUBLE_MS / 2 || replica.disk.equals(FAILING)) {
        return false;
      }
      long theirMs = Position.number(replica.disk);
      return trouble == Trouble.FAILING_DISK
          || (fsyncMs >= slowMs && theirMs >= 0 && theirMs <= fsyncMs / SLOW_FACTOR);
    }
  }

  private final Replication node;
  private final Map<Replica, Report> reports = new LinkedHashMap<>();
  private Manager manager;
  private Trouble trouble;
  private long troubleSinceMs;
  private boolean logged;
  private long slowAsPrimaryMs = NEVER;
  private ObservedDelay loopLag = new ObservedDelay();
  private Timer lagTimer;

  Fitness(Replication node) {
    this.node = node;
  }

  /** Once, before the node starts. */
  public void bind(Manager value) {
    manager = value;
  }

  // ---- on any node

  public boolean hasDiskError() {
    return node.service.applies(Obstacle.DISK_ERROR);
  }

  /** How long the AOF's current or recent fsync takes; 0 if the node is idle. */
  public long fsyncMs() {
    FsyncLatency fsyncs = node.aof.fsyncLatency();
    return fsyncs.idleMs() < RECENT_MS ? latestMs(fsyncs) : 0;
  }

  /** True under CLIENT PAUSE. */
  public boolean isPaused() {
    return node.service.applies(Obstacle.PAUSED);
  }

  /** True while this node's own work keeps it from applying its primary's stream. */
  public boolean isHeldUp() {
    return node.service.isLoading()
        || node.sessions.exclusive().isActive()
        || node.replica.isHeldUp();
  }

  // ---- on a replica

  /** The arguments to append to REPLCONF ACK. */
  List<String> report() {
    boolean barred =
        node.lineage.isClustered()
            ? node.settings.clusterReplicaNoFailover.get()
            : node.settings.replicaPriority.getInt() == 0;
    return barred
        ? List.of("DISK", diskState(), "NODE", manager.nodeName(), "CANDIDATE", "0")
        : List.of("DISK", diskState(), "NODE", manager.nodeName());
  }

  private String diskState() {
    if (hasDiskError()) {
      return FAILING;
    }
    if (!node.aof.syncsAlways()
        || !node.aof.isComplete()
        || node.nowMs() - slowAsPrimaryMs < QUARANTINE_MS) {
      return WORKING;
    }
    FsyncLatency fsyncs = node.aof.fsyncLatency();
    return Long.toString(Math.max(fsyncs.typicalMs(), latestMs(fsyncs)));
  }

  private static long latestMs(FsyncLatency fsyncs) {
    return Math.max(fsyncs.lastMs(), fsyncs.runningMs());
  }

  // ---- on a primary

  /** A replica's {@link #report} has arrived. */
  void reported(Session session, String disk, String name) {
    if (node.role.isReplica()) {
      return;
    }
    long nowMs = node.nowMs();
    reports.values().removeIf(report -> nowMs - report.receivedMs > REPORT_VALID_MS);
    reports.put(node.primary.of(session), new Report(disk, name, nowMs));
    enter(currentTrouble());
    if (trouble != null && nowMs - troubleSinceMs >= MIN_TROUBLE_MS) {
      node.env.timers().schedule(0, this::seekSuccessor);
    }
  }

  /** True if that replica has lately reported a full or failing disk. */
  boolean isFailing(Replica replica) {
    Report report = reports.get(replica);
    return report != null && report.disk.equals(FAILING);
  }

  private Trouble currentTrouble() {
    if (hasDiskError()) {
      return Trouble.FAILING_DISK;
    }
    // In strong mode a write commits without the primary's disk.
    FsyncLatency fsyncs = node.aof.fsyncLatency();
    boolean slow =
        node.aof.syncsAlways()
            && !node.safeguards().commitsByMajority()
            && fsyncs.idleMs() < SAMPLES_VALID_MS
            && Math.max(fsyncs.typicalMs(), latestMs(fsyncs)) >= slowMs();
    return slow ? Trouble.SLOW_DISK : null;
  }

  /** Faster fsyncs are no reason to move the role. */
  public long slowMs() {
    return node.persistence.isRunning() ? SLOW_IN_SNAPSHOT_MS : SLOW_MS;
  }

  private void enter(Trouble next) {
    if (next == trouble) {
      return;
    }
    trouble = next;
    troubleSinceMs = node.nowMs();
    logged = false;
    loopLag = new ObservedDelay();
    Timer.cancelIfSet(lagTimer);
    lagTimer = null;
    if (next == Trouble.SLOW_DISK && node.inSync.areAwaited) {
      measureLag();
    }
  }

  /** An fsync in the background seems slow when the event loop is late to see it end. */
  private void measureLag() {
    long dueMs = node.nowMs() + LAG_CHECK_MS;
    lagTimer =
        node.env
            .timers()
            .schedule(
                LAG_CHECK_MS,
                () -> {
                  loopLag.record(node.nowMs(), node.nowMs() - dueMs);
                  measureLag();
                });
  }

  private void seekSuccessor() {
    if (trouble == null || node.handOver.isActive()) {
      return;
    }
    List<Report> online =
        reports.keySet().stream().filter(Replica::isOnline).map(reports::get).toList();
    List<String> successors = snapshot().successors(online);
    if (successors.isEmpty()) {
      return;
    }
    if (!logged) {
      logged = true;
      node.log().warning("This primary should be replaced: " + trouble.text + ".");
    }
    long forMs = node.nowMs() - troubleSinceMs;
    long runningMs = trouble == Trouble.SLOW_DISK ? node.aof.fsyncLatency().runningMs() : 0;
    // A disk that was slow before it began to hang counts too.
    boolean hung = runningMs >= Math.min(forMs, HUNG_MS);
    manager.unfit(new Verdict(trouble, forMs, hung ? runningMs : 0, successors));
  }

  private Snapshot snapshot() {
    FsyncLatency fsyncs = node.aof.fsyncLatency();
    long runningMs = fsyncs.runningMs() < MIN_TROUBLE_MS ? 0 : fsyncs.runningMs();
    long ownMs = Math.max(fsyncs.typicalMs(), runningMs) - 2 * loopLag.ms();
    return new Snapshot(trouble, troubleSinceMs, ownMs, slowMs());
  }

  /** The node is a primary no longer, or stops. */
  void reset() {
    if (trouble == Trouble.SLOW_DISK && logged) {
      slowAsPrimaryMs = node.nowMs();
    }
    enter(null);
    reports.clear();
  }
}
