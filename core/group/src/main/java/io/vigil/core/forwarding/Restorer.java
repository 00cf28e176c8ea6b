package io.vigil.core.forwarding;

import static io.vigil.core.relay.ConnectionState.IMPORT_SOURCE;
import static io.vigil.core.relay.ConnectionState.INCOMPLETE;
import static io.vigil.core.relay.ConnectionState.NO_EVICT;
import static io.vigil.core.relay.ConnectionState.REPLY_OFF;
import static io.vigil.core.relay.ConnectionState.REPLY_SKIP;
import static io.vigil.core.relay.ConnectionState.TRACKING;
import static io.vigil.core.relay.ConnectionState.WATCHING;

import io.vigil.core.acl.User;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.ByteString;
import io.vigil.core.command.common.Services;
import io.vigil.core.pubsub.PubSub;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.session.ClientOutput.ReplyMode;
import io.vigil.core.session.Session;
import io.vigil.core.session.SubscriptionLog;
import java.util.List;

/**
 * Moves a {@link ConnectionState} into and out of a session. Anybody can be a relay, so the user's
 * rights are checked as if it had sent the commands.
 */
final class Restorer {
  /** Room for the names that a client can set before it has logged in. */
  static final int SMALL_STATE_BYTES = 64 * 1024;

  private static final List<String> SUBSCRIBE = List.of("subscribe", "psubscribe", "ssubscribe");

  private final Services services;

  Restorer(Services services) {
    this.services = services;
  }

  /** Logs the client in as its relay has named it; returns why it cannot, or null. */
  String logIn(Session session, Resumption from, boolean trusted) {
    String name = from.state().user();
    if (from.presumed() || name == null) {
      session.becomeDefault();
      return null;
    }
    if (from.password() != null) {
      boolean accepted = services.access().authenticate(session, name, from.password(), "AUTH");
      return accepted ? null : "its password is no longer valid";
    }
    User user = services.access().user(name);
    if (user == null) {
      return "its user has been deleted";
    }
    if (!trusted && !(user.isEnabled() && (name.equals(from.login()) || user.hasNoPassword()))) {
      return "it has not logged in";
    }
    session.authenticated(user);
    return null;
  }

  /** Restores all but the login and what {@link Trackers} do; returns why it cannot, or null. */
  String restore(Session session, ConnectionState state) {
    if (state.has(INCOMPLETE) || state.database() >= services.role().databases()) {
      return "its connection has state that cannot be moved";
    }
    if (session.needsAuthentication()
        && state.heapBytes() + state.nameBytes() > SMALL_STATE_BYTES) {
      return "it has not logged in";
    }
    if ((state.has(TRACKING) && !mayRun(session, "client|tracking"))
        || (state.has(NO_EVICT) && !mayRun(session, "client|no-evict"))
        || (state.has(IMPORT_SOURCE) && !mayRun(session, "client|import-source"))
        || !subscribe(session, state)) {
      return "its user may not do what the connection has done";
    }
    state.applySettings(session);
    if (state.has(WATCHING)) {
      session.markDirty(); // The keys may have changed while nobody watched them.
    }
    if (state.has(REPLY_OFF | REPLY_SKIP) && !state.has(ConnectionState.IN_TRANSACTION)) {
      session.output().replyMode(state.replyMode());
    }
    return null;
  }

  private static boolean mayRun(Session session, String command) {
    return !session.needsAuthentication() && session.identity().mayRun(command);
  }

  private boolean subscribe(Session session, ConnectionState state) {
    if (state.subscriptions() == null) {
      return true;
    }
    PubSub.Kind[] kinds = PubSub.Kind.values();
    for (SubscriptionLog change : SubscriptionLog.since(state.subscriptions(), null)) {
      services.pubSub().restore(session, kinds[change.kind()], change.name(), change.isAdded());
    }
    boolean allowed = !session.needsAuthentication();
    for (SubscriptionLog each : SubscriptionLog.since(session.subscriptions().log(), null)) {
      allowed = allowed && (!each.isAdded() || mayHear(session, each.kind(), each.name()));
    }
    return allowed;
  }

  private boolean mayHear(Session session, int kind, ByteString name) {
    String command = SUBSCRIBE.get(kind);
    Arguments arguments = Arguments.of(Ascii.bytes(command), name.array());
    return session
            .identity()
            .check(services.table().declared(command), arguments, 0, session.database())
        == null;
  }

  /** Takes from a session what the next primary will keep for it. */
  void strip(Session session) {
    services.pubSub().forget(session);
    services.tracking().disable(session);
    services.monitors().remove(session);
    session.monitor(false);
    session.endTransaction();
    session.output().replyMode(ReplyMode.ON);
  }
}
