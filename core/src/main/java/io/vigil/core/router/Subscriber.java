package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.ByteString;
import io.vigil.core.session.Subscriptions;
import java.util.List;
import java.util.Set;

/**
 * A client's subscriptions and MONITOR, which every shard gets. The names are kept in the client's
 * own session, which the limits of a subscriber then apply to.
 */
final class Subscriber {
  private static final List<String> COMMANDS = List.of("SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE");

  private final RoutedClient client;

  /** Null unless it has sent MONITOR. */
  private Arguments monitor;

  /** It has begun with this node's Sentinel events, which other shards would contradict. */
  private boolean staysHome;

  Subscriber(RoutedClient client) {
    this.client = client;
  }

  boolean isActive() {
    return monitor != null || client.session.isSubscribed();
  }

  /** The shard that confirms its commands, and without which it cannot go on. */
  Backend lead() {
    return staysHome ? client.router.homeBackend : client.router.first();
  }

  /** Opens the lanes for one of its commands, and returns the one that leads. */
  Lane prepare(Arguments words) {
    for (int i = 1; i < words.count() && !isActive(); i++) {
      staysHome |= client.router.home.isSentinelEvent(words.text(i, Byte.MAX_VALUE));
    }
    if (!staysHome) {
      client.router.backends.forEach(this::laneTo);
    }
    return laneTo(lead());
  }

  /** Subscribes on the shards that have joined. */
  void complete() {
    if (isActive() && !staysHome) {
      client.router.backends.forEach(this::laneTo);
    }
  }

  Lane laneTo(Backend backend) {
    Lanes lanes = client.lanes;
    Lane lane = lanes.find(backend, true);
    if (lane != null) {
      return lane;
    }
    // In RESP2 a subscriber sends no keys, and invalidations may be redirected to that session.
    lane = client.session.protocol() == 2 && !isActive() ? lanes.find(backend, false) : null;
    if (lane == null || lanes.tracks() || lane.closeReason != null || client.watches(lane)) {
      lane = lanes.open(backend, true);
    }
    lane.listens = true;
    for (int kind = 0; kind < COMMANDS.size() && client.session.isSubscribed(); kind++) {
      for (ByteString name : names(kind)) {
        repeat(lane, Arguments.of(Ascii.bytes(COMMANDS.get(kind)), name.array()));
      }
    }
    if (monitor != null) {
      repeat(lane, monitor);
    }
    return lane;
  }

  private void repeat(Lane lane, Arguments command) {
    lane.send(
        new Exchange.Part(null) {
          @Override
          void answered(byte[] reply) {
            if (Replies.isError(reply)) {
              lane.close(Replies.errorText(reply));
            }
          }
        },
        command);
  }

  private Set<ByteString> names(int kind) {
    Subscriptions all = client.session.subscriptions();
    return kind == 0 ? all.channels() : kind == 1 ? all.patterns() : all.shardChannels();
  }

  private Set<ByteString> names(Request request) {
    String name = request.command.fullName();
    return names(
        name.startsWith("p") ? 1 : name.startsWith("ss") || name.startsWith("sun") ? 2 : 0);
  }

  int confirmations(Request request, Arguments words) {
    return words.count() > 1 ? words.count() - 1 : Math.max(1, names(request).size());
  }

  /** The shards have confirmed a command. */
  void apply(Request request, Arguments words) {
    Subscriptions all = client.session.subscriptions();
    Set<ByteString> names = names(request);
    if (words.count() == 1) {
      List.copyOf(names).forEach(name -> all.remove(names, name));
    }
    for (int i = 1; i < words.count(); i++) {
      if (request.command.fullName().endsWith("unsubscribe")) {
        all.remove(names, ByteString.copyOf(words, i));
      } else {
        all.add(names, ByteString.copyOf(words, i));
      }
    }
  }

  void monitor(Arguments command) {
    monitor = command;
  }

  /** Gives up the lanes of a client that no longer listens. */
  void tidy() {
    if (isActive()) {
      return;
    }
    staysHome = false;
    Lanes lanes = client.lanes;
    for (Lane lane : lanes.all) {
      boolean reusable =
          lane.awaited.isEmpty() && !lanes.tracks() && lanes.find(lane.backend, false) == null;
      lane.listens &= !reusable;
    }
    lanes.closeIf(lane -> lane.listens);
  }

  void clear() {
    monitor = null;
    staysHome = false;
    for (int kind = 0; kind < COMMANDS.size() && client.session.isSubscribed(); kind++) {
      Set<ByteString> names = names(kind);
      List.copyOf(names).forEach(name -> client.session.subscriptions().remove(names, name));
    }
  }
}
