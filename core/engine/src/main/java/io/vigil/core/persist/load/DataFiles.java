package io.vigil.core.persist.load;

import io.vigil.core.base.Sequences;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Env;
import io.vigil.core.env.FileKeeper;
import io.vigil.core.env.Log;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.AofRecord;
import io.vigil.core.persist.aof.AofRelation;
import io.vigil.core.persist.aof.AofScan;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.core.persist.aof.ManifestException;
import io.vigil.core.persist.aof.PositionAnnotations;
import io.vigil.core.persist.load.FileOrder.Action;
import io.vigil.core.persist.load.FileOrder.End;
import io.vigil.core.persist.load.FileOrder.Membership;
import io.vigil.core.persist.load.FileOrder.Setting;
import io.vigil.core.persist.load.FileOrder.Source;
import io.vigil.core.persist.store.FileStamp;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.ReplacedFiles;
import io.vigil.core.persist.store.SaveRecord;
import io.vigil.core.propagation.Position;
import java.io.IOException;
import java.util.List;

/**
 * The RDB file and the AOF as a start finds them. It chooses the one with the newest data, whatever
 * {@code appendonly} says, and sees to it that the other one cannot be taken for newer later on.
 */
record DataFiles(Env env, Persistence persistence, AppendOnlyFile aof, UnlistedFiles unlisted) {
  private Settings settings() {
    return persistence.settings();
  }

  private String rdb() {
    return settings().dbFilename.get();
  }

  boolean hasManifest() {
    return env.disk().exists(aof.files().manifestPath());
  }

  boolean hasAof() throws IOException {
    return hasManifest()
        || env.disk().exists(aof.files().fileName())
        || !aof.files().find().isEmpty();
  }

  /** Deletes the files that a crash has left before the first manifest, or after the last one. */
  void removeUnfinishedAof() throws IOException {
    if (hasManifest() || !settings().appendOnly.get()) {
      return;
    }
    if (aof.files().readRecord().isUnfinished()) {
      for (Segment each : aof.files().find()) {
        env.log().notice("Removing " + each.name() + ", which is part of an unfinished AOF");
        env.disk().delete(aof.files().path(each.name()));
      }
    }
  }

  /** Chooses a file. If that skips another, the log says so. */
  FileOrder choose(CopiedFile copied, Membership membership, boolean isVoter) throws IOException {
    boolean on = settings().appendOnly.get();
    boolean hasRdb = env.disk().exists(rdb());
    FileOrder configured = on ? FileOrder.AOF_WENT_ON : FileOrder.SAVED_LATER;
    if (on && !(hasRdb && hasAof())) {
      return hasRdb ? FileOrder.SAVED_LATER : FileOrder.AOF_WENT_ON;
    }
    Manifest manifest;
    try {
      manifest = aof.files().readManifest();
    } catch (ManifestException reportedByTheLoad) {
      boolean restores =
          membership == Membership.NONE
              && setting() != Setting.ON
              && copied.source() == Source.COPY;
      return restores ? follow(FileOrder.COPY_RESTORED, copied) : configured;
    }
    AofRecord stored = aof.files().readRecord();
    if (paths(manifest).isEmpty() || !(on || isOwn(stored.about(manifest)))) {
      return configured;
    }
    if (!hasRdb) {
      return withoutRdb(stored.about(manifest));
    }
    FileStamp stamp;
    try {
      stamp = persistence.saveRecord().stamp();
    } catch (IOException e) {
      env.log().warning("Cannot read " + rdb() + ": " + e.getMessage());
      boolean asks = setting() == Setting.DEFAULT && membership != Membership.MEMBER;
      return asks ? FileOrder.UNKNOWN : configured;
    }
    AofRelation relation = new AofRelation(stamp.aof());
    FileOrder.Aof found = describe(manifest, stored, relation, isVoter);
    copied.adoptIfCopiedWith(found.record(), found.bytes());
    List<String> paths = paths(manifest);
    return follow(
        FileOrder.of(
            new FileOrder.Snapshot(
                isVoter && on ? Setting.ON : setting(),
                membership,
                new FileOrder.Rdb(
                    stamp.digest(),
                    relation,
                    copied.source(),
                    stamp.seconds(),
                    copied.lastSaveSeconds(),
                    !unlisted.holdsData(rdb())),
                found,
                // A voter's AOF is its log, which its votes rest on.
                isVoter || stamp.has(Position.HAS_VIEW) || endsAt(paths, stamp.position()),
                isModifiedLater(paths, stamp))),
        copied);
  }

