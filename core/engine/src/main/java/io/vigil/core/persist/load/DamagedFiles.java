package io.vigil.core.persist.load;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.ReplacedFiles;
import io.vigil.core.persist.store.SaveRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Moves a group member's damaged files out of the way, so that it can synchronize from its peers.
 * Nothing is deleted. A marker file lasts until the repair is done: without it, another restart
 * would take the empty directory for a new node's.
 */
public final class DamagedFiles {
  private static final String LANE = "member";
  private static final String MARKER_SUFFIX = ".repair";

  private static final String MEMBER_SUFFIX = ".member";

  private final Env env;
  private final Settings settings;
  private final AofFiles aof;
  private final Persistence persistence;

  /** Fixed at the start, since {@code dbfilename} can change. */
  private String marker;

  /** The last argument of {@link #recordManaged}, or null. */
  private Boolean recordedManaged;

  DamagedFiles(Env env, Settings settings, AofFiles aof, Persistence persistence) {
    this.persistence = persistence;
    this.env = env;
    this.settings = settings;
    this.aof = aof;
  }

  private String marker() {
    if (marker == null) {
      marker = settings.dbFilename.get() + MARKER_SUFFIX;
    }
    return marker;
  }

  /** True if files were set aside, in this run or an earlier one, and nothing has replaced them. */
  public boolean awaitRepair() {
    return env.disk().exists(marker());
  }

  /** The node holds its group's data again, or the operator has decided otherwise. */
  public void repaired() {
    String path = marker();
    env.offloadOrWarn(
        LANE,
        "Cannot delete " + path,
        () -> {
          env.disk().delete(path);
          env.disk().syncDirectory(".");
        });
  }

  /** True if Sentinels watched this node in its last run. */
  boolean wasManaged() {
    return env.disk().exists(settings.dbFilename.get() + MEMBER_SUFFIX);
  }

  /** Notes that in an empty file, since damage can destroy the same fact in the data files. */
  public void recordManaged(boolean managed) {
    if (recordedManaged != null && recordedManaged == managed) {
      return;
    }
    recordedManaged = managed;
    Disk disk = env.disk();
    SaveRecord saves = persistence.saveRecord();
    String path = settings.dbFilename.get() + MEMBER_SUFFIX;
    env.offload()
        .run(
            LANE,
            () -> {
              if (managed) {
                saves.begin();
              }
              if (managed && !disk.exists(path)) {

                disk.create(path).close();
                disk.syncDirectory(".");
              } else if (!managed) {
                disk.delete(path);
              }
            },
            failure -> {
              if (failure != null) {
                env.log().notice("Cannot update " + path + ": " + failure.getMessage());
              }
            });
  }

  private List<String> aofNames() throws IOException {
    try {
      return env.disk().list(aof.directory()).stream()
          .filter(name -> name.equals(aof.fileName()) || name.startsWith(aof.fileName() + "."))
          .toList();
    } catch (IOException e) {
      if (settings.appendOnly.get() && env.disk().exists(aof.directory())) {
        throw e; // The next load would fail in the same way.
      }
      env.log().verbose("Cannot list " + aof.directory() + ": " + e.getMessage());
      return List.of();
    }
  }

  /** Moves the AOF and the RDB file, which the empty node would overwrite; false if that failed. */
  boolean setAside() {
    env.offload().await(LANE);
    ReplacedFiles aside = new ReplacedFiles(env);
    try {
      List<String> names = aofNames();
      byte[] note = (aside.directory() + "\n").getBytes(StandardCharsets.ISO_8859_1);
      env.disk().replace(marker(), marker() + ".tmp", note);
      for (String name : names) {
        aside.move(aof.path(name));
      }
      aside.move(aof.fileName());
      aside.move(settings.dbFilename.get());
      if (env.disk().exists(aof.directory())) {
        env.disk().syncDirectory(aof.directory());
      }
      env.disk().syncDirectory(".");
    } catch (IOException e) {
      env.log().warning("Cannot set the damaged files aside: " + e.getMessage());
      return false;
    }
    env.log()
        .warning(
            "The damaged files are now in "
                + aside.directory()
                + ". This node serves no data until it has synchronized from a"
                + " peer. If no peer has the data, stop it, repair the files and move them back.");
    return true;
  }
}
