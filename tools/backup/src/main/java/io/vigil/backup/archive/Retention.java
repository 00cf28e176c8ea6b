package io.vigil.backup.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Chooses the objects that no restore within the retention time needs. */
public final class Retention {
  /** A restore reads somewhat before its time, and may move a shard's cut back. */
  static final long MARGIN_MS = 10_000;

  /** Until then a snapshot without a manifest may be another instance's upload. */
  private static final long ABANDONED_MS = TimeUnit.DAYS.toMillis(1);

  private static final String MARK = "expired/";

  private Retention() {}

  /**
   * The names to delete, in an order that may be interrupted anywhere. The latest restorable time
   * is always kept, however old it is.
   */
  public static List<String> expired(Archive archive, long nowMs, long retentionMs) {
    List<String> names = new ArrayList<>();
    archive.replaced().forEach(each -> names.add(each.name()));
    Catalog catalog = archive.catalog();
    List<Interval> ranges = catalog.ranges();
    long horizonMs =
        ranges.isEmpty() ? 0 : Math.min(nowMs - retentionMs, ranges.getLast().to()) - MARGIN_MS;
    Set<Snapshot> needed = neededFrom(catalog, horizonMs);
    needed.addAll(basesOfJoinsAfter(catalog, earliest(needed, horizonMs)));
    long keepFromMs = earliest(needed, horizonMs);
    archive
        .snapshotObjects()
        .forEach(
            (snapshot, objects) -> {
              long oldMs = archive.parts(snapshot) < 0 ? nowMs - ABANDONED_MS : horizonMs;
              if (snapshot.time().to() < oldMs && !needed.contains(snapshot)) {
                names.addAll(objects);
              }
            });
    archive.segments().stream()
        .filter(each -> each.time().to() < keepFromMs - MARGIN_MS)
        .forEach(each -> names.add(each.name()));
    archive.expiryMarks().stream()
        .sorted(Comparator.reverseOrder())
        .skip(1)
        .forEach(ms -> names.add(MARK + ms));
    return names;
  }

  /**
   * The name of an empty object which says that holes up to a time come from expiry and are no
   * damage. It must be stored before {@code expired} is deleted out of order.
   */
  public static Optional<String> mark(Archive archive, List<String> expired) {
    Set<String> going = new HashSet<>(expired);
    long lastMs = 0;
    for (Segment segment : archive.segments()) {
      lastMs = going.contains(segment.name()) ? Math.max(lastMs, segment.time().to()) : lastMs;
    }
    if (lastMs == 0) {
      return Optional.empty();
    }
    // The last hole reaches to the first segment that stays.
    long keptMs =
        archive.segments().stream()
            .filter(each -> !going.contains(each.name()))
            .mapToLong(each -> each.time().from())
            .findFirst()
            .orElse(0);
    return Optional.of(MARK + Math.max(lastMs, keptMs));
  }

  static Optional<Long> parseMark(String name) {
    return name.startsWith(MARK) && name.matches(MARK + "\\d{1,18}")
        ? Optional.of(Long.parseLong(name.substring(MARK.length())))
        : Optional.empty();
  }

  /** Whether an object must stay while {@code kept} does: a manifest promises its parts. */
  public static boolean isHeldBy(String name, String kept) {
    Snapshot snapshot = Snapshot.owning(kept);
    return snapshot != null
        && kept.startsWith(snapshot.folder() + Snapshot.MANIFEST)
        && name.startsWith(snapshot.folder());
  }

  /** For each span that reaches the horizon: the last base before it, and all later ones. */
  private static Set<Snapshot> neededFrom(Catalog catalog, long horizonMs) {
    Set<Snapshot> needed = new HashSet<>();
    for (Span span : catalog.summary().spans()) {
      if (span.time().to() < horizonMs) {
        continue;
      }
      for (Snapshot base : catalog.bases(span).reversed()) {
        needed.add(base);
        if (base.time().to() <= horizonMs) {
          break;
        }
      }
    }
    return needed;
  }

  private static long earliest(Set<Snapshot> snapshots, long latestMs) {
    return snapshots.stream().mapToLong(each -> each.time().from()).reduce(latestMs, Math::min);
  }

  /**
   * The bases of the shards that appeared or got their first slots after {@code ms}. Without them,
   * the restorable time before a join would be followed by a gap that looks like a failed backup.
   */
  private static List<Snapshot> basesOfJoinsAfter(Catalog catalog, long ms) {
    List<Snapshot> kept = new ArrayList<>();
    for (Span span : catalog.summary().spans()) {
      List<Snapshot> bases = catalog.bases(span);
      bases.stream().limit(1).filter(base -> base.time().from() > ms).forEach(kept::add);
      if (!span.required() && span.time().to() > ms) {
        bases.reversed().stream()
            .filter(base -> Catalog.readyMs(base) <= span.time().to())
            .findFirst()
            .ifPresent(kept::add);
      }
    }
    return kept;
  }
}
