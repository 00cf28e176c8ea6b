package io.vigil.backup.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A point from which a shard's data do not continue what the archive had: it lost its disks or
 * restarted from an old file, or another deployment took its place. These are derived from the
 * spans, so archives of every release have them.
 *
 * @param lastGoodMs the latest restorable time before it; -1 if there is none
 */
public record NewHistory(String history, long ms, long lastGoodMs, Source before, Source after) {
  /** Two instances of the tool do not notice the change at the same moment. */
  private static final long OVERLAP_MS = 500;

  /** What users pass to {@code restore --before}. */
  public String id() {
    return history.substring(0, 8) + "-new-" + ms;
  }

  public boolean changesDeployment() {
    return !before.isSameDeployment(after);
  }

  public String describe() {
    return (changesDeployment()
            ? "the source changed from " + before + " to " + after
            : "the data do not continue the earlier ones")
        + (lastGoodMs < 0 ? "" : "; the last good time is " + Units.time(lastGoodMs));
  }

  /** In the order of time. */
  public static List<NewHistory> find(Catalog catalog) {
    List<Span> spans = new ArrayList<>(catalog.summary().spans());
    spans.sort(Comparator.comparingLong(each -> each.time().from()));
    List<Interval> ranges = catalog.ranges();
    List<NewHistory> found = new ArrayList<>();
    Map<String, Span> latest = new LinkedHashMap<>();
    for (Span span : spans) {
      Span lost = null;
      for (Span earlier : List.copyOf(latest.values())) {
        if (span.required() && isReplacedBy(catalog, earlier, span)) {
          latest.remove(earlier.history());
          lost = losesData(catalog, earlier, span) ? earlier : lost;
        }
      }
      latest.put(span.history(), span);
      if (lost != null) {
        long ms = span.time().from();
        long endMs = Math.min(ms - 1, lost.time().to());
        long goodMs =
            ranges.stream()
                .filter(each -> each.from() <= endMs)
                .mapToLong(each -> Math.min(each.to(), endMs))
                .reduce(-1, Math::max);
        found.add(
            new NewHistory(span.history(), ms, goodMs, catalog.source(lost), catalog.source(span)));
      }
    }
    return found;
  }

  private static boolean isReplacedBy(Catalog catalog, Span earlier, Span span) {
    Branch exit = catalog.exit(earlier.history());
    if (exit != null) {
      return catalog.lineage(span.history()).containsKey(exit.child());
    }
    return !earlier.history().equals(span.history())
        && earlier.time().to() <= span.time().from() + OVERLAP_MS
        && !areShardsOfOneCluster(catalog, earlier.history(), span.history());
  }

  private static boolean areShardsOfOneCluster(Catalog catalog, String one, String other) {
    List<Interval> times = times(catalog, one);
    return times(catalog, other).stream()
        .anyMatch(
            a ->
                times.stream()
                    .anyMatch(
                        b -> Math.min(a.to(), b.to()) - Math.max(a.from(), b.from()) > OVERLAP_MS));
  }

  private static List<Interval> times(Catalog catalog, String history) {
    return catalog.summary().spans().stream()
        .filter(each -> each.history().equals(history))
        .map(Span::time)
        .toList();
  }

  private static boolean losesData(Catalog catalog, Span earlier, Span span) {
    Branch exit = catalog.exit(earlier.history());
    if (exit != null) {
      return !exit.failover() && exit.offset() < earlier.boundary();
    }
    // A server draws a new replication id when it frees its backlog, as between runs with --once.
    String process = catalog.source(earlier).processes().get(earlier.history());
    return earlier.required()
        && !catalog.lineage(span.history()).containsKey(earlier.history())
        && (process == null || !catalog.source(span).processes().containsValue(process));
  }
}
