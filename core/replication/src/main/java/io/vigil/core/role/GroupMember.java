package io.vigil.core.role;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Invariant;
import io.vigil.core.command.data.Recipients;
import io.vigil.core.consensus.ConsensusInfo;
import io.vigil.core.consensus.Controls;
import io.vigil.core.consensus.Handshakes;
import io.vigil.core.consensus.Objection;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import io.vigil.core.persist.load.DataLoader.Origin;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.RestoreId;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.replication.SyncOffer;
import io.vigil.core.replication.primary.PrimarySide;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.replication.replica.Lineage;
import io.vigil.core.replication.replica.ReplicaSide.RefusedSync;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.Obstacle;
import java.util.Optional;

/**
 * A data node's part in the safety of its group: it restores the stored position at start and
 * decides which replicas may synchronize from it.
 */
public final class GroupMember {
  /** Whether a replica with protected data of another lineage may replace them with this node's. */
  enum Kinship {
    /** It may have copied a founder whose attempt failed, and with it nothing but an id. */
    EMPTY_FOUNDER,
    /** A group that has restarted empty has lost its lineage, but not its view. */
    MEMBER,
    /** The ACCEPT-LOSS after a restore leaves only this node in the view. */
    MEMBER_BEFORE_RESTORE,
    STRANGER;

    static Kinship of(Position theirs, Status voter, View view, boolean leads, boolean restored) {
      Invariant.check(theirs.has(Position.PROTECTED), "a replica is refused for unprotected data");
      if (theirs.has(Position.EMPTY) && leads) {
        return EMPTY_FOUNDER;
      }
      if (voter != null && view.hasMember(voter.id())) {
        return MEMBER;
      }
      boolean replaced = voter != null && view.replacesGroupOf(voter);
      return replaced || (restored && sharesGroup(voter, view)) ? MEMBER_BEFORE_RESTORE : STRANGER;
    }
  }

  private static boolean sharesGroup(Status voter, View view) {
    return voter != null && view.isActive() && view.group().equals(voter.group());
  }

  private final Replication node;
  private boolean seeded;

  GroupMember(Replication node) {
    this.node = node;
  }

  /** True if this node took part in strong mode in its last run. */
  public boolean wasVoter() {
    return node.consensus().hasVoterFile();
  }

  /** True if its voter file names a group. */
  public boolean wasInGroup() {
    return new Controls(node.consensus()).hasSavedGroup();
  }

  public boolean keepsVote(Position data) {
    return new Controls(node.consensus()).keepsVote(data.view(), data.offset());
  }

  /** Lets the first AOF have the position of the RDB file that it is made from. */
  public void seeded(Position position, String formerView) {
    seeded = true;
    node.lineage.loaded(position);
    node.stream.resumeAt(position.offset());
    node.consensus().seededFrom(formerView, position.view());
  }

  /** The node starts without its damaged files, and runs {@code repaired} once it has data. */
  public void beginRepair(Runnable repaired) {
    node.repair.begin(repaired);
  }

  /** True from a refused synchronization until a replica has attached to this node. */
  public boolean holdsNewRestore() {
    return node.takeover.isWanted();
  }

  /** Null unless the replica takes part in strong mode. */
  static Status voterStatus(Replica replica) {
    return replica.voter() == null ? null : Status.parse(replica.voter());
  }

  static boolean isWitness(Replica replica) {
    Status status = voterStatus(replica);
    return status != null && status.has(Status.WITNESS);
  }

  /**
   * On a witness: the primary has sent a position, with the view in effect there unless that is
   * null. It is stored as a replica's position is, after an entry in the AOF that does nothing.
   *
   * @param stored the end of the last write or view up to {@code offset}
   */
  void positionReceived(long offset, long stored, String view) {
    View held = node.consensus().view();
    View next = view == null ? held : View.parse(view);
    if (next == null || (isSameEpoch(held, next) && stored < node.stream.offset())) {
      return;
    }
    node.consensus().handshakes().positionReceived(offset, stored);
    if (view == null && stored == node.stream.offset()) {
      return;
    }
    node.stream.deactivate();
    node.stream.resumeAt(stored);
    if (view != null) {
      node.consensus().received(view);
    }
    node.propagation.also(0, Arguments.of("PING"), Recipients.FILE);
    node.propagation.flushOutsideUnit();
  }

