package io.vigil.it.outage;

import io.vigil.it.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;

/** Three machines that a {@link Fault} acts on, each named by its data port. */
interface Store extends AutoCloseable {
  /** The source address of the servers and the test, to which no packet is dropped. */
  String SPARED = "127.0.0.2";

  static Socket connect(int port) throws IOException {
    Socket socket = new Socket("127.0.0.1", port, InetAddress.getByName(SPARED), 0);
    socket.setSoTimeout(Await.PATIENCE_MS);
    return socket;
  }

  /** The last machine never becomes the primary. */
  List<Integer> ports();

  /** The ports that answer Sentinel lookups. */
  List<Integer> sentinelPorts();

  /** A port that accepts writes, if any does. */
  int writablePort() throws IOException;

  /** Returns the primary's port once any one machine may fail. */
  int awaitWhole() throws IOException;

  void awaitSuccessor(int old) throws IOException;

  /** Starts a planned failover. */
  void handOver(int primary) throws IOException;

  void signal(int port, String signal) throws IOException;

  /** Sends a signal to the machine's servers, and waits until they have exited. */
  void stop(int port, String signal) throws IOException;

  /** Stops a machine for maintenance, as the store's manual advises. */
  void stopWithCare(int port) throws IOException;

  void start(int port) throws IOException;

  @Override
  void close() throws IOException;
}
