package io.vigil.core.keyspace;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.Numbers;
import io.vigil.core.config.Settings;
import io.vigil.core.memory.Pages;
import io.vigil.core.structure.Intset;
import io.vigil.core.structure.Listpack;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What collections of one database have in common. Each is in one of two places:
 *
 * <pre>
 *   small   in its record, as a listpack (or intset): up to {@value #SMALL_BYTES} bytes
 *   big     in a {@link Structure} that the record points to
 * </pre>
 *
 * <p>Which one is decided by size; what OBJECT ENCODING calls the value is decided by Redis's
 * settings, and kept apart from it. So a hash with ten fields, one of them long, is called a
 * hashtable and yet lies in one piece.
 *
 * <p>Readers take the address of a record that a lookup has just given and that is of their type.
 * Writers take the record that {@link Database#lookupWrite} has found; they say where the record is
 * afterwards: {@link #record()}.
 */
public abstract class CollectionValues {
  /** The longest listpack that is kept in a record, or as a node of a list. */
  public static final int SMALL_BYTES = 8124;

  /** Most elements of a small collection that Redis would not keep as a listpack itself. */
  public static final int SMALL_COUNT = 128;

  protected final Database database;
  protected final Item item = new Item();
  private final Records.Shape shape = new Records.Shape();
  private final ValueType type;
  private final CollectionHandler handler;

  /** Where the collection written to last is, 0 once it is deleted. */
  private long record;

  protected CollectionValues(Database database, ValueType type) {
    this.database = database;
    this.type = type;
    this.handler = (CollectionHandler) type.handler();
  }

  /** Drops cached references to pages; a subclass that keeps views of its own adds them. */
  protected void dropViews() {
    item.clear();
  }

  protected final Records records() {
    return database.records();
  }

  protected final KeyspaceSettings settings() {
    return database.keyspace().settings();
  }

  protected final Settings config() {
    return database.keyspace().config();
  }

  /**
   * Where the collection written to last is now; 0 when it became empty and its key was deleted.
   */
  public final long record() {
    return record;
  }

  protected final long at(long newRecord) {
    record = newRecord;
    return newRecord;
  }

  protected final boolean isBig(long address) {
    return records().hasLongValue(address);
  }

  protected final Structure structure(long address) {
    return CollectionHandler.structure(records(), address);
  }

  protected final Encoding encoding(long address) {
    return Encoding.of(records().encoding(address));
  }

  /** The array of a small collection, which begins at {@link #start}. */
  protected final byte[] array(long address) {
    return records().pages.array(records().value(address));
  }

  protected final int start(long address) {
    return Pages.index(records().value(address));
  }

  /** Number of elements. */
  public long count(long address) {
    return handler.size(records(), address);
  }

  protected final int entriesPerElement(long address) {
    return handler.entriesPerElement(records(), address);
  }

  /**
   * Shows items in any order until {@code goesOn} is false, which a table is asked every few
   * elements and what is small never.
   */
  public final void walkWhile(
      long address, BooleanSupplier goesOn, ItemParts parts, ItemVisitor visitor) {
    if (isBig(address) && structure(address) instanceof ElementTable table) {
      table.walkWhile(goesOn, parts, visitor);
    } else {
      walk(address, parts, visitor);
    }
  }

  /** Visits the requested parts of each element, if the elements are strings or pairs of them. */
  public void walk(long address, ItemParts parts, ItemVisitor visitor) {
    if (isBig(address)) {
      structure(address).walk(parts, visitor);
      return;
    }
    byte[] array = array(address);
    int start = start(address);
    if (CollectionHandler.isIntset(records(), address)) {
      int count = Intset.count(array, start);
      for (int i = 0; i < count; i++) {
        visitor.item(item.integer(Intset.get(array, start, i)));
      }
      return;
    }
    int entries = entriesPerElement(address);
    int index = 0;
    for (int entry = Listpack.first(array, start);
        entry != Listpack.NONE;
        entry = Listpack.next(array, entry)) {
      boolean wanted = index == 0 ? parts.hasFirst() : index == 1 && parts.hasSecond();
      if (entries == 1 || wanted) {
        visitor.item(item.entry(array, entry));
      }
      index = index + 1 == entries ? 0 : index + 1;
    }
  }

  /** Identifies a member of a set or sorted set until that changes; 0 if it is not a member. */
  public final long locate(long address, Item member) {
    if (CollectionHandler.isIntset(records(), address)) {
      if (!member.isInteger()
          && (member.root() != 0
              || !Numbers.isLong(member.array(), member.offset(), (int) member.length()))) {
        return 0;
      }
      long value =
          member.isInteger()
              ? member.integer()
              : Numbers.parseLong(member.array(), member.offset(), (int) member.length(), 0);
      return Math.max(0, 1 + Intset.search(array(address), start(address), value));
    }
    Item text = member.contiguous();
    int length = (int) text.length();
    if (isBig(address)) {
      return ((ElementTable) structure(address)).find(text.array(), text.offset(), length);
    }
    byte[] array = array(address);
    int first = Listpack.first(array, start(address));
    int entry =
        Listpack.find(
            array, first, text.array(), text.offset(), length, entriesPerElement(address) - 1);
    return entry == Listpack.NONE ? 0 : entry;
  }

  // ---- Whole, for those who write it down ----

  /** True when the value lies in the record: {@link #smallBytes}. */
  public final boolean isSmall(long address) {
    return !isBig(address);
  }

  /** A copy of a small collection as it lies in its record. */
  public final byte[] smallBytes(long address) {
    Records records = records();
    byte[] copy = new byte[records.handler(address).valueBytes(records, address)];
    records.pages.copyOut(records.value(address), copy, 0, copy.length);
    return copy;
  }

  /** How many parts a big collection is written down in: elements, of a list nodes. */
  public long parts(long address) {
    return count(address);
  }

  /** Emits a big collection as {@link Structure#read} does, but whole and in its current state. */
  public void tell(long address, ItemSink out) {
    walk(address, ItemParts.BOTH, out::string);
  }

  /** As {@link #tell}, for MIGRATE: also with what refers to other keys, which may follow. */
  public void tellForMigration(long address, ItemSink out) {
    tell(address, out);
  }

  /** Adds the value to its key's DEBUG DIGEST. The default suits a sequence of strings. */
  protected void digest(long address, Digest digest) {
    walk(address, ItemParts.BOTH, digest::mix);
  }

  /** For {@link Digest#ofContent}. */
  protected void digestContent(long address, Digest digest) {
    digest(address, digest);
  }

  /** The reply of OBJECT ENCODING. */
  protected String encodingName(long address) {
    return encoding(address).redisName();
  }

  /** Extra fields of DEBUG OBJECT, each after a space. */
  public String debugFields(long address) {
    return "";
  }

  // ---- Writing ----

  /** A new key with an empty small collection, after a lookup for writing that found nothing. */
  protected final long createSmall(Arguments words, int key, Encoding encoding) {
    return createSmall(words.array(key), words.offset(key), words.length(key), encoding);
  }

  protected final long createSmall(byte[] key, int offset, int length, Encoding encoding) {
    boolean intset = encoding == Encoding.INTSET;
    int bytes = intset ? Intset.HEADER_BYTES : Listpack.EMPTY_BYTES;
    long created = database.store().replace(0, key, offset, length, inline(encoding, bytes));
    if (intset) {
      Intset.writeEmpty(array(created), start(created));
    } else {
      Listpack.writeEmpty(array(created), start(created));
    }
    return at(created);
  }

  /**
   * Makes a gap of {@code newBytes} in a small collection, {@code from} bytes behind its start, in
   * the place of {@code oldBytes}; see {@link Listpack#splice}. Returns where the record is now.
   */
  protected final long splice(long address, int from, int oldBytes, int newBytes, int entries) {
    int bytes = Listpack.bytes(array(address), start(address)) - oldBytes + newBytes;
    if (newBytes >= oldBytes) {
      long grown = database.store().resize(address, bytes);
      int start = start(grown);
      Listpack.splice(array(grown), start, start + from, oldBytes, newBytes, entries);
      return at(grown);
    }
    long writable = database.store().writable(address);
    int start = start(writable);
    Listpack.splice(array(writable), start, start + from, oldBytes, newBytes, entries);
    return at(database.store().resize(writable, bytes));
  }

  /** Puts another listpack or intset in the place of a small collection. */
  protected final long replaceSmall(long address, Encoding encoding, byte[] bytes, int length) {
    long replaced =
        database.store().overwrite(address, inline(encoding, length), Database.KEEP_DEADLINE);
    records().pages.copyIn(bytes, 0, records().value(replaced), length);
    return at(replaced);
  }

  /** Replaces a value with a structure, keeping the TTL. Returns the record's new address. */
  protected final long moveToStructure(long address, Encoding encoding, Structure structure) {
    return link(
        database.store().overwrite(address, external(encoding), Database.KEEP_DEADLINE), structure);
  }

  /** Makes a new record of the shape {@link #external} the owner of a structure. */
  public final long link(long address, Structure structure) {
    records()
        .pages
        .putLong(records().value(address), database.contents().structures.add(structure));
    return at(address);
  }

  public final Records.Shape inline(Encoding encoding, int bytes) {
    return shape.inline(type, encoding, bytes);
  }

  public final Records.Shape external(Encoding encoding) {
    return shape.external(type, encoding);
  }

  /** Deletes the key of a collection that has become empty. */
  protected final void deleteEmpty(long address) {
    Invariant.check(count(address) == 0, "collection deleted that is not empty");
    database.store().remove(address);
    at(0);
  }

  /**
   * One step of HSCAN and its like over a small collection, whose fields or members {@code names}
   * visits.
   */
  protected final ScanPage page(long address, long cursor, int count, Consumer<ItemVisitor> names) {
    boolean paged =
        encoding(address) == Encoding.HASHTABLE || encoding(address) == Encoding.SKIPLIST;
    return paged ? ScanPage.of(records(), cursor, count, names) : ScanPage.WHOLE;
  }

  /** The contents of a value's {@code ValueNote}s. */
  public List<byte[]> notes(long address) {
    return List.of();
  }

  /** Applies the content of a {@code ValueNote}; false if this type cannot read it. */
  protected boolean applyNote(long address, byte[] content) {
    return false;
  }
}
