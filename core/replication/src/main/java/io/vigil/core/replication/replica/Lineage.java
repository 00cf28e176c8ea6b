package io.vigil.core.replication.replica;

import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.RestoreId;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Where this node's data come from: their group and epoch, and whether a failover manager looks
 * after them.
 *
 * <p>An empty node cannot tell a new group from a lost disk, so the group id that it draws is
 * provisional: a Sentinel or a replica may replace it. The id is established once it was loaded
 * from disk, a Sentinel confirmed it or a strong group formed with it. Only nodes with different
 * established ids are strangers.
 */
public final class Lineage {
  /** A node stays managed for this long after its last Sentinel left. */
  private static final long MANAGED_MS = 30_000;

  /**
   * After a promotion, the rest of a full stop may take this long. Redis makes no hand-over, so a
   * restore replaces the writes of that time there too.
   */
  private static final long STOPPING_MS = 600_000;

  /** The same for the start after a full stop: Redis's default {@code down-after-milliseconds}. */
  private static final long STARTING_MS = 30_000;

  private final ReplicaSide side;
  private BooleanSupplier watched = () -> false;
  private Consumer<Boolean> watchedRecorder = watched -> {};
  private final long startedMs;
  private boolean clustered;
  private boolean everWatched;
  private long managedUntilMs = Long.MIN_VALUE;

  private String group = "";
  private boolean established;
  private boolean synced;
  private boolean replicated;
  private boolean knowsFiles;
  private boolean followsColdPrimary;
  private long epoch;
  private RestoreId restore = RestoreId.NONE;

  /** A replica stays in {@link #previousEpoch} until it has applied this offset. */
  private long epochStart;

  private long previousEpoch;
  private LongSupplier changes = () -> 0;

  /** The value of {@link #changes} when this node took its role; -1 if that is unknown. */
  private long changesAtRole;

  /** Until then, this role may be a mere step of a full stop or start. */
  private long transientUntilMs;

  private long writtenEpochAtRole;
  private long ownEpoch;

  Lineage(ReplicaSide side, long nowMs) {
    this.side = side;
    this.startedMs = nowMs;
  }

  public void managers(boolean inCluster, BooleanSupplier sentinelConnected) {
    clustered = inCluster;
    watched = sentinelConnected;
  }

  /** {@code counter} tells how many changes commands have made in this run. */
  public void countChanges(LongSupplier counter) {
    changes = counter;
  }

  public boolean isClustered() {
    return clustered;
  }

  /** True while a Sentinel is connected. */
  public boolean isWatched() {
    return !clustered && watched.getAsBoolean();
  }

  /** True if one has been connected in this run. */
  public boolean wasWatched() {
    return everWatched || isWatched();
  }

  /** True if Sentinels or a cluster can replace the primary. */
  public boolean isManaged() {
    return clustered || side.nowMs() < managedUntilMs || isWatched() || side.group.isSelfManaged();
  }

  /** As {@link #isManaged}, but also if that was so earlier in this run or in the loaded files. */
  public boolean wasManaged() {
    return managedUntilMs != Long.MIN_VALUE || isManaged();
  }

  /** Tells {@code recorder} whether Sentinels watch this node, whenever that is certain. */
  public void recordWatched(Consumer<Boolean> recorder) {
    watchedRecorder = recorder;
  }

  /** Once a second. A partitioned replica must not conclude that its Sentinels are gone. */
  void tick() {
    if (isWatched() || (everWatched && side.isStale() && isManaged())) {
      sentinelIntroduced();
    } else if (!isManaged() && side.nowMs() - startedMs > MANAGED_MS) {
      watchedRecorder.accept(false);
    }
  }

  /** Sentinels reconnect at every failover, which may come before the first {@link #tick}. */
  public void sentinelIntroduced() {
    everWatched = true;
    watchedRecorder.accept(true);
    managedUntilMs = side.nowMs() + MANAGED_MS;
  }

  /** Takes over what the loaded files say; {@code stored} is null if they name no position. */
  public void loaded(Position stored) {
    transientUntilMs = side.nowMs() + STARTING_MS;
    if (stored == null) {
      synced = !side.dataSet.isEmpty();
    } else {
      group = stored.group();
      established = !group.isEmpty();
      synced = stored.has(Position.SYNCED);
      restore = stored.restore();
      writtenEpochAtRole = stored.writtenEpoch();
      changesAtRole = stored.epoch() > 0 && stored.writtenEpoch() == stored.epoch() ? -1 : 0;
      enter(stored.epoch());
      if (stored.has(Position.MANAGED)) {
        managedUntilMs = side.nowMs() + MANAGED_MS;
      }
    }
    if (!side.role.isReplica()) {
      drawGroup();
      // A standalone server's AOF keeps the position of its empty base, which names no group.
      established |= stored != null && !stored.has(Position.SYNCED) && !side.dataSet.isEmpty();
    }
  }

  private void drawGroup() {
    if (group.isEmpty()) {
      group = side.env.entropy().nextId();
    }
  }

  /** The established group id, or the empty string. */
  public String establishedGroup() {
    return established ? group : "";
  }

  public boolean isStrangerTo(String otherGroup) {
    return established && !otherGroup.isEmpty() && !group.equals(otherGroup);
  }

