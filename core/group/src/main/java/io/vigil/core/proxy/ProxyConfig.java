package io.vigil.core.proxy;

import io.vigil.core.base.Address;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.Settings;
import io.vigil.core.config.TextDirective;
import java.util.ArrayList;
import java.util.List;

/** The configuration that a proxy accepts, as a process or inside an application. */
public final class ProxyConfig {
  /**
   * A regex. Others, such as {@code requirepass}, would be ignored, which is worse than an error.
   */
  public static final String DIRECTIVES =
      "port|bind|bind-source-addr|unixsocket(perm|group)?|tls-(?!auth-clients-user|cluster).*"
          + "|maxclients|tcp-backlog|tcp-keepalive|shutdown-timeout|loglevel|logfile|log-format"
          + "|vigil-group-(client-timeout|outage-errors)";

  private static final int DEFAULT_PORT = 6379;

  private ProxyConfig() {}

  /** Allows what only a proxy supports. Call it before the configuration is loaded. */
  public static void prepare(Settings settings) {
    expectedPeerName(settings).makeAvailable();
  }

  /** A name that the nodes' certificates may have instead of their addresses. */
  public static TextDirective expectedPeerName(Settings settings) {
    return (TextDirective)
        settings.all().stream()
            .filter(each -> each.name().equals("tls-expected-peer-name"))
            .findFirst()
            .orElseThrow();
  }

  /** Parses addresses that are separated by commas or spaces. */
  public static List<Address> nodes(String list) throws ConfigError {
    List<Address> nodes = new ArrayList<>();
    for (String word : list.strip().split("[ ,]+")) {
      nodes.add(node(word));
    }
    return nodes;
  }

  private static Address node(String text) throws ConfigError {
    boolean hasPort = text.matches("([\\w.-]+|\\[[\\w.:%-]+]):\\d+");
    boolean isHost = text.matches("[\\w.-]*[a-zA-Z.][\\w.-]*|\\[[\\w.:%-]+]");
    Address node =
        hasPort ? Address.parse(text) : isHost ? Address.parse(text + ":" + DEFAULT_PORT) : null;
    if (node == null) {
      throw new ConfigError(
          "'" + text + "' is not an address like db1, 10.0.0.1:6379 or [fd00::1]:6379");
    }
    return node;
  }
}
