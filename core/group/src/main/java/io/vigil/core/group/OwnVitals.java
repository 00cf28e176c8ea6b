package io.vigil.core.group;

import io.vigil.core.consensus.Leadership;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.consensus.View;
import io.vigil.core.group.health.DiskProbe;
import io.vigil.core.group.health.Path;
import io.vigil.core.group.health.SpeedMonitor;
import io.vigil.core.group.health.Vitals;
import io.vigil.core.role.Fitness;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Runs this node's probes, and collects their results for its heartbeats. */
final class OwnVitals {
  private static final long RATE_WINDOW_MS = 250;

  /** A relay that has redialed takes up to this long to be stuck again. */
  private static final long REDIAL_MS = 1_500;

  private static final long QUIET_MS = 100;
  private static final long QUIET_DELAY_MS = 10;

  final SpeedMonitor speed;
  LongSupplier forwardingDelayMs = () -> 0;
  Supplier<String> subscriberFlags = () -> "";
  private final Group group;
  private final Fitness fitness;
  private final DiskProbe disk;

  /** By run id, so that a result never outlives the process that it describes. */
  private Map<String, EchoProbe> probes = Collections.emptyMap();

  private LogTimeline timeline;
  private long timelineEpoch;
  private long electedMs;
  private long lastOffset;
  private long stuckUntilMs = Long.MIN_VALUE;
  private long receivedBytes;
  private long receivedMs;
  private long receiveRate;

  OwnVitals(Group group) {
    this.group = group;
    this.fitness = group.replication.fitness;
    this.disk = new DiskProbe(group.env);
    this.speed = new SpeedMonitor(group.env, () -> Math.max(fitness.fsyncMs(), disk.ms()));
    this.receivedMs = group.nowMs();
  }

  /** {@code primary} has the last vitals of the primary, which may be this node. */
  Vitals measure(Vitals primary) {
    speed.start();
    String voterFile = group.controls().voterFile();
    if (voterFile != null) {
      disk.step(voterFile + ".probe", Math.max(speed.fsync().peakMs(), primary.fsync().peakMs()));
    }
    measureRate();
    Leadership leadership = group.consensus().leadership();
    boolean occupied = fitness.isHeldUp() || group.controls().owesAcknowledgement(lastOffset);
    sampleLog();
    Map<String, Long> lagsMs = leadership == null ? Collections.emptyMap() : lagsMs(leadership);
    long commitDelayMs = leadership == null ? 0 : ageMs(leadership.replicatedOffset());
    String flags =
        flag(Vitals.DISK_FAILS, fitness.hasDiskError() || (voterFile != null && disk.fails()))
            + flag(Vitals.OCCUPIED, occupied)
            + flag(Vitals.PAUSED, fitness.isPaused())
            + flag(Vitals.QUARANTINED, group.sickPrimary.isQuarantined())
            + subscriberFlags.get()
            + flag(Vitals.SINGLE_COPY, leadership != null && leadership.hasSingleCopy())
            + flag(Vitals.STUCK, isStuck(leadership != null, commitDelayMs));
    Map<String, Path> paths = paths();
    return new Vitals(
        flags,
        speed.fsync(),
        speed.delay(),
        speed.stallMs(),
        receiveRate,
        paths,
        commitDelayMs,
        lagsMs);
  }

  /** True while all of this node's figures are far from those that count against it. */
  boolean isQuiet() {
    return !fitness.hasDiskError()
        && !disk.fails()
        && !fitness.isHeldUp()
        && !fitness.isPaused()
        && (group.consensus().isServing() || forwardingDelayMs.getAsLong() < QUIET_MS)
        && Math.max(fitness.fsyncMs(), speed.fsync().peakMs()) < QUIET_MS
        && speed.delay().sustainedMs() < QUIET_DELAY_MS;
  }

  boolean hasProbeDue() {
    for (EchoProbe probe : probes.values()) {
      if (probe.isDue()) {
        return true;
      }
    }
    return disk.isDue() && group.controls().voterFile() != null;
  }

