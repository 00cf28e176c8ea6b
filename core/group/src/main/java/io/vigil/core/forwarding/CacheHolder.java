package io.vigil.core.forwarding;

import io.vigil.core.base.ByteString;
import io.vigil.core.relay.CachedRead;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.NearCache;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;

/**
 * What the primary knows of one proxy's near cache: its lease, and the invalidations that it has
 * not confirmed. A closed link proves nothing, so a holder outlives it until the lease ends.
 */
final class CacheHolder {
  static final long NONE = Long.MIN_VALUE;

  /** Behind so much output, one recall replaces all further invalidations. */
  private static final int MAX_BACKLOG_BYTES = 4 * Frame.BACKLOG_BYTES;

  final RelayLink link;

  /** Its id in the tracking table; 0 while it has been offered nothing since the last recall. */
  long id;

  long leaseEndMs = NONE;
  NearCache.Statistics reported = new NearCache.Statistics(0, 0, 0, 0);
  List<ByteString> prefixes = List.of();
  boolean closed;
  long nextNoticeMs = NONE;

  /** The proxy's time in its last request for a fill. */
  long wantedAt;

  private final NearCaches caches;
  private final BitSet wanted = new BitSet(0);
  private final ArrayDeque<Wait> waits = new ArrayDeque<>();

  /** The proxy's time in its unanswered request for a lease. */
  private long askedAt = NONE;

  private long invalidations;
  private long confirmed;

  // An invalidation that writes have waited for, and for how many ticks it has been unconfirmed.
  private long watched;
  private int watchedTicks;

  /**
   * Nothing after {@code offset} is visible until that many are confirmed, or the time has come.
   */
  private record Wait(long invalidations, long offset, long untilMs) {}

  CacheHolder(NearCaches caches, RelayLink link) {
    this.caches = caches;
    this.link = link;
  }

  void received(Frame frame, Fields in) throws Malformed {
    switch (frame) {
      case CACHE_WANT -> {
        wantedAt = in.number();
        wanted.set(in.below(CachedRead.BUCKETS));
      }
      case CACHE_REPORT -> {
        long at = in.number();
        askedAt = in.flag() ? at : NONE;
        var now = new NearCache.Statistics(in.number(), in.number(), in.number(), in.number());
        caches.count(now.hits() - reported.hits(), now.misses() - reported.misses());
        reported = now;
      }
      case CACHE_CONFIRM -> confirmed = Math.min(in.number(), invalidations);
      case CACHE_RELEASE -> {
        closed = true;
        leaseEndMs = NONE;
        confirmed = invalidations;
      }
      default -> throw new Malformed("unexpected " + frame);
    }
  }

  boolean wantsFills() {
    return !closed && !wanted.isEmpty();
  }

  boolean takeWish(byte[] key) {
    int bucket = CachedRead.bucket(key);
    boolean isWanted = wanted.get(bucket);
    wanted.clear(bucket);
    return isWanted;
  }

  boolean awaitsLease() {
    return askedAt != NONE && id != 0 && !closed;
  }

  /** Earlier waits stay as they are: the proxy reads their invalidations before this frame. */
  void grant(long nowMs, long lengthMs) {
    leaseEndMs = Math.max(leaseEndMs, nowMs + lengthMs);
    link.begin().number(askedAt).number(lengthMs);
    link.send(Frame.CACHE_LEASE, 0);
    askedAt = NONE;
  }

  void invalidate(byte[] key) {
    if (!closed && link.output().pendingBytes() > MAX_BACKLOG_BYTES) {
      recall();
    } else {
      link.begin().bytes(key);
      send(Frame.CACHE_INVALIDATE);
    }
  }

  /** Takes back all entries and the lease, and names the {@link #prefixes}. */
  void recall() {
    ByteQueue fields = link.begin();
    prefixes.forEach(prefix -> fields.bytes(prefix.array()));
    send(Frame.CACHE_RECALL);
    caches.forget(this);
    leaseEndMs = NONE;
  }

  private void send(Frame frame) {
    invalidations++;
    if (!closed) {
      link.send(frame, 0);
    }
    if (caches.nowMs() >= leaseEndMs) {
      return;
    }
    long offset = caches.withhold();
    long untilMs = leaseEndMs;
    if (!waits.isEmpty() && waits.getLast().offset == offset) {
      untilMs = Math.max(untilMs, waits.removeLast().untilMs);
    }
    waits.add(new Wait(invalidations, offset, untilMs));
    if (watched <= confirmed) {
      watched = invalidations;
      watchedTicks = 0;
    }
  }

  /** The offset up to which this proxy allows writes to be visible. */
  long limit(long nowMs) {
    while (!waits.isEmpty()
        && (waits.getFirst().invalidations <= confirmed || waits.getFirst().untilMs <= nowMs)) {
      waits.removeFirst();
    }
    return waits.isEmpty() ? Long.MAX_VALUE : waits.getFirst().offset;
  }

  /** Until when it may answer reads. A recall counts only once it is confirmed. */
  long answersUntilMs() {
    long untilMs = leaseEndMs;
    for (Wait wait : waits) {
      untilMs = Math.max(untilMs, wait.untilMs);
    }
    return untilMs;
  }

  /** True while {@link #tickAndCheckLate} may still become true. */
  boolean isWatched() {
    return watched > confirmed;
  }

  int waitedTicks() {
    return isWatched() ? watchedTicks : 0;
  }

  /** Ticks stand for time here, so that the primary's own stall makes no proxy late. */
  boolean tickAndCheckLate(int maxTicks) {
    boolean late = isWatched() && ++watchedTicks >= maxTicks;
    watched = late ? 0 : watched;
    return late;
  }
}
