package io.vigil.backup.capture;

import io.vigil.backup.archive.Catalog;
import io.vigil.backup.archive.EncryptedStore;
import io.vigil.backup.archive.Snapshot;
import io.vigil.backup.archive.Span;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Takes a snapshot of each shard whose stream has none to start from, or only an old one. */
final class Snapshots {
  private static final int PARALLEL_JOBS = 3;
  private static final long FIRST_RETRY_MS = 1000;
  private static final long LONGEST_RETRY_MS = 30 * 60_000;

  private final Run run;
  private final Journal journal;
  private final Spool.Space space;
  private final Map<Follower, Shard> shards = new HashMap<>();
  private int failures;
  private int keyChanges;
  private long keysChangedMs = 1;

  private static final class Shard {
    SnapshotJob job;
    long retryMs = FIRST_RETRY_MS;
    long notBeforeMs;

    /** When its newest usable snapshot was taken; 0 if it has none. */
    long baseMs;
  }

  Snapshots(Run run, Journal journal, Spool.Space space) {
    this.run = run;
    this.journal = journal;
    this.space = space;
  }

  /** Snapshots from before {@code dueMs} are replaced. */
  void tick(Collection<Follower> followers, long dueMs) {
    // New keys are of no use while a restore must start from a snapshot that they cannot open.
    if (run.store instanceof EncryptedStore store && store.keyChanges() != keyChanges) {
      keyChanges = store.keyChanges();
      keysChangedMs = run.nowMs();
      run.log.notice("The recipients have changed; taking new snapshots");
    }
    for (Follower gone : List.copyOf(shards.keySet())) {
      // An upload outlives a failover, since the snapshot may still serve.
      if (!followers.contains(gone) && !isRunning(shards.get(gone))) {
        shards.remove(gone);
      }
    }
    for (Follower follower : followers) {
      Shard shard = shards.computeIfAbsent(follower, any -> new Shard());
      boolean running = isRunning(shard);
      long nowMs = run.nowMs();
      Follower.Position position = follower.position();
      Long baseMs = position == null ? null : journal.withCatalog(c -> baseMs(c, position));
      if (baseMs == null) {
        continue;
      }
      shard.baseMs = baseMs;
      if (baseMs < Math.max(keysChangedMs, dueMs)
          && !running
          && nowMs >= shard.notBeforeMs
          && mayStart()) {
        shard.job = new SnapshotJob(run, space, follower.address(), position, nowMs);
        run.start("snapshot", shard.job::run);
      }
    }
  }

  /** Null until the journal has sealed something of this history. */
  private static Long baseMs(Catalog catalog, Follower.Position position) {
    Span tip = catalog.tip(position.history());
    if (tip == null) {
      return null;
    }
    // One that is ahead of the sealed stream will serve as soon as that has caught up.
    long ahead =
        catalog.snapshots().stream()
            .filter(each -> each.history().equals(tip.history()) && each.offset() > tip.boundary())
            .mapToLong(each -> each.time().to())
            .reduce(0, Math::max);
    List<Snapshot> bases = catalog.bases(tip.history(), tip.boundary());
    return Math.max(ahead, bases.isEmpty() ? 0 : bases.getLast().time().to());
  }

  private boolean mayStart() {
    return !journal.isDropping()
        && shards.values().stream().filter(each -> each.job != null).count() < PARALLEL_JOBS;
  }

  /** Also takes the result of a job that has ended. */
  private boolean isRunning(Shard shard) {
    if (shard.job == null || !shard.job.result().isDone()) {
      return shard.job != null;
    }
    Snapshot stored = shard.job.result().join();
    shard.job = null;
    shard.retryMs = stored == null ? Math.min(2 * shard.retryMs, LONGEST_RETRY_MS) : FIRST_RETRY_MS;
    shard.notBeforeMs = run.nowMs() + shard.retryMs;
    if (stored != null) {
      journal.withCatalog(catalog -> catalog.snapshots().add(stored));
    } else {
      failures++;
    }
    return false;
  }

  /** For each required shard, when its newest usable snapshot was taken; 0 for none. */
  List<Long> baseTimes(Collection<Follower> followers) {
    return followers.stream()
        .filter(Follower::isRequired)
        .map(each -> shards.get(each).baseMs)
        .toList();
  }

  int failures() {
    return failures;
  }

  void cancel() throws IOException {
    for (Shard shard : shards.values()) {
      if (shard.job != null) {
        shard.job.cancel();
      }
    }
  }
}
