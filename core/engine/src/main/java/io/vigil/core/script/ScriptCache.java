package io.vigil.core.script;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Sequences;
import io.vigil.core.base.Sha1;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Compiled scripts by their digest. What SCRIPT LOAD has loaded stays; of what EVAL brings, the
 * {@value #MOST_UNLOADED} used last, so that clients which build their scripts anew for every call
 * do not fill the memory.
 */
final class ScriptCache {
  private static final int MOST_UNLOADED = 500;
  private static final int ENTRY_BYTES = 320;
  private static final int DIGITS = 2 * Sha1.DIGEST_BYTES;

  private final Map<ByteString, Script> kept = new LinkedHashMap<>();
  private final LinkedHashMap<ByteString, Script> passing = new LinkedHashMap<>(16, 0.75f, true);
  private final byte[] digits = new byte[DIGITS];
  private Script last;
  private long bytes;
  private long codeBytes;
  private long keptBytes;
  private long keptSourceBytes;
  private long evictions;

  int size() {
    return kept.size() + passing.size();
  }

  Collection<Script> kept() {
    return kept.values();
  }

  /** Bytes of the sources and of their digests. */
  long bytes() {
    return bytes;
  }

  /** Bytes of what they were compiled to. */
  long codeBytes() {
    return codeBytes;
  }

  long heapBytes() {
    return bytes + codeBytes + (long) ENTRY_BYTES * size();
  }

  /** The part of {@link #heapBytes} that SCRIPT LOAD has added. */
  long keptBytes() {
    return keptBytes;
  }

  /**
   * An estimate of the string constants in those scripts, which the size of their code leaves out.
   */
  long keptConstantBytes() {
    return keptSourceBytes;
  }

  private void count(Script script, int sign) {
    long source = sign * ((long) script.body().length + DIGITS);
    long code = sign * script.code().codeBytes();
    bytes += source;
    codeBytes += code;
    if (script.kept()) {
      keptSourceBytes += source;
      keptBytes += source + code + (long) sign * ENTRY_BYTES;
    }
  }

  /** Drops scripts cached by EVAL, oldest first, until they use at most {@code mostBytes}. */
  void trim(long mostBytes) {
    while (heapBytes() - keptBytes > mostBytes && !passing.isEmpty()) {
      evictOldest();
    }
  }

  void clear() {
    kept.clear();
    passing.clear();
    last = null;
    bytes = 0;
    codeBytes = 0;
    keptBytes = 0;
    keptSourceBytes = 0;
  }

  /** The script whose digest is the word at {@code index}, or null. */
  Script byDigest(Arguments words, int index) {
    if (words.length(index) != DIGITS) {
      return null;
    }
    for (int i = 0; i < DIGITS; i++) {
      byte digit = words.byteAt(index, i);
      digits[i] = (byte) (digit >= 'A' && digit <= 'Z' ? digit | 0x20 : digit);
    }
    return find(ByteString.wrap(digits));
  }

  /** The script whose source is the word at {@code index}, or null. */
  Script bySource(Arguments words, int index) {
    int from = words.offset(index);
    int to = from + words.length(index);
    if (last != null
        && Arrays.equals(last.body(), 0, last.body().length, words.array(index), from, to)) {
      return last;
    }
    Script found = find(ByteString.of(digest(words.array(index), from, to - from)));
    if (found != null) {
      last = found;
    }
    return found;
  }

  private Script find(ByteString digest) {
    Script found = kept.get(digest);
    return found != null ? found : passing.get(digest);
  }

  /** The digest of a source. */
  static String digest(byte[] array, int offset, int length) {
    return HexFormat.of().formatHex(Sha1.of(array, offset, length));
  }

  void add(Script script) {
    ByteString digest = ByteString.of(script.sha());
    forget(passing.remove(digest));
    forget((script.kept() ? kept : passing).put(digest, script));
    count(script, 1);
    last = script;
    if (passing.size() > MOST_UNLOADED) {
      evictOldest();
    }
  }

  private void evictOldest() {
    forget(Sequences.removeFirst(passing.entrySet()).getValue());
    evictions++;
  }

  long evictions() {
    return evictions;
  }

  void resetEvictions() {
    evictions = 0;
  }

  private void forget(Script script) {
    if (script != null) {
      count(script, -1);
      last = script == last ? null : last;
    }
  }
}
