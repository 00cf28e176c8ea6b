package io.vigil.core.shared;

import io.vigil.core.base.SnapshotMap;
import io.vigil.core.config.Durability;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.FileContent;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.GrowingFile;
import io.vigil.core.persist.store.StateFile;
import io.vigil.core.role.Replication;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Brings a node's files in line with {@code vigil-group-durability}. One of the AOF and the {@link
 * StateFile} is always complete: each is deleted only once the other is.
 */
final class DurabilityLevel {
  private static final long RETRY_MS = 5_000;

  /** Scripts can be loaded in bursts, and clients load them again if they are missing. */
  private static final long SCRIPT_DELAY_MS = 100;

  private final Env env;
  private final Settings settings;
  private final Replication node;
  private final AppendOnlyFile aof;
  private final Entries entries;
  private final Supplier<SnapshotMap<byte[]>> libraries;
  private final StateFile file;

  /** Of the latest save; null before the first, and while no file is needed. */
  private SavedState saved;

  /** The file after that save; null during it, and if it has failed. */
  private GrowingFile written;

  /** True while the next save can add to the file. */
  private boolean mayAdd;

  private String savedPath = "";
  private boolean outdated = true;

  /** True while files of the previous level may be left. */
  private boolean cleaning = true;

  private boolean leftDisk;
  private long savedMs = Long.MIN_VALUE / 2;
  private long retryMs = Long.MIN_VALUE;
  private boolean failed;
  private Exception saveFailure;
  private boolean saving;
  private boolean deleting;

  /** A change that acknowledgements wait for has come during a save. */
  private boolean savesAgain;

  DurabilityLevel(Env env, Replication node, Entries entries, SharedState.Data data) {
    this.env = env;
    this.settings = node.settings;
    this.node = node;
    this.aof = data.aof();
    this.entries = entries;
    this.libraries = data.libraries();
    this.file = new StateFile(env.disk(), settings);
  }

  /** The entries have changed, and the change has not been acknowledged yet. */
  void changed(boolean onlyScripts) {
    outdated = true;
    if (needsFile() && !(onlyScripts && nowMs() - savedMs < SCRIPT_DELAY_MS)) {
      save();
    }
  }

  /**
   * Throws if the last save has failed, or the disk has no room for {@code moreBytes}.
   *
   * @param onlyAdds false for a change that may replace or remove a library
   */
  void checkWritable(long moreBytes, boolean onlyAdds) throws IOException {
    if (saveFailure != null) {
      throw new IOException(saveFailure.getMessage(), saveFailure);
    }
    String trial = file.path() + ".trial";
    try {
      file.writeTrial(trial, moreBytes, !(onlyAdds && mayAdd));
    } finally {
      env.offloadOrWarn(StateFile.LANE, "Cannot delete " + trial, () -> env.disk().delete(trial));
    }
  }

  /** Runs between commands, once the data are loaded. */
  void tick() {
    if (!needsFile()) {
      saved = null;
      written = null;
    } else if (saved == null
        || libraries.get() != saved.libraries()
        || !file.path().equals(savedPath)) {
      outdated = true;
    }
    if (needsFile() && outdated) {
      save();
    }
    Durability wanted = settings.durability();
    if (nowMs() < retryMs || saving || deleting) {
      return;
    }
    if (wanted != kept() && (wanted != Durability.MEMORY || mayDropFiles())) {
      switchTo(wanted);
    }
    if (cleaning && (settings.isMemoryOnly() ? file.exists() : aof.isComplete())) {
      clean();
    }
  }

  private Durability kept() {
    if (settings.isMemoryOnly()) {
      return Durability.MEMORY;
    }
    return aof.syncsAlways() ? Durability.ALWAYS : Durability.EVERYSEC;
  }

