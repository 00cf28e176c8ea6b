package io.vigil.core.search.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.KeyHash;
import io.vigil.core.memory.Allocator;
import io.vigil.core.search.syntax.Pattern;
import io.vigil.core.structure.Blobs;
import io.vigil.core.structure.SortedPairs;

/**
 * The words and tags of an index, and the documents that have each. A term starts with two bytes
 * for its space: the position of a tag field, or one of the constants.
 */
public final class Terms {
  /** All text fields share their words. */
  public static final int WORDS = 0xff00;

  /** The stems that differ from their word. */
  public static final int STEMS = 0xff01;

  /** The names of fields that a document lacks. */
  public static final int MISSING = 0xff02;

  private static final int SPACE_BYTES = 2;
  private static final int FREQUENCY = StringTable.DATA;

  private final StringTable table;
  private final SortedPairs byPrefix;
  private final SortedPairs postings;
  private long version;

  Terms(Allocator allocator, KeyHash hasher, Storage storage) {
    table = new StringTable(allocator, hasher, Integer.BYTES);
    byPrefix = new SortedPairs(allocator, Long.BYTES);
    postings = new SortedPairs(allocator, Integer.BYTES);
    table.addTo(storage);
    storage.add(byPrefix);
    storage.add(postings);
  }

  public static String term(int space, String text) {
    return new StringBuilder(SPACE_BYTES + text.length())
        .append((char) (space >> 8))
        .append((char) (space & 0xff))
        .append(text)
        .toString();
  }

  /** -1 if no document has it. The number holds until the {@link #version} changes. */
  public int find(String term) {
    return table.find(term.getBytes(ISO_8859_1));
  }

  public long version() {
    return version;
  }

  public int size() {
    return table.size();
  }

  public long postingCount() {
    return postings.size();
  }

  /** How many documents have it. */
  public int frequency(int id) {
    return id < 0 ? 0 : table.rows.getInt(id, FREQUENCY);
  }

  public int length(int id) {
    return table.strings.length(table.handle(id)) - SPACE_BYTES;
  }

  public boolean isIn(int space, int id) {
    long handle = table.handle(id);
    byte[] array =
        handle > 0 ? table.strings.array(handle) : table.strings.copy(handle, 0, SPACE_BYTES);
    int at = Blobs.offset(handle);
    return array[at] == (byte) (space >> 8) && array[at + 1] == (byte) space;
  }

  public String text(int id) {
    long handle = table.handle(id);
    return new String(
        table.strings.array(handle), Blobs.offset(handle) + SPACE_BYTES, length(id), ISO_8859_1);
  }

  public boolean matches(int id, Pattern pattern) {
    long handle = table.handle(id);
    return pattern.matches(
        table.strings.array(handle), Blobs.offset(handle) + SPACE_BYTES, length(id));
  }

  public PairCursor documents(int id) {
    return new PairCursor(postings, id, id);
  }

  /** The terms of a space that share the first six bytes of a prefix. */
  public PairCursor near(int space, String prefix) {
    byte[] start = term(space, prefix).getBytes(ISO_8859_1);
    return new PairCursor(byPrefix, order(start, 0), order(start, 0xff));
  }

  private static long order(byte[] term, int pad) {
    return SortedPairs.keyOf(term, 0, term.length, pad);
  }

  /** The number of a term, which must be posted next if it is new. */
  int intern(String term) {
    byte[] bytes = term.getBytes(ISO_8859_1);
    int id = table.find(bytes);
    if (id < 0) {
      id = table.add(bytes);
      byPrefix.add(order(bytes, 0), id);
      version++;
    }
    return id;
  }

  void post(int id, int document) {
    postings.add(id, document);
    table.rows.putInt(id, FREQUENCY, frequency(id) + 1);
  }

  void unpost(int id, int document) {
    postings.remove(id, document);
    table.rows.putInt(id, FREQUENCY, frequency(id) - 1);
    if (frequency(id) == 0) {
      byPrefix.remove(order(table.copy(id), 0), id);
      table.remove(id);
      version++;
    }
  }

  boolean isPosted(int id, int document) {
    return postings.contains(id, document) && postings.count(id, id) == frequency(id);
  }
}
