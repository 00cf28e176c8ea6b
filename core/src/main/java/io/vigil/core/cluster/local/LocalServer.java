package io.vigil.core.cluster.local;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.session.ClientPause.Purpose;
import io.vigil.core.session.Session;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongConsumer;

/** The server that this node of a cluster is: what the cluster must know of it, and orders it. */
public interface LocalServer extends LocalReplication {
  // ---- replication

  /** How far it is in the stream: what it has written as a primary, or applied as a replica. */
  long offset();

  /** Where the primary is that it follows, as {@code host:port}; null when it follows none. */
  String followed();

  /** It was the replica of this primary before it started. */
  void resume(String host, int port);

  /** Follows another primary from now on. */
  void follow(String host, int port);

  /** The primary that it follows now is of another shard: the data that it has are not of that. */
  void disownData();

  /** True until it has the data of its primary, if it has those of another shard. */
  boolean holdsOtherData();

  /** Becomes a primary, with the data that it has, under this config epoch. */
  void lead(long epoch);

  /** For how long it has not heard of its primary, in milliseconds; huge where it never has. */
  long dataAgeMs();

  // ---- data

  /** How many keys it holds in a slot. */
  long keysIn(int slot);

  /** At most {@code most} of the keys that it holds in a slot. */
  List<byte[]> keysIn(int slot, int most);

  /**
   * Tells the bytes that some keys of a slot take.
   *
   * @param cursor 0 at first, then what the last call returned
   * @return the next cursor; 0 at the end
   */
  long measureKeysIn(int slot, long cursor, LongConsumer bytes);

  /** True when it holds any key. */
  boolean hasKeys();

  /** Deletes up to {@code most} keys of a slot that others serve now, and says how many. */
  int deleteKeysIn(int slot, int most);

  /** Deletes everything. */
  void deleteAllKeys();

  // ---- slots on their way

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

  /** Tells replicas something that is no write; they pass over what they do not know. */
  void tellReplicas(String... words);

  /** True when a replica has the stream up to an offset, or there is none that gets it. */
  boolean isSafe(long offset);

  /** True while {@code appendfsync always} has yet to fsync the stream up to an offset. */
  boolean awaitsFsync(long offset);

  /** True when every online replica has acknowledged the stream up to an offset. */
  boolean isAcknowledged(long offset);

  void askForAcknowledgements();

  /** True if a replica is Valkey, which understands CLUSTER SETSLOT, and none would reject it. */
  boolean replicasExpectSetSlot();

  /** True while a successor waits for this primary's final offset, which must not move. */
  boolean isHandingOver();

  /** Makes the running command's reply wait for replicas if that of a write would. */
  void holdReplyLikeWrite();

  /** How many replicas have resumed the stream so far. */
  long partialSynchronisations();

  /** How many replicas have been sent all data so far. */
  long fullSynchronisations();

  /** Most bytes that may wait for another node before it is given up; 0 for any number. */
  long mostUnsentBytes();

  MemoryBudget budget();

  // ---- clients

  /** Holds writes back, for {@code forMs} milliseconds at most. */
  void pauseWrites(Purpose purpose, long forMs);

  void resumeWrites(Purpose purpose);

  /** True while a script has the server to itself: nothing that it relies on may change. */
  boolean isOccupied();

  /** True while keys are on their way to another server, here no more and there not yet. */
  boolean isMovingKeys();

  /** True while replies may still wait for this node's fsync, and would be lost with its role. */
  boolean repliesAwaitFsync();

  /** True during a client pause or a script, when the node must not write on its own either. */
  boolean isPausedOrBusy();

  /** Hands a message of another node to the clients that listen here. */
  void deliver(byte[] channel, byte[] message, boolean toShard);

  /** This node's shard has lost slots: who listens to their shard channels has to go elsewhere. */
  void endShardChannels(BitSet slots);

  /** Slots have changed hands, or the cluster's state has: who waits for a key may wait in vain. */
  void reviewWaitingClients();

  /** Disconnects the clients that are still blocked, such as in WAIT. */
  void closeBlockedClients();
}
