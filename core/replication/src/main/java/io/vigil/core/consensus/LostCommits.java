package io.vigil.core.consensus;

import io.vigil.core.base.Generations;

/**
 * Decides whether a primary was elected without a write that had committed. No election allows that
 * unless a voter has forgotten what it acknowledged, as after its disk was rolled back. The writes
 * cannot be brought back into the log, so the loss is reported.
 *
 * @param view the primary's present view
 * @param inherited the end of the log that it was elected with
 */
record LostCommits(View view, LogPosition inherited) {
  /**
   * True if a peer that knows of a commit at that position shows a loss that is not yet on record.
   */
  boolean areShownBy(LogPosition committed) {
    return committed.epoch() < view.epoch()
        && committed.epoch() >= view.loss().epoch()
        && !Generations.separate(committed.epoch(), view.epoch())
        && (committed.epoch() > inherited.epoch() || committed.offset() > inherited.offset());
  }
}
