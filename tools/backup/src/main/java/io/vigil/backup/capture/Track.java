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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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

  private final Journal journal;
  private final String history;
  private final Confirmation confirmation;
  private final CommandScanner scanner;
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final List<Chunk.Mark> marks = new ArrayList<>();
  private final List<Checkpoint> checkpoints = new ArrayList<>();
  private final List<Event> events = new ArrayList<>();

  /** Polls of the primary whose offset has not arrived yet. */
  private final Deque<Sample> awaited = new ArrayDeque<>();

  private Checkpoint checkpoint;
  private List<String> nodes;
  private boolean required = true;
  private boolean needsEveryByte;
  private int database;
  private long flushedOffset;
  private long flushedMs;
  private long arrivedMs;
  private long writtenMs;
  private long currentMs;
  private long replicasOffset = -1;

  Track(
      Journal journal,
      SyncLink.Start start,
      Confirmation confirmation,
      int database,
      List<String> nodes,
      long nowMs) {
    this.journal = journal;
    this.history = start.history();
    this.confirmation = confirmation;
    this.scanner = new CommandScanner(start.offset(), false, this::command);
    this.database = database;
    this.nodes = nodes;
    this.flushedOffset = start.offset();
    this.flushedMs = nowMs;
    this.arrivedMs = nowMs;
    this.writtenMs = nowMs;
    mark(nowMs);
  }

  void received(byte[] buffer, int length, long nowMs) throws IOException {
    arrivedMs = nowMs + 1; // Rounded up, so that no write is dated before it happened.
    bytes.write(buffer, 0, length);
    scanner.feed(buffer, 0, length);
    mark(arrivedMs);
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
      case FLUSHALL -> events.add(new Event(history, command.boundary(), arrivedMs, "FLUSHALL"));
      case FLUSHDB -> {
        String name = database < 0 ? "FLUSHDB" : "FLUSHDB of database " + database;
        events.add(new Event(history, command.boundary(), arrivedMs, name));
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
      checkpoint =
          new Checkpoint(
              sample.ms(), sample.offset(), primary.epoch(), primary.slots(), primary.open());
      awaited.add(sample);
      replicasOffset = -1;
    }
    awaited.removeIf(each -> nowMs - each.ms() > Catalog.MAX_LAG_MS);
    while (!awaited.isEmpty() && awaited.getFirst().offset() <= scanner.boundary()) {
      currentMs = Math.max(currentMs, awaited.removeFirst().ms());
    }
    if (sample == null || nowMs - sample.ms() > Catalog.MAX_LAG_MS / 2) {
      watchOutage(primary.members(), nowMs);
    }
    if (checkpoint != null) {
      checkpoints.add(checkpoint);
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
    if (furthest >= 0 && still && !led && nowMs - currentMs <= Archiver.GAP_MS) {
      currentMs = nowMs;
    }
    replicasOffset = furthest;
  }

  void flush(long nowMs) {
    mark(Math.max(nowMs, arrivedMs));
    Chunk chunk = new Chunk(history, flushedOffset, bytes.toByteArray(), marks, checkpoints);
    journal.append(
        new Span(
            history,
            new Interval(chunk.start(), chunk.end()),
            new Interval(flushedMs, nowMs),
            scanner.boundary(),
            confirmation.offset(),
            required,
            database,
            nodes),
        chunk,
        events);
    flushedMs = nowMs;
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

  /** The latest time before which the journal has all of the shard's writes. */
  long currentMs() {
    return currentMs;
  }
}
