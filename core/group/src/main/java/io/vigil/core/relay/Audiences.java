package io.vigil.core.relay;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Glob;
import io.vigil.core.session.SubscriptionLog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** A link's subscribers by channel and pattern, as their checkpoints have reported them. */
final class Audiences {
  private static final int CHANNEL = 0;
  private static final int SHARD_CHANNEL = 2;

  /** {@code kind} is that of a {@link SubscriptionLog}. */
  record Topic(int kind, ByteString name, boolean resp3) {}

  /** The subscribers that get the same bytes for a message. */
  static final class Audience {
    final Topic topic;
    final Set<Channel> members = new LinkedHashSet<>(2);

    /** Equal for audiences with the same members, and rarely for others. */
    long fingerprint;

    private Audience(Topic topic) {
      this.topic = topic;
    }
  }

  private final Map<Topic, Audience> channels = new LinkedHashMap<>();
  private final Map<Topic, Audience> patterns = new LinkedHashMap<>();
  private final Map<Channel, ConnectionState> listed = new LinkedHashMap<>();

  /** Costs only as much as has changed in the channel's subscriptions. */
  void update(Channel channel) {
    ConnectionState before = listed.getOrDefault(channel, ConnectionState.INITIAL);
    SubscriptionLog log = channel.state.subscriptions();
    boolean resp3 = channel.state.has(ConnectionState.RESP3);
    SubscriptionLog base =
        before.has(ConnectionState.RESP3) == resp3 ? before.subscriptions() : null;
    List<SubscriptionLog> changes = SubscriptionLog.since(log, base);
    if (base == null || (changes.isEmpty() ? log : changes.get(0).previous()) != base) {
      remove(channel);
    }
    changes.forEach(change -> set(channel, change, resp3, change.isAdded()));
    if (log != null) {
      listed.put(channel, channel.state);
    }
  }

  void remove(Channel channel) {
    ConnectionState state = listed.remove(channel);
    if (state != null) {
      for (SubscriptionLog each = state.subscriptions(); each != null; each = each.previous()) {
        set(channel, each, state.has(ConnectionState.RESP3), false);
      }
    }
  }

  private void set(Channel channel, SubscriptionLog change, boolean resp3, boolean subscribed) {
    Map<Topic, Audience> map = change.kind() == SubscriptionLog.PATTERN ? patterns : channels;
    Audience audience =
        map.computeIfAbsent(new Topic(change.kind(), change.name(), resp3), Audience::new);
    if (subscribed ? audience.members.add(channel) : audience.members.remove(channel)) {
      audience.fingerprint ^= channel.number * 0x9e3779b97f4a7c15L;
    }
    if (audience.members.isEmpty()) {
      map.remove(audience.topic);
    }
  }

  List<Audience> of(FeedReceiver.Message message) {
    List<Audience> found = new ArrayList<>(2);
    int kind = message.toShard() ? SHARD_CHANNEL : CHANNEL;
    found.add(channels.get(new Topic(kind, message.channel(), false)));
    found.add(channels.get(new Topic(kind, message.channel(), true)));
    found.removeIf(Objects::isNull);
    if (!message.toShard()) {
      for (Audience each : patterns.values()) {
        if (Glob.matches(each.topic.name.array(), message.channel().array())) {
          found.add(each);
        }
      }
    }
    return found;
  }
}
