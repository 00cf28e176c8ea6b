package io.vigil.core.persist.load;

import io.vigil.core.base.Sequences;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.AofRecord;
import io.vigil.core.persist.aof.AofScan;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.core.persist.aof.PositionAnnotations;
import io.vigil.core.persist.store.DataFileVisitor;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.ReplacedFiles;
import io.vigil.core.propagation.Position;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.resp.Phrase;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.Sessions;
import java.io.IOException;
import java.util.List;

/**
 * Loads the append-only file, a piece per turn of the loop: the base, then the increments in order.
 *
 * <pre>
 *   begins with an RDB    RdbReader -> new data, which take the place of the old
 *                         (a file of Redis 4 to 6 goes on with commands)
 *   else                  {@link AofScan}, then {@link FileCommands} -> the dispatcher, as {@code Origin.LOADING}
 * </pre>
 *
 * <p>Only the end of the last file may be torn or garbled, as a kill or a power cut leaves it. With
 * {@code aof-load-truncated} it is cut off. Whatever else is wrong stops the node with the files
 * untouched, unless its {@link DamageHandler} recovers: it is never started on part of its data.
 *
 * <p>Keys that have expired stay until the end, since later commands may rest on them.
 */
public final class AofLoad {
  private static final String LANE = "aof-load";
  private static final byte[] NOTHING = new byte[0];

  private final Env env;
  private final Persistence persistence;
  private final LoadState state;
  private final AofFiles files;
  private final DataSet data;
  private final boolean cutsTornEnd;
  private final Owner owner;
  private final FileCommands commands;
  private final FileSteps steps;
  private final long startedNanos;
  private Manifest manifest;
  private AofRecord record = AofRecord.NONE;
  private List<Segment> segments;
  private int index;
  private boolean resumes;

  /** No incremental AOF has any content. */
  private boolean endsWithBase = true;

  // The file that is being read.
  private Segment segment;
  private long segmentBytes;
  private long segmentStartedNanos;

  /** Reads the data file at its head; null in commands. */
  private Base base;

  private AofScan.Verdict verdict = AofScan.Verdict.unchecked(0);

  /** The length of the incremental AOF that was loaded last, or -1. */
  private long previousBytes = -1;

  private long baseBytes;
  private long doneBytes;

  /**
   * What was loaded.
   *
   * @param baseBytes length of the base
   * @param totalBytes length of all files
   * @param last the scan of the last file, to which further commands are appended
   * @param position where the data stand in replication; null if the files do not say
   */
  public record Result(
      Manifest manifest,
      long baseBytes,
      long totalBytes,
      AofScan.Verdict last,
      Position position) {}

  /** Who asked for it. */
  public interface Owner extends DamageHandler {
    /** All is loaded; a result with an empty manifest says that there was nothing. */
    void loaded(Result result);
  }

  /**
   * @param cutsTornEnd {@code aof-load-truncated}
   */
  AofLoad(
      Env env,
      Persistence persistence,
      LoadState state,
      AofFiles files,
      DataSet data,
      Sessions sessions,
      CommandRunner runner,
      boolean cutsTornEnd,
      Owner owner) {
    this.env = env;
    this.persistence = persistence;
    this.state = state;
    this.files = files;
    this.data = data;
    this.cutsTornEnd = cutsTornEnd;
    this.owner = owner;
    this.commands = new FileCommands(sessions, runner, data, this::resume);
    this.steps = new FileSteps(env, state);
    this.startedNanos = env.clock().monotonicNanos();
  }

  /** Has each file compared with {@code expected}. */
  AofLoad expecting(AofRecord expected) {
    record = expected;
    return this;
  }

  /** Begins; {@link Owner} is called within it when there is nothing to load. */
  public void start(Manifest newManifest) {
    try {
      manifest = files.takeOverOldFile(newManifest, env.log());
    } catch (IOException e) {
      fail(
          "Error trying to move the old AOF file "
              + files.fileName()
              + " into dir "
              + files.directory()
              + ": "
              + e.getMessage());
      return;
    }
    segments = manifest.toLoad();
    if (segments.isEmpty()) {
      owner.loaded(new Result(manifest, 0, 0, verdict, null));
      return;
    }
    if (manifest.retiresIncrementWithoutBase()) {
      damaged(
          "The AOF manifest "
              + files.manifestPath()
              + " is damaged: it lists an incremental file as history (type h) that no rewrite has"
              + " replaced. Change its type to i.");
      return;
    }
    long totalBytes = 0;
    long endOffset = -1;
    for (Segment each : segments) {
      try (DiskFile file = env.disk().open(files.path(each.name()))) {
        totalBytes += file.size();
        if (each.kind() != Manifest.Kind.BASE && file.size() > 0) {
          endsWithBase = false;
          endOffset = PositionAnnotations.lastOffset(file);
        }
      } catch (IOException e) {
        fail(
            "Unable to obtain the AOF file " + each.name() + " length. stat: " + reason(each, e),
            !env.disk().exists(files.path(each.name())));
        return;
      }
    }
    state.begin(totalBytes, false);
    state.endOffset(endOffset);
    // What was there goes, and nothing takes its place yet.
    data.loadBeside().commit();
    open();
  }

