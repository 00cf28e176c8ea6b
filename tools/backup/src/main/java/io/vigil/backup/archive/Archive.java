package io.vigil.backup.archive;

import io.vigil.backup.store.NoSuchObjectException;
import io.vigil.backup.store.Store;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The objects at a destination, as of one listing. A running tool may replace or expire some, and
 * reading one of those throws {@code NoSuchObjectException}: {@link #withRetry} then starts over.
 */
public final class Archive {
  private static final int ATTEMPTS = 4;

  /** A locked bucket keeps 216,000 of them a day, more than fit in memory. */
  private static final int MOST_REPLACED = 30_000;

  private final Store store;
  private final Catalog catalog = new Catalog();
  private final List<Segment> segments = new ArrayList<>();
  private final List<Segment> replaced = new ArrayList<>();
  private final Map<Snapshot, List<String>> snapshotObjects = new LinkedHashMap<>();
  private final List<Problem> problems = new ArrayList<>();
  private final List<Long> expiryMarks = new ArrayList<>();
  private long bytes;

  /** An object is missing or damaged, and the writes of {@code time} depend on it. */
  public record Problem(Interval time, String text) {}

  /** Work on an archive that changes nothing, so that it can be repeated. */
  public interface Reading<T> {
    T from(Archive archive) throws IOException;
  }

  /** Receives the chunks of a segment. */
  public interface ChunkSink {
    void accept(Chunk chunk) throws IOException;
  }

  private Archive(Store store) {
    this.store = store;
  }

  public static Archive open(Store store) throws IOException {
    return withRetry(store, archive -> archive);
  }

  public static <T> T withRetry(Store store, Reading<T> reading) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        Archive archive = new Archive(store);
        archive.load();
        // A listing is not atomic: it can miss both a merged segment and those that it replaces.
        if (archive.problems.isEmpty() || attempt > 1) {
          return reading.from(archive);
        }
      } catch (NoSuchObjectException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private void load() throws IOException {
    List<Segment> listed = new ArrayList<>();
    Map<String, Interval> lastOfRun = new HashMap<>();
    store.scan("", entry -> enter(entry, listed, lastOfRun));
    snapshotObjects.values().forEach(Collections::sort);
    snapshotObjects.keySet().forEach(this::checkParts);
    listed.sort(
        Comparator.comparing(Segment::run)
            .thenComparingLong(each -> each.numbers().from())
            .thenComparingLong(each -> -each.numbers().to()));
    List<List<Segment>> sequences = new ArrayList<>();
    listed.forEach(segment -> place(segment, sequences));
    Comparator<Segment> order = orderOfUpload();
    segments.sort(order);
    sequences.sort(Comparator.comparing(List::getFirst, order));
    for (List<Segment> sequence : sequences) {
      summarize(sequence);
    }
    findUnexplainedHoles();
    expiryMarks.forEach(ms -> problems.removeIf(each -> each.time.to() <= ms));
  }

  /** By time, but within a run by number: a shard that is behind makes a segment begin early. */
  private Comparator<Segment> orderOfUpload() {
    Map<String, Long> latestOfRun = new HashMap<>();
    Map<Segment, Long> times = new HashMap<>();
    for (Segment each : segments) {
      times.put(each, latestOfRun.merge(each.run(), each.time().from(), Math::max));
    }
    return Comparator.comparing(times::get);
  }

  /** Drops most replaced segments at once, since they follow the merged one in a listing. */
  private void enter(Store.Entry entry, List<Segment> listed, Map<String, Interval> lastOfRun) {
    Segment segment = Segment.parse(entry.name());
    Snapshot snapshot = Snapshot.owning(entry.name());
    if (segment != null) {
      Interval numbers = segment.numbers();
      Interval last = lastOfRun.get(segment.run());
      if (last == null || !last.contains(numbers.from()) || !last.contains(numbers.to())) {
        listed.add(segment);
        lastOfRun.put(segment.run(), numbers);
      } else if (replaced.size() < MOST_REPLACED) {
        replaced.add(segment);
      }
    } else if (snapshot != null) {
      snapshotObjects.computeIfAbsent(snapshot, any -> new ArrayList<>()).add(entry.name());
    } else {
      Retention.parseMark(entry.name()).ifPresent(expiryMarks::add);
    }
    bytes += segment == null && snapshot == null ? 0 : entry.size();
  }

  /**
   * Numbers cannot show that the last segment of a run is missing, but the next run's offsets do.
   */
  private void findUnexplainedHoles() {
    Map<String, Span> furthest = new HashMap<>();
    for (Span span : catalog.summary().spans()) {
      Span before = furthest.get(span.history());
      if (before == null || span.offsets().to() >= before.offsets().to()) {
        furthest.put(span.history(), span);
      }
      if (before == null || span.offsets().from() <= before.offsets().to()) {
        continue;
      }
      Interval time = new Interval(before.time().to(), span.time().from());
      Interval near = new Interval(time.from() - Catalog.MAX_LAG_MS, time.to());
      if (catalog.summary().gaps().stream().noneMatch(each -> near.contains(each.ms()))
          && problems.stream().noneMatch(each -> each.time.overlaps(time))) {
        String names = String.format(Locale.ROOT, "%s%013d-*", Segment.PREFIX, time.from());
        problems.add(new Problem(time, "a segment is missing at " + names));
      }
    }
  }

  private void checkParts(Snapshot snapshot) {
    int parts = parts(snapshot);
    Set<String> present = new HashSet<>(snapshotObjects.get(snapshot));
    for (int i = 0; i < parts; i++) {
      if (!present.contains(snapshot.part(i))) {
        problems.add(new Problem(snapshot.time(), snapshot.part(i) + " is missing"));
        return;
      }
    }
    if (parts >= 0) {
      catalog.snapshots().add(snapshot);
    }
  }

  /** -1 for a snapshot without a manifest: its upload is under way or was interrupted. */
  public int parts(Snapshot snapshot) {
    String prefix = snapshot.folder() + Snapshot.MANIFEST;
    String first = snapshotObjects.get(snapshot).getFirst();
    return first.startsWith(prefix) ? Integer.parseInt(first.substring(prefix.length())) : -1;
  }

  /** Consecutive plain segments form one sequence, and any other a sequence of its own. */
  private void place(Segment segment, List<List<Segment>> sequences) {
    Segment last = segments.isEmpty() ? null : segments.getLast();
    boolean sameRun = last != null && last.run().equals(segment.run());
    if (sameRun && segment.numbers().to() <= last.numbers().to()) {
      replaced.add(segment);
      return;
    }
    boolean follows = sameRun && segment.numbers().from() == last.numbers().to() + 1;
    if (sameRun && !follows) {
      problems.add(
          new Problem(
              new Interval(last.time().to(), segment.time().from()),
              "a segment is missing between " + last.name() + " and " + segment.name()));
    }
    if (!sameRun && segment.numbers().from() > 0) {
      // Retention deletes a snapshot before the segments that follow it.
      catalog.snapshots().stream()
          .filter(each -> each.run().equals(segment.run()))
          .map(each -> new Interval(each.time().from(), segment.time().from()))
          .filter(time -> time.from() < time.to())
          .findFirst()
          .ifPresent(
              time ->
                  problems.add(new Problem(time, "a segment is missing before " + segment.name())));
    }
    if (!follows || !last.plain() || !segment.plain()) {
      sequences.add(new ArrayList<>());
    }
    sequences.getLast().add(segment);
    segments.add(segment);
  }

  private void summarize(List<Segment> sequence) throws IOException {
    Summary first = null;
    int from = 0;
    while (first == null && from < sequence.size()) {
      first = header(sequence.get(from++));
    }
    Summary last = null;
    for (int to = sequence.size() - 1; last == null && to >= from; to--) {
      last = header(sequence.get(to));
    }
    if (first != null) {
      catalog.add(last == null ? first : Summary.bridge(first, last));
    }
  }

  /** Null if it is damaged. */
  private Summary header(Segment segment) throws IOException {
    try (Container container = container(segment.name())) {
      return Summary.read(container.header());
    } catch (DamagedArchiveException e) {
      problems.add(new Problem(segment.time(), e.getMessage()));
      return null;
    }
  }

  private Container container(String name) throws IOException {
    return Container.open(name, store.get(name));
  }

  public Catalog catalog() {
    return catalog;
  }

  /** In the order of time, without those that a larger one has replaced. */
  public List<Segment> segments() {
    return segments;
  }

  List<Segment> replaced() {
    return replaced;
  }

  /** The times of the objects that {@link Retention#mark} names. */
  List<Long> expiryMarks() {
    return expiryMarks;
  }

  /** Complete or not. A manifest comes first. */
  Map<Snapshot, List<String>> snapshotObjects() {
    return snapshotObjects;
  }

  /** Snapshots without a manifest. */
  public List<Snapshot> unfinished() {
    return snapshotObjects.keySet().stream().filter(each -> parts(each) < 0).toList();
  }

  /** Those that show without reading all data. */
  public List<Problem> problems() {
    return problems;
  }

  public long bytes() {
    return bytes;
  }

  public void read(Segment segment, ChunkSink sink) throws IOException {
    try (Container container = container(segment.name())) {
      for (byte[] section = container.next(); section != null; section = container.next()) {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(section));
        while (in.available() > 0) {
          sink.accept(Chunk.read(in));
        }
      }
    }
  }

  /** Writes a snapshot's RDB file to {@code out}, and returns its server's number of databases. */
  public int read(Snapshot snapshot, OutputStream out) throws IOException {
    int parts = parts(snapshot);
    for (int i = 0; i < parts; i++) {
      try (Container part = container(snapshot.part(i))) {
        for (byte[] section = part.next(); section != null; section = part.next()) {
          out.write(section);
        }
      }
    }
    try (Container manifest = container(snapshot.manifest(parts))) {
      return manifest.header().readInt();
    }
  }

  /** Completes a snapshot whose parts are stored. */
  public static byte[] manifest(Snapshot snapshot, int parts, int databases) throws IOException {
    byte[] header = ByteBuffer.allocate(Integer.BYTES).putInt(databases).array();
    return Container.object(snapshot.manifest(parts), header, List.of());
  }

  @Override
  public String toString() {
    return store.toString();
  }
}
