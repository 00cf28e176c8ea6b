package io.vigil.backup.restore;

import io.vigil.backup.archive.Archive;
import io.vigil.backup.archive.Branch;
import io.vigil.backup.archive.Catalog;
import io.vigil.backup.archive.Event;
import io.vigil.backup.archive.Interval;
import io.vigil.backup.archive.NewHistory;
import io.vigil.backup.archive.Segment;
import io.vigil.backup.archive.Snapshot;
import io.vigil.backup.archive.Source;
import io.vigil.backup.archive.Span;
import io.vigil.backup.archive.Units;
import io.vigil.core.base.KeySlot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Decides which snapshot and how much of the stream make up each shard at a moment. */
final class Plan {
  /** A shard's successor is followed within this time, or there is a gap. */
  private static final long SUCCESSION_MS = 2000;

  private static final long LOOK_AHEAD_MS = 2 * Cuts.PAIR_MS;
  private static final long LOOK_BACK_MS = 8000;

  /** For a shard that is cut earlier, because its last writes were discarded or unconfirmed. */
  private static final long FAR_LOOK_BACK_MS = 150_000;

  /** Servers that have lost their disks may restart more than once. */
  private static final int NOTED = 5;

  /** A shard's part: {@code base}, and the stream from there to {@code cut}. */
  record Part(Map<String, Long> lineage, Snapshot base, long cut, BitSet slots) {}

  final List<Part> parts = new ArrayList<>();

  /** What the user should know about the result. */
  final List<String> notes = new ArrayList<>();

  final List<NewHistory> newHistories;
  final Source source;
  long atMs;

  /** Slots in key-by-key migration, whose keys may be in any part. */
  BitSet open;

  /** With {@code vigil-shards}, the only database that is divided by slots; otherwise -1. */
  final int spreadDatabase;

  private final Archive archive;
  private final Catalog catalog;
  private final boolean includesDiscarded;
  private List<Event> events = List.of();

  /**
   * @param includesDiscarded whether to restore writes that a failover has or may have discarded
   * @throws IOException if the archive cannot restore that moment
   */
  Plan(Archive archive, Moment moment, boolean includesDiscarded) throws IOException {
    this.archive = archive;
    this.catalog = archive.catalog();
    this.includesDiscarded = includesDiscarded;
    newHistories = NewHistory.find(catalog);
    atMs = resolve(moment);
    source = catalog.source(atMs);
    noteNewHistories();
    requireIntact(new Interval(atMs, moment instanceof Moment.Latest ? Long.MAX_VALUE : atMs));
    List<Shard> shards = shards(LOOK_BACK_MS, false);
    spreadDatabase = shards.stream().mapToInt(Shard::spreadDatabase).max().orElse(-1);
    // An event has an exact place in its own shard's stream, even if it arrived late.
    boolean exact = !events.isEmpty() && shards.size() == 1 && hasAllSlots(shards.getFirst());
    if (!exact && catalog.summary().covered().stream().noneMatch(each -> each.contains(atMs))) {
      throw notRestorable();
    }
    if (shards.stream().anyMatch(each -> each.marks.floorKey(limit(each)) == null)) {
      shards = shards(FAR_LOOK_BACK_MS, spreadDatabase >= 0);
    } else if (spreadDatabase >= 0 && shards.size() == 1) {
      shards = shards(LOOK_BACK_MS, true); // It may be about to give slots to a new shard.
    }
    shards.forEach(this::cut);
    open = Cuts.settle(shards, atMs);
    for (Shard shard : shards) {
      if (!shard.slots.isEmpty() || !open.isEmpty() || spreadDatabase >= 0) {
        add(shard);
      }
    }
    if (parts.isEmpty()) {
      throw notRestorable();
    }
    BitSet slots = new BitSet();
    parts.forEach(part -> slots.or(part.slots));
    if (spreadDatabase >= 0 && slots.cardinality() < KeySlot.COUNT) {
      throw new IOException(
          "%s cannot restore %s: no shard served slot %d then. Choose another time"
              .formatted(archive, Units.time(atMs), slots.nextClearBit(0)));
    }
  }

  /** False for a cluster's shard that only happens to be the first that the tool reached. */
  private static boolean hasAllSlots(Shard shard) {
    return shard.checkpoints.stream().allMatch(each -> each.slots().cardinality() == KeySlot.COUNT);
  }

  private long resolve(Moment moment) throws IOException {
    return switch (moment) {
      case Moment.At at -> at.ms();
      case Moment.Latest latest -> {
        List<Interval> ranges = catalog.ranges();
        if (ranges.isEmpty()) {
          requireIntact(new Interval(0, Long.MAX_VALUE));
          throw new IOException(archive + " has nothing to restore" + unfinished());
        }
        long endMs = catalog.summary().covered().getLast().to();
        if (endMs - ranges.getLast().to() > Catalog.MAX_LAG_MS) {
          notes.add("The archive goes on to " + Units.time(endMs) + ", but without a snapshot.");
        }
        yield ranges.getLast().to();
      }
      case Moment.Before before -> {
        for (NewHistory each : newHistories) {
          if (each.id().equals(before.event())) {
            if (each.lastGoodMs() < 0) {
              throw new IOException(archive + " has nothing to restore before " + each.id());
            }
            yield each.lastGoodMs();
          }
        }
        events =
            catalog.events().stream()
                .filter(group -> group.getFirst().id().equals(before.event()))
                .findFirst()
                .orElseThrow(() -> new IOException(archive + " has no event " + before.event()));
        yield events.getFirst().ms();
      }
    };
  }

