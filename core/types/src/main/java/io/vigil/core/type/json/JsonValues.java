package io.vigil.core.type.json;

import io.vigil.core.base.KeyHash;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Digest;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ItemSink;
import io.vigil.core.keyspace.Records;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.ModuleWriter;

/**
 * The JSON documents of one database. A small one is a {@link Packed} value in its record, framed
 * like a listpack of one entry. A large one is a {@link JsonTree}.
 */
final class JsonValues extends CollectionValues {
  static final ValueType TYPE = ValueType.collection(8, "ReJSON-RL", null, 1, JsonValues::new);

  /** The largest document in a record. A lookup scans it. */
  static final int RECORD_BYTES = 4096;

  private JsonValues(Database database) {
    super(database, TYPE);
  }

  static JsonValues of(Database database) {
    return (JsonValues) database.collections(TYPE);
  }

  KeyHash hasher() {
    return records().hasher();
  }

  /** The tree of a large document, or null. */
  JsonTree tree(long record) {
    return isBig(record) ? (JsonTree) structure(record) : null;
  }

  Value root(long record) {
    return isBig(record) ? tree(record).root() : smallRoot(array(record), start(record));
  }

  static Value smallRoot(byte[] array, int start) {
    return Value.root(null, array, start + Listpack.HEADER_BYTES);
  }

  /** Makes a packed value the document of a key. Returns its record. */
  long put(byte[] key, int offset, int length, Value root, long expiryMs) {
    int bytes = root.packedBytes();
    if (bytes > RECORD_BYTES) {
      return put(key, offset, length, JsonTree.of(database.contents(), root), expiryMs);
    }
    Records.Shape shape = inline(Encoding.RAW, Listpack.EMPTY_BYTES + bytes);
    long record = database.store().put(key, offset, length, shape, expiryMs);
    byte[] array = array(record);
    int content = start(record) + Listpack.HEADER_BYTES;
    Listpack.writeEmpty(array, start(record));
    Listpack.splice(array, start(record), content, 0, bytes, 1);
    System.arraycopy(root.array, root.at, array, content, bytes);
    return record;
  }

  long put(byte[] key, int offset, int length, JsonTree tree, long expiryMs) {
    long record = database.store().put(key, offset, length, external(Encoding.RAW), expiryMs);
    link(record, tree);
    tree.linked();
    return record;
  }

  /** Moves a small string, object or array to a tree. Returns the record's new address. */
  long promote(long record) {
    JsonTree tree = JsonTree.of(database.contents(), root(record));
    long moved = moveToStructure(record, Encoding.RAW, tree);
    tree.linked();
    return moved;
  }

  /**
   * Replaces bytes of a small document with a gap. Returns the record's new address.
   *
   * @param offset from the start of the root value
   */
  long resize(long record, int offset, int oldBytes, int newBytes) {
    return oldBytes == newBytes
        ? database.store().writable(record)
        : splice(record, Listpack.HEADER_BYTES + offset, oldBytes, newBytes, 0);
  }

  void delete(long record) {
    database.store().remove(record);
  }

  @Override
  public void tell(long record, ItemSink out) {
    CborField.write(root(record), new ModuleWriter(out));
  }

  @Override
  protected void digest(long record, Digest digest) {
    // The writer's pieces depend on the layout, so the digest takes pieces of a fixed size.
    int piece = 4096;
    CborWriter writer = new CborWriter(root(record));
    Buffer out = new Buffer(Budget.unlimited(), 256);
    for (boolean more = true; more; ) {
      more = writer.write(out, piece);
      int at = 0;
      for (; out.size - at >= (more ? piece : 1); at = Math.min(out.size, at + piece)) {
        digest.mix(item.text(out.array, at, Math.min(piece, out.size - at)));
      }
      out.size -= at;
      System.arraycopy(out.array, at, out.array, 0, out.size);
    }
  }
}
