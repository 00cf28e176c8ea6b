package io.vigil.core.type.set;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.Rng;
import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.CollectionHandler;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Digest;
import io.vigil.core.keyspace.ElementTable;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemParts;
import io.vigil.core.keyspace.ItemVisitor;
import io.vigil.core.keyspace.ScanPage;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.structure.Intset;
import io.vigil.core.structure.Listpack;
import io.vigil.core.structure.Table;

/**
 * Sets of one database. Of integers alone, up to {@code set-max-intset-entries}, a set is an
 * intset; any other small one is a listpack, whatever it is called.
 */
public final class SetValues extends CollectionValues {
  public static final ValueType TYPE =
      ValueType.collection(2, "set", "sets_items", 1, SetValues::new);

  private SetValues(Database database) {
    super(database, TYPE);
  }

  public static SetValues of(Database database) {
    return (SetValues) database.collections(TYPE);
  }

  /**
   * What Redis calls a set like this.
   *
   * @param integers whether it has no other members
   * @param longestBytes of its members
   */
  static Encoding encoding(Settings settings, boolean integers, long count, long longestBytes) {
    if (integers && count <= settings.setMaxIntsetEntries.get()) {
      return Encoding.INTSET;
    }
    boolean listpack =
        count <= settings.setMaxListpackEntries.get()
            && longestBytes <= settings.setMaxListpackValue.get();
    return listpack ? Encoding.LISTPACK : Encoding.HASHTABLE;
  }

  private ElementTable table(long record) {
    return (ElementTable) structure(record);
  }

  private boolean isIntset(long record) {
    return CollectionHandler.isIntset(records(), record);
  }

  // ---- Reading ----

  public boolean contains(long record, byte[] member, int offset, int length) {
    if (isBig(record)) {
      return table(record).find(member, offset, length) != 0;
    }
    if (isIntset(record)) {
      return Numbers.isLong(member, offset, length)
          && Intset.search(
                  array(record), start(record), Numbers.parseLong(member, offset, length, 0))
              >= 0;
    }
    return find(record, member, offset, length) != Listpack.NONE;
  }

  public boolean contains(long record, Arguments words, int member) {
    return contains(record, words.array(member), words.offset(member), words.length(member));
  }

  /** As {@link #contains(long, byte[], int, int)}, of an item of another set. */
  public boolean contains(long record, Item member) {
    return locate(record, member) != 0;
  }

  private int find(long record, byte[] member, int offset, int length) {
    byte[] array = array(record);
    int first = Listpack.first(array, start(record));
    return Listpack.find(array, first, member, offset, length, 0);
  }

  /** A member drawn with equal chances; the set must not be empty. Good until the next call. */
  public Item random(long record, Rng rng) {
    if (isBig(record)) {
      ElementTable table = table(record);
      return table.key(table.random(rng), item);
    }
    int index = rng.nextInt((int) count(record));
    byte[] array = array(record);
    if (isIntset(record)) {
      return item.integer(Intset.get(array, start(record), index));
    }
    return item.entry(array, Listpack.seek(array, start(record), index));
  }

  /** One step of SSCAN; returns the next cursor, 0 at the end. */
  public long scan(long record, long cursor, int count, ItemVisitor visitor) {
    if (!isBig(record)) {
      ScanPage page = page(record, cursor, count, names -> walk(record, ItemParts.BOTH, names));
      walk(
          record,
          ItemParts.BOTH,
          member -> {
            if (page.contains(member)) {
              visitor.item(member);
            }
          });
      return page.next();
    }
    ElementTable table = table(record);
    Table.Visitor show = element -> visitor.item(table.key(element, item));
    return table.scan(cursor, count, show);
  }

  // ---- Writing ----

  /**
   * A new, empty set for a key that a lookup for writing has just not found.
   *
   * @param member the first member it will get, which decides how it begins
   */
  public long create(Arguments words, int key, int member) {
    boolean integer =
        Numbers.isLong(words.array(member), words.offset(member), words.length(member));
    return createSmall(words, key, integer ? Encoding.INTSET : Encoding.LISTPACK);
  }

  /** Adds a member; false if it is there. {@link #record()} says where the set is afterwards. */
  public boolean add(long record, byte[] member, int offset, int length) {
    at(record);
    boolean added;
    if (isBig(record)) {
      added = table(record).putMember(member, offset, length);
    } else if (isIntset(record)) {
      added = addToIntset(record, member, offset, length);
    } else {
      added = addToListpack(record, member, offset, length);
    }
    if (added) {
      noteAdded(member, offset, length);
    }
    return added;
  }

  public boolean add(long record, Arguments words, int member) {
    return add(record, words.array(member), words.offset(member), words.length(member));
  }

