package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.ByteString;
import io.vigil.core.session.Subscriptions;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A client's subscriptions and MONITOR, which every shard gets. The names are kept in the client's
 * own session, which the limits of a subscriber then apply to.
 */
final class Subscriber {
  private static final List<String> COMMANDS = List.of("SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE");

  private final RoutedClient client;

  /** The changes of its subscriptions that have been sent and not confirmed, oldest first. */
  final ArrayDeque<StateChange> changes = new ArrayDeque<>(2);

  /** Null unless it has sent MONITOR. */
  private Arguments monitor;

  /** It has begun with this node's Sentinel events, which other shards would contradict. */
  private boolean staysHome;

  Subscriber(RoutedClient client) {
    this.client = client;
  }

  boolean isActive() {
    return monitor != null || client.session.isSubscribed() || !changes.isEmpty();
  }

  /** True for a command that a subscriber's lanes can take whatever its subscriptions are. */
  static boolean isOwn(Command command, Kind kind, int words) {
    return command != null
        && (kind == Kind.SUBSCRIPTION || command.fullName().equals("ping"))
        && command.acceptsCount(words);
  }

  /** True if {@code request} need not wait for what is in flight, which shares its lanes. */
  boolean mayOverlap(Request request) {
    boolean isOwn =
        request.kind == Kind.SUBSCRIPTION || (request.kind == Kind.ANY && request.is("ping"));
    return isOwn
        && request.transaction == null
        && request.replacement == null
        && !staysHome
        && client.lanes.awaitOnlyListeners()
        && !namesSentinelEvent(client.queue.words(request));
  }

  /**
   * A node that has just started may take its own shard for another. It closes the lanes to that
   * shard once it knows better, which would close a subscriber too.
   */
  boolean mustWait(Request request) {
    return (request.kind == Kind.SUBSCRIPTION || request.kind == Kind.MONITOR)
        && !isActive()
        && !client.router.knowsOwnShard()
        && !namesSentinelEvent(client.queue.words(request));
  }

  private boolean namesSentinelEvent(Arguments words) {
    return IntStream.range(1, words.count())
        .anyMatch(i -> client.router.home.isSentinelEvent(words.text(i, Byte.MAX_VALUE)));
  }

  /** The oldest first, so that they are confirmed in their order. */
  void skipAbsentShards() {
    if (!changes.isEmpty()) {
      List.copyOf(changes).forEach(StateChange::skipAbsentShards);
    }
  }

  /** The shard that confirms its commands, and without which it cannot go on. */
  Backend lead() {
    return staysHome ? client.router.homeBackend : client.router.first();
  }

  /** Opens the lanes for one of its commands, and returns the one that leads. */
  Lane prepare(Arguments words) {
    skipAbsentShards();
    staysHome |= !isActive() && namesSentinelEvent(words);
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
    for (StateChange change : changes) {
      change.copyTo(lane);
    }
    return lane;
  }

  /** Gives a new lane state that its client relies on, or else closes it. */
  static void repeat(Lane lane, Arguments command) {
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
    Lanes lanes = client.lanes;
    if (isActive() || lanes.all.stream().anyMatch(lane -> lane.listens && lane.inFlight > 0)) {
      return;
    }
    staysHome = false;
    for (Lane lane : lanes.all) {
      boolean reusable =
          lane.awaited.isEmpty() && !lanes.tracks() && lanes.find(lane.backend, false) == null;
      lane.listens &= !reusable;
    }
    lanes.closeIf(lane -> lane.listens);
  }

  void clear() {
    changes.clear();
    monitor = null;
    staysHome = false;
    for (int kind = 0; kind < COMMANDS.size() && client.session.isSubscribed(); kind++) {
      Set<ByteString> names = names(kind);
      List.copyOf(names).forEach(name -> client.session.subscriptions().remove(names, name));
    }
  }
}
