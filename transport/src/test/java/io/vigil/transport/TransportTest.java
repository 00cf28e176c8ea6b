package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Log;
import io.vigil.core.env.Network;
import io.vigil.core.env.Network.ConnectTarget;
import io.vigil.core.env.Network.ListenAddress;
import io.vigil.core.env.TlsOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real sockets against one transport, driven from the test's thread through {@code execute}. */
class TransportTest {
  /** The label is too long for DNS, so the lookup fails without a query leaving this host. */
  private static final String UNRESOLVABLE = "x".repeat(64) + ".invalid";

  /** For what comes at once, unless this machine has much else to do. */
  private static final int PATIENCE_MS = 20_000;

  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final List<String> logged = new ArrayList<>();
  private Transport transport;
  private Thread runner;

  private final Log log =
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

  /** What makes the sockets of the transport. */
  SelectorProvider sockets() {
    return SelectorProvider.provider();
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (transport != null) {
      transport.stop();
      runner.join(PATIENCE_MS);
      assertThat(runner.isAlive()).isFalse();
      assertThat(failure.get()).isNull();
    }
  }

  private void startTransport(int loops) {
    transport = new Transport(new SystemHost(_ -> {}), log, loops, failure::set, sockets());
    runner = new Thread(transport::run, "loop 0");
    runner.start();
  }

  /** Runs {@code body} in the core and returns its result here. */
  private <T> T inCore(Body<T> body) {
    CompletableFuture<T> result = new CompletableFuture<>();
    transport.execute(
        () -> {
          try {
            result.complete(body.run(transport.env().network()));
          } catch (Throwable e) {
            result.completeExceptionally(e);
          }
        });
    return result.orTimeout(PATIENCE_MS, TimeUnit.MILLISECONDS).join();
  }

  private interface Body<T> {
    T run(Network network) throws Exception;
  }

  /** Listens on a free port of 127.0.0.1. */
  private Network.Listener listen(Function<Connection, ConnectionEvents> handler) {
    return inCore(
        network -> network.listen(new ListenAddress("127.0.0.1", 0, 511, null, 0), handler::apply));
  }

  private static ConnectionEvents echo(Connection connection) {
    return new ConnectionEvents() {
      @Override
      public void received(byte[] buffer, int offset, int length) {
        connection.output().write(buffer, offset, length);
        connection.flush();
      }

      @Override
      public void closed(String reason) {}
    };
  }

  private static Socket open(int port) throws IOException {
    Socket socket = new Socket();
    socket.connect(new InetSocketAddress("127.0.0.1", port), PATIENCE_MS);
    socket.setSoTimeout(PATIENCE_MS);
    return socket;
  }

  /** Whoever reads an answer finds that what was to be written first is there already. */
  @Test
  void writesFirstToWhomThatWasPromised() throws Exception {
    startTransport(1);
    List<Connection> accepted = new ArrayList<>();
    int port =
        listen(
                connection -> {
                  accepted.add(connection);
                  return toAll(accepted);
                })
            .port();
    try (Socket client = open(port);
        Socket replica = open(port)) {
      replica.getOutputStream().write('a');
      assertThat(client.getInputStream().read()).isEqualTo('a');
      assertThat(replica.getInputStream().read()).isEqualTo('a');
      inCore(
          _ -> {
            accepted.getLast().writeFirst();
            return null;
          });
      for (int i = 0; i < 2_000; i++) {
        client.getOutputStream().write(i);
        assertThat(client.getInputStream().read()).isEqualTo(i & 0xff);
        assertThat(replica.getInputStream().available()).isEqualTo(1);
        replica.getInputStream().read();
      }
    }
  }

  /** Sends what it receives to {@code connections}, in order. */
  private static ConnectionEvents toAll(List<Connection> connections) {
    return new ConnectionEvents() {
      @Override
      public void received(byte[] buffer, int offset, int length) {
        for (Connection connection : connections) {
          connection.output().write(buffer, offset, length);
          connection.flush();
        }
      }

      @Override
      public void closed(String reason) {}
    };
  }

