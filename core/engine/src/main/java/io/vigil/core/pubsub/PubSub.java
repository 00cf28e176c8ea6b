package io.vigil.core.pubsub;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Glob;
import io.vigil.core.base.SharedBytes;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Who listens to what. Each kind of subscription is a map from name to the clients in the order in
 * which they came, and a set of names at each client; both are kept in step here.
 */
public final class PubSub {
  /** Longer messages are queued by reference. */
  private static final int SHARED_FROM_BYTES = 1024;

  private static final byte[] MESSAGE = ByteString.of("message").array();
  private static final byte[] PATTERN_MESSAGE = ByteString.of("pmessage").array();
  private static final byte[] SHARD_MESSAGE = ByteString.of("smessage").array();

  private final Map<ByteString, Listeners> channels = new LinkedHashMap<>();
  private final Map<ByteString, Listeners> patterns = new LinkedHashMap<>();
  private final Map<ByteString, Listeners> shardChannels = new LinkedHashMap<>();

  private Function<Session, ReplyWriter> lateWriters = receiver -> null;
  private Consumer<Session> beforeMessage = receiver -> {};

  /** Those that the current message goes to. */
  private final Set<Outlet> outlets = new LinkedHashSet<>();

  /** Null unless a message is replayed. */
  private Predicate<Session> replayedFor;

  private Session bypassesOutlet;
  private ByteString inspectedChannel;
  private Consumer<String> inspector;
  private ByteString reservedChannel;

  /** Null where this node is in no cluster. */
  private Relay relay;

  /** Carries messages of this node's clients to the other nodes of a cluster. */
  @FunctionalInterface
  public interface Relay {
    void publish(byte[] channel, byte[] message, boolean toShard);
  }

  /** What a client can subscribe to. */
  public enum Kind {
    CHANNEL("subscribe", "unsubscribe"),
    PATTERN("psubscribe", "punsubscribe"),
    SHARD_CHANNEL("ssubscribe", "sunsubscribe");

    private final byte[] subscribed;
    private final byte[] unsubscribed;

    Kind(String subscribed, String unsubscribed) {
      this.subscribed = ByteString.of(subscribed).array();
      this.unsubscribed = ByteString.of(unsubscribed).array();
    }
  }

  /**
   * Says who keeps messages to a client back until its own command has been answered: it gives the
   * writer for them, or null when the client may be told at once.
   */
  public void lateWriters(Function<Session, ReplyWriter> value) {
    lateWriters = value;
  }

  /** Sets the listener that is called before each message is written to a subscriber. */
  public void beforeMessage(Consumer<Session> listener) {
    beforeMessage = listener;
  }

  /** Sets the one client behind an {@link Outlet} that gets messages in its own output, or null. */
  public void bypassOutlet(Session session) {
    bypassesOutlet = session;
  }

  /** Sets who sees, and may refuse, what clients publish to {@code channel}; once. */
  public void inspect(ByteString channel, Consumer<String> value) {
    inspectedChannel = channel;
    inspector = value;
  }

  /** Who must see a client's message to {@code channel} first, or null. */
  public Consumer<String> inspectorOf(ByteString channel) {
    return channel.equals(inspectedChannel) ? inspector : null;
  }

  /** Forbids clients to publish to {@code channel}; once. */
  public void reserve(ByteString channel) {
    reservedChannel = channel;
  }

  public boolean isReserved(ByteString channel) {
    return reservedChannel != null && reservedChannel.equals(channel);
  }

  /** Says who carries messages to other nodes; once. */
  public void relay(Relay value) {
    relay = value;
  }

  /** Hands a command's message to the other nodes of the cluster; false where there is none. */
  public boolean relay(ByteString channel, Arguments command, boolean toShard) {
    if (relay == null) {
      return false;
    }
    relay.publish(channel.array(), command.copy(2), toShard);
    return true;
  }

  private Map<ByteString, Listeners> listeners(Kind kind) {
    return switch (kind) {
      case CHANNEL -> channels;
      case PATTERN -> patterns;
      case SHARD_CHANNEL -> shardChannels;
    };
  }

  private static Set<ByteString> names(Session session, Kind kind) {
    return switch (kind) {
      case CHANNEL -> session.subscriptions().channels();
      case PATTERN -> session.subscriptions().patterns();
      case SHARD_CHANNEL -> session.subscriptions().shardChannels();
    };
  }

