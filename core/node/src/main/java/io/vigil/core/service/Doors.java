package io.vigil.core.service;

import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.NumberDirective;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.env.Network;
import io.vigil.core.env.Network.Encryption;
import io.vigil.core.node.NodeMode.BusDoor;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * All sockets that a node listens on, as its configuration says: for clients, for clients with TLS,
 * for the other nodes of its cluster, and one in the file system. Texts and their order are
 * Redis's.
 */
public final class Doors {
  private static final int MOST_PORT = 65_535;
  private static final String TLS_FAILED = "Unable to update TLS configuration. Check server logs.";

  private final ConfigRegistry registry;
  private final Settings settings;
  private final Network network;
  private final Log log;
  private final Served served;
  private final Listeners listeners;
  private final Listeners tlsListeners;

  /** A group's further ports for clients. */
  private final Map<NumberDirective, Listeners> groupListeners = new LinkedHashMap<>();

  private final TlsSetup tls;
  private final TlsReload tlsReload;

  /** Null where there is no cluster. */
  private Listeners busListeners;

  public Doors(ConfigRegistry registry, Env env, Served served) {
    this.registry = registry;
    this.settings = registry.settings();
    this.network = env.network();
    this.log = env.log();
    this.served = served;
    listeners = new Listeners(network, log, served.acceptor());
    tlsListeners = new Listeners(network, log, served.acceptor(), () -> Encryption.TLS);
    for (NumberDirective port :
        List.of(settings.vigilShardsClusterPort, settings.vigilGroupReadPort)) {
      if (port.get() != 0) {
        groupListeners.put(
            port, new Listeners(network, log, served.acceptor(), this::groupEncryption));
      }
    }
    tlsReload = new TlsReload(env, settings, served);
    tls =
        new TlsSetup(settings, env, tlsReload, served instanceof ServedProxy proxy ? proxy : null);
  }

  /**
   * Listens everywhere, and from then on follows CONFIG SET of where; false when something cannot
   * be had, which has been logged.
   */
  public boolean open() {
    int port = settings.port.getInt();
    int backlog = settings.tcpBacklog.getInt();
    if (tls.isWanted() && !tls.apply()) {
      log.warning("Failed to configure TLS. Check logs for more info.");
      return false;
    }
    if (!listeners.listenTcp(settings.bindAddresses.get(), port, backlog)) {
      log.warning("Failed listening on port " + port + " (TCP), aborting.");
      return false;
    }
    int tlsPort = settings.tlsPort.getInt();
    if (!tlsListeners.listenTcp(settings.bindAddresses.get(), tlsPort, backlog)) {
      log.warning("Failed listening on port " + tlsPort + " (TLS), aborting.");
      return false;
    }
    if (!bindGroupPorts() || !openToBus(backlog)) {
      return false;
    }
    if (settings.unixSocket.isSet()
        && !listeners.listenUnix(
            settings.unixSocket.get(), settings.unixSocketPermissions.getInt(), backlog)) {
      return false;
    }
    if (hasUnix() && settings.unixSocketGroup.isSet() && !setSocketGroup()) {
      return false;
    }
    if (!hasTcp() && !hasUnix()) {
      log.warning("Configured to not listen anywhere, exiting.");
      return false;
    }
    followChanges();
    return true;
  }

  /** That of the port in the node's address. */
  private Encryption groupEncryption() {
    return settings.tlsReplication.get() ? Encryption.TLS : Encryption.NONE;
  }

  private boolean bindGroupPorts() {
    for (Map.Entry<NumberDirective, Listeners> each : groupListeners.entrySet()) {
      int port = each.getKey().getInt();
      if (!each.getValue()
          .moveTcp(settings.bindAddresses.get(), port, settings.tcpBacklog.getInt())) {
        log.warning(
            "Failed listening on port " + port + " (" + each.getKey().name() + "), aborting.");
        return false;
      }
    }
    return true;
  }

  private boolean setSocketGroup() {
    String group = settings.unixSocketGroup.get();
    try {
      network.setSocketGroup(settings.unixSocket.get(), group);
      return true;
    } catch (IOException e) {
      log.warning("Cannot apply 'unixsocketgroup " + group + "': " + e.getMessage());
      return false;
    }
  }

  private boolean openToBus(int backlog) {
    BusDoor door = served.bus();
    if (door == null) {
      return true;
    }
    if (door.port() > MOST_PORT) {
      log.warning(
          "Redis port number too high. Cluster communication port is 10,000 port numbers higher"
              + " than your Redis port. Your Redis port number must be 55535 or less.");
      return false;
    }
    busListeners = new Listeners(network, log, door.acceptor(), this::busEncryption);
    if (!busListeners.listenTcp(settings.bindAddresses.get(), door.port(), backlog)) {
      log.warning("Failed listening on port " + door.port() + " (cluster), aborting.");
      return false;
    }
    return true;
  }

  /** The bus checks no password, so a certificate is its only authentication. */
  private Encryption busEncryption() {
    return settings.tlsCluster.get() ? Encryption.MUTUAL_TLS : Encryption.NONE;
  }

  private void reopenBus() {
    if (busListeners != null && !busListeners.reopenTcp(settings.tcpBacklog.getInt())) {
      log.warning("Cannot reopen the cluster bus port after the change of tls-cluster.");
    }
  }

  /** CONFIG SET of where to listen. */
  private void followChanges() {
    registry.onChange(
        "port", () -> moved() ? null : "Unable to listen on this port. Check server logs.");
    registry.onChange(
        "bind",
        () ->
            moved() && tlsMoved() && bindGroupPorts()
                ? null
                : "Failed to bind to specified addresses.");
    registry.onChange("tls-port", this::tlsPortChanged);
    registry.afterChange("tls-auto-reload-interval", tlsReload::schedule);
    registry.afterChange("tls-cluster", this::reopenBus);
    ConfigRegistry.ChangeHook reload = () -> !tls.isWanted() || tls.apply() ? null : TLS_FAILED;
    for (String name : TlsSetup.NAMES) {
      registry.onChange(name, reload);
    }
  }

  private String tlsPortChanged() {
    // HTTPS alone is set up without the CA files that clients are verified with.
    if ((!tls.isDone() || settings.vigilHttpTls.get()) && !tls.apply()) {
      return TLS_FAILED;
    }
    return tlsMoved() ? null : "Unable to listen on this port. Check server logs.";
  }

  private boolean tlsMoved() {
    return tlsListeners.moveTcp(
        settings.bindAddresses.get(), settings.tlsPort.getInt(), settings.tcpBacklog.getInt());
  }

  private boolean moved() {
    return listeners.moveTcp(
        settings.bindAddresses.get(), settings.port.getInt(), settings.tcpBacklog.getInt());
  }

  /** True when clients come in by TCP. */
  public boolean hasTcp() {
    return listeners.tcpCount() + tlsListeners.tcpCount() > 0;
  }

  /** True when clients come in by a unix socket. */
  public boolean hasUnix() {
    return listeners.hasUnix();
  }

  /** Stops accepting; the file of the unix socket goes. */
  public void close() {
    listeners.close();
    tlsListeners.close();
    groupListeners.values().forEach(Listeners::close);
    if (busListeners != null) {
      busListeners.close();
    }
  }
}
