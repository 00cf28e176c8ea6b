package io.vigil.backup.capture;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Catalog;
import io.vigil.backup.archive.Checkpoint;
import io.vigil.backup.archive.Chunk;
import io.vigil.backup.archive.CommandScanner;
import io.vigil.backup.archive.Event;
import io.vigil.backup.archive.Interval;
import io.vigil.backup.archive.Span;
import io.vigil.core.base.Numbers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * What one replication link delivers: timestamps it, compares it with the polls, and hands it to
 * the journal. It outlives its link until there is another. Not thread-safe.
 */
final class Track {
  private static final int CHUNK_BYTES = 256 << 10;
  private static final int MOST_FORMER_NODES = 16;

  private final Run run;
  private final Journal journal;
  private final String history;
  private final Confirmation confirmation;
  private final CommandScanner scanner;
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final List<Chunk.Mark> marks = new ArrayList<>();
  private final List<Checkpoint> checkpoints = new ArrayList<>();
  private final List<Event> events = new ArrayList<>();

  private Checkpoint checkpoint;
  private List<String> nodes;
  private boolean required = true;
  private boolean needsEveryByte;
  private int database;
  private long flushedOffset;
  private long flushedMs;
  private long arrivedMs;
  private long writtenMs;
  private Timeline.Progress progress = Timeline.Progress.NONE;

  /** The time in the archive, which is behind the clock while the stream is. */
  private long datedMs;

  private long replicasOffset = -1;

  Track(
      Run run,
      Journal journal,
      SyncLink.Start start,
      Confirmation confirmation,
      int database,
      List<String> nodes,
      long nowMs) {
    this.run = run;
    this.journal = journal;
    this.history = start.history();
    this.confirmation = confirmation;
    this.scanner = new CommandScanner(start.offset(), false, this::command);
    this.database = database;
    this.nodes = nodes;
    this.flushedOffset = start.offset();
    this.datedMs = timeline().dateOfNext(nowMs);
    this.flushedMs = datedMs;
    this.arrivedMs = nowMs;
    this.writtenMs = nowMs;
    mark(datedMs);
  }

  private Timeline timeline() {
    return run.timeline(history);
  }

  /** Moves {@link #datedMs} to the time of the next byte. */
  private Timeline.Progress advance(long nowMs) {
    Timeline.Progress reached = timeline().reach(scanner.offset(), checkpoints);
    datedMs = Math.max(datedMs, timeline().dateOfNext(nowMs));
    return reached;
  }

  void received(byte[] buffer, int length, long nowMs) throws IOException {
    arrivedMs = nowMs + 1; // Rounded up, so that no write is dated before it happened.
    bytes.write(buffer, 0, length);
    for (int from = 0; from < length; ) {
      advance(arrivedMs);
      Timeline.Poll next = timeline().next();
      int part =
          next == null
              ? length - from
              : Math.clamp(next.offset() - scanner.offset(), 0, length - from);
      scanner.feed(buffer, from, part);
      mark(datedMs);
      from += part;
    }
    if (bytes.size() >= CHUNK_BYTES) {
      flush(nowMs);
    }
  }

  private void command(CommandScanner command) {
    switch (command.kind()) {
      case MESSAGE -> {
        return;
      }
      case SELECT -> database = (int) Numbers.parseLong(command.text(0)).orElse(-1);
      case FLUSHALL -> events.add(new Event(history, command.boundary(), datedMs, "FLUSHALL"));
      case FLUSHDB -> {
        String name = database < 0 ? "FLUSHDB" : "FLUSHDB of database " + database;
        events.add(new Event(history, command.boundary(), datedMs, name));
      }
      default -> {}
    }
    writtenMs = arrivedMs;
  }

  private void mark(long ms) {
    Chunk.Mark last = marks.isEmpty() ? null : marks.getLast();
    if (last != null && last.offset() == scanner.boundary()) {
      return;
    }
    if (last != null && last.ms() == ms) {
      marks.removeLast();
    }
    marks.add(new Chunk.Mark(ms, scanner.boundary()));
  }