  private String reason(Segment missing, IOException failure) {
    boolean exists = env.disk().exists(files.path(missing.name()));
    return exists ? failure.getMessage() : "No such file or directory";
  }

  private void open() {
    segment = segments.get(index);
    segmentStartedNanos = env.clock().monotonicNanos();
    try {
      segmentBytes = steps.open(files.path(segment.name()));
      base = RdbFormat.hasSignature(steps.head(RdbFormat.SIGNATURE_BYTES)) ? new Base() : null;
      steps.rewind(segmentBytes);
    } catch (IOException e) {
      fail(
          "Fatal error: can't open the append log file "
              + segment.name()
              + " for reading: "
              + e.getMessage());
      return;
    }
    commands.begin(segment.name(), 0);
    verdict = AofScan.Verdict.unchecked(segmentBytes);
    AofScan scan = base == null ? new AofScan(steps.file()) : null;
    if (scan != null && cutsGarbledTail()) {
      Position before = commands.annotations().position();
      boolean ownFile = record.lists(segment) || (before != null && !before.view().isEmpty());
      scan.findGarbledTail(ownFile, persistence.settings().vigilGroup.isSet());
    }
    env.timers().schedule(0, scan == null ? this::turn : () -> verify(scan));
  }

  /** A power cut can garble only the last file, since the others have been fsynced. */
  private boolean cutsGarbledTail() {
    return cutsTornEnd
        && index == segments.size() - 1
        && segment.kind() != Manifest.Kind.BASE
        && owner.mayFollowPowerCut();
  }

  /** Intact writes may follow the garbage. A full disk must not cost the rest of the file. */
  private void keepTail(long from) {
    ReplacedFiles aside = new ReplacedFiles(env);
    String path = files.path(segment.name());
    env.offload()
        .run(
            LANE,
            () -> aside.copyTail(path, from),
            failure ->
                env.log()
                    .warning(
                        failure == null
                            ? "The bytes that are cut off are kept in " + aside.directory() + "."
                            : "The bytes that are cut off cannot be kept: "
                                + failure.getMessage()));
  }

  private void verify(AofScan scan) {
    try {
      AofScan.Verdict found = scan.step();
      if (found == null) {
        env.timers().schedule(0, () -> verify(scan));
        return;
      }
      verdict = found;
      steps.rewind(verdict.goodBytes());
    } catch (IOException e) {
      readFailed(e);
      return;
    }
    String previous = previousBytes < 0 ? null : verdict.problemOfPrevious(previousBytes);
    if (previous != null) {
      damaged(describeDamage(segments.get(index - 1), previous));
    } else if (verdict.fault() == AofScan.Fault.DAMAGE) {
      damaged(describeDamage(segment, verdict.problem()));
    } else {
      turn();
    }
  }

  private String describeDamage(Segment file, String problem) {
    boolean fixable = file.equals(Sequences.last(segments)) && file.kind() != Manifest.Kind.BASE;
    return "The append only file "
        + files.path(file.name())
        + " is damaged: "
        + problem
        + ". Restore a backup"
        + (fixable
            ? ", or copy the files and run 'vigil-check-aof --fix "
                + files.manifestPath()
                + "', which discards everything from that offset on."
            : " or a replica's copy.")
        + (file.kind() == Manifest.Kind.BASE ? "" : files.adviceForEdit());
  }

  private void readFailed(IOException e) {
    damaged(
        "Unrecoverable error reading the append only file "
            + segment.name()
            + ": "
            + e.getMessage());
  }

  private boolean isOldStyle() {
    return segment.name().equals(files.fileName());
  }

  /** The command that took long has ended. */
  private void resume() {
    resumes = true;
    turn();
  }

  private void turn() {
    try {
      if (resumes) {
        resumes = false;
        commands.run(NOTHING, 0, 0);
      } else if (!steps.step(this::take)) {
        segmentEnds();
        return;
      }
    } catch (RdbException e) {
      fail(e);
      return;
    } catch (IOException e) {
      readFailed(e);
      return;
    }
    if (commands.failure() != null) {
      fail(commands.failure(), commands.isMalformed());
    } else if (!commands.isWaiting()) {
      env.timers().schedule(steps.delayMs(), this::turn);
    }
  }

  private long take(byte[] array, int offset, int length) throws RdbException {
    if (base == null) {
      return commands.run(array, offset, length);
    }
    long keys = base.take(array, offset, length);
    if (endsWithBase) {
      state.endsAt(base.facts().position());
    }
    if (!base.reader.isDone()) {
      return keys;
    }
    int surplus = base.reader.surplusBytes();
    base.end();
    commands.begin(segment.name(), base.reader.offset());
    base = null;
    return keys + commands.run(array, offset + length - surplus, surplus);
  }

