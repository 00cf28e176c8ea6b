package io.vigil.core.sentinel.config;

import io.vigil.core.link.Credentials;

/** Configuration of a Sentinel that belongs to no group. Null stands for "not set". */
public final class SentinelSettings {
  private String announceIp;
  private int announcePort;
  private boolean denyScriptsReconfig = true;
  private boolean resolveHostnames;
  private boolean announceHostnames;
  private String sentinelUser;
  private String sentinelPassword;

  /**
   * {@code requirepass} of this Sentinel: the others are taken to have the same unless told
   * otherwise.
   */
  private String requiredPassword;

  /** The port this Sentinel listens on. */
  private final int listenPort;

  public SentinelSettings(int listenPort) {
    this.listenPort = listenPort;
  }

  public String sentinelUser() {
    return sentinelUser;
  }

  public String sentinelPassword() {
    return sentinelPassword;
  }

  public boolean resolveHostnames() {
    return resolveHostnames;
  }

  public boolean denyScriptsReconfig() {
    return denyScriptsReconfig;
  }

  public int announcePort() {
    return announcePort;
  }

  public String announceIp() {
    return announceIp;
  }

  public boolean announceHostnames() {
    return announceHostnames;
  }

  public void requiredPassword(String password) {
    requiredPassword = password;
  }

  public int announcedPort() {
    return announcePort != 0 ? announcePort : listenPort;
  }

  /** Sets an option; false if there is none of this name. */
  public boolean configure(String option, String value) throws SentinelException {
    String text = value.isEmpty() ? null : value;
    String notBoolean = "Please specify yes or no for the " + option + " option";
    switch (option) {
      case "announce-ip" -> announceIp = text;
      case "announce-port" -> announcePort = ConfigValues.smallNumber(value);
      case "sentinel-user" -> sentinelUser = text;
      case "sentinel-pass" -> sentinelPassword = text;
      case "deny-scripts-reconfig" ->
          denyScriptsReconfig = ConfigValues.yes(value, notBoolean + "s.");
      case "resolve-hostnames" -> resolveHostnames = ConfigValues.yes(value, notBoolean + ".");
      case "announce-hostnames" -> announceHostnames = ConfigValues.yes(value, notBoolean + ".");
      default -> {
        return false;
      }
    }
    return true;
  }

  /** What links to other Sentinels authenticate with. */
  public Credentials credentials() {
    boolean required = requiredPassword != null && !requiredPassword.isEmpty();
    return new Credentials(sentinelUser, sentinelPassword)
        .orPassword(required ? requiredPassword : null);
  }
}
