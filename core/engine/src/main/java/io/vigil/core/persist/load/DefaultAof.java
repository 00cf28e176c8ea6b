package io.vigil.core.persist.load;

import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.AofRecord;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.Persistence;
import java.io.IOException;

/**
 * The AOF of a server whose user has set neither {@code save} nor {@code appendonly}.
 *
 * <p>Such servers may share a directory, as they can in Redis, but never an AOF. So the AOF is
 * named after an unusual {@code dbfilename}, and after the port if another server has that name. A
 * server finds those files again when its user sets one of the two directives later.
 */
public final class DefaultAof {
  private final Env env;
  private final Settings settings;

  private DefaultAof(Env env, Settings settings) {
    this.env = env;
    this.settings = settings;
  }

  /** Settles {@code appendonly} and {@code appendfilename}; call before the node is made. */
  public static void apply(Env env, Settings settings, ConfigLoader loader) {
    if (!settings.vigilGroup.isSet() && !loader.choosesPersistence()) {
      settings.appendOnly.imply("yes", false);
    }
    new DefaultAof(env, settings).chooseName();
  }

  /** True unless a server with another RDB file could have written an AOF of this name. */
  static boolean isNamedAfterRdb(Settings settings) {
    return !settings.appendFilename.isInitial() || settings.dbFilename.isInitial();
  }

  private void chooseName() {
    String stated = settings.appendFilename.get();
    String own = isNamedAfterRdb(settings) ? stated : settings.dbFilename.get() + ".aof";
    String ofPort = "port-" + settings.clientPort() + "-" + own;
    String name;
    if (exists(ofPort)) {
      name = ofPort;
    } else if (exists(own) && !own.equals(stated)) {
      name = own;
    } else if (!Persistence.hasDefaultAof(settings) || owner(stated).equals(owner())) {
      name = stated;
    } else {
      name = owner(own).isEmpty() ? own : ofPort;
    }
    boolean asked = settings.appendOnly.get() && !Persistence.hasDefaultAof(settings);
    boolean uses = !settings.vigilGroup.isSet() && (settings.appendOnly.get() || exists(name));
    if (uses && isInUse(name) && !asked) {
      name = ofPort;
      if (Persistence.hasDefaultAof(settings) && isInUse(name)) {
        env.log().warning("This server keeps no AOF, since others in its directory have the name.");
        settings.appendOnly.imply("no", false);
      }
    }
    if (!name.equals(stated)) {
      settings.appendFilename.imply(name, false);
    }
  }

  private AofFiles files(String name) {
    return new AofFiles(env.disk(), settings.appendDirname.get(), name);
  }

  private boolean exists(String name) {
    return env.disk().exists(files(name).manifestPath());
  }

  private String owner() {
    return AofRecord.ownerFor(settings.dbFilename.get());
  }

  /** Empty if that is unknown. */
  private String owner(String name) {
    try {
      return exists(name) ? files(name).readRecord().owner() : "";
    } catch (IOException reportedByTheLoad) {
      return "";
    }
  }

  /** Takes the name for this process, unless another one has it. */
  private boolean isInUse(String name) {
    try {
      env.disk().lock(name + ".lock");
      return false;
    } catch (IOException e) {
      env.log().verbose("Cannot lock " + name + ".lock: " + e.getMessage());
      return String.valueOf(e.getMessage()).contains(Disk.LOCKED);
    }
  }

  /**
   * The AOF cannot be opened at the start. That stops a node unless the AOF is only a default,
   * since Redis serves from a read-only directory.
   */
  static boolean survives(IOException failure, Env env, Settings settings, AppendOnlyFile aof) {
    boolean survives = Persistence.hasDefaultAof(settings);
    env.log()
        .warning(
            "Can't open or create the append-only file in "
                + settings.appendDirname.get()
                + ": "
                + failure.getMessage()
                + (survives ? ". This server runs without one, so a crash loses writes." : ""));
    if (survives) {
      settings.appendOnly.imply("no", false);
      aof.turnOff();
    } else {
      env.host().exit(1);
    }
    return survives;
  }
}
