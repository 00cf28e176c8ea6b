package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.group.sentinel.SentinelFacade;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.Relay;
import io.vigil.core.relay.Route;
import io.vigil.core.router.KnownShard;
import io.vigil.core.router.Router;
import io.vigil.core.session.Session;

/** A node's own group, as its router sees it. */
public record HomeShard(Forwarding node) implements Router.Home {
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
    if (node.group.isLoading()) {
      return node.group.members().stream().anyMatch(each -> shard.nodes().contains(each.address()));
    }
    return (isKnown() && Greeting.idOf(groupId()).equals(shard.reportedId()))
        || (node.group.self() != null && shard.nodes().contains(node.group.self()));
  }

  @Override
  public boolean isKnown() {
    return node.group.isLoading() || (groupId() != null && !groupId().isEmpty());
  }

  private String groupId() {
    return node.replication.consensus().view().group();
  }

  @Override
  public boolean serves() {
    return node.serves();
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
