package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.LoadedTls;
import io.vigil.core.env.Log;
import io.vigil.core.env.Network;
import io.vigil.core.env.TlsOptions;
import io.vigil.core.env.TlsOptions.Clients;
import io.vigil.transport.epoll.EpollProvider;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The TLS options have the same effect under both providers. */
@Timeout(120)
@Tag("extended")
class TlsProviderTest {
  private static final int TIMEOUT_MS = 30_000;

  enum Provider {
    JDK,
    OPENSSL
  }

  @TempDir static Path directory;

  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<Integer> reportedBytes = new CopyOnWriteArrayList<>();
  private volatile List<String> peerNames;
  private Log log;
  private Provider provider;
  private Transport transport;
  private Thread runner;
  private int port;

  private String identity = "ec";
  private String protocols;
  private String ciphers;
  private String suites;
  private Clients clients = Clients.NEED_NONE;
  private boolean serverOrder;
  private int cachedSessions = 100;

  @BeforeAll
  static void createCertificates() throws Exception {
    for (String key : List.of("ec -pkeyopt ec_paramgen_curve:P-256", "rsa", "ed25519")) {
      String request = "req -x509 -nodes -keyout %1$s.key -out %1$s.crt -subj /CN=%1$s -newkey ";
      openssl(request.formatted(key.split(" ")[0]) + key, "");
    }
  }

