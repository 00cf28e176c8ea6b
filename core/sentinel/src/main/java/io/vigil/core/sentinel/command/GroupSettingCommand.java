package io.vigil.core.sentinel.command;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import java.util.Locale;

/**
 * SENTINEL SET: options are taken one after the other, each told as a {@code +set} event; the first
 * wrong one ends it, and what was taken before stays and is saved.
 */
final class GroupSettingCommand {
  private static final String DENIED =
      "ERR Reconfiguration of scripts path is denied for security reasons. Check the"
          + " deny-scripts-reconfig configuration directive in your Sentinel configuration";

  private final LocalSentinel sentinel;
  private final MonitoredPrimary primary;
  private final Arguments words;
  private int at;
  private int changes;

  GroupSettingCommand(LocalSentinel sentinel, MonitoredPrimary primary, Arguments words) {
    this.sentinel = sentinel;
    this.primary = primary;
    this.words = words;
  }

  /** Takes the options from word {@code first} on; the error text, or null when all were right. */
  String run(int first) {
    at = first;
    while (at < words.count()) {
      String option = words.text(at);
      int start = at;
      String error = take(option, words.count() - 1 - at);
      if (error != null) {
        return error;
      }
      changes++;
      tell(start);
      at++;
    }
    return null;
  }

  boolean changed() {
    return changes > 0;
  }

  private void tell(int start) {
    StringBuilder text = new StringBuilder();
    for (int i = start; i <= at; i++) {
      boolean secret = i > start && words.is(start, "AUTH-PASS");
      text.append(' ').append(secret ? "******" : words.text(i));
    }
    sentinel.events().warning("+set", primary, text.toString());
  }

  private String take(String option, int left) {
    String name = option.toLowerCase(Locale.ROOT);
    if (name.equals("rename-command") && left > 1) {
      return rename(option);
    }
    if (left < 1) {
      return unknown(option);
    }
    return switch (name) {
      case "down-after-milliseconds", "failover-timeout", "parallel-syncs", "quorum" ->
          number(option, 1);
      case "forget-after-milliseconds",
          "master-reboot-down-after-period",
          "primary-reboot-down-after-period" ->
          number(option, 0);
      case "notification-script", "client-reconfig-script" -> script(name);
      case "auth-pass", "auth-user" -> credentials(name);
      default -> unknown(option);
    };
  }

  private String number(String option, long minimum) {
    long value = Numbers.parseLong(words.text(at + 1)).orElse(-1);
    if (value < minimum) {
      return invalid(option);
    }
    primary.options().set(option.toLowerCase(Locale.ROOT), value);
    return accept();
  }

  private String accept() {
    at++;
    return null;
  }

  private String invalid(String option) {
    return "ERR Invalid argument '" + words.text(at + 1) + "' for SENTINEL SET '" + option + "'";
  }

  private static String unknown(String option) {
    return "ERR Unknown option or number of arguments for SENTINEL SET '" + option + "'";
  }

  private String script(String option) {
    String path = words.text(at + 1);
    boolean notification = option.equals("notification-script");
    if (sentinel.settings().denyScriptsReconfig()) {
      return DENIED;
    }
    if (!path.isEmpty() && !sentinel.env().processes().isExecutable(path)) {
      String what = notification ? "Notification script" : "Client reconfiguration script";
      return "ERR " + what + " seems non existing or non executable";
    }
    primary.options().set(option, path.isEmpty() ? null : path);
    return accept();
  }

  private String credentials(String option) {
    primary.options().set(option, words.length(at + 1) == 0 ? null : words.text(at + 1));
    primary.reconnect();
    return accept();
  }

  private String rename(String option) {
    String from = words.text(at + 1);
    String to = words.text(at + 2);
    if (from.isEmpty() || to.isEmpty()) {
      return "ERR Invalid argument '' for SENTINEL SET '" + option + "'";
    }
    primary.options().rename(from, from.equalsIgnoreCase(to) ? null : to);
    at += 2;
    return null;
  }
}
