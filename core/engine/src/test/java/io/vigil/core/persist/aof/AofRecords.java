package io.vigil.core.persist.aof;

import io.vigil.core.persist.aof.Manifest.Kind;
import java.util.List;

/** Makes records for the tests of other packages. */
public final class AofRecords {
  private AofRecords() {}

  public static AofRecord of(String baseId, String rdb, long stoppedBytes) {
    var base = new AofRecord.Proof(Kind.BASE, 1, 1, baseId, -1);
    return new AofRecord("owner", 1, rdb, stoppedBytes, List.of(base));
  }
}