  private static boolean isSameEpoch(View one, View other) {
    return one.group().equals(other.group()) && one.epoch() == other.epoch();
  }

  /** Empty unless the replica takes part in strong mode. */
  public static String voterId(Replica replica) {
    Status status = voterStatus(replica);
    return status == null ? "" : status.id();
  }

  /**
   * The data are loaded.
   *
   * @param stored their position, or null if the files name none
   */
  public void loaded(Position stored, Origin origin) {
    boolean restored = origin == Origin.BACKUP;
    if (origin != Origin.OWN_FILES) {
      node.takeover.restoredHere();
    }
    if (seeded) {
      node.stream.resumeAt(0); // The stored offset is added below.
    }
    node.copied.loaded(stored, origin);
    node.replicaRecord.load();
    node.replica.loadSource();
    node.lineage.knowsFiles(origin != Origin.UNKNOWN_FILE);
    if (origin == Origin.EARLIER_RESTORE) {
      node.consensus().restoredFrom("");
    }
    String view = stored == null || restored ? "" : stored.view();
    boolean truncated = stored != null && stored.has(Position.TRUNCATED);
    node.consensus().open(view, stored == null ? 0 : stored.offset(), restored || truncated);
    Safeguards safeguards = node.safeguards();
    safeguards.resume(stored);
    node.lineage.loaded(stored);
    if (origin == Origin.UNKNOWN_FILE && !node.role.isReplica()) {
      node.lineage.makeProvisional(); // Or Sentinels would leave it alone, as a second primary.
    }
    if (restored) {
      node.lineage.makeProvisional();
      node.consensus().restoredFrom(stored.view());
      node.repair.finish();
    }
    node.repair.finishIfSynced();
    node.epochFile.load();
    safeguards.start(stored, restored);
    node.inSync.start();
    node.consensus().start();
    node.backlogFile.load(stored);
    node.handOver.resume(restored);
  }

  /** Closes the clients that a demotion would answer with UNBLOCKED. */
  public void closeBlocked() {
    node.roleSwitch.closeBlocked();
  }

  /**
   * This node is the primary, but started as a replica from an outdated configuration, or has
   * fetched lost data. That is a restart and not a promotion: its replicas may have newer data.
   */
  public void resumeAsPrimary() {
    Position held = node.lineage.stored();
    node.role.lead(Cause.RESTART, 0);
    node.safeguards().resumedAsPrimary(held);
  }

  /** This primary's history outranks that of any replica promoted before {@code epoch}. */
  public void leadAgain(long epoch) {
    node.restart.roleChanged();
    node.role.renewEpoch(epoch);
    node.roleSwitch.promoted();
  }

  /** Starts the timers and links. */
  public void start() {
    node.primary.start();
    node.replica.start();
  }

  /** The final save is done and the process is about to exit. */
  public void shutDown() {
    node.consensus().shutDown();
    node.restart.shutDown();
  }

