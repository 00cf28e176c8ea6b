package io.vigil.core.replication.verify;

import io.vigil.core.persist.store.Persistence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.List;

/** The fingerprints of a node's data, without the protocol. */
public final class Fingerprints {
  private Fingerprints() {}

  public static List<KeyPrint> of(Persistence persistence, long nowMs) {
    BitSet all = new BitSet();
    all.set(0, KeyPrint.BUCKETS);
    FingerprintTarget target =
        new FingerprintTarget(persistence.types(), all, nowMs, Long.MAX_VALUE);
    try {
      persistence.writeNow(target, Persistence.Purpose.VERIFY);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return KeyPrint.decode(target.listing());
  }
}
