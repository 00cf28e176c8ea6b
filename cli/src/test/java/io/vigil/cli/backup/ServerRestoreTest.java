package io.vigil.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.cli.backup.capture.Recording;
import io.vigil.core.config.ConfigError;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import io.vigil.server.ScratchNode;
import io.vigil.transport.client.Address;
import io.vigil.transport.client.RedisConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores into a node in this process that cannot simply take the data. */
class ServerRestoreTest {
  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('f', function() return 7 end)";

  @TempDir Path folder;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final ScratchNode node =
      new ScratchNode(0, UnaryOperator.identity(), warning -> {}, ended::completeExceptionally);
  private Restores tool;
  private Recording recording;
  private Recording.Feed feed;
  private String socket;
  private RedisConnection client;

  @BeforeEach
  void start() throws IOException {
    tool = new Restores(folder, folder.resolve("archive"));
    recording = new Recording(tool.archive);
    feed = recording.follow('a', 100).snapshot("old", "1");
    recording.settle();
    socket = folder.resolve("s").toString();
    Thread.ofPlatform().daemon().start(this::serve);
    assertThat(node.awaitLoaded()).isTrue();
    client = RedisConnection.open(new Address.Unix(socket));
  }

  private void serve() {
    try {
      node.open(folder, "port 0\nsave \"\"\nunixsocket " + socket, false);
    } catch (IOException | ConfigError e) {
      ended.completeExceptionally(e);
      node.stop();
    }
    node.run();
    ended.complete(null);
  }

  @AfterEach
  void stop() throws IOException {
    node.stop();
    ended.join();
    client.close();
    recording.close();
  }

  private int restore(String... options) throws IOException {
    recording.tick(0);
    List<String> all = new ArrayList<>(List.of("--at", "latest", "-s", socket));
    all.addAll(List.of(options));
    return tool.run("restore", all.toArray(String[]::new));
  }

  private void limitMemory(long roomBytes) throws IOException {
    long used = InfoFields.parse(client.call("INFO", "memory").utf8()).number("used_memory");
    assertThat(client.call("CONFIG", "SET", "maxmemory", "" + (used + roomBytes)).asText())
        .isEqualTo("OK");
  }

  @Test
  void withoutAnAnswerOrTheRightToFlushNothingIsChanged() throws IOException {
    client.call("FUNCTION", "LOAD", LIBRARY);
    assertThat(restore()).isOne();
    assertThat(tool.output).contains("--yes", "Nothing was changed.");

    client.call("ACL", "SETUSER", "default", "-flushall");
    assertThat(restore("--yes")).isOne();
    assertThat(tool.output).contains("refuses FLUSHALL", "Nothing was changed.");
    assertThat(client.call("FCALL", "f", "0")).isEqualTo(new Reply.Int(7));
  }

  @Test
  void theDocumentedRightsAreEnough() throws IOException {
    client.call("SET", "other", "1");
    client.call(
        "ACL SETUSER u on nopass ~* +info +select +restore +flushall +function|restore".split(" "));
    String[] login = {"--user", "u", "-a", "x", "--no-auth-warning", "--yes"};
    assertThat(restore(login)).as(tool.output).isZero();
    assertThat(client.call("KEYS", "*").elements()).map(Reply::utf8).containsExactly("old");
  }

  @Test
  void aFullServerIsEmptiedAndRestored() throws IOException {
    feed.writeWords(List.of("FUNCTION", "LOAD", LIBRARY));
    client.call("SETRANGE", "filler", "8000000", "x");
    limitMemory(-4_000_000);
    assertThat(restore("--yes")).as(tool.output).isZero();
    assertThat(client.call("KEYS", "*").elements()).map(Reply::utf8).containsExactly("old");
    assertThat(client.call("FCALL", "f", "0")).isEqualTo(new Reply.Int(7));
  }

  @Test
  void keysThatTheTargetEvictsAreNotCalledRestored() throws IOException {
    for (int i = 0; i < 80; i++) {
      feed.write("SETRANGE k" + i + " 100000 x");
    }
    client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    limitMemory(4_000_000);
    assertThat(restore("--yes")).as(tool.output).isOne();
    assertThat(tool.output).contains("evicted", "raise maxmemory", "incomplete");
  }
}
