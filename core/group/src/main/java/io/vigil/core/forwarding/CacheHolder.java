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
import java.util.Iterator;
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

  /** Shared by all links of the proxy. */
  final DelayBudget budget;

  /** Its id in the tracking table; 0 while it has been offered nothing since the last recall. */
  long id;

  long leaseEndMs = NONE;
  NearCache.Statistics reported = new NearCache.Statistics(0, 0, 0, 0);
  List<ByteString> prefixes = List.of();
  boolean closed;
  long nextNoticeMs = NONE;

  /** The proxy's time in its last request for a fill. */
  long wantedAt;

  /** The proxy's time in its last report. */
  long reportedAt = NONE;

  /** When its last frame arrived. */
  long heardMs;

  private final NearCaches caches;
  private final BitSet wanted = new BitSet(0);
  private final ArrayDeque<Wait> waits = new ArrayDeque<>();

  /** The proxy's time in its unanswered request for a lease. */
  private long askedAt = NONE;

  private long invalidations;
  private long confirmed;

  /** From when the present delay is still to be charged, or {@link #NONE}. */
  private long chargeFromMs = NONE;

  /**
   * Nothing after {@code offset} is visible until that many are confirmed, or the time has come.
   */
  private static final class Wait {
    final long invalidations;
    final long offset;
    final long untilMs;

    /** When a majority had the write, so that it began to wait for this proxy alone. */
    long replicatedMs = NONE;

    Wait(long invalidations, long offset, long untilMs) {
      this.invalidations = invalidations;
      this.offset = offset;
      this.untilMs = untilMs;
    }
  }

  CacheHolder(NearCaches caches, RelayLink link, DelayBudget budget) {
    this.budget = budget;
    this.caches = caches;
    this.link = link;
  }

  void received(Frame frame, Fields in) throws Malformed {
    heardMs = caches.nowMs();
    switch (frame) {
      case CACHE_WANT -> {
        wantedAt = in.number();
        wanted.set(in.below(CachedRead.BUCKETS));
      }
      case CACHE_USE ->
          caches.countUse(
              this, in.number(), in.bytes(), in.below(CachedRead.MAX_REPORTED_HITS + 1));
      case CACHE_REPORT -> {
        reportedAt = in.number();
        askedAt = in.flag() ? reportedAt : NONE;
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

  /**
   * The time since the last call in which a replicated write has waited for this proxy, beyond its
   * grace.
   *
   * @param maxStepMs a longer time between two calls is a stall of the primary, and is not counted
   */
  long takeDelayMs(long replicatedOffset, long nowMs, long maxStepMs) {
    long delayMs = chargeFromMs == NONE ? 0 : Math.max(0, nowMs - chargeFromMs);
    chargeFromMs = NONE;
    if (limit(nowMs) < replicatedOffset) {
      noteReplicated(replicatedOffset, nowMs);
      chargeFromMs = Math.max(nowMs, waits.getFirst().replicatedMs + DelayBudget.GRACE_MS);
    }
    return delayMs <= maxStepMs ? delayMs : 0;
  }

  private void noteReplicated(long replicatedOffset, long nowMs) {
    for (Iterator<Wait> newest = waits.descendingIterator(); newest.hasNext(); ) {
      Wait wait = newest.next();
      if (wait.replicatedMs != NONE) {
        return;
      }
      if (wait.offset < replicatedOffset) {
        wait.replicatedMs = nowMs;
      }
    }
  }
}
