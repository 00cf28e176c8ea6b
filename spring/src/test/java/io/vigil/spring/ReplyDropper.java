package io.vigil.spring;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicReference;

/** A TCP relay to a server that loses one chosen reply. */
final class ReplyDropper implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
  private final AtomicReference<String> marker = new AtomicReference<>();
  private volatile long closeAfterMs;
  private volatile boolean resets;

  ReplyDropper(int serverPort) throws IOException {
    Thread.ofPlatform().daemon().start(() -> accept(serverPort));
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Drops the next reply that contains {@code text}, and then closes its connection. */
  void drop(String text, long afterMs) {
    closeAfterMs = afterMs;
    marker.set(text);
  }

  /** Whether the client then sees a TCP reset, as from a process that dies with unread input. */
  void setResets(boolean resets) {
    this.resets = resets;
  }

  boolean hasDropped() {
    return marker.get() == null;
  }

  private void accept(int serverPort) {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(listener.getInetAddress(), serverPort);
        Thread.ofPlatform().daemon().start(() -> copy(client, server, false));
        Thread.ofPlatform().daemon().start(() -> copy(server, client, true));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void copy(Socket from, Socket to, boolean replies) {
    try (from;
        to) {
      byte[] buffer = new byte[8192];
      for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
        String text = replies ? marker.get() : null;
        if (text != null
            && new String(buffer, 0, count, StandardCharsets.ISO_8859_1).contains(text)
            && marker.compareAndSet(text, null)) {
          Thread.sleep(closeAfterMs);
          to.setSoLinger(resets, 0);
          return;
        }
        to.getOutputStream().write(buffer, 0, count);
      }
    } catch (IOException | InterruptedException closed) {
      // The other direction has closed both sockets.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
