package io.vigil.it.monitoring;

import static io.vigil.it.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.vigil.it.Await;
import io.vigil.it.Certificates;
import io.vigil.it.Client;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP port of {@code vigil proxy}. */
@Tag("extended")
class ProxyHttpIT {
  /** A local address that the proxy's default {@code bind} leaves out, as it does a pod's. */
  private static final String OTHER_ADDRESS = "127.0.0.2";

  @TempDir Path folder;

  private final int port = Ports.block(2);
  private final int httpPort = port + 1;

  ProxyHttpIT() throws IOException {}

  /** The status and the body. */
  private String get(String host, String path, String password) throws IOException {
    var connection =
        (HttpURLConnection)
            URI.create("http://" + host + ":" + httpPort + path).toURL().openConnection();
    connection.setRequestProperty("Authorization", "Bearer " + password);
    int status = connection.getResponseCode();
    try (InputStream body =
        status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
      return status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String get(String path) throws IOException {
    return get("127.0.0.1", path, "none");
  }

  private ServerProcess startProxy(GroupProcesses group, String options) throws IOException {
    return group.startProxy(port, ("--vigil-http-port " + httpPort + " " + options).split(" "));
  }

  @Test
  void healthFollowsTheGroupAndLivenessDoesNot() throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder, 1).withoutPassword();
        ServerProcess proxy =
            startProxy(group, "--vigil-group-client-timeout 200 --vigil-group-outage-errors yes")
                .awaitReady();
        Client client = new Client(port)) {
      assertThat(get(OTHER_ADDRESS, "/live", "none")).isEqualTo("200 live\n");
      assertThatIOException().isThrownBy(() -> new Socket(OTHER_ADDRESS, port).close());
      assertThat(get("/health")).startsWith("503 proxy: no node that this proxy reaches");
      assertThat(client.call("GET", "hot:k")).contains("MASTERDOWN");
      assertThat(get("/metrics").lines())
          .contains(
              "vigil_proxy_has_primary 0",
              "vigil_proxy_connected_clients 1",
              "vigil_proxy_refused_commands_total{err=\"MASTERDOWN\"} 1",
              "vigil_proxy_refused_commands_total{err=\"INDOUBT\"} 0")
          .noneMatch(line -> line.startsWith("redis_"));

      group.with("--vigil-group-near-cache", "hot:").start();
      Await.until("health", PATIENCE, () -> get("/health").equals("200 proxy\n"));
      try (Client reader = new Client(port)) {
        Await.until(
            "a hit",
            PATIENCE,
            () -> {
              reader.call("GET", "hot:k");
              return !get("/metrics").contains("\nvigil_proxy_near_cache_hits_total 0\n");
            });
      }
      assertThat(get("/metrics").lines()).contains("vigil_proxy_has_primary 1");
      assertThat(get("/ready")).isEqualTo("200 proxy\n");
      assertThat(get("/primary")).isEqualTo("503 this is a proxy\n");
      assertThat(get("/")).startsWith("404");
      assertThat(get("/console/status")).startsWith("404");

      ServerProcess.stop(group.process(group.ports.getFirst()).pid());
      Await.until("an outage", PATIENCE, () -> get("/health").startsWith("503"));
      assertThat(get("/live")).isEqualTo("200 live\n");
      proxy.signal("TERM");
      assertThat(proxy.awaitExit()).isZero();
    }
  }

  @Test
  void bindAndThePasswordApply() throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder, 1);
        ServerProcess proxy =
            startProxy(group, "--bind 127.0.0.1 --vigil-http-password sesame").awaitReady()) {
      assertThatIOException().isThrownBy(() -> new Socket(OTHER_ADDRESS, httpPort).close());
      assertThat(get("/live")).startsWith("200");
      assertThat(get("/metrics")).startsWith("401");
      assertThat(get("127.0.0.1", "/metrics", "sesame")).startsWith("200");
      assertThat(Files.readString(Path.of("/proc/" + proxy.pid() + "/cmdline")))
          .doesNotContain("sesame");
    }
  }

  @Test
  @Tag("peer")
  @Tag("slow")
  void httpsNeedsACertificate() throws IOException {
    Certificates.selfSigned(folder, "a");
    String https = "--bind 127.0.0.1 --vigil-http-tls yes";
    try (GroupProcesses group = new GroupProcesses(folder, 1)) {
      try (ServerProcess proxy = startProxy(group, https)) {
        assertThat(proxy.awaitExit()).isOne();
        assertThat(proxy.output()).contains("No tls-cert-file configured");
      }
      try (ServerProcess _ =
          startProxy(group, https + " --tls-cert-file a.crt --tls-key-file a.key").awaitReady()) {
        assertThat(
                Tool.run(
                        folder,
                        "curl",
                        "-sS",
                        "--insecure",
                        "--noproxy",
                        "*",
                        "https://127.0.0.1:" + httpPort + "/metrics")
                    .expect(0))
            .contains("\nvigil_tls_cert_expires_in_seconds ");
      }
    }
  }
}