  /** Whoever reads that another was cut off finds it cut off. */
  @Test
  void closesBeforeItWritesToOthers() throws Exception {
    startTransport(1);
    List<Connection> accepted = new ArrayList<>();
    int port =
        listen(
                connection -> {
                  accepted.add(connection);
                  return new ConnectionEvents() {
                    @Override
                    public void received(byte[] buffer, int offset, int length) {
                      connection.output().write((byte) '+');
                      connection.flush();
                      accepted.getLast().close("killed");
                    }

                    @Override
                    public void closed(String reason) {}
                  };
                })
            .port();
    try (Socket killer = open(port)) {
      for (int i = 0; i < 200; i++) {
        try (SocketChannel victim = SocketChannel.open(new InetSocketAddress("127.0.0.1", port))) {
          int connected = i + 2;
          while (inCore(_ -> accepted.size()) < connected) {
            Thread.onSpinWait();
          }
          victim.configureBlocking(false);
          killer.getOutputStream().write('k');
          assertThat(killer.getInputStream().read()).isEqualTo('+');
          assertThat(victim.read(ByteBuffer.allocate(1))).isEqualTo(-1);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void echoesOnManyConnections(int loops) throws Exception {
    startTransport(loops);
    int port = listen(TransportTest::echo).port();
    List<Socket> sockets = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      sockets.add(open(port));
    }
    for (int round = 0; round < 20; round++) {
      for (int i = 0; i < sockets.size(); i++) {
        sockets.get(i).getOutputStream().write(("message " + round + " of " + i).getBytes());
      }
      for (int i = 0; i < sockets.size(); i++) {
        byte[] expected = ("message " + round + " of " + i).getBytes();
        byte[] answer = sockets.get(i).getInputStream().readNBytes(expected.length);
        assertThat(answer).isEqualTo(expected);
      }
    }
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @Test
  void outputLargerThanTheSocketBufferArrivesWholeOnceTheReaderReads() throws Exception {
    startTransport(1);
    byte[] big = new byte[20 << 20];
    for (int i = 0; i < big.length; i++) {
      big[i] = (byte) (i * 31 + (i >> 13));
    }
    CompletableFuture<Long> drained = new CompletableFuture<>();
    int port =
        listen(
                connection ->
                    new ConnectionEvents() {
                      @Override
                      public void received(byte[] buffer, int offset, int length) {
                        connection.output().write(big, 0, big.length / 2);
                        connection.output().writeShared(big, big.length / 2, big.length / 2);
                        connection.flush();
                      }

                      @Override
                      public void drained() {
                        drained.complete(connection.output().pendingBytes());
                      }

                      @Override
                      public void closed(String reason) {}
                    })
            .port();
    try (Socket slow = open(port)) {
      slow.getOutputStream().write('x');
      try (Socket other = open(port)) {
        assertThat(other.isConnected()).isTrue(); // a stuck writer holds nobody up
      }
      assertThat(drained).isNotDone();
      assertThat(slow.getInputStream().readNBytes(big.length)).isEqualTo(big);
      assertThat(drained.get(PATIENCE_MS, TimeUnit.MILLISECONDS)).isZero();
    }
  }

  @Test
  void echoesLargeValuesThatAreReadAndWrittenInPlace() throws Exception {
    startTransport(1);
    int port =
        listen(
                connection ->
                    new ConnectionEvents() {
                      @Override
                      public int readLimit() {
                        return Integer.MAX_VALUE;
                      }

                      @Override
                      public void received(byte[] buffer, int offset, int length) {
                        connection.output().expect(length);
                        connection.output().write(buffer, offset, length);
                        connection.flush();
                      }

                      @Override
                      public void closed(String reason) {}
                    })
            .port();
    Random random = new Random(1);
    try (Socket client = open(port)) {
      // The short ones move the socket to io_uring, and the last is more than it takes at once.
      for (int length : new int[] {65_536, 1, 40_000, 200_000, 10, 65_536, 12 << 20}) {
        for (int i = length == 10 ? 40 : 1; i > 0; i--) {
          byte[] value = new byte[length];
          random.nextBytes(value);
          client.getOutputStream().write(value);
          assertThat(client.getInputStream().readNBytes(length)).isEqualTo(value);
        }
      }
    }
  }

  @Test
  void closeAfterFlushSendsWhatIsPendingThenEndsTheStream() throws Exception {
    startTransport(1);
    CompletableFuture<String> closed = new CompletableFuture<>();
    int port =
        listen(
                connection ->
                    new ConnectionEvents() {
                      @Override
                      public void received(byte[] buffer, int offset, int length) {
                        connection.output().write("bye".getBytes());
                        connection.closeAfterFlush("asked to");
                        assertThat(closed).isNotDone();
                      }

                      @Override
                      public void closed(String reason) {
                        closed.complete(reason);
                      }
                    })
            .port();
    try (Socket socket = open(port)) {
      socket.getOutputStream().write('x');
      assertThat(socket.getInputStream().readAllBytes()).isEqualTo("bye".getBytes());
    }
    assertThat(closed.get(PATIENCE_MS, TimeUnit.MILLISECONDS)).isEqualTo("asked to");
  }

  @Test
  void closeDropsOutputAndIsReportedAfterTheCall() throws Exception {
    startTransport(1);
    CompletableFuture<String> closed = new CompletableFuture<>();
    int port =
        listen(
                connection ->
                    new ConnectionEvents() {
                      @Override
                      public void received(byte[] buffer, int offset, int length) {
                        connection.output().write("lost".getBytes());
                        connection.flush();
                        connection.close("now");
                        assertThat(closed).isNotDone();
                      }

                      @Override
                      public void closed(String reason) {
                        closed.complete(reason);
                      }
                    })
            .port();
    try (Socket socket = open(port)) {
      socket.getOutputStream().write('x');
      assertThat(socket.getInputStream().readAllBytes()).isEmpty();
    }
    assertThat(closed.get(PATIENCE_MS, TimeUnit.MILLISECONDS)).isEqualTo("now");
  }

  @Test
  void anUnwantedConnectionIsClosedAfterItsMessage() throws Exception {
    startTransport(1);
    int port =
        listen(
                connection -> {
                  connection.output().write("-ERR full\r\n".getBytes());
                  return null;
                })
            .port();
    try (Socket socket = open(port)) {
      assertThat(socket.getInputStream().readAllBytes()).isEqualTo("-ERR full\r\n".getBytes());
    }
  }

  @Test
  void pausedConnectionIsNotReadUntilItIsResumed() throws Exception {
    startTransport(1);
    AtomicReference<Connection> server = new AtomicReference<>();
    CompletableFuture<String> received = new CompletableFuture<>();
    int port =
        listen(
                connection -> {
                  server.compareAndSet(null, connection);
                  connection.pauseReading();
                  return new ConnectionEvents() {
                    @Override
                    public void received(byte[] buffer, int offset, int length) {
                      received.complete(
                          new String(buffer, offset, length, StandardCharsets.ISO_8859_1));
                    }

                    @Override
                    public void closed(String reason) {}
                  };
                })
            .port();
    try (Socket socket = open(port)) {
      socket.getOutputStream().write("hello".getBytes());
      // Two connections served after it prove that the loop has turned since the bytes came.
      for (int i = 0; i < 2; i++) {
        open(port).close();
        inCore(_ -> null);
      }
      assertThat(received).isNotDone();
      inCore(
          _ -> {
            server.get().resumeReading();
            return null;
          });
      assertThat(received.get(PATIENCE_MS, TimeUnit.MILLISECONDS)).isEqualTo("hello");
    }
  }

  @Test
  void connectsOutAndReportsWhatHappened() throws Exception {
    startTransport(1);
    int port = listen(TransportTest::echo).port();
    CompletableFuture<String> answer = new CompletableFuture<>();
    inCore(
        network -> {
          Connection[] own = new Connection[1];
          own[0] =
              network.connect(
                  new ConnectTarget("localhost", port, "127.0.0.1", PATIENCE_MS, false),
                  new ConnectionEvents() {
                    @Override
                    public void opened() {
                      own[0].output().write("ping".getBytes());
                      own[0].flush();
                    }

                    @Override
                    public void received(byte[] buffer, int offset, int length) {
                      String peer = " from " + own[0].remoteAddress();
                      answer.complete(new String(buffer, offset, length) + peer);
                      own[0].close("done");
                    }

                    @Override
                    public void closed(String reason) {
                      answer.complete("closed: " + reason);
                    }
                  });
          return null;
        });
    assertThat(answer.get(PATIENCE_MS, TimeUnit.MILLISECONDS))
        .isEqualTo("ping from 127.0.0.1:" + port);
  }

  @Test
  void connectFailuresComeAsClosed() throws Exception {
    startTransport(1);
    Network.Listener listener = listen(TransportTest::echo);
    inCore(
        _ -> {
          listener.close();
          return null;
        });
    assertThat(connectFailure("127.0.0.1", listener.port(), PATIENCE_MS))
        .isEqualTo("REFUSED: Connection refused");
    assertThat(connectFailure(UNRESOLVABLE, 1, PATIENCE_MS))
        .isEqualTo("UNKNOWN_HOST: Name or service not known");
  }

  @Test
  void aSourceThatCannotBeIsAFailureToConnect() throws Exception {
    startTransport(1);
    int port = listen(TransportTest::echo).port();
    assertThat(connectFailure("127.0.0.1", port, "::1", PATIENCE_MS))
        .endsWith("Address family not supported by protocol");
    assertThat(connectFailure("127.0.0.1", port, UNRESOLVABLE, PATIENCE_MS))
        .isEqualTo("OTHER: Name or service not known");
  }

  private String connectFailure(String host, int port, long timeoutMs) throws Exception {
    return connectFailure(host, port, null, timeoutMs);
  }

  private String connectFailure(String host, int port, String source, long timeoutMs)
      throws Exception {
    CompletableFuture<String> closed = new CompletableFuture<>();
    Connection connection =
        inCore(
            network ->
                network.connect(
                    new ConnectTarget(host, port, source, timeoutMs, false),
                    new ConnectionEvents() {
                      @Override
                      public void received(byte[] buffer, int offset, int length) {}

                      @Override
                      public void closed(String reason) {
                        closed.complete(reason);
                      }
                    }));
    String reason = closed.get(PATIENCE_MS, TimeUnit.MILLISECONDS);
    return connection.error() + ": " + reason;
  }

  @Test
  void aTakenPortIsNamed() {
    startTransport(1);
    int port = listen(TransportTest::echo).port();
    assertThatThrownBy(
            () ->
                inCore(
                    network ->
                        network.listen(
                            new ListenAddress("127.0.0.1", port, 511, null, 0),
                            TransportTest::echo)))
        .hasRootCauseMessage("Address already in use")
        .hasMessageContaining(
            "Could not create server TCP listening socket 127.0.0.1:"
                + port
                + ": bind: Address already in use");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aPortIsFreeAgainAsSoonAsItsListenerIsClosed(int loops) throws Exception {
    startTransport(loops);
    List<Network.Listener> last = new ArrayList<>();
    Network.Listener first =
        listen(
            connection ->
                new ConnectionEvents() {
                  @Override
                  public void received(byte[] buffer, int offset, int length) {
                    Network.Listener old = last.removeLast();
                    old.close();
                    try {
                      last.add(
                          transport
                              .env()
                              .network()
                              .listen(
                                  new ListenAddress("127.0.0.1", old.port(), 511, null, 0),
                                  TransportTest::echo));
                    } catch (IOException e) {
                      connection.output().write(e.getMessage().getBytes());
                    }
                    connection.output().write((byte) '.');
                    connection.flush();
                  }

                  @Override
                  public void closed(String reason) {}
                });
    last.add(first);
    try (Socket socket = open(first.port())) {
      for (int i = 0; i < 10; i++) {
        socket.getOutputStream().write('x');
        assertThat(socket.getInputStream().read()).isEqualTo('.');
      }
    }
  }

  @Test
  void bothWildcardsShareOnePort() throws Exception {
    assumeLocal("::1");
    startTransport(1);
    int port =
        inCore(
            network -> {
              int chosen =
                  network
                      .listen(new ListenAddress("*", 0, 511, null, 0), TransportTest::echo)
                      .port();
              network.listen(new ListenAddress("::*", chosen, 511, null, 0), TransportTest::echo);
              return chosen;
            });
    try (Socket socket = open(port)) {
      socket.getOutputStream().write('4');
      assertThat(socket.getInputStream().read()).isEqualTo('4');
    }
    try (Socket socket = new Socket("::1", port)) {
      socket.getOutputStream().write('6');
      assertThat(socket.getInputStream().read()).isEqualTo('6');
    }
  }

  /** In either order, and nobody else's address of IPv4 with them. */
  @ParameterizedTest
  @CsvSource({"127.0.0.1,::,no", "::,127.0.0.1,no", "0.0.0.0,::,yes", "::*,0.0.0.0,yes"})
  void addressesOfIpv4StandBesideAllOfIpv6(String one, String other, String all) throws Exception {
    assumeLocal("::1");
    startTransport(1);
    int port;
    try (ServerSocket probe = new ServerSocket(0)) {
      port = probe.getLocalPort();
    }
    inCore(
        network -> {
          for (String host : List.of(one, other)) {
            network.listen(new ListenAddress(host, port, 511, null, 0), TransportTest::echo);
          }
          return null;
        });
    for (String host : List.of("127.0.0.1", "::1")) {
      try (Socket socket = new Socket(host, port)) {
        socket.getOutputStream().write('x');
        assertThat(socket.getInputStream().read()).as(host).isEqualTo('x');
      }
    }
    assumeLocal("127.0.0.2");
    assertThat(answerOrEnd("127.0.0.2", port)).isEqualTo(all.equals("yes") ? 'x' : -1);
  }

  /** A container may lack IPv6, and a Mac has no second loopback address. */
  private static void assumeLocal(String address) {
    try {
      new ServerSocket(0, 1, InetAddress.ofLiteral(address)).close();
    } catch (IOException e) {
      abort("this machine lacks " + address + ": " + e.getMessage());
    }
  }

  /**
   * Nobody may listen there; or a connection is turned away, and may end by a reset at the first
   * byte or the answer.
   */
  private static int answerOrEnd(String host, int port) {
    try (Socket socket = new Socket(host, port)) {
      socket.getOutputStream().write('x');
      return socket.getInputStream().read();
    } catch (IOException e) {
      assertThat(e.getMessage()).containsAnyOf("refused", "reset", "Broken pipe");
      return -1;
    }
  }

  @Test
  void unixSocketHasItsModeAndReplacesAStaleFile(@TempDir Path folder) throws Exception {
    startTransport(1);
    Path path = folder.resolve("vigil.sock");
    Files.writeString(path, "stale");
    AtomicReference<String> peer = new AtomicReference<>();
    Network.Listener listener =
        inCore(
            network ->
                network.listen(
                    new ListenAddress(null, 0, 511, path.toString(), 0640),
                    connection -> {
                      peer.set(connection.remoteAddress());
                      return echo(connection);
                    }));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
        .isEqualTo("rw-r-----");
    try (SocketChannel client = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      client.connect(UnixDomainSocketAddress.of(path));
      client.write(ByteBuffer.wrap("hi".getBytes()));
      ByteBuffer answer = ByteBuffer.allocate(2);
      while (answer.hasRemaining() && client.read(answer) >= 0) {
        assertThat(answer.position()).isLessThanOrEqualTo(2);
      }
      assertThat(answer.array()).isEqualTo("hi".getBytes());
    }
    assertThat(peer.get()).isEqualTo(path + ":0");
    inCore(
        _ -> {
          listener.close();
          return null;
        });
    assertThat(path).doesNotExist();
    try (var left = Files.list(folder)) {
      assertThat(left).isEmpty();
    }
  }

  @Test
  void jobsOfALaneKeepTheirOrder() throws Exception {
    startTransport(1);
    List<Integer> jobs = new ArrayList<>();
    List<Integer> completions = new ArrayList<>();
    CompletableFuture<Void> last = new CompletableFuture<>();
    inCore(
        _ -> {
          for (int i = 0; i < 100; i++) {
            int number = i;
            transport
                .env()
                .offload()
                .submit(
                    "lane",
                    () -> {
                      synchronized (jobs) {
                        jobs.add(number);
                      }
                      return number;
                    },
                    (result, problem) -> {
                      assertThat(problem).isNull();
                      completions.add(result);
                      if (result == 99) {
                        last.complete(null);
                      }
                    });
          }
          return null;
        });
    last.get(PATIENCE_MS, TimeUnit.MILLISECONDS);
    assertThat(jobs).isSorted().hasSize(100);
    assertThat(completions).isSorted().hasSize(100);
  }

  @Test
  void aFailedJobReportsItsException() throws Exception {
    startTransport(1);
    CompletableFuture<Exception> problem = new CompletableFuture<>();
    inCore(
        _ -> {
          transport
              .env()
              .offload()
              .submit(
                  "lane",
                  () -> {
                    throw new IOException("disk on fire");
                  },
                  (_, failed) -> problem.complete(failed));
          return null;
        });
    assertThat(problem.get(PATIENCE_MS, TimeUnit.MILLISECONDS)).hasMessage("disk on fire");
  }

  @Test
  void childrenReportExitCodeSignalAndTimeout() throws Exception {
    startTransport(1);
    assertThat(run(List.of("/bin/sh", "-c", "exit 3"), PATIENCE_MS)).isEqualTo("3 0 false");
    assertThat(run(List.of("/bin/sh", "-c", "kill -TERM $$"), PATIENCE_MS)).isEqualTo("0 15 false");
    assertThat(run(List.of("/bin/sleep", "60"), 50)).isEqualTo("0 9 true");
    assertThat(run(List.of("/no/such/program"), PATIENCE_MS)).isEqualTo("-1 0 false");
  }

  private String run(List<String> command, long timeoutMs) throws Exception {
    CompletableFuture<String> ended = new CompletableFuture<>();
    inCore(
        _ -> {
          transport
              .env()
              .processes()
              .run(
                  command,
                  timeoutMs,
                  (code, signal, timedOut) -> ended.complete(code + " " + signal + " " + timedOut));
          return null;
        });
    return ended.get(PATIENCE_MS, TimeUnit.MILLISECONDS);
  }

  @Test
  void anExceptionInTheCoreIsHandedToTheOwner() throws Exception {
    startTransport(1);
    transport.execute(
        () -> {
          throw new IllegalStateException("a bug");
        });
    runner.join(PATIENCE_MS);
    assertThat(runner.isAlive()).isFalse();
    assertThat(failure.getAndSet(null)).hasMessage("a bug");
  }

  @Test
  void anErrorInAJobIsHandedToTheOwner() throws Exception {
    CompletableFuture<Throwable> told = new CompletableFuture<>();
    transport = new Transport(new SystemHost(_ -> {}), log, 1, told::complete, sockets());
    runner = new Thread(transport::run, "loop 0");
    runner.start();
    Callable<Void> job =
        () -> {
          throw new AssertionError("a bug");
        };
    transport.execute(() -> transport.env().offload().submit("job", job, (_, _) -> {}));
    assertThat(told.get(PATIENCE_MS, TimeUnit.MILLISECONDS)).hasMessage("a bug");
  }

  /** As in a process that ends: nobody hears of what was done after it. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aStopFromInsideIsTheEndOfEverything(int loops) throws Exception {
    startTransport(loops);
    List<String> heard = new ArrayList<>();
    int port =
        listen(
                connection ->
                    new ConnectionEvents() {
                      @Override
                      public void received(byte[] buffer, int offset, int length) {
                        heard.add(new String(buffer, offset, length, StandardCharsets.US_ASCII));
                        transport.stop();
                        connection.output().write((byte) '+');
                        connection.flush();
                      }

                      @Override
                      public void closed(String reason) {}
                    })
            .port();
    try (Socket one = open(port);
        Socket other = open(port)) {
      inCore(
          _ -> {
            one.getOutputStream().write('a');
            other.getOutputStream().write('b');
            return null;
          });
      runner.join(PATIENCE_MS);
      assertThat(runner.isAlive()).isFalse();
      assertThat(heard).hasSize(1);
      assertThat(endOf(one)).isEqualTo(-1);
      assertThat(endOf(other)).isEqualTo(-1);
    }
    assertThatThrownBy(() -> open(port)).hasMessageContaining("refused");
    assertThat(Thread.getAllStackTraces().keySet())
        .noneMatch(thread -> thread.getName().startsWith("vigil-loop"));
  }

  /** -1 too where the system says that what was sent was never read. */
  private static int endOf(Socket socket) {
    try {
      return socket.getInputStream().read();
    } catch (IOException _) {
      return -1;
    }
  }

  @Test
  void endOfStreamIsReportedOnce() throws Exception {
    startTransport(1);
    List<String> reasons = new ArrayList<>();
    CompletableFuture<Void> closed = new CompletableFuture<>();
    int port =
        listen(
                connection ->
                    new ConnectionEvents() {
                      @Override
                      public void received(byte[] buffer, int offset, int length) {}

                      @Override
                      public void closed(String reason) {
                        reasons.add(reason);
                        connection.close("again");
                        closed.complete(null);
                      }
                    })
            .port();
    open(port).close();
    closed.get(PATIENCE_MS, TimeUnit.MILLISECONDS);
    inCore(_ -> null);
    assertThat(reasons).containsExactly(StreamConnection.CLOSED_BY_PEER);
  }

  /** Listens with TLS on a free port of 127.0.0.1, with a certificate made in {@code folder}. */
  private int listenEncrypted(Path folder, Function<Connection, ConnectionEvents> handler)
      throws Exception {
    String request = "openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out crt -subj /CN=x";
    Process openssl =
        new ProcessBuilder(request.split(" "))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    assertThat(openssl.waitFor()).isZero();
    String certificate = folder.resolve("crt").toString();
    TlsOptions options =
        new TlsOptions(
            new TlsOptions.KeyPair(certificate, folder.resolve("key").toString(), null),
            null,
            certificate,
            null,
            null,
            null,
            null,
            null,
            TlsOptions.Clients.NEED_NONE,
            false,
            -1,
            0,
            null);
    return inCore(
        network -> {
          network.secure(options);
          ListenAddress address =
              new ListenAddress("127.0.0.1", 0, 511, null, 0, Network.Encryption.TLS);
          return network.listen(address, handler::apply).port();
        });
  }

  /** Nobody would do the work that the second handshake asks for, and all would wait for it. */
  @Test
  @Tag("extended")
  void whoShakesHandsTwiceIsCutOff(@TempDir Path folder) throws Exception {
    startTransport(1);
    CompletableFuture<String> closed = new CompletableFuture<>();
    int port =
        listenEncrypted(
            folder,
            connection ->
                new ConnectionEvents() {
                  @Override
                  public void received(byte[] buffer, int offset, int length) {
                    connection.output().write(buffer, offset, length);
                    connection.flush();
                  }

                  @Override
                  public void closed(String reason) {
                    closed.complete(reason);
                  }
                });
    try (SSLSocket client =
        (SSLSocket)
            TlsFiles.context(null, FixedTrust.anybody())
                .getSocketFactory()
                .createSocket("127.0.0.1", port)) {
      client.setSoTimeout(PATIENCE_MS);
      client.setEnabledProtocols(new String[] {"TLSv1.2"});
      client.getOutputStream().write('x');
      assertThat(client.getInputStream().read()).isEqualTo('x');
      client.startHandshake(); // Says so, and does not wait.
      assertThat(closed.get(PATIENCE_MS, TimeUnit.MILLISECONDS))
          .isEqualTo("renegotiation is refused");
    }
  }

  /** They say nothing, so that they would stay until their time to shake hands is over. */
  @Test
  @Tag("extended")
  void fewWhoAreTurnedAwayMayShakeHandsFirst(@TempDir Path folder) throws Exception {
    startTransport(1);
    int port =
        listenEncrypted(
            folder,
            connection -> {
              connection.output().write("-ERR full\r\n".getBytes());
              return null;
            });
    List<Socket> clients = new ArrayList<>();
    for (int i = 0; i < SocketListener.MOST_LEAVING + 3; i++) {
      clients.add(open(port));
    }
    for (Socket client : clients.subList(SocketListener.MOST_LEAVING, clients.size())) {
      client.setSoTimeout(PATIENCE_MS);
      assertThat(client.getInputStream().read()).isEqualTo(-1);
    }
    clients.getFirst().setSoTimeout(100);
    assertThatThrownBy(() -> clients.getFirst().getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
    for (Socket client : clients) {
      client.close();
    }
  }
}
