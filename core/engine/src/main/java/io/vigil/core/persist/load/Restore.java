package io.vigil.core.persist.load;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.core.persist.load.DataLoader.Origin;
import io.vigil.core.persist.store.FileFacts;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.StateFile;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.RestoreId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * A start with {@code preload-file}. The backup is loaded, saved to the node's own files and noted
 * in the {@link RestoreRecord}, so that later starts with the same option load those files instead.
 */
final class Restore {
  /** The head of a snapshot holds its time and position, which tells backups apart. */
  private static final int FINGERPRINT_BYTES = 64 * 1024;

  private final Env env;
  private final Settings settings;
  private final Persistence persistence;
  private final AppendOnlyFile aof;
  private final LoadState loading;
  private final DataLoader loader;
  private final RestoreRecord record;
  private final String source;
  private final String path;

  Restore(
      Env env,
      Settings settings,
      Persistence persistence,
      AppendOnlyFile aof,
      LoadState loading,
      DataLoader loader) {
    this.env = env;
    this.settings = settings;
    this.persistence = persistence;
    this.aof = aof;
    this.loading = loading;
    this.loader = loader;
    this.record = new RestoreRecord(env, settings);
    this.source = settings.preloadFile.get();
    this.path = source.substring(source.indexOf(':') + 1);
  }

  /** A failure stops the node, and {@code done} never runs. */
  void start(boolean isReplica, DataLoader.Owner owner, BiConsumer<Position, Origin> done) {
    boolean speaksForGroup = !isReplica || record.hasHandedOver();
    try {
      RestoreRecord.Entry last = record.read();
      if (last != null && last.source().equals(source) && !isNewCopy(last.id(), owner)) {
        startAgain(last.id(), isReplica, speaksForGroup, owner, done);
      } else if (!env.disk().exists(path)) {
        stop("Fatal error: there is no file " + path + ", which preload-file names");
      } else {
        RestoreId id = new RestoreId(env.clock().wallMs(), fingerprint(), record.exists());
        restore(id, speaksForGroup, owner, done);
      }
    } catch (IOException e) {
      stop("Fatal error: cannot restore " + path + ": " + e.getMessage());
    }
  }

  /**
   * A job may overwrite the backup every night. That must not roll a deployment back at its next
   * restart, so a new copy counts only where the restore still needs CONSISTENCY ACCEPT-LOSS.
   */
  private boolean isNewCopy(RestoreId last, DataLoader.Owner owner) throws IOException {
    return owner.isVoter()
        && env.disk().exists(path)
        && !isOwnFile()
        && fingerprint() != last.fingerprint();
  }

  private void startAgain(
      RestoreId last,
      boolean isReplica,
      boolean speaksForGroup,
      DataLoader.Owner owner,
      BiConsumer<Position, Origin> done)
      throws IOException {
    boolean exists = env.disk().exists(path);
    boolean hasGroupFiles =
        settings.vigilGroup.isSet()
            && (new StateFile(env.disk(), settings).exists()
                || env.disk().exists(aof.files().manifestPath()));
    if (exists && !RestoredFiles.areKept(env, settings) && !hasGroupFiles) {
      env.log().notice("Loading " + path + " again. Replicas with newer data keep them.");
      load(isReplica, position -> done.accept(null, Origin.OWN_FILES));
    } else if (exists && speaksForGroup && !isOwnFile() && fingerprint() != last.fingerprint()) {
      stop(
          "Fatal error: preload-file names "
              + path
              + ", which was restored before and has changed since. Remove preload-file to keep"
              + " this node's data, or delete "
              + record.path()
              + " to replace them with the new backup.");
    } else {
      env.log()
          .warning(
              "Ignoring preload-file: "
                  + path
                  + " was restored at an earlier start. Remove the option. To restore the backup"
                  + " again, give it another path.");
      loader.loadDirectory(isReplica, record.successorEpoch(), owner, done);
    }
  }

  private boolean isOwnFile() {
    String relative = path.replace(env.host().workingDirectory() + "/", "").replace("./", "");
    return relative.equals(settings.dbFilename.get())
        || relative.equals(aof.files().manifestPath());
  }

  private void restore(
      RestoreId backup,
      boolean speaksForGroup,
      DataLoader.Owner owner,
      BiConsumer<Position, Origin> done) {
    env.log().warning("Loading " + path + " and not this node's own files, as preload-file says");
    if (!speaksForGroup) {
      env.log()
          .warning(
              "This node is a replica, so its primary's data will replace the backup. To restore a"
                  + " group, use preload-file on its primary.");
    }
    load(
        !speaksForGroup,
        stored -> {
          // Loading takes time, which must not count against the restore's validity.
          RestoreId id =
              new RestoreId(env.clock().wallMs(), backup.fingerprint(), backup.repeatable());
          Position own = owner.restoring(speaksForGroup ? id : RestoreId.NONE);
          if (own != null) {
            // A replica may resume from the backup. For a group it begins a new history.
            Position position =
                speaksForGroup || stored == null ? own : stored.withRestore(RestoreId.NONE);
            String view = stored == null ? "" : stored.view();
            save(id, () -> done.accept(position.withView(view), Origin.BACKUP));
          }
        });
  }

  private void load(boolean keepsExpired, Consumer<Position> then) {
    if (!settings.appendOnly.get() && !loader.appendOnly().findFiles(DamageHandler.STOPS)) {
      return;
    }
    if (source.startsWith("rdb:")) {
      loader.loadRdb(path, keepsExpired, (FileFacts facts) -> then.accept(facts.position()));
    } else {
      loader.backup().load(path, () -> then.accept(null));
    }
  }

  private void save(RestoreId id, Runnable then) {
    boolean kept = RestoredFiles.areKept(env, settings);
    if (!settings.appendOnly.get()) {
      loader.dataFiles().goOnWithoutAof(false);
    }
    loading.begin(0, false);
    Consumer<IOException> saved =
        failure -> {
          IOException problem = failure == null ? note(id) : failure;
          if (problem != null && kept) {
            stop("Fatal error: cannot save the restored data: " + problem.getMessage());
            return;
          }
          if (problem != null) {
            env.log().warning("Cannot write " + record.path() + ": " + problem.getMessage());
          }
          loading.end();
          then.run();
        };
    new RestoredFiles(env, settings, persistence, aof, saved).write();
  }

  private IOException note(RestoreId id) {
    try {
      record.write(new RestoreRecord.Entry(id, source));
      return null;
    } catch (IOException e) {
      return e;
    }
  }

  private long fingerprint() throws IOException {
    CRC32C crc = new CRC32C();
    crc.update(source.getBytes(StandardCharsets.UTF_8));
    addFile(crc, path);
    if (source.startsWith("aof:")) {
      AofFiles files = AofFiles.of(env.disk(), path);
      for (Segment each : files.find()) {
        addFile(crc, files.path(each.name()));
      }
    }
    return crc.getValue();
  }

  private void addFile(CRC32C crc, String name) throws IOException {
    byte[] head = new byte[FINGERPRINT_BYTES];
    try (DiskFile file = env.disk().open(name)) {
      crc.update(head, 0, file.readFully(head, 0, head.length));
      crc.update(Long.toString(file.size()).getBytes(StandardCharsets.UTF_8));
    }
  }

  private void stop(String reason) {
    env.log().warning(reason);
    env.host().exit(1);
  }
}
