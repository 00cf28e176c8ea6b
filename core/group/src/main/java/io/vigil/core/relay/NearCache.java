package io.vigil.core.relay;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.env.Env;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/**
 * A proxy's copies of replies. An entry is used only under the {@link CacheLease} of the primary
 * that sent it, and that primary shows no write of its key until the entry or the lease is gone.
 * Only {@link #isActive}, {@link #generation} and {@link #find} are thread-safe.
 */
public final class NearCache {
  /** Replies beyond this stay on the primary until a slow reader takes them. */
  private static final int MAX_UNREAD_BYTES = 1 << 20;

  private static final int ENTRIES_PER_REPORT = 4096;

  final Env env;

  private final LongSupplier limitBytes;
  private final List<CacheLease> leases = new ArrayList<>();
  private volatile List<ByteString> prefixes = List.of();
  private volatile Object generation = new Object();

  // Null until the first prefixes, whose volatile write publishes them.
  private CacheTable table;
  private CacheAdmission admission;

  private long formerHits;
  private long formerMisses;
  private long delayedWrites;
  private boolean stopped;

  /** Totals since the start, and the present size. */
  public record Statistics(long hits, long misses, long entries, long bytes) {}

  /** The attachment of a session whose reads may hit. */
  public interface Client {
    Permit permit();
  }

  /** Shows that a primary has accepted a client's login, which a proxy cannot check itself. */
  public static final class Permit {
    private CacheLease lease;
    private long generation;
    private ByteString scope;

    // The client's last state, and its scope.
    private ConnectionState state;
    private ByteString current;

    private boolean covers(ConnectionState now) {
      if (state != now) {
        state = now;
        current =
            now.user() == null
                ? ByteString.EMPTY
                : CachedRead.scope(now.user(), now.database(), now.has(ConnectionState.RESP3));
      }
      return lease != null && lease.generation == generation && scope.equals(current);
    }
  }

  public NearCache(Env env, LongSupplier limitBytes) {
    this.env = env;
    this.limitBytes = limitBytes;
  }

  /**
   * The part of a lease or lifetime that a proxy uses. A fifth is left, because its clock may be
   * 10% slow while the primary's is 10% fast.
   */
  public static long usableMs(long durationMs) {
    return durationMs - durationMs / 5 - 2;
  }

  /** True while a primary has named prefixes. */
  public boolean isActive() {
    return !prefixes.isEmpty();
  }

  /** Another object after each recall or lost link, which may have revoked a login. */
  public Object generation() {
    return generation;
  }

  /**
   * The reply, which the caller must not change, or null. It must have logged in with that {@link
   * CachedRead#scope}, and sends the command to the proxy after a miss.
   */
  public byte[] find(ByteString scope, Arguments command) {
    CachedRead read = CachedRead.of(command, prefixes);
    return read == null ? null : find(read, scope, command, true);
  }

  private byte[] find(CachedRead read, ByteString scope, Arguments command, boolean isUse) {
    CacheTable.Entry[] entries = new CacheTable.Entry[read.keyCount(command)];
    long bytes = 0;
    for (int i = 0; i < entries.length; i++) {
      entries[i] = table.get(read.id(scope, command, i + 1));
      if (entries[i] == null) {
        return null;
      }
      bytes += entries[i].reply.length;
    }
    // All are checked after the last was found, so all were valid at one moment.
    long nowMs = env.clock().monotonicMs();
    for (CacheTable.Entry entry : entries) {
      if (!entry.isValidAt(nowMs) || bytes > MAX_UNREAD_BYTES) {
        return null;
      }
    }
    for (CacheTable.Entry entry : entries) {
      entry.countHit(admission, isUse);
    }
    entries[0].lease.hits.increment();
    if (read != CachedRead.MGET) {
      return entries[0].reply;
    }
    ByteQueue reply = new ByteQueue();
    reply.header('*', entries.length);
    for (CacheTable.Entry entry : entries) {
      reply.append(entry.reply, 0, entry.reply.length);
    }
    return reply.copy();
  }

