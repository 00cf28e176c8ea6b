package io.vigil.core.observe;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Commands that stood out in one way, newest first: by their time, or by the size of the request or
 * the reply. Long ones are kept shortened.
 */
public final class CommandLog {
  private static final int ENTRY_BYTES = 256;
  private static final int ARGUMENT_BYTES = 24;

  private static final byte[] REDACTED = Ascii.bytes("(redacted)");

  private final ArrayDeque<Entry> entries = new ArrayDeque<>();
  private long nextId;
  private int maxArguments = 32;
  private int maxArgumentBytes = 128;
  private long bytes;

  /**
   * One command.
   *
   * @param seconds wall time at its end, in seconds
   * @param measure its time in microseconds, or the size in bytes
   */
  public record Entry(
      long id, long seconds, long measure, List<byte[]> words, String address, String clientName) {}

  /**
   * Keeps a command and drops the oldest beyond {@code mostEntries}.
   *
   * @param redacted tells words that must not be shown
   */
  public void add(
      Arguments arguments,
      IntPredicate redacted,
      long seconds,
      long measure,
      String address,
      String clientName,
      long mostEntries) {
    if (mostEntries > 0) {
      List<byte[]> words = words(arguments, redacted);
      entries.addFirst(new Entry(nextId++, seconds, measure, words, address, clientName));
      bytes += sizeOf(entries.getFirst());
    }
    trim(mostEntries);
  }

  private static long sizeOf(Entry entry) {
    return ENTRY_BYTES
        + entry.clientName().length()
        + entry.words().stream().mapToLong(word -> word.length + ARGUMENT_BYTES).sum();
  }

  /** Drops the oldest entries beyond {@code mostBytes}. */
  public void trimBytes(long mostBytes) {
    while (bytes > mostBytes) {
      trim(entries.size() - 1L);
    }
  }

  /** Drops the oldest entries beyond {@code mostEntries}. */
  public void trim(long mostEntries) {
    while (entries.size() > mostEntries) {
      bytes -= sizeOf(entries.removeLast());
    }
  }

  private List<byte[]> words(Arguments arguments, IntPredicate redacted) {
    int count = arguments.count();
    int kept = Math.min(count, maxArguments);
    List<byte[]> words = new ArrayList<>(kept);
    for (int i = 0; i < kept; i++) {
      if (kept < count && i == kept - 1) {
        words.add(Ascii.bytes("... (" + (count - kept + 1) + " more arguments)"));
      } else {
        words.add(redacted.test(i) ? REDACTED : shortened(arguments, i));
      }
    }
    return words;
  }

  private byte[] shortened(Arguments arguments, int index) {
    int length = arguments.length(index);
    if (length <= maxArgumentBytes) {
      return arguments.copy(index);
    }
    byte[] more = Ascii.bytes("... (" + (length - maxArgumentBytes) + " more bytes)");
    byte[] word = new byte[maxArgumentBytes + more.length];
    System.arraycopy(arguments.array(index), arguments.offset(index), word, 0, maxArgumentBytes);
    System.arraycopy(more, 0, word, maxArgumentBytes, more.length);
    return word;
  }

  /** Sets where later entries are truncated. */
  public void truncateAt(int arguments, int argumentBytes) {
    maxArguments = arguments;
    maxArgumentBytes = argumentBytes;
  }

  /** Entries, newest first. */
  public Iterable<Entry> entries() {
    return entries;
  }

  public int length() {
    return entries.size();
  }

  public void reset() {
    entries.clear();
    bytes = 0;
  }
}
