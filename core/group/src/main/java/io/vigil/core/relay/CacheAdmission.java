package io.vigil.core.relay;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.env.Counter;

/**
 * Decides which misses of a {@link NearCache} are worth a fill.
 *
 * <p>A fill spends credit according to its size, and each of the entry's first hits earns that much
 * back. So the cache grows while its entries are read again, and all but stops filling when they
 * are not. Part of the credit is reserved for keys that have missed before, so that a scan cannot
 * keep hot keys out.
 *
 * <p>A key that changes after every few reads is refused too, because writes wait for its
 * invalidations.
 */
final class CacheAdmission {
  /** A request and its fill cost one credit each, and each such part of the reply costs one. */
  private static final int BYTES_PER_CREDIT = 512;

  static final int EARNING_HITS = 4;
  private static final long RESERVE = 8192;
  private static final long INITIAL_CREDIT = RESERVE + 1024;

  /** Without hits, the credit recovers this slowly, so that a change of workload is noticed. */
  private static final long MS_PER_CREDIT = 25;

  /** A miss is remembered until the end of the next such period. */
  private static final long PERIOD_MS = CachedRead.MAX_AGE_MS / 2;

  /** A fill and its invalidation cost about as much as this many hits save. */
  static final int BREAK_EVEN_HITS = 2;

  static final int MAX_DEBT = 8;
  private static final long BAN_MS = 5_000;

  private final Counter earned;
  private long collected;
  private long credit = INITIAL_CREDIT;
  private long recoveredMs;

  /** By the hash of an entry's id: that hash, mixed with the period of its last miss. */
  private final int[] recentMisses = new int[CachedRead.BUCKETS];

  // By bucket: the hits that its invalidated entries fell short by, and until when it is refused.
  private final byte[] debts = new byte[CachedRead.BUCKETS];
  private final long[] bannedUntilMs = new long[CachedRead.BUCKETS];

  CacheAdmission(Counter earned, long nowMs) {
    this.earned = earned;
    this.recoveredMs = nowMs;
  }

  /**
   * Notes a miss, and returns true if its reply should be cached.
   *
   * @param isRefill whether the table has the entry, but this client may not use it
   * @param cachedBytes the size of the table. Hits can save up enough to fill it once more.
   */
  boolean admits(int idHash, int bucket, boolean isRefill, long cachedBytes, long nowMs) {
    collect(cachedBytes, nowMs);
    boolean isRepeated = noteMiss(idHash, nowMs) || isRefill;
    if (credit <= (isRepeated ? 0 : RESERVE)
        || (debts[bucket] >= MAX_DEBT && nowMs < bannedUntilMs[bucket])) {
      return false;
    }
    credit--;
    return true;
  }

  private void collect(long cachedBytes, long nowMs) {
    long recovered = (nowMs - recoveredMs) / MS_PER_CREDIT;
    recoveredMs += recovered * MS_PER_CREDIT;
    add(recovered, INITIAL_CREDIT);
    long total = earned.sum();
    add(total - collected, INITIAL_CREDIT + cachedBytes / BYTES_PER_CREDIT);
    collected = total;
  }

  private void add(long amount, long limit) {
    credit = Math.max(credit, Math.min(credit + amount, limit));
  }

  /** True if that id has missed recently. */
  private boolean noteMiss(int idHash, long nowMs) {
    int mixed = idHash * 0x9E3779B9;
    int slot = mixed >>> Integer.numberOfLeadingZeros(recentMisses.length - 1);
    int mark = mixed * 0x85EBCA6B + (int) (nowMs / PERIOD_MS);
    int periodsAgo = mark - recentMisses[slot];
    recentMisses[slot] = mark;
    return periodsAgo == 0 || periodsAgo == 1;
  }

  /** A reply has arrived. A pipeline or an MGET can overdraw the credit. */
  void filled(int replyBytes) {
    credit = Math.max(-RESERVE, credit - 1 - replyBytes / BYTES_PER_CREDIT);
  }

  /** For each of an entry's first {@link #EARNING_HITS} hits. Only this method is thread-safe. */
  void hit(int replyBytes) {
    earned.add(2 + replyBytes / BYTES_PER_CREDIT);
  }

  /** A key has changed, after its entries had that many hits. */
  void invalidated(int bucket, long hits, long nowMs) {
    debts[bucket] = (byte) Arithmetic.clamp(debts[bucket] + BREAK_EVEN_HITS - hits, 0, MAX_DEBT);
    bannedUntilMs[bucket] = nowMs + BAN_MS;
  }
}
