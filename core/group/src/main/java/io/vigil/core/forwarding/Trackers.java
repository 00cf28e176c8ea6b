package io.vigil.core.forwarding;

import static io.vigil.core.relay.ConnectionState.BROADCAST;
import static io.vigil.core.relay.ConnectionState.CACHING_CHOSEN;
import static io.vigil.core.relay.ConnectionState.NO_LOOP;
import static io.vigil.core.relay.ConnectionState.OPT_IN;
import static io.vigil.core.relay.ConnectionState.OPT_OUT;
import static io.vigil.core.relay.ConnectionState.RESP3;
import static io.vigil.core.relay.ConnectionState.TRACKING;

import io.vigil.core.command.common.Services;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.session.CacheMode;
import io.vigil.core.session.Session;

/**
 * Restores client-side caching on a new primary, with an invalidation of all keys. A client may
 * have its invalidations sent to another, whose connection can be resumed a moment later.
 */
final class Trackers {
  private static final long RETRY_MS = 20;
  private static final int RETRIES = 50;

  private final Services services;

  Trackers(Services services) {
    this.services = services;
  }

  void restore(Session session, ConnectionState state) {
    if (state.has(RESP3)) {
      services.tracking().redirectAgainTo(session);
    }
    if (!state.has(TRACKING)) {
      return;
    }
    CacheMode mode = new CacheMode();
    mode.set(state.has(BROADCAST), state.has(OPT_IN), state.has(OPT_OUT), state.has(NO_LOOP), null);
    mode.choose(state.has(CACHING_CHOSEN));
    if (state.redirectId() != 0) {
      mode.awaitRedirect(state.redirectId());
    }
    services.tracking().enable(session, mode, state.prefixes());
    if (state.redirectId() == 0) {
      services.tracking().invalidateAll(session);
    } else {
      findTarget(session, mode, RETRIES);
    }
  }

  /** The final invalidation covers those that had nowhere to go meanwhile. */
  private void findTarget(Session session, CacheMode mode, int retries) {
    services
        .env()
        .timers()
        .schedule(
            retries == RETRIES ? 0 : RETRY_MS,
            () -> {
              if (session.cacheMode() != mode || !mode.awaitsRedirect()) {
                return;
              }
              Session target = services.sessions().byId(mode.redirectId());
              if (target != null) {
                mode.set(
                    mode.isBroadcast(), mode.isOptIn(), mode.isOptOut(), mode.isNoLoop(), target);
                services.tracking().invalidateAll(session);
              } else if (retries > 0) {
                findTarget(session, mode, retries - 1);
              } else {
                session.dismiss("the client that received its invalidations is gone");
              }
            });
  }
}
