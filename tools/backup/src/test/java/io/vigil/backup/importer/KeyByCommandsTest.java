package io.vigil.backup.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.base.Latin1;
import io.vigil.core.config.ConfigError;
import io.vigil.core.resp.Reply;
import io.vigil.server.ScratchNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads a key from a node in this process, restores the payload there, and compares the two. */
class KeyByCommandsTest {
  private static final byte[] KEY = Latin1.bytes("k");

  @TempDir Path folder;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final ScratchNode node =
      new ScratchNode(0, UnaryOperator.identity(), warning -> {}, ended::completeExceptionally);
  private RedisConnection client;

  @BeforeEach
  void start() throws IOException {
    String socket = folder.resolve("s").toString();
    Thread.ofPlatform().daemon().start(() -> serve(socket));
    assertThat(node.awaitLoaded()).isTrue();
    client = RedisConnection.open(new Address.Unix(socket));
  }

  private void serve(String socket) {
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
  }

  private Reply run(String command) throws IOException {
    return Refused.ifError(command, client.call(command.split(" ")));
  }

  /** Runs a command for more elements than a page has, with each number in place of #. */
  private void repeat(String command) throws IOException {
    for (int i = 1; i <= 450; i++) {
      run(command.replace("#", Integer.toString(i)));
    }
  }

  /** The queries must give the same for the original and the copy. */
  private void assertCopied(String type, String... queries) throws IOException {
    for (int version : new int[] {17, 81}) {
      byte[] payload = new KeyByCommands(client::call, KEY, version).payload(type).orElseThrow();
      List<byte[]> words = RedisConnection.words("RESTORE", "copy", "0", "REPLACE");
      Reply reply =
          client.call(List.of(words.get(0), words.get(1), words.get(2), payload, words.get(3)));
      assertThat(reply.asText()).isEqualTo("OK");
      for (String query : queries) {
        assertThat(run(query.formatted("copy"))).isEqualTo(run(query.formatted("k")));
      }
    }
    run("DEL k");
  }

  @Test
  void eachTypeIsCopied() throws IOException {
    run("SET k text");
    assertCopied("string", "GET %s");
    repeat("RPUSH k e#");
    assertCopied("list", "LRANGE %s 0 -1");
    repeat("SADD k m#");
    assertCopied("set", "SORT %s ALPHA");
    repeat("ZADD k #.1 m# inf top -inf bottom");
    assertCopied("zset", "ZRANGE %s 0 -1 WITHSCORES");
    repeat("HSET k f# v#");
    run("HPEXPIREAT k 4000000000000 FIELDS 1 f300");
    assertCopied("hash", "HLEN %s", "HMGET %s f1 f300 f450", "HPEXPIRETIME %s FIELDS 2 f1 f300");
    run("JSON.SET k $ {\"a\":[1,2.5,\"x\"]}");
    assertCopied("ReJSON-RL", "JSON.GET %s");
    assertThat(new KeyByCommands(client::call, KEY, 81).payload("pathhash")).isEmpty();
  }

  @Test
  void aBitmapKeepsItsBitsAndItsLength() throws IOException {
    for (String last : List.of("100003 0", "100007 1")) {
      repeat("SETBIT k #1 1");
      run("SETBIT k 70000 1");
      run("SETBIT k " + last);
      assertCopied("bitmap", "GET %s");
    }
  }

  @Test
  void aStreamKeepsItsGroups() throws IOException {
    repeat("XADD k #-# f# v other #");
    run("XGROUP CREATE k g 0");
    run("XGROUP CREATE k idle $");
    run("XREADGROUP GROUP g one COUNT 250 STREAMS k >");
    run("XREADGROUP GROUP g two COUNT 3 STREAMS k >");
    run("XDEL k 1-1 450-450");
    assertCopied("stream", "XRANGE %s - +", "XREVRANGE %s + -", "XINFO GROUPS %s", "XPENDING %s g");
    run("XGROUP CREATE k g $ MKSTREAM");
    assertCopied("stream", "XINFO STREAM %s FULL");
  }

  @Test
  void memberTtlsAreNeverDropped() throws IOException {
    run("SADD k m");
    for (Reply expiries :
        List.of(new Reply.Array(List.of(new Reply.Int(5))), new Reply.Failure("NOPERM no"))) {
      KeyByCommands.Server newer =
          command ->
              Arrays.equals(command.getFirst(), Latin1.bytes("SPEXPIRETIME"))
                  ? expiries
                  : client.call(command);
      assertThatThrownBy(() -> new KeyByCommands(newer, KEY, 17).payload("set"))
          .isInstanceOf(Refused.class)
          .hasMessageContaining("\"k\"");
    }
  }
}