  /**
   * What the replies call the client's count: channels and patterns together, shard channels apart.
   */
  private static long countShown(Session session, Kind kind) {
    return kind == Kind.SHARD_CHANNEL
        ? session.subscriptionCount(2)
        : session.subscriptionCount(0) + session.subscriptionCount(1);
  }

  /** Subscribes and confirms; a second subscription to the same name is only confirmed. */
  public void subscribe(Session session, Kind kind, ByteString name) {
    restore(session, kind, name, true);
    confirm(session, kind.subscribed, name, countShown(session, kind));
  }

  /** Subscribes or unsubscribes without a confirmation, for a client that has had one. */
  public void restore(Session session, Kind kind, ByteString name, boolean subscribed) {
    if (!subscribed) {
      remove(session, kind, name);
    } else if (session.subscriptions().add(names(session, kind), name)) {
      listeners(kind).computeIfAbsent(name, absent -> new Listeners()).add(session);
    }
  }

  /** Ends one subscription, if there is one, and confirms. */
  public void unsubscribe(Session session, Kind kind, ByteString name) {
    remove(session, kind, name);
    confirm(session, kind.unsubscribed, name, countShown(session, kind));
  }

  /**
   * Ends all subscriptions of one kind and confirms each; one confirmation without a name when
   * there is none.
   */
  public void unsubscribeAll(Session session, Kind kind) {
    if (session.subscriptionCount(kind.ordinal()) == 0) {
      confirm(session, kind.unsubscribed, null, countShown(session, kind));
      return;
    }
    for (ByteString name : List.copyOf(names(session, kind))) {
      unsubscribe(session, kind, name);
    }
  }

  private void remove(Session session, Kind kind, ByteString name) {
    if (session.subscriptionCount(kind.ordinal()) == 0
        || !session.subscriptions().remove(names(session, kind), name)) {
      return;
    }
    Map<ByteString, Listeners> map = listeners(kind);
    Listeners sessions = map.get(name);
    sessions.remove(session);
    if (sessions.size() == 0) {
      map.remove(name);
    }
  }

  /** Ends the subscriptions of all clients to some shard channels, and tells them. */
  public void endShardChannels(Predicate<ByteString> which) {
    for (ByteString name : active(Kind.SHARD_CHANNEL, null)) {
      if (which.test(name)) {
        for (Session session : shardChannels.get(name).all()) {
          unsubscribe(session, Kind.SHARD_CHANNEL, name);
          session.pushed();
        }
      }
    }
  }

  /** Forgets a client without a word: it is gone, or was reset. */
  public void forget(Session session) {
    if (!session.isSubscribed()) {
      return;
    }
    for (Kind kind : Kind.values()) {
      for (ByteString name : List.copyOf(names(session, kind))) {
        remove(session, kind, name);
      }
    }
  }

  private static void confirm(Session session, byte[] word, ByteString name, long count) {
    ReplyWriter writer = session.pushWriter();
    writer.push(3);
    writer.bulk(word);
    if (name == null) {
      writer.nil();
    } else {
      writer.bulk(name.array());
    }
    writer.integer(count);
  }

  /**
   * Delivers to the subscribers of the channel and of the patterns it matches; returns how many.
   */
  public long publish(ByteString channel, byte[] message, int offset, int length) {
    long receivers = 0;
    Listeners direct = channels.get(channel);
    List<Map.Entry<ByteString, Listeners>> matching = matching(channel);
    int expected = direct == null ? 0 : direct.local.size();
    for (Map.Entry<ByteString, Listeners> entry : matching) {
      expected += entry.getValue().local.size();
    }
    Consumer<ReplyWriter> body = body(message, offset, length, expected);
    if (direct != null) {
      receivers += deliver(direct, MESSAGE, channel, body);
    }
    for (Map.Entry<ByteString, Listeners> entry : matching) {
      receivers +=
          deliver(
              entry.getValue(),
              writer -> {
                writer.push(4);
                writer.bulk(PATTERN_MESSAGE);
                writer.bulk(entry.getKey().array());
                writer.bulk(channel.array());
                body.accept(writer);
              });
    }
    publishToOutlets(false, channel, message, offset, length);
    return receivers;
  }