  /** The nearest on each side of the moment; {@code list} has them all. */
  private void noteNewHistories() {
    List<NewHistory> earlier = newHistories.stream().filter(each -> each.ms() <= atMs).toList();
    for (NewHistory each : earlier.subList(Math.max(0, earlier.size() - NOTED), earlier.size())) {
      notes.add(
          "Warning: a new history began at "
              + Units.time(each.ms())
              + ": "
              + each.describe()
              + ".");
    }
    if (earlier.size() < newHistories.size()) {
      long laterMs = newHistories.get(earlier.size()).ms();
      notes.add("This is before the new history that began at " + Units.time(laterMs) + ".");
    }
  }

  private void requireIntact(Interval time) throws IOException {
    for (Archive.Problem problem : archive.problems()) {
      if (problem.time().overlaps(time)) {
        throw new IOException(problem.text());
      }
    }
  }

  private IOException notRestorable() {
    StringBuilder text = new StringBuilder(archive + " cannot restore " + Units.time(atMs));
    List<Interval> ranges = catalog.ranges();
    ranges.reversed().stream()
        .filter(each -> each.to() < atMs)
        .findFirst()
        .ifPresent(each -> text.append("; the nearest earlier time is " + Units.time(each.to())));
    ranges.stream()
        .filter(each -> each.from() > atMs)
        .findFirst()
        .ifPresent(each -> text.append("; the nearest later time is " + Units.time(each.from())));
    return new IOException(text.toString());
  }

  /** The shards that were being followed at the time, with their surroundings. */
  private List<Shard> shards(long lookBackMs, boolean alwaysLooksAhead) throws IOException {
    Map<String, Shard> shards = new LinkedHashMap<>();
    for (Span span : catalog.summary().spans()) {
      if (span.time().overlaps(new Interval(atMs - SUCCESSION_MS, atMs))) {
        shards.computeIfAbsent(span.history(), Shard::new).live = span.time().to() >= atMs;
      }
    }
    for (Branch branch : catalog.summary().branches()) {
      if (branch.ms() <= atMs && shards.containsKey(branch.child())) {
        shards.remove(branch.parent());
      }
    }
    List<Window> windows =
        shards.values().stream()
            .map(each -> new Window(each, catalog.lineage(each.history), shards.size() > 1))
            .toList();
    Interval time = new Interval(atMs - lookBackMs, atMs + LOOK_AHEAD_MS);
    boolean looksAhead = alwaysLooksAhead || shards.size() > 1;
    if (looksAhead) {
      requireIntact(new Interval(atMs, time.to()));
    }
    for (Segment segment : segments(looksAhead ? time : new Interval(time.from(), atMs))) {
      archive.read(
          segment,
          chunk -> {
            for (Window window : windows) {
              window.accept(chunk);
            }
          });
    }
    // A link that ended before its first poll has nothing to say.
    return shards.values().stream().filter(each -> !each.checkpoints.isEmpty()).toList();
  }

  List<Segment> segments(Interval time) {
    return archive.segments().stream().filter(each -> each.time().overlaps(time)).toList();
  }

  private long limit(Shard shard) {
    return includesDiscarded ? Long.MAX_VALUE : catalog.limit(shard.history);
  }

  private void cut(Shard shard) {
    long cut =
        shard.marks.entrySet().stream()
            .filter(each -> each.getValue() <= atMs)
            .mapToLong(Map.Entry::getKey)
            .reduce(shard.marks.firstKey(), Math::max);
    Map<String, Long> lineage = catalog.lineage(shard.history);
    for (Event event : events) {
      if (event.offset() < lineage.getOrDefault(event.history(), -1L)) {
        cut = event.equals(events.getFirst()) ? event.offset() : Math.min(cut, event.offset());
      }
    }
    long limit = limit(shard);
    Map.Entry<Long, Long> firstLeftOut = shard.marks.higherEntry(limit);
    if (cut > limit) {
      String why =
          limit == catalog.survived(shard.history)
              ? "a failover discarded"
              : "no replica had confirmed";
      notes.add(
          "Left out: %s of the stream from %s on, which %s. --include-discarded restores them."
              .formatted(
                  Units.count(cut - limit, "byte"),
                  Units.time(firstLeftOut == null ? atMs : firstLeftOut.getValue()),
                  why));
    }
    shard.cut = Math.min(cut, limit);
  }

  private void add(Shard shard) throws IOException {
    List<Snapshot> bases = catalog.bases(shard.history, shard.cut);
    if (!bases.isEmpty()) {
      parts.add(new Part(catalog.lineage(shard.history), bases.getLast(), shard.cut, shard.slots));
    } else if (!shard.slots.isEmpty() || isRequired(shard)) {
      requireIntact(new Interval(0, atMs));
      throw new IOException(
          notRestorable().getMessage()
              + ". No snapshot and unbroken stream lead to offset "
              + shard.cut
              + " of replication id "
              + shard.history
              + unfinished());
    }
  }

  private String unfinished() {
    return archive.unfinished().stream()
        .map(each -> "; " + each.folder() + " has no manifest")
        .collect(Collectors.joining());
  }

  private boolean isRequired(Shard shard) {
    return catalog.summary().spans().stream()
        .anyMatch(
            s -> s.history().equals(shard.history) && s.required() && s.time().contains(atMs));
  }
}
