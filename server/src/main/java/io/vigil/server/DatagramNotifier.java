package io.vigil.server;

import java.io.IOException;

/**
 * Sends to systemd or syslog where the JVM can: Unix datagram sockets need the foreign function
 * API. A full socket is an error and never blocks the sender.
 */
record DatagramNotifier() implements Supervision.Notifier {
  @Override
  public void send(String socketPath, String message) throws IOException {
    if (Runtime.version().feature() < 25) {
      throw new IOException("needs Java 25; upgrade Java or use Type=simple in the unit");
    }
    try {
      Class.forName("io.vigil.server.NativeNotifier")
          .asSubclass(Supervision.Notifier.class)
          .getDeclaredConstructor()
          .newInstance()
          .send(socketPath, message);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("The build lacks its Java 25 classes", e);
    }
  }
}
