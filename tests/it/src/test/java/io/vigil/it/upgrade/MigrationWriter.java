package io.vigil.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.SampleData;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Keeps adding hash fields with a TTL to three shards, on whichever node accepts them. */
final class MigrationWriter implements AutoCloseable {
  private static final List<String> KEYS = List.of("{b}live", "{c}live", "{a}live");

  private final List<ReplaceableNode> nodes;
  private final int[] nodeOfKey = new int[KEYS.size()];
  private final Client[] clientOfKey = new Client[KEYS.size()];
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final CompletableFuture<Void> task;
  private volatile boolean stopped;
  private volatile String lastReply = "";

  MigrationWriter(List<ReplaceableNode> nodes) {
    this.nodes = List.copyOf(nodes);
    task = CompletableFuture.runAsync(this::write, job -> Thread.ofPlatform().start(job));
  }

  private void write() {
    while (!stopped) {
      int number = acknowledged.get();
      lastReply =
          attempt(number, "HSETEX # PXAT " + SampleData.EXPIRY_MS + " FIELDS 1 " + number + " v");
      if (lastReply.equals("1")) {
        acknowledged.incrementAndGet();
      }
      if (!lastReply.equals("1") || number % 4 == 0) {
        Await.pause();
      }
    }
  }

  /** Sends a command for the key of a write; after an error the next node is tried. */
  private String attempt(int number, String command) {
    int key = number % KEYS.size();
    String reply;
    try {
      if (clientOfKey[key] == null) {
        clientOfKey[key] = new Client(nodes.get(nodeOfKey[key]).port);
      }
      reply = clientOfKey[key].call(command.replace("#", KEYS.get(key)).split(" "));
    } catch (IOException restarting) {
      reply = "-" + restarting;
    }
    if (reply.startsWith("-")) {
      disconnect(key);
      nodeOfKey[key] = (nodeOfKey[key] + 1) % nodes.size();
    }
    return reply;
  }

  private void disconnect(int key) {
    try (Client _ = clientOfKey[key]) {
      clientOfKey[key] = null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void awaitProgress() {
    int goal = acknowledged.get() + 4 * KEYS.size();
    Await.until(
        () -> "writes succeed: " + lastReply,
        Duration.ofSeconds(60),
        () -> acknowledged.get() >= goal);
  }

  /** Stops writing, checks every acknowledged write, and returns their keys. */
  List<String> verify() {
    awaitProgress();
    close();
    for (int number = 0; number < acknowledged.get(); number++) {
      assertThat(attempt(number, "HPEXPIRETIME # FIELDS 1 " + number))
          .as("write %d of %s", number, acknowledged)
          .isEqualTo("[" + SampleData.EXPIRY_MS + "]");
    }
    return KEYS;
  }

  @Override
  public void close() {
    stopped = true;
    task.join();
    for (int key = 0; key < KEYS.size(); key++) {
      disconnect(key);
    }
  }
}
