package io.vigil.core.replication.backlog;

import io.vigil.core.base.Sequences;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.link.Backoff;
import io.vigil.core.propagation.ReplicationStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * What a primary wrote and no replica acknowledged, kept in a file when the node becomes a replica
 * whose new primary goes on without it.
 *
 * <pre>
 *   stream   ---- mark ------ acknowledged ---------------- end of the primary's time
 *                  |---read----|------------kept-------------|
 * </pre>
 *
 * <p>The file {@code vigil-tail-<time>-<offset>.resp} in the working directory holds commands as
 * clients send them, first of all the SELECT of their database: {@code redis-cli --pipe} runs them.
 * It may begin with some that the new primary has, since a replica acknowledges once a second.
 *
 * <p>Bounds: {@code vigil-tail-files} files, the oldest go first; {@code vigil-tail-size} bytes,
 * the newest stay; and never more than the backlog holds in memory. The place of a command in the
 * stream is known from marks, set once a second; of old ones only some are kept, but always the
 * last one before what is not acknowledged.
 */
public final class LostTail {
  public static final String PREFIX = "vigil-tail-";
  private static final String SUFFIX = ".resp";
  public static final String LANE = "tail";
  private static final int MARKS = 300;

  private final Env env;
  private final ReplicationStream stream;
  private final Settings settings;
  private final List<Mark> marks = new ArrayList<>();
  private final List<Runnable> waiting = new ArrayList<>();
  private long acknowledgedOffset;
  private Candidate candidate;
  private boolean writing;
  private boolean failed;
  private final Backoff retries = new Backoff();
  private String lastFile = "";
  private long lastBytes;
  private Supplier<UnaryOperator<byte[]>> rewriters = UnaryOperator::identity;

  /** A place between two commands, and the database selected there. */
  private record Mark(long offset, int database) {}

  /** The primary's time has ended with the stream at {@code end}. */
  private record Candidate(long acknowledged, long end) {}

  public LostTail(Env env, ReplicationStream stream, Settings settings) {
    this.env = env;
    this.stream = stream;
    this.settings = settings;
  }

  /** Each file's commands pass through a new rewriter, which runs outside the event loop. */
  public void rewriteWith(Supplier<UnaryOperator<byte[]>> supplier) {
    rewriters = supplier;
  }

  // ---- while the node is a primary

  /** Between two commands, once a second. */
  public void mark() {
    if (!stream.isActive() || !marks.isEmpty() && Sequences.last(marks).offset == stream.offset()) {
      return;
    }
    marks.add(new Mark(stream.offset(), stream.database()));
    while (marks.get(0).offset + 1 < stream.firstInMemory() || isSecondAcknowledged()) {
      marks.remove(0);
    }
    if (marks.size() > MARKS) {
      thinOut();
    }
  }

  /** True when the first mark is not the one from which the tail would be read. */
  private boolean isSecondAcknowledged() {
    return marks.size() > 1 && marks.get(1).offset <= acknowledgedOffset;
  }

  /**
   * Drops every other mark, but not the first nor the last: the older they are, the wider apart
   * they lie.
   */
  private void thinOut() {
    for (int i = marks.size() - 2; i > 0; i -= 2) {
      marks.remove(i);
    }
  }

  /** A replica has all up to {@code offset}. */
  public void acknowledged(long offset) {
    acknowledgedOffset = Math.max(acknowledgedOffset, Math.min(offset, stream.offset()));
  }

  /** The node becomes a primary: what it has until now it has from others. */
  public void promoted() {
    failed = false;
    if (candidate == null) {
      acknowledgedOffset = stream.offset();
      marks.clear();
    }
    candidate = null;
    mark();
  }

  /** The node stops to be a primary. */
  public void demoted() {
    candidate = stream.isActive() ? new Candidate(acknowledgedOffset, stream.offset()) : null;
    mark();
  }

  // ---- while it is a replica

  /** The new primary goes on with all that is here. */
  public void continued() {
    failed = false;
    candidate = null;
  }

  /**
   * True if a replica has acknowledged everything that precedes the tail, and the backlog holds the
   * tail.
   */
  public boolean isOnlyLoss() {
    if (candidate == null || candidate.acknowledged == 0) {
      return false;
    }
    Mark start = markFor(candidate.acknowledged);
    return candidate.end <= candidate.acknowledged
        || (start != null && start.offset <= candidate.acknowledged);
  }

