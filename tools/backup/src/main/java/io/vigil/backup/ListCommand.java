package io.vigil.backup;

import static io.vigil.backup.archive.Units.count;
import static io.vigil.backup.archive.Units.time;

import io.vigil.backup.archive.Archive;
import io.vigil.backup.archive.Catalog;
import io.vigil.backup.archive.Event;
import io.vigil.backup.archive.Gap;
import io.vigil.backup.archive.Interval;
import io.vigil.backup.archive.NewHistory;
import io.vigil.backup.archive.Source;
import io.vigil.backup.archive.Units;
import io.vigil.backup.store.Store;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** {@code vigil backup list}: one line for each range, gap, event and problem. */
final class ListCommand {
  private ListCommand() {}

  static int run(Store store, Context context) throws IOException {
    Archive archive = Archive.open(store);
    Catalog catalog = archive.catalog();
    PrintStream out = context.out();
    List<Interval> ranges = catalog.ranges();
    if (archive.bytes() == 0) {
      throw new IOException(store + " has no archive");
    }
    Source source = catalog.source(Long.MAX_VALUE);
    out.println(
        store
            + ": "
            + count(catalog.snapshots().size(), "snapshot")
            + ", "
            + Units.size(archive.bytes())
            + (source == null ? "" : ", from " + source));
    for (int i = 0; i < ranges.size(); i++) {
      if (i > 0) {
        Interval gap = new Interval(ranges.get(i - 1).to(), ranges.get(i).from());
        out.println("gap         " + span(gap) + "  " + reasons(archive, gap));
      }
      out.println("restorable  " + span(ranges.get(i)));
    }
    long endMs = archive.segments().isEmpty() ? 0 : archive.segments().getLast().time().to();
    if (ranges.isEmpty()) {
      out.println("Nothing can be restored yet.");
    } else if (endMs - ranges.getLast().to() > 2 * Catalog.MAX_LAG_MS) {
      Interval gap = new Interval(ranges.getLast().to(), endMs);
      out.println("gap         " + span(gap) + "  " + reasons(archive, gap));
    }
    events(catalog, ranges).forEach(each -> out.println("event       " + each));
    archive.problems().forEach(each -> out.println("damage      " + each.text()));
    return archive.problems().isEmpty() ? 0 : 1;
  }

  /** Each begins with its time, so that they sort by it. */
  private static List<String> events(Catalog catalog, List<Interval> ranges) {
    List<String> lines = new ArrayList<>();
    for (List<Event> group : catalog.events()) {
      Event first = group.getFirst();
      if (!ranges.isEmpty() && first.ms() >= ranges.getFirst().from() - Catalog.MAX_LAG_MS) {
        String shards = group.size() > 1 ? " on " + count(group.size(), "shard") : "";
        lines.add(time(first.ms()) + "  " + first.id() + "  " + first.command() + shards);
      }
    }
    for (NewHistory each : NewHistory.find(catalog)) {
      lines.add(time(each.ms()) + "  " + each.id() + "  new history: " + each.describe());
    }
    lines.sort(Comparator.comparing(line -> line.substring(0, line.indexOf(' '))));
    return lines;
  }

  private static String span(Interval time) {
    return time(time.from()) + " to " + time(time.to());
  }

  private static String reasons(Archive archive, Interval gap) {
    Catalog catalog = archive.catalog();
    Interval near = new Interval(gap.from(), gap.to() + 2 * Catalog.MAX_LAG_MS);
    List<String> recorded =
        Stream.concat(
                catalog.summary().gaps().stream()
                    .filter(g -> near.contains(g.ms()))
                    .map(Gap::reason),
                archive.problems().stream().filter(p -> p.time().overlaps(gap)).map(p -> "damage"))
            .distinct()
            .toList();
    if (!recorded.isEmpty()) {
      return String.join("; ", recorded);
    }
    boolean covered =
        catalog.summary().covered().stream()
            .anyMatch(each -> each.contains(gap.from()) && each.contains(gap.to()));
    boolean running =
        catalog.summary().spans().stream()
            .anyMatch(each -> each.time().contains(gap.from()) && each.time().contains(gap.to()));
    return covered
        ? "a shard had no snapshot yet"
        : running ? "the tool had no contact with a primary" : "the tool was not running";
  }
}
