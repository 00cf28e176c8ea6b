package io.vigil.core.sentinel.config;

import io.vigil.core.base.Numbers;
import io.vigil.core.env.Processes;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** The options of one group, as the configuration file and SENTINEL SET give them. */
public final class GroupOptions {
  /** First words of statements whose second word is a group's name. */
  public static final List<String> NAMES =
      List.of(
          "down-after-milliseconds",
          "failover-timeout",
          "forget-after-milliseconds",
          "parallel-syncs",
          "notification-script",
          "client-reconfig-script",
          "auth-pass",
          "auth-user",
          "config-epoch",
          "leader-epoch",
          "known-slave",
          "known-replica",
          "known-sentinel",
          "rename-command",
          "master-reboot-down-after-period",
          "primary-reboot-down-after-period");

  private static final long DEFAULT_FORGET_AFTER_MS = 3_600_000;

  private final Timings defaults;
  private final Map<String, String> renamedCommands = new LinkedHashMap<>();
  private int quorum;
  private long downAfterMs;
  private long failoverTimeoutMs;
  private int parallelSyncs = 1;
  private String notificationScript;
  private String clientReconfigScript;
  private String authUser;
  private String authPassword;
  private long rebootDownAfterMs;
  private long forgetAfterMs = DEFAULT_FORGET_AFTER_MS;

  public GroupOptions(Timings defaults, int quorum) {
    this.defaults = defaults;
    this.quorum = quorum;
    this.downAfterMs = defaults.defaultDownAfter.ms;
    this.failoverTimeoutMs = defaults.defaultFailoverTimeout.ms;
  }

  public long rebootDownAfterMs() {
    return rebootDownAfterMs;
  }

  public int quorum() {
    return quorum;
  }

  public int parallelSyncs() {
    return parallelSyncs;
  }

  public String notificationScript() {
    return notificationScript;
  }

  public long forgetAfterMs() {
    return forgetAfterMs;
  }

  public long failoverTimeoutMs() {
    return failoverTimeoutMs;
  }

  public long downAfterMs() {
    return downAfterMs;
  }

  public String clientReconfigScript() {
    return clientReconfigScript;
  }

  public String authUser() {
    return authUser;
  }

  public String authPassword() {
    return authPassword;
  }

  /** Sets an option of a group; false when a line of three words has no such option. */
  public boolean configure(String option, String value, Processes processes)
      throws SentinelException {
    switch (option) {
      case "down-after-milliseconds" -> downAfterMs = positive(value);
      case "failover-timeout" -> failoverTimeoutMs = positive(value);
      case "forget-after-milliseconds" -> {
        forgetAfterMs = Numbers.parseLong(value).orElse(-1);
        if (forgetAfterMs < 0) {
          throw new SentinelException(
              "'" + value + "' is not a number of milliseconds, or 0 for never.");
        }
      }
      case "parallel-syncs" -> parallelSyncs = ConfigValues.smallNumber(value);
      case "notification-script" -> {
        requireExecutable(
            processes, value, "Notification script seems non existing or non executable.");
        notificationScript = value;
      }
      case "client-reconfig-script" -> {
        requireExecutable(
            processes,
            value,
            "Client reconfiguration script seems non existing or non executable.");
        clientReconfigScript = value;
      }
      case "auth-pass" -> authPassword = value;
      case "auth-user" -> authUser = value;
      case "master-reboot-down-after-period", "primary-reboot-down-after-period" -> {
        rebootDownAfterMs = ConfigValues.number(value);
        if (rebootDownAfterMs < 0) {
          throw new SentinelException("negative time parameter.");
        }
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Sets a numeric option to a value that the caller has validated. */
  public void set(String option, long value) {
    switch (option) {
      case "down-after-milliseconds" -> downAfterMs = value;
      case "failover-timeout" -> failoverTimeoutMs = value;
      case "forget-after-milliseconds" -> forgetAfterMs = value;
      case "parallel-syncs" -> parallelSyncs = (int) Math.min(value, Integer.MAX_VALUE);
      case "quorum" -> quorum = (int) Math.min(value, Integer.MAX_VALUE);
      case "master-reboot-down-after-period", "primary-reboot-down-after-period" ->
          rebootDownAfterMs = value;
      default -> throw new IllegalArgumentException(option);
    }
  }

  /** Sets a script or a credential; null removes it. */
  public void set(String option, String value) {
    switch (option) {
      case "notification-script" -> notificationScript = value;
      case "client-reconfig-script" -> clientReconfigScript = value;
      case "auth-pass" -> authPassword = value;
      case "auth-user" -> authUser = value;
      default -> throw new IllegalArgumentException(option);
    }
  }

  /** The options that differ from their defaults, in the order in which Redis writes them. */
  public Map<String, String> changed() {
    Map<String, String> changed = new LinkedHashMap<>();
    changed.put("down-after-milliseconds", unless(defaults.defaultDownAfter.ms, downAfterMs));
    changed.put("failover-timeout", unless(defaults.defaultFailoverTimeout.ms, failoverTimeoutMs));
    changed.put("forget-after-milliseconds", unless(DEFAULT_FORGET_AFTER_MS, forgetAfterMs));
    changed.put("parallel-syncs", unless(1, parallelSyncs));
    changed.put("notification-script", notificationScript);
    changed.put("client-reconfig-script", clientReconfigScript);
    changed.put("auth-pass", authPassword);
    changed.put("auth-user", authUser);
    changed.put("master-reboot-down-after-period", unless(0, rebootDownAfterMs));
    changed.values().removeIf(Objects::isNull);
    return changed;
  }

  private static String unless(long defaultValue, long value) {
    return value == defaultValue ? null : Long.toString(value);
  }

  public String renamedCommand(String command) {
    return renamedCommands.getOrDefault(command.toLowerCase(Locale.ROOT), command);
  }

  public Map<String, String> renamedCommands() {
    return Collections.unmodifiableMap(renamedCommands);
  }

  /** Replaces a command's new name, or removes it if that is null. */
  public void rename(String command, String newName) {
    String key = command.toLowerCase(Locale.ROOT);
    renamedCommands.remove(key);
    if (newName != null) {
      renamedCommands.put(key, newName);
    }
  }

  private static long positive(String value) throws SentinelException {
    long number = ConfigValues.number(value);
    if (number <= 0) {
      throw new SentinelException(
          "negative or zero time parameter. '" + value + "' is not a number above 0.");
    }
    return number;
  }

  private static void requireExecutable(Processes processes, String path, String error)
      throws SentinelException {
    if (!processes.isExecutable(path)) {
      throw new SentinelException(error);
    }
  }
}