  /**
   * Answers a {@link Client}'s command, or else prepares the fill and returns false.
   *
   * @param owners gives the relay for the key at an index of the command, or null
   */
  public boolean answers(
      Session session, ConnectionState state, Arguments command, IntFunction<Relay> owners) {
    CachedRead read = state.isPlain() ? CachedRead.of(command, prefixes) : null;
    if (read == null) {
      return false;
    }
    Permit permit = ((Client) session.attachment()).permit();
    boolean permitted = permit.covers(state);
    boolean mayHit = permitted && !session.attachment().isBusy() && takesOutput(session);
    boolean isUse = !state.has(ConnectionState.NO_TOUCH);
    byte[] reply = mayHit ? find(read, permit.scope, command, isUse) : null;
    if (reply != null) {
      session.pushWriter().output().write(reply);
      return true;
    }
    for (int key = 1; key <= read.keyCount(command); key++) {
      Relay owner = owners.apply(key);
      CacheLease lease = owner == null ? null : owner.cacheLease();
      if (lease != null && !lease.prefixes.isEmpty()) {
        lease.misses += key == 1 ? 1 : 0;
        lease.use();
        refill(lease, read.id(permit.current, command, key), permitted, command.copy(key));
      }
    }
    return false;
  }

  private static boolean takesOutput(Session session) {
    return session.connection().written().pendingBytes() + 2L * MAX_UNREAD_BYTES
        <= Math.min(3L * MAX_UNREAD_BYTES, session.output().mostPendingBytes());
  }

  private void refill(CacheLease lease, ByteString id, boolean permitted, byte[] key) {
    long nowMs = env.clock().monotonicMs();
    int bucket = CachedRead.bucket(key);
    CacheTable.Entry entry = table.get(id);
    boolean wanted =
        entry == null
            ? table.bytes() + CachedRead.MAX_BYTES <= limitBytes.getAsLong()
            : !permitted || nowMs >= entry.endMs;
    if (wanted && admission.admits(id.hashCode(), bucket, entry != null, table.bytes(), nowMs)) {
      lease.want(bucket);
    }
  }

  /** Drops what has expired, and what exceeds the present limit. */
  public void trim() {
    if (table != null) {
      table.trim(env.clock().monotonicMs(), limitBytes.getAsLong());
    }
  }

  public long bytes() {
    return table == null ? 0 : table.bytes();
  }

  public Statistics statistics() {
    return new Statistics(
        formerHits + leases.stream().mapToLong(lease -> lease.hits.sum()).sum(),
        formerMisses + leases.stream().mapToLong(lease -> lease.misses).sum(),
        leases.stream().mapToLong(lease -> lease.entries).sum(),
        bytes());
  }

  /** The invalidations and recalls that arrived under a lease. */
  public long delayedWrites() {
    return delayedWrites;
  }

  /** Empties the cache for good, and returns the leases. */
  public void stop() {
    stopped = true;
    List.copyOf(leases).forEach(CacheLease::release);
  }

  // ---- for the leases

  CacheLease open(Relay relay, Uplink link) {
    if (table == null) {
      table = new CacheTable(env.host()::newSharedMap);
      admission = new CacheAdmission(env.host().newSharedCounter(), env.clock().monotonicMs());
    }
    CacheLease lease = new CacheLease(this, relay, link);
    leases.add(lease);
    if (stopped) {
      lease.release();
    }
    return lease;
  }

  void remove(CacheLease lease) {
    leases.remove(lease);
    formerHits += lease.hits.sum();
    formerMisses += lease.misses;
  }

  void countDelayedWrite() {
    delayedWrites++;
  }

  void reviewPrefixes() {
    generation = new Object();
    prefixes = leases.stream().flatMap(lease -> lease.prefixes.stream()).distinct().toList();
  }

  CacheTable table() {
    return table;
  }

  void add(CacheTable.Entry entry) {
    admission.filled(entry.reply.length);
    table.add(entry, limitBytes.getAsLong());
  }

  void invalidate(ByteString key) {
    long hits = table.invalidate(key);
    if (hits >= 0) {
      admission.invalidated(CachedRead.bucket(key.array()), hits, env.clock().monotonicMs());
    }
  }

  /** Reports the hits of the next part of the table. */
  void reportHits() {
    long nowMs = env.clock().monotonicMs();
    table.visit(ENTRIES_PER_REPORT, entry -> entry.lease.reportHits(entry, nowMs));
  }

  void permit(Session session, CacheLease lease, ByteString scope) {
    Session owner = session.client() == null ? session : session.client();
    if (owner.attachment() instanceof Client client) {
      Permit permit = client.permit();
      permit.lease = lease;
      permit.generation = lease.generation;
      permit.scope = scope;
    }
  }
}
