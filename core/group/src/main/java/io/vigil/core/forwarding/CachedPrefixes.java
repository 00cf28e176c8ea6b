package io.vigil.core.forwarding;

import io.vigil.core.base.ByteString;
import io.vigil.core.consensus.Leadership;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The prefixes that a near cache may hold. One that was removed counts until its leases end. */
final class CachedPrefixes {
  private final LongSupplier nowMs;
  private List<ByteString> configured = List.of();

  /** The configured and the removed ones; null after {@link #recentUntilMs}. */
  private List<ByteString> recent;

  private long recentUntilMs;
  private boolean everSet;

  CachedPrefixes(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  void configure(List<ByteString> prefixes) {
    if (!prefixes.equals(configured)) {
      recent = Stream.concat(get().stream(), prefixes.stream()).distinct().toList();
      recentUntilMs = nowMs.getAsLong() + Leadership.MAX_LENT_MS;
      configured = prefixes;
      everSet = true;
    }
  }

  boolean wasEverSet() {
    return everSet;
  }

  List<ByteString> get() {
    if (recent != null && nowMs.getAsLong() > recentUntilMs) {
      recent = null;
    }
    return recent == null ? configured : recent;
  }
}
