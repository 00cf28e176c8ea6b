package io.vigil.embed;

import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.IoCounters;
import io.vigil.core.env.LoadedTls;
import io.vigil.core.env.Network;
import io.vigil.core.env.TlsOptions;
import java.io.IOException;

/** A network at whose gate one more action runs, after the node's own: at the end of each turn. */
record GatedNetwork(Network network, Runnable after) implements Network {
  GatedNetwork {
    network.beforeOutput(after);
  }

  @Override
  public long busyPeriods() {
    return network.busyPeriods();
  }

  @Override
  public void beforeOutput(Runnable gate) {
    network.beforeOutput(
        () -> {
          gate.run();
          after.run();
        });
  }

  @Override
  public IoCounters ioCounters() {
    return network.ioCounters();
  }

  @Override
  public Listener listen(ListenAddress address, Acceptor acceptor) throws IOException {
    return network.listen(address, acceptor);
  }

  @Override
  public Connection connect(ConnectTarget target, ConnectionEvents events) {
    return network.connect(target, events);
  }

  @Override
  public void secure(TlsOptions options) throws IOException {
    network.secure(options);
  }

  @Override
  public void setSocketGroup(String path, String group) throws IOException {
    network.setSocketGroup(path, group);
  }

  @Override
  public LoadedTls tls() {
    return network.tls();
  }
}
