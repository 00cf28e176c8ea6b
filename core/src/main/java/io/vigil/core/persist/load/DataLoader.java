package io.vigil.core.persist.load;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.FileFacts;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.propagation.Position;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.Sessions;
import java.util.function.Consumer;

/** Loads the dataset from the RDB file, the AOF or {@code preload-file}. */
public final class DataLoader {
  private final Env env;
  private final Settings settings;
  private final Persistence persistence;
  private final AppendOnlyFile aof;
  private final LoadState loading;
  private final DataSet data;
  private final Sessions sessions;
  private final CommandRunner runner;

  public DataLoader(
      Env env,
      Settings settings,
      Persistence persistence,
      AppendOnlyFile aof,
      LoadState loading,
      DataSet data,
      Sessions sessions,
      CommandRunner runner) {
    this.env = env;
    this.settings = settings;
    this.persistence = persistence;
    this.aof = aof;
    this.loading = loading;
    this.data = data;
    this.sessions = sessions;
    this.runner = runner;
  }

  /** The node that is starting. */
  public interface Owner {
    /** See {@link DataFileLoad.Owner#expired}. */
    void expired(int database, byte[] key);

    /** Returns false if the node cannot start. {@code position} is null if none was stored. */
    boolean loaded(Position position);
  }

  /** Loads what the configuration names. A failure stops the node, and {@code ready} never runs. */
  public void loadAtStart(boolean isReplica, Owner owner, Runnable ready) {
    String preload = settings.preloadFile.get();
    Consumer<Position> done =
        position -> {
          if (owner.loaded(position) && (preload.isEmpty() || rewritePreloaded())) {
            ready.run();
          }
        };
    DataFileLoad.Owner rdbOwner =
        new DataFileLoad.Owner() {
          @Override
          public void expired(int database, byte[] key) {
            owner.expired(database, key);
          }

          @Override
          public void loaded(FileFacts facts) {
            done.accept(facts == null ? null : facts.position());
          }
        };
    if (settings.appendOnly.get() && preload.isEmpty()) {
      appendOnly().run(done);
    } else if (appendOnly().findFiles()) {
      if (preload.isEmpty()) {
        loadRdb(persistence.settings().dataFileName, isReplica, rdbOwner);
      } else {
        preload(preload, isReplica, rdbOwner);
      }
    }
  }

  /** {@code preload-file}: starts with these data, not with those of the node's own files. */
  private void preload(String source, boolean isReplica, DataFileLoad.Owner owner) {
    String path = source.substring(source.indexOf(':') + 1);
    env.log().warning("Loading " + path + " and not this node's own files, as preload-file says");
    if (!env.disk().exists(path)) {
      env.log().warning("Fatal error: there is no file " + path + ", which preload-file names");
      env.host().exit(1);
    } else if (source.startsWith("rdb:")) {
      loadRdb(path, isReplica, owner);
    } else {
      appendOnly().load(path, () -> owner.loaded(null));
    }
  }

  /** Replaces the node's own AOF with the preloaded data; false if that stopped the node. */
  private boolean rewritePreloaded() {
    if (settings.appendOnly.get() && !aof.turnOn()) {
      env.host().exit(1);
      return false;
    }
    return true;
  }

  void loadRdb(String path, boolean keepsExpired, DataFileLoad.Owner owner) {
    new DataFileLoad(env, persistence, loading, path, data.loadBeside(), keepsExpired, owner)
        .start();
  }

  AppendOnlyStart appendOnly() {
    return new AppendOnlyStart(env, aof, this::aofLoad);
  }

  /** Prepares a load of {@code files} that replaces the dataset. */
  public AofLoad aofLoad(AofFiles files, AofLoad.Owner owner) {
    boolean truncate = settings.aofLoadTruncated.get();
    return new AofLoad(env, persistence, loading, files, data, sessions, runner, truncate, owner);
  }
}
