package io.vigil.core.cluster.gossip;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Invariant;
import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Nodes that CLUSTER FORGET has sent away. Others may still speak of them: for a minute they are
 * not let in again, which leaves time to send them away everywhere.
 */
public final class ForgottenNodes {
  public static final long STAY_AWAY_MS = 60_000;

  private final ClusterContext context;
  private final Bus bus;
  private final Map<String, Long> untilMs = new LinkedHashMap<>();

  ForgottenNodes(ClusterContext context, Bus bus) {
    this.context = context;
    this.bus = bus;
  }

  /** The node with this id stays away until then, by the monotonic clock. */
  public void add(String id, long endMs) {
    Invariant.check(ClusterNode.isId(id), "not a node id");
    untilMs.put(id, endMs);
  }

  public boolean contains(String id, long nowMs) {
    untilMs.values().removeIf(endMs -> endMs < nowMs);
    return untilMs.containsKey(id);
  }

  /** All of them, for others to know. */
  List<BusMessage.Forgotten> list(long nowMs) {
    if (untilMs.isEmpty()) {
      return List.of();
    }
    List<BusMessage.Forgotten> list = new ArrayList<>();
    untilMs.forEach(
        (id, endMs) -> {
          if (endMs > nowMs) {
            list.add(new BusMessage.Forgotten(id, (endMs - nowMs + 999) / 1000));
          }
        });
    return list;
  }

  /** Handles CLUSTER FORGET. */
  public void forget(ClusterNode node) {
    add(node.id(), context.nowMs() + banMs());
    remove(node);
  }

  /** Another node was told to forget a node, so this one does too. */
  void forgottenElsewhere(BusMessage.Forgotten entry) {
    ClusterNode node = context.map().find(entry.id());
    if (node != null && node != context.myself() && node != context.myself().primary()) {
      long stayMs = Arithmetic.clamp(entry.seconds() * 1000, 0, Math.max(STAY_AWAY_MS, banMs()));
      add(node.id(), context.nowMs() + stayMs);
      remove(node);
    }
  }

  private long banMs() {
    return context.settings().clusterBlacklistSeconds.get() * 1000;
  }

  /** Removes a node from the table and closes its links, without banning it. */
  public void remove(ClusterNode node) {
    bus.disconnect(node, "the node is forgotten");
    context.map().remove(node);
    context.changed();
  }
}
