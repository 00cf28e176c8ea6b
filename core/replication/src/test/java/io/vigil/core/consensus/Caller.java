package io.vigil.core.consensus;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.Services;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.Reply;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Identity;
import io.vigil.core.spec.Origin;

/** A connection to the node of a {@link Trace}, for REPLCONF and CONSISTENCY. */
final class Caller {
  /** May replicate, but not change a node's role. */
  static final Identity REPLICA_USER =
      (Identity)
          java.lang.reflect.Proxy.newProxyInstance(
              Identity.class.getClassLoader(),
              new Class<?>[] {Identity.class},
              (_, method, args) ->
                  method.getName().equals("mayActAsSentinel")
                      ? false
                      : method.invoke(Identity.ANYTHING, args));

  final Session session;
  Origin origin = Origin.CLIENT;

  private final Trace trace;
  private final ConsensusRequests requests;
  private final CommandTable table = new CommandTable((_, _) -> null);
  private final Invocation in;

  Caller(Trace trace) {
    this.trace = trace;
    requests = new ConsensusRequests(trace.node);
    table.add(new ConsistencyCommand(trace.node, () -> false).spec());
    in =
        new Invocation(
            new Services(
                trace.world.env(trace.disk),
                null,
                table,
                trace.sessions,
                null,
                null,
                null,
                null,
                null,
                "run1"));
    trace.sessions.runner(
        new CommandRunner() {
          @Override
          public long beginBurst() {
            return trace.world.monotonicMs();
          }

          @Override
          public void run(Session client, Arguments arguments) {
            dispatch(client, arguments);
          }

          @Override
          public void endBurst(Session client) {}
        });
    session = trace.world.newSession(trace.sessions, null);
  }

  private void dispatch(Session client, Arguments arguments) {
    in.begin(client, arguments, origin);
    try {
      if (in.is(0, "CONSISTENCY")) {
        table.find(arguments, 0).spec().handler().run(in);
      } else if (in.is(1, "VOTER")) {
        requests.voter(in);
      } else {
        requests.toManager(in);
      }
    } catch (CommandError e) {
      in.reply().error(e.text());
    }
  }

  Caller asReplicaUser() {
    session.authenticated(REPLICA_USER);
    return this;
  }

  /** Sends a command and returns {@link #reply}. */
  String call(String command) {
    ((TestClient) session.connection()).send(command.split(" "));
    return reply();
  }

  String voter(PlayedPeer sender, String request) {
    return call("REPLCONF VOTER " + sender.status().encode() + " " + request);
  }

  /** The next reply as text; null if there is none yet. */
  String reply() {
    trace.settle();
    return switch (((TestClient) session.connection()).next()) {
      case null -> null;
      case Reply.Array array -> array.elements().stream().map(Reply::asText).toList().toString();
      case Reply other -> other.asText();
    };
  }
}
