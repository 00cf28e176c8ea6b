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
import java.io.IOException;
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
    this.damaged = new DamagedFiles(env, settings, aof.files(), persistence);
  }

  /** Where the data of a start come from. */
  public enum Origin {
    OWN_FILES,

    /** The node's own files, after a restore at an earlier start. */
    EARLIER_RESTORE,

    /** An RDB file that somebody has copied into place. */
    COPY,
    /** See {@link FileSource#UNKNOWN}. */
    UNKNOWN_FILE,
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

    /** True if that record names a group. */
    boolean remembersGroup();

    /** True if it can vote as before with the data at that position. */
    boolean keepsVote(Position data);

    /** A group may form with the loaded data, which are about to be saved with this position. */
    void seeded(Position position, String formerView);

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
          loading.startLoaded();
          beginSaveRecord();
          if (damaged.awaitRepair()) {
            owner.repair(damaged::repaired);
          }
          boolean earlier = origin == Origin.OWN_FILES && record.exists();
          if (owner.loaded(position, earlier ? Origin.EARLIER_RESTORE : origin) && beginAof()) {
            ready.run();
          }
        };
    long successorEpoch = record.successorEpoch();
    if (settings.preloadFile.get().isEmpty()) {
      record.started(); // Before any client is forwarded, since it may fsync.

      loading.ownFiles(true);
      loadDirectory(isReplica, successorEpoch, owner, done);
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

  /** After an RDB file. The base needs the position, which the node has just taken over. */
  private boolean beginAof() {
    return !settings.appendOnly.get() || aof.isEnabled() || dataFiles().convert();
  }

  /** A node that has not saved yet must notice a copied file too. */
  private void beginSaveRecord() {
    if (settings.clusterEnabled.get() || settings.appendOnly.get() || settings.vigilGroup.isSet()) {
      try {
        persistence.saveRecord().begin();
      } catch (IOException e) {
        env.log().notice("Cannot start the record of saves: " + e.getMessage());
      }
    }
  }

  /** Loads the files in the data directory, whoever has put them there. */
  void loadDirectory(
      boolean isReplica, long successorEpoch, Owner owner, BiConsumer<Position, Origin> done) {
    boolean managed = settings.clusterEnabled.get() || damaged.wasManaged();
    CopiedFile file = new CopiedFile(env, persistence.saveRecord(), managed);
    file.examine(owner.isVoter());
    FileOrder order = choose(file, isReplica, owner);
    if (order == null) {
      return;
    }
    boolean usesRdb = order.loadsRdb() && !settings.vigilGroup.isSet();
    boolean plain = usesRdb && !owner.isVoter();
    persistence.state().fileMayBeForeign = plain && file.mayBeForeign();
    boolean restores = plain && (isReplica ? file.isCopy() : file.mayMeetSafeguards());
    if (restores) {
      loading.ownFiles(false);
    }
    Consumer<Position> loaded =
        position -> {
          if (!settings.vigilGroup.isSet() && !retireOther(order, file, owner.isVoter())) {
            return;
          }
          if (restores) {
            file.loaded(position, isReplica, successorEpoch, done);
          } else if (plain) {
            persistence.state().fileWasCopied = file.isCopy();
            file.adopt();
            done.accept(position, file.ordinaryOrigin());
          } else if (usesRdb && file.isCopy()) {
            file.warn(CopiedFile.ON_VOTER);
            done.accept(
                position == null ? null : position.withRestore(RestoreId.NONE), Origin.COPY);
          } else {
            done.accept(position, Origin.OWN_FILES);
          }
        };
    DataFileLoad.Owner rdbOwner =
        loadOwner(
            owner, !restores, loaded, () -> loadDirectory(isReplica, successorEpoch, owner, done));
    if (settings.vigilGroup.isSet()) {
      new GroupFiles(env, settings, this, file, owner).load(order, isReplica, rdbOwner, loaded);
    } else if (!usesRdb) {
      loadAof(loaded, rdbOwner);
    } else if (settings.appendOnly.get() || appendOnly().findFiles(rdbOwner)) {
      loadRdb(settings.dbFilename.get(), isReplica, rdbOwner);
    }
  }

  private DataFileLoad.Owner loadOwner(
      Owner owner, boolean reportsExpired, Consumer<Position> loaded, Runnable again) {
    return new DataFileLoad.Owner() {
      @Override
      public boolean recoversFromDamage() {
        boolean member = damaged.awaitRepair() || owner.hasPeers(damaged.wasManaged());
        return member && startOver(again);
      }

      @Override
      public boolean mayFollowPowerCut() {
        return true;
      }

      @Override
      public void expired(int database, byte[] key) {
        if (reportsExpired) {
          owner.expired(database, key);
        }
      }

      @Override
      public void loaded(FileFacts facts) {
        loaded.accept(facts == null ? null : facts.position());
      }
    };
  }

  /** Null if the node has stopped. */
  private FileOrder choose(CopiedFile file, boolean isReplica, Owner owner) {
    try {
      dataFiles().removeUnfinishedAof();
      if (settings.vigilGroup.isSet()) {
        return new GroupFiles(env, settings, this, file, owner).choose(isReplica);
      }
      FileOrder order = dataFiles().choose(file, FileOrder.Membership.NONE, owner.isVoter());
      if (order != FileOrder.UNKNOWN) {
        return order;
      }
      stop(dataFiles().remedyForUnknownOrder());
    } catch (IOException e) {
      stop("Fatal error: can't read the data directory: " + e.getMessage());
    }
    return null;
  }

  private void loadAof(Consumer<Position> loaded, DamageHandler damage) {
    if (settings.appendOnly.get()) {
      appendOnly().run(loaded, damage);
      return;
    }
    env.log().warning("The AOF has the newest data, so it is loaded although appendonly is no.");
    if (!settings.savePoints.get().isEmpty()) {
      persistence.schedule();
    }
    appendOnly().read(loaded, damage);
  }

  /** Keeps the next start from going back to an older AOF; false if the node has stopped. */
  private boolean retireOther(FileOrder order, CopiedFile file, boolean isVoter) {
    if (!settings.appendOnly.get()) {
      dataFiles().goOnWithoutAof(!order.loadsRdb());
    } else if (order.loadsRdb()) {
      try {
        dataFiles().giveUpAof(order);
      } catch (IOException e) {
        return DefaultAof.survives(e, env, settings, aof);
      }
    }
    file.settle();
    return !isVoter || beginAof(); // A voter relies on its AOF as soon as it has its data.
  }

  private void stop(String reason) {
    env.log().warning(reason);
    env.host().exit(1);
  }

  DataFiles dataFiles() {
    return new DataFiles(env, persistence, aof, unlisted());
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
