package io.vigil.core.persist.load;

import io.vigil.core.persist.aof.AofRecord;
import io.vigil.core.persist.aof.AofRelation;

/**
 * The file that a start loads if it finds both an RDB file and an AOF, and the reason.
 *
 * <p>Only the files' content decides, because copying or touching a file changes its times. The
 * table in {@code docs/operate/persistence.md} states these rules for users.
 */
enum FileOrder {
  GROUP_LOG(Action.LOAD_AOF, "the AOF is the log of this node's group"),
  AOF_WENT_ON(Action.LOAD_AOF, "the AOF is at least as new"),
  COPY_IGNORED(Action.LOAD_AOF, "appendonly is yes"),
  SAVED_WITHOUT_THIS_AOF(Action.LOAD_AOF_AND_KEEP_RDB, "a server without this AOF saved that file"),
  CONFIGURED_AOF(Action.LOAD_AOF_AND_KEEP_RDB, "their order is unknown, and appendonly is yes"),
  SAVED_LATER(Action.LOAD_RDB, "the server saved it after it had stopped that AOF"),
  SAME_DATA(Action.LOAD_RDB, "both have the same data, and appendonly is no"),
  CONFIGURED_RDB(Action.LOAD_RDB, "their order is unknown, and appendonly is no"),
  COPY_RESTORED(Action.LOAD_RDB_AND_KEEP_AOF, "it was copied into place, or saved by Redis"),
  AOF_OUTDATED(Action.LOAD_RDB_AND_KEEP_AOF, "an earlier start has given the AOF up"),
  AOF_BEHIND(Action.LOAD_RDB_AND_KEEP_AOF, "it is newer"),
  UNKNOWN(Action.ASK, "");

  /** What the start does. It keeps a skipped file that may have writes which the other lacks. */
  enum Action {
    LOAD_AOF,
    LOAD_AOF_AND_KEEP_RDB,
    LOAD_RDB,
    LOAD_RDB_AND_KEEP_AOF,
    ASK
  }

  final Action action;

  /** Follows "because" in the log. */
  final String reason;

  FileOrder(Action action, String reason) {
    this.action = action;
    this.reason = reason;
  }

  boolean loadsRdb() {
    return action == Action.LOAD_RDB || action == Action.LOAD_RDB_AND_KEEP_AOF;
  }

  /** What the configuration says of the AOF. */
  enum Setting {
    ON,
    OFF,
    /** It is on, but the user has not asked for it, and may expect what Redis does without one. */
    DEFAULT
  }

  /** The node's relation to {@code vigil-group}. */
  enum Membership {
    NONE,
    /** It has the directive, but has not voted yet, and may have run alone until now. */
    JOINING,
    MEMBER
  }

  /** What the record of saves says of the RDB file. */
  enum Source {
    /** This node has saved, received or loaded it. */
    OWN,
    /** The record names another file, so somebody has put this one in place. */
    COPY,
    /** The record is missing, or an earlier release wrote it. */
    UNCLEAR
  }

  /** Who wrote the end of the AOF. */
  enum End {
    /** Vigil did, and has recorded that it stopped there. */
    CLOSED,
    /** Vigil did, and then crashed. */
    OPEN,
    /** Another server may have, since the AOF has no record, or no checksum at its end. */
    FOREIGN
  }

  /**
   * @param seconds when its snapshot began, by its content; 0 if it does not say
   * @param lastSaveSeconds the same for the last file that this node saved
   */
  record Rdb(
      String digest,
      AofRelation relation,
      Source source,
      long seconds,
      long lastSaveSeconds,
      boolean empty) {}

  /**
   * @param record {@link AofRecord#NONE} unless it is about these files or earlier ones
   * @param rewritten the record is about earlier files, as after a crash at the end of a rewrite
   * @param baseSeconds when the snapshot in its base began, by its content; 0 if it does not say
   * @param intact all files are there, as long as the record says, and not shortened by an edit
   */
  record Aof(
      AofRecord record,
      boolean rewritten,
      long bytes,
      long baseSeconds,
      End end,
      boolean empty,
      boolean intact) {}

  /**
   * @param inStep replication shows that the AOF is not behind
   * @param aofModifiedLater the one fact from the files' times, which can only lead to a question
   */
  record Snapshot(
      Setting setting,
      Membership membership,
      Rdb rdb,
      Aof aof,
      boolean inStep,
      boolean aofModifiedLater) {
    /** The record of the present files, or {@link AofRecord#NONE}. */
    private AofRecord record() {
      return aof.rewritten ? AofRecord.NONE : aof.record;
    }

    /** The AOF was kept when the RDB file was saved, or has been written since. */
    private boolean aofKnowsRdb() {
      return rdb.relation.isBeside(record()) || aof.record.rdb().equals(rdb.digest);
    }

    /** A power cut may have shortened it since, and a start may have set some files aside. */
    private boolean aofWasStopped() {
      return record().stoppedBytes() >= aof.bytes;
    }

    private boolean aofIsOutdated() {
      return record().isOutdated() && aofWasStopped();
    }

    /** The run that stopped the AOF went on to save this file, or received it in a full sync. */
    private boolean rdbContinuesAof() {
      return aofWasStopped()
          && aof.intact
          && rdb.source == Source.OWN
          && (rdb.relation.isAheadOf(record()) || rdb.relation.text().isEmpty());
    }
  }

