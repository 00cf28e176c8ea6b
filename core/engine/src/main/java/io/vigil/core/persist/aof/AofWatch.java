package io.vigil.core.persist.aof;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Sequences;
import io.vigil.core.env.Env;
import io.vigil.core.env.FileStatus;
import io.vigil.core.env.Offload.FileJob;
import io.vigil.core.keyspace.KeyspaceStats;
import io.vigil.core.observe.Observations;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.core.persist.store.FileWatch;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.ReplacedFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Notices that another program has deleted or changed the AOF's files. Writes and fsyncs of an
 * unlinked file succeed, so the names are looked up after each fsync, and once a second.
 *
 * <p>The change may be a restore. So the node only closes its file, and replaces the AOF when a
 * write needs one, or when nobody has put other files there. A voter always needs its AOF.
 */
public final class AofWatch {
  /** The fsyncs in between look only at the file that they cover. */
  private static final long FULL_CHECK_EVERY_MS = 10;

  /** A server with more batches of writes in one tick leaves the checks to its fsyncs. */
  private static final int WRITE_CHECKS_PER_TICK = 20;

  /** Whoever has removed the files may be about to copy others into their place. */
  private static final int CHECKS_BEFORE_REWRITE = 8;

  private static final long FOREIGN = -1;

  private final Env env;
  private final Observations observed;
  private final AppendOnlyFile aof;
  private final SegmentWriter writer;
  private final Persistence persistence;

  /** What {@link #expected} was derived from. */
  private Manifest manifest;

  /** The manifest, then the closed files, then the one that is appended to. */
  private List<Expected> expected = List.of();

  private long fullCheckMs = Long.MIN_VALUE;
  private long periodicCheckMs = Long.MIN_VALUE;
  private boolean suspected;
  private boolean lost;
  private int losses;
  private Runnable onUnsyncedWrites = () -> {};
  private int writeChecks;

  /** The change for which the file is closed; null unless its rewrite is being put off. */
  private String postponed;

  private long remainingBytes;
  private int quietChecks;

  // In appended bytes: the end of the last write, and how far the files were found in place.
  private long writtenMark;
  private long checkedMark;

  // As of the last call of hasUncheckedWrites.
  private long seenBytes;
  private long seenChanges;
  private long seenExpirations;

  /** The path is absolute, because CONFIG SET dir leaves the files where they are. */
  private record Expected(String name, String path, FileStatus status) {}

  private record Finding(String name, AofChange change) {}

  AofWatch(
      Env env,
      Observations observed,
      AppendOnlyFile aof,
      SegmentWriter writer,
      Persistence persistence) {
    this.persistence = persistence;
    this.env = env;
    this.observed = observed;
    this.aof = aof;
    this.writer = writer;
  }

  /** Runs {@code action} when the files are lost before all writes were fsynced. */
  public void onUnsyncedWrites(Runnable action) {
    onUnsyncedWrites = action;
  }

  /** True from a loss until new files are in place. */
  boolean isLost() {
    return lost;
  }

  boolean isPostponing() {
    return postponed != null;
  }

  void turnedOff() {
    postponed = null;
  }

  /** Two nodes that share an AOF would otherwise fill the disk with each other's files at once. */
  long rewriteDelayMs() {
    return Arithmetic.clamp(losses - 10L, 0, 30) * 1_000L;
  }

  /** The node has loaded or written all files anew, so they count as they are. */
  void reset() {
    manifest = null;
    expected = List.of();
    suspected = false;
    lost = false;
    postponed = null;
    refresh();
  }

  /** Follows the node's own changes; false while there is nothing to compare. */
  private boolean refresh() {
    Manifest current = env.disk().keeper() == null ? null : aof.settledManifest();
    if (current != null && !current.equals(manifest)) {
      List<Expected> closed = expected.subList(0, Math.max(0, expected.size() - 1));
      List<Expected> next = new ArrayList<>(List.of(expect(aof.files().manifestPath())));
      for (Segment segment : current.toLoad()) {
        String name = aof.files().path(segment.name());
        Expected known =
            expected.stream()
                .filter(each -> each.name.equals(name))
                .findAny()
                .orElseGet(() -> expect(name));
        boolean keepsStatus =
            closed.contains(known) || segment.equals(Sequences.last(current.increments()));
        next.add(
            keepsStatus ? known : new Expected(name, known.path, env.disk().status(known.path)));
      }
      manifest = current;
      expected = next;
    }
    return current != null;
  }

