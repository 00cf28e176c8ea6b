package io.vigil.core.base;

import java.nio.charset.StandardCharsets;

/**
 * A short word for each slot that hashes to it: in braces, it leads a command to whoever serves the
 * slot.
 *
 * <p>Words are of four letters of {@code @ABCDEFGHIJKLMNO}, whose low bits count from 0 to 15, and
 * begin with one of the first four: 14 bits in all. CRC-16 makes other slots of other such words,
 * so there is exactly one for each.
 */
public final class SlotTags {
  private static final int LETTERS = 4;
  private static final int LETTER_BITS = 4;

  /** The bits of the word, by slot. */
  private static final short[] WORDS = new short[KeySlot.COUNT];

  static {
    for (int bits = 0; bits < KeySlot.COUNT; bits++) {
      WORDS[KeySlot.of(word(bits), 0, LETTERS)] = (short) bits;
    }
  }

  private SlotTags() {}

  /** The word of a slot. */
  public static String of(int slot) {
    return new String(word(WORDS[slot]), StandardCharsets.ISO_8859_1);
  }

  private static byte[] word(int bits) {
    byte[] word = new byte[LETTERS];
    for (int i = 0; i < LETTERS; i++) {
      int letter = bits >>> LETTER_BITS * (LETTERS - 1 - i) & (1 << LETTER_BITS) - 1;
      word[i] = (byte) ('@' + letter);
    }
    return word;
  }
}