  /** Writes the one line about the file that is skipped, and keeps a copy if the order says so. */
  private FileOrder follow(FileOrder order, CopiedFile copied) throws IOException {
    String kept = null;
    if (order.action == Action.LOAD_AOF_AND_KEEP_RDB) {
      ReplacedFiles aside = new ReplacedFiles(env);
      aside.copy(rdb());
      copied.treatAsOwn();
      kept = aside.directory();
    }
    if (order.loadsRdb()) {
      reportSkippedAof(order);
    } else if (order != FileOrder.UNKNOWN) {
      reportSkippedRdb(order, copied, kept);
    }
    return order;
  }

  /** {@code keptIn} is the directory with a copy of the file, or null. */
  void reportSkippedRdb(FileOrder order, CopiedFile copied, String keptIn) {
    String kept = keptIn == null ? "The next save overwrites it." : keptIn + " has a copy of it.";
    String steps =
        " To load it instead, run SHUTDOWN NOSAVE, move " + aofNames() + " away, and start again.";
    boolean isCopy = copied.source() == Source.COPY;
    env.log().log(
        isCopy || order.action != Action.LOAD_AOF ? Log.Level.WARNING : Log.Level.NOTICE,
        (isCopy ? copied.subject() : "")
            + ("Loading the AOF in " + aof.files().directory() + " and not " + rdb())
            + (", because " + order.reason + ". " + kept)
            + (order == FileOrder.GROUP_LOG ? "" : steps)
            + (order == FileOrder.GROUP_LOG || isCopy ? CopiedFile.ADVICE : ""));
  }

  private void reportSkippedAof(FileOrder order) {
    boolean on = settings().appendOnly.get();
    String steps;
    if (!on) {
      steps = "stop the server, move " + rdb() + " away, and start with 'appendonly yes'.";
    } else if (order.action == Action.LOAD_RDB_AND_KEEP_AOF) {
      steps =
          ("stop the server, move " + rdb() + " and " + aofNames() + " away, and move the files in")
              + (" the newest " + FileKeeper.REPLACED + "* to " + aof.files().directory() + ".");
    } else {
      steps = null;
    }
    env.log().log(
        on && steps != null ? Log.Level.WARNING : Log.Level.NOTICE,
        ("Loading " + rdb() + " and not the AOF in " + aof.files().directory())
            + (", because " + order.reason + ". ")
            + (steps == null ? "A new AOF replaces it." : "To load the AOF instead, " + steps));
  }

  /** Other servers may have their AOFs in the same directory. */
  private String aofNames() {
    return hasManifest() ? aof.files().path(aof.files().fileName()) + ".*" : aof.files().fileName();
  }

  private Setting setting() {
    if (!settings().appendOnly.get()) {
      return Setting.OFF;
    }
    return settings().appendOnly.isImplied() ? Setting.DEFAULT : Setting.ON;
  }

  /** With the single file of Redis 6.2 if there is no manifest. */
  private List<String> paths(Manifest manifest) {
    AofFiles files = aof.files();
    return manifest.toLoad().isEmpty() && env.disk().exists(files.fileName())
        ? List.of(files.fileName())
        : manifest.toLoad().stream().map(each -> files.path(each.name())).toList();
  }

  /** A server that has no AOF may share its directory with one that has. */
  private boolean isOwn(AofRecord record) {
    if (aof.lock.isDenied()) {
      return false;
    }
    return record.equals(AofRecord.NONE)
        ? DefaultAof.isNamedAfterRdb(settings())
        : record.owner().equals(AofRecord.ownerFor(rdb()));
  }

  /**
   * For a server without an AOF and without an RDB file. Deleting that file empties such a server,
   * and one that never saves takes over only the AOF of its last run.
   */
  private FileOrder withoutRdb(AofRecord record) throws IOException {
    List<SaveRecord.Entry> saved = persistence.saveRecord().read();
    boolean ofLastRun = !record.equals(AofRecord.NONE) && record.stoppedBytes() < 0;
    if ((saved == null || saved.isEmpty())
        && (ofLastRun || !settings().savePoints.get().isEmpty())) {
      return FileOrder.AOF_WENT_ON;
    }
    env.log()
        .notice(
            ("Starting empty and not from the AOF in "
                    + aof.files().directory()
                    + ", because there")
                + (" is no " + rdb() + ". To load the AOF, start with 'appendonly yes'."));
    return FileOrder.SAVED_LATER;
  }

  private boolean endsAt(List<String> paths, Position position) throws IOException {
    if (position == null || position.offset() == 0 || !env.disk().exists(Sequences.last(paths))) {
      return false;
    }
    try (Disk.DiskFile file = env.disk().open(Sequences.last(paths))) {
      return PositionAnnotations.lastOffset(file) == position.offset();
    }
  }

