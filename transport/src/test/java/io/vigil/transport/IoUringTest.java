package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.IoCounters;
import io.vigil.core.env.Log;
import io.vigil.core.env.Log.Level;
import io.vigil.core.env.Network.ListenAddress;
import io.vigil.transport.epoll.EpollProvider;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Echo connections that have been busy long enough for io_uring to serve them. */
@ParameterizedClass
@ValueSource(ints = {1, 2})
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(OS.LINUX)
class IoUringTest {
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final BlockingQueue<String> logged = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> closed = new LinkedBlockingQueue<>();
  private final List<Connection> accepted = new ArrayList<>();
  private final List<Socket> clients = new ArrayList<>();
  private final Random random = new Random(1);
  @Parameter int loops;
  private Transport transport;
  private Thread runner;
  private int port;

  @BeforeEach
  void start() throws Exception {
    Log log =
        new Log() {
          @Override
          public boolean isEnabled(Level level) {
            return true;
          }

          @Override
          public void log(Level level, String message) {
            logged.add(message);
          }
        };
    transport = new Transport(new SystemHost(_ -> {}), log, loops, failures::add);
    transport.allowIoUring();
    port =
        transport
            .env()
            .network()
            .listen(new ListenAddress("127.0.0.1", 0, 511, null, 0), this::echo)
            .port();
    runner = Thread.ofPlatform().start(transport::run);
    assumeTrue(
        EpollProvider.orElseOfJdk() instanceof EpollProvider,
        "io_uring needs native access on Linux");
    connectBusy(24);
    String verdict = logged.poll(30, TimeUnit.SECONDS);
    assertThat(verdict).as("the log says whether io_uring is used").isNotNull();
    assumeTrue(verdict.startsWith("Using io_uring"), verdict);
  }

  @AfterEach
  void stop() throws Exception {
    transport.stop();
    runner.join();
    for (Socket client : clients) {
      client.close();
    }
    assertThat(failures).isEmpty();
  }

  private ConnectionEvents echo(Connection connection) {
    accepted.add(connection);
    return new ConnectionEvents() {
      @Override
      public void received(byte[] buffer, int offset, int length) {
        connection.output().write(buffer, offset, length);
        connection.flush();
      }

      @Override
      public int readLimit() {
        return 3_000;
      }

      @Override
      public void closed(String reason) {
        closed.add(reason);
      }
    };
  }

  private <T> T inCore(Callable<T> body) throws Exception {
    FutureTask<T> task = new FutureTask<>(body);
    transport.execute(task);
    return task.get();
  }

  private void forEachAccepted(Consumer<Connection> action) throws Exception {
    inCore(
        () -> {
          accepted.forEach(action);
          return null;
        });
  }

  private void connectBusy(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      clients.add(new Socket("127.0.0.1", port));
    }
    for (int round = 0; round < 40; round++) {
      // Sent while the loops wait, so that they find many sockets ready at once.
      expect(inCore(() -> send(10)));
    }
  }

  private List<byte[]> send(int bytes) throws IOException {
    List<byte[]> sent = new ArrayList<>();
    for (Socket client : clients) {
      byte[] message = new byte[bytes];
      random.nextBytes(message);
      client.getOutputStream().write(message);
      sent.add(message);
    }
    return sent;
  }

  private void expect(List<byte[]> sent) throws IOException {
    for (int i = 0; i < sent.size(); i++) {
      assertThat(
              Arrays.mismatch(
                  clients.get(i).getInputStream().readNBytes(sent.get(i).length), sent.get(i)))
          .isNegative();
    }
  }

  @Test
  void bytesKeepTheirOrderBetweenRingAndEpoll() throws Exception {
    for (int bytes : List.of(4_095, 4_096, 4_097, 300_000)) {
      expect(send(bytes));
      connectBusy(0);
    }
  }

  @Test
  void pausedConnectionsMayHoldAllBuffers() throws Exception {
    forEachAccepted(Connection::pauseReading);
    List<byte[]> sent = inCore(() -> send(60_000));

    try (Socket other = new Socket("127.0.0.1", port)) {
      other.getOutputStream().write(7);
      assertThat(other.getInputStream().read()).isEqualTo(7);
    }
    assertThat(clients.getFirst().getInputStream().available()).isZero();
    forEachAccepted(Connection::resumeReading);
    expect(sent);
  }

  @Test
  void aBlockedWriteResumes() throws Exception {
    byte[] large = new byte[16 << 20];
    random.nextBytes(large);
    inCore(
        () -> {
          accepted.getFirst().output().write(large);
          accepted.getFirst().flush();
          return null;
        });
    Socket slow = clients.removeFirst();
    connectBusy(0);
    clients.addFirst(slow);
    expect(List.of(large));
  }

  @Test
  void aCloseReachesThePeerAndFreesTheDescriptor() throws Exception {
    forEachAccepted(each -> each.close("killed"));
    while (!clients.isEmpty()) {
      try (Socket client = clients.removeLast()) {
        assertThat(client.getInputStream().read()).isEqualTo(-1);
      }
    }
    connectBusy(24);
  }

  @Test
  void theLastRequestIsAnsweredBeforeTheEndOfTheStream() throws Exception {
    expect(
        inCore(
            () -> {
              List<byte[]> sent = send(100);
              for (Socket client : clients) {
                client.shutdownOutput();
              }
              return sent;
            }));
    for (Socket client : clients) {
      assertThat(closed.take()).isEqualTo(StreamConnection.CLOSED_BY_PEER);
      assertThat(client.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void aResetIsReported() throws Exception {
    for (Socket client : clients) {
      client.setSoLinger(true, 0);
      client.close();
      assertThat(closed.take()).contains("reset");
    }
  }

  @Test
  void connectionsSurviveAnIdleLoop() throws Exception {
    for (int turn = 0; turn < 200; turn++) {
      inCore(() -> null);
    }
    expect(send(10));
  }

  @Test
  void stoppingClosesEveryConnection() throws Exception {
    transport.stop();
    for (Socket client : clients) {
      assertThat(client.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void onlySeveralLoopsCountTheirWork() throws Exception {
    IoCounters counters = transport.env().network().ioCounters();
    assertThat(inCore(() -> List.of(counters.reads, counters.writes, counters.lockedNanos)))
        .allMatch(count -> loops == 1 ? count == 0 : count >= 24 * 39);
  }
}
