package io.vigil.core.consensus;

/**
 * Decides whether commits wait for a data voter, or go on with the witness in its place. In each
 * round the voter must reach what the others held when the round began. It is away once a round
 * lasts the whole timeout, and back after one that takes at most half of it.
 */
final class CatchUpRounds {
  private boolean away;
  private long goal;
  private long beganMs;

  CatchUpRounds(long nowMs) {
    beganMs = nowMs;
  }

  boolean isAway() {
    return away;
  }

  long beganMs() {
    return beganMs;
  }

  /**
   * Takes what the voter has acknowledged.
   *
   * @param held how far the others and the witness could commit without it
   * @param tookMs the length of the current round, without the primary's own stalls
   */
  void observe(long acknowledged, long held, long tookMs, long timeoutMs, long nowMs) {
    if (acknowledged >= goal) {
      away = away && tookMs > timeoutMs / 2;
      begin(held, nowMs);
    } else {
      away = away || tookMs >= timeoutMs;
    }
  }

  /** The voter's process is ending, has ended or is silent, so there is nothing to wait for. */
  void observeAbsence(long held, long nowMs) {
    away = true;
    begin(held, nowMs);
  }

  private void begin(long held, long nowMs) {
    goal = held;
    beganMs = nowMs;
  }
}
