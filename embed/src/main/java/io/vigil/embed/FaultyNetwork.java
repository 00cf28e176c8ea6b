package io.vigil.embed;

import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Env;
import io.vigil.core.env.IoCounters;
import io.vigil.core.env.LoadedTls;
import io.vigil.core.env.Network;
import io.vigil.core.env.TlsOptions;
import java.io.IOException;

/** One node's network, with {@link Faults} applied to its connections to other nodes. */
record FaultyNetwork(Env real, Faults faults, int node) implements Network {
  @Override
  public IoCounters ioCounters() {
    return real.network().ioCounters();
  }

  @Override
  public Listener listen(ListenAddress address, Acceptor acceptor) throws IOException {
    Faults.Endpoint endpoint = faults.register(address.port(), node);
    return real.network()
        .listen(address, socket -> new FaultyConnection(this, endpoint).accept(socket, acceptor));
  }

  @Override
  public Connection connect(ConnectTarget target, ConnectionEvents events) {
    return new FaultyConnection(this, null).connect(target, events);
  }

  @Override
  public long busyPeriods() {
    return real.network().busyPeriods();
  }

  @Override
  public void beforeOutput(Runnable gate) {
    real.network().beforeOutput(gate);
  }

  @Override
  public void secure(TlsOptions options) throws IOException {
    real.network().secure(options);
  }

  @Override
  public void setSocketGroup(String path, String group) throws IOException {
    real.network().setSocketGroup(path, group);
  }

  @Override
  public LoadedTls tls() {
    return real.network().tls();
  }
}
