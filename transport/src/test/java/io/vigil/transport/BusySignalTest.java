package io.vigil.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Log;
import io.vigil.core.env.Network.ListenAddress;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The signal is '!', and every request is answered with dots. */
class BusySignalTest {
  private static final int PATIENCE_MS = 20_000;

  /** Several periods of the signal. */
  private static final int QUIET_MS = 300;

  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final CountDownLatch occupied = new CountDownLatch(1);
  private volatile boolean released;
  private volatile int replyBytes = 1;
  private Transport transport;
  private Thread runner;
  private Socket socket;

  private InputStream connect(int loops) throws IOException {
    Log log =
        new Log() {
          @Override
          public boolean isEnabled(Level level) {
            return false;
          }

          @Override
          public void log(Level level, String message) {}
        };
    transport = new Transport(new SystemHost(_ -> {}), log, loops, failure::set);
    ListenAddress address = new ListenAddress("127.0.0.1", 0, 511, null, 0);
    int port = transport.env().network().listen(address, this::accepted).port();
    runner = new Thread(transport::run, "loop 0");
    runner.start();
    socket = new Socket("127.0.0.1", port);
    socket.setSoTimeout(PATIENCE_MS);
    socket.getOutputStream().write('?');
    assertThat(socket.getInputStream().read()).isEqualTo('.');
    return socket.getInputStream();
  }

  private ConnectionEvents accepted(Connection connection) {
    return new ConnectionEvents() {
      @Override
      public void received(byte[] buffer, int offset, int length) {
        if (buffer[offset] == 'X') {
          connection.output().write(new byte[] {'-'});
          connection.signalEnd();
          throw new IllegalStateException("a bug");
        }
        byte[] reply = new byte[replyBytes];
        Arrays.fill(reply, (byte) '.');
        connection.whileBusy(last -> new byte[] {(byte) (last ? '$' : '!')});
        connection.output().write(reply);
        connection.flush();
      }

      @Override
      public void closed(String reason) {}
    };
  }

  @AfterEach
  void stop() throws InterruptedException, IOException {
    released = true;
    socket.close();
    transport.stop();
    runner.join(PATIENCE_MS);
    assertThat(runner.isAlive()).isFalse();
    assertThat(failure.get()).isNull();
  }

  private void compute() {
    occupied.countDown();
    while (!released) {
      Thread.onSpinWait();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aLoopThatComputesSignals(int loops) throws IOException {
    InputStream in = connect(loops);
    transport.execute(this::compute);
    assertThat(in.readNBytes(3)).asString().isEqualTo("!!!");
    assertThat(transport.env().network().busyPeriods()).isGreaterThanOrEqualTo(3);
  }

  @Test
  void aLoopThatFailsSendsItsLastMessage() throws Exception {
    InputStream in = connect(1);
    transport.execute(
        () -> {
          throw new IllegalStateException("a bug");
        });
    assertThat(in.readAllBytes()).asString().contains("$");
    runner.join(PATIENCE_MS);
    assertThat(failure.getAndSet(null)).hasMessage("a bug");
  }

  @Test
  void theClientWhoseCommandEndsTheLoopGetsItsOutput() throws Exception {
    connect(1);
    try (Socket client = new Socket("127.0.0.1", socket.getPort())) {
      client.setSoTimeout(PATIENCE_MS);
      client.getOutputStream().write('X');
      assertThat(client.getInputStream().read()).isEqualTo('-');
    }
    runner.join(PATIENCE_MS);
    assertThat(failure.getAndSet(null)).hasMessage("a bug");
  }

  @Test
  void aLoopThatIsBlockedInASystemCallStaysSilent() throws Exception {
    InputStream in = connect(1);
    Pipe pipe = Pipe.open();
    transport.execute(
        () -> {
          try (Pipe.SourceChannel source = pipe.source()) {
            source.read(ByteBuffer.allocate(1));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    // On a slow machine, the way to the call may be signalled.
    boolean silent = false;
    for (int waitedMs = 0; !silent && waitedMs < PATIENCE_MS; waitedMs += QUIET_MS) {
      in.skipNBytes(in.available());
      Thread.sleep(QUIET_MS);
      silent = in.available() == 0;
    }
    pipe.sink().close();
    assertThat(silent).isTrue();
  }

  @Test
  void aReplyIsNeverSplit() throws Exception {
    replyBytes = 32 << 20;
    InputStream in = connect(1);
    transport.execute(this::compute);
    occupied.await();
    int early = in.available();
    assertThat(in.readNBytes(early)).doesNotContain('!');
    Thread.sleep(QUIET_MS);
    released = true;
    assertThat(new String(in.readNBytes(replyBytes - 1 - early), US_ASCII).indexOf('!'))
        .isNegative();
  }
}
