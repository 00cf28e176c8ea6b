package io.vigil.backup.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** HTTPS to a bucket, directly and through a proxy. */
class HttpConnectionsTest {
  @TempDir static Path folder;
  private static MockBucket bucket;
  private static String certificate;

  private final Map<String, String> environment = bucket.environment();
  private final List<String> tunnels = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    Path file = folder.resolve("keys");
    String options =
        "-genkeypair -alias a -keyalg EC -dname CN=b -ext san=ip:127.0.0.1 -storepass secret";
    List<String> command = new ArrayList<>(List.of(options.split(" ")));
    command.addFirst(System.getProperty("java.home") + "/bin/keytool");
    command.addAll(List.of("-keystore", file.toString()));
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    KeyStore keys = KeyStore.getInstance(file.toFile(), "secret".toCharArray());
    KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
    managers.init(keys, "secret".toCharArray());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), null, null);
    bucket = new MockBucket(tls);
    certificate = Base64.getMimeEncoder().encodeToString(keys.getCertificate("a").getEncoded());
    certificate = "-----BEGIN CERTIFICATE-----\n" + certificate + "\n-----END CERTIFICATE-----\n";
  }

  @AfterAll
  static void stop() {
    bucket.close();
  }

  private Path trust() throws IOException {
    Path bundle = Files.writeString(folder.resolve("ca"), certificate);
    environment.put("AWS_CA_BUNDLE", bundle.toString());
    return bundle;
  }

  private void use() throws IOException {
    try (Store store = Aws.open("s3://b", environment)) {
      store.put("a", new byte[100_000]);
      assertThat(StoreContract.read(store, "a")).hasSize(100_000);
    }
  }

  @Test
  void anUnknownCaIsRefused() {
    assertThatIOException().isThrownBy(this::use).withMessageContaining("certification path");
  }

  @Test
  void theBundleIsReloadedUnlessItIsInvalid() throws IOException {
    Path bundle = trust();
    List<String> log = new CopyOnWriteArrayList<>();
    try (Store store = Aws.open("s3://b", environment, log::add)) {
      Files.writeString(bundle, "");
      store.list("");
      Files.writeString(bundle, certificate);
      store.list("");
    }
    assertThat(log).hasSize(2).endsWith("Reloaded AWS_CA_BUNDLE");
    assertThat(log.getFirst()).contains("no certificate");
  }

  @Test
  void httpsGoesThroughTheProxyUnlessItIsExempt() throws IOException {
    trust();
    try (ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread.startVirtualThread(() -> accept(proxy));
      environment.put("HTTPS_PROXY", "http://me:p%40ss@127.0.0.1:" + proxy.getLocalPort());
      use();
      assertThat(tunnels)
          .hasSize(2)
          .containsOnly("CONNECT 127.0.0.1:" + bucket.port() + " HTTP/1.1");
      environment.put("NO_PROXY", "example.com, 127.0.0.0/8");
      use();
      assertThat(tunnels).hasSize(2);
    }
  }

  @Test
  void anUnusableProxyIsNotBypassed() {
    environment.put("https_proxy", "socks5://me:hunter2@127.0.0.1:1");
    assertThatIOException()
        .isThrownBy(this::use)
        .withMessageContaining("must have the form")
        .withMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @CsvSource({
    "*, s3.example.com, true",
    "Example.com, s3.example.com, true",
    ".example.com, example.com, true",
    "*.example.com, b.s3.example.com, true",
    "ample.com, example.com, false",
    "'', example.com, false",
    "example.com:443, example.com, true",
    "example.com:443, example.com:9000, false",
    "10.0.0.0/8, 10.1.2.3, true",
    "10.0.0.0/16, 10.1.2.3, false",
    "2.3, 10.1.2.3, false",
    "::1, [::1]:9000, true",
    "fd00::/8, [fd12::1], true"
  })
  void noProxyMatchesDomainsAndRanges(String list, String host, boolean covered) {
    assertThat(NoProxy.covers(list, URI.create("https://" + host))).isEqualTo(covered);
  }

  private void accept(ServerSocket proxy) {
    try {
      while (true) {
        Socket client = proxy.accept();
        Thread.startVirtualThread(() -> tunnel(client));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void tunnel(Socket client) {
    String login = "Basic " + Base64.getEncoder().encodeToString("me:p@ss".getBytes(ISO_8859_1));
    try (client) {
      String header = FaultyProxy.readHeader(client.getInputStream());
      if (!header.contains(login)) {
        String demand = "HTTP/1.1 407 No\r\nProxy-Authenticate: Basic realm=\"p\"\r\n\r\n";
        client.getOutputStream().write(demand.getBytes(ISO_8859_1));
        return;
      }
      tunnels.add(header.lines().findFirst().orElseThrow());
      try (Socket server = new Socket(InetAddress.getLoopbackAddress(), bucket.port())) {
        client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(ISO_8859_1));
        Thread.startVirtualThread(() -> copy(client, server));
        copy(server, client);
      }
    } catch (IOException e) {
      tunnels.add(e.toString());
    }
  }

  private static void copy(Socket from, Socket to) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException closed) {
      // The other direction has ended.
    }
  }
}
