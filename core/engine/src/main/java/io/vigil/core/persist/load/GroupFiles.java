package io.vigil.core.persist.load;

import io.vigil.core.config.Durability;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.FileFacts;
import io.vigil.core.persist.store.ReplacedFiles;
import io.vigil.core.persist.store.Sidecar;
import io.vigil.core.persist.store.StateFile;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.rdb.RdbException;
import java.io.IOException;
import java.util.function.Consumer;

/** Loads the files of a node with {@code vigil-group}. */
record GroupFiles(
    Env env,
    Settings settings,
    AppendOnlyFile aof,
    DataLoader loader,
    CopiedFile copied,
    DataLoader.Owner node) {
  void load(boolean isReplica, DataFileLoad.Owner owner, Consumer<Position> done) {
    String rdb = settings.dbFilename.get();
    StateFile state = new StateFile(env.disk(), settings);
    try {
      // The files say at which level the node last ran; its configuration may be older.
      if (state.exists() && !env.disk().exists(aof.files().manifestPath())) {
        settings.keepFilesFor(Durability.MEMORY);
        copied.warn("At vigil-group-durability memory, a member does not load it.");
        done.accept(loadState(state));
        return;
      }
      if (settings.isMemoryOnly() && !hasAof()) {
        loader.loadRdb(rdb, true, fromRdb(isReplica, owner, done));
        return;
      }
      if (settings.isMemoryOnly()) {
        settings.keepFilesFor(Durability.EVERYSEC);
      }
      FileOrder order = order(isReplica);
      if (order == FileOrder.RDB) {
        loader.loadRdb(rdb, true, fromRdb(isReplica, owner, done));
        return;
      }
      copied.warn(CopiedFile.BESIDE_AOF);
      loader.appendOnly().run(order == FileOrder.AOF ? done : unlessForeign(done), owner);
    } catch (IOException e) {
      stop("Fatal error: can't read the data directory: " + e.getMessage());
    }
  }

  /** Returns a position that names the group and no data. */
  private Position loadState(StateFile state) {
    DataSet.Loading loading = loader.data().loadBeside();
    try {
      String group = state.readInto(loading);
      loading.commit();
      return new Position(group, 0, ReplicationStream.NO_ID, 0, 0, "");
    } catch (IOException | RdbException e) {
      loading.discard();
      env.log()
          .warning(
              "Ignoring "
                  + state.path()
                  + ": "
                  + e.getMessage()
                  + ". Users, scripts and settings come from the other nodes, or else from the"
                  + " configuration.");
      return null;
    }
  }

  /** A member trusts its AOF. A server that is about to join may have run without one lately. */
  private FileOrder order(boolean isReplica) throws IOException {
    String rdb = settings.dbFilename.get();
    if (!env.disk().exists(rdb)) {
      return FileOrder.AOF;
    }
    if (!hasAof()) {
      return FileOrder.RDB;
    }
    if (isReplica || node.isVoter() || !loader.unlisted().holdsData(rdb)) {
      return FileOrder.AOF;
    }
    if (copied.placement() != FileOrder.Placement.SAVED) {
      return settings.appendOnly.isImplied() ? FileOrder.UNKNOWN : FileOrder.AOF;
    }
    return loader.dataFiles().choose(copied, false);
  }

  private boolean hasAof() throws IOException {
    return loader.dataFiles().hasAof();
  }

  private DataFileLoad.Owner fromRdb(
      boolean isReplica, DataFileLoad.Owner owner, Consumer<Position> done) {
    return new DataFileLoad.Owner() {
      @Override
      public boolean recoversFromDamage() {
        return owner.recoversFromDamage();
      }

      @Override
      public void loaded(FileFacts facts) {
        Position position = facts == null ? null : facts.position();
        if (facts != null && !isReplica) {
          position = node.remembersGroup() ? onMember(position) : asSeed(position);
        }
        if (settings.isMemoryOnly() || convert()) {
          done.accept(position);
        }
      }
    };
  }

  /** A copy that costs this node its vote makes it start as from an emptied directory. */
  private Position onMember(Position stored) {
    if (!copied.isCopy()
        || settings.durability() != Durability.ALWAYS
        || (stored != null && node.keepsVote(stored))) {
      copied.warn(CopiedFile.ON_VOTER);
      return stored;
    }
    ReplacedFiles aside = new ReplacedFiles(env);
    try {
      aside.move(Sidecar.VOTER.path(settings));
      aside.move(Sidecar.ACKNOWLEDGED.path(settings));
    } catch (IOException e) {
      copied.warn("This node's votes cannot be set aside: " + e.getMessage() + ".");
      return stored;
    }
    env.log()
        .warning(
            "This node has a copied RDB file and no AOF, so it starts as a new node. Its votes are"
                + " now in "
                + aside.directory()
                + ". To start the group from that file, do the same on every node, or stop the"
                + " others and run CONSISTENCY ACCEPT-LOSS here.");
    return asSeed(stored);
  }

  /**
   * A lone RDB file makes this node none of the voters that it lists, so it counts as data from
   * before the group. Its copies all get the same lineage, by which the founders recognize them.
   */
  private Position asSeed(Position stored) {
    env.log()
        .notice(
            settings.dbFilename.get()
                + " becomes the group's data only if the group has yet to form."
                + CopiedFile.ADVICE);
    Position file =
        stored == null ? new Position("", 0, ReplicationStream.NO_ID, 0, 0, "") : stored;
    boolean hasView = !file.view().isEmpty();
    if (hasView && settings.vigilShards.isSet()) {
      node.seeded(stored, file.view());
      return stored; // A shard's view has its slots, and the id by which the others know it.
    }
    if (!hasView && loader.data().isEmpty()) {
      return stored;
    }
    String history = file.has(Position.EXACT) ? file.replicationId() : copied.digest();
    String lineage = file.group().isEmpty() ? history : file.group();
    // A partial resync would not bring the view back.
    Position seed =
        new Position(
                lineage, file.epoch(), file.replicationId(), file.offset(), file.database(), "")
            .with(Position.EXACT, file.has(Position.EXACT) && !hasView)
            .with(Position.SYNCED, true)
            .with(Position.MANAGED, true);
    node.seeded(seed, file.view());
    return seed;
  }

  private boolean convert() {
    try {
      loader.dataFiles().setAofAside();
    } catch (IOException e) {
      stop("Fatal error: can't set the older AOF aside: " + e.getMessage());
      return false;
    }
    return loader.dataFiles().convert();
  }

  /** An AOF that no group has written may be the leftover of a time long before the RDB file. */
  private Consumer<Position> unlessForeign(Consumer<Position> done) {
    return position -> {
      if (position != null && !position.view().isEmpty()) {
        done.accept(position);
        return;
      }
      stop(loader.dataFiles().remedyForUnknownOrder());
    };
  }

  private void stop(String reason) {
    env.log().warning(reason);
    env.host().exit(1);
  }
}
