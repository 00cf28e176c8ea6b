package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.ConfigRegistry.SetContext;
import io.vigil.core.config.Directive;
import io.vigil.core.relay.Channel;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.session.NoConnection;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A CONFIG SET on a replica that names both node-local and group-wide directives. The node sets its
 * own, since only those can be taken back, and forwards the others through a second session with
 * the client's login. This object is that session's connection, and reads the primary's reply.
 */
final class MixedConfigSet extends NoConnection {
  private final Forwarding node;
  private final ConfigRegistry config;
  private final SetContext context;

  // Names and values.
  private final List<String> local = new ArrayList<>();
  private final List<String> before = new ArrayList<>();
  private final List<String> groupWide = new ArrayList<>();

  private Deferred caller;
  private boolean silent;
  private Session forwarded;
  private boolean ended;

  private MixedConfigSet(Forwarding node, ConfigRegistry config, Session client) {
    super(client.connection().remoteAddress(), client.connection().localAddress());
    this.node = node;
    this.config = config;
    this.context = new SetContext(node.replication.isLoading(), Sessions.isLocal(this));
  }

  /** Wraps the declaration of CONFIG SET. */
  static CommandSpec adapt(Forwarding node, ConfigRegistry config, CommandSpec plain) {
    return plain.withHandler(
        context -> {
          Invocation in = (Invocation) context;
          if (in.mayBlock()
              && in.session().attachment() instanceof Channel
              && isMixed(config, in)) {
            new MixedConfigSet(node, config, in.session()).start(in);
          } else {
            plain.handler().run(context);
          }
        });
  }

  private static boolean isMixed(ConfigRegistry config, Invocation in) {
    int groupWide = 0;
    for (int i = 2; i < in.count(); i += 2) {
      Directive directive = config.directive(in.text(i));
      groupWide += directive != null && directive.isGroupWide() ? 2 : 0;
    }
    return groupWide > 0 && groupWide < in.count() - 2;
  }

  private void start(Invocation in) {
    List<String> all = new ArrayList<>();
    for (int i = 2; i < in.count(); i++) {
      all.add(in.text(i));
      if (config.isSensitive(in.text(i - 1))) {
        in.redact(i);
      }
    }
    if (all.size() % 2 != 0) {
      throw CommandError.SYNTAX;
    }
    require(config.check(all, context));
    for (int i = 0; i < all.size(); i += 2) {
      Directive directive = config.directive(all.get(i));
      (directive.isGroupWide() ? groupWide : local).addAll(all.subList(i, i + 2));
      if (!directive.isGroupWide()) {
        before.addAll(List.of(all.get(i), directive.text()));
      }
    }
    require(config.set(local, context));
    groupWide.addAll(0, List.of(in.text(0), in.text(1)));
    silent = in.reply() != in.session().pushWriter();
    caller = in.defer();
    forwarded = node.sessions.open(this);
    node.relay.shareLogin(in.session(), forwarded);
    node.env.timers().schedule(0, this::send);
  }

  private static void require(String error) {
    if (error != null) {
      throw new CommandError(error);
    }
  }

  private void send() {
    ByteQueue request = new ByteQueue();
    request.appendCommand(Arguments.of(groupWide.toArray(String[]::new)), null);
    forwarded.received(request.array(), 0, request.size());
  }

  @Override
  public void flush() {
    if (output().sendableBytes() > 0) {
      close("answered");
    }
  }

  @Override
  public void closeAfterFlush(String reason) {
    if (!output().isHeld()) {
      close(reason);
    }
  }

  @Override
  public void close(String reason) {
    if (!ended) {
      ended = true;
      byte[] reply = new byte[(int) output().sendableBytes()];
      output().peek(reply, 0, reply.length);
      String line = new String(reply, StandardCharsets.ISO_8859_1).strip();
      node.env.timers().schedule(0, () -> finish(line, reason));
    }
  }

  private void finish(String reply, String reason) {
    forwarded.close(reason);
    String failure = reply.startsWith("+") ? null : config.set(before, context);
    if (failure != null) {
      node.env.log().warning("Cannot take back part of a CONFIG SET that has failed: " + failure);
    }
    if (reply.isEmpty()) {
      node.relay.close(caller.session(), reason);
    }
    caller.complete(
        out -> {
          if (!silent && reply.startsWith("+")) {
            out.ok();
          } else if (!silent && !reply.isEmpty()) {
            out.error(reply.substring(1));
          }
        });
  }
}
