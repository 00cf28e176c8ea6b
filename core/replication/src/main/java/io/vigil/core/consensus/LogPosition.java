package io.vigil.core.consensus;

/** How far a log reaches: the epoch of its last entry, and its length in bytes. */
public record LogPosition(long epoch, long offset) {
  public static final LogPosition START = new LogPosition(0, 0);

  public boolean isAfter(LogPosition other) {
    return epoch == other.epoch ? offset > other.offset : epoch > other.epoch;
  }

  public LogPosition max(LogPosition other) {
    return other.isAfter(this) ? other : this;
  }
}
