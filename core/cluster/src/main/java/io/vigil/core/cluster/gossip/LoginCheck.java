package io.vigil.core.cluster.gossip;

import io.vigil.core.base.Address;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.config.Settings;
import io.vigil.core.link.Credentials;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Reply;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** Finds out on a server's client port whether it demands a password, and accepts this node's. */
final class LoginCheck implements RespLink.Events {
  private static final int MAX_REPLY_BYTES = 4096;

  private final ArrayDeque<Credentials> logins = new ArrayDeque<>();
  private final Consumer<String> outcome;
  private final RespLink link;

  /** {@code outcome} gets the problem, or null. Without a password to send, any will do. */
  LoginCheck(
      ClusterContext context, Address server, boolean sendsPassword, Consumer<String> outcome) {
    this.outcome = outcome;
    Settings settings = context.settings();
    if (sendsPassword && settings.masterAuth.isSet()) {
      logins.add(new Credentials(settings.masterUser.orNull(), settings.masterAuth.get()));
    }
    if (sendsPassword && settings.requirePass.isSet()) {
      logins.add(new Credentials(null, settings.requirePass.get()));
    }
    Dialer dialer =
        new Dialer(context.env(), settings.bindSourceAddr.orNull(), settings.tlsCluster.get());
    link = RespLink.connect(dialer, server, LinkPolicy.timeout(context.exchangeTimeoutMs()), this);
    link.limitReplies(MAX_REPLY_BYTES);
  }

  @Override
  public void opened() {
    link.send(this::pinged, "PING");
  }

  private void pinged(Reply reply) {
    if (!reply.isError("NOAUTH")) {
      end("it asks for no password");
    } else if (logins.isEmpty()) {
      end(null);
    } else {
      link.authenticate(logins.remove(), this::answered);
    }
  }

  private void answered(Reply reply) {
    if (!(reply instanceof Reply.Failure)) {
      end(null);
    } else if (logins.isEmpty()) {
      end("it has another password");
    } else {
      link.authenticate(logins.remove(), this::answered);
    }
  }

  @Override
  public void closed(String reason) {
    outcome.accept("its password cannot be checked (" + reason + ")");
  }

  private void end(String problem) {
    cancel();
    outcome.accept(problem);
  }

  void cancel() {
    link.close();
  }
}
