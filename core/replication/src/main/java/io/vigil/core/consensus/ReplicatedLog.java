package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import java.util.List;

/** The local node's replication stream and role, as the consensus protocol uses them. */
public interface ReplicatedLog {
  long offset();

  /**
   * On a primary: where its last write ends. A node acknowledges what follows, such as messages and
   * empty entries, without storing it.
   */
  default long lastWriteOffset() {
    return offset();
  }

  /** On a primary: where its last Pub/Sub message ends; 0 if there is none. */
  long lastMessageOffset();

  /** False while the data are no complete copy of the log up to {@link #offset}. */
  boolean isIntact();

  /** True while files that were set aside as damaged have not been replaced. */
  boolean isDamaged();

  /** The node that this one replicates from, or null on a primary. */
  Address source();

  /** True while the stream from {@link #source} is being applied. */
  boolean isLinked();

  /** True if the source has sent something within the last second. */
  boolean isSourceResponsive();

  /** True while a full sync from {@link #source} is under way. */
  boolean isTransferring();

  /** Replicates from {@code source}, or takes the primary's role if that is null. */
  void replicateFrom(Address source);

  /** Starts a new handshake with the source; the old link carries nothing more. */
  void reconnect();

  /**
   * Follows the winner of an election, as if a Sentinel had ordered it.
   *
   * @param hasServed whether this node was an elected primary, whose clients wait until their
   *     Sentinels know the winner
   */
  void followWinner(Address winner, boolean hasServed);

  /**
   * Prepares this primary's stream for a new epoch. All replicas reconnect.
   *
   * @param newHistory whether another node, or an earlier run, wrote the end of the log
   * @param founds whether the group forms with this epoch
   */
  void beginEpoch(long epoch, boolean newHistory, boolean founds);

  /** Gives the data the identity of a new group, which this node is about to lead. */
  void fork();

  /** Ends the history of the data: any others may replace them, and no replica continues it. */
  void disown();

  /** Saves the new role and disconnects the clients that used this node as a replica. */
  void finishPromotion();

  /** Disconnects the clients that take this replica for the primary. */
  void finishDemotion();

  /** While sealed, nothing is appended: only the elected primary may extend its epoch. */
  void seal(boolean sealed);

  /** Appends an entry that carries {@code view}, or nothing if that is null. */
  void append(String view);

  /** Appends a write that changes nothing, so that the data nodes store its position. */
  void appendEmptyWrite();

  /** Sends the source an acknowledgement. */
  void acknowledge();

  /** True in the middle of a script or MIGRATE, whose effects have yet to be appended. */
  boolean isBusy();

  /** True while the asynchronous restart check suspects that a replica has newer data. */
  boolean isInDoubt();

  /** Ends that check, because positions in the log decide from now on. */
  void endRestartCheck();

  /** Closes the connections whose output waits for a commit. */
  void abandonOutput(String reason);

  /** Makes the reply of the running command wait like that of a write. */
  void holdReplyUntilCommit();

  /** The addresses that the attached replicas announce. */
  List<Address> replicas();

  /** Connects and authenticates to another data node with this node's replication settings. */
  RespLink connect(Address peer, LinkPolicy policy, RespLink.Events events);

  /** True if a peer is reachable, but the login between the two nodes fails. */
  default boolean isRefusedByPeer() {
    return false;
  }
}
