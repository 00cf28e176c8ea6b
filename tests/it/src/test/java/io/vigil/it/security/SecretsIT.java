package io.vigil.it.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.vigil.it.Await;
import io.vigil.it.Certificates;
import io.vigil.it.DataNode;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.SentinelProcess;
import io.vigil.transport.TlsClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Passwords stay out of the process list, and protect the HTTP port. */
@Tag("extended")
class SecretsIT {
  @TempDir Path folder;

  private static String commandLine(long pid) throws IOException {
    return Files.readString(Path.of("/proc/" + pid + "/cmdline"), ISO_8859_1).replace('\0', ' ');
  }

  @Test
  void optionsLoseTheirSecrets() throws IOException {
    String[] options =
        ("--PrimaryAuth|--secret-1|--tls-key-file-pass secret-2|--user|app|on|-@all|>secret-3"
                + "|--rename-command|DEBUG|secret-4|--vigil-http-password|secret-5|--maxmemory|9mb")
            .split("\\|");
    try (DataNode node = DataNode.ours(folder, options)) {
      assertThat(commandLine(node.pid())).doesNotContain("secret-").contains("--maxmemory 9mb");
      assertThat(node.call("AUTH", "app", "secret-3")).isEqualTo("OK");

      String port = Integer.toString(node.port());
      Process cli =
          new ProcessBuilder(
                  Programs.cli(), "-p", port, "--user", "default", "-a", "secret-6", "monitor")
              .start();
      try (BufferedReader output = cli.inputReader()) {
        assertThat(output.readLine()).isEqualTo("OK");
        assertThat(commandLine(cli.pid())).doesNotContain("secret-").contains("-a monitor");
      } finally {
        cli.destroyForcibly();
      }
    }
  }

  /** With {@code trusted} over HTTPS, from a server that has this certificate. */
  private String get(int port, String trusted, String path, String authorization)
      throws IOException {
    String ca = trusted == null ? null : folder.resolve(trusted + ".crt").toString();
    try (Socket plain = new Socket("127.0.0.1", port);
        Socket socket =
            ca == null
                ? plain
                : new TlsClient(new TlsClient.Options(null, ca, null, false, null, null, null))
                    .over(plain)) {
      socket.setSoTimeout(Await.PATIENCE_MS);
      String header = authorization == null ? "" : "Authorization: " + authorization + "\r\n";
      String request = "GET " + path + " HTTP/1.0\r\n" + header + "\r\n";
      socket.getOutputStream().write(request.getBytes(ISO_8859_1));
      return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }

  @Test
  @Tag("slow")
  void noRouteShowsAKeyAValueOrAPassword() throws IOException {
    try (GroupProcesses first = new GroupProcesses(folder, 1);
        GroupProcesses second = new GroupProcesses(folder, 1)) {
      int port = first.ports.getFirst();
      for (GroupProcesses shard : List.of(first, second)) {
        shard.with("--vigil-shards", "127.0.0.1:" + port, "--maxmemory", "30mb");
        shard.with("--slowlog-log-slower-than", "0").start();
      }
      awaitStatus(port, "shards:2");
      awaitStatus(port, "state:balanced");
      awaitConsole(port, "findings");
      for (String command :
          List.of(
              "SET canary-key canary-value",
              "INCR canary-key",
              "canary-command canary-argument",
              "CLIENT SETNAME canary-client",
              "PUBLISH canary-channel canary-message",
              "ACL SETUSER audited on >canary-password ~*",
              "AUTH audited canary-wrong",
              "AUTH canary-mistyped canary-wrong",
              "EVAL return{err=KEYS[1]..'\\32locked'} 1 canary-key",
              "SETRANGE canary-large 26500000 canary-value")) {
        GroupProcesses.ask(port, command.split(" "));
      }
      awaitStatus(port, "balancing cannot split");
      awaitStatus(port, "canary-large");
      awaitConsole(port, "cmd=ACL SETUSER audited");

      for (int node : List.of(port, second.ports.getFirst())) {
        awaitConsole(node, "balancing cannot split");
        for (String path :
            List.of(
                "/",
                "/metrics",
                "/console/status",
                "/console/history",
                "/health",
                "/ready",
                "/live",
                "/primary",
                "/replica",
                "/unknown")) {
          assertThat(get(GroupProcesses.httpPort(node), null, path, null))
              .as(path)
              .startsWith("HTTP/1.1")
              .doesNotContain("canary", GroupProcesses.PASSWORD);
        }
      }
    }
  }

  private static void awaitStatus(int port, String text) {
    Await.until(
        text,
        Await.PATIENCE,
        () -> GroupProcesses.ask(port, "SHARDS", "STATUS").utf8().contains(text));
  }

  private void awaitConsole(int port, String text) {
    Await.until(
        text + " in the console",
        Await.PATIENCE,
        () -> get(GroupProcesses.httpPort(port), null, "/console/status", null).contains(text));
  }

  private static String basic(String pair) {
    return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(ISO_8859_1));
  }

