package io.vigil.core.consensus;

import io.vigil.core.propagation.Position;

/**
 * The part of a {@link Status} that matters after a loss.
 *
 * @param lossEpoch see {@link View#loss}
 * @param sharedState see {@link LatestSharedState#position}
 * @param committed the end of the last write that it knows to have committed; see {@link
 *     LostCommits}
 */
public record Survival(long lossEpoch, LogPosition sharedState, LogPosition committed) {
  static final Survival NONE = new Survival(0, LogPosition.START, LogPosition.START);

  /** Fields that a later version appends are ignored. */
  static Survival parse(String text) {
    String[] fields = text.split(";", -1);
    return fields.length < 3
        ? NONE
        : new Survival(number(fields[0]), position(fields, 1), position(fields, 3));
  }

  private static LogPosition position(String[] fields, int first) {
    return fields.length < first + 2
        ? LogPosition.START
        : new LogPosition(number(fields[first]), number(fields[first + 1]));
  }

  private static long number(String field) {
    return Math.max(0, Position.number(field));
  }

  String encode() {
    String end =
        committed.equals(LogPosition.START)
            ? ""
            : ";" + committed.epoch() + ";" + committed.offset();
    return lossEpoch + ";" + sharedState.epoch() + ";" + sharedState.offset() + end;
  }
}
