package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.env.Clock;
import io.vigil.core.relay.CachedRead;
import io.vigil.core.relay.NearCache;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.spec.Command;
import io.vigil.core.tracking.Tracking;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The primary's side of the proxies' near caches. It lends them its read lease, and withholds the
 * commit of a write until each copy of its key is gone or has lost its lease.
 */
public final class NearCaches implements Tracking.Caches {
  /** Entries end this much before their keys, and a larger step of the clock recalls them. */
  static final long CLOCK_STEP_MS = 20;

  private static final long TICK_MS = 10;
  private static final long MAX_TICK_MS = 3 * TICK_MS;
  private static final long SWEEP_INTERVAL_MS = 1_000;
  private static final long NOTICE_INTERVAL_MS = 600_000;

  final WriteFollowers followers;

  private final Forwarding node;
  private final Clock clock;
  private final List<CacheHolder> holders = new ArrayList<>();
  private final Map<Long, CacheHolder> byId = new HashMap<>();
  private final Map<String, DelayBudget> budgetsByRelay = new LinkedHashMap<>();
  private final SharedDelayBudget sharedBudget = new SharedDelayBudget();
  private final Map<CacheObstacle, Long> nextNoticeMsByObstacle =
      new EnumMap<>(CacheObstacle.class);

  /** That of the holders' leases. */
  private Leadership leadership;

  /** Counts down, because clients have the positive ids. */
  private long lastId;

  /** The least difference between the wall and the monotonic clock that an entry may rely on. */
  private long originMs = Long.MAX_VALUE;

  private long lastLeaseEndMs = CacheHolder.NONE;
  private boolean ticking;
  private boolean sweeping;
  private boolean broadcastsInDoubt;
  private long hits;
  private long misses;
  private long delayedWrites;
  private long lastDelayedOffset = -1;
  private long lateProxies;

  /** {@code clock} is the one by which keys expire. */
  NearCaches(Forwarding node, Clock clock) {
    this.node = node;
    this.clock = clock;
    followers = new WriteFollowers(node);
  }

  List<ByteString> prefixes() {
    return node.sessions.settings().vigilGroupNearCache.get();
  }

  /** Tells a proxy the prefixes, once one of its clients has logged in. Call while serving. */
  void introduce(RelayLink link) {
    if (link.cache == null && !prefixes().isEmpty() && link.mayCache()) {
      followLeadership();
      link.cache = new CacheHolder(this, link, budgetOf(link.relayId));
      holders.add(link.cache);
      node.services.tracking().caches(this);
      link.cache.prefixes = prefixes();
      link.cache.recall();
    }
  }

  /** A budget outlives its link, so that a proxy gains nothing by reconnecting. */
  private DelayBudget budgetOf(String relayId) {
    long nowMs = nowMs();
    budgetsByRelay
        .values()
        .removeIf(
            budget ->
                budget.isForgiven(nowMs)
                    && holders.stream().noneMatch(each -> each.budget == budget));
    return budgetsByRelay.computeIfAbsent(relayId, id -> new DelayBudget(nowMs));
  }

  /** The next primary waits out the leases of an epoch that has ended. */
  private void followLeadership() {
    Leadership current = node.replication.consensus().leadership();
    if (leadership != current) {
      leadership = current;
      holders.forEach(holder -> holder.closed = true);
      holders.clear();
      byId.clear();
    }
  }

  /** Grants leases and releases writes. Call each time before the reply gate runs. */
  void review() {
    node.replication
        .consensus()
        .handshakes()
        .exposeWrites(!prefixes().isEmpty() && followers.exist());
    if (holders.isEmpty() && !broadcastsInDoubt) {
      return;
    }
    followLeadership();
    long nowMs = nowMs();
    if (!byId.isEmpty() && (!isOpen() || clock.wallMs() - nowMs() - CLOCK_STEP_MS > originMs)) {
      recallAll();
    }
    long limit = Long.MAX_VALUE;
    long untilMs = CacheHolder.NONE;
    for (int i = holders.size() - 1; i >= 0; i--) {
      CacheHolder holder = holders.get(i);
      serve(holder, nowMs);
      limit = Math.min(limit, holder.limit(nowMs));
      untilMs = Math.max(untilMs, holder.answersUntilMs());
      if (holder.closed && nowMs >= holder.answersUntilMs()) {
        forget(holders.remove(i));
      }
    }
    reviewBroadcasts(limit);
    if (leadership != null) {
      boolean wasLending = leadership.isLending();
      leadership.lent(untilMs, limit);
      if (wasLending && !leadership.isLending()) {
        node.env.timers().schedule(0, node.replication.handOver::check);
      }
    }
  }

