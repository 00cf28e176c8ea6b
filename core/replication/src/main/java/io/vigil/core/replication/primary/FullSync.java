package io.vigil.core.replication.primary;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.rdb.FieldTtlFormat;
import io.vigil.core.rdb.RdbFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Full synchronisations: replicas wait until a snapshot may begin, and one snapshot serves all that
 * wait.
 *
 * <pre>
 *   disk:      WAITING --> SNAPSHOT_RUNS (to the data file) --> SENDING_FILE --> ONLINE
 *   diskless:  WAITING --> SNAPSHOT_RUNS (streamed to all)  --> ONLINE, stream after the first acknowledgement
 * </pre>
 *
 * <p>All that is appended to the stream from the moment of the snapshot on is kept for the replica
 * by its cursor. One that comes while a snapshot for replicas is being written to disk joins it, at
 * the offset where that snapshot began.
 *
 * <p>If there are hash field TTLs, each {@link FieldTtlFormat} gets a snapshot of its own, one
 * after the other. Formats other than the RDB file's are streamed, whatever {@code
 * repl-diskless-sync} says. A streamed snapshot has the newest RDB version that all its receivers
 * read; one to disk is the RDB file.
 */
final class FullSync {
  private final Env env;
  private final PrimarySide primary;
  private final Settings settings;
  private final Persistence persistence;

  /**
   * The replicas' place in the stream when the running snapshot to disk began; null when no replica
   * waits for one.
   */
  private ReplicationStream.Cursor startOfDiskSnapshot;

  /** How that snapshot stores field TTLs; NONE if it has none. */
  private FieldTtlFormat diskTtls = FieldTtlFormat.NONE;

  /** The running stream; null when none runs. */
  private StreamTarget streaming;

  /** When an observer last got a snapshot. */
  long observerSnapshotMs = Long.MAX_VALUE;

  FullSync(Env env, PrimarySide primary, Settings settings, Persistence persistence) {
    this.env = env;
    this.primary = primary;
    this.settings = settings;
    this.persistence = persistence;
    persistence.onIdle(this::startIfDue);
  }

  /** {@code replica} needs everything: joins the running snapshot, starts one, or waits. */
  void asked(Replica replica) {
    if (replica.wantsNoKeys) {
      sendWithoutKeys(replica);
    } else if (streaming != null) {
      env.log().notice("Current BGSAVE has socket target. Waiting for next BGSAVE for SYNC");
      if (isLocalVoter(replica)) {
        streaming.replicas().stream()
            .filter(Replica::isRemote)
            .toList()
            .forEach(each -> each.session().close("a node of this site needs a full sync first"));
      }
    } else if (persistence.isRunning()) {
      if (startOfDiskSnapshot != null
          && (diskTtls == FieldTtlFormat.NONE || formatFor(replica, diskTtls) == diskTtls)) {
        begin(replica, startOfDiskSnapshot.copy());
        env.log().notice("Waiting for end of BGSAVE for SYNC");
      } else {
        env.log()
            .notice(
                "Can't attach the replica to the current BGSAVE. Waiting for next BGSAVE for SYNC");
      }
    } else if (prefersDiskless()
        && replica.takesEndMark
        && settings.replDisklessSyncDelaySeconds.get() > 0
        && !isUrgent(replica)) {
      env.log().notice("Delay next BGSAVE for diskless SYNC");
    } else {
      start();
    }
  }

  /** A majority may depend on a voter, and a backup has a gap until its snapshot begins. */
  private static boolean isUrgent(Replica replica) {
    return replica.voter != null || replica.isObserver() || replica.expedited;
  }

  /** The slowest receiver sets a snapshot's pace, so these share none with a standby site. */
  private static boolean isLocalVoter(Replica replica) {
    return replica.voter != null && !replica.isRemote();
  }

  /** A node that keeps no data files may have no room for one. */
  private boolean prefersDiskless() {
    return settings.replDisklessSync.get() || settings.isMemoryOnly();
  }

  /** True if a snapshot would have no keys, and so cost nothing. */
  boolean isEmpty() {
    return persistence.keyspace().size() == 0;
  }

