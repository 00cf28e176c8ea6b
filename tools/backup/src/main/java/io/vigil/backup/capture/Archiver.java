package io.vigil.backup.capture;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Monitor;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Catalog;
import io.vigil.backup.archive.Interval;
import io.vigil.backup.archive.Source;
import io.vigil.backup.archive.Span;
import io.vigil.backup.archive.Units;
import io.vigil.backup.store.Store;
import io.vigil.core.observe.Metrics;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The main loop: keeps a follower on each primary, and seals the journal. */
public final class Archiver {
  /** If the archive was not seen to be current for longer, the time between is a gap. */
  static final long GAP_MS = 1500;

  static final long TICK_MS = 200;

  /** Lets the stream catch up with the offset that a poll has just returned. */
  private static final long SETTLE_MS = 10;

  /** Each upload is a billed request, so they are rare while nothing is written. */
  private static final long BUSY_SEAL_MS = 2 * TICK_MS - TICK_MS / 2;

  private static final long IDLE_SEAL_MS = 5000;
  private static final long BUSY_MS = 2000;
  private static final long MERGE_MS = 60_000;
  private static final long FLUSH_MS = 20_000;

  /** Without a primary for this long, {@code --once} fails and other runs warn. */
  private static final long DISCOVERY_MS = 10_000;

  /** How long {@code --once} waits for any other progress. */
  private static final long ONCE_STALL_MS = 180_000;

  /**
   * @param groupName chooses among a Sentinel's groups, and may be null
   * @param once whether to stop after one snapshot of each shard
   * @param newSource whether to continue the archive of another deployment
   */
  public record Settings(
      String groupName,
      long retentionMs,
      long snapshotIntervalMs,
      long uploadIntervalMs,
      Path spoolDirectory,
      long spoolBytes,
      boolean once,
      boolean newSource) {}

  private final Settings settings;
  private final Run run;
  private final Spool.Space streamSpace;
  private final Spool.Space snapshotSpace;
  private final Spool spool;
  private final StreamUploader uploader;
  private final Journal journal;
  private final Coverage coverage;
  private final Snapshots snapshots;
  private final Upkeep upkeep;
  private final Sources sources;
  private final Health health;
  private final Map<Address, Follower> followers = new LinkedHashMap<>();
  private final long startedMs;
  private volatile Set<String> liveHistories = Set.of();
  private volatile boolean stopping;
  private volatile long restorableMs;
  private volatile long oldestBaseMs;
  private long newestBaseMs;
  private long sealedMs;
  private String lagging = "";

  /** Reads the archive's catalog, and throws if the destination cannot be used. */
  public Archiver(Store store, Connector connector, Settings settings, PrintStream log)
      throws IOException {
    this.settings = settings;
    ForwardClock clock = new ForwardClock(System::currentTimeMillis, System::nanoTime);
    run = new Run(store, connector, new RunLog(log), clock::nowMs);
    streamSpace = new Spool.Space(settings.spoolDirectory, settings.spoolBytes / 4);
    snapshotSpace = new Spool.Space(settings.spoolDirectory, settings.spoolBytes / 4 * 3);
    spool = new Spool(streamSpace);
    uploader = new StreamUploader(run, spool, MERGE_MS, settings.uploadIntervalMs);
    Catalog catalog = Upkeep.openWritable(run).catalog();
    // Otherwise "latest" would stay at the archive's old end, without the writes of this run.
    long endMs = Upkeep.endMs(catalog);
    if (endMs > run.nowMs() + Catalog.MAX_LAG_MS) {
      run.log.warning("The clock is behind the archive: times go on from " + Units.time(endMs));
    }
    startedMs = clock.notBefore(Math.max(run.nowMs(), endMs + 1));
    List<Interval> ranges = catalog.ranges();
    restorableMs = ranges.isEmpty() ? startedMs : ranges.getLast().to();
    health = new Health(run, settings.uploadIntervalMs, ranges.isEmpty() ? 0 : restorableMs);
    journal = new Journal(run, spool, catalog);
    sources = new Sources(connector);
    coverage = new Coverage(journal);
    snapshots = new Snapshots(run, journal, snapshotSpace);
    upkeep = new Upkeep(run, journal, settings.retentionMs);
  }

