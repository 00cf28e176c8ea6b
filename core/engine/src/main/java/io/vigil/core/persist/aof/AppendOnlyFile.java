package io.vigil.core.persist.aof;

import io.vigil.core.base.Sequences;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.env.Offload.FileJob;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.observe.Observations;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.core.persist.store.FileTarget;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.SnapshotTarget;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The append-only file of a node: all data at one moment, and every change since, in the files that
 * a {@link Manifest} lists.
 *
 * <pre>
 *   OFF --CONFIG SET, full synchronisation--> WAITING --first base is whole--> ON
 *    ^                                          ^----- failed fsync -------------|
 *    '-------------------- CONFIG SET appendonly no -----------------------------'
 * </pre>
 *
 * <p>A rewrite replaces what has grown long by what the data are now. Nothing is read for it: a
 * snapshot becomes the next base, while effects go to a new increment from the same moment on.
 *
 * <pre>
 *   manifest before    base 1, increment 1
 *   it begins          base 1, increment 1, increment 2 (from here on)     [snapshot -> base 2]
 *   it has ended       base 2, increment 2;  base 1 and increment 1 are history, and deleted
 *   it has failed      as when it began: nothing is lost, the next one replaces them all
 * </pre>
 *
 * <p>Each line is one file that was renamed into place, so whenever the process dies, the set is
 * whole. While WAITING there is no base to which changes could belong: they go to a temporary
 * increment that gets its name together with the base.
 *
 * <p>{@link SegmentWriter} says when what is written lasts. {@link DirectoryChanges} says when
 * names change.
 */
public final class AppendOnlyFile {
  /** A witness records positions, of which only the last counts. */
  private static final long WITNESS_GROWTH_BYTES = 2 << 20;

  private static final long MAX_RETRY_MS = 30_000;

  /** A quarter of the longest argument, since a value can grow when it is serialized. */
  private static final long MAX_RESTORED_BYTES = 128L << 20;

  private final Env env;
  private final Settings settings;
  private final Persistence persistence;
  private final Propagation propagation;
  private final SegmentWriter writer;
  private final AofFiles files;
  private final RewriteLimit limit;
  private final DirectoryChanges changes;
  public final AofWatch watch;
  public final AofRecorder recorder;
  public final AofLock lock;
  private Manifest manifest = Manifest.EMPTY;
  private State state = State.OFF;
  private Runnable synced = () -> {};
  private Consumer<Runnable> beforeReplacement = Runnable::run;

  /** The rewrite that runs, or null. */
  private Rewrite rewrite;

  /** True while the open snapshot is that of a rewrite. */
  private boolean writesBase;

  private boolean scheduled;

  /** The last rewrite ran out of memory for a value's commands, and starts over as an RDB. */
  private boolean commandsDidNotFit;

  /** Why the files were abandoned; null unless they still wait for their rewrite. */
  private String abandonedFor;

  private long retryMs;
  private long retryDelayMs;

  /** Bytes of all files but the last increment. */
  private long closedBytes;

  /** Bytes of all files after the last rewrite, or of the base at the start. */
  private long bytesAfterRewrite;

  private long lastRewriteSeconds = -1;
  private boolean lastRewriteOk = true;
  private long rewrites;

  private enum State {
    OFF,
    WAITING,
    ON
  }

  /** A rewrite under way. */
  private record Rewrite(long startedSeconds, boolean dataFile) {}

  public AppendOnlyFile(
      Env env,
      Observations observed,
      Persistence persistence,
      Propagation propagation,
      ReplicationStream stream) {
    this.env = env;
    this.settings = observed.settings;
    this.persistence = persistence;
    this.propagation = propagation;
    this.writer = new SegmentWriter(env, observed, new WriterOwner(stream));
    this.changes = new DirectoryChanges(env, writer);
    this.watch = new AofWatch(env, observed, this, writer);
    this.recorder = new AofRecorder(env, persistence, this, writer);
    this.limit = new RewriteLimit(env.log());
    this.files =
        new AofFiles(env.disk(), settings.appendDirname.get(), settings.appendFilename.get());
    this.lock = new AofLock(env, files.fileName());
    persistence.beforeSave(recorder::syncForSave);
  }