  private void segmentEnds() throws RdbException, IOException {
    if (base != null) {
      base.reader.end();
    }
    boolean torn = commands.endsTorn() || verdict.fault() != AofScan.Fault.NONE;
    if (commands.failure() != null) {
      fail(commands.failure(), commands.isMalformed());
      return;
    }
    if (torn && commands.wholeBytes() < record.wholeBytes(segment)) {
      damaged(describeDamage(segment, "it is incomplete from offset " + commands.wholeBytes()));
      return;
    }
    AofRecord.Mismatch mismatch = record.identify(files, segment, verdict);
    if (mismatch != null) {
      damaged(mismatch.describe(files));
    } else if (torn) {
      cut();
    } else {
      segmentLoaded();
    }
  }

  private void segmentLoaded() {
    boolean isBase = segment.kind() == Manifest.Kind.BASE;
    if (segmentBytes > 0) {
      log(
          "DB loaded from " + (isBase ? "base" : "incr") + " file " + segment.name(),
          segmentStartedNanos);
    }
    baseBytes = isBase ? segmentBytes : baseBytes;
    previousBytes = isBase ? -1 : segmentBytes;
    doneBytes += segmentBytes;
    index++;
    if (index < segments.size()) {
      open();
      return;
    }
    state.end();
    log("DB loaded from append only file", startedNanos);
    owner.loaded(
        new Result(manifest, baseBytes, doneBytes, verdict, commands.annotations().position()));
  }

  private void log(String what, long sinceNanos) {
    double seconds = (env.clock().monotonicNanos() - sinceNanos) / 1e9;
    env.log().notice("%s: %.3f seconds", what, seconds);
  }

  /** Cuts off the torn end of the last file and goes on, unless the node has to stop. */
  private void cut() {
    String name = segment.name();
    long wholeBytes = commands.wholeBytes();
    if (verdict.problem() != null) {
      env.log().warning("The last writes to " + name + " are torn: " + verdict.problem() + ".");
    }
    if (commands.inTransaction()) {
      env.log().warning("Revert incomplete MULTI/EXEC transaction in AOF file " + name);
    }
    if (!cutsTornEnd) {
      refuseTornEnd();
      return;
    }
    env.log().warning("!!! Warning: short read while loading the AOF file " + name + "!!!");
    if (index < segments.size() - 1) {
      damaged(
          "Fatal error: the truncated file is not the last file. "
              + describeDamage(segment, "it is incomplete from offset " + wholeBytes));
      return;
    }
    if (verdict.fault() == AofScan.Fault.GARBLED_TAIL) {
      keepTail(wholeBytes);
    }
    env.log().warning("!!! Truncating the AOF " + name + " at offset " + wholeBytes + " !!!");
    env.offload()
        .run(
            LANE,
            () -> files.truncate(files.path(name), wholeBytes),
            failure -> {
              if (failure == null) {
                segmentBytes = wholeBytes;
                env.log()
                    .warning(
                        "AOF " + name + " loaded anyway because aof-load-truncated is enabled");
                segmentLoaded();
              } else {
                env.log()
                    .warning("Error truncating the AOF file " + name + ": " + failure.getMessage());
                refuseTornEnd();
              }
            });
  }

  private void refuseTornEnd() {
    fail(
        "Unexpected end of file reading the append only file "
            + segment.name()
            + ". You can: 1) Make a backup of your AOF file, then use ./redis-check-aof --fix"
            + " <filename.manifest>. 2) Alternatively you can set the 'aof-load-truncated'"
            + " configuration option to yes and restart the server.");
  }

  private void fail(RdbException e) {
    env.log().warning(e.getMessage() + " (offset " + e.offset() + ")");
    fail(
        "Error reading the RDB "
            + (isOldStyle() ? "preamble of the AOF" : "base")
            + " file "
            + segment.name()
            + ", "
            + Phrase.AOF_ABORTED.text,
        !isOldStyle() && RdbDamage.explains(e, env, files.path(segment.name())));
  }

  private void fail(String reason) {
    fail(reason, false);
  }

  private void damaged(String reason) {
    fail(reason, true);
  }

  private void fail(String reason, boolean isDamage) {
    env.log().warning(reason);
    steps.close();
    if (base != null) {
      base.loading.discard();
    }
    if (!isDamage || !owner.recoversFromDamage()) {
      env.host().exit(1);
    }
  }

  /** A data file at the head of the file. */
  private final class Base extends DataFileVisitor {
    private final DataSet.Loading loading;
    private final RdbReader reader = persistence.reader(this, true);

    Base() {
      this(data.loadBeside());
      env.log()
          .notice(
              isOldStyle()
                  ? "Reading RDB preamble from AOF file..."
                  : "Reading RDB base file on AOF loading...");
    }

    private Base(DataSet.Loading loading) {
      super(loading, env.log(), env.clock().wallMs());
      this.loading = loading;
    }

    long take(byte[] array, int offset, int length) throws RdbException {
      return feed(reader, array, offset, length);
    }

    void end() {
      loading.commit();
      loaded(persistence.state(), 0);
      commands.annotations().reset(facts().position());
      if (isOldStyle()) {
        env.log().notice("Reading the remaining AOF tail...");
      }
    }
  }
}
