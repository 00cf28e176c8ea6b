package io.vigil.core.group.sentinel;

import io.vigil.core.base.Address;
import io.vigil.core.base.ByteString;
import io.vigil.core.group.Group;
import io.vigil.core.group.GroupEvent;
import io.vigil.core.group.Member;
import io.vigil.core.group.health.ResendingLibrary;
import io.vigil.core.group.health.Vitals;
import io.vigil.core.pubsub.PubSub;
import io.vigil.core.session.Session;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Publishes the Sentinel events on which clients act. Each node publishes to its own subscribers,
 * never through the replication stream.
 */
final class SentinelEvents {
  private static final ByteString SWITCH = ByteString.of("+switch-master");

  /** node-redis and Lettuce ask for the topology again on these. */
  private static final ByteString REPLICA = ByteString.of("+slave");

  private static final ByteString DOWN = ByteString.of("+sdown");
  private static final ByteString UP = ByteString.of("-sdown");

  private static final List<ByteString> TRIGGERS = List.of(SWITCH, REPLICA);

  private final Group group;
  private final Descriptions descriptions;
  private final PubSub pubSub;
  private final BiConsumer<ByteString, ByteString> forwarded;

  SentinelEvents(
      Group group,
      Descriptions descriptions,
      PubSub pubSub,
      BiConsumer<ByteString, ByteString> forwarded) {
    this.forwarded = forwarded;
    this.group = group;
    this.descriptions = descriptions;
    this.pubSub = pubSub;
    // Jedis dials, and sends its password to, whichever address this channel names.
    pubSub.reserve(SWITCH);
  }

  static boolean isSubscriber(Session session) {
    return session.isSubscribed() && session.subscriptions().channels().contains(SWITCH);
  }

  /** The flags of {@link Vitals} for this node's clients that act on a change of the primary. */
  String subscriberFlags() {
    if (!hasSubscriber(session -> true)) {
      return "";
    }
    StringBuilder flags = new StringBuilder().append(Vitals.SENTINEL_CLIENTS);
    for (ResendingLibrary library : ResendingLibrary.values()) {
      if (hasSubscriber(session -> library.hasName(session.libraryName()))) {
        flags.append(library.flag());
      }
    }
    return flags.toString();
  }

  private boolean hasSubscriber(Predicate<Session> condition) {
    for (ByteString name : TRIGGERS) {
      if (pubSub.hasSubscriber(PubSub.Kind.CHANNEL, name, condition)
          || pubSub.hasSubscriber(PubSub.Kind.PATTERN, name, condition)) {
        return true;
      }
    }
    return false;
  }

  void primaryChanged(Address before, Address now) {
    if (before == null || before.equals(now)) {
      return;
    }
    String text = group.name() + " " + before.spaced() + " " + now.spaced();
    publish(SWITCH, text);
    forwarded.accept(SWITCH, ByteString.of(text));
    for (Member replica : descriptions.replicaMembers(false)) {
      publish(REPLICA, describe(replica.address()));
    }
  }

  void happened(GroupEvent event) {
    boolean down = event.kind() == GroupEvent.Kind.MEMBER_DOWN;
    if ((down || event.kind() == GroupEvent.Kind.MEMBER_UP)
        && event.node() != null
        && descriptions.lastPrimary() != null) {
      publish(down ? DOWN : UP, describe(event.node()));
    }
  }

  private String describe(Address node) {
    Address primary = descriptions.lastPrimary();
    String named = group.name() + " " + primary.spaced();
    if (node.equals(primary)) {
      return "master " + named;
    }
    if (descriptions.isWitness(node)) {
      return "sentinel " + node.joined() + " " + node.spaced() + " @ " + named;
    }
    Address shown =
        group.members().stream()
            .filter(each -> each.address().equals(node))
            .map(Member::readAddress)
            .findFirst()
            .orElse(node);
    return "slave " + shown.joined() + " " + shown.spaced() + " @ " + named;
  }

  private void publish(ByteString channel, String text) {
    byte[] message = ByteString.of(text).array();
    pubSub.publish(channel, message, 0, message.length);
  }
}