  private Expected expect(String name) {
    String path = env.host().workingDirectory() + "/" + name;
    return new Expected(name, path, env.disk().status(path));
  }

  /** The check that must pass before an fsync confirms writes; null if there is none. */
  Check forFsync() {
    if (!refresh()) {
      return null;
    }
    long nowMs = env.clock().monotonicMs();
    boolean full = nowMs >= fullCheckMs;
    fullCheckMs = full ? nowMs + FULL_CHECK_EVERY_MS : fullCheckMs;
    return new Check(full);
  }

  /** Expirations are no writes here, since a restart repeats them. */
  private boolean hasUncheckedWrites() {
    KeyspaceStats stats = persistence.keyspace().stats();
    long expirations = stats.expiredKeys + stats.expiredFields;
    long changes = persistence.state().changes;
    if (writer.appendedBytes() != seenBytes
        && (changes != seenChanges || expirations == seenExpirations)) {
      writtenMark = writer.appendedBytes();
    }
    seenBytes = writer.appendedBytes();
    seenChanges = changes;
    seenExpirations = expirations;
    return writtenMark > checkedMark;
  }

  private boolean isVoter() {
    return observed.settings.vigilGroup.isSet() || observed.settings.vigilConsistency.is("strong");
  }

  /** Without an fsync for each write, only this tells whether a write or a change came first. */
  void beforeWrite() {
    if (!aof.isEnabled() || !(isVoter() || hasUncheckedWrites())) {
      return;
    }
    if (isPostponing()) {
      rewrite();
    } else if (writeChecks < WRITE_CHECKS_PER_TICK && !isVoter() && !aof.syncsAlways()) {
      writeChecks++;
      react(look(false));
    }
  }

  /** No write depends on this check, so it gives a program that is moving files one more period. */
  void tick() {
    writeChecks = 0;
    beforeWrite();
    if (!refresh() || env.clock().monotonicMs() < periodicCheckMs) {
      return;
    }
    periodicCheckMs = Long.MAX_VALUE;
    Check check = new Check(true);
    env.offload()
        .run(
            FileWatch.LANE,
            isPostponing() ? check::measure : check::look,
            failure -> {
              periodicCheckMs = env.clock().monotonicMs() + FileWatch.PERIOD_MS;
              if (isPostponing()) {
                quietChecks = check.ownBytes == remainingBytes ? quietChecks + 1 : 1;
                remainingBytes = check.ownBytes;
                if (remainingBytes != FOREIGN && quietChecks >= CHECKS_BEFORE_REWRITE) {
                  rewrite();
                }
              } else {
                Finding found = check.finding();
                react(suspected ? found : null);
                suspected = found != null;
              }
            });
  }

  /** Files that somebody has put in place are meant for the next start, and stay. */
  public void beforeShutdown() {
    Finding found = look(true);
    if (found != null && !(isVoter() && found.change == AofChange.REPLACED)) {
      react(found);
    }
    if (isPostponing()) {
      Check check = new Check(true);
      check.measure();
      if (check.ownBytes != FOREIGN) {
        rewrite();
      }
    }
  }

  /** True if the files are still those that the node has written. */
  boolean isIntact() {
    return !lost && look(true) == null;
  }

  /** A rewrite for any other reason must set foreign files aside too. */
  void beforeRewrite() {
    react(look(true));
    if (isPostponing()) {
      rewrite();
    }
  }

  private Finding look(boolean full) {
    if (!refresh()) {
      return null;
    }
    Check check = new Check(full);
    check.look();
    return check.finding();
  }

  private void react(Finding found) {
    if (found == null) {
      return;
    }
    postponed = found.name + " was " + found.change.text;
    lost = true;
    losses++;
    quietChecks = 0;
    if (isVoter() || aof.isRewriting() || hasUncheckedWrites()) {
      observed.lostFiles.report(env, postponed, "This node writes a new AOF from memory.");
      rewrite();
    } else {
      observed.lostFiles.report(
          env,
          postponed,
          "To load other files, restart this node before its next write. To keep its present data,"
              + " run BGREWRITEAOF.");
      writer.discard();
    }
  }

  private void rewrite() {
    boolean unsynced = !writer.isSynced(writer.appendedBytes());
    aof.abandon(postponed);
    postponed = null;
    if (unsynced) {
      onUnsyncedWrites.run();
    }
  }