  /** Functions are few: their file is made at once. */
  private void sendWithoutKeys(Replica replica) {
    ReplicationStream stream = primary.stream();
    begin(replica, stream.cursorAt(stream.offset() + 1));
    byte[] file = persistence.fileWithoutKeys(replica.wantsFunctions);
    PrimarySide.say(replica, "$" + file.length);
    replica.session().connection().output().write(file);
    replica.session().flush();
    primary.putOnline(replica, false);
  }

  /** Starts the snapshot that replicas wait for, when its time has come. */
  void startIfDue() {
    if (!persistence.mayStart()) {
      return;
    }
    int waiting = 0;
    long longestWaitMs = 0;
    boolean urgent = false;

    for (Replica replica : primary.links()) {
      if (replica.state == Replica.State.WAITING_FOR_SNAPSHOT) {
        waiting++;
        urgent |= isUrgent(replica);
        longestWaitMs = Math.max(longestWaitMs, primary.nowMs() - replica.askedMs);
      }
    }
    boolean enough =
        settings.replDisklessSyncMaxReplicas.get() > 0
            && waiting >= settings.replDisklessSyncMaxReplicas.get();
    if (waiting > 0
        && (!prefersDiskless()
            || urgent
            || enough
            || longestWaitMs >= settings.replDisklessSyncDelaySeconds.get() * 1000L)) {
      start();
    }
  }

  private FieldTtlFormat formatFor(Replica replica, FieldTtlFormat ofFile) {
    // A client that only stores the file wants it whole.
    return replica.onlyDataFile
        ? ofFile
        : replica.formats.fieldTtls(ofFile, settings.vigilAlwaysSyncFieldTtls.get());
  }

  private int streamedVersion(List<Replica> receivers, FieldTtlFormat ttls) {
    int version = receivers.get(0).formats.preferredVersion();
    for (Replica replica : receivers) {
      version = RdbFormat.commonVersion(version, replica.formats.preferredVersion());
    }
    boolean fits = !persistence.hasFieldDeadlines() || FieldTtlFormat.of(version) == ttls;
    return fits ? version : ttls.version();
  }

  private void start() {
    List<Replica> waiting = new ArrayList<>(primary.links());
    waiting.removeIf(each -> each.state != Replica.State.WAITING_FOR_SNAPSHOT);
    if (waiting.stream().anyMatch(FullSync::isLocalVoter)) {
      waiting.removeIf(Replica::isRemote);
    }
    boolean hasTtls = persistence.hasFieldDeadlines();
    FieldTtlFormat fileTtls = persistence.fieldTtls();
    FieldTtlFormat ttls = hasTtls ? formatFor(waiting.get(0), fileTtls) : fileTtls;
    waiting.removeIf(each -> hasTtls && formatFor(each, fileTtls) != ttls);
    boolean diskless =
        (prefersDiskless() || ttls != fileTtls)
            && waiting.stream().allMatch(each -> each.takesEndMark);
    if (ttls == FieldTtlFormat.NONE && diskless) {
      env.log()
          .warning(
              "A tool that has asked for the data cannot read hash field TTLs, and gets none.");
    }
    env.log()
        .notice(
            "Starting BGSAVE for SYNC with target: " + (diskless ? "replicas sockets" : "disk"));
    ReplicationStream stream = primary.stream();
    ReplicationStream.Cursor here = stream.cursorAt(stream.offset() + 1);
    for (Replica replica : waiting) {
      begin(replica, here.copy());
    }
    if (diskless) {
      boolean padsLengths = waiting.stream().anyMatch(each -> each.formats.padsLengths());
      streaming = new StreamTarget(waiting, env.entropy().nextId(), padsLengths);
      persistence.startStream(streaming, streamedVersion(waiting, ttls), this::streamEnded);
      env.log().notice("Background RDB transfer started by pid " + Log.NO_CHILD_PID);
    } else {
      startOfDiskSnapshot = here;
      diskTtls = hasTtls ? fileTtls : FieldTtlFormat.NONE;
      persistence.startBackgroundSave(this::fileEnded);
    }
  }