  private static String flag(char letter, boolean set) {
    return set ? String.valueOf(letter) : "";
  }

  private boolean isStuck(boolean leads, long commitDelayMs) {
    if (leads || group.primary() == null) {
      stuckUntilMs = Long.MIN_VALUE;
    } else if (group.sickPrimary.isOverdue(forwardingDelayMs.getAsLong())) {
      stuckUntilMs = group.nowMs() + REDIAL_MS;
    }
    return group.sickPrimary.isOverdue(commitDelayMs) || group.nowMs() < stuckUntilMs;
  }

  private void measureRate() {
    long passedMs = group.nowMs() - receivedMs;
    if (passedMs >= RATE_WINDOW_MS) {
      long bytes = group.replication.counters.receivedBytes;
      // CONFIG RESETSTAT sets the counter back.
      receiveRate = bytes < receivedBytes ? receiveRate : (bytes - receivedBytes) * 1000 / passedMs;
      receivedBytes = bytes;
      receivedMs += passedMs;
    }
  }

  /** Call on each tick, since ages are only as exact as these samples. */
  void sampleLog() {
    lastOffset = group.offset();
    Leadership leadership = group.consensus().leadership();
    if (leadership == null) {
      return;
    }
    if (timelineEpoch != leadership.epoch()) {
      timelineEpoch = leadership.epoch();
      timeline = new LogTimeline();
      electedMs = group.nowMs();
    }
    timeline.add(new LogPosition(timelineEpoch, group.offset()), group.nowMs());
  }

  private Map<String, Long> lagsMs(Leadership leadership) {
    Map<String, Long> lagsMs = new LinkedHashMap<>();
    for (View.Voter voter : group.view().voters()) {
      if (leadership.hasCaughtUp(voter.id())) {
        lagsMs.put(Vitals.keyOf(voter.id()), ageMs(leadership.progress(voter.id())));
      }
    }
    return lagsMs;
  }

  /** For how long the log has been longer than that. */
  private long ageMs(long offset) {
    return offset >= group.offset()
        ? 0
        : group.nowMs() - timeline.passedMs(new LogPosition(timelineEpoch, offset), electedMs);
  }

  /** Only a peer that answers heartbeats is probed: of any other, enough is known. */
  private Map<String, Path> paths() {
    int alarms = group.health.vitals().alarms();
    for (Peer peer : group.roster.peers()) {
      alarms +=
          peer.isMember() && !group.sites.isRemote(peer) ? peer.heartbeat().vitals().alarms() : 0;
    }
    Map<String, EchoProbe> running = new LinkedHashMap<>();
    Map<String, Path> paths = new LinkedHashMap<>();
    for (Peer peer : group.roster.peers()) {
      // Only the primary probes the other site, and never in the bursts that an alarm calls for.
      boolean remote = group.sites.isRemote(peer);
      // A busy peer's heartbeat may be late, which says nothing against the last test.
      boolean late = peer.isReachable() && probes.containsKey(peer.heartbeat().runId());
      if (!(peer.isMember() || late)
          || (remote && group.consensus().leadership() == null)
          || running.containsKey(peer.heartbeat().runId())) {
        continue;
      }
      EchoProbe probe = probes.get(peer.heartbeat().runId());
      probe = probe == null ? new EchoProbe(group.env, group.controls(), peer.address()) : probe;
      running.put(peer.heartbeat().runId(), probe);
      boolean paused = peer.heartbeat().vitals().has(Vitals.PAUSED);
      paths.put(Vitals.keyOf(peer.id()), probe.step(peer.id(), remote ? 0 : alarms, paused));
    }
    probes.forEach(
        (runId, probe) -> {
          if (!running.containsKey(runId)) {
            probe.stop();
          }
        });
    probes = running;
    return paths;
  }

  void stop() {
    speed.stop();
    probes.values().forEach(EchoProbe::stop);
  }
}
