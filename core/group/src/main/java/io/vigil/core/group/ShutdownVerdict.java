package io.vigil.core.group;

import io.vigil.core.base.Invariant;

/** Whether a node that holds the group's data may shut down now. */
enum ShutdownVerdict {
  /** The data are on its disk or on other nodes. */
  END,
  /** One other node is left with the data, in memory only. */
  END_LEAVING_ONE_COPY,
  /** No other node has run for so long that the whole group is taken to be stopping. */
  END_WITH_THE_DATA,
  /** Other nodes need the data, so the wait has no time limit. */
  NEEDED,
  /** A node that needs the data may still connect. */
  MAY_BE_NEEDED,
  /** New machines may run where this node cannot see them, and need the data. */
  MAY_BE_REPLACED;

  /**
   * Time for an operator to notice the outage. It has a limit, because machines that are switched
   * off one by one look the same. systemd gives a power-off as long.
   */
  static final long REPLACEMENT_MS = 1_800_000;

  /** Another node with the data may be ending too, so a node without them gets time to attach. */
  private static final long ATTACH_MS = 1_500;

  /**
   * What the node knows.
   *
   * @param unsaved whether its data end with its process
   * @param holders the other members that have confirmed their copy
   * @param lacking the other members that reply and have not
   * @param sendsCopy whether a copy from this node advances
   * @param othersRun whether any other node runs, even one that cannot rejoin
   * @param othersMayBeReplaced whether the other machines have vanished as in a rollout
   * @param idleMs since this node was last needed
   * @param timeoutMs how long the last holder waits
   */
  record Snapshot(
      boolean unsaved,
      int holders,
      int lacking,
      boolean sendsCopy,
      boolean othersRun,
      boolean othersMayBeReplaced,
      long idleMs,
      long timeoutMs) {}

  static ShutdownVerdict of(Snapshot node) {
    ShutdownVerdict verdict = node.holders == 0 ? ofLastHolder(node) : ofOneAmongOthers(node);
    Invariant.check(
        verdict != END || !node.unsaved || node.holders > 1,
        "a shutdown that leaves unsaved data without a spare copy is recorded");
    return verdict;
  }

  private static ShutdownVerdict ofLastHolder(Snapshot node) {
    if (node.sendsCopy) {
      return NEEDED;
    }
    if (!node.unsaved) {
      return END;
    }
    if (node.othersRun) {
      return NEEDED;
    }
    if (node.othersMayBeReplaced && node.idleMs < REPLACEMENT_MS) {
      return MAY_BE_REPLACED;
    }
    return node.idleMs < node.timeoutMs ? MAY_BE_NEEDED : END_WITH_THE_DATA;
  }

  private static ShutdownVerdict ofOneAmongOthers(Snapshot node) {
    if (!node.unsaved) {
      return END;
    }
    if (node.sendsCopy) {
      return NEEDED;
    }
    if (node.lacking > 0 && node.idleMs < ATTACH_MS) {
      return MAY_BE_NEEDED;
    }
    return node.holders == 1 ? END_LEAVING_ONE_COPY : END;
  }

  boolean waits() {
    return this == NEEDED || this == MAY_BE_NEEDED || this == MAY_BE_REPLACED;
  }
}
