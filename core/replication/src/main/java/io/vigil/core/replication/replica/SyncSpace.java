package io.vigil.core.replication.replica;

import io.vigil.core.propagation.Position;

/**
 * Chooses where a full sync is received: beside the old data or, once they have left no room, on
 * disk. A node that keeps no data files drops the old data instead. Its handshake has shown that
 * the source has a later copy, and its primary keeps the data within every voter's memory.
 */
final class SyncSpace {
  private final ReplicaSide side;
  private final DivergedData diverged;

  /** The last attempt found no memory for two datasets. */
  private boolean crowded;

  SyncSpace(ReplicaSide side, DivergedData diverged) {
    this.side = side;
    this.diverged = diverged;
  }

  void reset() {
    crowded = false;
  }

  void noRoomForBoth() {
    crowded = true;
    side.log()
        .warning(
            "MASTER <-> REPLICA sync: no memory for the new data beside the old; the next attempt "
                + (avoidsDisk() ? "drops the old data first" : "receives them to disk"));
  }

  private boolean avoidsDisk() {
    return side.settings.isMemoryOnly() && side.group.comparesLogs();
  }

  boolean needsDisk() {
    return crowded && !avoidsDisk();
  }

  /** True if a payload that began now would be loaded without becoming the RDB file. */
  boolean loadsDiskless() {
    return switch (side.settings.isMemoryOnly() ? "swapdb" : side.settings.replDisklessLoad.get()) {
      case "on-empty-db" -> side.dataSet.isEmpty();
      case "swapdb" -> avoidsDisk() || (!crowded && !diverged.isSaving());
      default -> false;
    };
  }

  /**
   * A group's node votes only once its AOF has the new data. The received file, if any, serves as
   * the base if it records the position that a rewrite would. Call before the stream is applied.
   */
  void keepAsBase(String file, Position recorded) {
    if (file != null
        && side.settings.vigilGroup.isSet()
        && side.lineage().stored().equals(recorded)) {
      side.aof.adoptBase(file);
    }
  }

  /**
   * A diskless load would cancel the save of the old data, and a failed save is retried after a
   * pause.
   */
  boolean awaitsSave() {
    return (diverged.isSaving() && avoidsDisk()) || side.tail().awaitsRetry();
  }

  /** Attempts that {@link #prepare} refuses would only burden the link between the sites. */
  boolean awaitsOtherStandby() {
    return crowded && avoidsDisk() && !side.dataSet.isEmpty() && side.group.keepsLastCopyOfSite();
  }

  /** A payload begins; false if it cannot be received now. */
  boolean prepare() {
    if (side.tail().hasFailed()) {
      return false;
    }
    boolean drops = crowded && avoidsDisk() && !side.dataSet.isEmpty();
    if (awaitsSave() || (drops && side.sessions.exclusive().isActive())) {
      side.log().notice("MASTER <-> REPLICA sync: postponed while the old data are in use");
      return false;
    }
    if (drops && !side.group.mayDropEarly()) {
      side.log().notice("MASTER <-> REPLICA sync: postponed until another replica has the data");
      return false;
    }
    if (drops) {
      side.log().notice("MASTER <-> REPLICA sync: Flushing old data");
      side.forgetData();
    }
    // This runs before the payload's own wait for the save ends.
    PrimaryLink link = side.link();
    side.whenKept(
        () -> {
          if (side.tail().hasFailed()) {
            link.fail(false);
          }
        });
    return true;
  }
}
