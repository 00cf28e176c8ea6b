package io.vigil.core.reply;

/** What output waits for in the {@link ReplyGate}, weakest first. */
public enum Dependency {
  NONE,
  /** In strong mode, the proof that no other primary serves. Otherwise, this node's fsync. */
  READ,
  /** That, and the commit of all earlier writes. */
  EARLIER_WRITES,
  /** The commit of the current offset, and the write lease. */
  WRITE;

  Dependency max(Dependency other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
