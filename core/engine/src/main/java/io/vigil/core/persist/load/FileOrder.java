package io.vigil.core.persist.load;

import io.vigil.core.persist.aof.AofRecord;
import io.vigil.core.persist.aof.AofRelation;

/** Which has the data that a start should serve, if there is both an RDB file and an AOF. */
enum FileOrder {
  AOF,
  RDB,
  /** The configuration decides, and nothing is lost. */
  EITHER,
  UNKNOWN;

  /** What the configuration says of the AOF. */
  enum Setting {
    ON,
    OFF,
    /** It is on, but the user has not asked for it, and may expect what Redis does without one. */
    DEFAULT
  }

  /** How the RDB file came to be where it is. */
  enum Placement {
    SAVED,
    COPIED,
    /** It is the last save with its old modification time, but in a new file. */
    MOVED
  }

  /**
   * A file's times, which are 0 if unknown.
   *
   * @param seconds when its snapshot began, by its content
   */
  record Times(long seconds, long modifiedMs) {}

  record Rdb(
      String digest, AofRelation relation, Placement placement, Times times, boolean empty) {}

  /**
   * @param record {@link AofRecord#NONE} unless there is one about these files
   * @param modifiedMs the latest time of any of its files
   * @param intact all files are there, and as long as the record says
   */
  record Aof(
      AofRecord record, long bytes, Times base, long modifiedMs, boolean empty, boolean intact) {}

  /**
   * @param inStep replication shows that the AOF is not behind
   */
  record Snapshot(Setting setting, Rdb rdb, Aof aof, boolean inStep) {}

  static FileOrder of(Snapshot at) {
    if (at.rdb.placement == Placement.SAVED) {
      return byAge(at);
    }
    if (at.setting == Setting.ON) {
      // A written 'appendonly yes' has never let an older copy replace data.
      return (at.aof.empty && !at.rdb.empty) || byAge(at) == RDB ? RDB : AOF;
    }
    if (at.rdb.placement == Placement.COPIED) {
      return RDB;
    }
    // A move and a restore look alike, which matters only if the AOF has more.
    return byAge(at) == AOF ? UNKNOWN : RDB;
  }

  private static FileOrder byAge(Snapshot at) {
    AofRecord record = at.aof.record;
    AofRelation relation = at.rdb.relation;
    if (relation.bytesOf(record) == at.aof.bytes) {
      return EITHER;
    }
    // A power cut has taken writes that the save has. A user who asks for an AOF may mean the cut.
    if (relation.bytesOf(record) > at.aof.bytes && at.aof.intact && at.setting != Setting.ON) {
      return RDB;
    }
    if (relation.isAheadOf(record)) {
      return RDB;
    }
    if (record.rdb().equals(at.rdb.digest)) {
      return AOF;
    }
    if (record.stoppedBytes() == at.aof.bytes) {
      return relation.isBeside(record) ? AOF : RDB;
    }
    // An AOF that was never stopped is the later one, or else somebody has restored it.
    boolean neverStopped = !record.equals(AofRecord.NONE) && record.stoppedBytes() < 0;
    if (at.rdb.placement != Placement.COPIED
        && (relation.isBesideAny() || (neverStopped && !relation.text().isEmpty()))) {
      return AOF;
    }
    if (at.inStep || (at.rdb.empty && at.setting == Setting.ON)) {
      return EITHER;
    }
    return byTimes(at.rdb.times, at.aof);
  }

  /** For files of other servers. Copying a file can only make its modification time later. */
  private static FileOrder byTimes(Times rdb, Aof aof) {
    if (rdb.seconds == 0) {
      return UNKNOWN;
    }
    if (aof.base.seconds > rdb.seconds) {
      return AOF;
    }
    if (aof.modifiedMs > 0 && aof.modifiedMs < rdb.seconds * 1000) {
      return RDB;
    }
    boolean timesKept = aof.base.modifiedMs > 0 && aof.base.modifiedMs / 1000 <= rdb.seconds;
    return timesKept && aof.modifiedMs > rdb.modifiedMs ? AOF : UNKNOWN;
  }
}