  /** Runs {@code action} each time more is known to be on the device, or never will be. */
  public void onSynced(Runnable action) {
    synced = action;
    writer.onSynced(action);
  }

  /**
   * Has the replication position written after each batch of commands.
   *
   * @param current supplies null while the node takes no part in replication
   * @param everyOffset whether to write it also when the stream moved but no data changed
   */
  public void recordPositions(Supplier<Position> current, BooleanSupplier everyOffset) {
    writer.recordPositions(current, everyOffset);
  }

  /** The files keep their data until {@code gate} has run the action that installs other data. */
  public void beforeReplacement(Consumer<Runnable> gate) {
    beforeReplacement = gate;
  }

  // ---- start and end

  /** Says which files are there, where nothing is appended to them yet. */
  public void found(Manifest onDisk) {
    manifest = onDisk;
  }

  /**
   * Begins to append to what was loaded at the start.
   *
   * @param loaded {@link Manifest#EMPTY} where there was nothing
   * @param baseBytes length of the base
   * @param totalBytes length of all files
   * @param last the scan of the last file
   * @throws IOException when that is not possible: the node must not go on
   */
  public void start(Manifest loaded, long baseBytes, long totalBytes, AofScan.Verdict last)
      throws IOException {
    if (last.needsRewrite()) {
      manifest = loaded;
      abandon("an earlier fsync failed");
      return;
    }
    disk().createDirectory(files.directory());
    Manifest next = loaded;
    long bytes = totalBytes;
    if (next.toLoad().isEmpty()) {
      if (next.history().isEmpty()) {
        recorder.beginning().run();
      }
      boolean dataFile = settings.aofUseRdbPreamble.get();
      next = next.withNextBase(files.fileName(), dataFile);
      String name = next.base().name();
      persistence.writeNow(baseTarget(name, dataFile), Persistence.Purpose.BASE);
      log().notice("Creating AOF base file " + name + " on server start");
      bytes = files.size(next.base());
    }
    boolean opens = !next.increments().isEmpty();
    if (!opens) {
      next = next.withNextIncrement(files.fileName());
    }
    String name = Sequences.last(next.increments()).name();
    if (!opens) {
      // A new one may have the name of a file that no manifest lists.
      writer.open(files.createIncrement(files.path(name)), -1);
    }
    if (!next.equals(loaded)) {
      files.writeManifest(next);
    }
    manifest = next;
    state = State.ON;
    propagation.appendOnlyFile(writer);
    if (opens) {
      writer.resume(files.path(name), last.tail());
    }
    log().notice((opens ? "Opening" : "Creating") + " AOF incr file " + name + " on server start");
    closedBytes = bytes - (opens ? writer.fileBytes() : 0);
    bytesAfterRewrite = loaded.base() == null ? closedBytes : baseBytes;
    deleteHistory();
    watch.reset();
    recorder.reset();
  }

  /**
   * The node ends: everything goes to the device.
   *
   * @param force end even where the data are in no file yet
   * @return false when the node must not end
   */
  public boolean finish(boolean force) {
    changes.await();
    watch.checkNow();
    if (state == State.OFF) {
      return true;
    }
    if (rewrite != null) {
      if (state == State.WAITING && !Persistence.hasDefaultAof(settings)) {
        log().warning("Writing initial AOF" + (force ? ". Exit anyway." : ", can't exit."));
        if (!force) {
          return false;
        }
      }
      log().warning("There is a child rewriting the AOF. Killing it!");
      cancelRewrite();
    }
    log().notice("Calling fsync() on the AOF file.");
    recorder.finish();
    return true;
  }

