package io.vigil.core.cluster.local;

import io.vigil.core.session.ClientPause.Purpose;
import java.util.BitSet;
import java.util.List;

/** The server that this node of a cluster is: what the cluster must know of it, and orders it. */
public interface LocalServer extends LocalReplication, SlotData {
  LocalLogins logins();

  // ---- replication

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

  /** At most {@code most} of the keys that it holds in a slot. */
  List<byte[]> keysIn(int slot, int most);

  /** True when it holds any key. */
  boolean hasKeys();

  /** Deletes everything. */
  void deleteAllKeys();

  // ---- slots on their way

  /** Tells replicas something that is no write; they pass over what they do not know. */
  void tellReplicas(String... words);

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

  // ---- clients

  /** Holds writes back, for {@code forMs} milliseconds at most. */
  void pauseWrites(Purpose purpose, long forMs);

  void resumeWrites(Purpose purpose);

  /** True while a script has the server to itself: nothing that it relies on may change. */
  boolean isOccupied();

  /** True while keys are on their way to another server, here no more and there not yet. */
  boolean isMovingKeys();

  /** True while replies wait for this node's fsync or its in-sync replicas, and need its role. */
  boolean holdsReplies();

  /** Hands a message of another node to the clients that listen here. */
  void deliver(byte[] channel, byte[] message, boolean toShard);

  /** This node's shard has lost slots: who listens to their shard channels has to go elsewhere. */
  void endShardChannels(BitSet slots);

  /** Slots have changed hands, or the cluster's state has: who waits for a key may wait in vain. */
  void reviewWaitingClients();

  /** Disconnects the clients that are still blocked, such as in WAIT. */
  void closeBlockedClients();
}
