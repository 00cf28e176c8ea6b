package io.vigil.core.cluster.migration;

/** Keeps a move's writes close to the replicas, since clients' writes commit behind them. */
final class Pace {
  private static final int STEP_BYTES = 32 << 10;

  private final MigrationSite site;
  private long markOffset;

  Pace(MigrationSite site) {
    this.site = site;
  }

  /** True while the replicas lack more than a step. Ask before each write. */
  boolean isAhead() {
    long offset = site.server().offset();
    if (offset >= markOffset && offset - markOffset < STEP_BYTES) {
      return false;
    }
    if (site.server().delaysClients(Math.min(markOffset, offset))) {
      return true;
    }
    markOffset = offset;
    return false;
  }
}
