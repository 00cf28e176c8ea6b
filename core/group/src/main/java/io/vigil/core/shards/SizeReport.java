package io.vigil.core.shards;

import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;

/**
 * The sizes of a shard's slots, which it reports only while a move is being planned.
 *
 * @param bytes for each slot of its ledger, in their order
 * @param largest the hash tag or key that fills its largest slot; empty if it is unknown
 */
record SizeReport(long[] bytes, String largest) {
  private static final int MOST_NAME_BYTES = 80;

  static SizeReport of(SlotSizes sizes, BitSet slots) {
    byte[] key =
        slots.stream()
            .boxed()
            .max(Comparator.comparingLong(sizes::bytes))
            .map(sizes::largestKey)
            .orElse(null);
    return new SizeReport(
        slots.stream().mapToLong(sizes::bytes).toArray(), key == null ? "" : name(key));
  }

  private static String name(byte[] key) {
    String text = new String(key, StandardCharsets.ISO_8859_1);
    int open = text.indexOf('{');
    int close = open < 0 ? -1 : text.indexOf('}', open);
    String name = close > open + 1 ? "tag " + text.substring(open, close + 1) : "key " + text;
    return name.substring(0, Math.min(name.length(), MOST_NAME_BYTES)).replaceAll("[^ -~]", "?");
  }

  void encode(ByteQueue out) {
    out.text(largest);
    Arrays.stream(bytes).forEach(out::number);
  }

  static SizeReport decode(Fields in, int slots) throws Malformed {
    String largest = in.text();
    long[] bytes = new long[slots];
    for (int i = 0; i < slots; i++) {
      bytes[i] = in.number();
    }
    return new SizeReport(bytes, largest);
  }

  /** Writes them into an array for all slots. */
  void copyTo(long[] all, BitSet slots) {
    int next = 0;
    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
      all[slot] = bytes[next++];
    }
  }
}
