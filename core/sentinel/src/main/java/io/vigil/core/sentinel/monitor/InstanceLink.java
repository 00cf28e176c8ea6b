package io.vigil.core.sentinel.monitor;

import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.config.Timings;
import io.vigil.core.sentinel.net.HelloMessage;
import io.vigil.core.sentinel.net.LeavingMessage;
import io.vigil.core.sentinel.net.Replies;
import io.vigil.core.sentinel.net.UnfitMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * The connections to one process: one for commands and, to a data node, one that listens to hello
 * messages. Several monitored groups that share a Sentinel share its link.
 *
 * <p>It also keeps what says whether the process lives: when it was last pinged, and when it last
 * gave a valid answer.
 */
public final class InstanceLink {
  /** How long a released link stays open for the replies to its last orders. */
  private static final long LINGER_MS = 5_000;

  private static final int LONGEST_MESSAGE = 64 * 1024;

  private final LocalSentinel sentinel;
  private final boolean withSubscription;
  private final List<Instance> users = new ArrayList<>();

  private RespLink commands;
  private RespLink subscription;
  int pendingCommands;
  private int pendingOrders;
  private long lastConnectMs = Long.MIN_VALUE / 2;
  private long subscriptionActivityMs;
  private boolean isSubscriptionDenied;

  /**
   * When the oldest unanswered PING was sent; 0 when none is owed. Starts now: a node never reached
   * is silent too.
   */
  long activePingMs;

  long lastPingMs;
  long lastAvailableMs;

  /** How often the command connection has been opened. */
  long connectionCount;

  /** It has given a valid answer. */
  boolean hasAnswered;

  /** Since its last valid answer, the command connection has broken or was refused. */
  boolean wasLost;

  long lastPongMs;

  InstanceLink(LocalSentinel sentinel, Instance first, boolean withSubscription) {
    this.sentinel = sentinel;
    this.withSubscription = withSubscription;
    users.add(first);
    beginSilence();
  }

  public int pendingCommands() {
    return pendingCommands;
  }

  public long lastAvailableMs() {
    return lastAvailableMs;
  }

  public long connectionCount() {
    return connectionCount;
  }

  public boolean hasAnswered() {
    return hasAnswered;
  }

  /** The time before a first connection is not the other side's silence. */
  void beginSilence() {
    if (commands == null) {
      long nowMs = sentinel.nowMs();
      activePingMs = nowMs;
      lastAvailableMs = nowMs;
      lastPongMs = nowMs;
    }
  }

  int userCount() {
    return users.size();
  }

  void share(Instance user) {
    users.add(user);
  }

  /** One user leaves; the last one closes the connections. */
  void release(Instance user) {
    users.remove(user);
    if (users.isEmpty() && pendingOrders > 0) {
      closeSubscription();
      sentinel.env().timers().schedule(LINGER_MS, this::drop);
    } else if (users.isEmpty()) {
      drop();
    }
  }

  public boolean isConnected() {
    return isOpen(commands) && (!withSubscription || isOpen(subscription));
  }

  private static boolean isOpen(RespLink link) {
    return link != null && link.isOpen();
  }

  /** The address of this side of the command connection, which must be open. */
  String localHost() {
    return commands.localHost();
  }

  public boolean canSend() {
    return isOpen(commands) && pendingCommands < 100 * users.size();
  }

  private LinkPolicy commandPolicy(Instance user) {
    Timings timings = sentinel.timings();
    long downAfterMs = user.downAfterMs();
    return LinkPolicy.sentinelCommands(
        downAfterMs, timings.minLinkReconnectPeriodMs(), timings.pingPeriodFor(downAfterMs));
  }

  private LinkPolicy subscriptionPolicy() {
    Timings timings = sentinel.timings();
    return LinkPolicy.sentinelSubscription(
        timings.publishPeriodMs(), timings.minLinkReconnectPeriodMs());
  }

  /** Dials what is not connected, or sets {@code deadline} to when that is next allowed. */
  void connect(Instance user, long nowMs, Deadline deadline) {
    boolean complete = commands != null && (!withSubscription || subscription != null);
    if (complete || user.address.port() == 0) {
      return;
    }
    LinkPolicy policy = commandPolicy(user);
    if (nowMs - lastConnectMs < policy.redialMs()) {
      deadline.at(lastConnectMs + policy.redialMs());
      return;
    }
    lastConnectMs = nowMs;
    if (commands == null) {
      commands = sentinel.connect(user.address, policy, new CommandEvents(user));
    }
    if (withSubscription && subscription == null) {
      subscriptionActivityMs = nowMs;
      subscription =
          sentinel.connect(user.address, subscriptionPolicy(), new SubscriptionEvents(user));
      subscription.limitReplies(LONGEST_MESSAGE);
    }
    if (activePingMs == 0) {
      activePingMs = nowMs;
    }
  }

  /** Closes a connection that is up but brings nothing, so that it is made anew. */
  void closeStale(Instance user, long nowMs, Deadline deadline) {
    if (commands != null && activePingMs != 0) {
      LinkPolicy policy = commandPolicy(user);
      long silentMs = nowMs - Math.max(activePingMs, lastPongMs);
      if (commands.isStale(policy, silentMs)) {
        closeCommands();
      } else if (silentMs <= policy.silenceMs()) {
        deadline.at(nowMs + policy.silenceMs() - silentMs + 1);
      }
    }
    if (subscription != null
        && subscription.isStale(subscriptionPolicy(), nowMs - subscriptionActivityMs)) {
      closeSubscription();
    }
  }

