package io.vigil.core.persist.aof;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.env.Offload.FileJob;
import io.vigil.core.observe.Observations;
import io.vigil.core.propagation.AofSink;
import io.vigil.core.propagation.Position;
import io.vigil.core.resp.ReplyWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Writes effects to the last increment and forces them to the device, by {@code appendfsync}.
 *
 * <pre>
 *   effects -> buffer --{@link #write}, before any output goes out--> file --sync--> device
 *
 *   always     one fsync for all commands of an event-loop iteration, on the loop; or, {@link
 *              #background in the background}, one for all that ran during the previous fsync
 *   everysec   once a second in a job; writes do not wait for it
 *   no         left to the system
 * </pre>
 *
 * <p>So whoever has heard of a change finds it again after the process was killed, and with {@code
 * always} after the machine lost power.
 *
 * <p>What cannot be written is taken back from the file, as far as it got there, and kept for the
 * next try; until it is written, commands that write are refused. A failed fsync may have dropped
 * pages that no later fsync writes, so the file is then abandoned for a rewrite. With {@code
 * always}, a primary exits on either failure instead, since its replies are already waiting.
 */
final class SegmentWriter implements AofSink {
  /** Jobs of this lane follow each other: a file is not closed before its last sync. */
  static final String LANE = "aof";

  private static final int NO_DATABASE = -1;
  private static final long SYNC_EVERY_MS = 1000;
  private static final long NOTE_SYNC_AFTER_MS = 500;
  private static final long SLOW_SYNC_MS = 2000;
  private static final long REPORT_EVERY_MS = 30_000;

  /** More than this goes to the page cache without waiting for a background fsync to end. */
  private static final long MAX_POSTPONED_BYTES = 256 * 1024;

  private static final Place NOWHERE = new Place(0, 0, 0, null);

  /** The share of the data limit that may wait for a file that takes no writes. */
  private static final int BUFFER_LIMIT_DIVISOR = 32;

  private final Env env;
  private final Owner owner;
  private final Settings settings;
  private final Observations observed;
  private final FsyncLatency latency;
  private final OutputBuffer buffer = new OutputBuffer();
  private final ReplyWriter out = new ReplyWriter(buffer);
  private Runnable moreSynced = () -> {};
  private final PositionAnnotations annotations = new PositionAnnotations();
  private Supplier<Position> position = () -> null;
  private BooleanSupplier recordsEveryOffset = () -> false;
  private DiskFile file;
  private ChecksumChain chain;

  /** Written with the file's first section; null once that is done. */
  private byte[] link;

  /** How much of the buffer the chain has seen: a failed write leaves sealed sections there. */
  private long sealedBytes;

  /** The position in the file's last annotation, or null. */
  private Position annotated;

  private long fileBytes;
  private int database = NO_DATABASE;
  private long timestampSeconds;

  /** How much of the file a sync that has been asked for covers. */
  private long syncedBytes;

  private long lastSyncMs;
  private boolean background;

  /** The fsync that runs in a job, or null. */
  private Sync running;

  /** Other jobs that fsync a file of this writer. */
  private int otherSyncs;

  /** True while a restart would not find the current file; see {@link #rotate}. */
  private boolean unlisted;

  /** The last file whose fsync has failed in a job. Only the jobs of the lane use this field. */
  private DiskFile failedInLane;

  /** How many fsyncs have failed. A later one confirms nothing that was written before. */
  private int failedSyncs;

  private long delayedSyncs;
  private String writeFailure;
  private long lastReportMs = Long.MIN_VALUE;

  /** Bytes appended since the start of the node, whatever became of them. */
  private long appendedBytes;

  /** What is in the file, and what is on the device. */
  private Place written = NOWHERE;

  private Place synced = written;

  /** What the last successful fsync of the current file covered. */
  private Place durable = written;

  /** Where the current file begins. */
  private Place openedAt = written;

  /** How many appended bytes {@link #noteLastSync} has covered. */
  private long notedBytes;

  private long flushSleepMicros;

  /** How far the file is behind: in bytes appended, and in the replication stream. */
  private record Place(long appendedBytes, long streamOffset, long fileBytes, Position annotated) {}

  /** What an fsync confirms once it has succeeded. */
  private record Sync(DiskFile file, Place end) {}

  /** What the writer needs from its {@link AppendOnlyFile}. */
  interface Owner {
    /** True while an RDB file or a base is being written. */
    boolean snapshotRuns();

    long streamOffset();

    boolean isPrimary();

    /** See {@link AofWatch#forFsync}. */
    AofWatch.Check checkOfFiles();

    /** The file cannot be continued; only a rewrite makes the data durable again. */
    void abandon(String reason);
  }

  SegmentWriter(Env env, Observations observed, Owner owner) {
    this.env = env;
    this.settings = observed.settings;
    this.observed = observed;
    this.owner = owner;
    this.latency = new FsyncLatency(env.clock());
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

  /**
   * From now on effects go to the empty file {@code next}; the old file is closed.
   *
   * @param previousBytes the length of the incremental AOF that it continues, or -1
   */
  void open(DiskFile next, long previousBytes) {
    close();
    file = next;
    startAt(0, new ChecksumChain(env.entropy().nextLong()));
    openedAt = new Place(appendedBytes, owner.streamOffset(), 0, null);
    link = previousBytes < 0 ? null : ChecksumChain.line(ChecksumChain.PREVIOUS + previousBytes);
  }

  /**
   * As {@link #open}, once {@link #writeAll} has succeeded. A job fsyncs the old file and then runs
   * {@code listing}, which makes {@code next} part of the AOF. Nothing in {@code next} is confirmed
   * before that, and a failure counts as that of an fsync.
   */
  void rotate(DiskFile next, FileJob listing, Runnable then) {
    DiskFile old = file;
    file = null;
    unlisted = true;
    FileJob job =
        () -> {
          syncAndClose(old);

          listing.run();
        };
    syncInJob(
        old,
        job,
        succeeded -> {
          unlisted = false;
          then.run();
        });
    open(next, fileBytes);
  }

  /** Appends to a file that has just been loaded. */
  void resume(String path, ChecksumChain.Tail tail) throws IOException {
    ChecksumChain resumed;
    try (DiskFile reader = env.disk().open(path)) {
      resumed = ChecksumChain.resume(reader, tail, env.entropy().nextLong());
    }
    close();
    file = env.disk().append(path);
    startAt(file.size(), resumed);
    // A process that was killed may have left part of the file in the page cache only.
    if (fileBytes > 0 && background) {
      // What was loaded counts as one byte that has yet to be fsynced.
      written = new Place(++appendedBytes, 0, fileBytes, null);
      synced = new Place(synced.appendedBytes, 0, 0, null);
      syncLater();
    } else if (fileBytes > 0) {
      syncFile();
    }
  }

  private void startAt(long bytes, ChecksumChain next) {
    chain = next;
    link = null;
    fileBytes = bytes;
    syncedBytes = bytes;
    written = new Place(written.appendedBytes, written.streamOffset, bytes, null);
    lastSyncMs = env.clock().monotonicMs();
  }

  /** Stops to write; what is written so far reaches the device. Waiting effects are forgotten. */
  void close() {
    buffer.clear();
    sealedBytes = 0;
    annotated = null;
    durable = NOWHERE;
    annotations.reset(null);
    database = NO_DATABASE;
    writeFailure = null;
    if (file != null) {
      DiskFile old = file;
      Place end = written;
      int failedBefore = failedSyncs;
      file = null;
      inLane(
          () -> {
            syncAndClose(old);
            return null;
          },
          () -> {
            if (failedSyncs == failedBefore) {
              syncedUpTo(end);
            }
          });
    }
  }

  /** In a job. The kernel reports a failure only once, so later fsyncs of the file repeat it. */
  private void syncInLane(DiskFile subject) throws IOException {
    if (subject == failedInLane) {
      throw new IOException("an earlier fsync failed");
    }
    try {
      subject.sync();
    } catch (IOException e) {
      failedInLane = subject;
      throw e;
    }
  }

  private void syncAndClose(DiskFile old) throws IOException {
    try (old) {
      try {
        syncInLane(old);
      } catch (IOException e) {
        markForRewrite(old);
        throw e;
      }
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

  /** Closes the file without confirming what it holds. */
  void discard() {
    if (file != null) {
      closeLater(file);
      file = null;
    }
    close();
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

  /** See {@link AppendOnlyFile#syncInBackground}. */
  void background(boolean wanted) {
    if (background && !wanted) {
      write(true);
    }
    background = wanted;
  }

  boolean isInBackground() {
    return background;
  }

  /** A group's node works in the background at its relaxed levels too, with fewer fsyncs. */
  private boolean syncsEachBatchLater() {
    return background && (syncsAlways() || !settings.vigilGroup.isSet());
  }

  /** Writes all effects and the exact position, without an fsync; false if that fails. */
  boolean writeAll() {
    return writeOut(true);
  }

  /**
   * Writes what has been appended, and forces it to the device if it is time to.
   *
   * @param force do not wait for a sync that runs, and leave nothing to a background fsync
   */
  void write(boolean force) {
    if (!writeOut(force)) {
      return;
    }
    if (force && background) {
      if (!isFlushed()) {
        syncNow();
      }
    } else if (syncedBytes != fileBytes) {
      syncIfDue();
    }
  }

  /** False if effects are left in the buffer, or there is no file. */
  private boolean writeOut(boolean force) {
    if (file == null) {
      return false;
    }
    boolean hasEffects = !buffer.isEmpty();
    if (hasEffects && !force && mustWait()) {
      return false;
    }
    // Losing an annotation alone loses no data, so it is not worth an fsync or a wait for one.
    boolean staysSynced = !hasEffects && syncedBytes == fileBytes;
    if (writeFailure == null && (hasEffects || force || running == null || syncsEverySecond())) {
      staysSynced &= !annotate(force);
      // With an fsync for each write, a second one would delay the next reply.
      if (!hasEffects && noteLastSync() && syncsEverySecond() && !syncsEachBatchLater()) {
        staysSynced = false;
      }
    }
    if (!buffer.isEmpty() && !writeBuffer()) {
      return false;
    }
    if (staysSynced) {
      syncedBytes = fileBytes;
    }
    return true;
  }

  /**
   * A start cuts off damage in writes that no later trailer reports as fsynced, so the last ones
   * before a pause get such a trailer too. True if this has added one.
   */
  private boolean noteLastSync() {
    if (durable.appendedBytes > notedBytes
        && env.clock().monotonicMs() - lastSyncMs >= NOTE_SYNC_AFTER_MS) {
      notedBytes = durable.appendedBytes;
      buffer.write(ChecksumChain.line(ChecksumChain.SYNCED));
      return true;
    }
    return false;
  }

  /** True if the annotation has a new view, which is as important as data. */
  private boolean annotate(boolean force) {
    Position current = position.get();
    if (current == null
        || (!force && annotations.hasSameData(current) && !recordsEveryOffset.getAsBoolean())) {
      return false;
    }
    boolean newView = annotations.changesView(current);
    byte[] line = annotations.next(current);
    if (line != null) {
      buffer.write(line);
      annotated = current;
    }
    return newView;
  }

  private boolean syncsAlways() {
    return settings.appendFsync.get().equals("always");
  }

  private boolean syncsEverySecond() {
    return settings.appendFsync.get().equals("everysec");
  }

  /**
   * A write beside an fsync of the same file may take as long as that fsync. Only writes whose
   * replies wait for the next fsync are postponed, since a crash would lose any others.
   */
  private boolean mustWait() {
    return running != null
        && background
        && !syncsEverySecond()
        && buffer.pendingBytes() < MAX_POSTPONED_BYTES;
  }

  private boolean writeBuffer() {
    if (flushSleepMicros > 0) {
      env.host().stall(flushSleepMicros);
    }
    long startNanos = env.clock().monotonicNanos();
    seal();
    long pending = buffer.pendingBytes();
    try {
      buffer.writeTo(file::write);
      buffer.consume(pending);
      sealedBytes = 0;
      fileBytes += pending;
    } catch (IOException e) {
      writeFailed(e, pending);
      return false;
    }
    noteLatency(env.clock().monotonicNanos() - startNanos);
    written = new Place(appendedBytes, owner.streamOffset(), fileBytes, annotated);
    if (writeFailure != null) {
      writeFailure = null;
      env.log().warning("AOF write error looks solved, Redis can write again.");
    }
    return true;
  }

  /** Ends the buffer with a checksum of what has been added to it. */
  private void seal() {
    if (sealedBytes == buffer.pendingBytes()) {
      return;
    }
    if (link != null) {
      buffer.write(link);
      link = null;
    }
    chain.update(buffer, sealedBytes);
    buffer.write(chain.seal(fileBytes + buffer.pendingBytes() - durable.fileBytes));
    sealedBytes = buffer.pendingBytes();
  }

  private void noteLatency(long nanos) {
    String circumstance =
        running != null
            ? "aof-write-pending-fsync"
            : owner.snapshotRuns() ? "aof-write-active-child" : "aof-write-alone";
    observed.spike(circumstance, nanos, env.clock());
    observed.spike("aof-write", nanos, env.clock());
  }

  private void writeFailed(IOException failure, long pending) {
    report("Error writing to the AOF file: " + failure.getMessage());
    takeBack(pending);
    if (syncsAlways() && owner.isPrimary()) {
      env.log()
          .warning(
              "Can't recover from AOF write error when the AOF fsync policy is 'always'."
                  + " Exiting...");
      env.host().exit(1);
      return;
    }
    writeFailure = failure.getMessage();
    if (pending > env.host().dataLimitBytes() / BUFFER_LIMIT_DIVISOR) {
      owner.abandon(writeFailure);
    }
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
      long arrived = Arithmetic.clamp(file.size() - fileBytes, 0, pending);
      buffer.consume(arrived);
      sealedBytes -= arrived;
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
    if (syncsEachBatchLater()) {
      syncLater();
    } else if (settings.noAppendfsyncOnRewrite.get() && owner.snapshotRuns()) {
      return;
    } else if (syncsAlways()) {
      syncNow();
    } else if (syncsEverySecond() && env.clock().monotonicMs() - lastSyncMs >= SYNC_EVERY_MS) {
      syncLater();
    }
  }

  private void syncNow() {
    long startNanos = env.clock().monotonicNanos();
    if (syncFile()) {
      observed.spike("aof-fsync-always", env.clock().monotonicNanos() - startNanos, env.clock());
    }
  }

  private boolean syncFile() {
    if (otherSyncs > 0) {
      env.offload().await(LANE);
      if (file == null) {
        return false;
      }
    }
    long startMs = env.clock().monotonicMs();
    try {
      file.sync();
    } catch (IOException e) {
      syncFailed(e);
      return false;
    }
    AofWatch.Check check = checkOfFiles();
    if (check != null) {
      check.look();
      if (!check.passes()) {
        return false;
      }
    }
    lastSyncMs = env.clock().monotonicMs();
    latency.record(lastSyncMs - startMs);
    syncedBytes = fileBytes;
    Sync done = new Sync(file, written);
    if (running == null) {
      confirm(done);
    } else {
      running = done; // The kernel reports a failure only once, and the job may have received it.
    }
    return true;
  }

  private AofWatch.Check checkOfFiles() {
    return isSynced(written.appendedBytes) ? null : owner.checkOfFiles();
  }

  /**
   * Runs an fsync in a job. If the files are then found lost, it counts in {@link #failedSyncs}.
   */
  private void submitSync(FileJob job, Consumer<Exception> then) {
    AofWatch.Check check = checkOfFiles();
    env.offload()
        .run(
            LANE,
            () -> {
              job.run();
              if (check != null) {
                check.look();
              }
            },
            failure -> {
              if (check != null && !check.passes()) {
                failedSyncs++;
              }
              then.accept(failure);
            });
  }

  private void confirm(Sync done) {
    if (done.file == file) {
      durable = done.end;
    }
    syncedUpTo(done.end);
  }

  private void syncFailed(Exception failure) {
    failedSyncs++;
    try {
      markForRewrite(file);
    } catch (IOException e) {
      env.log().warning("Cannot mark the AOF file for a rewrite: " + e.getMessage());
    }
    if (syncsAlways() && owner.isPrimary()) {
      env.log()
          .warning(
              "Can't persist AOF for fsync error when the AOF fsync policy is 'always': "
                  + failure.getMessage()
                  + ". Exiting...");
      env.host().exit(1);
      return;
    }
    env.log().warning("Fail to fsync the AOF file: " + failure.getMessage());
    owner.abandon(failure.getMessage());
  }

  /** After a restart the page cache would still show the pages that never reached the disk. */
  private static void markForRewrite(DiskFile failed) throws IOException {
    byte[] line = ChecksumChain.line(ChecksumChain.REWRITE);
    failed.write(line, 0, line.length);
  }

  /** Starts an fsync in a job, unless one is running. */
  private void syncLater() {
    if (running != null) {
      return;
    }
    DiskFile behind = file;
    long startNanos = env.clock().monotonicNanos();
    int failedBefore = failedSyncs;
    running = new Sync(file, written);
    syncedBytes = fileBytes;
    lastSyncMs = env.clock().monotonicMs();
    latency.backgroundStarted();
    submitSync(
        () -> syncInLane(behind),
        failure -> {
          long nanos = env.clock().monotonicNanos() - startNanos;
          if (syncsEachBatchLater()) {
            observed.spike("aof-fsync-always", nanos, env.clock());
          } else if (nanos / 1_000_000 >= SLOW_SYNC_MS) {
            delayedSyncs++;
            env.log().notice("Asynchronous AOF fsync is taking too long (disk is busy?).");
          }
          syncEnded(failure, failedSyncs != failedBefore);
        });
  }

  private void syncEnded(Exception failure, boolean anotherFailed) {
    Sync done = running;
    running = null;
    latency.backgroundEnded();
    settle(done, failure, anotherFailed);
  }

  private void settle(Sync done, Exception failure, boolean anotherFailed) {
    if (failure == null) {
      if (!anotherFailed) {
        confirm(done);
      }
    } else if (file != null) {
      syncFailed(failure); // The kernel reports it only once, so it counts for a closed file too.
    } else {
      failedSyncs++;
      env.log().warning("Fail to fsync the AOF file: " + failure.getMessage());
    }
  }

  /** A new base holds everything before the current file, also what an abandoned one lacked. */
  void baseInstalled() {
    syncedUpTo(openedAt);
  }

  private void syncedUpTo(Place end) {
    if (end.appendedBytes > synced.appendedBytes) {
      synced = end;
      moreSynced.run();
    }
  }

  /** Gives an empty file one section, since any file would pass for an empty one that has grown. */
  void fillIfEmpty() {
    if (file != null && fileBytes == 0 && buffer.isEmpty() && position.get() == null) {
      buffer.write(ChecksumChain.line(ChecksumChain.SYNCED));
    }
  }

  /** Everything to the device, now; false when that failed, which has been logged. */
  boolean finish() {
    if (file == null) {
      return true;
    }
    return writeOut(true) && syncFile();
  }

  /** As {@link #finish}, in a job. False if it cannot begin, and {@code then} does not follow. */
  boolean finishLater(Consumer<Boolean> then) {
    if (!writeAll()) {
      return false;
    }
    syncedBytes = fileBytes;
    DiskFile behind = file;
    syncInJob(behind, () -> syncInLane(behind), then);
    return true;
  }

  private void syncInJob(DiskFile subject, FileJob job, Consumer<Boolean> then) {
    Sync sync = new Sync(subject, written);
    int failedBefore = failedSyncs;
    otherSyncs++;
    submitSync(
        job,
        failure -> {
          otherSyncs--;
          settle(sync, failure, failedSyncs != failedBefore);
          then.accept(failedSyncs == failedBefore);
        });
  }

  // ---- what others ask

  /** Why changes cannot be made to last, or null. */
  String failure() {
    return writeFailure;
  }

  /** True if nothing waits to be written or fsynced. */
  boolean isFlushed() {
    return buffer.isEmpty() && syncedBytes == fileBytes && running == null && otherSyncs == 0;
  }

  boolean isWritten() {
    return buffer.isEmpty() && !unlisted;
  }

  /** The position in the last annotation that has been written, or null. */
  Position writtenPosition() {
    return unlisted ? null : written.annotated;
  }

  boolean hasDurableContent() {
    return durable.fileBytes > 0;
  }

  /** That of the file's trailers. */
  int tag() {
    return chain.tag();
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
    return running == null ? 0 : 1;
  }

  FsyncLatency latency() {
    return latency;
  }

  /** True if a background fsync has yet to cover some of the first {@code bytes} appended. */
  boolean owesSync(long bytes) {
    return syncsEachBatchLater() && !isSynced(bytes);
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
    return isSynced(appendedBytes) ? owner.streamOffset() : synced.streamOffset;
  }

  /** The position in the last annotation that has been fsynced, or null. */
  Position durablePosition() {
    return durable.annotated;
  }

  /** Waits so long before each write: a lever of tests. */
  void flushSleepMicros(long micros) {
    flushSleepMicros = micros;
  }
}
