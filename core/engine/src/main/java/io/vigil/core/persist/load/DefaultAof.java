package io.vigil.core.persist.load;

import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.AofRecord;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.core.persist.aof.ManifestException;
import io.vigil.core.persist.store.Persistence;
import java.io.IOException;

/**
 * The AOF of a server whose user has set neither {@code save} nor {@code appendonly}.
 *
 * <p>Such servers may share a directory, as they can in Redis, but never an AOF. So the AOF is
 * named after an unusual {@code dbfilename}, and a server whose AOF another one is using runs
 * without. A server finds its files again when its user sets one of the two directives later.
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

  /** Takes the AOF's lock, or else has the node run without one. Call once the ports are bound. */
  public static void claim(Env env, Settings settings, AppendOnlyFile aof) {
    DefaultAof names = new DefaultAof(env, settings);
    String name = aof.files().fileName();
    boolean on = settings.appendOnly.get();
    boolean uses = on || (names.exists(name) && !names.isNeighbours(name));
    if (settings.vigilGroup.isSet() || !uses || aof.lock.take()) {
      return;
    }
    String conflict = "Another server in this directory uses the AOF " + name + ". ";
    if (on && !Persistence.hasDefaultAof(settings)) {
      env.log().warning(conflict + "Give each its own dir, or they will damage that AOF.");
      return;
    }
    aof.lock.deny();
    if (on) {
      settings.appendOnly.imply("no", false);
      env.log()
          .warning(
              conflict
                  + "This server keeps no AOF, so a crash loses writes. Give it its own dir or"
                  + " dbfilename. It has not loaded that AOF either. To load it, stop both servers,"
                  + " this one with SHUTDOWN NOSAVE, and start this one first.");
    }
  }

  private void chooseName() {
    String stated = settings.appendFilename.get();
    String ofRdb = settings.dbFilename.get() + ".aof";
    boolean isDefault = Persistence.hasDefaultAof(settings);
    boolean suits =
        isNamedAfterRdb(settings) ? !isNeighbours(stated) : owner(stated).equals(owner());
    boolean hasOfRdb = exists(ofRdb) && (settings.appendFilename.isInitial() || !suits);
    String name = hasOfRdb || (isDefault && !suits) ? ofRdb : stated;
    String ofPort =
        "port-" + settings.clientPort() + "-" + (isNamedAfterRdb(settings) ? stated : ofRdb);
    if (exists(ofPort)) {
      name = exists(name) ? chooseBetween(name, ofPort) : ofPort;
    }
    if (!name.equals(stated)) {
      settings.appendFilename.imply(name, false);
    }
  }

  /**
   * Release 0.10.0 named a second server's AOF after its port. If that never took a write, it has
   * only what the RDB file had, and was left by a server that was started by mistake.
   */
  private String chooseBetween(String usual, String ofPort) {
    boolean written = hasWrites(files(ofPort));
    String chosen = written ? ofPort : usual;
    env.log()
        .warning(
            ("Using the AOF " + chosen + " and not " + (written ? usual : ofPort) + ", because ")
                + (written ? "it is named after this server's port" : "that has no writes")
                + (". To load the other, stop the server and move " + files(chosen).path(chosen))
                + ".* away.");
    return chosen;
  }

  private boolean hasWrites(AofFiles files) {
    try {
      Manifest manifest = files.readManifest();
      for (Segment each : manifest.increments()) {
        if (!UnlistedFiles.hasOnlyAnnotations(env.disk(), files.path(each.name()))) {
          return true;
        }
      }
      return manifest.base() != null && manifest.base().sequence() > 1;
    } catch (IOException | ManifestException reportedByTheLoad) {
      return true;
    }
  }

  /** True if a server with another RDB file has written that AOF. */
  private boolean isNeighbours(String name) {
    return !owner(name).isEmpty() && !owner(name).equals(owner());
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
