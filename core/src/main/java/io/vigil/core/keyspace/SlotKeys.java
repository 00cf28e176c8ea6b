package io.vigil.core.keyspace;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Rng;
import io.vigil.core.structure.KeyTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The keys of a database by hash slot, as a node of a cluster needs them: at a cost that depends on
 * the slot alone. Keys whose deadline has passed count until they are deleted.
 *
 * <p>Only for a keyspace made with {@link Keyspace.Options#bySlot}. Slots are numbered from 0 to
 * 16,383.
 */
public final class SlotKeys {
  /** Keys of unserved slots that may be drawn in search of one that is served. */
  private static final int UNSERVED_TRIES = 1000;

  private final Database database;

  /** Records of a bucket: at most a few dozen. */
  private final List<Long> bucket = new ArrayList<>();

  SlotKeys(Database database) {
    this.database = database;
  }

  /** True if keys are kept by slot, as in a cluster. */
  public boolean isEnabled() {
    return database.records().bySlot;
  }

  private KeyTable table() {
    Invariant.check(database.records().bySlot, "keys are not kept by slot");
    return database.contents().table;
  }

  /** Number of keys of a slot. */
  public long count(int slot) {
    return table().countOfSlot(slot);
  }

  // ---- keys that another node serves: see Keyspace#unservedSlots

  /** Number of keys of the database but for those of unserved slots. */
  public long servedSize() {
    BitSet unserved = database.keyspace().unservedSlots();
    return unserved.isEmpty()
        ? database.size()
        : database.size() - unserved.stream().mapToLong(table()::countOfSlot).sum();
  }

  /** A record that is served, drawn by chance; 0 for none, or where hardly any are. */
  long draw(Rng rng) {
    for (int tries = 0; tries < UNSERVED_TRIES; tries++) {
      long record = database.contents().table.random(rng);
      if (record == 0 || isServed(record)) {
        return record;
      }
    }
    return 0;
  }

  /** False for a record of an unserved slot. */
  public boolean isServed(long record) {
    BitSet unserved = database.keyspace().unservedSlots();
    return unserved.isEmpty() || !unserved.get(KeyTable.slotOf(database.records().keyHash(record)));
  }

  /** False for a key of an unserved slot. */
  public boolean isServed(byte[] key) {
    BitSet unserved = database.keyspace().unservedSlots();
    return unserved.isEmpty() || !unserved.get(KeySlot.of(key, 0, key.length));
  }

  // ---- the keys of a slot

  /** True when a key is there and its time has not come. Changes and counts nothing. */
  public boolean has(byte[] key, int offset, int length) {
    long record = database.peekStored(key, offset, length);
    return record != 0 && !database.isExpired(record);
  }

  /** Copies of up to {@code most} keys of a slot: the same ones as long as nothing changes. */
  public List<byte[]> list(int slot, long most) {
    KeyTable table = table();
    List<byte[]> keys = new ArrayList<>();
    long cursor = 0;
    do {
      cursor =
          table.stepInSlot(
              slot,
              cursor,
              record -> {
                if (keys.size() < most) {
                  keys.add(database.key(record));
                }
              });
    } while (cursor != 0 && keys.size() < most);
    return keys;
  }

  /**
   * One step of a walk through a slot: appends copies of keys, due ones included, {@code count} or
   * some more as long as there are so many.
   *
   * @param cursor 0 at first, then what the last step returned
   * @return the next cursor; 0 at the end
   */
  public long scan(int slot, long cursor, int count, List<byte[]> keys) {
    // After many deletions a slot is nearly empty for a long stretch: that must not hold others up.
    long buckets = 10L * count;
    long next = cursor;
    do {
      next = table().stepInSlot(slot, next, record -> keys.add(database.key(record)));
      buckets--;
    } while (next != 0 && keys.size() < count && buckets > 0);
    return next;
  }

  /**
   * Tells the bytes that some keys of a slot take, each with its value.
   *
   * @param cursor 0 at first, then what the last call returned
   * @return the next cursor; 0 at the end
   */
  public long measure(int slot, long cursor, LongConsumer bytes) {
    return table().stepInSlot(slot, cursor, record -> bytes.accept(bytes(record)));
  }

  /** Without a share of the tables, which is most of it where there are few keys. */
  private long bytes(long record) {
    return database.records().totalBytes(record);
  }

  /**
   * Deletes up to {@code most} keys of a slot and tells {@link Effects} that they are disowned.
   *
   * @return how many; less than {@code most} when none is left
   */
  public int delete(int slot, int most) {
    return delete(slot, most, key -> database.keyspace().effects().disowned(database.index(), key));
  }

  /** The same for keys that are deleted for another reason, each of which is {@code told}. */
  public int delete(int slot, int most, Consumer<byte[]> told) {
    KeyTable table = table();
    int deleted = 0;
    long cursor = 0;
    while (deleted < most && table.countOfSlot(slot) > 0) {
      cursor = table.stepInSlot(slot, cursor, bucket::add);
      for (int i = 0; i < bucket.size() && deleted < most; i++) {
        told.accept(delete(bucket.get(i)));
        deleted++;
      }
      bucket.clear();
    }
    return deleted;
  }

  private byte[] delete(long record) {
    byte[] key = database.key(record);
    database.store().remove(record);
    return key;
  }
}