  /** Refuses a PSYNC that would destroy data; otherwise sends a Vigil replica the epoch. */
  void admit(Replica replica, String id, long nextOffset) {
    Lineage lineage = node.lineage;
    Position theirs =
        replica.position() == null ? ofStockReplica(id, nextOffset) : replica.position();
    Status voter = voterStatus(replica);
    if (hasOtherLineage(theirs) && kinship(theirs, voter) == Kinship.STRANGER) {
      throw refusal(RefusedSync.OTHER_GROUP, "this node holds the data of another group");
    }
    Handshakes handshakes = node.consensus().handshakes();
    if (voter != null) {
      replica.remoteWhile(handshakes.remoteness(voter), handshakes.standby(voter));
      node.primary.requireRoom(replica);
      Optional<Objection> objection =
          handshakes.admit(voter, new ConsensusLog.Link(replica), replica.session().identity());
      if (objection.isPresent()) {
        throw new CommandError("NOMASTERLINK Strong consistency: " + objection.get().text());
      }
      View view = node.consensus().view();
      boolean knowsId =
          theirs.has(Position.ESTABLISHED)
              && (sharesGroup(voter, view) || view.replacesGroupOf(voter));
      if (knowsId && lineage.awaitsGroupId()) {
        lineage.join(theirs.group());
      }
    }
    if (voter == null && node.consensus().holdsNoGroupData()) {
      throw new CommandError("NOMASTERLINK Can't SYNC before this node has been elected");
    }
    if (node.restart.protects(theirs, replica)) {
      throw refusal(RefusedSync.STALE_PRIMARY, "this node restarted with less data than you hold");
    }
    refuseWhileBehind();
    node.inSync.checkRival(theirs);
    node.safeguards().admitted();
    if (node.replica.isAheadOfPrimary()) {
      replica.expedite();
    }

    if (replica.position() != null) {
      long epochStart = Math.max(0, node.stream.secondIdLimit() - 1);
      String position =
          lineage
              .announced()
              .with(Position.COLD, lineage.isAfterFullStop() && !node.copied.isHeld())
              .writtenIn(voter == null ? lineage.writtenEpoch() : 0)
              .at(epochStart)
              .encode();
      PrimarySide.say(
          replica,
          SyncOffer.PREFIX
              + position
              + " "
              + node.stream.secondId()
              + (voter == null ? "" : " " + handshakes.offer()));
      // In strong mode only a primary whose epoch has committed may name the common point.
      boolean authoritative = !node.consensus().takesPart() || node.consensus().isServing();
      if (replica.branch() != null && !node.role.isReplica() && authoritative) {
        node.replica.rewind().refuseIfDiverged(replica.branch(), id, nextOffset);
      }
    }
  }

  void refuseWhileBehind() {
    if (node.restart.isBehind()) {
      throw new CommandError("NOMASTERLINK Can't SYNC while a replica has newer data");
    }
  }

  private Kinship kinship(Position theirs, Status voter) {
    boolean leads = node.entry.hasGroup() && node.consensus().leadership() != null;
    boolean restored = !node.lineage.restore().equals(RestoreId.NONE);
    return Kinship.of(theirs, voter, node.consensus().view(), leads, restored);
  }

  private boolean hasOtherLineage(Position theirs) {
    String id = theirs.replicationId();
    return theirs.has(Position.PROTECTED)
        && !theirs.has(Position.VERIFIED)
        && node.lineage.isStrangerTo(theirs.group())
        && !id.equals(node.stream.id())
        && !id.equals(node.stream.secondId());
  }

  /** A stock replica proves that it is ahead only within the history that this node loaded. */
  private Position ofStockReplica(String id, long nextOffset) {
    boolean provable = id.equals(node.stream.secondId()) && node.stream.secondIdLimit() >= 0;
    return new Position("", 0, id, nextOffset - 1, 0, "")
        .with(Position.PROTECTED, provable && node.lineage.isManaged())
        .with(Position.RETURNING, provable && !node.lineage.isManaged())
        .with(Position.SYNCED, provable && !node.lineage.isManaged())
        .with(Position.CANDIDATE, true);
  }

  /** With any other error code a stock replica would fall back to SYNC. */
  private static CommandError refusal(RefusedSync why, String explanation) {
    return new CommandError(why.errorPrefix() + explanation);
  }

  void writeInfo(InfoLines out) {
    Lineage lineage = node.lineage;
    out.field("vigil_group_id", lineage.establishedGroup());
    out.field("vigil_epoch", lineage.epoch());
    out.field("vigil_synced", lineage.isSynced() ? 1 : 0);
    out.field("vigil_fence_epoch", node.fence.isActive() ? node.fence.epoch() : 0);
    out.field("vigil_restart_check", node.restart.wireName());
    if (node.restart.isLoading() && node.loading.isLoadingOwnFiles()) {
      out.field("vigil_loading_offset", node.loading.endOffset());
    }
    if (node.takeover.isWanted()) {
      out.field("vigil_restore_takeover", 1);
    }
    out.field("vigil_reads", Obstacle.wireName(node.service.forReads()));
    out.field("vigil_writes", Obstacle.wireName(node.service.forWrites()));
    out.field("vigil_ready", node.service.problem() == null ? 1 : 0);
    out.field("vigil_repairing", node.repair.isPending() ? 1 : 0);
    ConsensusInfo.write(node.consensus(), (name, value) -> out.field(name, value.toString()));
  }
}
