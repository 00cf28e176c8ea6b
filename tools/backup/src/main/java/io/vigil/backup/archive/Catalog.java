package io.vigil.backup.archive;

import io.vigil.core.base.Generations;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Works out from summaries and snapshots how histories are related and what can be restored. */
public final class Catalog {
  /** While the archive keeps up, a write arrives within this time. */
  public static final long MAX_LAG_MS = 1000;

  private final Summary summary = new Summary();
  private final List<Snapshot> snapshots = new ArrayList<>();

  /** By parent: how the shard last left a history. */
  private final Map<String, Branch> exits = new HashMap<>();

  /** By child: where a history began. */
  private final Map<String, Branch> origins = new HashMap<>();

  /** By history: the deployment that last had it. */
  private final Map<String, Source> sources = new HashMap<>();

  /** Summaries must come in the order of time. */
  public void add(Summary later) {
    summary.addAll(later);
    for (Source source : later.sources()) {
      source.processes().keySet().forEach(history -> sources.put(history, source));
    }
    for (Branch branch : later.branches()) {
      // A shard can return to an earlier history, which undoes having left it.
      exits.remove(branch.child());
      exits.put(branch.parent(), branch);
      if (!lineage(branch.parent()).containsKey(branch.child())) {
        origins.putIfAbsent(branch.child(), branch);
      }
    }
  }

  /** Forgets what ended before {@code ms}, as the archive does when its segments expire. */
  public void forgetBefore(long ms) {
    summary.forgetBefore(ms);
    Set<String> kept = new HashSet<>();
    summary.spans().forEach(span -> kept.add(span.history()));
    Predicate<Branch> expired =
        each -> each.ms() < ms && !kept.contains(each.parent()) && !kept.contains(each.child());
    summary.branches().removeIf(expired);
    exits.values().removeIf(expired);
    origins.values().removeIf(expired);
    sources.keySet().retainAll(kept);
    summary.sources().retainAll(new HashSet<>(sources.values()));
  }

  public Summary summary() {
    return summary;
  }

  public List<Snapshot> snapshots() {
    return snapshots;
  }

  /** The deployment that a span comes from. */
  Source source(Span span) {
    Source recorded = sources.get(span.history());
    if (recorded != null) {
      return recorded;
    }
    // With the other shards of a cluster.
    long middleMs = (span.time().from() + span.time().to()) / 2;
    return Source.of(
        summary.spans().stream().filter(each -> each.time().contains(middleMs)).toList());
  }

  /** The deployment that was being archived at a time, or last before it; null if none was. */
  public Source source(long ms) {
    return summary.spans().stream()
        .filter(each -> each.time().from() <= ms)
        .max(Comparator.comparingLong(each -> Math.min(ms, each.time().to())))
        .map(this::source)
        .orElse(null);
  }

  /** The generation in which each group was last archived. */
  public Generations generations() {
    Map<String, Long> epochs = new HashMap<>();
    for (Span span :
        summary.spans().stream()
            .sorted(Comparator.comparingLong(each -> each.time().to()))
            .toList()) {
      Source source = sources.get(span.history());
      if (source != null) {
        source.ids().forEach(epochs::remove);
        epochs.putAll(source.forcedEpochs());
      }
    }
    Generations generations = new Generations();
    epochs.forEach(generations::observe);
    return generations;
  }

  /** Null unless the shard has left this history. */
  public Branch exit(String history) {
    return exits.get(history);
  }

  /** The span that reaches furthest in a history; null if there is none. */
  public Span tip(String history) {
    return summary.spans().stream()
        .filter(each -> each.history().equals(history))
        .max(Comparator.comparingLong(Span::boundary).thenComparingLong(each -> each.time().to()))
        .orElse(null);
  }

  /** A history and its ancestors, each with the offset up to which it has the same bytes. */
  public Map<String, Long> lineage(String history) {
    Map<String, Long> lineage = new LinkedHashMap<>();
    long shared = Long.MAX_VALUE;
    lineage.put(history, shared);
    for (Branch up = origins.get(history); up != null; up = origins.get(up.parent())) {
      shared = Math.min(shared, up.offset());
      lineage.put(up.parent(), shared);
    }
    return lineage;
  }

