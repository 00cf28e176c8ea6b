package io.vigil.core.replication.replica;

import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.persist.load.AofTruncation;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.SyncOffer;
import io.vigil.core.replication.backlog.AofTail;
import io.vigil.core.replication.backlog.LostTail;
import io.vigil.core.spec.CommandError;
import java.io.IOException;

/**
 * Takes a node whose stream has diverged from its primary's back to their common point, so that a
 * partial resync can follow.
 *
 * <pre>
 *   replica   capa vigil-rewind=[id:offset], PSYNC      the argument is where its own history branched
 *   primary   -NOMASTERLINK diverged: id offset         instead of a full sync
 *   replica   saves its later writes to a tail file, truncates its AOF, loads it, and asks again
 * </pre>
 *
 * <p>Nothing up to the common point is removed. In strong mode only a primary whose epoch has
 * committed names that point, so what follows it is not committed and never can be. If any step is
 * impossible, the next PSYNC omits the capability and gets a full sync.
 */
public final class Rewind {
  private static final String DIVERGED = "NOMASTERLINK diverged: ";

  private final ReplicaSide side;
  private AofTruncation files;
  private boolean offered;
  private boolean running;

  /** The id and offset of the stream when a rewind was last tried. */
  private Point tried;

  record Point(String id, long offset) {
    /** Null for malformed text. */
    static Point parse(String text, String separator) {
      String[] fields = text.split(separator, -1);
      boolean valid =
          fields.length == 2 && Position.isId(fields[0]) && Position.number(fields[1]) >= 0;
      return valid ? new Point(fields[0], Position.number(fields[1])) : null;
    }
  }

  /**
   * This node's stream. {@code former} ends its previous id, at a negative offset if it had none.
   */
  record History(Point current, Point former, long firstInMemory) {
    /** Where a replica must go back to; null if it has not diverged, or shares nothing. */
    Point divergence(Point theirs, Point branch) {
      Point common = shared(theirs);
      if (common == null) {
        common = shared(branch);
      }
      return theirs.equals(common) ? null : common;
    }

    /** True if the backlog has the stream from {@code anchor} to {@code common}. */
    boolean holds(long anchor, Point common, long maxBytes) {
      return common.equals(shared(common))
          && common.offset <= current.offset
          && anchor + 1 >= firstInMemory
          && common.offset - anchor <= maxBytes;
    }

    /** How much of the history that ends at {@code end} is this node's too; null if none. */
    private Point shared(Point end) {
      if (end == null || end.id.equals(current.id)) {
        return end;
      }
      return end.id.equals(former.id) && former.offset >= 0
          ? new Point(end.id, Math.min(end.offset, former.offset))
          : null;
    }
  }

  Rewind(ReplicaSide side) {
    this.side = side;
  }

  /** Once, before the node starts. */
  public void bind(AofTruncation truncation) {
    files = truncation;
  }

  // ---- at the primary

  /** Refuses the PSYNC of a replica that can rewind to a point in the backlog. */
  public void refuseIfDiverged(String branch, String id, long nextOffset) {
    Point common = history().divergence(new Point(id, nextOffset - 1), Point.parse(branch, ":"));
    if (common != null && side.stream.covers(common.offset + 1)) {
      throw new CommandError(DIVERGED + common.id + " " + common.offset);
    }
  }

  private History history() {
    ReplicationStream stream = side.stream;
    return new History(
        here(), new Point(stream.secondId(), stream.secondIdLimit() - 1), stream.firstInMemory());
  }

  // ---- at the replica

  /** True while no link may be opened. */
  boolean isRunning() {
    return running;
  }

  private Point here() {
    return new Point(side.stream.id(), side.stream.offset());
  }

  /** The capability for a new link's handshake, or null. */
  String capability() {
    offered =
        files != null
            && files.isPossible()
            && side.isResumable()
            && side.lineage().isSynced()
            && !side.source.isWritten() // Only a full sync undoes every local write.
            && !side.group.isHandingOver()
            && !here().equals(tried);
    // Otherwise the second id may end where this node heard of a failover, not where that happened.
    boolean branched =
        side.tookWrites && !side.group.isSelfManaged() && side.stream.secondIdLimit() > 0;
    String branch =
        branched ? side.stream.secondId() + ":" + (side.stream.secondIdLimit() - 1) : "";
    return offered ? SyncOffer.REWIND_CAPABILITY + branch : null;
  }

