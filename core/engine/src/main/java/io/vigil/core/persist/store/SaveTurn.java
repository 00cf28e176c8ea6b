package io.vigil.core.persist.store;

import io.vigil.core.config.SavePoints.SavePoint;

/**
 * A node's turn at saving. The nodes of a group reach a save point together, and all would be slow
 * at once. So each has recurring turns on the wall clock, and saves in the last one before the save
 * point falls due. The file is therefore never older than the save point allows.
 *
 * @param rank the node's place among {@code nodes}, from 0; negative if it takes no turns
 */
public record SaveTurn(int rank, int nodes) {
  public static final SaveTurn NONE = new SaveTurn(-1, 1);

  /** More turns would waste less of a period, but leave less time between two nodes. */
  private static final int TURNS_PER_PERIOD = 8;

  /** The turns of shorter save points would be closer together than a save takes. */
  private static final long MIN_SECONDS = 30;

  /** Full syncs and AOF rewrites wait for a running save. */
  private static final long MAX_SLOW_MS = 3_000;

  /**
   * What a node knows when it looks at its save points.
   *
   * @param previousMs when it last looked, by the wall clock
   */
  record Snapshot(long changes, long lastSaveMs, long previousMs, long nowMs) {}

  /** True if a turn has just begun, and {@code point} would fall due before the next has ended. */
  boolean savesEarly(SavePoint point, Snapshot at) {
    if (rank < 0 || point.seconds() < MIN_SECONDS || point.seconds() > Integer.MAX_VALUE) {
      return false;
    }
    long cycleMs = point.seconds() * 1_000 / TURNS_PER_PERIOD;
    long startMs = rank * turnMs(point);
    boolean begun =
        Math.floorDiv(at.nowMs - startMs, cycleMs)
            != Math.floorDiv(at.previousMs - startMs, cycleMs);
    double elapsedMs = (double) (at.nowMs - at.lastSaveMs);
    double laterMs = elapsedMs + cycleMs + slowMs(point);
    return begun
        && laterMs > point.seconds() * 1e3
        && at.changes * laterMs >= point.changes() * elapsedMs;
  }

  /** For how long an early save may run at a fraction of its speed. */
  long slowMs(SavePoint point) {
    return Math.min(turnMs(point), MAX_SLOW_MS);
  }

  private long turnMs(SavePoint point) {
    return point.seconds() * 1_000 / TURNS_PER_PERIOD / nodes;
  }
}
