package io.vigil.core.persist.load;

import io.vigil.core.base.Sequences;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.AofScan;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.core.persist.store.FileTarget;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.ReplacedFiles;
import io.vigil.core.persist.store.SnapshotRun;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes restored data to the node's own files before they are served. The old files stay in use
 * until the new ones are complete, and then go to {@link ReplacedFiles}.
 */
final class RestoredFiles {
  private final Env env;
  private final Settings settings;
  private final Persistence persistence;
  private final AppendOnlyFile aof;
  private final Consumer<IOException> done;
  private final ReplacedFiles replaced;

  private interface Step {
    void run() throws IOException;
  }

  /** {@code done} receives the failure, or null. */
  RestoredFiles(
      Env env,
      Settings settings,
      Persistence persistence,
      AppendOnlyFile aof,
      Consumer<IOException> done) {
    this.env = env;
    this.settings = settings;
    this.persistence = persistence;
    this.aof = aof;
    this.done = done;
    this.replaced = new ReplacedFiles(env);
  }

  /** False for a node that neither writes files nor has one to load. */
  static boolean areKept(Env env, Settings settings) {
    return settings.appendOnly.get()
        || !settings.savePoints.get().isEmpty()
        || env.disk().exists(settings.dbFilename.get());
  }

  void write() {
    if (settings.appendOnly.get()) {
      attempt(this::writeAof);
    } else {
      writeRdb();
    }
  }

  private void writeAof() throws IOException {
    AofFiles files = aof.files();
    env.disk().createDirectory(files.directory());
    List<Segment> old = files.find();
    // The old manifest may be unreadable, so the new names avoid whatever is in the directory.
    Manifest next =
        new Manifest(null, old, List.of())
            .withNextBase(files.fileName(), true)
            .withNextIncrement(files.fileName())
            .withoutHistory();
    String base = files.path(next.base().name());
    persistence.startBase(
        new FileTarget(env.disk(), "temp-rewriteaof-bg-" + env.host().processId() + ".aof", base),
        after(
            () -> {
              env.disk().create(files.path(Sequences.last(next.increments()).name())).close();
              replaced.copy(files.manifestPath());
              replaced.move(files.recordPath());
              files.writeManifest(next);
              for (Segment each : old) {
                replaced.move(files.path(each.name()));
              }
              long bytes = files.size(next.base());
              aof.start(next, bytes, bytes, AofScan.Verdict.unchecked(bytes));
              writeRdb();
            }));
  }

  private void writeRdb() {
    String path = settings.dbFilename.get();
    if (settings.savePoints.get().isEmpty() && !env.disk().exists(path)) {
      finish();
      return;
    }
    String complete = Persistence.temporaryName(env.host().processId());
    String partial = "temp-" + env.host().processId() + ".0.rdb";
    persistence.startStream(
        new FileTarget(env.disk(), partial, complete),
        persistence.fileVersion(),
        after(
            () -> {
              if (env.disk().exists(path)) {
                replaced.copy(persistence.saveRecord().path());
              }
              replaced.move(path);
              persistence.saveRecord().install(complete);
              finish();
            }));
  }

  private void finish() {
    if (!replaced.isEmpty()) {
      env.log().warning("The files that the restore has replaced are in " + replaced.directory());
    }
    done.accept(null);
  }

  private SnapshotRun.Done after(Step next) {
    return (failure, cancelled) -> {
      if (failure != null || cancelled) {
        done.accept(cancelled ? new IOException("the snapshot was cancelled") : failure);
      } else {
        attempt(next);
      }
    };
  }

  private void attempt(Step step) {
    try {
      step.run();
    } catch (IOException e) {
      done.accept(e);
    }
  }
}
