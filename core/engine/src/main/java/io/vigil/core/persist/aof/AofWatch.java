package io.vigil.core.persist.aof;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Sequences;
import io.vigil.core.env.Env;
import io.vigil.core.env.FileStatus;
import io.vigil.core.env.Offload.FileJob;
import io.vigil.core.observe.Observations;
import io.vigil.core.persist.aof.Manifest.Segment;
import io.vigil.core.persist.store.FileWatch;
import io.vigil.core.persist.store.ReplacedFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Notices that another program has deleted or changed the AOF's files. Writes and fsyncs of an
 * unlinked file succeed, so the names are looked up after each fsync, and once a second.
 *
 * <p>The node then writes a new AOF from memory, and sets aside whatever it finds in its place.
 */
public final class AofWatch {
  /** The fsyncs in between look only at the file that they cover. */
  private static final long FULL_CHECK_EVERY_MS = 10;

  private final Env env;
  private final Observations observed;
  private final AppendOnlyFile aof;
  private final SegmentWriter writer;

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

  /** The path is absolute, because CONFIG SET dir leaves the files where they are. */
  private record Expected(String name, String path, FileStatus status) {}

  private record Finding(String name, AofChange change) {}

  AofWatch(Env env, Observations observed, AppendOnlyFile aof, SegmentWriter writer) {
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

  /** No write depends on this check, so it gives a program that is moving files one more period. */
  void tick() {
    if (!refresh() || env.clock().monotonicMs() < periodicCheckMs) {
      return;
    }
    periodicCheckMs = Long.MAX_VALUE;
    Check check = new Check(true);
    env.offload()
        .run(
            FileWatch.LANE,
            check::look,
            failure -> {
              periodicCheckMs = env.clock().monotonicMs() + FileWatch.PERIOD_MS;
              Finding found = check.finding();
              react(suspected ? found : null);
              suspected = found != null;
            });
  }

  /** Call before a rewrite or a shutdown, which must not take foreign files for the node's own. */
  public void checkNow() {
    react(look());
  }

  /** True if the files are still those that the node has written. */
  boolean isIntact() {
    return !lost && look() == null;
  }

  private Finding look() {
    if (!refresh()) {
      return null;
    }
    Check check = new Check(true);
    check.look();
    return check.finding();
  }

  private void react(Finding found) {
    if (found == null) {
      return;
    }
    String change = found.name + " was " + found.change.text;
    lost = true;
    losses++;
    observed.lostFiles.report(env, change, "This node writes a new AOF from memory.");
    boolean unsynced = !writer.isSynced(writer.appendedBytes());
    aof.abandon(change);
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
    private final boolean full;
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
