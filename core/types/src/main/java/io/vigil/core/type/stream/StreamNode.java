package io.vigil.core.type.stream;

import io.vigil.core.base.Arguments;
import io.vigil.core.structure.Listpack;
import java.util.Arrays;

/**
 * A node of a stream: up to about a hundred entries in one {@link Listpack}, byte for byte as Redis
 * packs them. Works on any array, as the listpack does.
 *
 * <pre>
 *   node     [live][deleted][n][field 1] ... [field n][0] [entry] [entry] ...
 *   entry    [flags][ms][seq][m][field 1][value 1] ... [field m][value m][elements before this one]
 *            [flags][ms][seq][value 1] ... [value n][elements before this one]       SAME_FIELDS
 * </pre>
 *
 * <p>The fields at the head are those of the first entry ever; an entry with the same ones does not
 * repeat them. The IDs of entries are differences from the ID by which the node is known. An entry
 * that is deleted is only marked so; its bytes go with the node. The last element of an entry, and
 * the 0 of the head, are there for a walk backwards.
 */
public final class StreamNode {
  /** Of an entry: it is deleted. */
  public static final int DELETED = 1;

  /** Of an entry: its fields are those at the head of the node. */
  public static final int SAME_FIELDS = 2;

  /** Elements of an entry beside fields and values, the last one not counted. */
  private static final int FIXED = 3;

  private static final int END = 0xFF;

  private StreamNode() {}

  // ---- Head ----

  private static int liveEntry(int at) {
    return at + Listpack.HEADER_BYTES;
  }

  /** Entries that are not deleted. */
  public static long live(byte[] array, int at) {
    return Listpack.integer(array, liveEntry(at));
  }

  /** Entries that are marked as deleted. */
  public static long deleted(byte[] array, int at) {
    return Listpack.integer(array, Listpack.end(array, liveEntry(at)));
  }

  private static int countBytes(long live, long deleted) {
    return Listpack.entryBytes(live) + Listpack.entryBytes(deleted);
  }

  /** Makes the head say so many entries; the array has room for longer numbers. */
  public static void setCounts(byte[] array, int at, long live, long deleted) {
    int from = liveEntry(at);
    int old = Listpack.end(array, Listpack.end(array, from)) - from;
    int bytes = countBytes(live, deleted);
    if (bytes != old) {
      Listpack.splice(array, at, from, old, bytes, 0);
    }
    Listpack.writeEntry(array, Listpack.writeEntry(array, from, live), deleted);
  }

  // ---- Adding ----

  /** Bytes of a node without entries whose fields are every other word from one on. */
  public static long emptyBytes(Arguments words, int first, int fields) {
    long bytes = Listpack.EMPTY_BYTES + countBytes(0, 0) + Listpack.entryBytes(fields) + 2;
    for (int i = 0; i < fields; i++) {
      bytes += wordBytes(words, first + 2 * i);
    }
    return bytes;
  }

  /** Writes such a node. */
  public static void writeEmpty(byte[] array, int at, Arguments words, int first, int fields) {
    Listpack.writeEmpty(array, at);
    int bytes = (int) emptyBytes(words, first, fields) - Listpack.EMPTY_BYTES;
    Listpack.splice(array, at, liveEntry(at), 0, bytes, fields + 4);
    int to = Listpack.writeEntry(array, liveEntry(at), 0);
    to = Listpack.writeEntry(array, to, 0);
    to = Listpack.writeEntry(array, to, fields);
    for (int i = 0; i < fields; i++) {
      to = writeWord(array, to, words, first + 2 * i);
    }
    Listpack.writeEntry(array, to, 0);
  }

  /** True when the fields at the head are every other word from one on. */
  private static boolean hasFields(byte[] array, int at, Arguments words, int first, int fields) {
    int entry = Listpack.end(array, Listpack.end(array, liveEntry(at)));
    if (Listpack.integer(array, entry) != fields) {
      return false;
    }
    for (int i = 0; i < fields; i++) {
      entry = Listpack.end(array, entry);
      int word = first + 2 * i;
      if (!Listpack.equal(
          array, entry, words.array(word), words.offset(word), words.length(word))) {
        return false;
      }
    }
    return true;
  }

