package io.vigil.cli.cluster;

import io.vigil.core.base.SlotRanges;
import java.util.BitSet;

/** Sets of slots. */
final class Slots {
  private Slots() {}

  /** The set as redis-cli shows it: {@code [0-5460],[7000]}. */
  static String text(BitSet slots) {
    StringBuilder text = new StringBuilder();
    SlotRanges.forEach(
        slots,
        (first, last) ->
            text.append(text.isEmpty() ? "[" : ",[")
                .append(first == last ? first : first + "-" + last)
                .append(']'));
    return text.toString();
  }
}
