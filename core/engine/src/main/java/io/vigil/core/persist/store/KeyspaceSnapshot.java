package io.vigil.core.persist.store;

import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.SnapshotCursor;
import io.vigil.core.keyspace.ValueType;
import java.util.BitSet;
import java.util.List;

/** The keyspace at one moment, handed out in steps while commands continue. */
public final class KeyspaceSnapshot {
  /** The cursor counts work in units of about so many bytes. */
  private static final int UNIT_BYTES = 64;

  private final SnapshotCursor cursor;
  private final DatabaseSizes sizes;

  private final List<byte[]> libraries;
  private final BitSet types;

  /** The keys of some hash slots, without the functions. */
  public static KeyspaceSnapshot ofSlots(Keyspace keyspace, BitSet slots) {
    return new KeyspaceSnapshot(keyspace, slots);
  }

  private KeyspaceSnapshot(Keyspace keyspace, BitSet slots) {
    this.libraries = List.of();
    this.types = keyspace.typesInUse();
    this.cursor = keyspace.openSnapshot(slots);
    // Nobody asks for how many have a deadline.
    long[] keys = new long[keyspace.databaseCount()];
    keys[keyspace.slotDatabase()] = cursor.totalRecords();
    this.sizes = new DatabaseSizes(keys, new long[keys.length]);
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
    this.types = keyspace.typesInUse();
    this.sizes = new DatabaseSizes(keys, keysWithDeadline);
    this.cursor = keyspace.openSnapshot();
  }

  /** How many keys there were at that moment. */
  public DatabaseSizes sizes() {
    return sizes;
  }

  /** True if there was a value of the type at that moment. */
  public boolean contains(ValueType type) {
    return types.get(type.code());
  }

  /** The sources of the libraries of functions at that moment. */
  public List<byte[]> libraries() {
    return libraries;
  }

  /**
   * Adds records to {@code image} until about {@code workBytes} have been copied.
   *
   * @return false once there are no more
   */
  public boolean step(ImageBuffer image, int workBytes) {
    cursor.step(workBytes / UNIT_BYTES, image);
    return !cursor.isDone();
  }

  /** Records handed out so far. */
  public long records() {
    return cursor.doneRecords();
  }

  /** Lets go of that moment, whether or not everything was handed out; a second call is none. */
  public void close() {
    cursor.close();
  }
}
