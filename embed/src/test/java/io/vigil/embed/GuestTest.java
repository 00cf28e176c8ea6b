package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.Security;
import java.security.cert.CertificateFactory;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** What belongs to the whole process stays as it is, whatever a node does. */
class GuestTest {
  private static final String DISABLED = "jdk.tls.disabledAlgorithms";

  @Test
  @Tag("extended")
  void aServerChangesNothingOfTheProcess(@TempDir Path folder) throws Exception {
    Path certificate = makeCertificate(folder);
    String disabled = Security.getProperty(DISABLED);
    Properties properties = (Properties) System.getProperties().clone();
    var handler = Thread.getDefaultUncaughtExceptionHandler();
    int tlsPort = freePort();
    try (VigilServer server =
            VigilServer.builder()
                .directory(folder.resolve("data"))
                .set("tls-port", Integer.toString(tlsPort))
                .set("tls-cert-file", certificate.toString())
                .set("tls-key-file", folder.resolve("key").toString())
                .set("tls-auth-clients", "no")
                .set("oom-score-adj", "yes")
                .start();
        SSLSocket socket =
            (SSLSocket)
                trusting(certificate).getSocketFactory().createSocket(server.host(), tlsPort);
        Jedis plain = new Jedis(server.host(), server.port(), 60_000)) {
      socket.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(socket.getInputStream().readNBytes(5)).asString().isEqualTo("+PONG");
      assertThat(plain.info("server")).contains("redis_version");
    }
    assertThat(Security.getProperty(DISABLED)).isEqualTo(disabled);
    assertThat(System.getProperties()).isEqualTo(properties);
    assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(handler);
  }

  @Test
  @Tag("extended")
  void aKeyThatNeedsTheOptionalLibraryNamesIt(@TempDir Path folder) throws Exception {
    Path certificate = makeCertificate(folder);
    Path key = folder.resolve("key");
    Files.writeString(key, Files.readString(key).replace("PRIVATE KEY", "EC PRIVATE KEY"));
    var builder =
        VigilServer.builder()
            .set("tls-port", Integer.toString(freePort()))
            .set("tls-cert-file", certificate.toString())
            .set("tls-key-file", key.toString())
            .set("tls-auth-clients", "no");
    assertThatThrownBy(builder::start).hasMessageContaining("org.bouncycastle:bcpkix-jdk18on");
  }

  private static int freePort() throws Exception {
    try (ServerSocket probe = new ServerSocket(0)) {
      return probe.getLocalPort();
    }
  }

  static Path makeCertificate(Path folder) throws Exception {
    String request =
        "openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out crt -subj /CN=localhost";
    Process openssl =
        new ProcessBuilder(request.split(" "))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    assertThat(openssl.waitFor()).isZero();
    return folder.resolve("crt");
  }

  static SSLContext trusting(Path certificate) throws Exception {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (InputStream file = Files.newInputStream(certificate)) {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      store.setCertificateEntry("x", factory.generateCertificate(file));
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
