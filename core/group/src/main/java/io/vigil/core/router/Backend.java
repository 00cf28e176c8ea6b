package io.vigil.core.router;

import io.vigil.core.acl.AclLog;
import io.vigil.core.base.Address;
import io.vigil.core.base.Arguments;
import io.vigil.core.link.Dialer;
import io.vigil.core.relay.Relay;
import io.vigil.core.relay.Route;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Identity;
import io.vigil.core.spec.Routing;
import java.util.BitSet;
import java.util.function.Consumer;

/** A router's way to one shard. For all but the home shard it has a relay of its own. */
final class Backend implements Relay.Site {
  private final Router router;
  final Relay relay;

  /** The home shard's is null until the directory has it. */
  KnownShard shard;

  BitSet slots = new BitSet();
  boolean hasLeft;

  int lanes;

  Backend(Router router, KnownShard shard) {
    this.router = router;
    this.shard = shard;
    this.relay = router.home.relay().sibling(this);
    relay.onLoss(this::lostWrites);
  }

  /** The home shard. */
  Backend(Router router) {
    this.router = router;
    this.relay = router.home.relay();
    relay.onLoss(this::lostWrites);
  }

  private void lostWrites() {
    router.forEachClient(client -> client.shardLostWrites(this));
  }

  boolean isHome() {
    return this == router.homeBackend;
  }

  boolean isUp() {
    return relay.welcome() != null || (isHome() && router.home.serves());
  }

  /** True once it has had no primary for the client timeout. */
  boolean isDown() {
    return !isUp() && relay.hasTimedOut();
  }

  /** False for a shard that is joining or has been drained, which may not even know our users. */
  boolean isNeeded() {
    return !slots.isEmpty() || this == router.first();
  }

  @Override
  public Address primary() {
    // Two relays of one process would close each other's link.
    return router.home.isCertainlyNot(shard) ? shard.primary() : null;
  }

  @Override
  public Dialer dialer() {
    return router.home.site().dialer();
  }

  @Override
  public long timeoutMs() {
    return router.timeoutMs();
  }

  @Override
  public long silenceMs() {
    return router.home.site().silenceMs();
  }

  @Override
  public boolean isPrimaryBusy() {
    return shard.isPrimaryBusy();
  }

  @Override
  public boolean isNetworkSilent() {
    return shard.isNetworkSilent();
  }

  @Override
  public boolean hearsNoNode() {
    return router.home.site().hearsNoNode();
  }

  @Override
  public String problem() {
    return "the shard " + shard.name() + ": " + shard.problem(isNode() ? "node" : "proxy");
  }

  @Override
  public Route route(Session session, Arguments arguments) {
    return router.route(session, arguments);
  }

  @Override
  public Routing.Kind kindOf(Arguments command) {
    return router.home.site().kindOf(command);
  }

  @Override
  public void runLocally(Session session, Arguments command) {
    throw new IllegalStateException("another shard has no local routes");
  }

  @Override
  public Identity identity(String user) {
    return router.home.site().identity(user);
  }

  @Override
  public String shardId() {
    return router.isNode ? router.home.shardId(router.gate.isKnown()) : null;
  }

  @Override
  public boolean isNode() {
    return router.home.site().isNode();
  }

  @Override
  public void forEachClient(Sessions sessions, Consumer<Session> visitor) {
    sessions.forEach(
        session -> {
          if (session.attachment() instanceof RoutedClient client) {
            client.lanes.show(this, visitor);
          } else if (session.client() == null && router.home.site().isClient(session)) {
            visitor.accept(session);
          }
        });
  }

  @Override
  public AclLog aclLog() {
    return router.home.site().aclLog();
  }
}