  /** The new primary has another history: what it does not have is written to a file. */
  public void discarded() {
    Candidate lost = candidate;
    candidate = null;
    failed = false;
    if (lost == null || settings.tailFiles() == 0 || lost.end <= lost.acknowledged) {
      return;
    }
    long from = Math.max(lost.acknowledged, lost.end - settings.vigilTailBytes.get());
    Mark start = markFor(from);
    if (start == null) {
      env.log()
          .warning(
              "The commands from offset %d to %d, which the new master may lack, are no"
                  + " longer in memory and cannot be kept in a file.",
              lost.acknowledged + 1, lost.end);
      return;
    }
    byte[] bytes = stream.copy(start.offset + 1, lost.end);
    long skipped = Math.max(0, from - start.offset);
    write(pathFor(Math.max(from, start.offset) + 1), bytes, skipped, start.database);
    whenKept(
        () -> {
          // The next attempt at the sync has to save them again, unless the stream has moved on.
          if (failed && candidate == null && stream.offset() == lost.end) {
            candidate = lost;
          }
        });
  }

  /** Keeps {@code commands}, which a {@link Rewind} is about to remove from {@code offset} on. */
  public void removed(byte[] commands, long offset) {
    failed = false;
    if (settings.tailFiles() > 0 && commands.length > 0) {
      write(pathFor(offset), commands, 0, ReplicationStream.NO_DATABASE);
    }
  }

  private String pathFor(long offset) {
    return PREFIX + env.clock().wallMs() + "-" + offset + SUFFIX;
  }

  /** The last mark at or before {@code offset}, else the first one behind it. */
  private Mark markFor(long offset) {
    Mark best = null;
    for (Mark mark : marks) {
      boolean held = mark.offset + 1 >= stream.firstInMemory();
      if (held && (best == null || mark.offset <= offset)) {
        best = mark;
      }
    }
    return best;
  }

  private void write(String path, byte[] bytes, long skipped, int database) {
    writing = true;
    int files = settings.tailFiles();
    UnaryOperator<byte[]> rewriter = rewriters.get();
    env.offload()
        .submit(
            LANE,
            () -> {
              byte[] commands = rewriter.apply(TailCommands.of(bytes, skipped, database));
              if (commands.length > 0) {
                store(env.disk(), path, commands, files);
              }
              return commands.length;
            },
            (length, failure) -> written(path, length, failure));
  }

  private static void store(Disk disk, String path, byte[] commands, int files) throws IOException {
    try (DiskFile file = disk.create(path)) {
      file.write(commands, 0, commands.length);
      file.sync();
    } catch (IOException e) {
      if (disk.exists(path)) {
        disk.delete(path);
      }
      throw e;
    }
    disk.syncDirectory(".");
    keepNewest(disk, SUFFIX, files);
  }

  /** Deletes all but the newest {@code files} tail files with this suffix. */
  public static void keepNewest(Disk disk, String suffix, int files) throws IOException {
    List<String> kept =
        disk.list(".").stream()
            .filter(name -> name.startsWith(PREFIX) && name.endsWith(suffix))
            .toList();
    for (String old : kept.subList(0, Math.max(0, kept.size() - files))) {
      disk.delete(old);
    }
  }

  private void written(String path, Integer length, Exception failure) {
    writing = false;
    if (failure != null) {
      failed(
          "The commands that the new master may lack cannot be kept in "
              + path
              + ": "
              + failure.getMessage());
    } else if (length > 0) {
      lastFile = path;
      lastBytes = length;
      env.log()
          .warning(
              "The last %d bytes of commands that this node had applied, which the new master may"
                  + " lack, are kept in %s.",
              length, path);
    }
    List<Runnable> actions = List.copyOf(waiting);
    waiting.clear();
    actions.forEach(Runnable::run);
  }

  /** A tail or the whole dataset could not be saved, so the sync must not discard it. */
  public void failed(String problem) {
    failed = true;
    env.log()
        .warning(
            problem
                + ". This node keeps its data, and tries to synchronize again in "
                + retries.failed(env.clock().monotonicMs())
                + " ms. Repair the disk, or give the writes up with CONFIG SET vigil-tail-files"
                + " 0.");
  }

  /** True from a failed save until the next attempt. */
  public boolean hasFailed() {
    return failed;
  }

  /** True while that attempt is not due. */
  public boolean awaitsRetry() {
    return failed
        && settings.vigilTailFiles.get() > 0
        && !retries.mayTry(env.clock().monotonicMs());
  }

  /** Runs {@code action} once nothing is being written: now, if that is so. */
  public void whenKept(Runnable action) {
    if (writing) {
      waiting.add(action);
    } else {
      action.run();
    }
  }

  /** The whole dataset has been saved in place of a tail. */
  public void keptIn(String path, long bytes) {
    lastFile = path;
    lastBytes = bytes;
  }

  /** Name of the last file written since the start, or nothing. */
  public String lastFile() {
    return lastFile;
  }

  /** Length of {@link #lastFile}. */
  public long lastBytes() {
    return lastBytes;
  }
}
