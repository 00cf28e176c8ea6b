package io.vigil.core.persist.backup;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.Seal;
import io.vigil.core.persist.store.FileTarget;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.spec.CommandError;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/**
 * A backup of the data as they are at the moment it is sealed, made while clients go on.
 *
 * <pre>
 *   IDLE --START--> PENDING --no snapshot is open--> SNAPSHOTTING --it is whole--> INCREMENTING --SEAL--> SEALED
 *    ^                 `---------------------------------+--- ABORT, a failure ---------'                   |
 *    |                                                   v                                                  |
 *    `------------------------- CLEANUP -------------- FAILED                                               |
 *    `------------------------- CLEANUP, backup-sealed-ttl -------------------------------------------------'
 * </pre>
 *
 * <p>A snapshot is the costly part, and sealing is quick. So the nodes of a cluster can take their
 * snapshots one after the other and be sealed together.
 *
 * <p>What changes from the moment of the snapshot on is recorded beside it. The files are those of
 * an append-only file, but this node's own has no part in it: it may be on or off, be turned on or
 * off and be rewritten meanwhile, and a backup that fails leaves it alone.
 */
public final class Backup {
  private final Env env;
  private final Settings settings;
  private final Persistence persistence;
  private final Propagation propagation;
  private State state = State.IDLE;
  private String error = "";
  private long startSeconds;
  private long endSeconds;
  private BackupFiles files;
  private Seal.Digest baseDigest;

  /** What changes since the snapshot began; null while nothing is recorded. */
  private Increment increment;

  private enum State {
    IDLE,
    PENDING,
    SNAPSHOTTING,
    INCREMENTING,
    SEALED,
    FAILED;

    private boolean isUnderWay() {
      return this == PENDING || this == SNAPSHOTTING || this == INCREMENTING;
    }

    private String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Where it stands.
   *
   * @param state a word of BACKUP STATUS
   * @param error why it failed, or empty
   * @param startSeconds when it began, in seconds since the Unix epoch; 0 if it has not
   * @param endSeconds when it was sealed; 0 if it has not been
   */
  record Status(String state, String error, long startSeconds, long endSeconds) {}

  public Backup(Env env, Settings settings, Persistence persistence, Propagation propagation) {
    this.env = env;
    this.settings = settings;
    this.persistence = persistence;
    this.propagation = propagation;
    this.files = place();
  }

  private BackupFiles place() {
    String directory = env.host().workingDirectory() + "/" + settings.backupDirname.get();
    return new BackupFiles(env.disk(), directory, settings.appendFilename.get());
  }

  private long nowSeconds() {
    return env.clock().wallMs() / 1000;
  }

  // ---- what BACKUP asks for

  void start() {
    persistence.requireData();
    if (state.isUnderWay()) {
      throw new CommandError("ERR A backup is in progress already");
    }
    if (state == State.SEALED) {
      throw new CommandError("ERR A sealed backup exists; remove it with BACKUP CLEANUP");
    }
    files = place();
    try {
      if (!files.prepare()) {
        throw new CommandError(
            "ERR The backup directory is not empty: "
                + files.directory()
                + ". BACKUP CLEANUP removes a backup that is left in it");
      }
    } catch (IOException e) {
      throw new CommandError(
          "ERR Can't use the backup directory " + files.directory() + ": " + e.getMessage());
    }
    error = "";
    startSeconds = nowSeconds();
    endSeconds = 0;
    state = State.PENDING;
    beginIfPossible();
  }

  void seal() {
    if (state != State.INCREMENTING) {
      throw new CommandError("ERR There is no backup to seal: its state is " + state.word());
    }
    try {
      increment.finish();
      files.seal(baseDigest, increment.digest());
    } catch (IOException e) {
      fail("it can't be sealed: " + e.getMessage());
      throw new CommandError("ERR The backup failed: " + error);
    }
    stopRecording();
    state = State.SEALED;
    endSeconds = nowSeconds();
    env.log().notice("Backup sealed in " + files.directory());
  }

  void abort() {
    if (!state.isUnderWay()) {
      throw new CommandError("ERR There is no backup to abort: its state is " + state.word());
    }
    fail("aborted");
  }

  /** Also removes what was sealed before this process began. */
  void cleanUp() {
    if (state.isUnderWay()) {
      throw new CommandError("ERR A backup is in progress; cancel it with BACKUP ABORT");
    }
    try {
      files.delete();
    } catch (IOException e) {
      throw new CommandError("ERR Can't remove the backup: " + e.getMessage());
    }
    state = State.IDLE;
    error = "";
    startSeconds = 0;
    endSeconds = 0;
  }

  Status status() {
    return new Status(state.word(), error, startSeconds, endSeconds);
  }

  /** Absolute paths of the files that change no more. */
  List<String> finishedFiles() {
    return switch (state) {
      case INCREMENTING -> List.of(files.base());
      case SEALED -> List.of(files.base(), files.increment(), files.manifest());
      default -> List.of();
    };
  }

  // ---- by the clock, and by what happens

  /** Begins what waits, and ends what has failed or has been kept long enough. */
  public void tick() {
    if (increment != null && increment.failure() != null) {
      fail("changes can't be written: " + increment.failure().getMessage());
    }
    beginIfPossible();
    long keptSeconds = settings.backupSealedTtlSeconds.get();
    if (state == State.SEALED && keptSeconds > 0 && nowSeconds() - endSeconds >= keptSeconds) {
      env.log().notice("Removing the sealed backup, as backup-sealed-ttl says");
      cleanUp();
    }
  }

  /** The data are others now, by a full synchronisation: what was recorded leads nowhere. */
  public void dataReplaced() {
    if (state.isUnderWay()) {
      fail("the data were replaced by those of the primary");
    }
  }

  private void beginIfPossible() {
    if (state != State.PENDING || !persistence.mayStart() || propagation.isInUnit()) {
      return;
    }
    try {
      increment = new Increment(env, files.unfinished(files.increment()));
    } catch (IOException e) {
      fail("its file can't be created: " + e.getMessage());
      return;
    }
    state = State.SNAPSHOTTING;
    propagation.backup(increment);
    Increment begun = increment;
    baseDigest = new Seal.Digest();
    persistence.startBase(
        new DigestingTarget(
            new FileTarget(env.disk(), files.unfinished(files.base()), files.base()), baseDigest),
        (failure, cancelled) -> baseEnded(begun, failure, cancelled));
    env.log().notice("Backup started in " + files.directory());
  }

  private void baseEnded(Increment begun, IOException failure, boolean cancelled) {
    if (begun != increment) {
      // It was given up, perhaps too late to keep it from ending.
      removeFiles();
    } else if (cancelled) {
      // All data have been flushed: it begins anew with what there is now.
      stopRecording();
      state = State.PENDING;
    } else if (failure != null) {
      fail("the data can't be written: " + failure.getMessage());
    } else {
      state = State.INCREMENTING;
    }
  }

  private void fail(String reason) {
    boolean snapshotRuns = state == State.SNAPSHOTTING;
    state = State.FAILED;
    error = reason;
    env.log().warning("Backup failed: " + reason);
    if (increment != null) {
      stopRecording();
    }
    if (snapshotRuns) {
      persistence.cancel();
    }
    removeFiles();
  }

  private void stopRecording() {
    propagation.backup(null);
    increment.close();
    increment = null;
  }

  private void removeFiles() {
    try {
      files.delete();
    } catch (IOException e) {
      env.log().warning("Can't remove what is left of a backup: " + e.getMessage());
    }
  }
}
