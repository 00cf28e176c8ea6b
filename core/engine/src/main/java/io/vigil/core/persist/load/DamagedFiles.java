package io.vigil.core.persist.load;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.store.MarkerFile;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.ReplacedFiles;
import io.vigil.core.persist.store.SaveRecord;
import io.vigil.core.persist.store.Sidecar;
import io.vigil.core.persist.store.StateFile;
import java.io.IOException;
import java.util.List;

/**
 * Moves a group member's damaged files out of the way, so that it can synchronize from its peers.
 * Nothing is deleted. A marker file lasts until the repair is done: without it, another restart
 * would take the empty directory for a new node's.
 */
public final class DamagedFiles {
  private final Env env;
  private final Settings settings;
  private final AofFiles aof;
  private final Persistence persistence;

  /** Fixed at the start, since {@code dbfilename} can change. */
  private final MarkerFile repair;

  /** The last argument of {@link #recordManaged}, or null. */
  private Boolean recordedManaged;

  DamagedFiles(Env env, Settings settings, AofFiles aof, Persistence persistence) {
    this.persistence = persistence;
    this.env = env;
    this.settings = settings;
    this.aof = aof;
    this.repair = new MarkerFile(env, Sidecar.REPAIR.path(settings));
  }

  private MarkerFile member() {
    return new MarkerFile(env, Sidecar.MEMBER.path(settings));
  }

  /** True if files were set aside, in this run or an earlier one, and nothing has replaced them. */
  public boolean awaitRepair() {
    return repair.exists();
  }

  /** The node holds its group's data again, or the operator has decided otherwise. */
  public void repaired() {
    repair.set(null);
  }

  /** True if Sentinels watched this node in its last run. */
  boolean wasManaged() {
    return member().exists();
  }

  /** Notes that in an empty file, since damage can destroy the same fact in the data files. */
  public void recordManaged(boolean managed) {
    if (recordedManaged != null && recordedManaged == managed) {
      return;
    }
    recordedManaged = managed;
    if (managed) {
      SaveRecord saves = persistence.saveRecord();
      env.offloadOrWarn(StateFile.LANE, "Cannot create " + saves.path(), saves::begin);
    }
    member().set(managed ? "" : null);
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
    env.offload().await(StateFile.LANE);
    ReplacedFiles aside = new ReplacedFiles(env);
    try {
      List<String> names = aofNames();
      repair.setNow(aside.directory() + "\n");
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
