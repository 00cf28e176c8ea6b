package io.vigil.core.type.timeseries;

/**
 * A series as a query sees it: without the samples beyond its retention period and, for LATEST,
 * with the open bucket of the rule that feeds it.
 *
 * @param open that rule, or null if there is nothing to add
 */
record SeriesView(Series series, Rule open) {
  Samples samples(long from, long to, boolean reverse) {
    Samples stored = series.samples(Math.max(from, series.retainedFrom()), to, reverse);
    boolean extended =
        open != null
            && from <= open.start()
            && open.start() <= to
            && (series.isEmpty() || open.start() > series.lastTimestamp());
    return extended ? withOpenBucket(stored, reverse) : stored;
  }

  private Samples withOpenBucket(Samples stored, boolean reverse) {
    return new Samples() {
      private boolean pending = true;

      @Override
      boolean next() {
        if (!(reverse && pending) && stored.next()) {
          timestamp = stored.timestamp;
          value = stored.value;
          return true;
        }
        if (!pending) {
          return false;
        }
        pending = false;
        timestamp = open.start();
        value = open.state.result();
        return true;
      }
    };
  }

  /** The timestamp of the newest sample, or 0. */
  long lastTimestamp() {
    return Math.max(series.lastTimestamp(), open == null ? 0 : open.start());
  }
}
