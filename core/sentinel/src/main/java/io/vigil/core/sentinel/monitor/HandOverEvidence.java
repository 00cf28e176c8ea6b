package io.vigil.core.sentinel.monitor;

/** What shows that a former primary has handed its role to the node that it follows. */
enum HandOverEvidence {
  NONE,
  CLAIMED,
  /** A Vigil node pauses its clients until a Sentinel follows, and the epoch is the proof. */
  PROVEN;

  static HandOverEvidence of(InfoReport former, InfoReport successor, boolean repliesAsPrimary) {
    if (!repliesAsPrimary || !successor.isSynced() || successor.isBehind()) {
      return NONE;
    }
    return former.knowsPositions() && former.linkUp && successor.epoch > 0 ? PROVEN : CLAIMED;
  }
}