  private FileOrder.Aof describe(
      Manifest manifest, AofRecord stored, AofRelation saved, boolean isVoter) throws IOException {
    List<String> paths = paths(manifest);
    long bytes = 0;
    boolean empty = !isVoter;
    for (String path : paths) {
      if (env.disk().exists(path)) {
        try (Disk.DiskFile file = env.disk().open(path)) {
          bytes += file.size();
        }
      }
      empty = empty && env.disk().exists(path) && !unlisted.holdsData(path);
    }
    String first = paths.get(0);
    long seconds =
        env.disk().exists(first)
            ? FileStamp.of(env.disk(), persistence.types(), first).seconds()
            : 0;
    AofRecord record = stored.about(manifest);
    boolean intact =
        paths.stream().allMatch(env.disk()::exists)
            && record.compare(aof.files(), manifest) == null
            && (saved.bytesOf(record) <= bytes || !isEdited(Sequences.last(paths)));
    End end = End.FOREIGN;
    if (record.endsAt(bytes)) {
      end = End.CLOSED;
    } else if (!record.equals(AofRecord.NONE) && !aof.files().hasUncheckedEnd(manifest)) {
      end = End.OPEN;
    }
    boolean rewritten = stored.precedes(manifest);
    return new FileOrder.Aof(
        rewritten ? stored : record, rewritten, bytes, seconds, end, empty, intact);
  }

  /** Tells a file from which commands have been deleted from one that only lacks its end. */
  private boolean isEdited(String path) throws IOException {
    try (Disk.DiskFile file = env.disk().open(path)) {
      AofScan scan = new AofScan(file);
      scan.findGarbledTail(true, false);
      AofScan.Verdict verdict = scan.step();
      while (verdict == null) {
        verdict = scan.step();
      }
      return verdict.fault() == AofScan.Fault.DAMAGE;
    }
  }

  /** A base that was modified after the save began shows that a copy has changed all times. */
  private boolean isModifiedLater(List<String> paths, FileStamp rdb) {
    return modifiedMs(paths.get(0)) / 1000 <= rdb.seconds()
        && modifiedMs(Sequences.last(paths)) > modifiedMs(rdb());
  }

  private long modifiedMs(String path) {
    return env.disk().status(path).modifiedNanos() / 1_000_000;
  }

  String remedyForUnknownOrder() {
    return "Fatal error: this server has both "
        + rdb()
        + " and an AOF, and cannot tell which is current. Move "
        + rdb()
        + " away and set 'appendonly yes' to load the AOF, or move "
        + aofNames()
        + " away to load "
        + rdb()
        + ".";
  }

  /** The RDB file has been loaded, and will become a new AOF. */
  void giveUpAof(FileOrder order) throws IOException {
    if (!hasAof()) {
      return;
    }
    Manifest manifest;
    try {
      manifest = aof.files().readManifest();
    } catch (ManifestException keptWithTheRest) {
      manifest = Manifest.EMPTY;
    }
    aof.found(manifest);
    if (order.action == Action.LOAD_RDB_AND_KEEP_AOF) {
      // After a crash between two of the moves, the next start must choose the RDB file again.
      aof.recorder.startedWithout(aof.files().readRecord().about(manifest), false);
      aof.found(Manifest.EMPTY);
      setAofAside();
    }
  }

  private void setAofAside() throws IOException {
    AofFiles files = aof.files();
    ReplacedFiles aside = new ReplacedFiles(env);
    aside.move(files.fileName());
    for (Segment each : files.find()) {
      aside.move(files.path(each.name()));
    }
    aside.move(files.manifestPath());
    aside.move(files.recordPath());
    env.log()
        .warning(
            rdb() + " takes the place of the AOF, whose files are now in " + aside.directory());
  }

  /** Writes the loaded data to a new AOF; false if the node has stopped. */
  boolean convert() {
    env.log().notice("Writing the data of " + rdb() + " to a new AOF.");
    try {
      aof.start(aof.manifest().retired(), 0, 0, AofScan.Verdict.unchecked(0));
      return true;
    } catch (IOException e) {
      return DefaultAof.survives(e, env, settings(), aof);
    }
  }

  /**
   * The node runs without an AOF, so any later RDB file is newer than one that is left.
   *
   * @param newest whether the AOF counts until then
   */
  void goOnWithoutAof(boolean newest) {
    try {
      AofRecord record = aof.files().readRecord().about(aof.manifest());
      if (isOwn(record)) {
        aof.recorder.startedWithout(record, newest);
      }
    } catch (IOException e) {
      env.log().warning("Cannot read " + aof.files().recordPath() + ": " + e.getMessage());
    }
  }
}
