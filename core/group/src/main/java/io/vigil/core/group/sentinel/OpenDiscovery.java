package io.vigil.core.group.sentinel;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.base.Arguments;
import io.vigil.core.config.Settings;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What Sentinel clients send to find the primary. Most Sentinels have no password even where the
 * data have one, so their clients send none. Nothing here reads data or changes the node.
 */
final class OpenDiscovery implements AccessControl.OpenCommands {
  /**
   * The channels and patterns that client libraries subscribe to. Any other pattern might match the
   * application's channels.
   */
  static final List<String> EVENTS =
      List.of(
          "+switch-master",
          "switch-master",
          "+slave",
          "+slave-reconf-done",
          "+replica-reconf-done",
          "+sentinel",
          "+sdown",
          "-sdown",
          "[-+]sdown",
          "[-+]odown");

  private final Settings settings;

  OpenDiscovery(Settings settings) {
    this.settings = settings;
  }

  @Override
  public boolean includes(Session session, Command command, Arguments words) {
    if (!settings.vigilGroupOpenDiscovery.get()) {
      return false;
    }
    return switch (command.fullName()) {
      case "hello", "client|setinfo", "client|setname", "unsubscribe", "punsubscribe" -> true;
      case "subscribe", "psubscribe" ->
          IntStream.range(1, words.count()).allMatch(at -> EVENTS.contains(words.text(at)));
      // A plain PING is how tools, and Redisson, find out that a password is needed.
      case "ping" -> session.isSubscribed();
      default ->
          command.spec().group() == CommandGroup.SENTINEL && !command.spec().has(CommandFlag.ADMIN);
    };
  }
}
