package io.vigil.it.monitoring;

import static io.vigil.it.Await.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.vigil.it.Await;
import io.vigil.it.DataNode;
import io.vigil.it.DescriptorRoom;
import io.vigil.it.Ports;
import io.vigil.it.Resp;
import io.vigil.it.SentinelProcess;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What servers and Sentinels answer by HTTP. */
@Tag("extended")
class HttpIT {

  private final HttpClient client = HttpClient.newHttpClient();

  @TempDir Path folder;

  private HttpResponse<String> ask(String method, int port, String path) throws IOException {
    URI address = URI.create("http://127.0.0.1:" + port + path);
    HttpRequest request =
        HttpRequest.newBuilder(address).method(method, BodyPublishers.noBody()).build();
    try {
      return client.send(request, BodyHandlers.ofString());
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  private String answer(int port, String path) throws IOException {
    HttpResponse<String> response = ask("GET", port, path);
    return response.statusCode() + " " + response.body();
  }

  @Test
  void healthFollowsRoleAndLink() throws IOException {
    int ofPrimary = Ports.block(1);
    int ofReplica = Ports.block(1);
    try (DataNode replica =
        DataNode.ours(
            folder, "--save", "", "--bind", "127.0.0.1", "--vigil-http-port", "" + ofReplica)) {
      try (DataNode primary =
          DataNode.ours(folder, "--save", "", "--vigil-http-port", "" + ofPrimary)) {
        assertThat(answer(ofPrimary, "/health")).isEqualTo("200 primary\n");
        assertThat(answer(ofPrimary, "/primary")).isEqualTo("200 primary\n");
        assertThat(answer(ofPrimary, "/replica")).isEqualTo("503 this is a primary\n");
        replica.follow(primary);
        assertThat(answer(ofReplica, "/replica")).isEqualTo("200 replica\n");
        assertThat(answer(ofReplica, "/primary")).isEqualTo("503 this is a replica\n");
        primary.call("SET", "name", "vigil");
        assertThat(answer(ofPrimary, "/metrics"))
            .startsWith(
                "200 # HELP redis_up 1 while the process responds.\n"
                    + "# TYPE redis_up gauge\n"
                    + "redis_up 1\n")
            .contains("\nredis_db_keys{db=\"db0\"} 1\n")
            .contains("\nredis_commands_total{cmd=\"set\"} 1\n")
            .contains("\nredis_connected_slaves 1\n");
      }
      Await.until(
          "the replica misses its primary",
          PATIENCE,
          () -> answer(ofReplica, "/health").startsWith("503 replica: no link to "));
    }
  }

  @Test
  void aSentinelTellsOfWhatItWatches() throws IOException {
    int port = Ports.block(1);
    try (SentinelProcess sentinel =
        SentinelProcess.ours(
            folder, "sentinel monitor group 127.0.0.1 1 1", "vigil-http-port " + port)) {
      assertThat(sentinel.call("PING")).isEqualTo("PONG");
      assertThat(answer(port, "/health")).isEqualTo("200 sentinel\n");
      assertThat(answer(port, "/metrics"))
          .contains("\nredis_sentinel_masters 1\n")
          .contains("\nredis_sentinel_tilt 0\n")
          .contains("\nredis_sentinel_running_scripts 0\n")
          .contains("\nredis_sentinel_scripts_queue_length 0\n")
          .contains("\nredis_sentinel_simulate_failure_flags 0\n")
          .contains(
              "\n"
                  + "redis_sentinel_master_sentinels{master_name=\"group\",master_address=\"127.0.0.1:1\"}"
                  + " 1\n");
      assertThat(answer(port, "/ready")).isEqualTo("200 sentinel\n");
      assertThat(
              Resp.text(
                  sentinel.port(), "SENTINEL", "MONITOR", "é,status=x", "127.0.0.1", "1", "2"))
          .isEqualTo("OK");
      assertThat(answer(port, "/ready")).startsWith("503 sentinel: é,status=x: NOQUORUM");
      assertThat(answer(port, "/health")).isEqualTo("200 sentinel\n");
      assertThat(answer(port, "/metrics"))
          .contains(
              "_ckquorum_status{master_name=\"group\"} 1\n",
              "_ckquorum_status{master_name=\"é,status=x\"} 0\n");
    }
  }

  @Test
  void thePortMayMoveAndOtherQuestionsAreRefused() throws IOException {
    int first = Ports.block(1);
    int second = Ports.block(1);
    try (DataNode server = DataNode.ours(folder, "--save", "")) {
      assertThat(server.call("CONFIG", "SET", "vigil-http-port", "" + first)).isEqualTo("OK");
      assertThat(answer(first, "/")).startsWith("200 <!doctype html>");
      assertThat(answer(first, "/console/../console/main.js")).startsWith("404");
      assertThat(answer(first, "/other")).startsWith("404 the paths are /metrics, /health,");
      assertThat(ask("POST", first, "/health").statusCode()).isEqualTo(405);
      assertThat(ask("HEAD", first, "/health").body()).isEmpty();
      assertThat(server.call("CONFIG", "SET", "vigil-http-port", "" + server.port()))
          .startsWith("-ERR CONFIG SET failed");
      assertThat(answer(first, "/health")).isEqualTo("200 primary\n");
      assertThat(server.call("CONFIG", "SET", "vigil-http-port", "" + second)).isEqualTo("OK");
      assertThat(answer(second, "/health")).isEqualTo("200 primary\n");
      assertThat(Ports.isFree(first)).isTrue();
    }
    try (DataNode taken = DataNode.ours(folder, "--save", "");
        DataNode refused = DataNode.oursThatFails(folder, "--vigil-http-port", "" + taken.port())) {
      assertThat(refused.process().onExit().join().exitValue()).isEqualTo(1);
      assertThat(refused.output())
          .contains("Could not listen for HTTP on *:" + taken.port() + ": Address already in use");
    }
  }

  @Test
  @Tag("slow")
  void fiveThousandIdleConnectionsDoNotShutOutHealth() throws Exception {
    DescriptorRoom.need(6000);
    String request = "GET /health HTTP/1.1\r\nHost: x\r\n";
    try (DataNode server =
        DataNode.oursWith(
            List.of("VIGIL_HEAP=48"),
            folder,
            "--save",
            "",
            "--maxclients",
            "100",
            "--tcp-backlog",
            "4096")) {
      for (String sent : List.of("", request, request + "\r\n")) {
        int port = Ports.block(1);
        assertThat(server.call("CONFIG", "SET", "vigil-http-port", "" + port)).isEqualTo("OK");
        List<Socket> idle = new ArrayList<>();
        try {
          while (idle.size() < 5000) {
            idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
            idle.getLast().getOutputStream().write(sent.getBytes(ISO_8859_1));
          }
          assertThat(answer(port, "/health")).as(sent).isEqualTo("200 primary\n");
        } finally {
          for (Socket socket : idle) {
            socket.close();
          }
        }
      }
    }
  }

  @Test
  void anIpv6WildcardDoesNotServeOtherIpv4Addresses() throws IOException {
    int port = Ports.block(1);
    try (DataNode server =
        DataNode.ours(
            folder, "--save", "", "--bind", "127.0.0.1 -::*", "--vigil-http-port", "" + port)) {
      assertThat(health("127.0.0.1", port)).isEqualTo(200);
      assertThatIOException()
          .isThrownBy(() -> health("127.0.0.2", port))
          .isNotInstanceOf(SocketTimeoutException.class);
      assertThat(server.call("CONFIG", "SET", "bind", "* -::*")).isEqualTo("OK");
      assertThat(health("127.0.0.2", port)).isEqualTo(200);
    }
  }

  private static int health(String host, int port) throws IOException {
    URI address = URI.create("http://" + host + ":" + port + "/health");
    HttpURLConnection http = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
    http.setReadTimeout((int) PATIENCE.toMillis());
    try {
      return http.getResponseCode();
    } finally {
      http.disconnect();
    }
  }

  @Test
  void anOptionalIpv6AddressIsSkippedWithoutIpv6() throws IOException {
    int port = Ports.block(1);
    List<String> noIpv6 = List.of("JAVA_TOOL_OPTIONS=-Djava.net.preferIPv4Stack=true");
    try (DataNode _ =
        DataNode.oursWith(
            noIpv6,
            folder,
            "--save",
            "",
            "--bind",
            "127.0.0.1 -::1",
            "--vigil-http-port",
            "" + port)) {
      assertThat(answer(port, "/health")).isEqualTo("200 primary\n");
    }
  }
}
