package io.vigil.core.role;

import io.vigil.core.replication.replica.Lineage;

/**
 * The state of a member that found its files damaged and started without them. Until it holds its
 * group's data again it serves none, and no manager should promote it.
 */
final class Repair {
  private final Lineage lineage;

  /** Null unless a repair has begun. */
  private Runnable onFinished;

  Repair(Lineage lineage) {
    this.lineage = lineage;
  }

  /** Call before the node is told that its data are loaded. */
  void begin(Runnable finished) {
    onFinished = finished;
  }

  boolean isPending() {
    return onFinished != null && !lineage.hasItsShare();
  }

  void finishIfSynced() {
    if (!isPending()) {
      finish();
    }
  }

  void finish() {
    if (onFinished != null) {
      onFinished.run();
      onFinished = null;
    }
  }
}
