package io.vigil.core.replication;

import io.vigil.core.base.PlantedBug;
import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.consensus.ConsensusInfo;
import io.vigil.core.consensus.Handshakes;
import io.vigil.core.persist.load.DataLoader.Origin;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.ReplicaSide.RefusedSync;
import io.vigil.core.spec.CommandError;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A data node's part in the safety of its group: it restores the stored position at start and
 * decides which replicas may synchronize from it.
 */
public final class GroupMember {
  private final ReplicaSide side;
  private final RestartCheck restart;
  private final RestoreTakeover takeover;
  private final Repair repair;
  private final Rewind rewind;
  final Fence fence;
  final RoleSwitch roleSwitch;

  /**
   * What the rest of the node knows.
   *
   * @param watched whether a Sentinel is connected
   * @param writable whether the lease and the number of replicas allow writes
   * @param changes how many changes commands have made so far
   * @param rewriter supplies null where there is no configuration file
   */
  public record Context(
      boolean clustered,
      BooleanSupplier watched,
      BooleanSupplier writable,
      LongSupplier changes,
      Supplier<ConfigRewriter> rewriter) {}

  GroupMember(ReplicaSide side, Context context) {
    this.side = side;
    this.restart = new RestartCheck(side, context.changes());
    this.takeover = new RestoreTakeover(side);
    this.repair = new Repair(side.lineage());
    this.rewind = new Rewind(side);
    this.fence = new Fence(side);
    this.roleSwitch = new RoleSwitch(side, context.writable(), context.rewriter());
    side.lineage().managers(context.clustered(), context.watched());
  }

  public RestartCheck restart() {
    return restart;
  }

  public Rewind rewind() {
    return rewind;
  }

  public RestoreTakeover takeover() {
    return takeover;
  }

  public Repair repair() {
    return repair;
  }

  /**
   * The data are loaded.
   *
   * @param stored their position, or null if the files name none
   */
  public void loaded(Position stored, Origin origin) {
    boolean restored = origin == Origin.BACKUP;
    if (origin != Origin.OWN_FILES) {
      takeover.restoredHere();
    }
    String view = stored == null || restored ? "" : stored.view();
    boolean truncated = stored != null && stored.has(Position.TRUNCATED);
    boolean strong =
        side.consensus().open(view, stored == null ? 0 : stored.offset(), restored || truncated);
    if (strong) {
      resumeUnchanged(stored);
    } else if (stored != null) {
      resume(stored);
    }
    side.lineage().loaded(stored);
    if (restored) {
      side.lineage().makeProvisional();
      repair.finish();
    }
    repair.finishIfSynced();
    if (!strong) {
      fence.load();
    }
    restart.start(stored, restored);
    if (strong) {
      restart.roleChanged();
    }
    side.consensus().start();
  }

  /** In strong mode even a primary keeps its replication id until it has been elected. */
  private void resumeUnchanged(Position stored) {
    boolean exact =
        stored.has(Position.EXACT) && stored.database() < side.persistence.settings().databases;
    int database = exact ? stored.database() : 0;
    side.resumeFrom(exact ? stored.replicationId() : side.stream.id(), stored.offset(), database);
    side.stream.database(database);
  }

  private void resume(Position stored) {
    ReplicationStream stream = side.stream;
    boolean exact =
        stored.has(Position.EXACT) && stored.database() < side.persistence.settings().databases;
    if (exact && side.isReplica()) {
      side.resumeFrom(stored.replicationId(), stored.offset(), stored.database());
    } else if (exact) {
      stream.activate();
      stream.continueHistory(stored.replicationId(), stored.offset());
    } else if (stored.has(Position.MANAGED) && !stream.isActive()) {
      // No partial resync can start here, but elections compare the offset.
      stream.resumeAt(stored.offset());
    }
  }

  /** Holds the writers of this new primary briefly, until enough replicas have attached. */
  public void pauseUntilWritable() {
    roleSwitch.promoted();
  }

  /** Closes the clients that a demotion would answer with UNBLOCKED. */
  public void closeBlocked() {
    roleSwitch.closeBlocked();
  }

  /**
   * This node started as a replica from an outdated configuration, but is the primary. That is a
   * restart and not a promotion: its replicas may have newer data.
   */
  public void resumeAsPrimary() {
    Position held = side.lineage().stored();
    side.lead();
    if (!side.consensus().isMember()) {
      side.lineage().loaded(held);
      restart.start(held, false);
    }
  }

