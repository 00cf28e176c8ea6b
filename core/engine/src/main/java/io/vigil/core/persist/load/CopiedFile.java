package io.vigil.core.persist.load;

import io.vigil.core.base.Sequences;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofRecord;
import io.vigil.core.persist.aof.AofRelation;
import io.vigil.core.persist.load.DataLoader.Origin;
import io.vigil.core.persist.load.FileOrder.Placement;
import io.vigil.core.persist.store.FileStamp;
import io.vigil.core.persist.store.SaveRecord;
import io.vigil.core.persist.store.SaveRecord.Entry;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.propagation.RestoreId;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;

/** Finds out at the start whether somebody has copied the RDB file into place, as a restore. */
public final class CopiedFile {
  /** For the log, wherever a copied file does not become the deployment's data. */
  public static final String ADVICE =
      " To restore the file, run 'vigil backup restore --from FILE -h HOST -p PORT' against the"
          + " running deployment. If that cannot start, use preload-file.";

  static final String BESIDE_AOF =
      "The node loads its AOF instead, and its next save overwrites the file.";
  static final String ON_VOTER = "It does not replace the data that other nodes of the group have.";
  private static final String AFTER_HAND_OVER =
      " was written again, but is the file that this node saved at its hand-over. Its successor's"
          + " data will replace it.";
  private static final String ON_REPLICA =
      "This node is a replica, so its primary's data will replace the file.";

  private final Env env;
  private final SaveRecord record;
  private final boolean managed;
  private boolean usedDirectory;
  private boolean unrecorded;
  private FileSource source = FileSource.OWN;
  private FileStamp stamp;
  private Entry known;
  private Placement placement = Placement.SAVED;

  /** The deployment to which this node's own saves belong, if the record names one. */
  private List<String> groups = List.of();

  /** {@code managed} is true in a cluster, and if Sentinels watched the node in its last run. */
  CopiedFile(Env env, SaveRecord record, boolean managed) {
    this.env = env;
    this.record = record;
    this.managed = managed;
  }

  /** Call before the load. {@code handedOverMs} is 0 unless the last run ended in a hand-over. */
  void examine(boolean isVoter, long handedOverMs) {
    usedDirectory = managed || isVoter || record.exists();
    try {
      stamp = record.stamp();
      if (stamp == null) {
        return;
      }
      List<Entry> recorded = record.read();
      unrecorded = recorded == null;
      if (recorded != null && recorded.isEmpty()) {
        // No file from before the record began can be this node's first save.
        recorded = List.of(new Entry("", record.modifiedMs(record.path()) / 1000, "", null, 0));
      }
      if (recorded != null) {
        groups = recorded.stream().map(Entry::group).filter(id -> !id.isEmpty()).toList();
      }
      source = FileSource.of(stamp, recorded, usedDirectory);
      known = FileSource.find(stamp, recorded);
      if (known == null && isCopy() && !unrecorded) {
        placement = Placement.COPIED;
      }
      if (known != null && isRewritten(known, record.writtenMs(record.rdbPath()))) {
        if (FileSource.isFinalSave(record.modifiedMs(record.path()), handedOverMs)) {
          env.log().warning(record.rdbPath() + AFTER_HAND_OVER + ADVICE);
        } else {
          boolean written = isRewritten(known, record.modifiedMs(record.rdbPath()));
          placement = written ? Placement.COPIED : Placement.MOVED;
          source = FileSource.COPY;
          known = null;
        }
      }
      if (!isCopy() && (known == null || recorded.size() > 1)) {
        note(null);
      }
    } catch (IOException e) {
      env.log().notice("Cannot use " + record.path() + ": " + e.getMessage());
    }
  }

  private boolean isRewritten(Entry entry, long fileMs) {
    return FileSource.isRewritten(entry.recordedMs(), record.modifiedMs(record.path()), fileMs);
  }