  private static String openssl(String arguments, String input) throws Exception {
    Process process =
        new ProcessBuilder(("openssl " + arguments).split(" "))
            .directory(directory.toFile())
            .redirectInput(Files.writeString(directory.resolve("input"), input).toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private static TlsOptions.KeyPair pair(String name) {
    return new TlsOptions.KeyPair(
        directory.resolve(name) + ".crt", directory.resolve(name) + ".key", null);
  }

  private void start(Provider chosen) throws Exception {
    provider = chosen;
    SelectorProvider sockets =
        chosen == Provider.JDK ? SelectorProvider.provider() : EpollProvider.orElseOfJdk();
    assumeTrue(
        chosen == Provider.JDK || sockets instanceof EpollProvider,
        "OpenSSL needs native access on Linux");
    log =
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
    transport = new Transport(new SystemHost(code -> {}), log, 2, failures::add, sockets);
    transport.allowIoUring();
    runner = Thread.ofPlatform().start(transport::run);
    reload();
    listen(Network.Encryption.TLS);
  }

  private void listen(Network.Encryption encryption) throws Exception {
    var address = new Network.ListenAddress("127.0.0.1", 0, 511, null, 0, encryption);
    port = inCore(() -> transport.env().network().listen(address, Echo::new).port());
  }

  private void reload() throws Exception {
    TlsOptions options =
        new TlsOptions(
            pair(identity),
            pair("rsa"),
            pair("ec").certificateFile(),
            null,
            null,
            protocols,
            ciphers,
            suites,
            clients,
            serverOrder,
            cachedSessions,
            300,
            null);
    inCore(
        () -> {
          transport.env().network().secure(options);
          return null;
        });
    assertThat(logged)
        .filteredOn(line -> line.contains("TLS") && !line.contains("TLS handshake: "))
        .singleElement()
        .asString()
        .startsWithIgnoringCase("TLS provider: " + provider);
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (transport != null) {
      transport.stop();
      runner.join();
    }
    assertThat(failures).isEmpty();
  }

  private <T> T inCore(Callable<T> body) throws Exception {
    FutureTask<T> task = new FutureTask<>(body);
    transport.execute(task);
    return task.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  /** Echoes its input, and closes after a lone "q". */
  private final class Echo implements ConnectionEvents {
    private Connection connection;

    Echo(Connection connection) {
      this.connection = connection;
    }

    @Override
    public void secured() {
      peerNames = connection.certificateNames("CN");
    }

    @Override
    public void tlsMemoryChanged() {
      reportedBytes.add(connection.tlsStateBytes());
    }

    @Override
    public void received(byte[] buffer, int offset, int length) {
      connection.output().write(buffer, offset, length);
      connection.flush();
      if (length == 1 && buffer[offset] == 'q') {
        connection.closeAfterFlush("quit");
      }
    }

    @Override
    public void closed(String reason) {}
  }

  @Test
  void aBugInTheVerifierIsLoggedButARejectedPeerIsNot() throws Exception {
    start(Provider.OPENSSL);
    RuntimeException bug = new IllegalStateException("a bug");
    assertThatIOException()
        .isThrownBy(() -> connectWithVerifierThatThrows(new CertificateException("untrusted")))
        .withMessage("untrusted");
    assertThat(logged).noneMatch(line -> line.contains("Unexpected failure"));
    assertThatIOException().isThrownBy(() -> connectWithVerifierThatThrows(bug)).withCause(bug);
    assertThat(logged)
        .filteredOn(line -> line.contains("Unexpected failure in a TLS handshake"))
        .singleElement()
        .asString()
        .contains(bug.toString(), "at io.vigil.transport.");
  }

  @Test
  void anUncheckedFailureOfTheJdksHandshakeEndsOnlyTheConnection() throws Exception {
    start(Provider.JDK);
    RuntimeException bug = new IllegalStateException("a bug");
    SSLEngine engine = TlsFiles.context(null, trustThatThrows(bug)).createSSLEngine();
    engine.setUseClientMode(true);
    assertThatIOException()
        .isThrownBy(() -> handshake(new JdkTlsStream(engine)))
        .withRootCauseInstanceOf(IllegalStateException.class);
  }

  private X509TrustManager trustThatThrows(Exception failure) {
    return (X509TrustManager)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {X509TrustManager.class},
            (_, _, _) -> {
              throw failure;
            });
  }

  private void connectWithVerifierThatThrows(Exception failure) throws IOException {
    long context = OpenSsl.SSL_CTX_NEW.create(OpenSsl.TLS_METHOD.call(0));
    OpenSsl.SSL_CTX_SET_VERIFY.call(context, 1);
    OpenSsl.SSL_CTX_SET_CERT_VERIFY_CALLBACK.call(context, OpenSslVerifier.CALLBACK);
    TlsStream stream = new OpenSslStream(context, trustThatThrows(failure), true, null);
    OpenSsl.SSL_CTX_FREE.call(context);
    handshake(stream);
  }

  private void handshake(TlsStream stream) throws IOException {
    ByteBuffer net = ByteBuffer.allocateDirect(TlsStream.BUFFER_BYTES);
    ByteBuffer plain = ByteBuffer.allocateDirect(TlsStream.BUFFER_BYTES);
    try (SocketChannel channel = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
        Selector selector = Selector.open()) {
      channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
      try {
        assertThat(stream.read(channel, net, plain)).isZero();
        while (!stream.isEstablished()) {
          if (stream.needsWork()) {
            stream.workBegins();
            stream.work(log);
            stream.workDone();
          } else {
            assertThat(selector.select(_ -> {}, TIMEOUT_MS)).isOne();
          }
          assertThat(stream.read(channel, net, plain)).isZero();
        }
      } finally {
        stream.end(channel);
      }
    }
  }

  private static SSLContext context(String name) throws IOException {
    var keys = name == null ? null : new TlsFiles(Path::of).identity(pair(name)).keys();
    return TlsFiles.context(keys, FixedTrust.anybody());
  }

  private SSLSocket connect(String name) throws IOException {
    return (SSLSocket) context(name).getSocketFactory().createSocket("127.0.0.1", port);
  }

  private static SSLSession ping(SSLSocket socket) throws IOException {
    socket.setSoTimeout(TIMEOUT_MS);
    socket.getOutputStream().write('x');
    assertThat(socket.getInputStream().read()).isEqualTo('x');
    return socket.getSession();
  }

  private SSLSession session(String name, String protocol) throws IOException {
    try (SSLSocket socket = connect(name)) {
      socket.setEnabledProtocols(new String[] {protocol});
      return ping(socket);
    }
  }

  private String stockClient(String options) throws Exception {
    return openssl("s_client -ign_eof -connect 127.0.0.1:" + port + " " + options, "q");
  }

  @ParameterizedTest
  @EnumSource
  void protocolsAndCiphersAreRestricted(Provider chosen) throws Exception {
    identity = "rsa";
    protocols = "TLSv1.3";
    suites = "TLS_CHACHA20_POLY1305_SHA256";
    ciphers = "ECDHE-RSA-AES128-SHA256:ECDHE-RSA-AES128-GCM-SHA256";
    start(chosen);
    assertThat(session(null, "TLSv1.3").getCipherSuite()).isEqualTo(suites);
    assertThatIOException().isThrownBy(() -> session(null, "TLSv1.2"));
    protocols = "TLSv1.2";
    reload();
    assertThatIOException().isThrownBy(() -> session(null, "TLSv1.3"));
    assertThat(session(null, "TLSv1.2").getCipherSuite()).endsWith("128_GCM_SHA256");
    serverOrder = true;
    reload();
    assertThat(session(null, "TLSv1.2").getCipherSuite()).endsWith("128_CBC_SHA256");
  }

  @ParameterizedTest
  @EnumSource
  void clientCertificatesAreOptionalOrRequired(Provider chosen) throws Exception {
    clients = Clients.MAY_SHOW_ONE;
    start(chosen);
    session(null, "TLSv1.3");
    assertThat(peerNames).isEmpty();
    clients = Clients.MUST_SHOW_ONE;
    reload();
    for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
      assertThatIOException().isThrownBy(() -> session(null, protocol));
      session("ec", protocol);
      assertThat(peerNames).containsExactly("ec");
    }
  }

  @ParameterizedTest
  @EnumSource
  void mutualTlsNeedsACertificateWhateverClientsNeed(Provider chosen) throws Exception {
    start(chosen);
    listen(Network.Encryption.MUTUAL_TLS);
    for (Clients each : Clients.values()) {
      clients = each;
      reload();
      for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
        assertThatIOException().isThrownBy(() -> session(null, protocol));
        assertThatIOException().isThrownBy(() -> session("rsa", protocol));
        session("ec", protocol);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void mutualTlsResumesNoSessionOfTheClientPort(Provider chosen) throws Exception {
    start(chosen);
    for (String mode : List.of("-tls1_3", "-tls1_2", "-tls1_2 -no_ticket")) {
      listen(Network.Encryption.TLS);
      stockClient(mode + " -sess_out session");
      listen(Network.Encryption.MUTUAL_TLS);
      assertThat(stockClient(mode + " -cert ec.crt -key ec.key -sess_in session"))
          .contains("New, ");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aResumedSessionKeepsItsIdentityUntilAReload(Provider chosen) throws Exception {
    clients = Clients.MAY_SHOW_ONE;
    start(chosen);
    for (String mode : List.of("-tls1_3", "-tls1_2", "-tls1_2 -no_ticket")) {
      stockClient(mode + " -cert ec.crt -key ec.key -sess_out session");
      assertThat(stockClient(mode + " -sess_in session")).contains("Reused, ");
      assertThat(peerNames).containsExactly("ec");
      reload();
      assertThat(stockClient(mode + " -sess_in session")).contains("New, ");
      assertThat(peerNames).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-tls1_2", "-tls1_3"})
  void openSslIssuesNoSessionWithoutCaching(String protocol) throws Exception {
    cachedSessions = -1;
    start(Provider.OPENSSL);
    stockClient(protocol + " -sess_out none");
    assertThat(directory.resolve("none")).doesNotExist();
    assertThat(reportedBytes)
        .as("the handshake's memory is charged, then released")
        .anyMatch(bytes -> bytes > 2 * reportedBytes.getLast());
  }

  @ParameterizedTest
  @EnumSource
  void aConnectionSurvivesAReloadAKeyUpdateAndBackpressure(Provider chosen) throws Exception {
    start(chosen);
    try (SSLSocket socket = connect(null)) {
      ping(socket);
      identity = "ed25519";
      reload();
      assertThat(session(null, "TLSv1.3").getPeerPrincipal()).hasToString("CN=ed25519");
      socket.startHandshake(); // In TLS 1.3, a key update.
      byte[] data = new byte[6 << 20];
      new Random(1).nextBytes(data);
      socket.getOutputStream().write(data);
      assertThat(socket.getInputStream().readNBytes(data.length)).isEqualTo(data);
    }
  }

  @ParameterizedTest
  @EnumSource
  void outgoingLinksVerifyThePeerAndSendTheirCertificateAndSni(Provider chosen) throws Exception {
    start(chosen);
    assertThat(acceptLink("ec").getPeerPrincipal()).hasToString("CN=rsa");
    assertThatIOException().isThrownBy(() -> acceptLink("rsa"));
    assertThat(clientHello("localhost")).contains("localhost");
    assertThat(clientHello("127.0.0.1")).doesNotContain("127.0.0.1");
  }

  @ParameterizedTest
  @EnumSource
  void aClosingAlertIsAnsweredWhereverItArrives(Provider chosen) throws Exception {
    start(chosen);
    for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
      for (String request : List.of("", "x", "x".repeat(20_000))) {
        for (int pings : new int[] {0, 1, 40}) {
          assertThat(sendWithClosingAlert(protocol, pings, request))
              .as("%s, %d bytes after %d pings", protocol, request.length(), pings)
              .isEqualTo(request);
        }
      }
    }
  }

  /** Sends both in one write, and returns what precedes the server's own closing alert. */
  private String sendWithClosingAlert(String protocol, int pings, String request) throws Exception {
    SSLEngine engine = context(null).createSSLEngine();
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(new String[] {protocol});
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.setSoTimeout(TIMEOUT_MS);
      EnginePeer peer = new EnginePeer(engine, socket);
      peer.handshake();
      for (int i = 0; i < pings; i++) {
        peer.queue("p");
        peer.flush();
        assertThat(peer.read(1)).isEqualTo("p");
      }
      peer.queue(request);
      peer.queueClosingAlert();
      peer.flush();
      return peer.read(Integer.MAX_VALUE);
    }
  }

  /** With io_uring, short records are written in batches. */
  @ParameterizedTest
  @EnumSource
  void busyClientsGetTheirOwnReplies(Provider chosen) throws Exception {
    start(chosen);
    List<SSLSocket> sockets = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      sockets.add(connect(null));
      ping(sockets.getLast());
    }
    Random random = new Random(1);
    byte[][] sent = new byte[sockets.size()][];
    for (int round = 0; round < 100; round++) {
      // Written while the loops are held up, so that they find many sockets ready.
      inCore(
          () -> {
            for (int i = 0; i < sent.length; i++) {
              sent[i] = new byte[random.nextInt(2, 1100)];
              random.nextBytes(sent[i]);
              sockets.get(i).getOutputStream().write(sent[i]);
            }
            return null;
          });
      for (int i = 0; i < sent.length; i++) {
        assertThat(sockets.get(i).getInputStream().readNBytes(sent[i].length)).isEqualTo(sent[i]);
      }
    }
    for (SSLSocket socket : sockets) {
      socket.close();
    }
  }

  private void link(String host, int peerPort) throws Exception {
    Echo echo = new Echo(null);
    var target = new Network.ConnectTarget(host, peerPort, null, TIMEOUT_MS, true);
    inCore(() -> echo.connection = transport.env().network().connect(target, echo));
  }

  private SSLSession acceptLink(String name) throws Exception {
    var factory = context(name).getServerSocketFactory();
    try (var server =
        (SSLServerSocket) factory.createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setNeedClientAuth(true);
      server.setSoTimeout(TIMEOUT_MS);
      link("127.0.0.1", server.getLocalPort());
      try (SSLSocket socket = (SSLSocket) server.accept()) {
        return ping(socket);
      }
    }
  }

  private String clientHello(String host) throws Exception {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(TIMEOUT_MS);
      link(host, server.getLocalPort());
      try (var record = new DataInputStream(server.accept().getInputStream())) {
        record.skipNBytes(3);
        return new String(
            record.readNBytes(record.readUnsignedShort()), StandardCharsets.ISO_8859_1);
      }
    }
  }

  /** Writes a self-signed certificate and key, which expire at {@code end}. */
  private static void issue(String name, Instant end) throws Exception {
    Files.writeString(directory.resolve("index"), "");
    Files.writeString(
        directory.resolve("ca.conf"),
        """
        [ca]
        default_ca=c
        [c]
        database=index
        new_certs_dir=.
        rand_serial=yes
        default_md=sha256
        policy=p
        [p]
        commonName=supplied
        """);
    Files.write(directory.resolve(name + ".key"), Files.readAllBytes(directory.resolve("ec.key")));
    openssl("req -new -key ec.key -out request -subj /CN=" + name, "");
    String date = end.truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:T]", "");
    openssl(
        "ca -batch -notext -config ca.conf -selfsign -keyfile ec.key -in request -startdate"
            + " 20200101000000Z -enddate "
            + date
            + " -out "
            + name
            + ".crt",
        "");
  }

  private LoadedTls trustOnly(String name) throws Exception {
    TlsOptions options =
        new TlsOptions(
            pair(name),
            null,
            pair(name).certificateFile(),
            null,
            null,
            null,
            null,
            null,
            clients,
            false,
            100,
            300,
            null);
    return inCore(
        () -> {
          transport.env().network().secure(options);
          return transport.env().network().tls();
        });
  }

  /** Dials {@link #port} as a node would; returns "replied", or the error's kind and reason. */
  private String dial(boolean tls, long timeoutMs) throws Exception {
    CompletableFuture<String> outcome = new CompletableFuture<>();
    var link =
        new ConnectionEvents() {
          Connection connection;

          @Override
          public void opened() {
            connection.output().write("PING\r\n".getBytes(StandardCharsets.UTF_8));
            connection.flush();
          }

          @Override
          public void received(byte[] buffer, int offset, int length) {
            outcome.complete("replied");
            connection.close("done");
          }

          @Override
          public void closed(String reason) {
            outcome.complete(connection.error() + " " + reason);
          }
        };
    var target = new Network.ConnectTarget("127.0.0.1", port, null, timeoutMs, tls);
    inCore(() -> link.connection = transport.env().network().connect(target, link));
    return outcome.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void noResumedSessionHidesAnExpiredCertificate(Provider chosen) throws Exception {
    start(chosen);
    Instant end = Instant.now().plusSeconds(8);
    issue("brief", end);
    trustOnly("brief");
    assertThat(dial(true, 0)).isEqualTo("replied");
    Thread.sleep(
        Duration.between(Instant.now(), end.plusMillis(10))); // Certificates follow the real clock.
    for (int i = 0; i < 3; i++) {
      assertThat(dial(true, 0)).startsWith("TLS ").contains("expired at", "CN=brief");
    }
    assertThat(logged)
        .filteredOn(line -> line.startsWith("The connection to"))
        .singleElement()
        .asString()
        .contains(":" + port, "expired at");
  }

  @ParameterizedTest
  @EnumSource
  void failedLinksNameTheirCause(Provider chosen) throws Exception {
    clients = Clients.MUST_SHOW_ONE;
    start(chosen);
    for (int i = 0; i < 10; i++) {
      assertThat(dial(true, 0)).startsWith("TLS ").contains("certificate");
    }
    assertThat(dial(false, 0)).contains("may require TLS");
    assertThat(inCore(() -> List.copyOf(logged)))
        .anyMatch(line -> line.matches("A connection from 127.0.0.1 .*plain ?text.*"));
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = silent.getLocalPort();
      assertThat(dial(true, 1_000)).startsWith("TLS ").contains("timed out");
    }
    assertThat(logged).anyMatch(line -> line.contains(":" + port) && line.contains("timed out"));
  }

  @Test
  void aReloadTakesOnlyWholeAndValidFiles() throws Exception {
    start(Provider.JDK);
    issue("renewed", Instant.now().plusSeconds(3_600));
    LoadedTls loaded = trustOnly("renewed");
    Callable<LoadedTls> reload =
        () -> {
          loaded.renewed(new LoadedTls.Use(true, true, List.of(), null)).install();
          return transport.env().network().tls();
        };
    assertThat(loaded.readDigest()).isEqualTo(loaded.digest());

    Path file = directory.resolve("renewed.crt");
    String whole = Files.readString(file);
    Files.writeString(file, whole + whole.substring(0, 100));
    assertThat(loaded.readDigest()).isNotEqualTo(loaded.digest());
    assertThatThrownBy(() -> inCore(reload)).hasMessageContaining("is incomplete");
    issue("renewed", Instant.now().minusSeconds(60));
    assertThatThrownBy(() -> inCore(reload)).hasMessageContaining("expired at");
    assertThat(dial(true, 0)).isEqualTo("replied");

    Instant end = Instant.now().plusSeconds(7_200).truncatedTo(ChronoUnit.SECONDS);
    issue("renewed", end);
    LoadedTls.Certificates next = inCore(reload).certificates();
    assertThat(next.ownExpiryMs()).isEqualTo(end.toEpochMilli());
    assertThat(openssl("x509 -noout -serial -in renewed.crt", "").strip())
        .isEqualTo("serial=" + next.server().serial());
  }
}
