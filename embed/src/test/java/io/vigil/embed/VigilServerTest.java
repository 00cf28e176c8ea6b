package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

class VigilServerTest {
  private static Jedis client(VigilServer server) {
    return new Jedis(server.host(), server.port(), 60_000);
  }

  @Test
  void serversLiveSideBySide() {
    try (VigilServer one = VigilServer.start();
        VigilServer other = VigilServer.start();
        Jedis toOne = client(one);
        Jedis toOther = new Jedis(other.uri())) {
      toOne.set("name", "one");
      assertThat(toOther.get("name")).isNull();
      assertThat(toOne.get("name")).isEqualTo("one");
    }
  }

  @Test
  void aServerWithoutDirectoryWritesNothingToAnyDisk() throws Exception {
    Path here = Path.of("").toAbsolutePath();
    List<Path> before = list(here);
    try (VigilServer server = VigilServer.builder().set("appendonly", "yes").start();
        Jedis client = client(server)) {
      client.set("name", "vigil");
      client.save();
      client.configRewrite();
      assertThat(list(here)).isEqualTo(before);
    }
    assertThat(list(here)).isEqualTo(before);
  }

  private static List<Path> list(Path directory) throws Exception {
    try (var files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  @Test
  void aDirectoryKeepsTheData(@TempDir Path directory) {
    VigilServer.Builder builder = VigilServer.builder().directory(directory.resolve("made/here"));
    try (VigilServer server = builder.start();
        Jedis client = client(server)) {
      client.set("name", "vigil");
    }
    try (VigilServer server = builder.start();
        Jedis client = client(server)) {
      assertThat(client.get("name")).isEqualTo("vigil");
    }
  }

  @Test
  @Tag("extended")
  void aFileFromRedisIsServedAsSoonAsTheStartReturns(@TempDir Path directory) throws Exception {
    String rdb = "REDIS0009\0\1k\1v\377" + "\0".repeat(8);
    Files.writeString(directory.resolve("dump.rdb"), rdb, StandardCharsets.ISO_8859_1);
    try (VigilServer server = VigilServer.builder().directory(directory).start();
        Jedis client = client(server)) {
      assertThat(client.info("clients")).contains("paused_actions:none");
      assertThat(client.get("k")).isEqualTo("v");
    }
  }

  @Test
  void aCloseThatCannotSaveSaysSo(@TempDir Path directory) throws Exception {
    Path data = directory.resolve("data");
    VigilServer server = VigilServer.builder().directory(data).set("appendonly", "no").start();
    try (Jedis client = client(server)) {
      client.set("name", "vigil");
    }
    Files.delete(data);
    assertThatThrownBy(server::close)
        .isInstanceOf(VigilException.class)
        .hasMessageContaining("the data of node " + server.address() + " could not be saved");
    assertThat(server.isRunning()).isFalse();
    server.close();
  }

  @Test
  void whatIsKilledComesBackWithWhatItsFilesHold() {
    try (VigilServer server = VigilServer.builder().set("appendonly", "yes").start()) {
      try (Jedis client = client(server)) {
        client.set("name", "vigil");
        server.kill();
        assertThatThrownBy(client::ping).isInstanceOf(JedisConnectionException.class);
      }
      assertThat(server.isRunning()).isFalse();
      server.restart();
      try (Jedis client = client(server)) {
        assertThat(client.get("name")).isEqualTo("vigil");
      }
    }
  }

  @Test
  void aSuspendedServerAnswersLater() {
    try (VigilServer server = VigilServer.start();
        Jedis patient = client(server);
        Jedis hasty = new Jedis(server.host(), server.port(), 100)) {
      patient.ping();
      server.suspend();
      assertThatThrownBy(hasty::ping).isInstanceOf(JedisConnectionException.class);
      assertThat(server.isRunning()).isTrue();
      server.resume();
      assertThat(patient.ping()).isEqualTo("PONG");
      server.suspend();
    }
  }

  @Test
  void shutdownEndsThatServerOnly() {
    try (VigilServer one = VigilServer.start();
        VigilServer other = VigilServer.start();
        Jedis toOne = client(one);
        Jedis toOther = client(other)) {
      toOne.shutdown();
      assertTimeoutPreemptively(Duration.ofSeconds(30), one.life()::awaitEnd);
      assertThat(one.isRunning()).isFalse();
      assertThat(one.failure()).isEmpty();
      assertThat(toOther.ping()).isEqualTo("PONG");
      one.restart();
      assertThat(one.isRunning()).isTrue();
    }
  }

  @Test
  void whatIsClosedStaysClosed() {
    VigilServer server = VigilServer.start();
    server.close();
    server.close();
    server.kill();
    server.suspend();
    assertThatThrownBy(server::restart).hasMessage("node " + server.address() + " is closed");
  }

  @Test
  void aBugEndsThatServerOnlyAndIsTold() {
    Queue<String> lines = new ConcurrentLinkedQueue<>();
    try (VigilServer server = VigilServer.builder().log(lines::add).start()) {
      AssertionError bug = new AssertionError("planted");
      bug.setStackTrace(new StackTraceElement[0]); // It is logged.
      assertThatThrownBy(
              () ->
                  Waiting.answer(
                      server.ask(
                          node -> {
                            throw bug;
                          })))
          .isInstanceOf(VigilException.class);
      server.kill();
      assertThat(server.failure()).containsSame(bug);
      assertThat(lines).anyMatch(line -> line.contains("bug in Vigil"));
      server.restart();
      assertThat(server.failure()).isEmpty();
    }
  }

  @Test
  void aWrongSettingIsNamed() {
    assertThatThrownBy(() -> VigilServer.builder().set("maxmemory-policy", "some").start())
        .isInstanceOf(VigilException.class)
        .hasMessageContaining("maxmemory-policy some: argument(s) must be one of the following:");
    assertThatThrownBy(() -> VigilServer.builder().set("maxmemry", "5").start())
        .hasMessageContaining("maxmemry 5: Bad directive or wrong number of arguments");
    assertThatThrownBy(() -> VigilServer.builder().set("daemonize", "yes"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("daemonize yes: a node is part of your process");
    assertThatThrownBy(() -> VigilServer.builder().port(70_000))
        .hasMessage("port 70000: must be from 1 to 65535");
  }

  @Test
  void aPortInUseIsNamed() throws Exception {
    try (ServerSocket taken = new ServerSocket(0)) {
      int port = taken.getLocalPort();
      assertThatThrownBy(() -> VigilServer.builder().port(port).start())
          .hasMessageContaining("127.0.0.1:" + port)
          .hasMessageContaining("Address already in use");
    }
  }

  @Test
  void settingsOfSeveralWordsArrive() {
    try (VigilServer server =
            VigilServer.builder()
                .set("user", "alice", "on", ">pass word", "~*", "+@all")
                .set("rename-command", "keys", "")
                .start();
        Jedis client = client(server)) {
      assertThat(client.auth("alice", "pass word")).isEqualTo("OK");
      assertThatThrownBy(() -> client.keys("*")).hasMessageContaining("unknown command");
    }
  }

  @Test
  void theHeapIsSharedWithinALimit() {
    try (VigilServer server = VigilServer.builder().maxMemoryBytes(8 << 20).start();
        Jedis client = client(server)) {
      byte[] value = new byte[1 << 20];
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 10; i++) {
                  client.set(new byte[] {(byte) i}, value);
                }
              })
          .isInstanceOf(JedisDataException.class)
          .hasMessageContaining("OOM");
      server.clear();
      client.set(new byte[] {1}, value);
    }
  }

  @Test
  void clearLeavesNoKeyFunctionOrScript() {
    try (VigilServer server = VigilServer.builder().set("requirepass", "secret").start();
        Jedis client = client(server)) {
      client.auth("secret");
      client.select(3);
      client.set("name", "vigil");
      client.functionLoad(
          "#!lua name=mine\nredis.register_function('one', function() return 1 end)");
      String script = client.scriptLoad("return 1");
      server.clear();
      assertThat(client.get("name")).isNull();
      assertThat(client.functionList()).isEmpty();
      assertThat(client.scriptExists(script)).isFalse();
    }
  }

  @Test
  void aScriptStoresAPriceAsItIsWritten() {
    try (VigilServer server = VigilServer.start();
        Jedis client = new Jedis(server.host(), server.port())) {
      client.eval("redis.call('SET', 'price', 19.99)");
      assertThat(client.get("price")).isEqualTo("19.99");
    }
  }
}
