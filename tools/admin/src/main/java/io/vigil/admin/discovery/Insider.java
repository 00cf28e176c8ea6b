package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.NodeLogin;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.config.Settings;
import io.vigil.core.link.Credentials;
import io.vigil.core.link.NodeProof;
import io.vigil.core.service.LocalView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The doctor's position inside a node, for its console. Anyone who can open the console starts it,
 * so it follows no announced address: it dials only the node's own peers, each with the login that
 * the node would use there anyway.
 */
public final class Insider {
  /**
   * Bounds the memory and the connections that a large cluster costs. A router is connected to all
   * nodes of the shards anyway.
   */
  private static final int MAX_NODES = 32;

  public final LocalView view;
  public final Address self;
  private final Address listener;
  private final Map<Address, Access.Login> logins = new LinkedHashMap<>();
  private final NodeTls tls;

  /** Call this in the core. */
  public Insider(LocalView view, Settings settings) {
    this.view = view;
    boolean secure =
        settings.tlsPort.getInt() != 0
            && ((settings.clusterEnabled.get() ? settings.tlsCluster : settings.tlsReplication)
                    .get()
                || settings.port.getInt() == 0);
    tls = secure ? NodeTls.of(settings) : null;
    String host = localHost(settings);
    listener = Address.of(host, (secure ? settings.tlsPort : settings.port).getInt());
    io.vigil.core.base.Address announced = view.peers().self();
    self = Address.of(announced.host().isEmpty() ? host : announced.host(), announced.port());
    Credentials own =
        settings.requirePass.isSet()
            ? new Credentials(null, settings.requirePass.get())
            : view.peers().logins().getOrDefault(announced, Credentials.NONE);
    logins.put(self, login(own));
    view.peers().logins().entrySet().stream()
        .limit(settings.vigilShards.isSet() ? Long.MAX_VALUE : MAX_NODES)
        .forEach(
            peer ->
                logins.putIfAbsent(
                    Address.of(peer.getKey().host(), peer.getKey().port()),
                    login(peer.getValue())));
  }

  private static String localHost(Settings settings) {
    String bound = settings.bindAddresses.get().stream().findFirst().orElse("*");
    return switch (bound.replaceFirst("^-", "")) {
      case "*", "0.0.0.0" -> "127.0.0.1";
      case "::*", "::" -> "::1";
      case String host -> host;
    };
  }

  private static Access.Login login(Credentials credentials) {
    String password = credentials.password();
    return new Access.Login(
        credentials.user() == null || credentials.user().isEmpty() ? null : credentials.user(),
        password == null || password.isEmpty()
            ? null
            : password.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Reads the TLS files, so not in the core. */
  public Access access() throws IOException {
    return tls == null
        ? new Access(null, null, null, null, null, this)
        : new Access(null, null, tls.client(false), tls.client(true), tls.authorityFile(), this);
  }

  boolean isSilent(Address address) {
    return view.silent().stream()
        .anyMatch(each -> Address.of(each.host(), each.port()).equals(address));
  }

  /** Null for an address that must not be dialled. */
  Access.Login loginFor(Address address) {
    return logins.get(address);
  }

  /** Logs in to another node of a self-managed group; false if that takes a password instead. */
  boolean proves(Address address, RedisConnection connection) throws IOException {
    NodeProof.Secrets secrets = view.peers().secrets();
    if (secrets == null || address.equals(self) || !(address instanceof Address.Tcp peer)) {
      return false;
    }
    NodeLogin.prove(connection, peer, secrets); // A refusal shows at the first command.
    return true;
  }

  /** A node may be unable to reach the address that it announces. */
  public Address route(Address address) {
    return address.equals(self) ? listener : address;
  }
}