  // ---- on and off

  /**
   * CONFIG SET appendonly yes: the data are written first; the file counts from then on.
   *
   * @return false when that cannot even begin; the reason is in the log
   */
  public boolean turnOn() {
    state = State.WAITING;
    if (rewrite != null) {
      log()
          .warning(
              "AOF was enabled but there is already an AOF rewriting in background. Stopping"
                  + " background AOF and starting a rewrite now.");
      cancelRewrite();
      scheduled = true;
    } else if (propagation.isInUnit()) {
      log()
          .notice(
              "AOF was enabled during a transaction. An AOF background was scheduled to start when"
                  + " possible.");
      scheduled = true;
    } else if (!isIdle()) {
      log()
          .notice(
              "AOF was enabled but there is already another background operation. An AOF background"
                  + " was scheduled to start when possible.");
      scheduled = true;
    } else if (!startRewrite()) {
      state = State.OFF;
      log()
          .warning(
              "Redis needs to enable the AOF but can't trigger a background AOF rewrite operation."
                  + " Check the above logs for more info about the error.");
      return false;
    }
    return true;
  }

  /** CONFIG SET appendonly no: what is written stays as it is. */
  public void turnOff() {
    if (state == State.OFF) {
      return;
    }
    if (rewrite != null) {
      log().notice("Killing running AOF rewrite child: " + Log.NO_CHILD_PID);
      cancelRewrite();
    }
    stopRecording();
    state = State.OFF;
    abandonedFor = null;
    scheduled = false;
    closedBytes = 0;
    synced.run();
  }

  /** Deletes the files of an AOF that is off; {@code then} receives the failure, or null. */
  public void deleteFiles(Consumer<Exception> then) {
    recorder.awaitJobsUnlessInBackground();
    changes.run(
        recorder.deletion(),
        failure -> {
          manifest = disk().exists(files.manifestPath()) ? manifest : Manifest.EMPTY;
          recorder.reset();
          then.accept(failure);
        });
  }

  /** Shortens a file of an AOF that is off; {@code then} receives the failure, or null. */
  public void truncate(String path, long size, Consumer<Exception> then) {
    recorder.awaitJobsUnlessInBackground();
    changes.run(() -> files.cutOff(path, size), then);
  }

  /** The data are others now, by a full synchronisation: the file begins anew with them. */
  public void dataReplaced() {
    if (state != State.OFF) {
      String failure = failure();
      turnOff();
      recorder.dataReplaced();
      abandonedFor = failure;
      state = State.WAITING;
      scheduled = true;
    }
  }

  /**
   * Spares the rewrite that {@link #dataReplaced} has scheduled, if that is possible now.
   *
   * @param path an fsynced RDB file of exactly the present data and position, which is moved
   */
  public void adoptBase(String path) {
    // A cancelled rewrite that has yet to end would delete a base of that name.
    if (state != State.WAITING || !mayRewrite() || !settings.aofUseRdbPreamble.get()) {
      return;
    }
    manifest = watch.withFreeBaseName(manifest, true);
    String name = manifest.withNextBase(files.fileName(), true).base().name();
    try {
      prepareDirectory();
      openIncrement();
    } catch (IOException e) {
      log().warning("Cannot use the received RDB file as the AOF's base: " + e.getMessage());
      return;
    }
    Rewrite begun = new Rewrite(nowSeconds(), true);
    rewrite = begun;
    scheduled = false;
    log().notice("The received RDB file becomes the AOF base file " + name);
    Runnable moved = changes.begin(() -> {});
    persistence.moveAway(
        path,
        files.path(name),
        failure -> {
          moved.run();
          baseEnded(begun, name, failure, false);
        });
  }

