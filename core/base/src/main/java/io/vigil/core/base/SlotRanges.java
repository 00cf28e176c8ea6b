package io.vigil.core.base;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** Sets of hash slots as the ranges that people read. */
public final class SlotRanges {
  /** Every slot as a range of its own. */
  public static final int MAX_TEXT_BYTES = KeySlot.COUNT * "16383-16383,".length();

  private SlotRanges() {}

  /** Takes a range of slots, both ends included. */
  @FunctionalInterface
  public interface Receiver {
    void range(int first, int last);
  }

  /** Gives the ranges of a set in ascending order, each as long as it can be. */
  public static void forEach(BitSet slots, Receiver receiver) {
    int first = slots.nextSetBit(0);
    while (first >= 0) {
      int end = slots.nextClearBit(first);
      receiver.range(first, end - 1);
      first = slots.nextSetBit(end);
    }
  }

  /** The ranges as one word, such as {@code 0-99,200-200}; empty for no slots. */
  public static String text(BitSet slots) {
    StringBuilder text = new StringBuilder();
    forEach(
        slots, (first, last) -> text.append(text.isEmpty() ? "" : ",").append(first + "-" + last));
    return text.toString();
  }

  /** Reads {@link #text}; null if it is malformed. */
  public static BitSet parse(String text) {
    if (text.length() > MAX_TEXT_BYTES) {
      return null;
    }
    BitSet slots = new BitSet();
    for (String range : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      int dash = range.indexOf('-');
      long first = dash < 0 ? -1 : Numbers.parseLong(range.substring(0, dash)).orElse(-1);
      long last = Numbers.parseLong(range.substring(dash + 1)).orElse(-1);
      if (first < 0 || last < first || last >= KeySlot.COUNT) {
        return null;
      }
      slots.set((int) first, (int) last + 1);
    }
    return slots;
  }

  /** The ranges as commands have them: first and last slot of each. */
  public static List<String> words(BitSet slots) {
    List<String> words = new ArrayList<>();
    forEach(
        slots,
        (first, last) -> {
          words.add(Integer.toString(first));
          words.add(Integer.toString(last));
        });
    return words;
  }

  public static BitSet minus(BitSet slots, BitSet others) {
    BitSet rest = (BitSet) slots.clone();
    rest.andNot(others);
    return rest;
  }
}
