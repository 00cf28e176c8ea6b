package io.vigil.it.persistence;

import static io.vigil.it.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The append-only file of real processes: killed ones, and stock Redis on the same files. */
@Tag("extended")
class AppendOnlyFileIT {
  private static final List<String> AS_REDIS_7 = List.of("VIGIL_REDIS_VERSION=7");

  private static final int WRITERS = 4;

  @TempDir Path folder;

  private static void awaitRewrite(DataNode node) {
    Await.until(
        () -> "no rewrite runs; the server said:\n" + node.output(),
        PATIENCE,
        () ->
            node.info("aof_rewrite_in_progress").equals("0")
                && node.info("aof_rewrite_scheduled").equals("0"));
  }

  private static void write(DataNode node, String prefix) throws IOException {
    try (Client client = new Client(node.port())) {
      for (int i = 0; i < 200; i++) {
        String n = Integer.toString(i);
        client.call("SET", prefix + "string:" + i, "\r\n\0" + "x".repeat(i * 10));
        client.call("RPUSH", prefix + "list", n, "item " + i);
        client.call("HSET", prefix + "hash", "field" + i, n);
        client.call("SADD", prefix + "set", n);
        client.call("ZADD", prefix + "zset", i + ".5", "member" + i);
        client.call("XADD", prefix + "stream", "*", "n", n);
        client.call("XADD", prefix + "groups", i + 1 + "-1", "n", n, "m", "1");
      }
      client.call("SADD", prefix + "ints", "1", "2", "-3");
      client.call("XADD", prefix + "empty", "1-1", "a", "b");
      client.call("XDEL", prefix + "empty", "1-1");
      client.call("XDEL", prefix + "groups", "200-1");
      client.call("XGROUP", "CREATE", prefix + "groups", "group", "0");
      client.call("XGROUP", "CREATECONSUMER", prefix + "groups", "group", "idle");
      String[] read = {"XREADGROUP", "GROUP", "group", "bob", "STREAMS", prefix + "groups", ">"};
      assertThat(client.call(read)).contains("199-1");
      client.call("XACK", prefix + "groups", "group", "1-1");
      client.call("SELECT", "5");
      client.call("SET", prefix + "far", "1", "EX", "1000");
      client.call("SPOP", prefix + "none");
      client.call("EVAL", "redis.call('INCR', KEYS[1]) redis.call('INCR', KEYS[1])", "1", prefix);
      client.call(
          "FUNCTION",
          "LOAD",
          "REPLACE",
          "#!lua name=lib\nredis.register_function('f', function() return 1 end)");
    }
  }