  /** Suspends the proxies that have delayed commits for too long. Call after the reply gate. */
  void chargeDelays() {
    long longestMs = 0;
    for (int i = 0; i < holders.size(); i++) {
      longestMs = Math.max(longestMs, charge(holders.get(i), nowMs()));
    }
    if (longestMs > 0 && !sharedBudget.allows(longestMs, nowMs())) {
      suspendSlowest(nowMs());
    }
  }

  /** Returns the delay that it has charged. */
  private long charge(CacheHolder holder, long nowMs) {
    long delayMs = holder.takeDelayMs(leadership.replicatedOffset(), nowMs, MAX_TICK_MS);
    if (delayMs == 0 || holder.budget.isSuspended(nowMs)) {
      return 0;
    }
    DelayBudget.Verdict verdict = holder.budget.charge(delayMs, nowMs);
    if (verdict == DelayBudget.Verdict.SUSPENDED) {
      recallSuspended(holder);
    } else if (verdict == DelayBudget.Verdict.NOTICEABLE && nowMs >= holder.nextNoticeMs) {
      holder.nextNoticeMs = nowMs + NOTICE_INTERVAL_MS;
      node.env.log().notice(delay(holder));
    }
    return delayMs;
  }

  private void suspendSlowest(long nowMs) {
    holders.stream()
        .filter(holder -> !holder.budget.isSuspended(nowMs) && holder.budget.usedMs(nowMs) > 0)
        .max(Comparator.comparingLong(holder -> holder.budget.usedMs(nowMs)))
        .ifPresent(
            holder -> {
              holder.budget.suspend(nowMs);
              recallSuspended(holder);
            });
  }

  private void recallSuspended(CacheHolder holder) {
    lateProxies++;
    long seconds = holder.budget.suspensionMs() / 1000;
    node.env.log().warning(delay(holder) + " Its near cache is off for " + seconds + " s.");
    holder.recall();
  }

  private static String delay(CacheHolder holder) {
    return "The proxy at "
        + holder.link.connection().remoteAddress()
        + " has delayed writes: it was slow to confirm invalidations.";
  }

  private void serve(CacheHolder holder, long nowMs) {
    if (!holder.prefixes.equals(prefixes())) {
      holder.prefixes = prefixes();
      holder.recall();
    }
    long lengthMs = holder.awaitsLease() ? leadership.lendableMs(nowMs) : 0;
    if (lengthMs > 0) {
      holder.grant(nowMs, lengthMs);
      lastLeaseEndMs = Math.max(lastLeaseEndMs, holder.leaseEndMs);
    }
  }

  /** A client that has just turned BCAST on may have copied a value from a recalled cache. */
  private void reviewBroadcasts(long limit) {
    Tracking tracking = node.services.tracking();
    if (limit < node.offset()) {
      broadcastsInDoubt |= tracking.prefixes() > 0;
    } else if (broadcastsInDoubt && !node.sessions.exclusive().isActive()) {
      broadcastsInDoubt = false;
      tracking.invalidateBroadcastClients();
    }
  }

  /** False while nothing may be cached. */
  public boolean isOpen() {
    return node.serves() && !node.replication.consensus().isHandingOver() && obstacle() == null;
  }

  private CacheObstacle obstacle() {
    return CacheObstacle.find(node, node.replication.consensus().leadership());
  }

  private String describe(CacheObstacle obstacle) {
    return obstacle.describe(node, node.replication.consensus().leadership());
  }

  private void logObstacle() {
    CacheObstacle obstacle = obstacle();
    if (obstacle != null
        && nowMs() >= nextNoticeMsByObstacle.getOrDefault(obstacle, Long.MIN_VALUE)) {
      nextNoticeMsByObstacle.put(obstacle, nowMs() + NOTICE_INTERVAL_MS);
      node.env.log().notice("The near caches are off while " + describe(obstacle) + ".");
    }
  }

  // ---- fills

  boolean mayOffer(CacheHolder holder, Command command, Arguments arguments) {
    logObstacle();
    return leadership == node.replication.consensus().leadership()
        && isOpen()
        && !holder.budget.isSuspended(nowMs())
        && !leadership.uncommitted().affects(command, arguments);
  }

  /** Notes a copy, with its end by the proxy's clock. */
  void remember(CacheHolder holder, byte[] key, long lifetimeMs) {
    if (holder.id == 0) {
      holder.id = --lastId;
      byId.put(holder.id, holder);
    }
    long endsAt = holder.wantedAt + NearCache.usableMs(lifetimeMs);
    node.services.tracking().rememberForCache(holder.id, key, endsAt);
    if (!sweeping) {
      sweeping = true;
      node.env.timers().schedule(SWEEP_INTERVAL_MS, this::sweep);
    }
  }

