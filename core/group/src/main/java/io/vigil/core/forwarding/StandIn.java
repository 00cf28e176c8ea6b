package io.vigil.core.forwarding;

import io.vigil.core.acl.User;
import io.vigil.core.base.Arguments;
import io.vigil.core.command.common.Services;
import io.vigil.core.env.Connection;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.Opening;
import io.vigil.core.session.NoConnection;
import io.vigil.core.session.Session;
import io.vigil.core.session.SubscriptionLog;
import io.vigil.core.session.Subscriptions;
import java.util.List;

/** During a {@link RollCall}, the connection of a relay's client that has no channel. */
final class StandIn extends NoConnection {
  private final RelayLink link;
  private final long clientId;

  private StandIn(RelayLink link, Opening opening) {
    super(opening.remoteAddress(), opening.localAddress());
    this.link = link;
    this.clientId = opening.clientId();
  }

  /** A session that runs nothing, and only shows what the relay has reported. */
  static Session of(Services services, RelayLink link, Opening opening, String lastCommand) {
    Session session = services.sessions().standIn(new StandIn(link, opening), opening.clientId());
    if (!link.isTrusted()) {
      return session; // A proxy opens a channel with a client's first command.
    }
    ConnectionState state = opening.state();
    User user = state.user() == null ? null : services.access().user(state.user());
    if (user != null) {
      session.authenticated(user);
    }
    state.applySettings(session);
    session.monitor(state.has(ConnectionState.MONITOR));
    session.lastCommand(services.table().find(Arguments.of(lastCommand.split("\\|", 2)), 0));
    Subscriptions all = session.subscriptions();
    var kinds = List.of(all.channels(), all.patterns(), all.shardChannels());
    for (SubscriptionLog change : SubscriptionLog.since(state.subscriptions(), null)) {
      if (change.isAdded()) {
        all.add(kinds.get(change.kind()), change.name());
      } else {
        all.remove(kinds.get(change.kind()), change.name());
      }
    }
    return session;
  }

  @Override
  public Connection carrier() {
    return link.connection();
  }

  @Override
  public void close(String reason) {
    link.begin().number(clientId);
    link.send(Frame.KILL, 0);
  }
}
