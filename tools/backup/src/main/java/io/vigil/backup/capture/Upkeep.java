package io.vigil.backup.capture;

import io.vigil.admin.client.Pause;
import io.vigil.admin.discovery.Primary;
import io.vigil.backup.archive.Archive;
import io.vigil.backup.archive.Catalog;
import io.vigil.backup.archive.Retention;
import io.vigil.backup.archive.Snapshot;
import io.vigil.backup.archive.Span;
import io.vigil.backup.archive.Units;
import io.vigil.backup.store.Store;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Looks after what is at the destination already. */
final class Upkeep {
  private static final long LONGEST_PERIOD_MS = 3_600_000;

  /** A running instance uploads at least once within this time. */
  private static final long HEARTBEAT_MS = 7000;

  private static final String PROBE = "probe/";

  private static final String README =
      "An archive of `vigil backup run`. Read it with `vigil backup list`, `verify` and"
          + " `restore`.\n";

  private final Run run;
  private final Journal journal;
  private final long retentionMs;
  private long dueMs;
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

  Upkeep(Run run, Journal journal, long retentionMs) {
    this.run = run;
    this.journal = journal;
    this.retentionMs = retentionMs;
  }

  /** Fails now, rather than in the log, if the destination cannot be written. */
  static Archive openWritable(Run run) throws IOException {
    Archive archive = Archive.open(run.store);
    // A new name, because a locked bucket refuses to replace an object.
    run.store.put(PROBE + run.id, new byte[0]);
    try {
      run.store.delete(PROBE + run.id);
    } catch (IOException e) {
      run.log.warning("Expired data may stay at the destination: " + e.getMessage());
    }
    run.store.putIfAbsent("README", README.getBytes(StandardCharsets.UTF_8));
    archive.problems().forEach(each -> run.log.warning(each.text()));
    return archive;
  }

  /** The spans at the archive's end. */
  List<Span> lastSpans() {
    return journal.withCatalog(Upkeep::lastSpans);
  }

  private static List<Span> lastSpans(Catalog catalog) {
    return catalog.summary().spans().stream()
        .filter(each -> each.time().to() >= endMs(catalog) - Archiver.GAP_MS)
        .toList();
  }

  static long endMs(Catalog catalog) {
    return catalog.summary().spans().stream().mapToLong(s -> s.time().to()).reduce(0, Math::max);
  }

  /** Two deployments in one archive could not be told apart at a restore. */
  void requireOwnArchive(List<Primary> primaries) throws IOException {
    long endMs = journal.withCatalog(Upkeep::endMs);
    boolean related =
        primaries.stream()
            .map(Primary::sample)
            .filter(Objects::nonNull)
            .anyMatch(each -> journal.withCatalog(c -> Resumption.find(c, each, true)) != null);
    if (endMs == 0 || related || primaries.isEmpty()) {
      return;
    }
    Pause.forMs(Math.min(HEARTBEAT_MS, endMs + HEARTBEAT_MS - run.nowMs()));
    if (endMs(Archive.open(run.store).catalog()) > endMs) {
      throw new IOException("another instance is archiving other data to " + run.store);
    }
    run.log.notice("The data do not continue the archive, which ends at " + Units.time(endMs));
  }

  /** Expires old objects in the background, when that is due. */
  void tick() {
    if (run.nowMs() < dueMs || !running.isDone()) {
      return;
    }
    dueMs = run.nowMs() + Math.min(retentionMs / 4, LONGEST_PERIOD_MS);
    running =
        run.start(
            "expire",
            () -> {
              try {
                expire();
              } catch (IOException e) {
                run.log.warning("Cannot expire old data in " + run.store + ": " + e.getMessage());
              }
            });
  }

  void expire() throws IOException {
    List<Snapshot> known = journal.withCatalog(catalog -> List.copyOf(catalog.snapshots()));
    Archive archive = Archive.open(run.store);
    // Forgetting a snapshot has its shard take a new one. None before a loss serves today.
    long lostMs = archive.problems().stream().mapToLong(p -> p.time().to()).reduce(0, Math::max);
    List<Snapshot> useless =
        known.stream()
            .filter(s -> s.time().from() < lostMs || !archive.catalog().snapshots().contains(s))
            .toList();
    journal.withCatalog(catalog -> catalog.snapshots().removeAll(useless));
    archive.catalog().summary().spans().stream()
        .mapToLong(span -> span.time().from())
        .min()
        .ifPresent(journal::forgetBefore);
    List<String> expired = new ArrayList<>(Retention.expired(archive, run.nowMs(), retentionMs));
    run.store.list(PROBE).stream()
        .map(Store.Entry::name)
        .filter(name -> name.matches(PROBE + "[0-9a-f]{8}"))
        .forEach(expired::add);
    Deletion.run(run, expired, Retention.mark(archive, expired));
  }
}