  private boolean addToIntset(long record, byte[] member, int offset, int length) {
    if (!Numbers.isLong(member, offset, length)) {
      becomeListpack(record);
      return isBig(record())
          ? table(record()).putMember(member, offset, length)
          : addToListpack(record(), member, offset, length);
    }
    long value = Numbers.parseLong(member, offset, length, 0);
    int index = Intset.search(array(record), start(record), value);
    if (index >= 0) {
      return false;
    }
    int bytes = Intset.bytesWith(array(record), start(record), value);
    if (bytes > SMALL_BYTES) {
      grow(record);
      return table(record()).putMember(member, offset, length);
    }
    long grown = at(database.store().resize(record, bytes));
    Intset.insert(array(grown), start(grown), -1 - index, value);
    return true;
  }

  private boolean addToListpack(long record, byte[] member, int offset, int length) {
    if (find(record, member, offset, length) != Listpack.NONE) {
      return false;
    }
    int bytes = Listpack.bytes(array(record), start(record));
    int more = Listpack.entryBytes(member, offset, length);
    boolean listpack = encoding(record) == Encoding.LISTPACK;
    if ((long) bytes + more > SMALL_BYTES || !listpack && count(record) >= SMALL_COUNT) {
      grow(record);
      return table(record()).putMember(member, offset, length);
    }
    long grown = splice(record, bytes - 1, 0, more, 1);
    Listpack.writeEntry(array(grown), start(grown) + bytes - 1, member, offset, length);
    return true;
  }

  /** A new member may make the set one that is called otherwise. */
  private void noteAdded(byte[] member, int offset, int length) {
    Encoding before = encoding(record());
    if (before == Encoding.HASHTABLE) {
      return;
    }
    long count = count(record());
    boolean integers = before == Encoding.INTSET && Numbers.isLong(member, offset, length);
    Encoding now = encoding(config(), integers, count, length);
    if (integers && now == Encoding.LISTPACK) {
      now = Encoding.HASHTABLE; // an intset only becomes a listpack for a member that is no integer
    }
    if (now == before) {
      return;
    }
    if (isIntset(record())) {
      becomeListpack(record());
    }
    if (now != encoding(record())) {
      at(database.store().setEncoding(record(), now));
    }
  }

  /** Makes a listpack, or a table, of an intset. */
  private void becomeListpack(long record) {
    byte[] array = array(record);
    int start = start(record);
    int count = Intset.count(array, start);
    int bytes = Listpack.EMPTY_BYTES;
    for (int i = 0; i < count; i++) {
      bytes += Listpack.entryBytes(Intset.get(array, start, i));
    }
    if (count > SMALL_COUNT || bytes > SMALL_BYTES) {
      grow(record);
      return;
    }
    byte[] listpack = new byte[bytes];
    Listpack.writeEmpty(listpack, 0);
    Listpack.splice(listpack, 0, Listpack.HEADER_BYTES, 0, bytes - Listpack.EMPTY_BYTES, count);
    int entry = Listpack.HEADER_BYTES;
    for (int i = 0; i < count; i++) {
      entry = Listpack.writeEntry(listpack, entry, Intset.get(array, start, i));
    }
    replaceSmall(record, Encoding.LISTPACK, listpack, bytes);
  }

  /** Moves a small set into a table. */
  private void grow(long record) {
    ElementTable table = new ElementTable(database.contents(), ElementTable.Payload.NONE);
    walk(
        record,
        ItemParts.BOTH,
        member -> table.putMember(member.array(), member.offset(), (int) member.length()));
    moveToStructure(record, encoding(record), table);
  }

  /** Removes a member; false if it is not there. The last one takes the key with it. */
  public boolean remove(long record, byte[] member, int offset, int length) {
    at(record);
    boolean removed;
    if (isBig(record)) {
      removed = table(record).remove(member, offset, length);
    } else if (isIntset(record)) {
      removed = removeFromIntset(record, member, offset, length);
    } else {
      int entry = find(record, member, offset, length);
      removed = entry != Listpack.NONE;
      if (removed) {
        int end = Listpack.end(array(record), entry);
        splice(record, entry - start(record), end - entry, 0, -1);
      }
    }
    if (removed && count(record()) == 0) {
      deleteEmpty(record());
    }
    return removed;
  }

  public boolean remove(long record, Arguments words, int member) {
    return remove(record, words.array(member), words.offset(member), words.length(member));
  }

  private boolean removeFromIntset(long record, byte[] member, int offset, int length) {
    if (!Numbers.isLong(member, offset, length)) {
      return false;
    }
    long value = Numbers.parseLong(member, offset, length, 0);
    int index = Intset.search(array(record), start(record), value);
    if (index < 0) {
      return false;
    }
    long writable = database.store().writable(record);
    Intset.remove(array(writable), start(writable), index);
    at(database.store().resize(writable, Intset.bytes(array(writable), start(writable))));
    return true;
  }

  @Override
  protected void digest(long record, Digest digest) {
    walk(record, ItemParts.BOTH, digest::combine);
  }
}