  /** Tells {@code replica} from which offset on it will get the stream. */
  private void begin(Replica replica, ReplicationStream.Cursor place) {
    replica.state = Replica.State.SNAPSHOT_RUNS;
    replica.cursor = place;
    replica.catchesUp = true;
    if (replica.isObserver() && replica.onlyDataFile) {
      observerSnapshotMs = primary.nowMs();
    }
    primary.cursorsChanged();
    // Whoever reads the stream from here on knows no selected database.
    if (!primary.isSealed()) {
      primary.stream().database(ReplicationStream.NO_DATABASE);
    }
    if (!replica.isOld) {
      PrimarySide.say(replica, "+FULLRESYNC " + primary.stream().id() + " " + (place.offset() - 1));
    }
  }

  /** Where the stream begins for one that joins the running snapshot; none: the largest number. */
  long neededFrom() {
    return startOfDiskSnapshot == null ? Long.MAX_VALUE : startOfDiskSnapshot.offset();
  }

  // ---- diskless

  boolean streamsTo(Replica replica) {
    return streaming != null && streaming.replicas().contains(replica);
  }

  /** Of the replicas that a snapshot is streamed to, the one furthest behind; null if none is. */
  Replica slowestReceiver() {
    return streaming == null ? null : streaming.slowest();
  }

  private void streamEnded(IOException failure, boolean cancelled) {
    List<Replica> receivers = List.copyOf(streaming.replicas());
    streaming = null;
    if (failure != null || cancelled) {
      giveUp(receivers, failure);
      return;
    }
    env.log()
        .notice(
            "Diskless rdb transfer, done reading from pipe, "
                + receivers.size()
                + " replicas still up.");
    env.log().notice("Background RDB transfer terminated with success");
    for (Replica replica : receivers) {
      env.log()
          .notice(
              "Streamed RDB transfer with replica %s succeeded (socket). Waiting for REPLCONF"
                  + " ACK from slave to enable streaming",
              replica.name());
      primary.putOnline(replica, true);
    }
  }

  private void giveUp(List<Replica> receivers, IOException failure) {
    if (failure != null) {
      env.log().warning("Background transfer error: " + failure.getMessage());
    }
    for (Replica replica : receivers) {
      env.log().warning("SYNC failed. BGSAVE child returned an error");
      replica.session().close("snapshot failed");
    }
  }

  // ---- by file

  private void fileEnded(IOException failure, boolean cancelled) {
    startOfDiskSnapshot = null;
    List<Replica> receivers = new ArrayList<>();
    for (Replica replica : primary.links()) {
      if (replica.state == Replica.State.SNAPSHOT_RUNS) {
        receivers.add(replica);
      }
    }
    if (failure != null || cancelled) {
      giveUp(receivers, null);
      return;
    }
    for (Replica replica : receivers) {
      replica.state = Replica.State.SENDING_FILE;
      replica.fileSender =
          new FileSender(
              env,
              replica,
              persistence.settings().dbFilename.get(),
              problem -> fileSent(replica, problem));
      replica.fileSender.start();
    }
  }

  private void fileSent(Replica replica, IOException problem) {
    replica.fileSender = null;
    if (problem != null) {
      env.log().warning("SYNC failed. Can't open/stat DB after BGSAVE: " + problem.getMessage());
      replica.session().close("RDB file not readable");
      return;
    }
    primary.putOnline(replica, false);
  }

  /** The connection of a replica is gone. */
  void lost(Replica replica) {
    if (replica.fileSender != null) {
      replica.fileSender.abandon();
      replica.fileSender = null;
    }
    if (streaming != null && !streaming.remove(replica)) {
      env.log().notice("Diskless rdb transfer, last replica dropped, killing fork child.");
      persistence.cancel();
    } else if (startOfDiskSnapshot != null && noneWaitsForFile()) {
      // No one joins it any more: the stream need not be kept for that, and data and history may be
      // others before it ends.
      startOfDiskSnapshot = null;
      if (persistence.settings().savePoints.get().isEmpty()) {
        // No save point asks for this file either.
        persistence.cancel();
      }
    }
  }

  private boolean noneWaitsForFile() {
    for (Replica replica : primary.links()) {
      if (replica.state == Replica.State.SNAPSHOT_RUNS) {
        return false;
      }
    }
    return true;
  }
}