  /** True if {@code reply} to PSYNC names a common point, as this node has asked for. */
  boolean isRequest(String reply) {
    return offered && reply.startsWith("-" + DIVERGED);
  }

  /** Begins to rewind. The caller then drops the link. */
  void start(String reply) {
    Point common = Point.parse(reply.substring(DIVERGED.length() + 1), " ");
    tried = here();
    if (common == null || !files.isPossible()) {
      return;
    }
    running = true;
    String path = files.flush();
    AofTail tail = new AofTail(common.id, common.offset, side.settings.vigilTailBytes.get());
    long size;
    try (DiskFile file = side.env.disk().open(path)) {
      size = file.size();
    } catch (IOException e) {
      side.env.timers().schedule(0, () -> giveUp(e.getMessage()));
      return;
    }
    side.env
        .offload()
        .run(
            LostTail.LANE,
            () -> {
              try (DiskFile file = side.env.disk().open(path)) {
                tail.read(file, size);
              }
            },
            failure -> {
              if (failure == null) {
                locate(path, tail, common);
              } else {
                giveUp(failure.getMessage());
              }
            });
  }

  private void locate(String path, AofTail tail, Point common) {
    long anchor = tail.anchorOffset();
    AofTail.Cut cut = null;
    if (!isUnchanged(path)) {
      giveUp("the node has changed meanwhile");
      return;
    }
    if (anchor == common.offset) {
      cut = tail.cut(new byte[0]);
    } else if (anchor >= 0 && history().holds(anchor, common, side.settings.vigilTailBytes.get())) {
      cut = tail.cut(side.stream.copy(anchor + 1, common.offset));
    }
    if (cut == null || cut.position().view().isEmpty() != side.group.view().isEmpty()) {
      giveUp("that point is not in the last incremental AOF, or too much follows it");
      return;
    }
    AofTail.Cut found = cut;
    side.tail().removed(found.removed(), common.offset + 1);
    side.whenKept(() -> side.whenNoScriptRuns(() -> apply(path, found)));
  }

  /** A fence promises that the offset stays, and a rewrite replaces the file. */
  private boolean isUnchanged(String path) {
    return running
        && side.role.isReplica()
        && !side.isSuspended()
        && !side.loadState.isActive()
        && side.lineage().isSynced()
        && here().equals(tried)
        && files.isPossible()
        && files.flush().equals(path);
  }

  private void apply(String path, AofTail.Cut cut) {
    if (side.tail().hasFailed()) {
      tried = null;
      giveUp("the later writes could not be saved");
      return;
    }
    if (!isUnchanged(path)) {
      giveUp("the node has changed meanwhile");
      return;
    }
    Position common = cut.position();
    side.log()
        .notice(
            "Diverged from the primary: going back from offset "
                + side.stream.offset()
                + " to "
                + common.offset()
                + " for a partial resynchronization.");
    side.primarySide().disconnectAll("this node rewinds its stream");
    side.tail().continued();
    if (cut.removed().length == 0) {
      resume(common);
      return;
    }
    side.group.discarding();
    files.run(
        path,
        cut.fileBytes(),
        side::dropData,
        side.group::dataLost,
        truncated -> {
          if (truncated && side.role.isReplica()) {
            resume(common);
          } else {
            side.lineage().synced(!side.role.isReplica());
            giveUp("the AOF could not be truncated and loaded, or the role has changed");
          }
        });
  }

  private void resume(Position common) {
    side.resumeFrom(common.replicationId(), common.offset(), common.database());
    side.lineage().synced(true);
    side.group.viewReceived(common.view());
    running = false;
    tried = here();
    side.connectIfIdle();
  }

  private void giveUp(String reason) {
    if (running) {
      running = false;
      side.log().notice("Cannot go back to the common point with the primary: " + reason + ".");
      side.connectIfIdle();
    }
  }
}
