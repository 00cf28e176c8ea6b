package io.vigil.cli.cluster;

import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.List;

/** Settles at single nodes whose a slot is, where the cluster cannot by itself. */
record SlotOwner(Links links) {
  /** Where the reply to ADDSLOTS stands in that of the transaction. */
  private static final int ADDED = 1;

  /** Has a node take a slot, with a claim newer than all others. */
  void take(Node node, int slot, boolean closes) throws IOException {
    String number = Integer.toString(slot);
    links.order(node, "MULTI");
    links.order(node, "CLUSTER", "DELSLOTS", number);
    links.order(node, "CLUSTER", "ADDSLOTS", number);
    if (closes) {
      close(node, slot);
    }
    links.order(node, "CLUSTER", "BUMPEPOCH");
    List<Reply> replies = links.order(node, "EXEC").elements();
    if (replies.get(ADDED) instanceof Reply.Failure failure) {
      throw new Refusal(node, failure.utf8());
    }
    node.slots.set(slot);
  }

  /** Has a node forget whose a slot is, if it thinks that it knows. */
  void drop(Cluster cluster, Node node, int slot) throws IOException {
    Reply reply = links.ask(node, "CLUSTER", "DELSLOTS", Integer.toString(slot));
    if (reply instanceof Reply.Failure failure && isServed(cluster, node, slot)) {
      throw new Refusal(node, failure.utf8());
    }
    node.slots.clear(slot);
  }

  /** Ends the way of a slot from or to a node. */
  void close(Node node, int slot) throws IOException {
    links.order(node, "CLUSTER", "SETSLOT", Integer.toString(slot), "STABLE");
  }

  long keys(Node node, int slot) throws IOException {
    return links.number(node, "CLUSTER", "COUNTKEYSINSLOT", Integer.toString(slot));
  }

  /** The first master among nodes with the most keys in a slot; null if there is no master. */
  Node withMostKeys(List<Node> nodes, int slot) throws IOException {
    Node best = null;
    long most = 0;
    for (Node node : nodes) {
      if (!node.isReplica()) {
        long keys = keys(node, slot);
        if (best == null || keys > most) {
          best = node;
          most = keys;
        }
      }
    }
    return best;
  }

  /** Whether a node knows an owner of the slot. */
  boolean isServed(Cluster cluster, Node node, int slot) throws IOException {
    for (Reply range : links.order(node, "CLUSTER", "SLOTS").elements()) {
      List<Reply> parts = range.elements();
      if (((Reply.Int) parts.get(0)).value() <= slot
          && slot <= ((Reply.Int) parts.get(1)).value()
          && cluster.byId(parts.get(2).elements().get(2).utf8()) != null) {
        return true;
      }
    }
    return false;
  }
}