  /** Leaves the files as they are, and confirms nothing until a rewrite has replaced them. */
  void abandon(String reason) {
    if (abandonedFor == null) {
      log().warning("The AOF cannot be continued (" + reason + ") and will be rewritten.");
      retryDelayMs = 0;
      retryMs = env.clock().monotonicMs() + watch.rewriteDelayMs();
    }
    abandonedFor = reason;
    if (rewrite != null) {
      cancelRewrite();
    }
    propagation.appendOnlyFile(null);
    writer.discard();
    state = State.WAITING;
    scheduled = true;
  }

  /** A group's node has confirmed only what was fsynced, so it need not wait for the rest. */
  private void writePending() {
    if (settings.vigilGroup.isSet() && writer.isInBackground()) {
      writer.writeAll();
    } else {
      writer.write(true);
    }
  }

  private void stopRecording() {
    writePending();
    propagation.appendOnlyFile(null);
    writer.close();
  }

  // ---- by the clock, and before output

  /** Before anybody hears of a change it is in the file. */
  public void beforeOutput() {
    writer.write(false);
  }

  /**
   * Moves all fsyncs, renames and deletions off the event loop. The caller must then hold back what
   * depends on them. Switching back fsyncs all that is outstanding.
   */
  public void syncInBackground(boolean wanted) {
    writer.background(wanted);
  }

  /** Looks at what is scheduled, and at the length of the file; called ten times a second or so. */
  public void tick() {
    watch.tick();
    recorder.update();
    // The iteration ends with beforeOutput, and must not block for a second fsync.
    if (!syncsAlways()) {
      writer.write(false);
    }
    if (!isIdle()) {
      return;
    }
    if (scheduled) {
      boolean urgent = abandonedFor != null || (state == State.WAITING && limit.isReached());
      if (urgent ? takeRetry() : !limit.holdsBack(nowSeconds())) {
        startRewrite();
      }
    } else if (isComplete() && hasGrown() && !limit.holdsBack(nowSeconds())) {
      log().notice("Starting automatic rewriting of AOF on " + growthPercent() + "% growth");
      startRewrite();
    }
  }

  /** The node has no usable AOF, so it retries far sooner than {@link RewriteLimit} would. */
  private boolean takeRetry() {
    long now = env.clock().monotonicMs();
    if (now < retryMs) {
      return false;
    }
    retryDelayMs = Math.min(MAX_RETRY_MS, retryDelayMs + 1_000);
    retryMs = now + retryDelayMs;
    return true;
  }

  private boolean hasGrown() {
    if (settings.vigilGroupWitness.isThisNode()) {
      return currentBytes() > WITNESS_GROWTH_BYTES + 2 * bytesAfterRewrite;
    }
    long percent = settings.autoAofRewritePercentage.get();
    return percent > 0
        && replayBytes() > settings.autoAofRewriteMinBytes.get()
        && growthPercent() >= percent;
  }

  private long growthPercent() {
    long before = Math.max(1, bytesAfterRewrite);
    return replayBytes() * 100 / before - 100;
  }

  /** A replay repeats the indexing that a base saves, so 50 ns of it count as a byte. */
  private long replayBytes() {
    return currentBytes() + persistence.state().indexingNanos / 50;
  }

  private long nowSeconds() {
    return env.clock().wallMs() / 1000;
  }

  // ---- rewriting

  /** True while a rewrite runs, or its files are being renamed or deleted. */
  public boolean isRewriting() {
    return rewrite != null || changes.arePending();
  }

  /** Has a rewrite started as soon as no snapshot is open, however many have failed. */
  public void schedule() {
    scheduled = true;
    limit.succeeded();
  }

  /** True when a rewrite may begin at once. */
  public boolean mayRewrite() {
    return isIdle() && !propagation.isInUnit();
  }

  private boolean isIdle() {
    return persistence.mayStart() && !changes.arePending();
  }

