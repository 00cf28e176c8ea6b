package io.vigil.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.DataNode;
import io.vigil.it.Failover;
import io.vigil.it.Resp;
import io.vigil.it.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A client that goes on writing to keys all over a cluster, while slots move and primaries die. All
 * that it was told to be written must be there in the end.
 */
final class ClusterLoad implements AutoCloseable {
  private static final int KEYS = 120;
  private static final int MOVED_SLOTS = 20;

  private final Failover.Writer writer;
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private final List<Exception> failures = new ArrayList<>();
  private final Thread thread;
  private volatile boolean ended;
  private volatile long rounds;

  /** How a client reads. */
  @FunctionalInterface
  interface Reader {
    String get(String key) throws Exception;
  }

  private ClusterLoad(Failover.Writer writer) {
    this.writer = writer;
    this.thread = new Thread(this::write, "load");
    thread.start();
  }

  private void write() {
    for (long round = 1; !ended; round++) {
      boolean whole = true;
      for (int i = 0; i < KEYS && !ended; i++) {
        whole &= set("load:" + i, Long.toString(round));
      }
      // A key that is new to an open slot must be sent to where the slot goes.
      for (int i = 0; i < KEYS && !ended; i += 10) {
        whole &= set("{load:" + i + "}:" + round, "new");
      }
      rounds += whole ? 1 : 0;
      Await.pause();
    }
  }

  private boolean set(String key, String value) {
    try {
      writer.set(key, value);
      acknowledged.put(key, value);
      return true;
    } catch (Exception e) {
      synchronized (failures) {
        failures.add(e);
      }
      return false;
    }
  }

  /** Waits until all keys have been written once more, without any failure. */
  void awaitRound() {
    long before = rounds;
    // One round may have begun before the call.
    Await.until("all keys are written", TestCluster.PATIENCE, () -> rounds >= before + 2);
  }

  @Override
  public void close() throws IOException {
    ended = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  /**
   * Moves slots from the first primary to the second, by themselves and by hand, while a client
   * writes to them before, during and after; none of its writes may fail or be lost.
   */
  static void assertSlotsMove(TestCluster cluster, Failover.Writer writer, Reader reader)
      throws Exception {
    ClusterLoad load = new ClusterLoad(writer);
    try (load) {
      migrate(cluster, load);
      List<Integer> slots = slotsOf(cluster.node(0));
      open(cluster, slots);
      load.awaitRound();
      close(cluster, slots);
      load.awaitRound();
      assertThat(cluster.node(1).call("GET", "load:" + keyIn(slots))).doesNotContain("MOVED");
    }
    load.assertNothingIsMissing(reader);
  }

  /** Half of the first primary's slots go to the second and come back. */
  private static void migrate(TestCluster cluster, ClusterLoad load) throws IOException {
    for (int way = 0; way < 2; way++) {
      load.awaitRound();
      DataNode source = cluster.node(way);
      String target = TestCluster.id(cluster.node(1 - way));
      TestCluster.expectOk(
          source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", "2729", "NODE", target);
      Await.until(
          "the slots have moved",
          TestCluster.PATIENCE,
          () -> source.call("CLUSTER", "NODES").lines().noneMatch(ClusterLoad::keepsFirstSlot));
    }
    load.awaitRound();
  }

  private static boolean keepsFirstSlot(String line) {
    return line.contains("myself") && line.contains(" 0-");
  }

  private void assertNothingIsMissing(Reader reader) throws Exception {
    assertThat(failures).isEmpty();
    for (Map.Entry<String, String> entry : new TreeMap<>(acknowledged).entrySet()) {
      assertThat(reader.get(entry.getKey())).as(entry.getKey()).isEqualTo(entry.getValue());
    }
  }

  private static int keyIn(List<Integer> slots) {
    int key = 0;
    while (!slots.contains(TestCluster.slot("load:" + key))) {
      key++;
    }
    return key;
  }

  /** Some slots of a node that the load writes to. */
  private static List<Integer> slotsOf(DataNode node) throws IOException {
    List<Integer> slots = new ArrayList<>();
    for (int i = 0; i < KEYS && slots.size() < MOVED_SLOTS; i++) {
      int slot = TestCluster.slot("load:" + i);
      boolean here = !node.call("CLUSTER", "COUNTKEYSINSLOT", Integer.toString(slot)).equals("0");
      if (here && !slots.contains(slot)) {
        slots.add(slot);
      }
    }
    return slots;
  }

  /** Sends the keys of slots on their way; until the slots are closed, clients are asked to ask. */
  private static void open(TestCluster cluster, List<Integer> slots) throws IOException {
    DataNode source = cluster.node(0);
    DataNode target = cluster.node(1);
    String port = Integer.toString(target.port());
    String sourceId = TestCluster.id(source);
    String targetId = TestCluster.id(target);
    for (int number : slots) {
      String slot = Integer.toString(number);
      TestCluster.expectOk(target, "CLUSTER", "SETSLOT", slot, "IMPORTING", sourceId);
      TestCluster.expectOk(source, "CLUSTER", "SETSLOT", slot, "MIGRATING", targetId);
      List<String> words = new ArrayList<>(List.of("MIGRATE", "127.0.0.1", port, "", "0"));
      words.addAll(List.of("" + Await.PATIENCE_MS, "KEYS"));
      Resp.ask(source.port(), "CLUSTER", "GETKEYSINSLOT", slot, "1000")
          .elements()
          .forEach(key -> words.add(key.utf8()));
      assertThat(source.call(words.toArray(String[]::new))).isEqualTo("OK");
    }
  }

  private static void close(TestCluster cluster, List<Integer> slots) throws IOException {
    String targetId = TestCluster.id(cluster.node(1));
    for (int slot : slots) {
      String word = Integer.toString(slot);
      TestCluster.expectOk(cluster.node(1), "CLUSTER", "SETSLOT", word, "NODE", targetId);
      TestCluster.expectOk(cluster.node(0), "CLUSTER", "SETSLOT", word, "NODE", targetId);
    }
  }

  /**
   * Kills the first primary while a client writes; it must write everywhere again once the replica
   * has taken over, and then nothing may be lost.
   */
  static void assertWritesGoOnAfterDeath(TestCluster cluster, Failover.Writer writer, Reader reader)
      throws Exception {
    ClusterLoad load = new ClusterLoad(writer);
    try (load) {
      load.awaitRound();
      cluster.kill(cluster.node(0));
      cluster.awaitPrimary(cluster.node(3));
      load.awaitRound();
    }
    for (int i = 0; i < KEYS; i++) {
      String key = "load:" + i;
      assertThat(reader.get(key)).as(key).isEqualTo(load.acknowledged.get(key));
    }
  }
}
