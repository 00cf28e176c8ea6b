package io.vigil.core.persist.store;

import io.vigil.core.config.SavePoints.SavePoint;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.rdb.FieldTtlFormat;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.rdb.VersionCheck;
import io.vigil.core.spec.CommandError;
import io.vigil.core.type.DataTypes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Saving the data set: in the foreground, in the background, and to whoever wants a snapshot as a
 * stream. At most one snapshot is open at a time.
 *
 * <pre>
 *   SAVE            copies and writes in one go; nothing else runs meanwhile
 *   BGSAVE          a {@link SnapshotRun} to a temporary file, renamed over the old one when it is whole
 *   save points     looked at once a tick; the nodes of a group take turns ({@link SaveTurn})
 *   a replica       a {@link SnapshotRun} to a file or to a target of its own
 * </pre>
 *
 * <p>A save that fails leaves the old file as it was; {@link #refusesWrites} then tells the guard
 * of writes.
 */
public final class Persistence {
  private static final long RETRY_AFTER_SECONDS = 5;

  /** Where saves write and rename their files, one after the other. */
  public static final String LANE = "snapshot";

  /** DEBUG SET-SKIP-CHECKSUM-VALIDATION. */
  public boolean skipsChecksums;

  private final Env env;
  private final Settings settings;
  private final DataTypes types;
  private final SaveState state;
  private final Supplier<KeyspaceSnapshot> sources;
  private final Supplier<List<byte[]>> libraries;
  private final Function<Purpose, Map<String, String>> facts;
  private final Keyspace keyspace;
  private SnapshotRun run;
  private Purpose purpose;
  private boolean scheduled;
  private boolean held;
  private boolean moving;
  private long changesAtStart;

  /** The data that the running save writes have been flushed. */
  private boolean outdated;

  private long startedSeconds;
  private long runNumber;
  private Runnable idle = () -> {};
  private LongConsumer stepTimes = nanos -> {};
  private Runnable closed = () -> {};
  private Supplier<Runnable> beforeSave = () -> () -> {};
  private Supplier<SaveTurn> turn = () -> SaveTurn.NONE;

  /** When the save points were last looked at, by the wall clock. */
  private long lookedMs;

  /** What a snapshot is taken for. */
  public enum Purpose {
    DATA_FILE,

    /** What a replica is sent. */
    STREAM,

    /** The base of the append-only file. */
    BASE,

    /** Slots that another node of the cluster is to serve. */
    SLOTS,

    /** Fingerprints, for a comparison with other nodes. */
    VERIFY;

    /** True where it is a save in the eyes of who watches this node. */
    public boolean isSave() {
      return this == DATA_FILE || this == STREAM;
    }
  }

  /**
   * @param sources opens a snapshot of the data set as it is now
   * @param libraries the sources of the libraries of functions as they are now
   * @param facts what stands at the head of a file that is written now for a purpose
   */
  public Persistence(
      Env env,
      Settings settings,
      DataTypes types,
      SaveState state,
      Supplier<KeyspaceSnapshot> sources,
      Supplier<List<byte[]>> libraries,
      Function<Purpose, Map<String, String>> facts,
      Keyspace keyspace) {
    this.keyspace = keyspace;
    this.env = env;
    this.settings = settings;
    this.types = types;
    this.state = state;
    this.sources = sources;
    this.libraries = libraries;
    this.facts = facts;
    state.lastSaveSeconds = nowSeconds();
  }

  /** Runs {@code action} whenever a snapshot has ended and another one may begin. */
  public void onIdle(Runnable action) {
    idle = action;
  }

  /** Tells {@code receiver} for how many nanoseconds each step of a snapshot kept the core. */
  public void onStep(LongConsumer receiver) {
    stepTimes = receiver;
  }

  /** Runs {@code action} whenever a snapshot has been closed. */
  public void onClosed(Runnable action) {
    closed = action;
  }

  /** Each save gets a job from {@code jobs} as it begins, and runs it before its rename. */
  public void beforeSave(Supplier<Runnable> jobs) {
    beforeSave = jobs;
  }

  /** Has this node save in its own turn, ahead of the save points. */
  public void takeTurns(Supplier<SaveTurn> own) {
    turn = own;
  }

  /** Every new RDB file of this node is put in place through it. */
  public SaveRecord saveRecord() {
    return new SaveRecord(env.disk(), types, settings.dbFilename.get());
  }

  public SaveState state() {
    return state;
  }

  public Settings settings() {
    return settings;
  }

  public VersionCheck versionCheck() {
    return VersionCheck.of(settings.rdbVersionCheck.get());
  }

  /** A reader for a file or a full sync that this node loads. */
  public RdbReader reader(RdbVisitor visitor, boolean verifies) {
    return new RdbReader(types, visitor, settings.databases.getInt(), verifies && !skipsChecksums)
        .with(versionCheck());
  }

  /** The data types that files and payloads may hold. */
  public DataTypes types() {
    return types;
  }

  public FieldTtlFormat fieldTtls() {
    return settings.vigilRdbFormat.is("valkey") ? FieldTtlFormat.VALKEY : FieldTtlFormat.REDIS;
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  /** True while a snapshot is open. */
  public boolean isRunning() {
    return run != null;
  }

  /** True when a data file begun now would say deadlines of fields, which older servers refuse. */
  public boolean hasFieldDeadlines() {
    return keyspace.hasFieldDeadlines();
  }

  /** The oldest RDB version that holds the field TTLs there are now, so most servers load it. */
  public int fileVersion() {
    return hasFieldDeadlines() ? fieldTtls().version() : RdbFormat.WRITTEN_VERSION;
  }

  /** True while the open snapshot goes to the data file. */
  public boolean isRunningToFile() {
    return isRunning(Purpose.DATA_FILE);
  }

  /** True while the open snapshot is taken for {@code wanted}. */
  public boolean isRunning(Purpose wanted) {
    return run != null && purpose == wanted;
  }

  /** True while the open snapshot is a {@linkplain Purpose#isSave save}. */
  public boolean isSaving() {
    return run != null && purpose.isSave();
  }

  /** True for an AOF that is on although the user has not asked for it. */
  public static boolean hasDefaultAof(Settings settings) {
    return settings.appendOnly.get()
        && settings.appendOnly.isImplied()
        && !settings.vigilGroup.isSet();
  }

  /** A client's save must not fail for the rewrite of a default AOF, which starts again later. */
  public void interruptDefaultRewrite() {
    if (hasDefaultAof(settings) && isRunning(Purpose.BASE)) {
      cancel();
      env.offload().await(LANE);
    }
  }

  /** Lets a running save go on at full speed, because a client waits to start its own. */
  void endThrottling() {
    if (run != null) {
      run.throttleFor(0);
    }
  }

  /** Seconds since the open snapshot began; -1 when there is none. */
  public long runningSeconds() {
    return run == null ? -1 : nowSeconds() - startedSeconds;
  }

  /** Keys that the open snapshot has handed over. */
  public long runningKeys() {
    return run == null ? 0 : run.records();
  }

  private long nowSeconds() {
    return env.clock().wallMs() / 1000;
  }

  private SnapshotRun.Format format(Purpose wanted, int version) {
    boolean stored = wanted != Purpose.VERIFY;
    return new SnapshotRun.Format(
        types,
        stored && settings.rdbCompression.get(),
        stored && wanted != Purpose.SLOTS && settings.rdbChecksum.get(),
        stored
            ? SnapshotRun.Usage.under(keyspace.settings().evictionPolicy)
            : SnapshotRun.Usage.NOTHING,
        version,
        settings.rdbKeySaveDelayMicros.getInt());
  }

  /** Name of the file in which a background save is prepared; no two at a time share one. */
  private String temporaryName() {
    return "temp-" + env.host().processId() + "." + ++runNumber + ".rdb";
  }

  /** Name of the file in which {@link #save} prepares the data file. */
  public static String temporaryName(long processId) {
    return "temp-" + processId + ".rdb";
  }

  /**
   * SAVE: writes the data file before it returns.
   *
   * @return whether it succeeded; the reason is in the log
   */
  public boolean save() {
    if (held) {
      env.log().warning("Can't save now: a script is in the middle of its changes");
      return false;
    }
    if (moving) {
      env.offload().await(LANE);
    }
    state.saves++;
    String prepared = temporaryName(env.host().processId());
    FileTarget target = new FileTarget(prepared, saveRecord(), beforeSave.get());
    try {
      writeNow(target, Purpose.DATA_FILE);
    } catch (IOException e) {
      env.log()
          .warning(
              "Write error saving DB on disk("
                  + settings.dbFilename.get()
                  + "): "
                  + e.getMessage());
      return false;
    }
    env.log().notice("DB saved on disk");
    state.snapshotFiles++;
    state.changes = 0;
    state.lastSaveSeconds = nowSeconds();
    state.lastBackgroundSaveOk = true;
    state.consecutiveFailures = 0;
    return true;
  }

  /** Moves the RDB file in a job, before any later save can replace it. */
  public void moveAway(String path, String target, Consumer<Exception> then) {
    moving = true;
    env.offload()
        .run(
            LANE,
            () -> {
              env.disk().rename(path, target);
              env.disk().syncDirectory(FileTarget.directoryOf(target));
            },
            failure -> {
              moving = false;
              then.accept(failure);
            });
  }

  /** Writes all data to {@code target} before it returns; only while nothing runs. */
  public void writeNow(SnapshotTarget target, Purpose wanted) throws IOException {
    KeyspaceSnapshot source = sources.get();
    try {
      RdbWriter writer = format(wanted, fileVersion()).writer(target::write, source);
      writer.begin(facts.apply(wanted));
      for (byte[] library : source.libraries()) {
        writer.library(library);
      }
      ImageEncoder encoder =
          new ImageEncoder(
              writer,
              target,
              source.sizes(),
              format(wanted, fileVersion()),
              env.host().dataLimitBytes());
      ImageBuffer image = new ImageBuffer(SnapshotRun.STEP_BYTES);
      boolean more = true;
      while (more) {
        image.clear();
        long before = source.records();
        more = source.step(image, SnapshotRun.STEP_BYTES);
        encoder.encode(image);
        env.host()
            .stall(
                (source.records() - before) * Math.max(0, settings.rdbKeySaveDelayMicros.getInt()));
      }
      encoder.finish();
      target.finish();
    } catch (IOException e) {
      target.abandon();
      throw e;
    } finally {
      source.close();
    }
  }

  /** A data file that holds no key, and the functions only where they are wanted. */
  public byte[] fileWithoutKeys(boolean functions) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    RdbWriter writer =
        new RdbWriter(
            file::write,
            settings.rdbCompression.get(),
            settings.rdbChecksum.get(),
            RdbFormat.WRITTEN_VERSION);
    try {
      writer.begin(facts.apply(Purpose.STREAM));
      for (byte[] library : functions ? libraries.get() : List.<byte[]>of()) {
        writer.library(library);
      }
      writer.finish();
    } catch (IOException e) {
      throw new UncheckedIOException("memory refuses to be written", e);
    }
    return file.toByteArray();
  }

  /** Has a background save started as soon as no snapshot is open. */
  public void schedule() {
    scheduled = true;
  }

  /** Undoes {@link #schedule}; false if no save was scheduled. */
  public boolean unschedule() {
    boolean was = scheduled;
    scheduled = false;
    return was;
  }

  /**
   * Starts to save to the data file in the background; only while nothing {@linkplain #isRunning
   * runs}.
   *
   * @param then called when it has ended
   */
  public void startBackgroundSave(SnapshotRun.Done then) {
    changesAtStart = state.changes;
    state.lastTrySeconds = nowSeconds();
    FileTarget target = new FileTarget(temporaryName(), saveRecord(), beforeSave.get());
    state.saves++;
    start(
        Purpose.DATA_FILE,
        target,
        fileVersion(),
        (failure, cancelled) -> {
          fileEnded(failure, cancelled);
          then.ended(failure, cancelled);
        });
    env.log().notice("Background saving started by pid " + Log.NO_CHILD_PID);
  }

  private void fileEnded(IOException failure, boolean cancelled) {
    if (cancelled) {
      env.log().warning("Background saving terminated by signal 10");
    } else if (failure != null) {
      env.log().warning("Write error saving DB on disk: " + failure.getMessage());
      env.log().warning("Background saving error");
      state.lastBackgroundSaveOk = false;
      state.consecutiveFailures++;
    } else {
      env.log().notice("DB saved on disk");
      state.snapshotFiles++;
      env.log().notice("Background saving terminated with success");
      state.changes -= changesAtStart;
      state.lastSaveSeconds = nowSeconds();
      state.lastBackgroundSaveOk = true;
      state.consecutiveFailures = 0;
      scheduled |= outdated;
    }
    outdated = false;
  }

  /**
   * Starts a snapshot to a target of the caller's; only while nothing {@linkplain #isRunning runs}.
   *
   * @param version see {@link SnapshotRun.Format}
   */
  public void startStream(SnapshotTarget target, int version, SnapshotRun.Done then) {
    state.saves++;
    start(Purpose.STREAM, target, version, then);
  }

  /** Starts to hand {@code part} of the data to a target; only while nothing runs. */
  public void startSlots(KeyspaceSnapshot part, SnapshotTarget target, SnapshotRun.Done then) {
    start(Purpose.SLOTS, part, target, fileVersion(), then);
  }

  /** Starts to write the base of the append-only file; only while nothing runs. */
  public void startBase(SnapshotTarget target, SnapshotRun.Done then) {
    start(Purpose.BASE, target, fileVersion(), then);
  }

  /** Starts a snapshot that {@code target} reads and does not keep; only while nothing runs. */
  public void startVerify(SnapshotTarget target, SnapshotRun.Done then) {
    start(Purpose.VERIFY, target, fileVersion(), then);
  }

  private void start(Purpose wanted, SnapshotTarget target, int version, SnapshotRun.Done then) {
    start(wanted, sources.get(), target, version, then);
  }

  private void start(
      Purpose wanted,
      KeyspaceSnapshot source,
      SnapshotTarget target,
      int version,
      SnapshotRun.Done then) {
    purpose = wanted;
    startedSeconds = nowSeconds();
    run =
        new SnapshotRun(
            env,
            LANE,
            source,
            target,
            format(wanted, version),
            facts.apply(wanted),
            stepTimes,
            (failure, cancelled) -> {
              if (wanted.isSave()) {
                state.lastBackgroundSaveDurationSeconds = nowSeconds() - startedSeconds;
              }
              run = null;
              closed.run();
              then.ended(failure, cancelled);
              idle.run();
            });
  }

  /** While {@code value}, no snapshot may begin: the data are in the middle of a change. */
  public void hold(boolean value) {
    held = value;
    if (!held && run == null) {
      idle.run();
    }
  }

  /** Refuses a command whose empty file could be mistaken for a copy of the data. */
  public void requireData() {
    if (settings.vigilGroupWitness.isThisNode()) {
      throw new CommandError("ERR This node is a witness and has no data. Use a data node");
    }
  }

  /** True when a snapshot may begin now. */
  public boolean mayStart() {
    return run == null && !held;
  }

  /** Gives up the open snapshot, if any. */
  public void cancel() {
    if (run != null) {
      run.cancel();
    }
  }

  /** The node ends, and nothing is left of a snapshot that is not whole. */
  public void end() {
    if (run != null) {
      if (purpose.isSave()) {
        env.log().warning("There is a child saving an .rdb. Killing it!");
      }
      run.abandonNow();
    }
  }

  /**
   * All data have been removed by FLUSHALL: an open snapshot of them is given up, and where there
   * are save points the file is written, so that a restart does not bring them back.
   *
   * @return true if the file holds the empty data set
   */
  public boolean flushed() {
    discardFlushedSnapshot();
    return saveAfterFlush();
  }

  /** The first step of {@link #flushed}. */
  public void discardFlushedSnapshot() {
    cancel();
    changesAtStart = 0;
    boolean saves = !settings.savePoints.get().isEmpty();
    // One that is about to put its file in place cannot be cancelled, and would bring them back.
    outdated = saves && run != null && purpose == Purpose.DATA_FILE;
  }

  /** The second step of {@link #flushed}; true if it has saved. */
  public boolean saveAfterFlush() {
    boolean saves = !settings.savePoints.get().isEmpty();
    // A group's node restarts from its AOF, and a long script still holds saves back as it ends.
    if (settings.vigilGroup.isSet() || held) {
      scheduled |= saves;
      return false;
    }
    return saves && save();
  }

  /** Looks at scheduled saves and save points; called ten times a second or so. */
  public void tick() {
    if (!mayStart()) {
      return;
    }
    long now = nowSeconds();
    boolean mayTry = state.lastBackgroundSaveOk || now - state.lastTrySeconds > RETRY_AFTER_SECONDS;
    for (SavePoint point : settings.savePoints.get()) {
      if (state.changes >= point.changes()
          && now - state.lastSaveSeconds > point.seconds()
          && mayTry) {
        env.log().notice("%d changes in %d seconds. Saving...", point.changes(), point.seconds());
        startBackgroundSave((failure, cancelled) -> {});
        return;
      }
    }
    // While writes are refused no save point may ever be reached, even once the disk has room.
    if ((scheduled || refusesWrites()) && mayTry) {
      scheduled = false;
      startBackgroundSave((failure, cancelled) -> {});
    } else if (mayTry) {
      saveInTurn();
    }
  }

  private void saveInTurn() {
    long nowMs = env.clock().wallMs();
    var at = new SaveTurn.Snapshot(state.changes, state.lastSaveSeconds * 1000, lookedMs, nowMs);
    lookedMs = nowMs;
    SaveTurn own = turn.get();
    for (SavePoint point : settings.savePoints.get()) {
      if (own.savesEarly(point, at)) {
        env.log()
            .notice(
                "%d changes in %d seconds. Saving...",
                state.changes, nowMs / 1000 - state.lastSaveSeconds);
        startBackgroundSave((failure, cancelled) -> {});
        run.throttleFor(own.slowMs(point));
        return;
      }
    }
  }

  /** True while writes must be refused because what they write could not be saved: MISCONF. */
  public boolean refusesWrites() {
    return settings.stopWritesOnBgsaveError.get()
        && !settings.savePoints.get().isEmpty()
        && !state.lastBackgroundSaveOk;
  }
}
