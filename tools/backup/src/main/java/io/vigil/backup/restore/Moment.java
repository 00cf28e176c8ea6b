package io.vigil.backup.restore;

/** What to restore. */
public sealed interface Moment {
  record At(long ms) implements Moment {}

  /** Just before the event with this id. */
  record Before(String event) implements Moment {}

  record Latest() implements Moment {}
}