  /** Bytes of the first entry of a node. */
  public static long firstEntryBytes(Arguments words, int first, int fields) {
    return entryBytes(true, 0, 0, words, first, fields);
  }

  private static long entryBytes(
      boolean same, long ms, long seq, Arguments words, int first, int fields) {
    long bytes = 2 + Listpack.entryBytes(ms) + Listpack.entryBytes(seq);
    bytes += Listpack.entryBytes(elements(same, fields));
    if (!same) {
      bytes += Listpack.entryBytes(fields);
    }
    for (int i = same ? 1 : 0; i < 2 * fields; i += same ? 2 : 1) {
      bytes += wordBytes(words, first + i);
    }
    return bytes;
  }

  private static long elements(boolean same, int fields) {
    return same ? FIXED + fields : FIXED + 1 + 2L * fields;
  }

  /**
   * An entry on its way into a node: measured first, so that room can be made, then written.
   * Reused.
   */
  public static final class Addition {
    private Arguments words;
    private int first;
    private int fields;
    private long ms;
    private long seq;
    private boolean same;
    private long live;
    private long deleted;
    private int headGrowth;
    private int entryBytes;

    /**
     * Measures an entry whose fields and values are words in turn, for a node of which at least the
     * head can be read.
     *
     * @param msMore by how much the ID is greater than the one by which the node is known
     * @param seqMore the same of its second part
     */
    public void measure(
        byte[] array,
        int at,
        long msMore,
        long seqMore,
        Arguments allWords,
        int firstWord,
        int fieldCount) {
      words = allWords;
      first = firstWord;
      fields = fieldCount;
      ms = msMore;
      seq = seqMore;
      same = hasFields(array, at, words, first, fields);
      live = live(array, at) + 1;
      deleted = deleted(array, at);
      headGrowth = countBytes(live, deleted) - countBytes(live - 1, deleted);
      entryBytes = Math.toIntExact(StreamNode.entryBytes(same, ms, seq, words, first, fields));
    }

    /** By how many bytes the node grows. */
    public int growth() {
      return headGrowth + entryBytes;
    }

    /** True when the head grows too: all behind it moves. */
    public boolean movesEntries() {
      return headGrowth != 0;
    }

    /** Writes the entry into the node, wherever that lies by now, which has the room. */
    public void write(byte[] array, int at) {
      setCounts(array, at, live, deleted);
      int end = at + Listpack.bytes(array, at) - 1;
      Listpack.splice(array, at, end, 0, entryBytes, elementCount());
      writeEntry(array, end);
    }

    /** Writes only the head of a node of so many bytes, whose entries lie elsewhere. */
    public void writeHead(byte[] array, int at, int nodeBytes) {
      setCounts(array, at, live, deleted);
      Listpack.setBytes(array, at, nodeBytes + entryBytes, elementCount());
    }

    /** The entry, and the end of the node behind it. */
    public byte[] entryAndEnd() {
      byte[] bytes = new byte[entryBytes + 1];
      bytes[writeEntry(bytes, 0)] = (byte) END;
      return bytes;
    }

    private int elementCount() {
      return (int) elements(same, fields) + 1;
    }

    private int writeEntry(byte[] array, int from) {
      int to = Listpack.writeEntry(array, from, same ? SAME_FIELDS : 0);
      to = Listpack.writeEntry(array, to, ms);
      to = Listpack.writeEntry(array, to, seq);
      if (!same) {
        to = Listpack.writeEntry(array, to, fields);
      }
      for (int i = same ? 1 : 0; i < 2 * fields; i += same ? 2 : 1) {
        to = writeWord(array, to, words, first + i);
      }
      return Listpack.writeEntry(array, to, elements(same, fields));
    }
  }

  private static long wordBytes(Arguments words, int index) {
    return Listpack.entryBytes(words.array(index), words.offset(index), words.length(index));
  }

  private static int writeWord(byte[] array, int to, Arguments words, int index) {
    return Listpack.writeEntry(
        array, to, words.array(index), words.offset(index), words.length(index));
  }

  /** Marks the entry at which a cursor is as deleted; the head is not told. */
  public static void markDeleted(byte[] array, int flagsEntry) {
    array[flagsEntry] |= DELETED;
  }

  // ---- Checking ----