  private void publishToOutlets(
      boolean toShard, ByteString channel, byte[] message, int offset, int length) {
    if (!outlets.isEmpty()) {
      SharedBytes payload =
          new SharedBytes(Arrays.copyOfRange(message, offset, offset + length), outlets.size());
      outlets.forEach(outlet -> outlet.publish(toShard, channel, payload));
      outlets.clear();
    }
  }

  /** Writes the payload; a long one is copied once for all receivers. */
  private static Consumer<ReplyWriter> body(byte[] message, int offset, int length, int receivers) {
    if (length < SHARED_FROM_BYTES || receivers < 2) {
      return writer -> writer.bulk(message, offset, length);
    }
    SharedBytes shared =
        new SharedBytes(Arrays.copyOfRange(message, offset, offset + length), receivers);
    return writer -> {
      writer.bulkHeader(length);
      writer.output().writeShared(shared);
      writer.crlf();
    };
  }

  /** Looked for before anybody is told: a client cut at its output limit takes its patterns. */
  private List<Map.Entry<ByteString, Listeners>> matching(ByteString channel) {
    List<Map.Entry<ByteString, Listeners>> matching = new ArrayList<>();
    for (Map.Entry<ByteString, Listeners> entry : patterns.entrySet()) {
      if (matches(entry.getKey(), channel)) {
        matching.add(entry);
      }
    }
    return matching;
  }

  /** Delivers to the subscribers of a shard channel; returns how many. */
  public long publishToShard(ByteString channel, byte[] message, int offset, int length) {
    Listeners direct = shardChannels.get(channel);
    if (direct == null) {
      return 0;
    }
    long receivers =
        deliver(direct, SHARD_MESSAGE, channel, body(message, offset, length, direct.local.size()));
    publishToOutlets(true, channel, message, offset, length);
    return receivers;
  }

  /** Delivers an earlier message to those of its subscribers that have missed it. */
  public void replay(
      Predicate<Session> missed,
      boolean toShard,
      ByteString channel,
      byte[] message,
      int offset,
      int length) {
    replayedFor = missed;
    if (toShard) {
      publishToShard(channel, message, offset, length);
    } else {
      publish(channel, message, offset, length);
    }
    replayedFor = null;
  }

  private long deliver(
      Listeners sessions, byte[] word, ByteString channel, Consumer<ReplyWriter> body) {
    return deliver(
        sessions,
        writer -> {
          writer.push(3);
          writer.bulk(word);
          writer.bulk(channel.array());
          body.accept(writer);
        });
  }

  private long deliver(Listeners sessions, Consumer<ReplyWriter> message) {
    int count = sessions.size();
    sessions.addOutlets(outlets, replayedFor);
    // A copy, since a client cut at its output limit leaves the set.
    List<Session> receivers =
        replayedFor == null
            ? new ArrayList<>(sessions.local)
            : sessions.local.stream().filter(replayedFor).toList();
    if (bypassesOutlet != null && replayedFor == null && sessions.hasRemote(bypassesOutlet)) {
      receivers.add(bypassesOutlet);
    }
    for (Session session : receivers) {
      beforeMessage.accept(session);
      ReplyWriter late = lateWriters.apply(session);
      if (late == null) {
        message.accept(session.pushWriter());
        session.pushed();
      } else {
        message.accept(late);
      }
    }
    return count;
  }

  private static boolean matches(ByteString pattern, ByteString text) {
    return Glob.matches(pattern.array(), text.array());
  }

  /** True when somebody listens to anything at all. */
  public boolean hasListeners() {
    return !channels.isEmpty() || !patterns.isEmpty();
  }

  /** Names that have subscribers, those matching {@code pattern} when it is not null. */
  public List<ByteString> active(Kind kind, ByteString pattern) {
    List<ByteString> result = new ArrayList<>();
    for (ByteString name : listeners(kind).keySet()) {
      if (pattern == null || matches(pattern, name)) {
        result.add(name);
      }
    }
    return result;
  }

  /** Subscribers of one name. */
  public int subscribers(Kind kind, ByteString name) {
    Listeners sessions = listeners(kind).get(name);
    return sessions == null ? 0 : sessions.size();
  }

  /** True if a subscriber of {@code name} meets the condition. */
  public boolean hasSubscriber(Kind kind, ByteString name, Predicate<Session> condition) {
    Listeners sessions = listeners(kind).get(name);
    return sessions != null && sessions.all().stream().anyMatch(condition);
  }

  /** Number of different names of one kind. */
  public int names(Kind kind) {
    return listeners(kind).size();
  }
}
