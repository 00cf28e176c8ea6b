package io.vigil.core.shared;

import io.vigil.core.config.Durability;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.StateFile;
import io.vigil.core.role.Replication;
import java.io.IOException;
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
  private final Supplier<List<byte[]>> libraries;
  private final StateFile file;
  private List<byte[]> savedLibraries = List.of();
  private String savedPath = "";
  private boolean outdated = true;

  /** True while files of the previous level may be left. */
  private boolean cleaning = true;

  private boolean leftDisk;
  private long savedMs = Long.MIN_VALUE / 2;
  private long retryMs = Long.MIN_VALUE;
  private boolean failed;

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

  /** Runs between commands, once the data are loaded. */
  void tick() {
    outdated |=
        needsFile() && !(libraries.get().equals(savedLibraries) && file.path().equals(savedPath));
    if (needsFile() && outdated) {
      save();
    }
    Durability wanted = settings.durability();
    if (nowMs() < retryMs) {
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
    return settings.durability() == Durability.MEMORY
        || settings.isMemoryOnly()
        || (cleaning && file.exists());
  }

  /** Until this node is in a working group, its files may be the only copy of the data. */
  private boolean mayDropFiles() {
    return !outdated && node.isInWorkingGroup();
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
    try {
      if (settings.isMemoryOnly()) {
        if (leftDisk) {
          env.disk().delete(settings.dbFilename.get());
        }
        aof.deleteFiles();
        node.backlogFile.delete();
      } else if (file.exists()) {
        env.disk().delete(file.path());
        env.disk().syncDirectory(".");
      }
      cleaning = false;
    } catch (IOException e) {
      failed("Cannot delete the files of the previous durability level", e);
    }
  }

  private void save() {
    if (!entries.isComplete() || node.isLoading() || nowMs() < retryMs) {
      return;
    }
    try {
      savedLibraries = libraries.get();
      file.write(node.lineage.establishedGroup(), entries.records(), savedLibraries);
      node.sharedStateSaved();
      savedPath = file.path();
      outdated = false;
      failed = false;
      savedMs = nowMs();
    } catch (IOException e) {
      failed("Users, scripts and settings will not survive a restart of all nodes", e);
    }
  }

  private void failed(String consequence, IOException cause) {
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