  /**
   * True when the bytes are a node, so that every walk over it stays within it, its head counts
   * right, and its IDs go up and never reach further than IDs do.
   */
  public static boolean isIntact(byte[] array, int at, int length, long ms, long seq) {
    Check check = Listpack.isIntact(array, at, length) ? new Check(array, at, ms, seq) : null;
    return check != null && check.passes() && check.isOrdered;
  }

  /** A node from a file in the form that is kept in memory, or null if it is damaged. */
  static byte[] normalized(byte[] node, StreamId id) {
    Check check =
        Listpack.isIntact(node, 0, node.length) ? new Check(node, 0, id.ms(), id.seq()) : null;
    if (check == null || !check.passes()) {
      return null;
    }
    if (check.isOrdered) {
      return Listpack.withLengths(node, true);
    }
    // After XSETID, a new entry can have a lower ID than a deleted one before it.
    byte[] live = withoutDeleted(node);
    return isIntact(live, 0, live.length, id.ms(), id.seq()) ? normalized(live, id) : null;
  }

  /** A copy of a node without its deleted entries. */
  static byte[] withoutDeleted(byte[] node) {
    byte[] kept = new byte[Listpack.bytes(node, 0)];
    Cursor cursor = new Cursor();
    cursor.open(node, 0, 0, 0, false);
    int size = Listpack.end(node, cursor.next);
    System.arraycopy(node, 0, kept, 0, size);
    int dropped = 0;
    while (cursor.next()) {
      while (cursor.left > 0) {
        cursor.skipField();
      }
      int length = Listpack.end(node, cursor.next) - cursor.flagsEntry;
      if (cursor.isDeleted()) {
        dropped += (int) Listpack.integer(node, cursor.next) + 1;
      } else {
        System.arraycopy(node, cursor.flagsEntry, kept, size, length);
        size += length;
      }
    }
    kept[size] = (byte) END;
    Listpack.setBytes(kept, 0, size + 1, -dropped);
    setCounts(kept, 0, live(node, 0), 0);
    return Arrays.copyOf(kept, Listpack.bytes(kept, 0));
  }

  /** A walk over an intact listpack that may not be a node. */
  private static final class Check {
    private final byte[] array;
    private final long ms;
    private final long seq;
    private int entry;
    private boolean bad;
    private boolean isOrdered = true;

    Check(byte[] array, int at, long ms, long seq) {
      this.array = array;
      this.ms = ms;
      this.seq = seq;
      this.entry = Listpack.first(array, at);
    }

    private long integer() {
      if (entry == Listpack.NONE || !Listpack.isInteger(array, entry)) {
        bad = true;
        return 0;
      }
      long value = Listpack.integer(array, entry);
      entry = Listpack.next(array, entry);
      return value;
    }

    /** A small number in its one-byte form, which is changed in place. */
    private long flags() {
      if (entry != Listpack.NONE && (array[entry] & 0xFF) > (DELETED | SAME_FIELDS)) {
        bad = true;
      }
      return integer();
    }

    private void skip(long count) {
      for (long i = 0; i < count && !bad; i++) {
        if (entry == Listpack.NONE) {
          bad = true;
          return;
        }
        entry = Listpack.next(array, entry);
      }
    }

    boolean passes() {
      long live = integer();
      long deleted = integer();
      long fields = integer();
      bad |= live < 0 || deleted < 0 || fields < 0;
      skip(fields);
      bad |= integer() != 0;
      long lastMs = ms;
      long lastSeq = seq;
      boolean first = true;
      while (entry != Listpack.NONE && !bad) {
        long flags = flags();
        long entryMs = ms + integer();
        long entrySeq = seq + integer();
        int order = StreamId.compare(lastMs, lastSeq, entryMs, entrySeq);
        isOrdered &= order < 0 || order == 0 && first;
        lastMs = entryMs;
        lastSeq = entrySeq;
        first = false;
        boolean same = (flags & SAME_FIELDS) != 0;
        long own = same ? fields : integer();
        bad |= own < 0 || own > Integer.MAX_VALUE / 2;
        skip(same ? own : 2 * own);
        bad |= integer() != (same ? FIXED + own : FIXED + 1 + 2 * own);
        if ((flags & DELETED) == 0) {
          live--;
        } else {
          deleted--;
        }
      }
      return !bad && live == 0 && deleted == 0 && !first;
    }
  }

