package io.vigil.core.shards;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.env.Env;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.SlotWalk;
import java.util.BitSet;
import java.util.function.LongSupplier;

/**
 * The memory of each slot of the spread database. A background walk keeps it current while {@link
 * #refresh} is being called and the data change.
 */
public final class SlotSizes {
  /** Between the steps of a routine walk, which then takes a few percent of a core. */
  private static final int STEP_MS = 10;

  private static final int REST_MS = 1000;

  /** After so long without a refresh, the sizes are not trusted. */
  private static final int STALE_MS = 10_000;

  /** The walk hurries once the memory in use has changed by one part in so many. */
  private static final int DRIFT = 16;

  /** If two are equal, the data are taken to be unchanged. */
  private record Version(long changes, long keys, long usedBytes) {}

  private final Env env;
  private final Database database;
  private final LongSupplier changes;
  private final long[] bytes = new long[KeySlot.COUNT];
  private final long[] largest = new long[KeySlot.COUNT];
  private final BitSet all = new BitSet();
  private final BitSet unknown = new BitSet();
  private BitSet owned = new BitSet();
  private SlotWalk walk;

  /** At the start of the last walk over all slots. */
  private Version walked = new Version(-1, 0, 0);

  private long restedMs;
  private long refreshedMs = Long.MIN_VALUE / 2;

  /** {@code changes} supplies a number that each write changes. */
  public SlotSizes(Env env, Database database, LongSupplier changes) {
    this.env = env;
    this.database = database;
    this.changes = changes;
    all.set(0, KeySlot.COUNT);
  }

  /** What the slot's keys take of the data limit. */
  public long bytes(int slot) {
    return database.slotKeys().count(slot) == 0
        ? 0
        : bytes[slot] + database.slotKeys().tableBytes(slot);
  }

  /** Null if the slot is empty. */
  public byte[] largestKey(int slot) {
    return database.slotKeys().largestKey(slot, largest[slot]);
  }

  /** False until every slot has been measured, and again after slots have arrived. */
  public boolean isComplete() {
    return unknown.isEmpty();
  }

  /** Starts a walk if one is due. {@code nowOwned} must not change afterwards. */
  public void refresh(BitSet nowOwned) {
    long nowMs = env.clock().monotonicMs();
    BitSet arrived = SlotRanges.minus(nowOwned, owned);
    boolean changed = !walked.equals(version());
    boolean stale = changed && nowMs - refreshedMs > STALE_MS;
    owned = nowOwned;
    refreshedMs = nowMs;
    if (stale || !arrived.isEmpty()) {
      unknown.or(stale ? all : arrived);
      start(unknown);
    } else if (changed && walk == null && nowMs >= restedMs) {
      start(all);
    }
  }

  private Version version() {
    return new Version(
        changes.getAsLong(), database.size(), database.keyspace().memory().usedBytes());
  }

  private void start(BitSet slots) {
    long usedBytes = version().usedBytes();
    long driftBytes = Math.abs(usedBytes - walked.usedBytes());
    boolean hurries = !isComplete() || driftBytes > usedBytes / DRIFT;
    // A walk over a part may have replaced one over all, which is then still due.
    walked = slots.equals(all) ? version() : new Version(-1, 0, usedBytes);
    walk = new SlotWalk(database, slots, this::measured);
    step(walk, hurries ? 1 : STEP_MS);
  }

  private void step(SlotWalk running, int pauseMs) {
    if (running != walk) {
      return;
    }
    if (running.step()) {
      walk = null;
      restedMs = env.clock().monotonicMs() + REST_MS;
    } else {
      env.timers().schedule(pauseMs, () -> step(running, pauseMs));
    }
  }

  private void measured(int slot, long slotBytes, long largestKey) {
    bytes[slot] = slotBytes;
    largest[slot] = largestKey;
    unknown.clear(slot);
  }
}
