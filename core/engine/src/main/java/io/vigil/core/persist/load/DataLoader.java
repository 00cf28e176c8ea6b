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
import io.vigil.core.propagation.RestoreId;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.Sessions;
import java.util.function.BiConsumer;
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
  private final DamagedFiles damaged;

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
    this.damaged = new DamagedFiles(env, settings, aof.files());
  }

  /** Where the data of a start come from. */
  public enum Origin {
    OWN_FILES,

    /** The node's own files, after a restore at an earlier start. */
    EARLIER_RESTORE,

    /** {@code preload-file}, for the first time. */
    BACKUP
  }

  /** The node that is starting. */
  public interface Owner {
    /** See {@link DataFileLoad.Owner#expired}. */
    void expired(int database, byte[] key);

    /** A backup is loaded and about to be saved. Returns its position, or null to stop. */
    Position restoring(RestoreId id);

    /**
     * True if other nodes should hold this node's data.
     *
     * @param managed whether Sentinels watched it in its last run
     */
    boolean hasPeers(boolean managed);

    /** True if it keeps its own record of what it has acknowledged. */
    boolean isVoter();

    /** It starts without its damaged files, and runs {@code done} once it has data again. */
    void repair(Runnable done);

    /** Returns false if the node cannot start. {@code position} is null if none was stored. */
    boolean loaded(Position position, Origin origin);
  }

  /** Loads what the configuration names. A failure stops the node, and {@code ready} never runs. */
  public void loadAtStart(boolean isReplica, Owner owner, Runnable ready) {
    RestoreRecord record = new RestoreRecord(env, settings);
    BiConsumer<Position, Origin> done =
        (position, origin) -> {
          loading.ownFiles(false);
          if (damaged.awaitRepair()) {
            owner.repair(damaged::repaired);
          }
          boolean earlier = origin == Origin.OWN_FILES && record.exists();
          if (owner.loaded(position, earlier ? Origin.EARLIER_RESTORE : origin)) {
            ready.run();
          }
        };
    if (settings.preloadFile.get().isEmpty()) {
      record.started(); // Before any client is forwarded, since it may fsync.

      loading.ownFiles(true);
      loadOwnFiles(isReplica, owner, position -> done.accept(position, Origin.OWN_FILES));
    } else {
      new Restore(env, settings, persistence, aof, loading, this)
          .start(
              isReplica,
              owner,
              (position, origin) -> {
                record.started();
                done.accept(position, origin);
              });
    }
  }

  void loadOwnFiles(boolean isReplica, Owner owner, Consumer<Position> done) {
    DataFileLoad.Owner rdbOwner =
        new DataFileLoad.Owner() {
          @Override
          public boolean recoversFromDamage() {
            boolean member = damaged.awaitRepair() || owner.hasPeers(damaged.wasManaged());
            return member && startOver(() -> loadOwnFiles(isReplica, owner, done));
          }

          @Override
          public boolean cutsUnsyncedHoles() {
            return owner.isVoter();
          }

          @Override
          public void expired(int database, byte[] key) {
            owner.expired(database, key);
          }

          @Override
          public void loaded(FileFacts facts) {
            done.accept(facts == null ? null : facts.position());
          }
        };
    GroupFiles files = new GroupFiles(env, settings, aof, this);
    if (settings.vigilGroup.isSet() || (settings.appendOnly.get() && files.hasOnlySeed())) {
      files.load(!isReplica && !owner.isVoter(), rdbOwner, done);
    } else if (settings.appendOnly.get()) {
      appendOnly().run(done, rdbOwner);
    } else if (appendOnly().findFiles(rdbOwner)) {
      loadRdb(persistence.settings().dbFilename.get(), isReplica, rdbOwner);
    }
  }

  LoadState state() {
    return loading;
  }

  DataSet data() {
    return data;
  }

  DamagedFiles damaged() {
    return damaged;
  }

  /** Forgets what was loaded, moves the files away and runs {@code load}; false if that fails. */
  boolean startOver(Runnable load) {
    if (!damaged.setAside()) {
      return false;
    }
    data.loadBeside().commit();
    loading.end();
    load.run();
    return true;
  }

  public DamagedFiles damagedFiles() {
    return damaged;
  }

  void loadRdb(String path, boolean keepsExpired, DataFileLoad.Owner owner) {
    // A group's node has yet to compare its clock with the others.
    boolean keeps = keepsExpired || settings.vigilGroup.isSet() || settings.importMode.get();
    new DataFileLoad(env, persistence, loading, path, data.loadBeside(), keeps, owner).start();
  }

  AppendOnlyStart appendOnly() {
    return new AppendOnlyStart(env, settings, aof, loading, unlisted(), this::aofLoad);
  }

  /** Only reads: a backup with a torn end is refused, whatever {@code aof-load-truncated} says. */
  AppendOnlyStart backup() {
    return new AppendOnlyStart(
        env, settings, aof, loading, unlisted(), (files, owner) -> aofLoad(files, false, owner));
  }

  UnlistedFiles unlisted() {
    return new UnlistedFiles(env.disk(), persistence.types());
  }

  /** Prepares a load of {@code files} that replaces the dataset. */
  public AofLoad aofLoad(AofFiles files, AofLoad.Owner owner) {
    return aofLoad(files, settings.aofLoadTruncated.get(), owner);
  }

  private AofLoad aofLoad(AofFiles files, boolean truncate, AofLoad.Owner owner) {
    return new AofLoad(env, persistence, loading, files, data, sessions, runner, truncate, owner);
  }
}
