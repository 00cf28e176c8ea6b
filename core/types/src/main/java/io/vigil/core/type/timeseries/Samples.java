package io.vigil.core.type.timeseries;

/** A cursor over samples. The series must not change while it is in use. */
abstract class Samples {
  long timestamp;
  double value;

  /** Moves to the next sample; false at the end, and ever after. */
  abstract boolean next();

  /** Moves to the next sample that is not NaN. */
  final boolean nextNumber() {
    while (next()) {
      if (!Double.isNaN(value)) {
        return true;
      }
    }
    return false;
  }
}
