package io.vigil.spring;

import io.netty.channel.Channel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The connections of one client that have a WATCH. A WATCH ends with its connection, but Lettuce
 * and Redisson reconnect silently, so the transaction that follows would run unprotected.
 */
final class WatchedChannels {
  private static final Set<String> COMMANDS = Set.of("WATCH", "UNWATCH", "EXEC", "DISCARD");

  private final Set<Channel> channels = ConcurrentHashMap.newKeySet();

  static boolean tracks(String command) {
    return COMMANDS.contains(command);
  }

  /**
   * Call when a tracked command has ended, and not when it is written: after a failed write, the
   * client may send its whole transaction on the next connection.
   */
  void ended(String command, Channel channel, boolean succeeded) {
    if (!command.equals("WATCH")) {
      channels.removeIf(each -> each == channel || !each.isActive());
    } else if (succeeded && channel.isActive()) { // Otherwise it was resent on another channel.
      channels.add(channel);
    }
  }

  /** Whether a WATCH has been lost since the last call. The next transaction must not run then. */
  boolean takeLoss() {
    return channels.removeIf(channel -> !channel.isActive());
  }
}
