package io.vigil.sim;

import static io.vigil.sim.ClusterDeployment.expectOk;
import static io.vigil.sim.ClusterDeployment.view;

import io.vigil.core.base.KeySlot;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Moves one slot of a {@link ClusterDeployment} key by key, in steps, between the shard that has
 * replicas and the next one. Each step uses the primaries of that moment.
 */
final class ClusterReshard {
  private static final int KEYS = 10;
  private static final int MAX_REDIRECTIONS = 4;
  private static final long GOSSIP_MS = 2 * ClusterDeployment.NODE_TIMEOUT_MS;

  private final Scenario scenario;
  private final ClusterDeployment cluster;
  private final String tag;
  private final String slot;
  private boolean outgoing;

  /** Writes the keys. If {@code outgoing}, the shard with replicas is the source. */
  ClusterReshard(Scenario scenario, ClusterDeployment cluster, boolean outgoing) {
    this.scenario = scenario;
    this.cluster = cluster;
    this.outgoing = outgoing;
    this.tag = outgoing ? "{f}" : "{c}";
    this.slot = Integer.toString(KeySlot.of(tag.getBytes(StandardCharsets.ISO_8859_1), 0, 3));
    expectOk(cluster.voters().getFirst(), "CONFIG", "SET", "vigil-min-replicas-to-answer", "0");
    for (int i = 0; i < KEYS; i++) {
      expectOk(source(), "SET", key(i), key(i));
    }
  }

  String slot() {
    return slot;
  }

  String key(int index) {
    return tag + index;
  }

  SimMachine source() {
    return outgoing ? cluster.primary() : cluster.voters().getFirst();
  }

  SimMachine target() {
    return outgoing ? cluster.voters().getFirst() : cluster.primary();
  }

  /** Opens the slot and moves the first half of its keys. */
  ClusterReshard begin() {
    setSlot(target(), "IMPORTING", source());
    setSlot(source(), "MIGRATING", target());
    migrate(0, KEYS / 2);
    scenario.run(50);
    return this;
  }

  void moveRest() {
    migrate(KEYS / 2, KEYS);
    scenario.run(50);
  }

  void setSlot(SimMachine node, String action, SimMachine named) {
    expectOk(node, "CLUSTER", "SETSLOT", slot, action, view(named).id());
  }

  private void migrate(int from, int to) {
    String host = target().address();
    for (int i = from; i < to; i++) {
      String reply = source().call("MIGRATE", host, "" + target().port(), key(i), "0", "1000");
      if (!reply.equals("OK") && !reply.equals("NOKEY")) {
        throw new Violation("MIGRATE of " + key(i) + " failed: " + reply);
      }
    }
  }

  /** Completes the move, after which no node may have the slot open. */
  void finish() {
    moveRest();
    setSlot(target(), "NODE", target());
    setSlot(source(), "NODE", target());
    awaitClosed();
    verify();
  }

  void awaitClosed() {
    scenario.awaitNoProblem(
        GOSSIP_MS,
        () ->
            cluster.nodes().stream()
                .filter(node -> node.isAlive() && !marks(node).isEmpty())
                .map(node -> node + " still has " + marks(node))
                .findFirst()
                .orElse(null));
  }

  /** Moves a finished slot back, and deletes its keys. */
  void undo() {
    outgoing = !outgoing;
    begin().finish();
    for (int i = 0; i < KEYS; i++) {
      target().call("DEL", key(i));
    }
  }

  /** The open slots in a node's CLUSTER NODES. */
  static List<String> marks(SimMachine node) {
    return List.of(node.call("CLUSTER", "NODES").split("\\s")).stream()
        .filter(word -> word.startsWith("["))
        .toList();
  }

  /** Every key can be read from every running node on, also as a replica's copy. */
  void verify() {
    for (SimMachine node : cluster.nodes()) {
      for (int i = 0; i < KEYS && node.isAlive(); i++) {
        String value = get(node, key(i));
        if (!value.equals(key(i))) {
          throw new Violation("A key is hidden: GET " + key(i) + " from " + node + ": " + value);
        }
      }
    }
  }

  private String get(SimMachine first, String key) {
    SimMachine node = first;
    String reply = "";
    for (int hop = 0; hop < MAX_REDIRECTIONS; hop++) {
      try (SimClient client = node.connect()) {
        client.call(reply.startsWith("ASK ") ? "ASKING" : "READONLY");
        reply = client.call("GET", key);
      }
      if (!reply.startsWith("MOVED ") && !reply.startsWith("ASK ")) {
        break;
      }
      node =
          scenario.machineAt(reply.substring(reply.lastIndexOf(' ') + 1, reply.lastIndexOf(':')));
    }
    return reply;
  }
}
