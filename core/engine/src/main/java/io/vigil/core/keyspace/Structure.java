package io.vigil.core.keyspace;

import io.vigil.core.base.Invariant;

/**
 * A big collection: what a record points to whose value does not fit into it. A small object that
 * knows the blocks of paged memory in which the elements lie; there is one for at least some
 * hundred elements or some thousand bytes, so the collector sees few of them.
 *
 * <p><b>Snapshots.</b> While a snapshot is open that has yet to read the structure, every change
 * preserves what it overwrites or removes, element by element (or node by node). Parts carry the
 * epoch after which they were made or were read, just as records do:
 *
 * <pre>
 *   first change, or first read   freeze: remember how many elements there were
 *   a part of an older epoch      belongs to the snapshot: who changes or removes it hands it over
 *   read                          emits parts of an older epoch, stamping them, and those handed over
 *   all read                      the structure itself gets the epoch: nothing more is preserved
 * </pre>
 *
 * <p><b>Owners.</b> A record that is copied because a snapshot needs the old one (PERSIST, RENAME)
 * shares its structure with it: one goes on changing it, the other reads what has been preserved.
 *
 * <p><b>End.</b> The last owner hands it to the {@link Reclaimer}, which gives its memory back in
 * steps, so that deleting ten million elements stops nobody.
 */
public abstract class Structure {
  public final Contents contents;
  private int owners = 1;
  private long handle;
  private long chargedBytes;

  /** As a record's epoch. */
  private int epoch;

  /** The epoch of the snapshot for which this was frozen last. */
  private int frozenEpoch;

  /** Bytes of the whole, once its key is gone and the open snapshot has yet to read it. */
  private long leftBytes;

  protected Structure(Contents contents) {
    this.contents = contents;
    this.epoch = contents.keyspace.epoch();
  }

  public Records records() {
    return contents.records;
  }

  protected final int currentEpoch() {
    return contents.keyspace.epoch();
  }

  // ---- What each kind does ----

  /** Number of elements. */
  public abstract long count();

  /** Visits the current elements in RDB order. Optional: streams and arrays have their own API. */
  public void walk(ItemParts parts, ItemVisitor visitor) {
    throw Invariant.broken("not a sequence of strings");
  }

  /** Bytes of the blocks it owns now, those preserved for a snapshot not included. */
  public abstract long blockBytes();

  /** About what it takes outside the pages, however few its elements. */
  public abstract long fixedObjectBytes();

  /** What MEMORY USAGE adds to its blocks, if Java objects hold part of the value. */
  public long reportedObjectBytes() {
    return 0;
  }

  /** The number of dependent cache misses that {@link #prefetch} spares a command. */
  protected int prefetchSteps() {
    return 0;
  }

  /** Reads what a command is about to use, one pointer further per step, and returns any sum. */
  protected long prefetch(int step) {
    return 0;
  }

  /** A copy in other contents. */
  public abstract Structure copyTo(Contents other);

  /** Moves some blocks where the allocator asks for it; returns the next cursor, 0 at the end. */
  public abstract long moveStep(long cursor);

  /**
   * Frees blocks, about {@code workUnits} of them, once nobody owns it.
   *
   * @return the units used; 0 when there is nothing left
   */
  public abstract long reclaim(long workUnits);

  /** Drops cached references to pages that its blocks may have left. */
  public abstract void dropViews();

  /** Remembers what a snapshot must know of it as it is now. */
  public abstract void freeze();

  /** How many elements (nodes, of a list) it had when it was frozen. */
  public abstract long frozenCount();

  /**
   * A moment no later than the earliest deadline that anything in it had when it was frozen; {@link
   * Long#MAX_VALUE} for none, and always of what is no hash.
   */
  long frozenEarliestMs() {
    return Long.MAX_VALUE;
  }

  /** Emits some of what it held when it was frozen; false once there is no more. */
  public abstract boolean read(ItemStream out);

  /** The snapshot is over: drops what was preserved for it. */
  public abstract void thaw();

  /** Marks every part as of epoch 0. */
  public abstract void forgetPartEpochs();

  /** Checks the whole shape and fails where something is wrong. */
  public abstract void verify();

  /**
   * RENAME has moved it to a key. The array is the receiver's to keep.
   *
   * @param replaced what the key held, whose blocks may be gone; null unless it was a structure
   */
  protected void renamed(Database database, byte[] key, Structure replaced) {}

  /**
   * It was made by {@link #copyTo} and has been stored at a key.
   *
   * @param isClone true if the original stays in the same keyspace, as with COPY
   */
  protected void copied(byte[] key, boolean isClone) {}

  // ---- Owners ----

  final void setHandle(long newHandle) {
    handle = newHandle;
    chargeObjects(fixedObjectBytes());
  }

  /** What {@link #chargeObjects} has counted beyond the fixed part. */
  protected final long variableObjectBytes() {
    return Math.max(0, chargedBytes - fixedObjectBytes());
  }

  /** Counts Java objects as data until the last owner is gone; negative gives some back. */
  public final void chargeObjects(long bytes) {
    chargedBytes += bytes;
    contents.chargeObjects(bytes);
  }

  final long chargedBytes() {
    return chargedBytes;
  }

  final boolean isOwned() {
    return owners > 0;
  }

  final boolean isShared() {
    return owners > 1;
  }

  final void share() {
    owners++;
  }

  /** One owner less; the last one leaves it to be reclaimed. */
  public final void release() {
    Invariant.check(owners > 0, "structure released too often");
    owners--;
    if (owners > 0) {
      leaveToSnapshot();
    } else {
      contents.takeOver(-leftBytes);
      contents.structures.remove(handle);
      chargeObjects(-chargedBytes);
      contents.keyspace.reclaimer().take(this);
    }
  }

  /** Of two owners one has gone: the live one, where the snapshot has not read all. */
  private void leaveToSnapshot() {
    if (contents.snapshot != null && epoch != currentEpoch()) {
      leftBytes = blockBytes();
      contents.takeOver(leftBytes);
    }
  }

  // ---- Snapshots ----

  /** To be called before each change. True when what it overwrites or removes must be preserved. */
  public final boolean preserves() {
    if (contents.snapshot == null || epoch == currentEpoch()) {
      return false;
    }
    freezeOnce();
    return true;
  }

  private void freezeOnce() {
    if (frozenEpoch != currentEpoch()) {
      frozenEpoch = currentEpoch();
      freeze();
      contents.snapshot.frozen(this);
    }
  }

  /** Begins to be read by the snapshot under way. */
  final void beginReading() {
    freezeOnce();
  }

  /** The snapshot has read all of it. */
  final void endReading() {
    epoch = currentEpoch();
    thaw();
  }

  /** The snapshot under way does not need it: it counts as read. */
  final void passOver() {
    if (frozenEpoch == currentEpoch()) {
      thaw();
    }
    epoch = currentEpoch();
  }

  final void forgetEpochs() {
    epoch = 0;
    frozenEpoch = 0;
    forgetPartEpochs();
  }
}