  /**
   * A file that was put in place together with its own AOF is no restore by itself, since that AOF
   * has its data and the writes after them. It then counts as this node's save.
   *
   * @param base the path of the AOF's first file
   */
  void adoptIfCopiedWith(AofRecord aof, String base) throws IOException {
    if (placement == Placement.SAVED || !new AofRelation(stamp.aof()).isBeside(aof)) {
      return;
    }
    List<Entry> recorded = record.read();
    long recordMs = record.modifiedMs(record.path());
    long recordedMs = recorded.isEmpty() ? recordMs : Sequences.last(recorded).recordedMs();
    long baseMs = record.writtenMs(base);
    // The original base was complete before the save began.
    boolean isCopy = baseMs / 1000 > stamp.seconds();
    if (isCopy && baseMs > recordMs && FileSource.isInPlace(recordedMs, recordMs)) {
      env.log().notice(record.rdbPath() + " was put in place together with its AOF.");
      source = FileSource.OWN;
      placement = Placement.SAVED;
      note(null);
    }
  }

  /** A copy counts only with evidence, and only at the first start that loads it. */
  Placement placement() {
    return placement;
  }

  /** As at the first start after an upgrade, since releases up to 0.6.0 kept no record. */
  boolean mayBeForeign() {
    return managed && unrecorded;
  }

  boolean isCopy() {
    return source == FileSource.COPY;
  }

  /** Without Sentinels or a cluster, nothing keeps a primary's file from winning anyway. */
  boolean mayMeetSafeguards() {
    return isCopy() && (managed || !usedDirectory || known != null);
  }

  Origin ordinaryOrigin() {
    return source == FileSource.UNKNOWN ? Origin.UNKNOWN_FILE : Origin.OWN_FILES;
  }

  /** The node goes on from this file as from one of its own. */
  void adopt() {
    if (unrecorded && !isCopy()) {
      env.log()
          .notice(
              "This node has no record of "
                  + record.rdbPath()
                  + ". If that is a backup, the other nodes may keep their own data."
                  + ADVICE);
    }
    if (isCopy()) {
      note(null);
    }
  }

  void warn(String consequence) {
    if (isCopy()) {
      env.log().warning(subject() + consequence + ADVICE);
    }
  }

  private String subject() {
    return record.rdbPath() + " is not the file that this node last wrote. ";
  }

  /** The copy is loaded. It gets a position that names no group, wherever it was taken. */
  void loaded(
      Position stored, boolean isReplica, long successorEpoch, BiConsumer<Position, Origin> done) {
    long nowMs = env.clock().wallMs();
    // Redis makes no hand-over at shutdown, so there this node would still be the primary.
    long undoneEpoch = unrecorded || isSavedSince(stored, successorEpoch) ? 0 : successorEpoch;
    RestoreId id =
        undoneEpoch > 0 || !isReplica ? new RestoreId(nowMs, undoneEpoch, true) : RestoreId.NONE;
    if (known == null) {
      note(id);
    } else {
      id = known.copy().isRecent(nowMs) ? known.copy() : RestoreId.NONE;
    }
    boolean restores = !id.equals(RestoreId.NONE);
    boolean seeds = isReplica && !restores;
    boolean guarded = managed || (known == null && stamp.has(Position.MANAGED));
    Position position = new Position("", 0, ReplicationStream.NO_ID, 0, 0, "");
    if (seeds && stored != null && stored.has(Position.EXACT)) {
      // A recent copy spares a new replica the full sync.
      position =
          new Position("", 0, stored.replicationId(), stored.offset(), stored.database(), "")
              .with(Position.EXACT, true);
    }
    if (seeds) {
      warn(ON_REPLICA);
    } else if (guarded && restores) {
      env.log()
          .warning(
              subject()
                  + "It replaces the other nodes' data if they were stopped too, and have no other"
                  + " primary.");
    }
    done.accept(
        position.with(Position.SYNCED, !seeds).with(Position.MANAGED, guarded).withRestore(id),
        restores || seeds ? Origin.COPY : Origin.OWN_FILES);
  }

  /** A file that a successor has saved only seeds this node, so it must not undo later writes. */
  private boolean isSavedSince(Position stored, long epoch) {
    return stored != null && stored.epoch() >= epoch && groups.contains(stored.group());
  }

  private void note(RestoreId copy) {
    // A file with another machine's later time would look rewritten at every start.
    long nowMs = env.clock().wallMs();
    boolean fromFuture = record.modifiedMs(record.rdbPath()) > nowMs;
    try {
      record.write(Entry.of(stamp, copy, fromFuture ? 0 : nowMs));
    } catch (IOException e) {
      env.log().notice("Cannot write " + record.path() + ": " + e.getMessage());
    }
  }

  /** The same on all nodes that have this file; empty if it could not be read. */
  String digest() {
    return stamp == null ? "" : stamp.digest();
  }
}
