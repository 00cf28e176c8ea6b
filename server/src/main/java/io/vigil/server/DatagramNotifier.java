package io.vigil.server;

import java.io.IOException;

/**
 * Notifies systemd where the JVM can: Unix datagram sockets need the foreign function API.
 *
 * @param waits whether a full socket blocks the sender, as in syslog(3), or is an error
 */
record DatagramNotifier(boolean waits) implements Supervision.Notifier {
  @Override
  public void send(String socketPath, String message) throws IOException {
    if (Runtime.version().feature() < 25) {
      throw new IOException("needs Java 25; upgrade Java or use Type=simple in the unit");
    }
    try {
      Class.forName("io.vigil.server.NativeNotifier")
          .asSubclass(Supervision.Notifier.class)
          .getDeclaredConstructor(boolean.class)
          .newInstance(waits)
          .send(socketPath, message);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("The build lacks its Java 25 classes", e);
    }
  }
}
