package io.vigil.cli.cluster;

import io.vigil.core.base.Ascii;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Moves slots with their keys from one node to another.
 *
 * <pre>
 *   target: importing, source: migrating     both serve the slot, redirecting for keys they lack
 *   source: MIGRATE a few keys, until none is left
 *   target, source, all others: the slot is the target's
 * </pre>
 */
final class SlotMover {

  private static final String HASH_OF_NOTHING = "0".repeat(40);

  private final ClusterOptions options;
  private final Links links;
  private final Report report;
  private final SlotOwner slotOwner;
  private final boolean repairs;

  /**
   * @param repairs whether a slot that nobody serves is given to the target
   */
  SlotMover(
      ClusterOptions options, Links links, Report report, SlotOwner slotOwner, boolean repairs) {
    this.options = options;
    this.links = links;
    this.report = report;
    this.slotOwner = slotOwner;
    this.repairs = repairs;
  }

  /** Moves a slot with its keys. */
  void move(Cluster cluster, Node source, Node target, int slot, boolean tells) throws IOException {
    announce(source, target, slot, tells);
    setSlot(target, slot, "importing", source);
    setSlot(source, slot, "migrating", target);
    moveKeys(cluster, source, target, slot, tells);
    requireNoKeys(source, slot);
    // The target first: should it fail now, the others still send clients to the source. Then the
    // source, which sends them on.
    setSlot(target, slot, "node", target);
    setOwner(source, slot, target);
    for (Node node : cluster.masters()) {
      if (node != target && node != source) {
        setOwner(node, slot, target);
      }
    }
    source.slots.clear(slot);
    target.slots.set(slot);
  }

  /** A node deletes the keys that it still has in a slot once the slot is another one's. */
  private void requireNoKeys(Node node, int slot) throws IOException {
    long left = slotOwner.keys(node, slot);
    if (left > 0) {
      throw new Refusal(node, left + " keys of slot " + slot + " are left");
    }
  }

  /** Moves the keys of a slot that is the target's already. */
  void moveKeys(Cluster cluster, Node source, Node target, int slot) throws IOException {
    announce(source, target, slot, true);
    moveKeys(cluster, source, target, slot, true);
  }

  /** Tells a node that a slot is on its way from or to another one, or whose it is. */
  void setSlot(Node node, int slot, String state, Node other) throws IOException {
    links.order(node, "CLUSTER", "SETSLOT", Integer.toString(slot), state, other.id);
  }

  /**
   * Has a node give up a slot but keep the keys, to be moved to the owner. To be done before the
   * owner claims the slot: a node that thinks it its own deletes them then, and one that imports it
   * does not. Nor would a node without an open slot let MIGRATE have them.
   */
  void disown(Cluster cluster, Node node, int slot, Node owner) throws IOException {
    slotOwner.drop(cluster, node, slot);
    setSlot(node, slot, "node", owner);
    setSlot(node, slot, "importing", owner);
  }

  private void setOwner(Node node, int slot, Node owner) throws IOException {
    try {
      setSlot(node, slot, "node", owner);
    } catch (Refusal refusal) {
      if (!Phrase.SETSLOT_ON_REPLICA.begins(refusal.getMessage())) {
        throw refusal;
      }
    }
  }

  private void announce(Node source, Node target, int slot, boolean tells) throws IOException {
    if (tells) {
      report.plain("Moving slot " + slot + " from " + source + " to " + target + ": ");
      report.flush();
    }
  }

  private void moveKeys(Cluster cluster, Node source, Node target, int slot, boolean tells)
      throws IOException {
    try {
      List<Reply> keys = keys(source, slot);
      while (!keys.isEmpty()) {
        Reply answer = migrate(source, target, keys, false);
        if (answer instanceof Reply.Failure failure) {
          migrateAgain(cluster, source, target, slot, keys, failure.utf8());
        }
        if (tells) {
          report.plain(".".repeat(keys.size()));
          report.flush();
        }
        keys = keys(source, slot);
      }
    } finally {
      if (tells) {
        report.plain("\n");
      }
    }
  }