  /** Takes the result of a poll. */
  void observe(Primary primary, long nowMs) {
    required = primary.required();
    Sample sample = primary.sample();
    if (sample != null && sample.history().equals(history)) {
      confirmation.update(sample, primary.members());
      nodes = nodesOf(sample, primary.members());
      needsEveryByte = !sample.clusterNodes().isEmpty() && !sample.isStrong();
      checkpoint = Timeline.Poll.of(primary, nowMs).checkpoint();
      replicasOffset = -1;
    }
    progress = advance(nowMs);
    if (sample == null || nowMs - sample.ms() > Catalog.MAX_LAG_MS / 2) {
      watchOutage(primary.members(), nowMs);
      progress = advance(nowMs);
    }
    Timeline.Poll next = timeline().next();
    Checkpoint nearest = next == null || next.checkpoint() == null ? checkpoint : next.checkpoint();
    if (nearest != null && !checkpoints.contains(nearest)) {
      checkpoints.add(nearest);
    }
    flush(nowMs);
  }

  private List<String> nodesOf(Sample primary, List<Sample> members) {
    Set<String> found = new LinkedHashSet<>(List.of(primary.address().toString()));
    primary.replicas().stream().forEach(each -> found.add(Address.of(each).toString()));
    Set<String> former = new LinkedHashSet<>(nodes);
    for (Sample member : members) {
      former.remove(member.address().toString());
      boolean related =
          member.history().equals(history) || member.previousHistory().equals(history);
      if (related && !member.runId().equals(primary.runId())) {
        found.add(member.address().toString());
      }
    }
    // A replica that has left or gone silent may be this primary's successor.
    former.stream().limit(MOST_FORMER_NODES).forEach(found::add);
    return List.copyOf(found);
  }

  /** While the primary is down and its replicas stand still, the archive misses nothing. */
  private void watchOutage(List<Sample> members, long nowMs) {
    List<Sample> replicas =
        members.stream().filter(each -> nodes.indexOf(each.address().toString()) > 0).toList();
    long furthest =
        replicas.stream()
            .filter(each -> each.history().equals(history) || !each.isLinked())
            .mapToLong(Sample::offset)
            .max()
            .orElse(-1);
    boolean led =
        replicas.stream().anyMatch(each -> each.isLinked() && !each.history().equals(history));
    // The last moment's writes can wait for the next primary, unless they may be half a MIGRATE.
    boolean still =
        furthest <= scanner.boundary() || (furthest == replicasOffset && !needsEveryByte);
    if (furthest >= 0 && still && !led && nowMs - progress.currentMs() <= Archiver.GAP_MS) {
      timeline().standStill(nowMs);
    } else if (!led) {
      // The primary is slow to answer, or the stream was behind when it was lost.
      replicas.stream()
          .filter(each -> each.history().equals(history) && each.offset() == furthest)
          .findFirst()
          .ifPresent(
              each -> timeline().extend(new Timeline.Poll(each.ms(), nowMs + 1, furthest, null)));
    }
    replicasOffset = furthest;
  }

  void flush(long nowMs) {
    advance(nowMs);
    mark(datedMs);
    long toMs = Math.max(flushedMs, Math.min(datedMs, nowMs));
    Chunk chunk = new Chunk(history, flushedOffset, bytes.toByteArray(), marks, checkpoints);
    journal.append(
        new Span(
            history,
            new Interval(chunk.start(), chunk.end()),
            new Interval(flushedMs, toMs),
            scanner.boundary(),
            confirmation.offset(),
            required,
            database,
            nodes),
        chunk,
        events);
    flushedMs = toMs;
    flushedOffset = chunk.end();
    bytes.reset();
    marks.clear();
    checkpoints.clear();
    events.clear();
  }

  String history() {
    return history;
  }

  Confirmation confirmation() {
    return confirmation;
  }

  long offset() {
    return scanner.offset();
  }

  long arrivedMs() {
    return arrivedMs;
  }

  /** When a command last changed data. */
  long writtenMs() {
    return writtenMs;
  }

  /** How far the journal has all of the shard's writes. */
  Timeline.Progress progress() {
    return progress;
  }
}