  /** Archives until {@link #stop}, or with {@code once} until a new time can be restored. */
  public void run() throws IOException {
    CompletableFuture<Void> uploading = run.start("upload", uploader::run);
    try (Monitor monitor = new Monitor(run.connector, settings.groupName, run::nowMs);
        spool) {
      try {
        archive(monitor);
      } finally {
        followers.values().forEach(Follower::close);
        snapshots.cancel();
        journal.seal();
        spool.finish();
      }
      if (!uploading
          .thenApply(any -> true)
          .completeOnTimeout(false, FLUSH_MS, MILLISECONDS)
          .join()) {
        throw new IOException("the last writes were not stored: " + run.log.lastWarning());
      }
      run.requireNoFailure();
    } finally {
      uploader.abandon();
    }
    if (settings.once && !stopping) {
      upkeep.expire();
      run.log.notice("Done: " + Units.time(restorableMs) + " can be restored");
    }
  }

  private void archive(Monitor monitor) throws IOException {
    List<Primary> primaries = discover(monitor);
    Source own = sources.of(primaries);
    if (own == null) {
      return; // Stopped before it found a primary.
    }
    for (Primary primary : primaries) {
      if (primary.sample() != null && primary.sample().isBeforeRedis7()) {
        throw new IOException(primary.address() + " is too old: a backup needs Redis 7.0 or later");
      }
    }
    if (!settings.newSource) {
      requireSameSource(own);
    }
    upkeep.requireOwnArchive(primaries);
    try (Poller poller = new Poller(run, monitor, () -> stopping)) {
      tickUntilDone(poller);
    }
  }

  private void tickUntilDone(Poller poller) throws IOException {
    long progress = 0;
    long foundMs = run.nowMs();
    long progressMs = foundMs;
    for (boolean last = false; !last; ) {
      Poller.Round round = poller.take();
      last = round.isLast();
      long beganMs = run.nowMs();
      tick(round, foundMs);
      run.requireNoFailure();
      if (!settings.once) {
        upkeep.tick();
      } else if (oldestBaseMs >= startedMs && isRestorableAfterSnapshots()) {
        return;
      } else if (progress != snapshotSpace.usedBytes().get() + oldestBaseMs) {
        progress = snapshotSpace.usedBytes().get() + oldestBaseMs;
        progressMs = beganMs;
      } else if (beganMs - progressMs > ONCE_STALL_MS || snapshots.failures() >= 3) {
        throw new IOException("the backup did not finish: " + run.log.lastWarning());
      }
    }
  }

  private List<Primary> discover(Monitor monitor) throws IOException {
    List<Span> last = upkeep.lastSpans();
    monitor.remember(
        last.stream().flatMap(each -> each.nodes().stream()).map(Address::parse).toList(),
        last.stream().map(Span::history).collect(Collectors.toSet()));
    if (!settings.newSource) {
      monitor.remember(journal.withCatalog(Catalog::generations));
    }
    monitor.poll(); // Never names a primary, and is slow while the program warms up.
    long beganMs = run.nowMs();
    List<Primary> primaries = monitor.poll();
    for (; sources.of(primaries) == null && !stopping; primaries = monitor.poll()) {
      long waitedMs = run.nowMs() - beganMs;
      if (settings.once && waitedMs > DISCOVERY_MS) {
        throw new IOException("cannot find a primary: " + whyNoPrimary(monitor));
      }
      if (waitedMs > (monitor.hasFailures() ? GAP_MS : DISCOVERY_MS)) {
        run.log.warning("Waiting for a primary: " + whyNoPrimary(monitor));
      }
      Pause.forMs(waitedMs > GAP_MS ? TICK_MS : SETTLE_MS);
    }
    return primaries;
  }

  private static String whyNoPrimary(Monitor monitor) {
    if (monitor.hearsOverruledPrimary()) {
      return "a forced promotion has overruled the one that answers. If the promoted nodes are gone"
          + " for good, pass --new-source";
    }
    return monitor.hasFailures() ? monitor.failures() : "no node has said that it is one";
  }

  private void requireSameSource(Source own) throws IOException {
    Source archived = journal.withCatalog(catalog -> catalog.source(Long.MAX_VALUE));
    archived = archived == null ? own.claim(run.store) : archived;
    if (!archived.isSameDeployment(own)) {
      throw new IOException(
          ("%s is the archive of %s, and %s has other data. Choose another destination, or pass"
                  + " --new-source if this deployment replaces that one")
              .formatted(run.store, archived, own));
    }
  }

