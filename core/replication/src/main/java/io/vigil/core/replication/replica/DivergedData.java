package io.vigil.core.replication.replica;

import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.persist.store.FileTarget;
import io.vigil.core.replication.backlog.LostTail;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Saves the whole data set to {@code vigil-tail-<time>.rdb} before a full sync replaces writes that
 * the primary lacks and that {@link LostTail} cannot find in the backlog.
 */
final class DivergedData {
  private static final String SUFFIX = ".rdb";
  private static final int RETRY_MS = 50;
  private static final int FAILED_RETRY_MS = 10_000;

  /** Each file is as large as the data set. */
  private static final int MAX_FILES = 2;

  private final ReplicaSide side;
  private final List<Runnable> waiting = new ArrayList<>();
  private boolean saving;
  private boolean saved;
  private boolean failed;
  private String subject = "";

  DivergedData(ReplicaSide side) {
    this.side = side;
  }

  /** Starts to save, unless an earlier attempt at the same sync has done so. */
  void save() {
    // Acknowledged writes are saved even at a level that otherwise keeps no data files.
    int files =
        side.group.losesAcknowledged()
            ? side.settings.vigilTailFiles.getInt()
            : side.settings.tailFiles();
    if (!saving && !saved && files > 0 && !side.dataSet.isEmpty()) {
      saving = true;
      saved = true;
      subject = "This node holds writes that its primary may lack. Before the full sync, its data ";
      start();
    }
  }

  /**
   * Tries until the data are saved, or this node is no longer the primary that would delete them.
   */
  void saveGivenUp(Runnable then) {
    if (side.role.isReplica()) {
      then.run();
      return;
    }
    failed = false;
    if (!saving && side.settings.vigilTailFiles.getInt() > 0) {
      saving = true;
      subject = "This shard gives up keys whose slots another owns. All its data ";
      start();
    }
    whenSaved(
        () -> {
          if (failed) {
            side.env.timers().schedule(FAILED_RETRY_MS, () -> saveGivenUp(then));
          } else {
            then.run();
          }
        });
  }

  /** The data have moved on: a later divergence needs a file of its own. */
  void reset() {
    saved = false;
  }

  boolean isSaving() {
    return saving;
  }

  void whenSaved(Runnable action) {
    if (saving) {
      waiting.add(action);
    } else {
      action.run();
    }
  }

  private void start() {
    if (!side.persistence.mayStart()) {
      side.env.timers().schedule(RETRY_MS, this::start);
      return;
    }
    String path = LostTail.PREFIX + side.env.clock().wallMs() + SUFFIX;
    String temporary = "temp-" + side.env.host().processId() + ".0.rdb";
    side.persistence.startStream(
        new FileTarget(side.env.disk(), temporary, path),
        side.persistence.fileVersion(),
        (failure, cancelled) -> ended(path, failure, cancelled));
  }

  private void ended(String path, IOException failure, boolean cancelled) {
    saving = false;
    failed = cancelled || failure != null;
    if (failed) {
      String reason = cancelled ? "the snapshot was cancelled" : failure.getMessage();
      String problem = subject + "could not be saved to " + path + ": " + reason;
      if (side.role.isReplica()) {
        side.tail().failed(problem);
      } else {
        side.log()
            .warning(
                problem
                    + ". They stay until the disk is repaired, or until CONFIG SET vigil-tail-files"
                    + " 0.");
      }
      saved = false;
    } else {
      side.log().warning(subject + "are saved in " + path + ".");
      report(path);
      deleteOldFiles();
    }
    List<Runnable> actions = List.copyOf(waiting);
    waiting.clear();
    actions.forEach(Runnable::run);
  }

  private void report(String path) {
    try (DiskFile file = side.env.disk().open(path)) {
      side.tail().keptIn(path, file.size());
    } catch (IOException e) {
      side.log().warning("Cannot open " + path + ": " + e.getMessage());
    }
  }

  private void deleteOldFiles() {
    int files = Math.min(MAX_FILES, side.settings.vigilTailFiles.getInt());
    side.env.offloadOrWarn(
        LostTail.LANE,
        "Cannot delete old tail files",
        () -> LostTail.keepNewest(side.env.disk(), SUFFIX, files));
  }
}
