package io.vigil.core.role;

import io.vigil.core.base.Invariant;
import io.vigil.core.propagation.Position;
import io.vigil.core.role.RestartCheck.State;

/**
 * Decides whether a restarted primary may overwrite a replica that asks to synchronize.
 *
 * @param loaded the position in its files, or null
 * @param written whether clients have changed its data since
 * @param stranger whether the replica has another group's id
 */
record RestartedPrimary(
    State state,
    Position loaded,
    String replicationId,
    boolean startedEmpty,
    boolean empty,
    boolean written,
    long uptimeMs,
    boolean stranger) {
  /** For this long after an empty start, a replica's whole data set outweighs the new writes. */
  private static final long EMPTY_START_MS = 300_000;

  enum Verdict {
    NOTHING_TO_KEEP,
    OVERWRITE,
    OVERWRITE_WITH_BACKUP,
    REFUSE,
    GIVE_WAY
  }

  /**
   * True for a replica without a manager that has its data from this primary's address. An empty
   * one has nothing to keep, and must not undo the recovery from a mistaken flush.
   */
  static boolean keepsWithoutManager(Position theirs) {
    return theirs.has(Position.RETURNING)
        && theirs.has(Position.SYNCED)
        && !theirs.has(Position.MANAGED)
        && !theirs.has(Position.PROTECTED)
        && !theirs.has(Position.EMPTY);
  }

  Verdict judge(Position theirs) {
    Invariant.check(state != State.DONE, "a finished restart check judges a replica");
    if (!isAhead(theirs)) {
      return Verdict.NOTHING_TO_KEEP;
    }
    if (!theirs.has(Position.PROTECTED)) {
      return theirs.has(Position.SYNCED) ? Verdict.OVERWRITE : Verdict.NOTHING_TO_KEEP;
    }
    if (state == State.RESTORED) {
      return Verdict.OVERWRITE_WITH_BACKUP;
    }
    if (hasMoreToLose()) {
      return Verdict.OVERWRITE;
    }
    if (theirs.has(Position.CANDIDATE)) {
      return Verdict.GIVE_WAY;
    }
    // It cannot take over, but one that can may be about to connect.
    boolean waits = state == State.BEHIND || uptimeMs < RestartCheck.WAIT_MANAGED_MS;
    return waits ? Verdict.REFUSE : Verdict.OVERWRITE;
  }

  private boolean isAhead(Position theirs) {
    boolean bothEmpty = theirs.has(Position.EMPTY) && (startedEmpty || empty);
    if (bothEmpty || theirs.replicationId().equals(replicationId)) {
      return false;
    }
    if (stranger) {
      // The same cluster node as before, but with a file of another shard or server.
      return theirs.has(Position.VERIFIED) && theirs.has(Position.RETURNING);
    }
    if (startedEmpty) {
      return true;
    }
    if (loaded == null || loaded.group().isEmpty()) {
      // Offsets of a stock file compare only within one replication id, but it predates any group
      // id.
      boolean sameId = loaded != null && theirs.replicationId().equals(loaded.replicationId());
      return sameId ? theirs.isAfter(loaded) : !theirs.group().isEmpty();
    }
    boolean foreign = theirs.has(Position.ESTABLISHED) && !theirs.group().equals(loaded.group());
    return foreign || !loaded.has(Position.SYNCED) || theirs.isAfter(loaded);
  }

  /** Once clients have written here, either choice loses something. */
  private boolean hasMoreToLose() {
    if (state == State.WAITING || state == State.BEHIND || !written) {
      return false;
    }
    if (state == State.UNCHECKED && uptimeMs < RestartCheck.WAIT_MANAGED_MS) {
      // Files from before the group was managed do not make clients wait for the replicas.
      return false;
    }
    boolean wholeDataSet = startedEmpty || loaded == null || !loaded.has(Position.SYNCED);
    return !wholeDataSet || uptimeMs > EMPTY_START_MS;
  }
}