  private List<Reply> keys(Node source, int slot) throws IOException {
    String count = Integer.toString(options.pipeline);
    return links
        .order(source, "CLUSTER", "GETKEYSINSLOT", Integer.toString(slot), count)
        .elements();
  }

  /** MIGRATE up to where its options begin; an empty key stands for those behind KEYS. */
  static List<byte[]> migration(Node target, byte[] key, int timeoutMs) {
    NodeAddress address = target.forServers();
    List<byte[]> words = new ArrayList<>();
    words.add(Ascii.bytes("MIGRATE"));
    words.add(Ascii.bytes(address.host()));
    words.add(Ascii.bytes(Integer.toString(address.port())));
    words.add(key);
    words.add(Ascii.bytes("0"));
    words.add(Ascii.bytes(Integer.toString(timeoutMs)));
    return words;
  }

  private Reply migrate(Node source, Node target, List<Reply> keys, boolean replace)
      throws IOException {
    List<byte[]> words = migration(target, new byte[0], options.timeoutMs);
    if (replace) {
      words.add(Ascii.bytes("REPLACE"));
    }
    words.addAll(links.authentication());
    words.add(Ascii.bytes("KEYS"));
    keys.forEach(key -> words.add(((Reply.Bulk) key).bytes()));
    return links.ask(source, words);
  }

  /** Looks whether the reason of a failure can be done away with, and tries once more. */
  private void migrateAgain(
      Cluster cluster, Node source, Node target, int slot, List<Reply> keys, String reason)
      throws IOException {
    boolean exists = reason.contains("BUSYKEY");
    if (!exists && slotOwner.isServed(cluster, source, slot)) {
      throw failed(source, reason);
    }
    if (exists) {
      report.warning("\n*** Target key exists\n");
      if (!options.replace) {
        requireEqual(source, target, keys);
      }
      report.warning("*** Replacing target keys...\n");
    } else if (repairs) {
      report.warning("*** Slot was not served, setting owner to node " + target + ".\n");
      setSlot(source, slot, "node", target);
    }
    if (migrate(source, target, keys, exists) instanceof Reply.Failure failure) {
      throw failed(source, failure.utf8());
    }
  }

  private Refusal failed(Node source, String reason) throws IOException {
    report.plain("\n");
    new Refusal(source, reason).show(report);
    return new Refusal(source, reason, true);
  }

  /** Refuses to go on if a key has different values at both nodes. */
  private void requireEqual(Node source, Node target, List<Reply> keys) throws IOException {
    report.warning("*** Checking key values on both nodes...\n");
    List<String> different = new ArrayList<>();
    try {
      List<Reply> here = hashes(source, keys);
      List<Reply> there = hashes(target, keys);
      for (int i = 0; i < keys.size(); i++) {
        String hash = here.get(i).utf8();
        String other = there.get(i).utf8();
        boolean areBoth = !hash.equals(HASH_OF_NOTHING) && !other.equals(HASH_OF_NOTHING);
        if (areBoth && !Objects.equals(hash, other)) {
          different.add(keys.get(i).utf8());
        }
      }
    } catch (Refusal refusal) {
      refusal.show(report);
      report.error("*** Value check failed!\n");
      throw new Refusal(source, null, true);
    }
    if (!different.isEmpty()) {
      showDifferent(source, target, different);
      throw new Refusal(source, null, true);
    }
  }

  private List<Reply> hashes(Node node, List<Reply> keys) throws IOException {
    List<byte[]> words = new ArrayList<>();
    words.add(Ascii.bytes("DEBUG"));
    words.add(Ascii.bytes("DIGEST-VALUE"));
    keys.forEach(key -> words.add(((Reply.Bulk) key).bytes()));
    return links.order(node, words).elements();
  }

  private void showDifferent(Node source, Node target, List<String> keys) throws IOException {
    report.error(
        "*** Found "
            + keys.size()
            + " key(s) in both source node and target node having different values.\n"
            + ("    Source node: " + source + "\n")
            + ("    Target node: " + target + "\n")
            + "    Keys(s):\n");
    for (String key : keys) {
      report.error("    - " + key + "\n");
    }
    report.error(
        "Please fix the above key(s) manually and try again or relaunch the command \n"
            + "with --cluster-replace option to force key overriding.\n");
  }
}