  static FileOrder of(Snapshot at) {
    if (at.membership == Membership.MEMBER
        || (at.membership == Membership.JOINING && at.rdb.empty)) {
      return GROUP_LOG;
    }
    if (at.rdb.source == Source.COPY) {
      return ofCopy(at);
    }
    FileOrder order = byRecords(at);
    return order == UNKNOWN ? ofOtherServer(at) : order;
  }

  private static FileOrder ofCopy(Snapshot at) {
    if (at.membership == Membership.JOINING) {
      return at.setting == Setting.ON ? COPY_IGNORED : UNKNOWN;
    }
    // Redis may have run here with an AOF, and then its save is no restore.
    boolean bothForeign = at.rdb.relation.text().isEmpty() && at.aof.end == End.FOREIGN;
    if (at.aofIsOutdated() || (at.setting != Setting.ON && !bothForeign)) {
      return COPY_RESTORED;
    }
    if (at.setting != Setting.ON) {
      return at.aof.baseSeconds > at.rdb.seconds ? UNKNOWN : bySetting(at);
    }
    if ((at.aof.empty && !at.rdb.empty)
        || at.rdb.relation.isAheadOf(at.record())
        || (at.aofWasStopped() && !at.aofKnowsRdb())) {
      return COPY_RESTORED;
    }
    if (at.aofKnowsRdb()
        || at.inStep
        || at.rdb.seconds < Math.max(1, Math.max(at.aof.baseSeconds, at.rdb.lastSaveSeconds))) {
      return COPY_IGNORED;
    }
    return bothForeign ? CONFIGURED_AOF : UNKNOWN;
  }

  /** Uses what Vigil has written about each file into the other. */
  private static FileOrder byRecords(Snapshot at) {
    AofRelation relation = at.rdb.relation;
    long savedBytes = relation.bytesOf(at.record());
    if (savedBytes == at.aof.bytes) {
      return same(at);
    }
    if (at.aofIsOutdated()) {
      return AOF_OUTDATED;
    }
    // The AOF has lost its end. A user who asks for an AOF means that.
    if (savedBytes > at.aof.bytes && at.aof.intact && at.setting != Setting.ON) {
      return AOF_BEHIND;
    }
    if (at.aofKnowsRdb() && !relation.isAheadOf(at.record())) {
      return AOF_WENT_ON;
    }
    if (at.aofWasStopped() || relation.isAheadOf(at.record())) {
      return at.rdbContinuesAof() ? SAVED_LATER : AOF_BEHIND;
    }
    boolean ordered = at.rdb.source == Source.OWN || !relation.text().isEmpty();
    if (at.setting != Setting.ON
        && relation.isBesideAnother(at.record())
        && at.rdb.seconds > at.aof.baseSeconds) {
      return SAVED_WITHOUT_THIS_AOF;
    }
    if (relation.isBesideAny() || (ordered && at.aof.rewritten)) {
      return AOF_WENT_ON;
    }
    if (!ordered || at.record().equals(AofRecord.NONE) || at.record().stoppedBytes() >= 0) {
      return UNKNOWN;
    }
    // This AOF was never stopped, so the save is a neighbour's, or the AOF has been put in place.
    if (relation.isAheadOfAny() && at.setting != Setting.ON) {
      return AOF_BEHIND;
    }
    return relation.text().isEmpty() ? AOF_WENT_ON : SAVED_WITHOUT_THIS_AOF;
  }

  /** Redis or an earlier release has written at least one of the files. */
  private static FileOrder ofOtherServer(Snapshot at) {
    if (at.inStep || (at.rdb.empty && at.setting == Setting.ON)) {
      return same(at);
    }
    if (at.rdb.seconds > 0 && at.aof.baseSeconds > at.rdb.seconds) {
      return AOF_WENT_ON;
    }
    if (at.aof.end == End.CLOSED) {
      return at.setting == Setting.ON ? UNKNOWN : AOF_BEHIND;
    }
    return bySetting(at);
  }

  private static FileOrder same(Snapshot at) {
    return at.setting == Setting.OFF ? SAME_DATA : AOF_WENT_ON;
  }

  /** A written setting loads the file that Redis would. */
  private static FileOrder bySetting(Snapshot at) {
    return switch (at.setting) {
      case ON -> CONFIGURED_AOF;
      case OFF -> at.aofModifiedLater ? UNKNOWN : CONFIGURED_RDB;
      case DEFAULT -> UNKNOWN;
    };
  }
}