  // ---- Reading ----

  /**
   * A walk over the entries of a node, deleted ones included, in either direction. Reused; good as
   * long as the node does not change.
   */
  public static final class Cursor {
    private byte[] array;
    private int at;
    private long nodeMs;
    private long nodeSeq;
    private int nodeFields;
    private int firstField;

    /** Where the next entry begins, on the way forwards. */
    private int nextEntry;

    /** Where the entry begins before which the next one ends, on the way backwards. */
    private int lastBegin;

    private int flagsEntry;
    private int flags;
    private long ms;
    private long seq;
    private int fields;

    // What has been read of the entry: the fields left, where the next one stands, and its value.
    private int left;
    private int field;
    private int value;
    private int nextHeadField;
    private int next;

    /** Goes before the first entry of a node, or behind its last one. */
    public void open(byte[] node, int start, long idMs, long idSeq, boolean atEnd) {
      array = node;
      at = start;
      nodeMs = idMs;
      nodeSeq = idSeq;
      int entry = Listpack.end(array, Listpack.end(array, liveEntry(at)));
      nodeFields = (int) Listpack.integer(array, entry);
      firstField = Listpack.end(array, entry);
      left = 0;
      if (atEnd) {
        lastBegin = at + Listpack.bytes(array, at) - 1;
      } else {
        int skipped = firstField;
        for (int i = 0; i < nodeFields; i++) {
          skipped = Listpack.end(array, skipped);
        }
        // The 0 behind the fields stands where the last element of an entry does.
        next = skipped;
      }
    }

    /** Drops the reference to the node's page. */
    void close() {
      array = null;
    }

    /** Goes to the next entry; false at the end. */
    public boolean next() {
      while (left > 0) {
        skipField();
      }
      nextEntry = Listpack.end(array, next);
      if ((array[nextEntry] & 0xFF) == END) {
        return false;
      }
      load(nextEntry);
      return true;
    }

    /** Goes to the entry before; false at the beginning. */
    public boolean previous() {
      int entry = Listpack.previous(array, at, lastBegin);
      long elements = Listpack.integer(array, entry);
      if (elements == 0) {
        return false;
      }
      for (long i = 0; i < elements; i++) {
        entry = Listpack.previous(array, at, entry);
      }
      lastBegin = entry;
      load(entry);
      return true;
    }

    private void load(int entry) {
      flagsEntry = entry;
      flags = (int) Listpack.integer(array, entry);
      int part = Listpack.end(array, entry);
      ms = nodeMs + Listpack.integer(array, part);
      part = Listpack.end(array, part);
      seq = nodeSeq + Listpack.integer(array, part);
      next = Listpack.end(array, part);
      if (hasSameFields()) {
        fields = nodeFields;
        nextHeadField = firstField;
      } else {
        fields = (int) Listpack.integer(array, next);
        next = Listpack.end(array, next);
      }
      left = fields;
    }

    private boolean hasSameFields() {
      return (flags & SAME_FIELDS) != 0;
    }

    private void skipField() {
      if (!hasSameFields()) {
        next = Listpack.end(array, next);
      }
      next = Listpack.end(array, next);
      left--;
    }

    /** Goes to the next field of the entry; false when there is none. */
    public boolean nextField() {
      if (left == 0) {
        return false;
      }
      if (hasSameFields()) {
        field = nextHeadField;
        nextHeadField = Listpack.end(array, field);
      } else {
        field = next;
        next = Listpack.end(array, next);
      }
      value = next;
      next = Listpack.end(array, next);
      left--;
      return true;
    }

    public long ms() {
      return ms;
    }

    public long seq() {
      return seq;
    }

    public boolean isDeleted() {
      return (flags & DELETED) != 0;
    }

    /** Number of fields of the entry. */
    public int fields() {
      return fields;
    }

    /** Where the entry's flags stand, for {@link StreamNode#markDeleted}. */
    public int flagsEntry() {
      return flagsEntry;
    }

    /** The array of the node. */
    public byte[] array() {
      return array;
    }

    /** The listpack entry of the field. */
    public int field() {
      return field;
    }

    /** The listpack entry of its value. */
    public int value() {
      return value;
    }
  }
}
