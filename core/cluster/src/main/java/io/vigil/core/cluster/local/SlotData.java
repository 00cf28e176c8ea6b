package io.vigil.core.cluster.local;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.keyspace.SlotWalk;
import io.vigil.core.session.Session;
import java.util.BitSet;
import java.util.List;

/** What a server does for slots that move to it or from it. */
public interface SlotData {
  /** Hears of the writes that replicas are told of. */
  interface Changes {
    /** Keys of a slot have changed by {@code words}, views that die with the call. */
    void written(int slot, Arguments words);

    /** Keys of many slots have changed, or all are gone. */
    void writtenEverywhere();
  }

  /** Takes the keys of some slots, as commands that make them. */
  interface Copy {
    /**
     * Takes whole commands, in arrays that never change.
     *
     * @param heldBytes the heap that the copy holds for a value whose command is yet to come
     * @return true when more may follow now; false when {@code resume} will be run once it may
     */
    boolean take(List<byte[]> commands, long heldBytes, Runnable resume);

    /** The source lacks the memory to send this key. {@link #ended} follows. */
    void tooLarge(int slot, String key);

    /** {@code failure} is null when the copy is whole. Nothing follows. */
    void ended(String failure);
  }

  /** Sets who hears of writes from now on; null for nobody. */
  void hearChanges(Changes listener);

  /**
   * Starts to copy the keys of slots as they are now.
   *
   * @return false while another snapshot is open: nothing has been started
   */
  boolean copySlots(BitSet slots, Copy receiver);

  /** Gives up the copy that runs; {@link Copy#ended} follows. */
  void endCopy();

  /**
   * Runs what another node says of keys of these slots that come here. False when it fails, or is
   * no write to such keys: whoever may speak for slots may not do everything.
   */
  boolean apply(Session source, BitSet slots, Arguments words);

  /** The position of a write's first key; -1 for any other command. */
  int firstKey(Arguments words);

  /** How far it is in the stream: what it has written as a primary, or applied as a replica. */
  long offset();

  /** How many keys it holds in a slot. */
  long keysIn(int slot);

  /** A walk that has yet to take its first step. */
  SlotWalk measure(BitSet slots, SlotWalk.Sink sink);

  /** Deletes up to {@code most} keys of a slot that others serve now, and says how many. */
  int deleteKeysIn(int slot, int most);

  /** True when a replica has the stream up to an offset, or there is none that gets it. */
  boolean isSafe(long offset);

  /**
   * False while a power cut could take imported keys, up to an offset, that are older than it may.
   */
  default boolean isDurable(long offset) {
    return true;
  }

  /** True while {@code appendfsync always} has yet to fsync the stream up to an offset. */
  boolean awaitsFsync(long offset);

  /** True while replies to clients would wait for the stream up to this offset. */
  default boolean delaysClients(long offset) {
    return false;
  }

  /** How many replicas have been sent all data so far. */
  long fullSynchronisations();

  /** Most bytes that may wait for another node before it is given up; 0 for any number. */
  long mostUnsentBytes();

  MemoryBudget budget();

  /** True during a client pause or a script, when the node must not write on its own either. */
  boolean isPausedOrBusy();
}
