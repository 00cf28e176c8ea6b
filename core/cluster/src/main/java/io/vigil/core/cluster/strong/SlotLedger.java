package io.vigil.core.cluster.strong;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * Which slots a strong shard owns, as recorded in its replicated view. Gossip only tells clients
 * where to go; a slot is served only by the shard whose ledger has it.
 *
 * @param shardId kept here because gossip may not have reached a replica before its primary fails
 */
public record SlotLedger(String shardId, BitSet owned, List<Transfer> transfers) {
  /**
   * A migration whose outcome one of the two shards has yet to record.
   *
   * @param incoming true at the target, which has all keys; false at the source, which has given up
   *     the slots
   * @param group the other shard's group id
   * @param node a node of that shard, to ask first
   */
  public record Transfer(String name, boolean incoming, String group, String node, BitSet slots) {}

  /**
   * @throws IllegalArgumentException if the text is malformed
   */
  public static SlotLedger parse(String text) {
    String[] parts = text.substring(text.indexOf('@') + 1).split("/", -1);
    List<Transfer> transfers = new ArrayList<>();
    for (int i = 1; i < parts.length; i++) {
      String[] fields = parts[i].split(":", -1);
      if (fields.length < 5) {
        throw new IllegalArgumentException("incomplete transfer");
      }
      transfers.add(
          new Transfer(fields[0], fields[1].equals("in"), fields[2], fields[3], slots(fields[4])));
    }
    return new SlotLedger(
        text.substring(0, Math.max(0, text.indexOf('@'))), slots(parts[0]), List.copyOf(transfers));
  }

  private static BitSet slots(String text) {
    BitSet slots = new BitSet(KeySlot.COUNT);
    String[] bounds = text.split(",", -1);
    for (int i = 0; i + 1 < bounds.length; i += 2) {
      int first = Integer.parseInt(bounds[i]);
      int last = Integer.parseInt(bounds[i + 1]);
      if (first < 0 || last < first || last >= KeySlot.COUNT) {
        throw new IllegalArgumentException("invalid slot range");
      }
      slots.set(first, last + 1);
    }
    return slots;
  }

  public String encode() {
    StringBuilder text = new StringBuilder(shardId + "@" + ranges(owned));
    for (Transfer each : transfers) {
      text.append('/')
          .append(
              String.join(
                  ":",
                  each.name,
                  each.incoming ? "in" : "out",
                  each.group,
                  each.node,
                  ranges(each.slots)));
    }
    return text.toString();
  }

  private static String ranges(BitSet slots) {
    return String.join(",", SlotRanges.words(slots));
  }

  Transfer find(String name) {
    return transfers.stream().filter(each -> each.name.equals(name)).findFirst().orElse(null);
  }

  /** The slots of all transfers in one direction; a copy. */
  public BitSet moving(boolean incoming) {
    BitSet slots = new BitSet();
    transfers.stream()
        .filter(each -> each.incoming == incoming)
        .forEach(each -> slots.or(each.slots));
    return slots;
  }

  public SlotLedger withOwned(BitSet slots, boolean owns) {
    BitSet next = (BitSet) owned.clone();
    if (owns) {
      next.or(slots);
    } else {
      next.andNot(slots);
    }
    return new SlotLedger(shardId, next, transfers);
  }

  SlotLedger with(Transfer added) {
    return new SlotLedger(
        shardId, owned, Stream.concat(transfers.stream(), Stream.of(added)).toList());
  }

  public SlotLedger without(Transfer ended) {
    return new SlotLedger(
        shardId, owned, transfers.stream().filter(each -> !each.name.equals(ended.name)).toList());
  }
}
