package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.KeyHash;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.relay.CachedRead;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.tracking.Tracking;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The keys of this node's copy that may reveal a write which a near cache has not heard of. A
 * transaction, RENAME or script carries it into other keys, so for one lease after the change of a
 * cached key, every recently changed key may.
 */
final class CachedWrites implements Tracking.Observer {
  /** They would start over each time that they change nodes. */
  private static final List<String> SCANS = List.of("hscan", "sscan", "zscan");

  private final CachedPrefixes prefixes;
  private final Tracking tracking;
  private final LongSupplier nowMs;
  private final KeyHash hash = new KeyHash(0);

  // When the leases end that were granted before the last change: in each bucket, of a cached key,
  // and of all keys.
  private long[] bucketUntilMs;
  private long cachedUntilMs = Long.MIN_VALUE;
  private long allUntilMs = Long.MIN_VALUE;

  CachedWrites(CachedPrefixes prefixes, Tracking tracking, LongSupplier nowMs) {
    this.prefixes = prefixes;
    this.tracking = tracking;
    this.nowMs = nowMs;
  }

  /** Call after each change of the prefixes. */
  void review() {
    if (!prefixes.get().isEmpty()) {
      if (bucketUntilMs == null) {
        bucketUntilMs = new long[CachedRead.BUCKETS];
        Arrays.fill(bucketUntilMs, Long.MIN_VALUE);
      }
      tracking.observer(this);
    }
  }

  @Override
  public void changed(byte[] array, int offset, int length) {
    List<ByteString> cached = prefixes.get();
    if (cached.isEmpty()) {
      tracking.observer(null);
    }
    long untilMs = nowMs.getAsLong() + Leadership.MAX_LENT_MS;
    bucketUntilMs[bucket(array, offset, length)] = untilMs;
    if (CachedRead.hasPrefix(array, offset, length, cached)) {
      cachedUntilMs = untilMs;
    }
  }

  @Override
  public void allChanged() {
    allUntilMs = nowMs.getAsLong() + Leadership.MAX_LENT_MS;
  }

  /** True if a read of the key at that index belongs on the primary. Prefixes must be set. */
  boolean mayShow(Command command, Arguments arguments, int key) {
    long now = nowMs.getAsLong();
    if (now < allUntilMs || SCANS.contains(command.fullName())) {
      return true;
    }
    int bucket = bucket(arguments.array(key), arguments.offset(key), arguments.length(key));
    // Tracking does not hear of changes to consumer groups.
    return now < cachedUntilMs
        && (now < bucketUntilMs[bucket] || command.spec().group() == CommandGroup.STREAM);
  }

  private int bucket(byte[] array, int offset, int length) {
    return (int) (hash.hash(array, offset, length) >>> 32) & (CachedRead.BUCKETS - 1);
  }
}