  /**
   * Starts to write the next base; only when it {@linkplain #mayRewrite may}.
   *
   * @return false when that cannot begin; the reason is in the log
   */
  public boolean startRewrite() {
    watch.checkNow();
    try {
      prepareDirectory();
      if (state != State.OFF) {
        openIncrement();
      }
    } catch (IOException e) {
      log().warning("Can't rewrite the append only file: " + e.getMessage());
      failed();
      return false;
    }
    rewrites++;
    scheduled = false;
    Rewrite begun = new Rewrite(nowSeconds(), rewritesAsRdb());
    rewrite = begun;
    manifest = watch.withFreeBaseName(manifest, begun.dataFile);
    String name = manifest.withNextBase(files.fileName(), begun.dataFile).base().name();
    writesBase = true;
    persistence.startBase(
        baseTarget(name, begun.dataFile),
        (failure, cancelled) -> {
          writesBase = false;
          baseEnded(begun, name, failure, cancelled);
        });
    log().notice("Background append only file rewriting started by pid " + Log.NO_CHILD_PID);
    return true;
  }

  private void prepareDirectory() throws IOException {
    lock.requireNotDenied();
    disk().createUnsyncedDirectory(files.directory());
    if (manifest.toLoad().isEmpty()) {
      env.offloadOrWarn(Persistence.LANE, "Cannot begin the AOF's record", recorder.beginning());
    }
  }

  /** Commands take two copies of an element to write and to load, and only one is sure to fit. */
  private boolean rewritesAsRdb() {
    boolean configured = settings.aofUseRdbPreamble.get();
    if (!configured
        && (commandsDidNotFit
            || persistence.keyspace().memory().hasLongElements()
            || mayHoldLongRestore())) {
      log()
          .notice(
              "The AOF base is written as an RDB: a value may be too long for this heap as a"
                  + " command");
      return true;
    }
    return configured;
  }

  /** A module value becomes one RESTORE, and only the size of all data bounds its length. */
  private boolean mayHoldLongRestore() {
    MemoryAccount memory = persistence.keyspace().memory();
    if (memory.usedBytes() <= Math.min(memory.limitBytes() / 8, MAX_RESTORED_BYTES)) {
      return false;
    }
    BitSet present = persistence.keyspace().typesInUse();
    return persistence.types().moduleTypes().stream()
        .anyMatch(type -> present.get(type.valueType().code()));
  }

  /** Effects go to a new increment from now on. */
  private void openIncrement() throws IOException {
    persistence.state().indexingNanos = 0;
    if (state == State.WAITING) {
      writer.open(files.createIncrement(temporaryIncrement()), -1);
      propagation.appendOnlyFile(writer);
      log().notice("Creating AOF incr file " + temporaryName() + " on background rewrite");
      return;
    }
    // Only the last increment may have a torn end, whatever a loss of power leaves.
    if (!(writer.isInBackground() ? writer.writeAll() : writer.finish())) {
      throw new IOException("the last incremental AOF cannot be finished");
    }
    Manifest next = manifest.withNextIncrement(files.fileName());
    String name = Sequences.last(next.increments()).name();
    long lastBytes = writer.fileBytes();
    // The manifest may get into place although that cannot be synced, so the empty file stays.
    disk().create(files.path(name)).close();
    files.prepareManifest(next);
    if (writer.isInBackground()) {
      writer.rotate(
          files.createIncrement(temporaryIncrement()), () -> list(name), changes.begin(() -> {}));
    } else {
      DiskFile file = disk().append(files.path(name));
      try {
        files.commitManifest();
      } catch (IOException e) {
        file.close();
        throw e;
      }
      writer.open(file, lastBytes);
    }
    manifest = next;
    closedBytes += lastBytes;
    log().notice("Creating AOF incr file " + name + " on background rewrite");
  }

  /**
   * In a job. The increment is listed while it is empty, and then replaced by the temporary one
   * that has taken the effects meanwhile: a start would take unlisted data for a damaged manifest.
   */
  private void list(String increment) throws IOException {
    files.commitManifest();
    disk().rename(temporaryIncrement(), files.path(increment));
    disk().syncDirectory(files.directory());
  }

