package io.vigil.embed;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.relay.CachedRead;
import io.vigil.core.relay.NearCache;
import java.nio.charset.StandardCharsets;

/**
 * The near cache of a {@link VigilProxy}, which the group's {@code vigil-group-near-cache} turns
 * on. Every client of the proxy uses it over loopback. With a {@link Reader}, a client library
 * saves that round trip too. Thread-safe, and valid across restarts of the proxy.
 */
public final class VigilNearCache {
  private final ProxySupervisor supervisor;

  // The run of the proxy that was sampled last, the totals before it, and those including it.
  private Life sampled;
  private Statistics earlier = new Statistics(0, 0, 0, 0, 0);
  private Statistics latest = earlier;

  /**
   * This proxy's totals, which never decrease, and its present size.
   *
   * @param delayedWrites the invalidations for which a write had to wait
   */
  public record Statistics(long hits, long misses, long entries, long bytes, long delayedWrites) {}

  VigilNearCache(ProxySupervisor supervisor) {
    this.supervisor = supervisor;
  }

  /** False while no lookup can hit. Cheap enough to call before each command. */
  public boolean isActive() {
    NearCache cache = supervisor.life().nearCache();
    return cache != null && cache.isActive();
  }

  /** Returns a reader for one connection to the proxy, which must have exactly this state. */
  public Reader reader(String user, int database, boolean resp3) {
    String name = new String(user.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    return new Reader(CachedRead.scope(name, database, resp3));
  }

  /**
   * Asks the proxy's thread. The size is zero while the proxy restarts, and once it is closed.
   *
   * @throws VigilException if that thread does not answer
   */
  public synchronized Statistics statistics() {
    Life life = supervisor.life();
    Statistics stopped = new Statistics(latest.hits, latest.misses, 0, 0, latest.delayedWrites);
    if (life != sampled) {
      sampled = life;
      earlier = stopped;
    }
    Statistics base = earlier;
    latest =
        Waiting.answer(life.ask(any -> add(base, life.nearCache())).exceptionally(gone -> stopped));
    return latest;
  }

  private static Statistics add(Statistics base, NearCache cache) {
    NearCache.Statistics now = cache.statistics();
    return new Statistics(
        base.hits + now.hits(),
        base.misses + now.misses(),
        now.entries(),
        now.bytes(),
        base.delayedWrites + cache.delayedWrites());
  }

  /**
   * Looks up one connection's reads on the caller's thread. Do not use it during a transaction or
   * WATCH, or while an earlier command of the caller is unanswered.
   */
  public final class Reader {
    private final ByteString scope;

    /** The cache's generation in which the group last accepted the connection's login. */
    private volatile Object verified;

    private Reader(ByteString scope) {
      this.scope = scope;
    }

    /**
     * Returns a copy of the reply in RESP, or null. After null, get a {@link #verifier} and send
     * the command to the proxy, which fills the cache.
     *
     * @param command its name and arguments
     */
    public byte[] find(byte[]... command) {
      NearCache cache = supervisor.life().nearCache();
      Object generation = verified;
      if (cache == null || generation != cache.generation()) {
        return null;
      }
      byte[] reply = cache.find(scope, Arguments.of(command));
      return reply == null || generation != cache.generation() ? null : reply.clone();
    }

    /**
     * Get this before you send a read, and run it if the reply is not an error. Only the group can
     * check a login, so a reader misses until then, and again after any change of users.
     */
    public Runnable verifier() {
      NearCache cache = supervisor.life().nearCache();
      Object generation = cache == null ? null : cache.generation();
      return () -> verified = generation;
    }
  }
}
