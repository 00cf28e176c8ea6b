package io.vigil.core.search.aggregate;

/** A step of a pipeline. Rows are pushed through it, with a value for each of its columns. */
abstract class Stage {
  Meter meter;
  Stage next;

  void start(Meter used, Stage following) {
    meter = used;
    next = following;
  }

  /** Returns false once no more rows are wanted. The stage may change the row. */
  abstract boolean accept(Object[] row);

  /** After the last row: sorts a little, or passes on one held row. Returns true when done. */
  boolean finishStep() {
    return true;
  }
}
