package io.vigil.backup.archive;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** What a part of the archive holds, without the data. It is the header of a segment. */
public final class Summary {
  private final List<Span> spans = new ArrayList<>();
  private final List<Branch> branches = new ArrayList<>();
  private final List<Event> events = new ArrayList<>();
  private final List<Gap> gaps = new ArrayList<>();
  private final Set<Source> sources = new LinkedHashSet<>();
  private List<Interval> covered = List.of();

  public List<Span> spans() {
    return spans;
  }

  public List<Branch> branches() {
    return branches;
  }

  public List<Event> events() {
    return events;
  }

  public List<Gap> gaps() {
    return gaps;
  }

  /** The most recent last. Every segment names its own, since any other may expire. */
  public Set<Source> sources() {
    return sources;
  }

  /** The times at which the archive was keeping up with every shard. */
  public List<Interval> covered() {
    return covered;
  }

  public void add(Span next) {
    for (int i = spans.size() - 1; i >= 0; i--) {
      if (spans.get(i).isContinuedBy(next)) {
        spans.set(i, spans.get(i).through(next));
        return;
      }
    }
    spans.add(next);
  }

  public void cover(Interval time) {
    List<Interval> all = new ArrayList<>(covered);
    all.add(time);
    covered = Interval.union(all);
  }

  public void addAll(Summary later) {
    later.spans.forEach(this::add);
    later.covered.forEach(this::cover);
    branches.addAll(later.branches);
    events.addAll(later.events);
    gaps.addAll(later.gaps);
    sources.removeAll(later.sources);
    sources.addAll(later.sources);
  }

  void forgetBefore(long ms) {
    spans.removeIf(each -> each.time().to() < ms);
    events.removeIf(each -> each.ms() < ms);
    gaps.removeIf(each -> each.ms() < ms);
    covered =
        covered.stream()
            .filter(each -> each.to() >= ms)
            .map(each -> new Interval(Math.max(ms, each.from()), each.to()))
            .toList();
  }

  /** True if this only carries on from {@code previous}: same shards, no gap and no event. */
  public boolean isPlainAfter(Summary previous) {
    return branches.isEmpty()
        && events.isEmpty()
        && gaps.isEmpty()
        && sources.equals(previous.sources)
        && covered.size() == 1
        && previous.covered.size() == 1
        && covered.getFirst().overlaps(previous.covered.getFirst())
        && spans.size() == previous.spans.size()
        && spans.stream().map(Span::history).distinct().count() == spans.size()
        && spans.stream().allMatch(s -> previous.spans.stream().anyMatch(p -> p.isContinuedBy(s)));
  }

  /** The summary of consecutive plain segments, given the first and the last. */
  static Summary bridge(Summary first, Summary last) {
    Summary all = new Summary();
    for (Span span : first.spans) {
      last.spans.stream()
          .filter(each -> each.history().equals(span.history()))
          .forEach(each -> all.add(span.through(each)));
    }
    all.sources.addAll(first.sources);
    all.cover(new Interval(first.covered.getFirst().from(), last.covered.getFirst().to()));
    return all;
  }

  public byte[] encode() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    Lists.write(out, spans, Span::write);
    Lists.write(out, covered, Interval::write);
    Lists.write(out, branches, Branch::write);
    Lists.write(out, events, Event::write);
    Lists.write(out, gaps, Gap::write);
    Lists.write(out, List.copyOf(sources), Source::write);
    return bytes.toByteArray();
  }

  public static Summary read(DataInputStream in) throws IOException {
    Summary summary = new Summary();
    summary.spans.addAll(Lists.read(in, Span::read));
    summary.covered = Lists.read(in, Interval::read);
    summary.branches.addAll(Lists.read(in, Branch::read));
    summary.events.addAll(Lists.read(in, Event::read));
    summary.gaps.addAll(Lists.read(in, Gap::read));
    if (in.available() > 0) { // The headers of 0.3.0 end here.
      summary.sources.addAll(Lists.read(in, Source::read));
    }
    return summary;
  }
}