  private String temporaryName() {
    return "temp-" + files.fileName() + ".incr";
  }

  private String temporaryIncrement() {
    return files.path(temporaryName());
  }

  private SnapshotTarget baseTarget(String name, boolean dataFile) {
    String prepared = "temp-rewriteaof-bg-" + env.host().processId() + ".aof";
    FileTarget target = new FileTarget(disk(), prepared, files.path(name));
    if (dataFile) {
      return target;
    }
    boolean stamped = settings.aofTimestampEnabled.get();
    CommandsTarget commands =
        new CommandsTarget(
            persistence.types(),
            target,
            stamped ? SegmentWriter.timestamp(nowSeconds()) : new byte[0],
            new ChecksumChain(env.entropy().nextLong()));
    MemoryAccount memory = persistence.keyspace().memory();
    long freeBytes = Math.max(0, memory.limitBytes() - memory.committedBytes());
    commands.limit(Long.MAX_VALUE, memory.readBufferBytes() + freeBytes / 2);
    return commands;
  }

  private void cancelRewrite() {
    rewrite = null;
    if (writesBase) {
      persistence.cancel();
    }
    dropTemporaryIncrement();
  }

  /** Changes since a first base that never came to be belong to nothing. */
  private void dropTemporaryIncrement() {
    if (state == State.WAITING && writer.isOpen()) {
      log().notice("Removing the temp incr aof file " + temporaryName() + " in the background");
      changes.delete(temporaryIncrement());
      propagation.appendOnlyFile(null);
      writer.close();
    }
  }

  private void baseEnded(Rewrite ended, String base, Exception failure, boolean cancelled) {
    Runnable next = () -> changes.afterEarlier(() -> rewriteEnded(ended, base, failure, cancelled));
    if (state == State.WAITING) {
      beforeReplacement.accept(changes.begin(next));
    } else {
      next.run();
    }
  }

  private void rewriteEnded(Rewrite ended, String base, Exception failure, boolean cancelled) {
    if (ended != rewrite) {
      // It was given up, perhaps too late to keep it from ending.
      changes.delete(files.path(base));
      return;
    }
    lastRewriteSeconds = nowSeconds() - ended.startedSeconds;
    commandsDidNotFit = failure instanceof ValueTooLarge;
    if (cancelled) {
      log().warning("Background AOF rewrite terminated by signal 10");
      scheduled = true;
    } else if (commandsDidNotFit) {
      scheduled = true;
    } else if (failure != null) {
      log().warning("Error writing append only file on disk: " + failure.getMessage());
      log().warning("Background AOF rewrite terminated with error");
      failed();
    } else {
      log().notice("Background AOF rewrite terminated with success");
      replace(ended);
      return;
    }
    endRewrite();
  }

  private void endRewrite() {
    rewrite = null;
    if (state == State.WAITING) {
      dropTemporaryIncrement();
      scheduled = true;
    }
  }

  private void failed() {
    lastRewriteOk = false;
    limit.failed();
  }

  /** The new base takes the place of what was written before it. */
  private void replace(Rewrite ended) {
    State from = state;
    Manifest based = manifest.withNextBase(files.fileName(), ended.dataFile);
    Manifest next =
        (from == State.WAITING ? based.withNextIncrement(files.fileName()) : based)
            .withIncrementsReplaced(from == State.OFF ? 0 : 1);
    FileJob setAside = watch.settingAside(next.base());
    FileJob begin = manifest.toLoad().isEmpty() ? recorder.beginning() : () -> {};
    FileJob install =
        () -> {
          setAside.run();
          begin.run();
          if (from != State.ON) {
            disk().syncDirectory("."); // The AOF's directory may be new.
          }
          if (from == State.WAITING) {
            disk()
                .rename(temporaryIncrement(), files.path(Sequences.last(next.increments()).name()));
          }
          files.writeManifest(next);
        };
    changes.run(
        install,
        failure -> {
          if (failure == null) {
            manifest = next;
          } else {
            adoptIfInPlace(next);
          }
          if (ended == rewrite) {
            FileJob measure = () -> closedBytes = files.size(next.base());
            replaced(failure == null ? measure.attempt() : failure);
            endRewrite();
          }
        });
  }