  private boolean needsFile() {
    if (node.holdsDataBeforeGroup() && !file.exists()) {
      return false; // The next start would load it instead of the RDB file that has those data.
    }
    return settings.durability() == Durability.MEMORY
        || settings.isMemoryOnly()
        || (cleaning && !deleting && file.exists());
  }

  /** Until this node is in a working group, its files may be the only copy of the data. */
  private boolean mayDropFiles() {
    return !outdated && node.isInWorkingGroup() && !node.voterNeedsAof();
  }

  private void switchTo(Durability level) {
    settings.keepFilesFor(level);
    if (level == Durability.MEMORY) {
      aof.turnOff();
    } else if (!aof.isEnabled() && !aof.turnOn()) {
      settings.keepFilesFor(Durability.MEMORY);
      retryMs = nowMs() + RETRY_MS;
      return;
    }
    cleaning = true;
    leftDisk = level == Durability.MEMORY;
    env.log().notice("This node now runs at vigil-group-durability " + level.wireName() + ".");
  }

  private void clean() {
    deleting = true;
    if (!settings.isMemoryOnly()) {
      delete(List.of(file.path()));
      return;
    }
    node.backlogFile.close();
    List<String> others = new ArrayList<>(node.backlogFile.paths());
    if (leftDisk) {
      others.add(settings.dbFilename.get());
    }
    delete(others);
  }

  private void delete(List<String> paths) {
    env.offload()
        .run(
            StateFile.LANE,
            () -> {
              List<String> present = paths.stream().filter(env.disk()::exists).toList();
              for (String path : present) {
                env.disk().delete(path);
              }
              if (!present.isEmpty()) {
                env.disk().syncDirectory(".");
              }
            },
            failure -> {
              if (failure == null && settings.isMemoryOnly()) {
                aof.deleteFiles(this::cleaned);
              } else {
                cleaned(failure);
              }
            });
  }

  private void cleaned(Exception failure) {
    deleting = false;
    cleaning = failure != null;
    if (failure != null) {
      failed("Cannot delete the files of the previous durability level", failure);
    }
  }

  /** The node acknowledges nothing until the file has the change, or cannot be written. */
  private void save() {
    savesAgain = saving;
    if (saving) {
      node.sharedStateSaving();
      return;
    }
    if (!entries.isComplete() || node.isLoading() || nowMs() < retryMs) {
      return;
    }
    saving = true;
    outdated = false;
    SavedState next =
        new SavedState(node.lineage.establishedGroup(), entries.snapshot(), libraries.get());
    String path = file.path();
    GrowingFile present = mayAdd && saved != null && path.equals(savedPath) ? written : null;
    FileContent addition = present == null ? null : next.additionTo(saved);
    FileContent content = addition == null ? next.whole() : addition;
    saved = next;
    savedPath = path;
    written = null;
    node.sharedStateSaving();
    env.offload()
        .submit(
            StateFile.LANE,
            () ->
                addition == null
                    ? GrowingFile.write(env.disk(), path, content)
                    : present.add(env.disk(), content),
            this::saveEnded);
  }

  /** A file that has doubled is replaced, which drops the records that no longer count. */
  private void saveEnded(GrowingFile result, Exception failure) {
    written = failure == null ? result : null;
    mayAdd =
        written != null
            && written.bytes() >= GrowingFile.SMALL_BYTES
            && 2 * written.addedBytes() < written.bytes();
    saveFailure = failure;
    saving = false;
    if (failure == null) {
      failed = false;
      savedMs = nowMs();
    } else {
      outdated = true;
      failed("Users, scripts and settings will not survive a restart of all nodes", failure);
    }
    node.sharedStateSaved(failure == null);
    if (savesAgain) {
      save();
    }
  }

  private void failed(String consequence, Exception cause) {
    if (!failed) {
      env.log().warning(consequence + ": " + cause.getMessage() + ". Retrying.");
    }
    failed = true;
    retryMs = nowMs() + RETRY_MS;
  }

  private long nowMs() {
    return env.clock().monotonicMs();
  }
}
