package io.vigil.core.keyspace;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Rng;
import io.vigil.core.structure.KeyTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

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

  private static final int SLOT_BITS = Integer.numberOfTrailingZeros(KeySlot.COUNT);
  private static final int WIDTH_BITS = 5;

  /** Some clients make a floating-point number of a cursor. */
  private static final int CURSOR_BITS = 53;

  /** SCAN returns a slot of up to so many keys whole, and a larger one in pieces of about that. */
  private static final int PIECE_KEYS = 1024;

  private final Database database;

  /** Records of a bucket: at most a few dozen. */
  private final List<Long> bucket = new ArrayList<>();

  SlotKeys(Database database) {
    this.database = database;
  }

  /** True in a cluster. A shard may have links across slots from before its first move. */
  public boolean forbidsLinksAcrossSlots() {
    return database.records().bySlot && !database.keyspace().isSharded();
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

  private BitSet unserved() {
    return database.keyspace().unservedSlots(database);
  }

  /** Number of keys of the database but for those of unserved slots. */
  public long servedSize() {
    BitSet unserved = unserved();
    long size = database.size();
    int from = unserved.nextSetBit(0);
    while (from >= 0) {
      int to = unserved.nextClearBit(from);
      size -= table().countOfSlots(from, to);
      from = unserved.nextSetBit(to);
    }
    return size;
  }

  /** A record that is served, drawn by chance; 0 for none. */
  long draw(Rng rng) {
    for (int tries = 0; tries < UNSERVED_TRIES; tries++) {
      long record = database.contents().table.random(rng);
      if (record == 0 || isServed(record)) {
        return record;
      }
    }
    long[] first = {0};
    int slot = unserved().nextClearBit(0);
    while (slot < KeySlot.COUNT && count(slot) == 0) {
      slot = unserved().nextClearBit(slot + 1);
    }
    for (long cursor = 0; slot < KeySlot.COUNT && first[0] == 0; ) {
      cursor = table().stepInSlot(slot, cursor, record -> first[0] = record);
    }
    return first[0];
  }

  /** False for a record of an unserved slot. */
  public boolean isServed(long record) {
    BitSet unserved = unserved();
    return unserved.isEmpty() || !unserved.get(KeyTable.slotOf(database.records().keyHash(record)));
  }

  /** False for a key of an unserved slot. */
  public boolean isServed(byte[] key) {
    BitSet unserved = unserved();
    return unserved.isEmpty() || !unserved.get(KeySlot.of(key, 0, key.length));
  }

  /** False if {@link #scanServed} has ended a run of served slots with this cursor. */
  public boolean isServedAt(long cursor) {
    return !unserved().get(KeyTable.slotOf(cursor));
  }

  /**
   * One step of SCAN on a shard, within one run of served slots. Its cursor is valid on every node.
   * The order within a slot is each process's own, so a step stops only between slots, unless one
   * is large. Another process then starts that slot over, and all bits that the position does not
   * need tell the processes apart.
   *
   * <pre>
   *   52 .............................. 19 18 ... 14 13 .... 0
   *   [  the order  ][ position in slot  ][ its bits ][  slot  ]
   * </pre>
   *
   * @return the next cursor; after the run, the slot that follows it, or 0
   */
  public long scanServed(long cursor, int count, List<byte[]> keys) {
    int slot = unserved().nextClearBit(KeyTable.slotOf(cursor));
    int end = unserved().nextSetBit(slot) < 0 ? KeySlot.COUNT : unserved().nextSetBit(slot);
    int bits = (int) (cursor >>> SLOT_BITS) & (1 << WIDTH_BITS) - 1;
    long position = bits == 0 ? 0 : cursor >>> (SLOT_BITS + WIDTH_BITS) << (Long.SIZE - bits);
    position = cursorAt(slot, position) == cursor ? position : 0;
    long wanted = (long) keys.size() + count;
    long buckets = 10L * count;
    while (slot < end && (keys.size() < wanted && buckets-- > 0 || !mayStop(slot, position))) {
      position = table().stepInSlot(slot, position, record -> keys.add(database.key(record)));
      if (position == 0) {
        int next = table().nextSlotWithKeys(slot + 1);
        slot = next < 0 ? end : Math.min(next, end);
      }
    }
    return cursorAt(slot % KeySlot.COUNT, position);
  }

  private static int bitsOf(long position) {
    return Long.SIZE - Long.numberOfTrailingZeros(position);
  }

  private boolean mayStop(int slot, long position) {
    int bits = bitsOf(position);
    return bits == 0 || (bits < 1 << WIDTH_BITS && count(slot) > (long) PIECE_KEYS << (bits - 1));
  }

  private long cursorAt(int slot, long position) {
    if (position == 0) {
      return slot;
    }
    int bits = bitsOf(position);
    long place = database.keyspace().orderId() << bits | position >>> (Long.SIZE - bits);
    return ((place << WIDTH_BITS | bits) << SLOT_BITS | slot) & (1L << CURSOR_BITS) - 1;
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

  /** The slot's share of the key tables. */
  public long tableBytes(int slot) {
    return (long) ((double) table().blockBytes() * count(slot) / Math.max(1, database.size()));
  }

  /** The key that a {@link SlotWalk} found, or any other if it is gone; null in an empty slot. */
  public byte[] largestKey(int slot, long found) {
    long record = KeyTable.slotOf(found) == slot ? table().findHash(found) : 0;
    if (record != 0) {
      return database.key(record);
    }
    return count(slot) == 0 ? null : list(slot, 1).get(0);
  }

  /**
   * Deletes up to {@code most} keys of a slot and tells {@link Effects} that they are disowned.
   *
   * @return how many; less than {@code most} when none is left
   */
  public int delete(int slot, int most) {
    Disowned keys = new Disowned();
    int deleted = delete(slot, most, keys::add);
    keys.report();
    return deleted;
  }

  /** Reports deleted keys in batches, each of which costs the replicas one command. */
  private final class Disowned {
    private static final int BATCH_BYTES = 16 * 1024;

    private final List<byte[]> keys = new ArrayList<>();
    private long bytes;

    void add(byte[] key) {
      keys.add(key);
      bytes += key.length;
      if (bytes >= BATCH_BYTES) {
        report();
      }
    }

    void report() {
      if (!keys.isEmpty()) {
        database.keyspace().effects().disowned(database.index(), keys);
        keys.clear();
        bytes = 0;
      }
    }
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
