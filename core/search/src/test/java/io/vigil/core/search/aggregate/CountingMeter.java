package io.vigil.core.search.aggregate;

/** A meter without limits. */
final class CountingMeter implements Meter {
  long work;
  long bytes;

  @Override
  public void work(long units) {
    work += units;
  }

  @Override
  public void memory(long deltaBytes) {
    bytes += deltaBytes;
  }
}
