package io.vigil.core.sentinel.config;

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
      case "announce-port" -> announcePort = (int) ConfigValues.number(value);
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

  /** The AUTH command for other Sentinels; empty if none is needed. */
  public String[] authentication() {
    String password = sentinelPassword;
    if (password == null) {
      String own = requiredPassword;
      return own == null || own.isEmpty() ? new String[0] : new String[] {"AUTH", own};
    }
    return sentinelUser == null
        ? new String[] {"AUTH", password}
        : new String[] {"AUTH", sentinelUser, password};
  }
}
