package io.vigil.it.upgrade;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.GroupProcesses;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;

/**
 * A writer and a subscriber on one node or proxy. The writer increments a counter and publishes its
 * value. Every increment must apply exactly once, and messages must arrive in order and at most
 * once. While the subscriber stays connected, it must get every acknowledged message.
 */
final class UpgradeLoad implements AutoCloseable {
  private static final int PAUSE_MS = 10;

  /** Shards have three times the writers, whose load would starve each node that restarts. */
  private static final int PAUSE_WITH_SHARDS_MS = 100;

  final int port;
  private final int pauseMs;
  private final NavigableSet<Long> acknowledged = new ConcurrentSkipListSet<>();
  private final String name;
  private final Queue<String> faults = new ConcurrentLinkedQueue<>();
  private final Thread writer;
  private volatile boolean running = true;
  private volatile boolean restarting;
  private volatile boolean crashing;
  private volatile long written;
  private volatile long received;

  UpgradeLoad(int port, String hashTag) {
    this.port = port;
    this.pauseMs = hashTag.isEmpty() ? PAUSE_MS : PAUSE_WITH_SHARDS_MS;
    this.name = hashTag + "through-" + port;
    writer = Thread.ofPlatform().daemon().start(() -> reconnect(this::write, true));
    Thread.ofPlatform().daemon().start(() -> reconnect(this::listen, false));
  }

  /** Until the next {@link #awaitProgress}, the writer may be closed between commands. */
  void expectShutdown() {
    restarting = true;
  }

  /** The same, and the increment in flight may apply without a reply. */
  void expectCrash() {
    restarting = true;
    crashing = true;
  }

  /** Waits until a new increment has reached the subscriber. */
  void awaitProgress(String step) {
    long before = written;
    String what = name + " after " + step;
    Await.until(what, Await.PATIENCE, () -> received > before + 1 || !faults.isEmpty());
    assertThat(faults).as(what).isEmpty();
    restarting = false;
    crashing = false;
  }

  /** Stops the writer, and compares the stored counter with its last reply. */
  void verify() throws IOException {
    running = false;
    Await.until("the end of " + name, Await.PATIENCE, () -> !writer.isAlive());
    assertThat(faults).as(name).isEmpty();
    assertThat(GroupProcesses.ask(port, "GET", name).utf8()).isEqualTo(Long.toString(written));
  }

  private interface Work {
    void run(Client client) throws IOException;
  }

  private void reconnect(Work work, boolean mustStayOpen) {
    while (running) {
      try (Client client = new Client(port)) {
        String reply = client.call("AUTH", PASSWORD);
        if (reply.equals("OK")) {
          work.run(client);
        } else {
          faults.add("AUTH: " + reply);
        }
      } catch (IOException e) {
        if (mustStayOpen && !restarting) {
          faults.add("closed at " + written + ": " + e);
        }
      }
      Await.pause();
    }
  }

  private void write(Client client) throws IOException {
    while (running) {
      String reply = client.call("INCR", name);
      if (reply.equals("" + (written + 1)) || crashing && reply.equals("" + (written + 2))) {
        written = Long.parseLong(reply);
        String published = client.call("PUBLISH", name, reply);
        if (published.startsWith("-")) {
          faults.add("PUBLISH: " + published);
        } else {
          acknowledged.add(written);
        }
      } else if (!restarting || !reply.startsWith("-LOADING")) {
        faults.add("INCR of " + written + ": " + reply);
        return;
      }
      Await.sleep(pauseMs);
    }
  }

  private void listen(Client client) throws IOException {
    String reply = client.call("SUBSCRIBE", name);
    if (!reply.startsWith("[subscribe")) {
      if (!restarting || !reply.startsWith("-LOADING")) {
        faults.add("SUBSCRIBE: " + reply);
      }
      return;
    }
    long subscribedAt = written;
    while (running) {
      String message = Client.text(client.receive());
      String value = message.replaceFirst("\\[message, " + Pattern.quote(name) + ", (\\d+)]", "$1");
      if (value.equals(message) || Long.parseLong(value) <= received) {
        faults.add("after message " + received + ": " + message);
        return;
      }
      long number = Long.parseLong(value);
      Long expected = acknowledged.higher(Math.max(subscribedAt, received));
      if (expected != null && expected < number) {
        faults.add("message " + expected + " was dropped; the next was " + number);
      }
      received = number;
    }
  }

  @Override
  public void close() {
    running = false;
  }
}
