package io.vigil.core.replication.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.persist.store.Persistence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.List;

/** The fingerprints of a node's data, without the protocol. */
public final class Fingerprints {
  private Fingerprints() {}

  private static FingerprintTarget target(Persistence persistence, long nowMs) {
    BitSet all = new BitSet();
    all.set(0, KeyPrint.BUCKETS);
    return new FingerprintTarget(persistence.types(), all, nowMs, Long.MAX_VALUE);
  }

  /** From a snapshot that opens before {@code writes}, which must let it run to its end. */
  public static List<KeyPrint> before(Runnable writes, Persistence persistence, long nowMs) {
    FingerprintTarget target = target(persistence, nowMs);
    persistence.startVerify(target, (failure, cancelled) -> assertThat(failure).isNull());
    writes.run();
    return KeyPrint.decode(target.listing());
  }

  public static List<KeyPrint> of(Persistence persistence, long nowMs) {
    FingerprintTarget target = target(persistence, nowMs);
    try {
      persistence.writeNow(target, Persistence.Purpose.VERIFY);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return KeyPrint.decode(target.listing());
  }
}
