package io.vigil.core.persist.store;

import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.SnapshotCursor;
import io.vigil.core.keyspace.ValueType;
import java.util.BitSet;
import java.util.List;

/** A snapshot of the keyspace. */
public final class KeyspaceSnapshot implements SnapshotSource {
  /** The cursor counts work in units of about so many bytes. */
  private static final int UNIT_BYTES = 64;

  private final SnapshotCursor cursor;
  private final DatabaseSizes sizes;

  private final List<byte[]> libraries;
  private final boolean fieldDeadlines;
  private final BitSet types;

  /** The keys of some hash slots, without the functions. */
  public static KeyspaceSnapshot ofSlots(Keyspace keyspace, BitSet slots) {
    return new KeyspaceSnapshot(keyspace, slots);
  }

  private KeyspaceSnapshot(Keyspace keyspace, BitSet slots) {
    this.libraries = List.of();
    this.fieldDeadlines = keyspace.hasFieldDeadlines();
    this.types = keyspace.typesInUse();
    this.cursor = keyspace.openSnapshot(slots);
    // Nobody asks for how many have a deadline.
    this.sizes = new DatabaseSizes(new long[] {cursor.totalRecords()}, new long[1]);
  }

  public KeyspaceSnapshot(Keyspace keyspace, List<byte[]> libraries) {
    this.libraries = libraries;
    int databases = keyspace.databaseCount();
    long[] keys = new long[databases];
    long[] keysWithDeadline = new long[databases];
    for (int i = 0; i < databases; i++) {
      keys[i] = keyspace.database(i).size();
      keysWithDeadline[i] = keyspace.database(i).expiry().deadlineCount();
    }
    this.fieldDeadlines = keyspace.hasFieldDeadlines();
    this.types = keyspace.typesInUse();
    this.sizes = new DatabaseSizes(keys, keysWithDeadline);
    this.cursor = keyspace.openSnapshot();
  }

  @Override
  public DatabaseSizes sizes() {
    return sizes;
  }

  @Override
  public boolean hasFieldDeadlines() {
    return fieldDeadlines;
  }

  @Override
  public boolean contains(ValueType type) {
    return types.get(type.code());
  }

  @Override
  public List<byte[]> libraries() {
    return libraries;
  }

  @Override
  public boolean step(ImageBuffer image, int workBytes) {
    cursor.step(workBytes / UNIT_BYTES, image);
    return !cursor.isDone();
  }

  @Override
  public long records() {
    return cursor.doneRecords();
  }

  @Override
  public void close() {
    cursor.close();
  }
}
