package io.vigil.core.persist.load;

import io.vigil.core.config.Durability;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.load.FileOrder.Membership;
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
    Env env, Settings settings, DataLoader loader, CopiedFile copied, DataLoader.Owner node) {
  /** The files say at which level the node last ran; its configuration may be older. */
  private boolean ranInMemory() {
    return new StateFile(env.disk(), settings).exists() && !loader.dataFiles().hasManifest();
  }

  /** A member trusts its AOF. A server that is about to join may have run without one lately. */
  FileOrder choose(boolean isReplica) throws IOException {
    FileOrder order = FileOrder.SAVED_LATER;
    if (ranInMemory()) {
      settings.keepFilesFor(Durability.MEMORY);
    } else if (!settings.isMemoryOnly() || loader.dataFiles().hasAof()) {
      if (settings.isMemoryOnly()) {
        settings.keepFilesFor(Durability.EVERYSEC);
      }
      boolean member = isReplica || node.isVoter();
      order =
          loader.dataFiles().choose(copied, member ? Membership.MEMBER : Membership.JOINING, false);
    }
    if (order != FileOrder.UNKNOWN) {
      copied.settle();
    }
    return order;
  }

  void load(FileOrder order, boolean isReplica, DataFileLoad.Owner owner, Consumer<Position> done) {
    String rdb = settings.dbFilename.get();
    if (ranInMemory()) {
      String why = "At vigil-group-durability memory, a member does not load ";
      if (copied.isCopy()) {
        copied.warn(why + "it.");
      } else if (env.disk().exists(rdb)) {
        env.log().notice(why + rdb + "." + CopiedFile.ADVICE);
      }
      done.accept(loadState(new StateFile(env.disk(), settings)));
    } else if (order.loadsRdb()) {
      loader.loadRdb(rdb, true, fromRdb(order, isReplica, owner, done));
    } else {
      loader.appendOnly().run(order == FileOrder.UNKNOWN ? unlessForeign(done) : done, owner);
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

  private DataFileLoad.Owner fromRdb(
      FileOrder order, boolean isReplica, DataFileLoad.Owner owner, Consumer<Position> done) {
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
        if (settings.isMemoryOnly() || convert(order)) {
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

  private boolean convert(FileOrder order) {
    try {
      loader.dataFiles().giveUpAof(order);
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
        loader.dataFiles().reportSkippedRdb(FileOrder.GROUP_LOG, copied, null);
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