  @Test
  void onlyProbesNeedNoPassword() throws IOException {
    int port = Ports.block(1);
    try (DataNode node =
        DataNode.ours(folder, "--vigil-http-port", "" + port, "--vigil-http-password", "a:b c")) {
      for (String probe : List.of("/health", "/ready", "/live", "/primary")) {
        assertThat(get(port, null, probe, null)).startsWith("HTTP/1.1 200");
      }
      assertThat(get(port, null, "/replica", null)).startsWith("HTTP/1.1 503");
      for (String path : List.of("/metrics", "/", "/console/status")) {
        assertThat(get(port, null, path, null)).startsWith("HTTP/1.1 401").contains("Basic realm");
        assertThat(get(port, null, path, basic("any:a:b c"))).startsWith("HTTP/1.1 200");
        assertThat(get(port, null, path, "bearer a:b c")).startsWith("HTTP/1.1 200");
      }
      for (String wrong : List.of("Bearer", "Bearer a:b", "Basic !", basic("a:b c"), basic(":"))) {
        assertThat(get(port, null, "/metrics", wrong)).as(wrong).startsWith("HTTP/1.1 401");
      }
      node.call("CONFIG", "SET", "vigil-http-password", "");
      assertThat(get(port, null, "/metrics", null)).startsWith("HTTP/1.1 200");
    }
  }

  /** Writes a key and its certificate into one file. */
  private String certify(String name) throws Exception {
    String request = "req -x509 -newkey ed25519 -nodes -subj /CN=@ -keyout @.crt -out @.crt";
    Certificates.openssl(folder, request.replace("@", name));
    return folder.resolve(name + ".crt").toString();
  }

  @Test
  void httpsFollowsTheConfiguration() throws Exception {
    int port = Ports.block(1);
    try (DataNode node = DataNode.ours(folder, "--vigil-http-port", "" + port)) {
      assertThat(node.call("CONFIG", "SET", "vigil-http-tls", "yes")).contains("TLS configuration");
      assertThat(get(port, null, "/health", null)).startsWith("HTTP/1.1 200");
      for (String name : List.of("first", "second")) {
        String file = certify(name);
        assertThat(
                node.call(
                    "CONFIG",
                    "SET",
                    "tls-cert-file",
                    file,
                    "tls-key-file",
                    file,
                    "vigil-http-tls",
                    "yes"))
            .isEqualTo("OK");
        assertThat(get(port, name, "/metrics", null)).contains("redis_up 1");
      }
      assertThatIOException().isThrownBy(() -> get(port, "first", "/health", null));
    }
  }

  @Test
  @Tag("slow")
  void aSentinelServesHttpsWithAPassword() throws Exception {
    int port = Ports.block(1);
    String file = certify("own");
    try (SentinelProcess sentinel =
        SentinelProcess.ours(
            folder,
            "vigil-http-port " + port,
            "vigil-http-tls yes",
            "vigil-http-password secret",
            "tls-cert-file " + file,
            "tls-key-file " + file)) {
      assertThat(sentinel.call("PING")).isEqualTo("PONG");
      assertThat(get(port, "own", "/health", null)).startsWith("HTTP/1.1 200");
      assertThat(get(port, "own", "/metrics", null)).startsWith("HTTP/1.1 401");
      assertThat(get(port, "own", "/metrics", "Bearer secret")).contains("redis_up 1");
    }
  }
}
