package io.vigil.core.persist.load;

import io.vigil.core.base.Sequences;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.AofRecord;
import io.vigil.core.persist.aof.AofRelation;
import io.vigil.core.persist.aof.AofScan;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.core.persist.aof.ManifestException;
import io.vigil.core.persist.aof.PositionAnnotations;
import io.vigil.core.persist.load.FileOrder.Placement;
import io.vigil.core.persist.load.FileOrder.Setting;
import io.vigil.core.persist.load.FileOrder.Times;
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

  boolean hasAof() throws IOException {
    return env.disk().exists(aof.files().manifestPath())
        || env.disk().exists(aof.files().fileName())
        || !aof.files().find().isEmpty();
  }

  /** {@link FileOrder#AOF} or {@link FileOrder#RDB}, or else unknown for an implied AOF. */
  FileOrder choose(CopiedFile copied, boolean isVoter) throws IOException {
    boolean on = settings().appendOnly.get();
    FileOrder configured = on ? FileOrder.AOF : FileOrder.RDB;
    if (on && !hasAof()) {
      return env.disk().exists(rdb()) ? FileOrder.RDB : FileOrder.AOF;
    }
    Manifest manifest;
    try {
      manifest = aof.files().readManifest();
    } catch (ManifestException reportedByTheLoad) {
      return setting() != Setting.ON && copied.placement() == Placement.COPIED
          ? FileOrder.RDB
          : configured;
    }
    List<String> paths = paths(manifest);
    AofRecord record = aof.files().readRecord().about(manifest);
    if (paths.isEmpty() || !(on || isOwn(record))) {
      return configured;
    }
    FileStamp stamp;
    try {
      stamp = persistence.saveRecord().stamp();
    } catch (IOException e) {
      env.log().warning("Cannot read " + rdb() + ": " + e.getMessage());
      return setting() == Setting.DEFAULT ? FileOrder.UNKNOWN : configured;
    }
    if (stamp == null) {
      return on || outlivesRdb(record) ? FileOrder.AOF : FileOrder.RDB;
    }
    copied.adoptIfCopiedWith(record, paths.get(0));
    // A voter's AOF is its log, which its votes rest on.
    boolean inStep = isVoter || stamp.has(Position.HAS_VIEW) || endsAt(paths, stamp.position());
    FileOrder order =
        FileOrder.of(
            new FileOrder.Snapshot(
                isVoter && on ? Setting.ON : setting(),
                new FileOrder.Rdb(
                    stamp.digest(),
                    new AofRelation(stamp.aof()),
                    copied.placement(),
                    new Times(stamp.seconds(), modifiedMs(rdb())),
                    !unlisted.holdsData(rdb())),
                describe(manifest, record, isVoter),
                inStep));
    boolean moved = copied.placement() == Placement.MOVED;
    if (order == FileOrder.UNKNOWN && setting() != Setting.DEFAULT && !moved) {
      followSetting();
      return configured;
    }
    return order == FileOrder.EITHER ? configured : order;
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
    return record.equals(AofRecord.NONE)
        ? DefaultAof.isNamedAfterRdb(settings())
        : record.owner().equals(AofRecord.ownerFor(rdb()));
  }

  /**
   * For a server without an AOF and without an RDB file. Deleting that file empties such a server,
   * and one that never saves takes over only the AOF of its last run.
   */
  private boolean outlivesRdb(AofRecord record) throws IOException {
    List<SaveRecord.Entry> saved = persistence.saveRecord().read();
    boolean ofLastRun = !record.equals(AofRecord.NONE) && record.stoppedBytes() < 0;
    return (saved == null || saved.isEmpty())
        && (ofLastRun || !settings().savePoints.get().isEmpty());
  }

  private boolean endsAt(List<String> paths, Position position) throws IOException {
    if (position == null || position.offset() == 0 || !env.disk().exists(Sequences.last(paths))) {
      return false;
    }
    try (Disk.DiskFile file = env.disk().open(Sequences.last(paths))) {
      return PositionAnnotations.lastOffset(file) == position.offset();
    }
  }

  private FileOrder.Aof describe(Manifest manifest, AofRecord record, boolean isVoter)
      throws IOException {
    List<String> paths = paths(manifest);
    long bytes = 0;
    long modifiedMs = 0;
    boolean empty = !isVoter;
    for (String path : paths) {
      if (env.disk().exists(path)) {
        try (Disk.DiskFile file = env.disk().open(path)) {
          bytes += file.size();
        }
        modifiedMs = Math.max(modifiedMs, modifiedMs(path));
      }
      empty = empty && env.disk().exists(path) && !unlisted.holdsData(path);
    }
    String first = paths.get(0);
    long seconds =
        env.disk().exists(first)
            ? FileStamp.of(env.disk(), persistence.types(), first).seconds()
            : 0;
    boolean intact =
        paths.stream().allMatch(env.disk()::exists)
            && record.compare(aof.files(), manifest) == null;
    return new FileOrder.Aof(
        record, bytes, new Times(seconds, modifiedMs(first)), modifiedMs, empty, intact);
  }

  private long modifiedMs(String path) {
    return persistence.saveRecord().modifiedMs(path);
  }

  /** The next save would overwrite an RDB file that may be the newer one. */
  private void followSetting() throws IOException {
    String doubt = "The files do not show whether " + rdb() + " or the AOF is newer. ";
    if (settings().appendOnly.get()) {
      ReplacedFiles aside = new ReplacedFiles(env);
      aside.copy(rdb());
      env.log()
          .notice(
              doubt
                  + "With appendonly yes, the AOF is loaded. "
                  + aside.directory()
                  + " has a copy"
                  + " of the RDB file.");
    } else {
      env.log().notice(doubt + "With appendonly no, the RDB file is loaded.");
    }
  }

  String remedyForUnknownOrder() {
    return "Fatal error: this server has both "
        + rdb()
        + " and an AOF, and cannot tell which is current. Move "
        + rdb()
        + " away and set 'appendonly yes' to load the AOF, or move "
        + aof.files().directory()
        + " away to load "
        + rdb()
        + ".";
  }

  /** The RDB file has been loaded, and will become a new AOF. */
  void setAofAside() throws IOException {
    if (!hasAof()) {
      return;
    }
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
      aof.start(Manifest.EMPTY, 0, 0, AofScan.Verdict.unchecked(0));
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
