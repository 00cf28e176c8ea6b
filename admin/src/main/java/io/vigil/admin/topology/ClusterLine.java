package io.vigil.admin.topology;

import io.vigil.admin.client.Address;
import io.vigil.core.base.KeySlot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * A line of CLUSTER NODES.
 *
 * @param address null if unknown
 * @param open slots that are migrating or importing
 * @param partners the ids of the nodes at the other end of those
 */
record ClusterLine(
    String id,
    Address address,
    boolean primary,
    long epoch,
    BitSet slots,
    BitSet open,
    List<String> partners) {

  static List<ClusterLine> parse(String reply) throws IOException {
    List<ClusterLine> lines = new ArrayList<>();
    try {
      for (NodeLine line : NodeLine.parse(reply)) {
        if (!line.flags().contains("handshake")) {
          lines.add(of(line));
        }
      }
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IOException("invalid CLUSTER NODES reply", e);
    }
    return lines;
  }

  private static ClusterLine of(NodeLine line) {
    BitSet slots = new BitSet(KeySlot.COUNT);
    BitSet open = new BitSet();
    List<String> partners = new ArrayList<>();
    for (String word : line.slots()) {
      int dash = word.indexOf('-');
      if (word.startsWith("[")) { // [slot->-id] or [slot-<-id]
        open.set(Integer.parseInt(word.substring(1, dash)));
        partners.add(word.substring(dash + 3, word.length() - 1));
      } else {
        int last = Integer.parseInt(word.substring(dash + 1));
        slots.set(dash < 0 ? last : Integer.parseInt(word.substring(0, dash)), last + 1);
      }
    }
    Address address = Connector.address(line.address().split("[@,]", 2)[0]);
    boolean primary = line.flags().contains("master");
    return new ClusterLine(line.id(), address, primary, line.epoch(), slots, open, partners);
  }
}