  private void replaced(Exception failure) {
    if (failure != null) {
      log().warning("Error trying to put the rewritten AOF in place: " + failure.getMessage());
      failed();
      return;
    }
    bytesAfterRewrite = currentBytes();
    if (state == State.WAITING) {
      state = State.ON;
      abandonedFor = null;
      watch.reset();
      writer.baseInstalled();
      synced.run();
    } else if (state == State.OFF) {
      watch.reset();
    }
    lastRewriteOk = true;
    limit.succeeded();
    log().notice("Background AOF rewrite finished successfully");
    recorder.rewritten();
    deleteHistory();
  }

  /** If only the directory's fsync failed, the next rewrite must not reuse the listed names. */
  private void adoptIfInPlace(Manifest next) {
    try {
      manifest = files.readManifest().equals(next) ? next : manifest;
    } catch (IOException | ManifestException e) {
      log().warning("Error reading the AOF manifest: " + e.getMessage());
    }
  }

  /** Deletes what rewrites have replaced, unless {@code aof-disable-auto-gc} keeps it. */
  public void deleteHistory() {
    List<Segment> history = manifest.history();
    if (history.isEmpty() || settings.aofDisableAutoGc.get() || changes.arePending()) {
      return;
    }
    for (Segment segment : history) {
      log().notice("Removing the history file " + segment.name() + " in the background");
      changes.delete(files.path(segment.name()));
    }
    Manifest next = manifest.withoutHistory();
    changes.run(
        () -> files.writeManifest(next),
        failure -> {
          if (failure == null) {
            manifest = next;
          } else {
            // The next rewrite writes it again.
            log().warning("Error writing the AOF manifest: " + failure.getMessage());
          }
        });
  }

  private Disk disk() {
    return env.disk();
  }

  private Log log() {
    return env.log();
  }

  // ---- loading again

  /** Writes what waits, so that the files can be loaded; returns what lists them. */
  public Manifest flush() {
    changes.await();
    writePending();
    return manifest;
  }

  /** The files were loaded again, which may have truncated the last one. */
  public void loadedAgain(AofScan.Verdict last) throws IOException {
    if (state == State.ON) {
      writer.resume(files.path(Sequences.last(manifest.increments()).name()), last.tail());
      watch.reset();
      recorder.reset();
    }
  }

  /** What the directory must hold; null while the AOF is incomplete or its names are changing. */
  Manifest settledManifest() {
    return state == State.ON && !changes.arePending() ? manifest : null;
  }

  public Manifest manifest() {
    return manifest;
  }

  /** Where the files lie. */
  public AofFiles files() {
    return files;
  }

  // ---- what others ask

  /** True unless it is off: INFO's {@code aof_enabled}. */
  public boolean isEnabled() {
    return state != State.OFF;
  }

  /** Why changes cannot be made to last, or null. */
  public String failure() {
    return state == State.OFF ? null : abandonedFor != null ? abandonedFor : writer.failure();
  }

  /** True while a rewrite waits for another snapshot to end. */
  public boolean isScheduled() {
    return scheduled;
  }

  /** Seconds that the last rewrite took, -1 before the first. */
  public long lastRewriteSeconds() {
    return lastRewriteSeconds;
  }

  /** Seconds since the rewrite that runs began, or -1. */
  public long currentRewriteSeconds() {
    return rewrite == null ? -1 : nowSeconds() - rewrite.startedSeconds;
  }

  public boolean lastRewriteOk() {
    return lastRewriteOk;
  }

  /** Rewrites begun since the start. */
  public long rewrites() {
    return rewrites;
  }

