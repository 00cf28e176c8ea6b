package io.vigil.core.relay;

import io.vigil.core.base.ByteString;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import java.util.ArrayList;
import java.util.List;

/**
 * A {@link NearCache}'s side of one link: it renews the lease while the cache is in use, and takes
 * fills and invalidations. Durations count from a time that this side has sent and the primary
 * echoes, so no delay on the way can prolong them.
 */
final class CacheLease extends CacheTable.Lease {
  private static final long RENEWAL_MS = 30;
  private static final long IDLE_MS = 2_000;
  private static final long IDLE_TICK_MS = 1_000;

  /** Half of the resolution of the LRU clock. */
  private static final long HIT_REPORT_MS = 500;

  long misses;
  List<ByteString> prefixes = List.of();

  /** Changes whenever all entries are dropped. */
  long generation;

  private final NearCache cache;
  private final Relay relay;
  private final Uplink link;
  private final long openedMs;
  private long invalidations;
  private long confirmed;
  private long reportedReads;
  private long usedMs;
  private boolean renewing;
  private boolean closed;
  private Timer timer;

  CacheLease(NearCache cache, Relay relay, Uplink link) {
    super(cache.env.host().newSharedCounter());
    this.cache = cache;
    this.relay = relay;
    this.link = link;
    this.openedMs = relay.nowMs();
  }

  /** Asks for a fill with the next read of a key in that bucket. */
  void want(int bucket) {
    link.begin().number(relay.nowMs() - openedMs).number(bucket);
    link.send(Frame.CACHE_WANT);
  }

  /** A client needs the lease. */
  void use() {
    usedMs = relay.nowMs();
    if (!renewing) {
      Timer.cancelIfSet(timer);
      tick();
    }
  }

  private void tick() {
    long nowMs = relay.nowMs();
    long hitCount = hits.sum();
    usedMs = hitCount + misses == reportedReads ? usedMs : nowMs;
    reportedReads = hitCount + misses;
    renewing = nowMs - usedMs < IDLE_MS;
    cache.trim();
    cache.reportHits();
    report(renewing);
    if (renewing || entries > 0) {
      timer = cache.env.timers().schedule(renewing ? RENEWAL_MS : IDLE_TICK_MS, this::tick);
    }
  }

  private void report(boolean renews) {
    link.begin()
        .number(relay.nowMs() - openedMs)
        .number(renews ? 1 : 0)
        .number(hits.sum())
        .number(misses)
        .number(entries)
        .number(bytes);
    link.send(Frame.CACHE_REPORT);
  }

  /** The primary counts them as uses of the key, so that eviction spares it. */
  @Override
  void reportHits(CacheTable.Entry entry, long nowMs) {
    if (entry.unreportedHits > 0 && nowMs >= entry.nextReportMs) {
      // Threads that race may have counted past the limit.
      int hitCount = Math.min(entry.unreportedHits, CachedRead.MAX_REPORTED_HITS);
      link.begin().number(entry.database).bytes(entry.key.array()).number(hitCount);
      link.send(Frame.CACHE_USE);
      entry.unreportedHits = 0;
      entry.nextReportMs = nowMs + HIT_REPORT_MS;
    }
  }

  void received(Frame frame, Fields in) throws Malformed {
    if (closed) {
      return;
    }
    switch (frame) {
      case CACHE_LEASE -> endMs = endOf(in.number(), in.number());
      case CACHE_FILL -> fill(in);
      case CACHE_INVALIDATE -> {
        countInvalidation();
        cache.invalidate(ByteString.wrap(in.bytes()));
      }
      case CACHE_RECALL -> {
        countInvalidation();
        List<ByteString> next = new ArrayList<>();
        while (in.remaining() > 0) {
          next.add(ByteString.wrap(in.bytes()));
        }
        reset(List.copyOf(next));
      }
      default -> throw new Malformed("unexpected " + frame);
    }
  }

  private void countInvalidation() {
    invalidations++;
    if (isHeldAt(relay.nowMs())) {
      cache.countDelayedWrite();
    }
  }

  private long endOf(long sentAgeMs, long durationMs) {
    return openedMs + sentAgeMs + NearCache.usableMs(durationMs);
  }

  private void fill(Fields in) throws Malformed {
    Channel channel = relay.channel(in.number());
    long entryEndMs =
        Math.min(endOf(in.number(), in.number()), relay.nowMs() + CachedRead.MAX_AGE_MS);
    ByteString scope = ByteString.wrap(in.bytes());
    ByteString id = ByteString.wrap(in.bytes());
    ByteString key = ByteString.wrap(in.bytes());
    int database = CachedRead.databaseOf(scope);
    cache.add(new CacheTable.Entry(this, id, database, key, in.bytes(), entryEndMs));
    if (channel != null) {
      cache.permit(channel.session, this, scope);
    }
    use();
  }

  /** Call after each read from the link. */
  void confirm() {
    if (confirmed < invalidations && !closed) {
      confirmed = invalidations;
      link.begin().number(confirmed);
      link.send(Frame.CACHE_CONFIRM);
    }
  }

  private void reset(List<ByteString> nextPrefixes) {
    endMs = Long.MIN_VALUE;
    generation++;
    prefixes = nextPrefixes;
    if (entries > 0) {
      cache.table().removeIf(entry -> entry.lease == this);
    }
    cache.reviewPrefixes();
  }

  /** Returns the lease, so that no write waits for a proxy that has stopped. */
  void release() {
    close();
    report(false);
    link.begin();
    link.send(Frame.CACHE_RELEASE);
  }

  void close() {
    if (!closed) {
      closed = true;
      Timer.cancelIfSet(timer);
      cache.remove(this);
      reset(List.of());
    }
  }
}