  /** A lag counts from {@code foundMs} at the earliest, when the primaries were found. */
  private void tick(Poller.Round round, long foundMs) throws IOException {
    List<Primary> primaries = round.primaries();
    Source source = sources.of(primaries);
    if (source != null) {
      journal.source(source);
    }
    Pause.forMs(SETTLE_MS);
    follow(primaries);
    cover();
    long nowMs = run.nowMs();
    if (nowMs - Math.max(coverage.toMs(), foundMs) > IDLE_SEAL_MS) {
      run.log.problem("lag", "The archive is not current" + lagging + "; " + round.failures());
    } else {
      run.log.recovered("lag", "The archive is current again");
    }
    boolean busy = followers.values().stream().anyMatch(f -> nowMs - f.writtenMs() < BUSY_MS);
    boolean awaited = settings.once || restorableMs < newestBaseMs + BUSY_MS;
    uploader.hurry(awaited || restorableMs <= startedMs);
    if (nowMs - sealedMs >= (busy || awaited ? BUSY_SEAL_MS : IDLE_SEAL_MS)) {
      sealedMs = nowMs;
      journal.seal();
    }
    snapshots.tick(
        followers.values(), settings.once ? startedMs : nowMs - settings.snapshotIntervalMs);
    List<Long> bases = snapshots.baseTimes(followers.values());
    oldestBaseMs = bases.isEmpty() ? 0 : Collections.min(bases);
    newestBaseMs = bases.isEmpty() ? 0 : Collections.max(bases);
    if (oldestBaseMs > 0) {
      restorableMs = Math.max(restorableMs, uploader.coveredMs());
    }
    health.observe(coverage.toMs(), oldestBaseMs > 0 ? uploader.coveredMs() : 0);
  }

  private void follow(List<Primary> primaries) {
    liveHistories =
        primaries.stream()
            .map(Primary::sample)
            .filter(Objects::nonNull)
            .map(Sample::history)
            .collect(Collectors.toSet());
    for (Address address : List.copyOf(followers.keySet())) {
      if (primaries.stream().noneMatch(each -> each.address().equals(address))) {
        followers.remove(address).close();
      }
    }
    for (Primary primary : primaries) {
      Follower follower = followers.get(primary.address());
      if (follower == null) {
        follower = new Follower(run, journal, primary, history -> liveHistories.contains(history));
        followers.put(primary.address(), follower);
        run.start("follow", follower::run);
      }
      follower.observe(primary);
    }
  }

  /** Time is covered as far as the slowest shard is current. */
  private void cover() {
    Follower slowest =
        followers.values().stream()
            .filter(Follower::isRequired)
            .min(Comparator.comparingLong(each -> each.progress().currentMs()))
            .orElse(null);
    List<Timeline.Progress> shards =
        followers.values().stream().filter(Follower::isRequired).map(Follower::progress).toList();
    if (shards.isEmpty() || shards.stream().anyMatch(each -> each.currentMs() <= coverage.toMs())) {
      lagging = slowest == null ? lagging : " with " + slowest.address();
      return;
    }
    coverage.advance(shards, run.nowMs(), "the tool had no contact or could not keep up" + lagging);
    lagging = "";
  }

  private boolean isRestorableAfterSnapshots() {
    return journal.withCatalog(
        catalog -> {
          List<Interval> ranges = catalog.ranges();
          return !ranges.isEmpty()
              && ranges.getLast().to() >= newestBaseMs + Catalog.MAX_LAG_MS
              && restorableMs >= newestBaseMs + Catalog.MAX_LAG_MS;
        });
  }

  /** Has {@link #run} store what it has received, and return. Any thread may call this. */
  public void stop() {
    stopping = true;
  }

  public Health health() {
    return health;
  }

  /** In Prometheus's text format. Any thread may call this. */
  public String metrics() {
    long nowMs = run.nowMs();
    long baseMs = oldestBaseMs;
    Metrics metrics = new Metrics();
    metrics.gauge(
        "vigil_backup_archive_age_seconds",
        "Time since the latest moment that can be restored from the destination.",
        (nowMs - restorableMs) / 1000.0);
    metrics.gauge(
        "vigil_backup_snapshot_age_seconds",
        "Age of the newest usable snapshot, in the shard where it is oldest.",
        baseMs == 0 ? null : (nowMs - baseMs) / 1000.0);
    metrics.gauge(
        "vigil_backup_spool_bytes",
        "Bytes on the local disk that wait for the destination.",
        streamSpace.usedBytes().get() + snapshotSpace.usedBytes().get());
    metrics.counter(
        "vigil_backup_uploaded_bytes_total", "Bytes stored at the destination.", run.uploadedBytes);
    metrics.counter("vigil_backup_upload_errors_total", "Uploads that failed.", run.uploadErrors);
    metrics.counter("vigil_backup_gaps_total", "Gaps recorded in the archive.", run.gaps);
    health.addTo(metrics);
    return metrics.text();
  }
}
