package io.vigil.backup.importer;

import io.vigil.admin.discovery.Primary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** A source without writers, which is read by SCAN and DUMP. */
record ScannedSource(
    Side side,
    List<Primary> primaries,
    SourceChecks checks,
    WriteWatch watch,
    Path spool,
    Report report)
    implements Source {
  @Override
  public void read(Images into) throws IOException {
    preview(into);
    finish();
  }

  @Override
  public void preview(Images into) throws IOException {
    into.take(primaries, spool, image -> Dumper.dump(side, image, report));
  }

  @Override
  public void requireSameLayout() throws IOException {
    checks.requireLayout(primaries);
  }

  /** What has expired by now may be missing from either scan. */
  @Override
  public Comparison advanceTo(Images images) throws IOException {
    return new Comparison(SourceChecks.latestTimeMs(side, primaries), Set.of());
  }

  @Override
  public void finish() throws IOException {
    checks.requireNoEvictions(primaries);
    watch.requireNoWrites();
  }
}
