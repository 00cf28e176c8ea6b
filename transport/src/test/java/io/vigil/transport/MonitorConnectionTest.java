package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Log;
import io.vigil.core.env.Network.ListenAddress;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A Sentinel's PING waits for the slow command that is running, but not for those behind it. */
final class MonitorConnectionTest {
  private static final int PATIENCE_MS = 20_000;
  private static final long SLOW_NANOS = 50_000_000;
  private static final int CLIENTS = 3;

  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final Semaphore begun = new Semaphore(0);
  private final Semaphore mayEnd = new Semaphore(0);
  private final List<Socket> sockets = new ArrayList<>();
  private Transport transport;
  private Thread runner;
  private int port;

  @BeforeEach
  void start() throws IOException {
    Log log =
        new Log() {
          @Override
          public boolean isEnabled(Level level) {
            return false;
          }

          @Override
          public void log(Level level, String message) {}
        };
    transport = new Transport(new SystemHost(_ -> {}), log, 1, failure::set);
    ListenAddress address = new ListenAddress("127.0.0.1", 0, 511, null, 0);
    port = transport.env().network().listen(address, this::accepted).port();
    runner = new Thread(transport::run, "loop 0");
    runner.start();
  }

  @AfterEach
  void stop() throws InterruptedException, IOException {
    mayEnd.release(CLIENTS);
    for (Socket socket : sockets) {
      socket.close();
    }
    transport.stop();
    runner.join(PATIENCE_MS);
    assertThat(failure.get()).isNull();
  }

  /** M makes a monitor, S is a slow command, T is one that a timer runs, and the rest is echoed. */
  private ConnectionEvents accepted(Connection connection) {
    return new ConnectionEvents() {
      @Override
      public void received(byte[] buffer, int offset, int length) {
        switch (buffer[offset]) {
          case 'S' -> runSlowly();
          case 'T' -> transport.env().timers().schedule(0, () -> runSlowly());
          default -> {
            if (buffer[offset] == 'M') {
              connection.serveBetweenSlowCommands();
            }
            connection.output().write(buffer[offset]);
            connection.flush();
          }
        }
      }

      @Override
      public void closed(String reason) {}
    };
  }

  private void runSlowly() {
    long endNanos = System.nanoTime() + SLOW_NANOS;
    begun.release();
    mayEnd.acquireUninterruptibly();
    while (System.nanoTime() < endNanos) {
      Thread.onSpinWait();
    }
  }

  private Socket connect(char first) throws IOException {
    Socket socket = new Socket("127.0.0.1", port);
    sockets.add(socket);
    socket.setSoTimeout(PATIENCE_MS);
    socket.getOutputStream().write(first);
    assertThat(socket.getInputStream().read()).isEqualTo(first);
    return socket;
  }

  @ParameterizedTest
  @ValueSource(chars = {'S', 'T'})
  void itIsServedBeforeTheNextSlowCommand(char command) throws Exception {
    for (int i = 0; i < CLIENTS; i++) {
      connect('.');
    }
    Socket monitor = connect('M');
    // The first command keeps the loop away until the others can be read in one iteration.
    sockets.get(0).getOutputStream().write('S');
    begun.acquire();
    for (Socket client : sockets.subList(1, CLIENTS)) {
      client.getOutputStream().write(command);
    }
    mayEnd.release();
    begun.acquire();

    monitor.getOutputStream().write('P');
    mayEnd.release();
    assertThat(monitor.getInputStream().read()).isEqualTo('P');
  }
}
