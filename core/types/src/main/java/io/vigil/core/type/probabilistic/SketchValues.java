package io.vigil.core.type.probabilistic;

import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Digest;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemSink;
import io.vigil.core.keyspace.RecordStore;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.memory.BigBytes;
import io.vigil.core.memory.Pages;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.ModuleWriter;
import java.util.function.Supplier;

/**
 * The values of one probabilistic type in a database. A small one lies in its record, after the
 * record size and an element count of 1, which the keyspace reads as it does in a listpack.
 */
final class SketchValues extends CollectionValues {
  private static final int PREFIX_BYTES = 6;

  /** How a type turns its bytes into RDB fields. */
  interface Format {
    SketchEncoder encoder(SketchBytes bytes);
  }

  private final ValueType type;
  private final Format format;

  private SketchValues(Database database, ValueType type, Format format) {
    super(database, type);
    this.type = type;
    this.format = format;
  }

  static SketchValues of(Database database, ValueType type) {
    return (SketchValues) database.collections(type);
  }

  static ValueType type(int code, String name, Supplier<ValueType> self, Format format) {
    return ValueType.collection(
        code, name, null, 1, database -> new SketchValues(database, self.get(), format));
  }

  /** The bytes of a small value whose record area starts at {@code offset}. */
  static SketchBytes small(byte[] array, int offset, SketchBytes target) {
    return target.inArray(
        array, offset + PREFIX_BYTES, Listpack.bytes(array, offset) - PREFIX_BYTES);
  }

  Sketch open(long address) {
    return new Sketch(this, address);
  }

  /** Points {@code target} at a value. Returns its structure, or null if it is small. */
  SketchStructure view(long address, SketchBytes target) {
    if (isSmall(address)) {
      small(array(address), start(address), target);
      return null;
    }
    SketchStructure structure = (SketchStructure) structure(address);
    structure.view(target);
    return structure;
  }

  /** A t-digest always has a structure, which holds its {@link SketchStructure#queried} flag. */
  boolean fitsRecord(long length) {
    return length <= SMALL_BYTES - PREFIX_BYTES && !type.equals(TDigestType.TYPE);
  }

  /** True if slot migration sends a value as one RESTORE, for which the heap must keep room. */
  private boolean movesWhole() {
    return !type.equals(BloomType.TYPE) && !type.equals(CuckooType.TYPE);
  }

  /** The memory that must be free to create a value. */
  long roomFor(long length) {
    return length + (movesWhole() ? database.keyspace().memory().headroomFor(length) : 0);
  }

  SketchStructure newStructure(long length) {
    BigBytes big = records().big;
    long root = movesWhole() ? big.createWhole(length) : big.create(length);
    return new SketchStructure(database.contents(), format, root);
  }

  /** Sets a key to {@code length} zero bytes. */
  Sketch create(byte[] key, int offset, int keyLength, long length, long expiryMs) {
    RecordStore store = database.store();
    if (!fitsRecord(length)) {
      long address = store.put(key, offset, keyLength, external(Encoding.RAW), expiryMs);
      return open(link(address, newStructure(length)));
    }
    int size = PREFIX_BYTES + (int) length;
    long address = store.put(key, offset, keyLength, inline(Encoding.RAW, size), expiryMs);
    setSize(address, 0, size);
    return open(address);
  }

  /** Returns the record's new address. */
  long resizeSmall(long address, long length) {
    int oldSize = Listpack.bytes(array(address), start(address));
    if (fitsRecord(length)) {
      long resized = database.store().resize(address, PREFIX_BYTES + (int) length);
      setSize(resized, oldSize, PREFIX_BYTES + (int) length);
      return resized;
    }
    byte[] old = smallBytes(address);
    SketchStructure structure = newStructure(length);
    new Sketch(structure).bytes.write(0, old, PREFIX_BYTES, oldSize - PREFIX_BYTES);
    return moveToStructure(address, Encoding.RAW, structure);
  }

  private void setSize(long address, int oldSize, int size) {
    Pages pages = records().pages;
    long value = records().value(address);
    if (size > oldSize) {
      pages.fill(value + oldSize, size - oldSize, 0);
    }
    pages.putInt(value, size);
    pages.putShort(value + Integer.BYTES, 1);
  }

  @Override
  public void tell(long address, ItemSink out) {
    format.encoder(open(address).bytes).writeAll(new ModuleWriter(out));
  }

  /** Digests what DUMP writes, which does not depend on the layout in memory. */
  @Override
  protected void digest(long address, Digest digest) {
    tell(
        address,
        new ItemSink() {
          @Override
          public void string(Item value) {
            digest.mix(value);
          }

          @Override
          public void length(long value) {
            digest.mix(item.integer(value));
          }

          @Override
          public void number(long value) {
            length(value);
          }

          @Override
          public void bytes(byte[] bytes) {
            digest.mix(new Item().text(bytes, 0, bytes.length));
          }
        });
  }
}
