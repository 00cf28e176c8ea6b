package io.vigil.core.group;

import io.vigil.core.consensus.Status;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Tells the peers of a data node in a group with a witness that it shuts down, before its final
 * save blocks it. They would take it for a frozen node otherwise, and stall for the whole timeout.
 */
public final class ExitNotice {
  private static final long MAX_WAIT_MS = 1_000;
  private static final long NOT_BEGUN = Long.MIN_VALUE;

  private final Group group;

  /** The ids of the peers that have been sent a heartbeat since the notice began. */
  private final Set<String> told = new LinkedHashSet<>();

  private long beganMs = NOT_BEGUN;

  /** All had been told at the last look, so those replies have left the process by now. */
  private boolean delivered;

  ExitNotice(Group group) {
    this.group = group;
  }

  /** Begins or continues the notice; true while the save should wait for it. */
  public boolean announce() {
    if (group.isLoading() || group.view().witness() == null || group.witness.isThisNode()) {
      return false;
    }
    if (beganMs == NOT_BEGUN) {
      beganMs = group.nowMs();
      if (group.consensus().leadership() != null) {
        group.sickPrimary.abdicate("it shuts down");
      }
    }
    boolean waits = !delivered && group.nowMs() - beganMs < MAX_WAIT_MS;
    delivered = !group.roster.anyMember(peer -> !told.contains(peer.id()));
    return waits;
  }

  void askedBy(Status peer) {
    if (beganMs != NOT_BEGUN) {
      told.add(peer.id());
    }
  }

  /** The shutdown has been given up. */
  public void cancel() {
    beganMs = NOT_BEGUN;
    delivered = false;
    told.clear();
  }
}