  /** What the digest leaves out: streams but for their entries, and functions. */
  private static List<String> beside(DataNode node) throws IOException {
    return List.of(
        node.call("XINFO", "STREAM", "a:empty"),
        node.call("XINFO", "GROUPS", "a:groups"),
        node.call("XPENDING", "a:groups", "group"),
        node.call("XINFO", "GROUPS", "b:groups"),
        node.call("XPENDING", "b:groups", "group"),
        node.call("FCALL", "f", "0"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  @Tag("peer")
  void stockRedisGoesOnWithOurFilesAndWeWithIts(String dataFile) throws Exception {
    List<String> options =
        new ArrayList<>(
            List.of("--appendonly", "yes", "--save", "", "--aof-use-rdb-preamble", dataFile));
    String digest;
    List<String> beside;
    try (DataNode ours = DataNode.oursWith(AS_REDIS_7, folder, options.toArray(String[]::new))) {
      options.addAll(List.of("--dir", ours.folder().toString()));
      write(ours, "a:");
      ours.call("BGREWRITEAOF");
      awaitRewrite(ours);
      write(ours, "b:");
      digest = ours.digest();
      beside = beside(ours);
    }
    try (DataNode stock = DataNode.stock(folder, options.toArray(String[]::new))) {
      assertThat(stock.digest()).isEqualTo(digest);
      assertThat(beside(stock)).isEqualTo(beside);
      stock.call("BGREWRITEAOF");
      awaitRewrite(stock);
      write(stock, "c:");
      digest = stock.digest();
    }
    try (DataNode ours = DataNode.oursWith(AS_REDIS_7, folder, options.toArray(String[]::new))) {
      assertThat(ours.digest()).isEqualTo(digest);
      assertThat(beside(ours)).isEqualTo(beside);
    }
  }

  @Test
  void theCheckerAgreesWithAStartAndCanAcceptALostEnd() throws Exception {
    try (DataNode node = DataNode.ours(folder, "--appendonly", "yes", "--save", "")) {
      Path files = node.folder().resolve("appendonlydir");
      Path increment = files.resolve("appendonly.aof.1.incr.aof");
      Path base = files.resolve("appendonly.aof.1.base.rdb");
      Object[] check = {
        ServerProcess.script("vigil-check-aof"), files.resolve("appendonly.aof.manifest")
      };
      String fix = "echo y | \"$0\" --fix \"$1\"";
      node.call("SET", "key", "kept");
      byte[] shorter = Files.readAllBytes(increment);
      node.call("SET", "key", "lost");
      node.process().destroy();
      node.process().waitFor();
      Tool.run(folder, check).expect(0);

      byte[] whole = Files.readAllBytes(base);
      Files.write(base, new byte[0]);
      assertThat(Tool.run(folder, "sh", "-c", fix, check[0], check[1]).expect(1))
          .contains("base.rdb is empty");
      Files.write(base, whole);
      Files.write(increment, shorter);
      assertThat(Tool.run(folder, check).expect(1)).contains("instead of", "--fix");
      Tool.run(folder, "sh", "-c", fix, check[0], check[1]).expect(0);
      assertThat(node.startAgain().call("GET", "key")).isEqualTo("kept");
    }
  }

  /** Counts in a key of its own until the server is gone; notes the last answer. */
  private static Thread writer(int port, int number, AtomicLongArray answered) {
    return Thread.ofPlatform()
        .start(
            () -> {
              try (Client client = new Client(port)) {
                while (true) {
                  answered.set(number, Long.parseLong(client.call("INCR", "n:" + number)));
                }
              } catch (IOException | RuntimeException e) {
                assertThat(answered.get(number)).as("answers before " + e).isPositive();
              }
            });
  }

  @Test
  void aKillUnderLoadLosesNothingThatWasAnswered() throws Exception {
    AtomicLongArray answered = new AtomicLongArray(WRITERS);
    try (DataNode node =
        DataNode.ours(folder, "--appendonly", "yes", "--appendfsync", "always", "--save", "")) {
      node.call("DEBUG", "POPULATE", "100000");
      for (int round = 0; round < 3; round++) {
        List<Thread> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
          answered.set(i, 0);
          writers.add(writer(node.port(), i, answered));
        }
        Await.until(
            "every writer has answers",
            PATIENCE,
            () -> IntStream.range(0, WRITERS).allMatch(i -> answered.get(i) > 100));
        node.call("BGREWRITEAOF");
        long before = answered.get(0);
        // The kill comes before, within and after the end of the rewrite.
        Await.until("more", PATIENCE, () -> answered.get(0) > before);
        if (round > 0) {
          awaitRewrite(node);
        }
        node.kill();
        for (Thread writer : writers) {
          writer.join();
        }
        node.startAgain();
        for (int i = 0; i < WRITERS; i++) {
          long found = Long.parseLong(node.call("GET", "n:" + i));
          assertThat(found).isBetween(answered.get(i), answered.get(i) + 1);
        }
      }
    }
  }

  @Test
  void theFileOfAReplicaHoldsWhatItWasSent() throws Exception {
    String digest;
    Path files;
    try (DataNode primary = DataNode.ours(folder, "--save", "");
        DataNode replica = DataNode.ours(folder, "--appendonly", "yes", "--save", "")) {
      replica.call("SET", "own", "1");
      write(primary, "before:");
      replica.follow(primary);
      awaitRewrite(replica);
      write(primary, "after:");
      replica.awaitEqualTo(primary);
      digest = replica.digest();
      files = replica.folder();
      assertThat(primary.call("WAITAOF", "0", "1", "" + Await.PATIENCE_MS)).contains("1");
    }
    try (DataNode restarted =
        DataNode.ours(folder, "--appendonly", "yes", "--save", "", "--dir", files.toString())) {
      assertThat(restarted.digest()).isEqualTo(digest);
    }
  }
}
