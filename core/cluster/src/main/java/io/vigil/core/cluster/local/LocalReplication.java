package io.vigil.core.cluster.local;

import io.vigil.core.propagation.InSyncSet;
import io.vigil.core.propagation.Position;

/** The replication state that failovers depend on to keep data. */
public interface LocalReplication {
  /** Which data this node holds, and whether they come from a completed sync. */
  Position position();

  /** The {@link Position#SYNCED} flag alone, cheap enough for every command. */
  boolean hasSynced();

  /** True while this replica's link is up and applying the stream. */
  boolean isLinked();

  /** True while this replica's TCP connection to its primary is being established. */
  boolean isDialing();

  /** Stops or resumes replicating. Following another node also resumes. */
  void suspend(boolean value);

  /** True once a suspension has taken effect, so that the position cannot move. */
  boolean isSuspended();

  /** True if the primary refused to sync because it restarted with less data than this replica. */
  boolean isAheadOfPrimary();

  /** True if this primary restarted with less data than one of its replicas holds. */
  boolean isBehindReplica();

  /** True if a backup was restored here that the shard's primary lacks. */
  boolean holdsNewRestore();

  /** After a restart, holds clients until this many replicas have attached; otherwise no effect. */
  void expectReplicas(int count);

  /** Becomes the primary that it was before a restart, subject to the check for newer replicas. */
  void resumeAsPrimary();

  /** Stops looking for newer replicas once this many, which are all there are, have attached. */
  void concludeRestart(int replicas);

  /** Makes this primary's data outrank those of any replica promoted before {@code epoch}. */
  void leadAgain(long epoch);

  /** Lets this restarted primary overwrite replicas that are ahead of it. */
  void acceptLoss();

  /** The replicas that may replace this primary. */
  InSyncSet inSyncSet();

  /** Says whether this node has slots, in a cluster whose voters all observe such sets. */
  void inSyncSetObserved(boolean value);

  /** Another node has this version of that set. */
  void inSyncSetSeen(long version);

  /**
   * Every majority includes a voter that has stored that set, and names this node in {@code epoch}.
   */
  void inSyncSetConfirmed(long epoch);

  /** Holds the replies to writes until the voters have confirmed a new version of that set. */
  void doubtInSyncSet();
}
