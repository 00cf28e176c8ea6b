package io.vigil.core.persist.load;

import io.vigil.core.config.Durability;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofScan;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.FileFacts;
import io.vigil.core.persist.store.ReplacedFiles;
import io.vigil.core.persist.store.Sidecar;
import io.vigil.core.persist.store.StateFile;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Loads the files of a node with {@code vigil-group}. That line turns the AOF on, so unlike {@code
 * appendonly yes} it must not hide the RDB file of a server that has had no AOF.
 */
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
      if (env.disk().exists(rdb) && !hasAof()) {
        loader.loadRdb(rdb, true, fromRdb(isReplica, owner, done));
        return;
      }
      copied.warn(CopiedFile.BESIDE_AOF);
      boolean mayHideRdb =
          !isReplica
              && !node.isVoter()
              && settings.appendOnly.isImplied()
              && env.disk().exists(rdb)
              && loader.unlisted().holdsData(rdb);
      loader.appendOnly().run(mayHideRdb ? unlessForeign(done) : done, owner);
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

  /**
   * True for the directory that {@code vigil backup restore} wrote, which any server starts from.
   */
  boolean hasOnlySeed() {
    String rdb = settings.dbFilename.get();
    byte[] head = new byte[RdbFormat.SIGNATURE_BYTES + 2 + RdbFormat.SEED_FIELD.length()];
    try {
      if (!env.disk().exists(rdb) || hasAof()) {
        return false;
      }
      try (DiskFile file = env.disk().open(rdb)) {
        file.readFully(head, 0, head.length);
      }
    } catch (IOException e) {
      return false; // The usual start reports it.
    }
    return new String(head, StandardCharsets.ISO_8859_1).endsWith(RdbFormat.SEED_FIELD);
  }

  private boolean hasAof() throws IOException {
    return env.disk().exists(aof.files().manifestPath())
        || env.disk().exists(settings.appendFilename.get())
        || !aof.files().find().isEmpty();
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
        if (facts != null && settings.vigilGroup.isSet() && !isReplica) {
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
    env.log().notice("Writing the data of " + settings.dbFilename.get() + " to a new AOF.");
    try {
      aof.start(Manifest.EMPTY, 0, 0, AofScan.Verdict.unchecked(0));
      return true;
    } catch (IOException e) {
      stop("Can't open or create the append-only file: " + e.getMessage());
      return false;
    }
  }

  /** An AOF that no group has written may be the leftover of a time long before the RDB file. */
  private Consumer<Position> unlessForeign(Consumer<Position> done) {
    return position -> {
      if (position != null && !position.view().isEmpty()) {
        done.accept(position);
        return;
      }
      String rdb = settings.dbFilename.get();
      stop(
          "Fatal error: this server has both "
              + rdb
              + " and an AOF, and vigil-group cannot tell which is current. Set 'appendonly yes' to"
              + " load the AOF, or move "
              + aof.files().directory()
              + " away to load "
              + rdb
              + ".");
    };
  }

  private void stop(String reason) {
    env.log().warning(reason);
    env.host().exit(1);
  }
}
