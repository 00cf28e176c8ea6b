package io.vigil.core.migrate;

import io.vigil.core.base.Address;
import io.vigil.core.env.Env;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Connections of MIGRATE to other servers, kept for some seconds, since keys usually move in
 * crowds.
 */
final class MigrateLinks {
  private static final int MOST_LINKS = 64;
  private static final long KEEP_MS = 10_000;
  private static final long LOOK_MS = 1000;

  private final Env env;
  private final BooleanSupplier encrypted;

  /** Connections that no migration uses, the oldest first. Only these are ever closed unasked. */
  private final Map<Address, Kept> idle = new LinkedHashMap<>();

  private final Set<Kept> busy = new LinkedHashSet<>();
  private boolean looking;

  /** One connection; in use by one migration at a time. */
  static final class Kept implements RespLink.Events {
    private final MigrateLinks owner;
    private final Address address;
    private RespLink link;
    private long lastUseMs;

    /** The database selected there; -1 when that is not known. */
    long database = -1;

    /** Whose migration uses it; null while it waits for the next one. */
    private RespLink.Events user;

    private Kept(MigrateLinks owner, Address address) {
      this.owner = owner;
      this.address = address;
    }

    RespLink link() {
      return link;
    }

    @Override
    public void opened() {
      if (user != null) {
        user.opened();
      }
    }

    @Override
    public void closed(String reason) {
      owner.forget(this);
      if (user != null) {
        user.closed(reason);
      }
    }
  }

  /** {@code encrypted} says, at each connection, whether it is to be one over TLS. */
  MigrateLinks(Env env, BooleanSupplier encrypted) {
    this.env = env;
    this.encrypted = encrypted;
  }

  /** Number of connections: INFO's {@code migrate_cached_sockets}. */
  int count() {
    return idle.size() + busy.size();
  }

  /** Gives {@code user} a connection kept from before; null if there is none. */
  Kept reuse(Address address, RespLink.Events user) {
    Kept kept = idle.remove(address);
    if (kept != null) {
      kept.user = user;
      busy.add(kept);
    }
    return kept;
  }

  /** Starts a connection for {@code user}. */
  Kept connect(Address address, long timeoutMs, RespLink.Events user) {
    if (count() >= MOST_LINKS && !idle.isEmpty()) {
      close(idle.values().iterator().next());
    }
    Kept kept = new Kept(this, address);
    kept.user = user;
    kept.link =
        RespLink.connect(
            new Dialer(env, null, encrypted.getAsBoolean()),
            address,
            LinkPolicy.timeout(timeoutMs),
            kept);
    busy.add(kept);
    return kept;
  }

  /** The migration is over: the connection is kept for a while. */
  void release(Kept kept) {
    if (!kept.link.isOpen() || idle.putIfAbsent(kept.address, kept) != null) {
      close(kept);
      return;
    }
    busy.remove(kept);
    kept.user = null;
    kept.lastUseMs = env.clock().monotonicMs();
    if (!looking) {
      looking = true;
      env.timers().schedule(LOOK_MS, this::closeUnused);
    }
  }

  void close(Kept kept) {
    kept.user = null;
    forget(kept);
    kept.link.close();
  }

  private void forget(Kept kept) {
    idle.remove(kept.address, kept);
    busy.remove(kept);
  }

  private void closeUnused() {
    long nowMs = env.clock().monotonicMs();
    for (Iterator<Kept> each = idle.values().iterator(); each.hasNext(); ) {
      Kept kept = each.next();
      if (nowMs - kept.lastUseMs > KEEP_MS) {
        each.remove();
        kept.link.close();
      }
    }
    looking = !idle.isEmpty();
    if (looking) {
      env.timers().schedule(LOOK_MS, this::closeUnused);
    }
  }
}
