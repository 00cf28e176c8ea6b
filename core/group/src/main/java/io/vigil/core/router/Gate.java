package io.vigil.core.router;

import io.vigil.core.relay.Drain;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies a node's {@link Membership} to its clients. A node of a group that is no member knows no
 * other shard, and answers only what concerns the node or the connection.
 */
public final class Gate {
  /** A drained shard takes at most this long to close its clients. */
  public static final long DRAIN_MS = 2_000;

  private final Router router;

  /** Null in a proxy, and until a node has its data. The shards then decide. */
  private Membership membership;

  private long outsideSinceMs;
  private int drains;

  Gate(Router router) {
    this.router = router;
  }

  void update(Membership next) {
    if (next.equals(membership)) {
      return;
    }
    boolean wasOutside = isOutside();
    boolean wasLeaving = wasOutside && membership.leaving();
    membership = next;
    if (!wasOutside && isOutside()) {
      outsideSinceMs = router.nowMs();
    }
    if (!wasOutside && next.leaving()) {
      drain();
    } else if (next.isMember()) {
      router.forEachClient(client -> verifyLogin(client, wasOutside));
      if (wasOutside && !wasLeaving && !router.home.is(router.directory.first())) {
        router.sessions.forEach(this::closeIfLoggedInDirectly);
      }
    }
    router.refresh();
  }

  private void drain() {
    List<Session> clients = new ArrayList<>();
    router.forEachClient(
        client -> {
          client.isDraining = true;
          clients.add(client.session);
        });
    drains++;
    Drain.start(
        router.env,
        clients,
        DRAIN_MS,
        () -> {
          drains--;
          router.refresh();
        });
  }

  /** The deployment's users have replaced those that this group had of its own. */
  private void verifyLogin(RoutedClient client, boolean hasJoined) {
    String password = client.lanes.unverifiedPassword;
    client.lanes.unverifiedPassword = null;
    if (hasJoined
        && password != null
        && !router.home.is(router.directory.first())
        && !router.home.accepts(client.session, password)) {
      client.session.close("its login is not valid in the deployment");
    }
  }

  /** The cluster port bypasses the router, so its clients' passwords are unknown. */
  private void closeIfLoggedInDirectly(Session session) {
    if (session.isClusterClient() && !router.home.accepts(session, "")) {
      session.dismiss("it logged in before the group joined the deployment");
    }
  }

  /** True while the node's users may yet be replaced by the deployment's. */
  boolean mayChangeUsers() {
    return router.isNode && (membership == null || isOutside());
  }

  boolean isKnown() {
    return membership != null;
  }

  boolean isOutside() {
    return membership != null && !membership.isMember();
  }

  /** True while the router must not reach other shards. */
  boolean isClosed() {
    return isOutside() && drains == 0;
  }

  /** True while a node has neither its data nor its primary's word that the group is a shard. */
  private boolean isUnsure() {
    return membership == null
        && router.isNode
        && "".equals(router.home.shardId(false))
        && !router.home.is(router.directory.first());
  }

  boolean admits(RoutedClient client, Request request) {
    if (!(isOutside() || isUnsure()) || client.isDraining || request.replacement != null) {
      return true;
    }
    return switch (request.kind) {
      case NODE, DIAGNOSTIC, LINK, ANY, STATE, LOGIN, CLIENT_ID, RESET, REPLY, QUIT -> true;
      case MULTI, EXEC, DISCARD, UNWATCH -> true;
      // These reach only this group: CLIENT LIST and the like, and a first group's remedies.
      case FIRST, INTERRUPT, MONITOR ->
          isClosed()
              && (request.command.routing().isLocalIfReadOnly()
                  || request.kind == Kind.MONITOR
                  || (request.command.fullName().startsWith("shards|")
                      && router.home.is(router.directory.first())));
      default -> false;
    };
  }

  /** A new group usually joins within moments, so its first clients wait as for a primary. */
  boolean mayJoinSoon() {
    return membership == null
        || (!membership.leaving() && router.nowMs() - outsideSinceMs < router.timeoutMs());
  }

  String error() {
    return membership == null
        ? "MASTERDOWN This node has neither its data nor a primary: " + router.home.site().problem()
        : membership.error();
  }
}
