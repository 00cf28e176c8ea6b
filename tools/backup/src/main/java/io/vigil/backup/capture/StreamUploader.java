package io.vigil.backup.capture;

import io.vigil.backup.archive.Container;
import io.vigil.backup.archive.Interval;
import io.vigil.backup.archive.Segment;
import io.vigil.backup.archive.Span;
import io.vigil.backup.archive.Summary;
import io.vigil.backup.store.RefusedException;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Uploads the journal's entries as segments. Frequent uploads keep the archive current, but make
 * many small objects, so those of each minute are merged into one.
 */
final class StreamUploader {
  private static final int SEGMENT_BYTES = 4 << 20;

  /** The journal is sealed this often during writes, so no interval can be shorter. */
  static final long SHORTEST_INTERVAL_MS = 400;

  private static final long CHECK_MS = 100;

  private final Run run;
  private final Spool spool;
  private final long mergeMs;
  private final long intervalMs;
  private long uploadedMs;
  private volatile boolean hurried;
  private Summary previous = new Summary();
  private long number;

  /** Never goes back, even for a shard that is behind, so that segments expire in order. */
  private long endMs;

  private Batch unmerged = new Batch();
  private CompletableFuture<Void> merging = CompletableFuture.completedFuture(null);
  private volatile long coveredMs;
  private volatile boolean abandoned;
  private volatile boolean refused;

  /** The content of one or more segments. */
  private static final class Batch {
    final List<Segment> segments = new ArrayList<>();
    final Summary summary = new Summary();
    final List<byte[]> sections = new ArrayList<>();
    long bytes;

    void add(byte[] entry) throws IOException {
      DataInputStream in = new DataInputStream(new ByteArrayInputStream(entry));
      summary.addAll(Summary.read(in));
      sections.add(in.readAllBytes());
      bytes += entry.length;
    }

    void add(Batch later) {
      segments.addAll(later.segments);
      summary.addAll(later.summary);
      sections.addAll(later.sections);
      bytes += later.bytes;
    }

    byte[] object(Segment segment) throws IOException {
      return Container.object(segment.name(), summary.encode(), sections);
    }
  }

  StreamUploader(Run run, Spool spool, long mergeMs, long intervalMs) {
    this.intervalMs = intervalMs;
    this.run = run;
    this.spool = spool;
    this.mergeMs = mergeMs;
  }

  /** Returns once the spool is finished and uploaded, and no merge is under way. */
  void run() throws IOException {
    boolean more = true;
    while (more) {
      more = uploadNext();
    }
    merging.join();
  }

  /** Waits for entries and uploads one segment; false if there will be none. */
  boolean uploadNext() throws IOException {
    Batch batch = new Batch();
    byte[] entry = spool.take();
    while (entry != null) {
      batch.add(entry);
      entry = batch.bytes < SEGMENT_BYTES ? nextBeforeDue() : null;
    }
    if (batch.bytes > 0) {
      uploadedMs = run.nowMs();
      upload(batch);
    }
    return batch.bytes > 0 && !abandoned;
  }

  /** Null once the upload is due and nothing more waits. */
  private byte[] nextBeforeDue() throws IOException {
    byte[] entry = spool.poll();
    for (boolean open = true; entry == null && open && !isDue(); entry = spool.poll()) {
      open = spool.awaitEntry(CHECK_MS);
    }
    return entry;
  }

  private boolean isDue() {
    return hurried || intervalMs <= SHORTEST_INTERVAL_MS || run.nowMs() - uploadedMs >= intervalMs;
  }

  /** While set, uploads do not wait for the interval. */
  void hurry(boolean wanted) {
    hurried = wanted;
  }

  private void upload(Batch batch) throws IOException {
    Summary summary = batch.summary;
    List<Interval> times = summary.spans().stream().map(Span::time).toList();
    endMs = times.stream().mapToLong(Interval::to).reduce(endMs, Math::max);
    Segment segment =
        new Segment(
            new Interval(times.stream().mapToLong(Interval::from).min().orElseThrow(), endMs),
            run.id,
            new Interval(number, number),
            summary.isPlainAfter(previous));
    if (!run.upload(segment.name(), batch.object(segment), () -> !abandoned)) {
      return;
    }
    number++;
    previous = summary;
    summary.covered().forEach(each -> coveredMs = each.to());
    batch.segments.add(segment);
    if (!unmerged.segments.isEmpty()
        && (unmerged.bytes + batch.bytes > SEGMENT_BYTES
            || segment.time().to() - unmerged.segments.getFirst().time().from() > mergeMs)) {
      Batch full = unmerged;
      unmerged = new Batch();
      // Merging is optional, so it is skipped while the destination is slow.
      if (full.segments.size() > 1 && merging.isDone()) {
        merging = run.start("merge", () -> merge(full));
      }
    }
    unmerged.add(batch);
  }

  private void merge(Batch batch) {
    Segment merged = batch.segments.stream().reduce(Segment::through).orElseThrow();
    try {
      byte[] object = batch.object(merged);
      run.store.put(merged.name(), object);
      run.uploadedBytes.addAndGet(object.length);
      for (Segment each : batch.segments) {
        run.store.delete(each.name());
      }
    } catch (RefusedException e) {
      // A locked bucket refuses this every minute; the expiry reports it and tries again.
      if (!refused) {
        run.log.warning("Merged segments stay until they can be deleted: " + e.getMessage());
      }
      refused = true;
    } catch (IOException e) {
      run.log.warning("Cannot merge segments in " + run.store + ": " + e.getMessage());
    }
  }

  /** The latest covered time that has reached the destination. */
  long coveredMs() {
    return coveredMs;
  }

  void abandon() {
    abandoned = true;
  }
}
