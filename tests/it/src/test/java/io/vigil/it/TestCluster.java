package io.vigil.it;

import io.vigil.core.base.KeySlot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Nodes of a cluster in processes of their own, ours or stock Redis.
 *
 * <p>The first nodes are primaries with equal shares of the slots, the others replicas: the first
 * of them of the first primary, and so on. Nodes wait long before they give one up, as machines of
 * tests are slow at times; only {@link #kill} makes them impatient.
 */
public final class TestCluster implements AutoCloseable {
  public static final Duration PATIENCE = Await.PATIENCE;
  private static final String PATIENT_MS = "8000";
  private static final String IMPATIENT_MS = Integer.toString(TestGroup.DOWN_AFTER_MS);

  /** Whose program a node runs. */
  public enum Maker {
    OURS,
    STOCK,
    REDIS_8,
    VALKEY_9
  }

  private final List<DataNode> nodes = new ArrayList<>();
  private int primaries;

  private TestCluster() {}

  /** Starts nodes that know nothing of each other. */
  public static TestCluster startApart(Path directory, Maker... makers) throws IOException {
    TestCluster cluster = new TestCluster();
    try {
      for (Maker maker : makers) {
        String[] options = {
          "--cluster-enabled", "yes", "--cluster-node-timeout", PATIENT_MS, "--save", ""
        };
        cluster.nodes.add(
            switch (maker) {
              case OURS -> DataNode.ours(directory, options);
              case STOCK -> DataNode.stock(directory, options);
              case REDIS_8 -> DataNode.of(Peer.REDIS_8, directory, options);
              case VALKEY_9 -> DataNode.of(Peer.VALKEY_9, directory, options);
            });
      }
      return cluster;
    } catch (IOException | RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  /** Starts a cluster, and waits until all nodes agree and the replicas are in step. */
  public static TestCluster start(Path directory, int primaries, Maker... makers)
      throws IOException {
    TestCluster cluster = startApart(directory, makers);
    try {
      cluster.join(primaries);
      return cluster;
    } catch (IOException | RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  /** Three primaries of ours, and a replica of the first. */
  public static TestCluster ours(Path directory) throws IOException {
    return start(directory, 3, Maker.OURS, Maker.OURS, Maker.OURS, Maker.OURS);
  }

  private void join(int primaries) throws IOException {
    this.primaries = primaries;
    for (int i = 0; i < nodes.size(); i++) {
      DataNode node = nodes.get(i);
      expectOk(node, "CLUSTER", "SET-CONFIG-EPOCH", Integer.toString(i + 1));
      if (i < primaries) {
        String first = Integer.toString(i * KeySlot.COUNT / primaries);
        String last = Integer.toString((i + 1) * KeySlot.COUNT / primaries - 1);
        expectOk(node, "CLUSTER", "ADDSLOTSRANGE", first, last);
      }
      expectOk(node, "CLUSTER", "MEET", "127.0.0.1", Integer.toString(nodes.getFirst().port()));
    }
    awaitAgreement();
    for (int i = primaries; i < nodes.size(); i++) {
      follow(nodes.get(i), nodes.get(i - primaries));
    }
  }

  /** Makes a node a replica, and waits until it is in step and all know of it. */
  public void follow(DataNode replica, DataNode primary) throws IOException {
    expectOk(replica, "CLUSTER", "REPLICATE", id(primary));
    awaitReplica(replica, primary);
  }

  /** Waits until a replica is in step with its primary and all know of it. */
  public void awaitReplica(DataNode replica, DataNode primary) throws IOException {
    replica.awaitLink();
    String id = id(replica);
    String primaryId = id(primary);
    awaitAll(
        "all know that port " + replica.port() + " follows port " + primary.port(),
        node -> line(node, id).contains("slave " + primaryId));
  }

  /** Waits until all nodes know each other and every slot is served. */
  public void awaitAgreement() {
    awaitAll(
        "all nodes agree",
        node -> {
          String info = node.call("CLUSTER", "INFO");
          return info.contains("cluster_state:ok")
              && info.contains("cluster_known_nodes:" + nodes.size() + "\r")
              && !node.call("CLUSTER", "NODES").contains("handshake");
        });
  }

  /** A question to a node whose failure only means "not yet". */
  @FunctionalInterface
  public interface Question {
    boolean holds(DataNode node) throws Exception;
  }

  /** Waits until something holds for every node that runs. */
  public void awaitAll(String what, Question question) {
    for (DataNode node : nodes) {
      if (node.process().isAlive()) {
        Await.until(
            () -> what + ", says port " + node.port() + ":\n" + tail(node),
            PATIENCE,
            () -> question.holds(node));
      }
    }
  }

  private static String tail(DataNode node) {
    List<String> lines = node.output().lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size()));
  }

  /** Kills a node with SIGKILL; the others are to notice soon. */
  public void kill(DataNode node) throws IOException {
    patience(IMPATIENT_MS);
    node.kill();
    node.process().onExit().join();
  }

  /** The nodes are patient again: what is slow from now on is not taken for dead. */
  public void calm() throws IOException {
    patience(PATIENT_MS);
  }

  private void patience(String timeoutMs) throws IOException {
    for (DataNode node : nodes) {
      if (node.process().isAlive()) {
        expectOk(node, "CONFIG", "SET", "cluster-node-timeout", timeoutMs);
      }
    }
  }

  /** Waits until a node is a primary in its own eyes and in those of all others. */
  public void awaitPrimary(DataNode node) throws IOException {
    String id = id(node);
    awaitAll(
        "port " + node.port() + " leads",
        other -> {
          String line = line(other, id);
          return line.contains("master") && line.split(" ").length > 8;
        });
  }

  public List<DataNode> nodes() {
    return nodes;
  }

  public DataNode node(int index) {
    return nodes.get(index);
  }

  /** The ports of the nodes that were primaries at first. */
  public List<Integer> primaryPorts() {
    return nodes.subList(0, primaries).stream().map(DataNode::port).toList();
  }

  public static String id(DataNode node) throws IOException {
    return node.call("CLUSTER", "MYID");
  }

  /** What a node says about the node of an id; "" when it knows none. */
  public static String line(DataNode node, String id) throws IOException {
    return node.call("CLUSTER", "NODES")
        .lines()
        .filter(line -> line.startsWith(id))
        .findFirst()
        .orElse("");
  }

  public static int slot(String key) {
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    return KeySlot.of(bytes, 0, bytes.length);
  }

  public static void expectOk(DataNode node, String... words) throws IOException {
    String reply = node.call(words);
    if (!reply.equals("OK")) {
      throw new AssertionError(String.join(" ", words) + " at " + node.port() + ": " + reply);
    }
  }

  /** Kills what still runs. */
  @Override
  public void close() {
    nodes.forEach(DataNode::kill);
    nodes.forEach(node -> node.process().onExit().join());
  }
}
