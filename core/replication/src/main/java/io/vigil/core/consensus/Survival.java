package io.vigil.core.consensus;

import io.vigil.core.propagation.Position;

/**
 * The part of a {@link Status} that matters after a loss.
 *
 * @param lossEpoch see {@link View#loss}
 * @param sharedState see {@link LatestSharedState#position}
 */
public record Survival(long lossEpoch, LogPosition sharedState) {
  static final Survival NONE = new Survival(0, LogPosition.START);

  /** Fields that a later version appends are ignored. */
  static Survival parse(String text) {
    String[] fields = text.split(";", -1);
    return fields.length < 3
        ? NONE
        : new Survival(number(fields[0]), new LogPosition(number(fields[1]), number(fields[2])));
  }

  private static long number(String field) {
    return Math.max(0, Position.number(field));
  }

  String encode() {
    return lossEpoch + ";" + sharedState.epoch() + ";" + sharedState.offset();
  }
}
