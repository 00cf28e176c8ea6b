package io.vigil.backup.importer;

import io.vigil.admin.discovery.Primary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A source without writers, which is read by SCAN and DUMP. */
record ScannedSource(
    Side side, List<Primary> primaries, WriteWatch watch, Path spool, Report report)
    implements Source {
  @Override
  public void read(Images into) throws IOException {
    into.take(primaries, spool, image -> Dumper.dump(side, image, null, report));
    watch.requireNoWrites();
  }

  /** What has expired by now may be missing from either scan. */
  @Override
  public Comparison advanceTo(Images images) throws IOException {
    long nowMs = 0;
    for (Primary primary : primaries) {
      nowMs = Math.max(nowMs, SourceChecks.timeMs(side, primary.address()));
    }
    return new Comparison(nowMs, null);
  }

  @Override
  public void finish() throws IOException {
    watch.requireNoWrites();
  }
}