  /** This primary's history outranks that of any replica promoted before {@code epoch}. */
  public void leadAgain(long epoch) {
    restart.roleChanged();
    side.leadAgain(epoch);
  }

  void stop() {
    restart.stop();
    rewind.stop();
    fence.stop();
    side.consensus().stop();
    roleSwitch.stop();
  }

  /** True if a hand-over has to be finished for Sentinel clients. */
  boolean finishesHandOver() {
    return side.lineage().isWatched() && !side.env.hasBug(PlantedBug.HANDOVER_NOT_FINISHED);
  }

  /** Refuses a PSYNC that would destroy data; otherwise sends a Vigil replica the epoch. */
  void admit(Replica replica, String id, long nextOffset) {
    Lineage lineage = side.lineage();
    Position theirs = replica.position == null ? ofStockReplica(id, nextOffset) : replica.position;
    if (isStranger(theirs)) {
      throw refusal(RefusedSync.OTHER_GROUP, "this node holds the data of another group");
    }
    Handshakes handshakes = side.consensus().handshakes();
    String objection =
        replica.voter == null
            ? null
            : handshakes.admit(replica.voter, new ConsensusLog.Link(replica));
    if (objection != null) {
      throw new CommandError("NOMASTERLINK Strong consistency: " + objection);
    }
    if (replica.voter == null && side.consensus().holdsNoGroupData()) {
      throw new CommandError("NOMASTERLINK Can't SYNC before this node has been elected");
    }
    if (restart.protects(theirs, replica)) {
      throw refusal(RefusedSync.STALE_PRIMARY, "this node restarted with less data than you hold");
    }
    refuseWhileBehind();
    if (!side.isReplica() && !side.consensus().isMember()) {
      lineage.synced(true);
    }
    if (replica.position != null) {
      long epochStart = Math.max(0, side.stream.secondIdLimit() - 1);
      String position = lineage.announced().at(epochStart).encode();
      PrimarySide.say(
          replica,
          SyncOffer.PREFIX
              + position
              + " "
              + side.stream.secondId()
              + (replica.voter == null ? "" : " " + handshakes.offer()));
      rewind.refuseIfDiverged(replica, id, nextOffset);
    }
  }

  void refuseWhileBehind() {
    if (restart.isBehind()) {
      throw new CommandError("NOMASTERLINK Can't SYNC while a replica has newer data");
    }
  }

  private boolean isStranger(Position theirs) {
    String id = theirs.replicationId();
    return theirs.has(Position.PROTECTED)
        && !theirs.has(Position.VERIFIED)
        && side.lineage().isStrangerTo(theirs.group())
        && !id.equals(side.stream.id())
        && !id.equals(side.stream.secondId())
        && !side.env.hasBug(PlantedBug.GROUP_NOT_CHECKED);
  }

  /** A stock replica proves that it is ahead only within the history that this node loaded. */
  private Position ofStockReplica(String id, long nextOffset) {
    boolean provable = side.lineage().isManaged() && id.equals(side.stream.secondId());
    return new Position("", 0, id, nextOffset - 1, 0, "")
        .with(Position.PROTECTED, provable && side.stream.secondIdLimit() >= 0)
        .with(Position.CANDIDATE, true);
  }

  /** With any other error code a stock replica would fall back to SYNC. */
  private static CommandError refusal(RefusedSync why, String explanation) {
    return new CommandError(why.errorPrefix() + explanation);
  }

  void writeInfo(ReplicationInfo.Fields out) {
    Lineage lineage = side.lineage();
    out.field("vigil_group_id", lineage.establishedGroup());
    out.field("vigil_epoch", lineage.epoch());
    out.field("vigil_synced", lineage.isSynced() ? 1 : 0);
    out.field("vigil_fence_epoch", fence.isActive() ? fence.epoch() : 0);
    out.field("vigil_restart_check", restart.wireName());
    if (takeover.isWanted()) {
      out.field("vigil_restore_takeover", 1);
    }
    out.field("vigil_repairing", repair.isPending() ? 1 : 0);
    ConsensusInfo.write(side.consensus(), (name, value) -> out.field(name, value.toString()));
  }
}