  /** Closes both connections; they are made again at the next step. */
  void drop() {
    closeCommands();
    closeSubscription();
    lastConnectMs = Long.MIN_VALUE / 2;
  }

  private void closeCommands() {
    if (commands != null) {
      commands.close();
    }
    forgetCommands();
  }

  private void forgetCommands() {
    commands = null;
    pendingCommands = 0;
    pendingOrders = 0;
  }

  private void closeSubscription() {
    if (subscription != null) {
      subscription.close();
    }
    subscription = null;
  }

  /** Sends on the command connection, which must be open. */
  public void send(RespLink.ReplyHandler handler, String... words) {
    pendingCommands++;
    commands.send(
        reply -> {
          pendingCommands--;
          if (!users.isEmpty()) {
            handler.reply(reply);
          }
        },
        words);
  }

  /** As {@link #send}, but the command is delivered even if the link is released meanwhile. */
  public void sendOrder(RespLink.ReplyHandler handler, String... arguments) {
    pendingOrders++;
    commands.send(
        reply -> {
          pendingOrders--;
          handler.reply(reply);
          if (users.isEmpty() && pendingOrders == 0) {
            drop();
          }
        },
        arguments);
  }

  private void introduce(RespLink peer, Instance user, String kind) {
    peer.authenticate(user.credentials(), reply -> {});
    String name = "sentinel-" + sentinel.myId().substring(0, 8) + "-" + kind;
    peer.send(reply -> tellRefusal(user, kind, reply), user.command("CLIENT"), "SETNAME", name);
  }

  /** A wrong or missing password shows at the first command; the instance will be held down. */
  private void tellRefusal(Instance user, String kind, Reply reply) {
    if (reply instanceof Reply.Failure failure
        && kind.equals("cmd")
        && (failure.code().equals("NOAUTH") || failure.code().equals("NOPERM"))) {
      sentinel
          .log()
          .warning(
              user.describe()
                  + " refuses this Sentinel: "
                  + failure.text()
                  + " Check '"
                  + user.passwordDirective()
                  + "'.");
    }
  }

  private void stepUsers() {
    for (Instance user : List.copyOf(users)) {
      user.step();
    }
  }

  /** The command connection's events. */
  private final class CommandEvents implements RespLink.Events {
    private final Instance opener;

    CommandEvents(Instance opener) {
      this.opener = opener;
    }

    @Override
    public void opened() {
      connectionCount++;
      sentinel.names().found(opener.address.host(), commands.remoteHost());
      introduce(commands, opener, "cmd");
      opener.sendPing();
      opener.linkOpened();
      stepUsers();
    }

    @Override
    public void closed(String reason) {
      boolean afterOutage = commands != null && commands.endedAfterOutage();
      forgetCommands();
      if (!hasAnswered && !wasLost) {
        sentinel.log().warning("Cannot reach " + opener.describe() + ": " + reason);
      }
      wasLost = true;
      if (afterOutage) {
        drop(); // The subscription is owed nothing, so it cannot notice the outage itself.
      }
      sentinel.events().debug("-cmd-link-reconnection", opener, reason);
      stepUsers();
    }
  }

  /** The events of the connection that listens to hello messages. */
  private final class SubscriptionEvents implements RespLink.Events {
    private final Instance opener;

    SubscriptionEvents(Instance opener) {
      this.opener = opener;
    }

    @Override
    public void opened() {
      introduce(subscription, opener, "pubsub");
      subscription.send(this::subscribed, opener.command("SUBSCRIBE"), HelloMessage.CHANNEL);
      // Whoever may not listen to this learns of an end as it does of a crash.
      subscription.send(unused -> {}, opener.command("SUBSCRIBE"), LeavingMessage.CHANNEL);
      stepUsers();
    }

    /** A link that may not listen, for want of the right password, is none: it is tried anew. */
    private void subscribed(Reply reply) {
      boolean denied = reply.isError("NOPERM");
      if (denied && !isSubscriptionDenied) {
        sentinel
            .log()
            .warning(
                opener.describe()
                    + " refuses this Sentinel: "
                    + Replies.statusOrError(reply)
                    + ". Its user needs +subscribe and &"
                    + HelloMessage.CHANNEL
                    + ".");
      }
      isSubscriptionDenied = denied;
      if (reply instanceof Reply.Failure failure) {
        closeSubscription();
        closed(failure.text());
      }
    }

    @Override
    public void message(String channel, String payload) {
      subscriptionActivityMs = sentinel.nowMs();
      if (opener instanceof DataNode node && !node.identity.carriesHellos()) {
        return;
      }
      if (channel.equals(HelloMessage.CHANNEL) && opener instanceof DataNode node) {
        node.hellos.received(payload);
      } else if (payload.equals(LeavingMessage.IN_SYNC_SET_CHANGED)
          && opener instanceof DataNode node) {
        node.lease().renewNow();
      } else if (channel.equals(LeavingMessage.CHANNEL)
          && opener instanceof MonitoredPrimary primary
          && primary.report.knowsPositions()) { // Redis lets any application publish there.
        UnfitMessage unfit = UnfitMessage.parse(payload);
        if (payload.equals(primary.report.runId)) {
          primary.leaves();
        } else if (unfit != null && unfit.runId().equals(primary.report.runId)) {
          primary.unfit().requested(unfit);
        }
      }
    }

    @Override
    public void closed(String reason) {
      if (subscription != null && subscription.endedAfterOutage()) {
        lastConnectMs = Long.MIN_VALUE / 2;
      }
      subscription = null;
      sentinel.events().debug("-pubsub-link-reconnection", opener, reason);
      stepUsers();
    }
  }
}