  /** Rewrites that have failed since the last one that did not. */
  public int failedRewrites() {
    return limit.failures();
  }

  /** Bytes of all files that would be loaded. */
  public long currentBytes() {
    return closedBytes + writer.fileBytes();
  }

  /** {@link #currentBytes} after the last rewrite or the start. */
  public long bytesAfterRewrite() {
    return bytesAfterRewrite;
  }

  /** Bytes of effects that wait to be written. */
  public long bufferBytes() {
    return writer.bufferBytes();
  }

  /** Syncs asked for that have not ended. */
  public int pendingSyncs() {
    return writer.pendingSyncs();
  }

  /** Writes that did not wait any longer for a sync. */
  public long delayedSyncs() {
    return writer.delayedSyncs();
  }

  /** A mark of all changes so far: for {@link #isSynced}. */
  public long mark() {
    return writer.appendedBytes();
  }

  /** True when all changes before {@code mark} are on the device. */
  public boolean isSynced(long mark) {
    return state == State.ON && writer.isSynced(mark);
  }

  /** True if a background fsync has yet to cover changes before {@code mark}. */
  public boolean owesSync(long mark) {
    return writer.owesSync(mark);
  }

  /** True if the configuration has every write fsynced, even during a snapshot. */
  public boolean syncsAlways() {
    return settings.appendOnly.get()
        && settings.appendFsync.get().equals("always")
        && !settings.noAppendfsyncOnRewrite.get();
  }

  /** True while the first base is being written, or is due and has not failed yet. */
  public boolean awaitsFirstBase() {
    return state == State.WAITING
        && (rewrite != null || ((abandonedFor == null || watch.isLost()) && lastRewriteOk));
  }

  /** True if the files have a base and take effects. */
  public boolean isComplete() {
    return state == State.ON;
  }

  public FsyncLatency fsyncLatency() {
    return writer.latency();
  }

  /** Writes what waits; true if all data and their view are then on the device. */
  public boolean isDurable() {
    writer.write(false);
    return state == State.ON && writer.isFlushed();
  }

  /** Writes what waits; true if all data and their view then outlast this process. */
  public boolean isWritten() {
    writer.write(false);
    return state == State.ON && writer.isWritten();
  }

  /** The replication position that a restart would find after a crash; null if unknown. */
  public Position writtenPosition() {
    return state == State.ON ? writer.writtenPosition() : null;
  }

  /** Forces all data and their exact position to the device; false if that is not possible now. */
  public boolean force() {
    return state == State.ON && writer.finish();
  }

  /** As {@link #force}, in a job. False if it cannot begin, and {@code then} does not follow. */
  public boolean forceLater(Consumer<Boolean> then) {
    return state == State.ON && writer.finishLater(then);
  }

  /** Offset of the replication stream up to which all is on the device; -1 while not on. */
  public long syncedOffset() {
    return isComplete() ? writer.syncedOffset() : -1;
  }

  /** The replication position that a restart would find after a power cut; null if unknown. */
  public Position durablePosition() {
    return state == State.ON ? writer.durablePosition() : null;
  }

  /** Waits so long before each write: a lever of tests. */
  public void flushSleepMicros(long micros) {
    writer.flushSleepMicros(micros);
  }

  private final class WriterOwner implements SegmentWriter.Owner {
    private final ReplicationStream stream;

    WriterOwner(ReplicationStream stream) {
      this.stream = stream;
    }

    @Override
    public boolean snapshotRuns() {
      return persistence.isRunning();
    }

    @Override
    public long streamOffset() {
      return stream.offset();
    }

    @Override
    public boolean isPrimary() {
      return propagation.isPrimary();
    }

    @Override
    public AofWatch.Check checkOfFiles() {
      return watch.forFsync();
    }

    @Override
    public void abandon(String reason) {
      AppendOnlyFile.this.abandon(reason);
    }
  }
}
