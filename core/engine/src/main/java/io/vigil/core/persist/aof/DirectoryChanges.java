package io.vigil.core.persist.aof;

import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.env.Offload.FileJob;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Runs the AOF's renames, deletions and manifest writes in order. While the writer fsyncs in the
 * background they are jobs of its lane; otherwise they run at once, as in Redis.
 */
final class DirectoryChanges {
  private final Env env;
  private final SegmentWriter writer;
  private int pending;

  DirectoryChanges(Env env, SegmentWriter writer) {
    this.env = env;
    this.writer = writer;
  }

  /** True while names may still change, so that no new file may be given one. */
  boolean arePending() {
    return pending > 0;
  }

  /** Counts a change that runs elsewhere. The result ends it, and then runs {@code then}. */
  Runnable begin(Runnable then) {
    pending++;
    return () -> {
      pending--;
      then.run();
    };
  }

  private boolean usesJobs() {
    return writer.isInBackground() || arePending();
  }

  /** {@code then} receives the failure, or null. */
  void run(FileJob change, Consumer<Exception> then) {
    if (usesJobs()) {
      pending++;
      env.offload()
          .run(
              SegmentWriter.LANE,
              change,
              failure -> {
                pending--;
                then.accept(failure);
              });
    } else {
      then.accept(change.attempt());
    }
  }

  /** Runs {@code action} after the changes that were begun before. */
  void afterEarlier(Runnable action) {
    if (arePending()) {
      run(() -> {}, none -> action.run());
    } else {
      action.run();
    }
  }

  /** Blocks until the jobs have ended. */
  void await() {
    if (arePending()) {
      env.offload().await(SegmentWriter.LANE);
    }
  }

  void delete(String path) {
    run(
        usesJobs() ? () -> env.disk().delete(path) : () -> unlink(path),
        failure -> {
          if (failure != null) {
            env.log().warning("Error removing the AOF file " + path + ": " + failure.getMessage());
          }
        });
  }

  /** The name goes now, since the next file may have it too; the bytes go in a job. */
  private void unlink(String path) throws IOException {
    if (env.disk().exists(path)) {
      DiskFile held = env.disk().open(path);
      try {
        env.disk().delete(path);
      } finally {
        writer.closeLater(held);
      }
    }
  }
}
