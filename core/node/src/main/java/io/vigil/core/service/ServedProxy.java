package io.vigil.core.service;

import io.vigil.core.base.Address;
import io.vigil.core.config.Settings;
import io.vigil.core.config.TextDirective;
import io.vigil.core.env.Env;
import io.vigil.core.env.Network.Acceptor;
import io.vigil.core.lifecycle.DatalessEnd;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.node.ProxyNode;
import io.vigil.core.proxy.Proxy;
import io.vigil.core.proxy.ProxyConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** A proxy for the group that has some or all of {@code nodes}. */
public final class ServedProxy implements Served {
  private final Settings settings;
  private final Proxy proxy;
  private final List<Address> nodes;
  private Acceptor acceptor;

  public ServedProxy(Env env, Settings settings, List<Address> nodes) {
    this.settings = settings;
    this.nodes = nodes;
    this.proxy = ProxyNode.create(env, settings, nodes);
    this.acceptor = proxy.sessions()::accept;
  }

  /** Wraps the acceptor of new connections. Call it before the ports open. */
  public void filterClients(UnaryOperator<Acceptor> filter) {
    acceptor = filter.apply(acceptor);
  }

  /** The names that the user has given for the nodes. */
  List<String> peerNames() {
    List<String> names = new ArrayList<>(nodes.stream().map(Address::host).toList());
    TextDirective expected = ProxyConfig.expectedPeerName(settings);
    if (expected.isSet()) {
      names.add(expected.get());
    }
    return names;
  }

  public Proxy proxy() {
    return proxy;
  }

  @Override
  public String mode() {
    return "proxy";
  }

  @Override
  public Health health() {
    return new Health(mode(), proxy.healthProblem());
  }

  @Override
  public Acceptor acceptor() {
    return acceptor;
  }

  @Override
  public char role() {
    return 'P';
  }

  @Override
  public ShutdownSequence.Owner owner(Runnable stopListening) {
    var departure =
        new ShutdownSequence.Departure() {
          @Override
          public void drainClients(long timeoutMs, Runnable done) {
            proxy.drain(timeoutMs, stopListening, done);
          }
        };
    return new DatalessEnd("The proxy", settings, null, departure, stopListening);
  }

  @Override
  public void start(ShutdownSequence shutdown, Runnable ready) {
    proxy.start();
    ready.run();
  }
}