  /**
   * Frees the tracking table of expired copies, a part at a time. A silent proxy cannot report that
   * its copies have expired, so they are recalled.
   */
  private void sweep() {
    for (CacheHolder holder : holders) {
      if (holder.id != 0 && nowMs() - holder.heardMs > CachedRead.MAX_AGE_MS) {
        holder.recall();
      }
    }
    Tracking tracking = node.services.tracking();
    boolean passEnded = tracking.forgetExpiredCopies();
    sweeping = tracking.hasCachedCopies();
    if (sweeping) {
      node.env.timers().schedule(passEnded ? SWEEP_INTERVAL_MS : TICK_MS, this::sweep);
    }
  }

  void countUse(CacheHolder holder, long database, byte[] key, int count) {
    node.fills.countUse(holder, database, key, count);
  }

  /** The time from which a new entry's lifetime is computed. */
  long wallMs() {
    long beforeMs = nowMs();
    long wallMs = clock.wallMs();
    originMs = Math.min(originMs, wallMs - beforeMs);
    return wallMs;
  }

  void forget(CacheHolder holder) {
    byId.remove(holder.id);
    holder.id = 0;
    originMs = byId.isEmpty() ? Long.MAX_VALUE : originMs;
  }

  // ---- writes

  @Override
  public boolean isEmpty() {
    return byId.isEmpty();
  }

  /** Only the proxy's own report proves it, because its clock may have stood still. */
  @Override
  public boolean hasExpired(long id, long endMs) {
    CacheHolder holder = byId.get(id);
    return holder == null || holder.reportedAt >= endMs;
  }

  @Override
  public void invalidate(long id, byte[] key) {
    CacheHolder holder = byId.get(id);
    if (holder != null) {
      if (node.offset() != lastDelayedOffset && nowMs() < holder.leaseEndMs) {
        lastDelayedOffset = node.offset();
        delayedWrites++;
      }
      holder.invalidate(key);
    }
  }

  @Override
  public void recallAll() {
    holders.stream().filter(holder -> holder.id != 0).forEach(CacheHolder::recall);
  }

  /** True while a proxy may still use an entry that has been invalidated or recalled. */
  public boolean awaitsProxies() {
    return holders.stream().anyMatch(holder -> holder.limit(nowMs()) != Long.MAX_VALUE);
  }

  /** The time until all leases that this node has granted, in any epoch, have ended. */
  public long longestLeaseMs() {
    long nowMs = nowMs();
    return Math.max(nowMs, lastLeaseEndMs) - nowMs;
  }

  /** Keeps the running write invisible until the next review, and returns an offset before it. */
  long withhold() {
    tickLater();
    return leadership.withhold();
  }

  private void tickLater() {
    if (!ticking) {
      ticking = true;
      node.env.timers().schedule(TICK_MS, this::tick);
    }
  }

  /** Wakes the event loop, so that {@link #review} sees leases end and delays add up. */
  private void tick() {
    ticking = false;
    if (awaitsProxies()) {
      tickLater();
    }
  }

  long nowMs() {
    return node.nowMs();
  }

  // ---- INFO

  void count(long moreHits, long moreMisses) {
    hits += Math.max(0, moreHits);
    misses += Math.max(0, moreMisses);
  }

  void writeInfo(InfoLines out) {
    List<CacheHolder> open = holders.stream().filter(holder -> !holder.closed).toList();
    out.field("vigil_near_cache_hits", hits);
    out.field("vigil_near_cache_misses", misses);
    out.field(
        "vigil_near_cache_entries", open.stream().mapToLong(each -> each.reported.entries()).sum());
    out.field(
        "vigil_near_cache_bytes", open.stream().mapToLong(each -> each.reported.bytes()).sum());
    out.field("vigil_near_cache_delayed_writes", delayedWrites);
    out.field("vigil_near_cache_late_proxies", lateProxies);
    CacheObstacle obstacle = prefixes().isEmpty() ? null : obstacle();
    out.field("vigil_near_cache_off", obstacle == null ? 0 : 1);
    out.field("vigil_near_cache_off_reason", obstacle == null ? "" : describe(obstacle));
    List<String> suspended =
        open.stream()
            .filter(holder -> holder.budget.isSuspended(nowMs()))
            .map(holder -> holder.link.connection().remoteAddress())
            .toList();
    out.field("vigil_near_cache_suspended_proxies", suspended.size());
    out.field("vigil_near_cache_suspended_addresses", String.join(" ", suspended));
  }

  void resetStatistics() {
    hits = 0;
    misses = 0;
    delayedWrites = 0;
    lateProxies = 0;
  }
}
