package io.vigil.core.persist.aof;

import io.vigil.core.base.Sequences;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.env.Offload.FileJob;
import io.vigil.core.persist.aof.AofRecord.Proof;
import io.vigil.core.persist.aof.Manifest.Kind;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.core.persist.store.FileStamp;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.SaveRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Keeps the {@link AofRecord}. It writes one when the AOF has other files, when the last file first
 * has fsynced content, and when the AOF is closed. It does not follow a growing file, since a copy
 * of the directory could then have a record that is ahead of its files.
 *
 * <p>A failure is only logged: the record that is left claims less, but nothing false.
 */
public final class AofRecorder {
  private final Env env;
  private final Persistence persistence;
  private final AppendOnlyFile aof;
  private final SegmentWriter writer;

  /** Fixed at the start, since CONFIG SET may change {@code dbfilename} for just one save. */
  private final String owner;

  /** The last record of the present files. */
  private AofRecord known = AofRecord.NONE;

  // What the last job was started for.
  private List<Segment> recordedFiles = List.of();
  private boolean recordedContent;

  /** The base of a default AOF that lacks what a DEBUG command has done; null if there is none. */
  private Segment bypassedBase;

  /** True if this run has turned the AOF off, and has not written another since. */
  private boolean turnedOff;

  private int jobs;

  /** Grows when the files are replaced, so that the result of an earlier job is dropped. */
  private int generation;

  AofRecorder(Env env, Persistence persistence, AppendOnlyFile aof, SegmentWriter writer) {
    this.env = env;
    this.persistence = persistence;
    this.aof = aof;
    this.writer = writer;
    this.owner = AofRecord.ownerFor(persistence.settings().dbFilename.get());
  }

  private Settings settings() {
    return persistence.settings();
  }

  /** A voter always starts from its AOF, so the order of its files does not matter. */
  private boolean isLog() {
    return settings().vigilGroup.isSet() || settings().vigilConsistency.is("strong");
  }

  /** Starts over from files that have just been loaded, or are gone. */
  void reset() {
    generation++;
    known = AofRecord.NONE;
    recordedFiles = List.of();
    update();
  }

  /** Starts a job if the record is behind. */
  void update() {
    Manifest manifest = aof.isComplete() ? aof.settledManifest() : null;
    boolean hasContent = writer.hasDurableContent();
    if (manifest == null
        || (manifest.toLoad().equals(recordedFiles) && hasContent == recordedContent)) {
      return;
    }
    recordedFiles = manifest.toLoad();
    recordedContent = hasContent;
    int begunIn = generation;
    jobs++;
    env.offload()
        .submit(
            SegmentWriter.LANE,
            writing(manifest, hasContent ? AofRecord.NOT_EMPTY : 0),
            (written, failure) -> {
              jobs--;
              if (failure != null) {
                report(failure);
              } else if (begunIn == generation) {
                known = written;
              }
            });
  }

  /** Fsyncs all writes and records where they end; blocks. */
  void finish() {
    writer.fillIfEmpty();
    if (writer.finish() && aof.isComplete() && aof.watch.isIntact()) {
      Manifest manifest = aof.settledManifest();
      awaitJobs();
      if (manifest != null) {
        writeNow(writing(manifest, writer.fileBytes()));
      }
    }
  }

  /** CONFIG SET appendonly no. Any RDB file from now on is newer than the AOF. */
  public void turnOff() {
    boolean wasComplete = aof.isComplete();
    if (aof.isEnabled()) {
      awaitJobs();
      aof.turnOff();
      turnedOff = true;
      stopped(wasComplete ? null : known.rdb());
    }
  }

  /**
   * At a start without an AOF, for files that belong to this server.
   *
   * @param newest whether they, rather than the RDB file, have been loaded
   */
  public void startedWithout(AofRecord stored, boolean newest) {
    known = stored;
    stopped(newest ? null : AofRecord.OUTDATED);
  }

  /** A full sync has replaced the data. Until the next base, its RDB file is the newest. */
  void dataReplaced() {
    if (!isLog()) {
      stopped(known.rdb());
    }
  }

  /** A rewrite has ended. While the AOF is off, its result is like one more snapshot. */
  void rewritten() {
    turnedOff = false;
    if (aof.isEnabled()) {
      update();
    } else {
      stopped(null);
    }
  }

  /** {@code older} is the digest of an RDB file that is not newer; null for the present one. */
  private void stopped(String older) {
    Manifest manifest = aof.manifest();
    boolean isGroupLog = settings().vigilGroup.isSet() && !AofRecord.OUTDATED.equals(older);
    if (manifest.toLoad().isEmpty() || isGroupLog) {
      return;
    }
    awaitJobs();
    writeNow(
        () -> {
          AofRecord own = known.about(manifest);
          SaveRecord saves = persistence.saveRecord();
          AofRecord next =
              new AofRecord(
                  owner,
                  AofRecord.baseOf(manifest),
                  older == null ? digestOfRdb(saves) : older.isEmpty() ? AofRecord.NO_RDB : older,
                  aof.files().size(manifest),
                  older == null && own.proofs().isEmpty()
                      ? proofs(manifest, own, 0, -1)
                      : own.proofs());
          aof.files().writeRecord(next);
          return next;
        });
  }

