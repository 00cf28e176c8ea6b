package io.vigil.core.search.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Splits Chinese text without a dictionary. Each ideograph has a position, at which it is indexed
 * alone and together with the next one. A word is then found as a run of such pairs.
 */
public final class Chinese {
  private static final int FULL_WIDTH_OFFSET = 0xfee0;

  private Chinese() {}

  /** As {@link Tokenizer#split}, followed by {@link #pieces}. Line breaks end a word. */
  public static void split(byte[] text, Consumer<String> pieces) {
    byte[] spaced = text.clone();
    for (int i = 0; i < spaced.length; i++) {
      spaced[i] = Tokenizer.isSpace(spaced[i]) ? (byte) ' ' : spaced[i];
    }
    Tokenizer.split(spaced, word -> pieces(word, pieces));
  }

  /**
   * Cuts a folded word into runs of ideographs and the words between them. Chinese punctuation
   * separates, and full-width letters and digits become ASCII.
   */
  public static void pieces(String word, Consumer<String> pieces) {
    byte[] bytes = word.getBytes(ISO_8859_1);
    StringBuilder piece = new StringBuilder();
    boolean isRun = false;
    for (int at = 0, width; at < bytes.length; at += width) {
      width = Tokenizer.width(bytes, at, bytes.length);
      int character = Tokenizer.codePoint(bytes, at, width);
      boolean separates = separates(character);
      if ((separates || isRun != isIdeograph(character)) && !piece.isEmpty()) {
        pieces.accept(piece.toString());
        piece.setLength(0);
      }
      isRun = isIdeograph(character);
      if (!separates && isFullWidth(character)) {
        piece.append((char) (character - FULL_WIDTH_OFFSET));
      } else if (!separates) {
        piece.append(word, at, at + width);
      }
    }
    if (!piece.isEmpty()) {
      pieces.accept(piece.toString());
    }
  }

  /** Whether a piece consists of ideographs. */
  public static boolean isRun(String piece) {
    byte[] start = piece.substring(0, Math.min(4, piece.length())).getBytes(ISO_8859_1);
    return start.length > 0
        && isIdeograph(Tokenizer.codePoint(start, 0, Tokenizer.width(start, 0, start.length)));
  }

  /** Passes on each ideograph of a run, and the pair that it begins; null for the last. */
  public static void forEachIdeograph(String run, BiConsumer<String, String> aloneAndPair) {
    for (int at = 0, next; at < run.length(); at = next) {
      next = after(run, at);
      aloneAndPair.accept(
          run.substring(at, next),
          next < run.length() ? run.substring(at, after(run, next)) : null);
    }
  }

  private static int after(String run, int at) {
    return at + (run.charAt(at) < 0xf0 ? 3 : 4);
  }

  /** By blocks, because Unicode's properties depend on the JDK, and all nodes must agree. */
  private static boolean isIdeograph(int c) {
    return (c >= 0x3005 && c <= 0x3007)
        || (c >= 0x3400 && c <= 0x9fff)
        || (c >= 0xf900 && c <= 0xfaff)
        || (c >= 0x20000 && c <= 0x3ffff);
  }

  private static boolean isFullWidth(int c) {
    return c >= 0xff01 && c <= 0xff5e;
  }

  private static boolean separates(int c) {
    if (isFullWidth(c)) {
      return Tokenizer.isPunctuation(c - FULL_WIDTH_OFFSET);
    }
    return c == 0xa0
        || c == 0xb7
        || (c >= 0x2000 && c <= 0x206f)
        || (c >= 0x3000 && c <= 0x303f && !isIdeograph(c))
        || (c >= 0xfe10 && c <= 0xfe6f)
        || (c >= 0xff5f && c <= 0xff65);
  }
}