  /** After a loss, a foreign file may have the next base's name. */
  Manifest withFreeBaseName(Manifest current, boolean rdb) {
    Manifest next = current.withNextBase(aof.files().fileName(), rdb);
    boolean taken = lost && env.disk().exists(aof.files().path(next.base().name()));
    return taken ? withFreeBaseName(next, rdb) : current;
  }

  /** The job that moves away what a loss has left, since that may be somebody's backup. */
  FileJob settingAside(Segment newBase) {
    if (!lost) {
      return () -> {};
    }
    AofFiles files = aof.files();
    ReplacedFiles aside = new ReplacedFiles(env);
    env.log().warning("Any files that are left of the former AOF go to " + aside.directory());
    return () -> {
      aside.move(files.manifestPath());
      aside.move(files.recordPath());
      for (Segment found : files.find()) {
        if (!found.name().equals(newBase.name())) {
          aside.move(files.path(found.name()));
        }
      }
    };
  }

  /** Made and evaluated in the core, while {@link #look} may run in a job. */
  final class Check {
    private final List<Expected> files = expected;
    private final Manifest listed = manifest;
    private final long writtenBytes = writer.fileBytes();
    private final long mark = writer.appendedBytes();
    private final boolean full;
    private long ownBytes = FOREIGN;
    private Finding closed;
    private FileStatus open = FileStatus.UNKNOWN;

    private Check(boolean full) {
      this.full = full;
    }

    void look() {
      for (int i = 0; full && closed == null && i < files.size() - 1; i++) {
        Expected file = files.get(i);
        FileStatus now = env.disk().status(file.path);
        AofChange change =
            i == 0 && now.size() > 0 && !now.equals(file.status)
                ? compareManifest(file.path)
                : AofChange.ofClosedFile(file.status, now);
        closed = change == AofChange.NONE ? null : new Finding(file.name, change);
      }
      open = env.disk().status(Sequences.last(files).path);
    }

    /** Sums the sizes in the AOF's directory, unless a file has content from somebody else. */
    private void measure() {
      long bytes = 0;
      try {
        String directory = aof.files().directory();
        for (String name :
            env.disk().exists(directory) ? env.disk().list(directory) : List.<String>of()) {
          if (aof.files().path(name).equals(aof.files().recordPath())) {
            continue;
          }
          FileStatus now = env.disk().status(aof.files().path(name));
          if (now.size() > 0 && name.startsWith(aof.files().fileName()) && !isOwn(name, now)) {
            return;
          }
          bytes += Math.max(0, now.size());
        }
        ownBytes = bytes;
      } catch (IOException unreadable) {
        ownBytes = FOREIGN; // The next check tries again.
      }
    }

    /** A shorter last file is a valid earlier AOF, whereas any other is of no use when cut off. */
    private boolean isOwn(String name, FileStatus now) {
      for (Expected file : files) {
        if (file.name.equals(aof.files().path(name))) {
          return now.identity().equals(file.status.identity())
              && (file.equals(Sequences.last(files))
                  ? now.size() == writtenBytes
                  : now.equals(file.status) || now.size() < file.status.size());
        }
      }
      return listed.history().stream().anyMatch(each -> each.name().equals(name));
    }

    /** Most manifests have the same size, so only the content tells. */
    private AofChange compareManifest(String path) {
      try {
        Manifest found = AofFiles.of(env.disk(), path).readManifest();
        return found.toLoad().equals(listed.toLoad()) ? AofChange.NONE : AofChange.REPLACED;
      } catch (ManifestException damaged) {
        return AofChange.TRUNCATED;
      } catch (IOException unreadable) {
        return AofChange.NONE; // Perhaps for lack of descriptors. The next check tries again.
      }
    }

    private Finding finding() {
      if (lost || !refresh() || !files.equals(expected)) {
        return null; // The node itself has changed the files meanwhile.
      }
      long maxBytes = writer.failure() == null ? writer.fileBytes() : Long.MAX_VALUE;
      AofChange change =
          AofChange.ofOpenFile(Sequences.last(files).status, open, writtenBytes, maxBytes);
      if (closed == null && change == AofChange.NONE) {
        checkedMark = Math.max(checkedMark, mark);
      }
      return closed != null || change == AofChange.NONE
          ? closed
          : new Finding(Sequences.last(files).name, change);
    }

    /** After {@link #look}. If the files have changed, this stops using them and returns false. */
    boolean passes() {
      react(finding());
      return !lost;
    }
  }
}
