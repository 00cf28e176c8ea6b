package io.vigil.core.forwarding;

import io.vigil.core.acl.User;
import io.vigil.core.base.Address;
import io.vigil.core.base.Arguments;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.group.sentinel.SentinelFacade;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Relay;
import io.vigil.core.relay.Route;
import io.vigil.core.relay.Welcome;
import io.vigil.core.router.Bypass;
import io.vigil.core.router.KnownShard;
import io.vigil.core.router.LocalSlots;
import io.vigil.core.router.Router;
import io.vigil.core.router.ShardMap;
import io.vigil.core.session.Session;

/** A node's own group, as its router sees it. */
public record HomeShard(Forwarding node, LocalSlots slots) implements Router.Home {
  /** If no successor appears, the other shards must still be served. */
  private static final long MAX_HOLD_MS = 2_000;

  @Override
  public Relay relay() {
    return node.relay;
  }

  @Override
  public Relay.Site site() {
    return node;
  }

  @Override
  public boolean is(KnownShard shard) {
    String own = groupHash();
    return (!own.isEmpty() && own.equals(shard.reportedId()))
        || (node.group.self() != null && shard.nodes().contains(node.group.self()))
        || (!hasView()
            && node.group.members().stream().anyMatch(each -> isAt(shard, each.address())));
  }

  private static boolean isAt(KnownShard shard, Address address) {
    return address != null && (shard.nodes().contains(address) || address.equals(shard.primary()));
  }

  /**
   * Without a map, the first group is known only by {@code vigil-shards}, which may use aliases.
   */
  @Override
  public boolean isCertainlyNot(KnownShard shard) {
    boolean hasAddresses =
        !shard.id().isEmpty() && (node.group.isLoading() || node.group.self() != null);
    boolean hasIds = !groupHash().isEmpty() && !shard.reportedId().isEmpty();
    return (hasAddresses || hasIds) && !is(shard);
  }

  @Override
  public ShardMap primaryMap() {
    Welcome welcome = node.relay.welcome();
    return hasView() || welcome == null || welcome.shardMap().isEmpty()
        ? null
        : ShardMap.parse(welcome.shardMap());
  }

  @Override
  public String shardId(boolean hasData) {
    if (hasData) {
      return groupHash();
    }
    Welcome welcome = node.relay.welcome();
    return welcome == null || welcome.shardMap().isEmpty() ? "" : welcome.group();
  }

  @Override
  public boolean accepts(Session client, String password) {
    User user = node.services.access().user(client.identity().name());
    return client.needsAuthentication() || (user != null && user.accepts(password));
  }

  /** False while this node loads its files, or is empty. */
  private boolean hasView() {
    return !node.group.isLoading() && !node.groupHash().isEmpty();
  }

  private String groupHash() {
    Welcome welcome = node.relay.welcome();
    return hasView() ? node.groupHash() : welcome == null ? "" : welcome.group();
  }

  @Override
  public boolean serves() {
    return node.serves();
  }

  @Override
  public boolean runsAtOnce(int slot) {
    return node.serves()
        && slots.objection() == null
        && (slot < 0 ? slots.isFirst() : slots.owns(slot) && !slots.isHeld(slot));
  }

  @Override
  public boolean holdsWrites(Session client) {
    if (!node.serves()) {
      return node.relay.switchHold.holds(client) && node.relay.switchHold.heldMs() < MAX_HOLD_MS;
    }
    Consensus consensus = node.replication.consensus();
    return (consensus.isHandingOver() || !consensus.isServing())
        && node.group.health().hasSentinelClients();
  }

  @Override
  public void bypass(Session session, Bypass.Client client) {
    node.own.begin(session).routed = client;
  }

  @Override
  public boolean routes(Session session) {
    return !session.isClusterClient() && !node.isDraining();
  }

  @Override
  public void open(Session lane, ConnectionState state, String password) {
    node.open(lane, state, password);
  }

  @Override
  public boolean opensLink(Arguments command) {
    return Routes.opensLink(command);
  }

  @Override
  public boolean staysOnNode(Session session, Arguments command) {
    return node.routes.of(session, command) == Route.LOCAL;
  }

  @Override
  public boolean isSentinelEvent(String channel) {
    return SentinelFacade.isEvent(channel);
  }
}
