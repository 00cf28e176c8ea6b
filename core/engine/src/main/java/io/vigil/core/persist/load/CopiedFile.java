package io.vigil.core.persist.load;

import io.vigil.core.base.Sequences;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofRecord;
import io.vigil.core.persist.aof.AofRelation;
import io.vigil.core.persist.load.DataLoader.Origin;
import io.vigil.core.persist.load.FileOrder.Source;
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

  static final String ON_VOTER = "It does not replace the data that other nodes of the group have.";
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
  private List<Entry> recorded = List.of();

  /** The deployment to which this node's own saves belong, if the record names one. */
  private List<String> groups = List.of();

  /** {@code managed} is true in a cluster, and if Sentinels watched the node in its last run. */
  CopiedFile(Env env, SaveRecord record, boolean managed) {
    this.env = env;
    this.record = record;
    this.managed = managed;
  }

  /** Call before the load. It changes no file. */
  void examine(boolean isVoter) {
    usedDirectory = managed || isVoter || record.exists();
    try {
      stamp = record.stamp();
      if (stamp == null) {
        return;
      }
      List<Entry> entries = record.read();
      unrecorded = entries == null;
      recorded = unrecorded ? List.of() : entries;
      groups = recorded.stream().map(Entry::group).filter(id -> !id.isEmpty()).toList();
      source = FileSource.of(stamp, entries, usedDirectory);
      known = FileSource.find(stamp, entries);
    } catch (IOException e) {
      env.log().notice("Cannot use " + record.path() + ": " + e.getMessage());
    }
  }

  /**
   * Records a file that is no copy as the node's own. That changes {@link #source()} for later
   * starts, so call it only once this start has chosen a file.
   */
  void settle() {
    if (stamp != null && !isCopy() && !recorded.equals(List.of(Entry.of(stamp, null)))) {
      note(null);
    }
  }

  /**
   * A file that was put in place together with its own AOF is no restore by itself, since that AOF
   * has its data and the writes after them. It shows in an AOF that the last save does not fit.
   */
  void adoptIfCopiedWith(AofRecord aof, long aofBytes) {
    boolean belongs =
        source() == Source.COPY
            && aof.stoppedBytes() < 0
            && (new AofRelation(stamp.aof()).isBeside(aof) || aof.rdb().equals(stamp.digest()));
    if (belongs
        && recorded.stream()
            .noneMatch(
                last ->
                    last.isFromEarlierRelease()
                        || new AofRelation(last.aof()).fits(aof, aofBytes))) {
      env.log().notice(record.rdbPath() + " was put in place together with its AOF.");
      treatAsOwn();
    }
  }

  /** The file counts as no copy from now on. */
  void treatAsOwn() {
    source = FileSource.OWN;
  }

  /** A copy counts only with evidence, and only until a start has loaded it. */
  Source source() {
    if (known != null) {
      return known.isFromEarlierRelease() ? Source.UNCLEAR : Source.OWN;
    }
    return isCopy() && !unrecorded ? Source.COPY : Source.UNCLEAR;
  }

  /** When the node's last save began, by that file's content; 0 if there was none. */
  long lastSaveSeconds() {
    return recorded.isEmpty() ? 0 : Sequences.last(recorded).seconds();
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

  String subject() {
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
    try {
      record.write(Entry.of(stamp, copy));
    } catch (IOException e) {
      env.log().notice("Cannot write " + record.path() + ": " + e.getMessage());
    }
  }

  /** The same on all nodes that have this file; empty if it could not be read. */
  String digest() {
    return stamp == null ? "" : stamp.digest();
  }
}