  /** For code that is about to change the files without a job of the writer's lane. */
  void awaitJobsUnlessInBackground() {
    if (!writer.isInBackground()) {
      awaitJobs();
    }
  }

  private void awaitJobs() {
    if (jobs > 0) {
      env.offload().await(SegmentWriter.LANE);
    }
  }

  private void writeNow(Callable<AofRecord> job) {
    try {
      known = job.call();
    } catch (Exception e) {
      report(e);
    }
  }

  private void report(Exception failure) {
    env.log().warning("Cannot write " + aof.files().recordPath() + ": " + failure.getMessage());
  }

  private Callable<AofRecord> writing(Manifest manifest, long lastBytes) {
    AofRecord before = known.about(manifest);
    SaveRecord saves = persistence.saveRecord();
    int tag = lastBytes > 0 ? writer.tag() : -1;
    return () -> {
      AofRecord next =
          new AofRecord(
              owner,
              AofRecord.baseOf(manifest),
              digestOfRdb(saves),
              -1,
              proofs(manifest, before, lastBytes, tag));
      aof.files().writeRecord(next);
      return next;
    };
  }

  /** The record must not name a file that somebody has copied into place while the node ran. */
  private String digestOfRdb(SaveRecord saves) throws IOException {
    FileStamp rdb = saves.stamp();
    if (rdb == null) {
      return AofRecord.NO_RDB;
    }
    List<SaveRecord.Entry> saved = saves.read();
    boolean isKnown =
        saved == null
            || saved.stream().anyMatch(each -> each.digest().equals(rdb.digest()))
            || aof.files().readRecord().rdb().equals(rdb.digest());
    return isKnown ? rdb.digest() : AofRecord.NO_RDB;
  }

  /**
   * The job that must precede the first base. The base gets its name before the manifest, and a
   * start must tell a crash in between from a manifest that has been lost.
   */
  FileJob beginning() {
    SaveRecord saves = persistence.saveRecord();
    return () -> {
      FileStamp rdb = saves.stamp();
      aof.files()
          .writeRecord(AofRecord.unfinished(owner, rdb == null ? AofRecord.NO_RDB : rdb.digest()));
    };
  }

  /** The job that deletes all files of the AOF. */
  FileJob deletion() {
    return () -> aof.files().deleteAll(AofRecord.unfinished(owner, AofRecord.NO_RDB));
  }

  /**
   * Call before a save begins, and run the job before its file is put in place. It fsyncs the AOF,
   * so that a power cut cannot leave that shorter than the RDB file says.
   */
  public Runnable syncForSave() {
    if (isLog() || !aof.isComplete()) {
      return () -> {};
    }
    if (aof.mayRewrite()) {
      writer.write(false);
    }
    String path = aof.files().path(Sequences.last(aof.manifest().increments()).name());
    return () -> {
      try (DiskFile file = env.disk().update(path)) {
        file.sync();
      } catch (IOException e) {
        // The save goes on, since its file may then be the only one with all writes.
        env.log().notice("Cannot fsync the AOF before a save: " + e.getMessage());
      }
    };
  }

  /** A base keeps its first proof, so that a later change of the file is not recorded as right. */
  private List<Proof> proofs(Manifest manifest, AofRecord before, long lastBytes, int tag)
      throws IOException {
    AofFiles files = aof.files();
    List<Segment> listed = manifest.base() == null ? List.of() : manifest.toLoad();
    List<Proof> proofs = new ArrayList<>();
    for (Segment segment : listed) {
      if (segment.kind() == Kind.BASE && before.proofOf(segment) != null) {
        proofs.add(before.proofOf(segment));
      } else if (segment.kind() == Kind.BASE || proofs.size() < listed.size() - 1) {
        proofs.add(Proof.of(files, segment, files.size(segment), -1));
      } else {
        proofs.add(Proof.of(files, segment, lastBytes, tag));
      }
    }
    return proofs;
  }

  /** DEBUG has changed the data. Until the next rewrite, only a snapshot can keep that. */
  public void bypassed() {
    bypassedBase = Persistence.hasDefaultAof(settings()) ? aof.manifest().base() : null;
  }

  /** What an RDB file that begins now says of the AOF. */
  public AofRelation relation() {
    if (!aof.isEnabled() && !turnedOff) {
      return AofRelation.OFF;
    }
    boolean bypassed = bypassedBase != null && bypassedBase.equals(aof.manifest().base());
    // Just after a rewrite, the record is still that of the earlier base.
    String baseId = known.about(aof.manifest()).baseId();
    return aof.isComplete() && !bypassed
        ? AofRelation.beside(baseId, aof.currentBytes() + (writer.isWritten() ? 0 : 1))
        : AofRelation.aheadOf(known.baseId());
  }
}