  /** The offset beyond which a failover is known to have discarded a history's writes. */
  public long survived(String history) {
    long offset = Long.MAX_VALUE;
    for (Branch exit = exit(history); exit != null && exit.failover(); exit = exit(exit.child())) {
      offset = Math.min(offset, exit.offset());
    }
    return offset;
  }

  /**
   * How far a history may be restored. If the archive has not seen a failover from it, there may
   * still have been one, so only confirmed writes count.
   */
  public long limit(String history) {
    Branch exit = exit(history);
    if (exit != null && exit.failover()) {
      return survived(history);
    }
    long limit = exit == null ? -1 : exit.offset();
    if (origins.containsKey(history)) {
      limit = Math.max(limit, origins.get(history).offset());
    }
    for (Span span : summary.spans()) {
      limit = span.history().equals(history) ? Math.max(limit, span.confirmed()) : limit;
    }
    return limit;
  }

  /** The snapshots from which an unbroken stream leads to {@code offset}, oldest first. */
  public List<Snapshot> bases(String history, long offset) {
    Map<String, Long> lineage = lineage(history);
    List<Interval> held = new ArrayList<>(List.of(new Interval(offset, offset)));
    for (Span span : summary.spans()) {
      long shared = lineage.getOrDefault(span.history(), -1L);
      if (span.offsets().from() <= shared) {
        held.add(new Interval(span.offsets().from(), Math.min(span.offsets().to(), shared)));
      }
    }
    Interval unbroken =
        Interval.union(held).stream().filter(each -> each.contains(offset)).findAny().orElseThrow();
    return snapshots.stream()
        .filter(
            each -> each.offset() <= Math.min(offset, lineage.getOrDefault(each.history(), -1L)))
        .filter(each -> each.offset() >= unbroken.from())
        .sorted(Comparator.comparingLong(each -> each.time().to()))
        .toList();
  }

  /** The snapshots that serve the end of a span. */
  public List<Snapshot> bases(Span span) {
    return bases(span.history(), Math.min(span.boundary(), limit(span.history())));
  }

  /** The first time that a snapshot can restore. */
  static long readyMs(Snapshot base) {
    return base.time().to() + MAX_LAG_MS;
  }

  /** The times that can be restored, in order. */
  public List<Interval> ranges() {
    List<Interval> ranges = summary.covered();
    for (Span span : summary.spans()) {
      List<Snapshot> bases = bases(span);
      long readyMs = bases.isEmpty() ? Long.MAX_VALUE : readyMs(bases.getFirst());
      if (span.required() && readyMs > span.time().from()) {
        Interval hole = new Interval(coveredFrom(span), Math.min(span.time().to(), readyMs - 1));
        ranges = ranges.stream().flatMap(each -> each.without(hole).stream()).toList();
      }
    }
    return ranges;
  }

  /** Coverage begins with a poll, shortly before a link's first byte. */
  private long coveredFrom(Span span) {
    long fromMs = span.time().from();
    return summary.spans().stream()
        .mapToLong(each -> each.time().to() + 1)
        .filter(ms -> ms <= fromMs + 1)
        .reduce(fromMs - MAX_LAG_MS, Math::max);
  }

  /**
   * The events that no failover discarded, in order. A command that reached several shards within
   * two seconds is one list, with its earliest first.
   */
  public List<List<Event>> events() {
    List<List<Event>> groups = new ArrayList<>();
    List<Event> kept =
        summary.events().stream()
            .filter(each -> each.offset() < survived(each.history()))
            .sorted(Comparator.comparingLong(Event::ms))
            .toList();
    for (Event event : kept) {
      List<Event> last = groups.isEmpty() ? List.of() : groups.getLast();
      boolean near = !last.isEmpty() && event.ms() - last.getFirst().ms() <= 2 * MAX_LAG_MS;
      if (near && last.stream().anyMatch(each -> each.id().equals(event.id()))) {
        continue; // From a second instance of the tool, or in the same transaction.
      }
      Map<String, Long> shard = lineage(event.history());
      if (near
          && last.getFirst().command().equals(event.command())
          && last.stream().noneMatch(each -> shard.containsKey(each.history()))) {
        last.add(event);
      } else {
        groups.add(new ArrayList<>(List.of(event)));
      }
    }
    return groups;
  }
}
