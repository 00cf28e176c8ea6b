package io.vigil.core.persist.aof;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.observe.Observations;
import io.vigil.core.propagation.AofSink;
import io.vigil.core.propagation.Position;
import io.vigil.core.resp.ReplyWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Writes effects to the last increment and forces them to the device, by {@code appendfsync}.
 *
 * <pre>
 *   effects -> buffer --{@link #write}, before any output goes out--> file --sync--> device
 *
 *   always     the sync belongs to the write: one for all commands of a turn of the loop
 *   everysec   once a second in a job; while it runs writes wait, for two seconds at most
 *   no         left to the system
 * </pre>
 *
 * <p>So whoever has heard of a change finds it again after the process was killed, and with {@code
 * always} after the machine lost power.
 *
 * <p>What cannot be written is taken back from the file, as far as it got there, and kept for the
 * next try; until it is written, commands that write are refused. With {@code always} the promise
 * is broken by then, and the process ends.
 */
final class SegmentWriter implements AofSink {
  /** Jobs of this lane follow each other: a file is not closed before its last sync. */
  private static final String LANE = "aof";

  private static final int NO_DATABASE = -1;
  private static final long SYNC_EVERY_MS = 1000;
  private static final long LONGEST_POSTPONED_MS = 2000;
  private static final long REPORT_EVERY_MS = 30_000;

  private final Env env;
  private final Settings settings;
  private final Observations observed;
  private final BooleanSupplier snapshotRuns;
  private final LongSupplier streamOffset;
  private final OutputBuffer buffer = new OutputBuffer();
  private final ReplyWriter out = new ReplyWriter(buffer);
  private Runnable moreSynced = () -> {};
  private final PositionAnnotations annotations = new PositionAnnotations();
  private Supplier<Position> position = () -> null;
  private BooleanSupplier recordsEveryOffset = () -> false;
  private DiskFile file;
  private long fileBytes;
  private int database = NO_DATABASE;
  private long timestampSeconds;

  /** How much of the file a sync that has been asked for covers. */
  private long syncedBytes;

  private long lastSyncMs;
  private int pendingSyncs;
  private long postponedSinceMs = -1;
  private long delayedSyncs;
  private String writeFailure;
  private String syncFailure;
  private long lastReportMs = Long.MIN_VALUE;

  /** Bytes appended since the start of the node, whatever became of them. */
  private long appendedBytes;

  /** What is in the file, and what is on the device. */
  private Place written = new Place(0, 0);

  private Place synced = written;
  private long flushSleepMicros;

  /** How far the file is behind: in bytes appended, and in the replication stream. */
  private record Place(long appendedBytes, long streamOffset) {}

  /**
   * @param snapshotRuns true while a data file or a base is being written
   * @param streamOffset where the replication stream is now
   */
  SegmentWriter(
      Env env, Observations observed, BooleanSupplier snapshotRuns, LongSupplier streamOffset) {
    this.env = env;
    this.settings = observed.settings;
    this.observed = observed;
    this.snapshotRuns = snapshotRuns;
    this.streamOffset = streamOffset;
  }

  /** Runs {@code action} each time more is known to be on the device. */
  void onSynced(Runnable action) {
    moreSynced = action;
  }

  /** See {@link AppendOnlyFile#recordPositions}. */
  void recordPositions(Supplier<Position> current, BooleanSupplier everyOffset) {
    position = current;
    recordsEveryOffset = everyOffset;
  }

  /** From now on effects go to {@code next}, which holds {@code bytes}; the old file is closed. */
  void open(DiskFile next, long bytes) {
    close();
    file = next;
    fileBytes = bytes;
    syncedBytes = bytes;
    lastSyncMs = env.clock().monotonicMs();
  }

  /** Stops to write; what is written so far reaches the device. Waiting effects are forgotten. */
  void close() {
    buffer.clear();
    annotations.reset(null);
    database = NO_DATABASE;
    postponedSinceMs = -1;
    writeFailure = null;
    syncFailure = null;
    if (file != null) {
      DiskFile old = file;
      Place end = written;
      file = null;
      inLane(
          () -> {
            try (old) {
              old.sync();
            }
            return null;
          },
          () -> syncedUpTo(end));
    }
  }

  /** Closes a file in a job. */
  void closeLater(DiskFile old) {
    inLane(
        () -> {
          old.close();
          return null;
        },
        () -> {});
  }

  private void inLane(Callable<Void> job, Runnable then) {
    env.offload()
        .submit(
            LANE,
            job,
            (unused, failure) -> {
              if (failure != null) {
                env.log().warning("Fail to fsync or close the AOF file: " + failure.getMessage());
              } else {
                then.run();
              }
            });
  }

  /** The file is so long now. */
  void cutTo(long bytes) {
    fileBytes = bytes;
    syncedBytes = Math.min(syncedBytes, bytes);
  }

  boolean isOpen() {
    return file != null;
  }

  // ---- effects

  @Override
  public void begin(int next) {
    annotations.command();
    if (settings.aofTimestampEnabled.get()) {
      stamp();
    }
    if (next != database) {
      database = next;
      long before = buffer.pendingBytes();
      out.array(2);
      out.bulk("SELECT");
      out.bulkInteger(next);
      appendedBytes += buffer.pendingBytes() - before;
    }
  }

  private void stamp() {
    long seconds = env.clock().wallMs() / 1000;
    if (seconds > timestampSeconds) {
      timestampSeconds = seconds;
      byte[] line = timestamp(seconds);
      append(line, 0, line.length);
    }
  }

  /** The line that says when the commands after it were run. */
  static byte[] timestamp(long seconds) {
    return ("#TS:" + seconds + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
  }

  @Override
  public void append(byte[] bytes, int offset, int length) {
    buffer.write(bytes, offset, length);
    appendedBytes += length;
  }

  // ---- to the file

  /**
   * Writes what has been appended, and forces it to the device if it is time to.
   *
   * @param force do not wait for a sync that runs
   */
  void write(boolean force) {
    if (file == null) {
      return;
    }
    boolean hasEffects = !buffer.isEmpty();
    if (hasEffects && !force && mustWait()) {
      return;
    }
    // Losing an annotation alone loses no data, so it is not worth an fsync or a wait for one.
    boolean staysSynced = !hasEffects && syncedBytes == fileBytes;
    if (writeFailure == null && (hasEffects || force || pendingSyncs == 0)) {
      staysSynced &= !annotate(force);
    }
    if (!buffer.isEmpty() && !writeBuffer()) {
      return;
    }
    if (staysSynced) {
      syncedBytes = fileBytes;
    } else {
      syncIfDue();
    }
  }

  /** True if the annotation has a new view, which is as important as data. */
  private boolean annotate(boolean force) {
    Position current = position.get();
    if (current == null
        || (!force && annotations.hasSameData(current) && !recordsEveryOffset.getAsBoolean())) {
      return false;
    }
    boolean newView = annotations.changesView(current);
    String line = annotations.next(current);
    if (line != null) {
      buffer.write(line.getBytes(StandardCharsets.ISO_8859_1));
    }
    return newView;
  }

  private boolean syncsAlways() {
    return settings.appendFsync.get().equals("always");
  }

  private boolean syncsEverySecond() {
    return settings.appendFsync.get().equals("everysec");
  }

  /** A write beside a sync of the same file may take as long as the sync. */
  private boolean mustWait() {
    if (pendingSyncs == 0 || !syncsEverySecond()) {
      return false;
    }
    long now = env.clock().monotonicMs();
    if (postponedSinceMs < 0) {
      postponedSinceMs = now;
      return true;
    }
    if (now - postponedSinceMs < LONGEST_POSTPONED_MS) {
      return true;
    }
    delayedSyncs++;
    env.log()
        .notice(
            "Asynchronous AOF fsync is taking too long (disk is busy?). Writing the AOF buffer"
                + " without waiting for fsync to complete, this may slow down Redis.");
    return false;
  }

  private boolean writeBuffer() {
    postponedSinceMs = -1;
    if (flushSleepMicros > 0) {
      env.host().stall(flushSleepMicros);
    }
    long pending = buffer.pendingBytes();
    long startNanos = env.clock().monotonicNanos();
    try {
      buffer.writeTo(file::write);
      buffer.consume(pending);
      fileBytes += pending;
    } catch (IOException e) {
      writeFailed(e, pending);
      return false;
    }
    noteLatency(env.clock().monotonicNanos() - startNanos);
    written = new Place(appendedBytes, streamOffset.getAsLong());
    if (writeFailure != null) {
      writeFailure = null;
      env.log().warning("AOF write error looks solved, Redis can write again.");
    }
    return true;
  }

  private void noteLatency(long nanos) {
    String circumstance =
        pendingSyncs > 0
            ? "aof-write-pending-fsync"
            : snapshotRuns.getAsBoolean() ? "aof-write-active-child" : "aof-write-alone";
    observed.spike(circumstance, nanos, env.clock());
    observed.spike("aof-write", nanos, env.clock());
  }

  private void writeFailed(IOException failure, long pending) {
    report("Error writing to the AOF file: " + failure.getMessage());
    takeBack(pending);
    if (syncsAlways()) {
      env.log()
          .warning(
              "Can't recover from AOF write error when the AOF fsync policy is 'always'."
                  + " Exiting...");
      env.host().exit(1);
      return;
    }
    writeFailure = failure.getMessage();
  }

  /** Part of it may have arrived, and may end within a command: the file is to be whole. */
  private void takeBack(long pending) {
    try {
      file.truncate(fileBytes);
    } catch (IOException e) {
      report(
          String.format(
              Locale.ROOT,
              "Could not remove short write of %d bytes from the append-only file. Redis may refuse"
                  + " to load the AOF the next time it starts. ftruncate: %s",
              pending,
              e.getMessage()));
      goOnBehind(pending);
    }
  }

  /** What cannot be taken back is written no second time: the rest belongs right behind it. */
  private void goOnBehind(long pending) {
    try {
      long arrived = Math.clamp(file.size() - fileBytes, 0, pending);
      buffer.consume(arrived);
      fileBytes += arrived;
    } catch (IOException e) {
      report("Could not read the length of the append-only file: " + e.getMessage());
    }
  }

  private void report(String text) {
    long now = env.clock().monotonicMs();
    if (lastReportMs == Long.MIN_VALUE || now - lastReportMs > REPORT_EVERY_MS) {
      lastReportMs = now;
      env.log().warning(text);
    }
  }

  // ---- to the device

  private void syncIfDue() {
    if (settings.noAppendfsyncOnRewrite.get() && snapshotRuns.getAsBoolean()) {
      return;
    }
    if (syncsAlways()) {
      syncNow();
    } else if (syncsEverySecond()
        && pendingSyncs == 0
        && env.clock().monotonicMs() - lastSyncMs >= SYNC_EVERY_MS) {
      syncLater();
    }
  }

  private void syncNow() {
    long startNanos = env.clock().monotonicNanos();
    try {
      file.sync();
    } catch (IOException e) {
      env.log()
          .warning(
              "Can't persist AOF for fsync error when the AOF fsync policy is 'always': "
                  + e.getMessage()
                  + ". Exiting...");
      env.host().exit(1);
      return;
    }
    observed.spike("aof-fsync-always", env.clock().monotonicNanos() - startNanos, env.clock());
    lastSyncMs = env.clock().monotonicMs();
    syncedBytes = fileBytes;
    syncedUpTo(written);
  }

  private void syncLater() {
    DiskFile behind = file;
    Place end = written;
    syncedBytes = fileBytes;
    lastSyncMs = env.clock().monotonicMs();
    pendingSyncs++;
    env.offload()
        .submit(
            LANE,
            () -> {
              behind.sync();
              return null;
            },
            (unused, failure) -> {
              pendingSyncs--;
              if (behind == file) {
                syncEnded(end, failure);
              }
            });
  }

  private void syncEnded(Place end, Exception failure) {
    if (failure != null) {
      syncFailure = failure.getMessage();
      syncedBytes = 0;
      report("Fail to fsync the AOF file: " + syncFailure);
      return;
    }
    syncFailure = null;
    syncedUpTo(end);
  }

  private void syncedUpTo(Place end) {
    if (end.appendedBytes > synced.appendedBytes) {
      synced = end;
      moreSynced.run();
    }
  }

  /** Everything to the device, now; false when that failed, which has been logged. */
  boolean finish() {
    write(true);
    if (file == null || !buffer.isEmpty()) {
      return file == null;
    }
    try {
      file.sync();
      syncedBytes = fileBytes;
      return true;
    } catch (IOException e) {
      env.log().warning("Fail to fsync the AOF file: " + e.getMessage() + ".");
      return false;
    }
  }

  // ---- what others ask

  /** Why changes cannot be made to last, or null. */
  String failure() {
    return writeFailure != null ? writeFailure : syncFailure;
  }

  /** True if nothing waits to be written or fsynced. */
  boolean isFlushed() {
    return buffer.isEmpty() && syncedBytes == fileBytes && pendingSyncs == 0;
  }

  /** Length of the file. */
  long fileBytes() {
    return fileBytes;
  }

  /** Bytes that wait to be written. */
  long bufferBytes() {
    return buffer.heldBytes();
  }

  int pendingSyncs() {
    return pendingSyncs;
  }

  long delayedSyncs() {
    return delayedSyncs;
  }

  /** Bytes appended since the start of the node: for {@link #isSynced}. */
  long appendedBytes() {
    return appendedBytes;
  }

  /** True when the first {@code bytes} appended are on the device. */
  boolean isSynced(long bytes) {
    return synced.appendedBytes >= bytes;
  }

  /** Offset of the replication stream up to which all effects are on the device. */
  long syncedOffset() {
    // What has no effects moves the stream alone.
    return isSynced(appendedBytes) ? streamOffset.getAsLong() : synced.streamOffset;
  }

  /** Waits so long before each write: a lever of tests. */
  void flushSleepMicros(long micros) {
    flushSleepMicros = micros;
  }
}