  /** Joins {@code otherGroup}, unless this node already belongs to a group. */
  public void join(String otherGroup) {
    if (!established && !otherGroup.isEmpty()) {
      group = otherGroup;
      established = true;
    }
  }

  /** Makes the provisional id final. */
  public void establish() {
    join(group);
  }

  /** True if this node is in strong mode and lacks an id that its Sentinels may remember. */
  public boolean awaitsGroupId() {
    return !established && side.group.isStrongUnderSentinels();
  }

  /** Lets a restored backup, wherever it was taken, become the data of this node's group. */
  public void makeProvisional() {
    established = false;
  }

  /** A backup has been loaded at the start; returns the position under which it is saved. */
  public Position restoring(RestoreId id) {
    restore = id;
    synced = true;
    return stored();
  }

  public RestoreId restore() {
    return restore;
  }

  /** True unless this node has started from an RDB file in a directory without any record. */
  public boolean knowsFiles() {
    return knowsFiles;
  }

  public void knowsFiles(boolean value) {
    knowsFiles = value;
  }

  /** True if this run has synchronized with a primary. */
  public boolean hasReplicated() {
    return replicated;
  }

  /** True if this node's role has lasted and the data have changed, in this run or the last. */
  private boolean isWritten() {
    return changesAtRole < 0
        || (changes.getAsLong() != changesAtRole && side.nowMs() >= transientUntilMs);
  }

  /** The latest epoch in which any primary is known to have gone into service and taken writes. */
  public long writtenEpoch() {
    return isWritten() ? epoch : writtenEpochAtRole;
  }

  /** On a former primary: the epoch that it led. */
  public long ownEpoch() {
    return ownEpoch;
  }

  /** True if the present primary has started from its files, and has not gone into service. */
  public boolean isAfterFullStop() {
    return !isWritten() && (side.role.isReplica() ? followsColdPrimary : !replicated);
  }

  /** The restore turned out to be one that the group has applied long ago. */
  public void forgetRestore() {
    restore = RestoreId.NONE;
  }

  public long epoch() {
    if (side.group.viewEpoch() >= 0) {
      return side.group.viewEpoch();
    }
    return side.stream.offset() >= epochStart ? epoch : previousEpoch;
  }

  /** This node is the primary of a new epoch, which is at least {@code leastEpoch}. */
  public void promoted(long leastEpoch) {
    writtenEpochAtRole = writtenEpoch();
    enter(Math.max(epoch + 1, leastEpoch));
    changesAtRole = replicated ? changes.getAsLong() : -1;
    transientUntilMs = side.nowMs() + STOPPING_MS;
    synced = true;
    drawGroup();
  }

  /** Makes this primary's data outrank those of any node that was promoted before {@code least}. */
  public void raiseEpoch(long least) {
    if (least > epoch) {
      enter(least);
    }
  }

  private void enter(long next) {
    epoch = next;
    ownEpoch = next;
    epochStart = 0;
  }

  /**
   * The data are now a prefix of the primary's.
   *
   * @param primary its epoch and the offset at which that began; null for a stock primary
   * @param replaced true after a full sync
   */
  void follows(Position primary, boolean replaced) {
    replicated = true;
    changesAtRole = changes.getAsLong();
    transientUntilMs = side.nowMs() + STOPPING_MS;
    writtenEpochAtRole = primary == null ? 0 : primary.writtenEpoch();
    followsColdPrimary = primary != null && primary.has(Position.COLD);
    synced = !side.isWitness();
    restore = primary == null ? RestoreId.NONE : primary.restore();
    if (primary == null) {
      enter(0);
      if (replaced) {
        group = "";
        established = false;
      }
      return;
    }
    if (!group.equals(primary.group())) {
      side.group.groupChanged();
    }
    established =
        primary.has(Position.ESTABLISHED) || (established && group.equals(primary.group()));
    group = primary.group();
    previousEpoch = Math.min(epoch(), primary.epoch());
    epoch = primary.epoch();
    epochStart = replaced ? 0 : primary.offset();
  }

  /** True if this node holds a complete copy of its group's data, however old. */
  public boolean isSynced() {
    return synced && !side.holdsOtherData() && !side.isWitness();
  }

  /** As {@link #isSynced}, and also true on a witness once it has attached to a primary. */
  public boolean hasItsShare() {
    return isSynced() || (side.isWitness() && replicated);
  }

  public void synced(boolean value) {
    synced = value;
  }

  /** The position to store. An empty node's provisional id would make it a stranger next time. */
  public Position stored() {
    boolean holdsData = synced || !side.dataSet.isEmpty();
    // Restored or forced data may be about to join the group whose data they replace.
    boolean named =
        established
            || (holdsData && !restore.isRecent(side.env.clock().wallMs()) && !awaitsGroupId());
    return position(named ? group : "", side.group.view());
  }

  /** The position to send in a handshake. */
  public Position announced() {
    return position(group, "").with(Position.ESTABLISHED, established);
  }

  private Position position(String groupId, String view) {
    boolean isReplica = side.role.isReplica();
    int database = isReplica ? side.streamDatabase() : side.stream.database();
    boolean exact = isReplica ? side.isResumable() && synced : side.stream.isActive();
    return new Position(
        groupId,
        epoch(),
        side.stream.id(),
        side.stream.offset(),
        Math.max(0, database),
        Position.flags(exact, isSynced(), isManaged(), !view.isEmpty()),
        view,
        restore,
        0);
  }
}
