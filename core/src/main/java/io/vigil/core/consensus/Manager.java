package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.spec.Refusal;
import java.util.List;
import java.util.function.Consumer;

/**
 * The Sentinels or the cluster, which know where the data nodes are and nominate a primary. Every
 * difference between them is a method here.
 */
public interface Manager {
  /** The other data nodes that may belong to this group. */
  List<Address> peers();

  /** False if {@link #peers} can be incomplete, so that nodes which connect count as peers too. */
  boolean knowsAllPeers();

  /** This node's {@link View.Voter#name}, or empty while that is unknown. */
  String ownName();

  /** Where to reach the voter of this name, or null if {@link #peers} is all there is to try. */
  Address addressOf(String name);

  /** False if the manager itself makes replicas follow a new primary, and FOLLOW is not used. */
  boolean needsAnnouncements();

  /**
   * The reply to a client while this primary cannot serve. After an {@link Refusal.Kind#ERROR} the
   * client is disconnected, so that it looks for the primary again.
   */
  Refusal refusal(String reason);

  /** Creates the handler of REPLCONF PEERS and NOMINATE for {@code node}. */
  Consumer<Invocation> requestHandler(Consensus node);

  /** This node's cluster node id, or empty under Sentinel. */
  String nodeId();

  /** See {@link Status#origin}. */
  String origin();

  /** The address under which others reach this node, or null if that is unknown. */
  Address ownAddress();

  /** False for an empty cluster primary, which may be about to become a replica. */
  boolean needsGroup();

  /**
   * Why this primary may not form a new group yet, or null if it may.
   *
   * @param requested whether the operator has switched the running node to strong mode
   */
  String objectionToForming(boolean requested);

  /** False while something under way depends on strong mode. */
  boolean mayDissolve();

  /** True if clients are being sent to this node. */
  boolean namesThisNode();

  /** True if the operator has taken the voter of this name out of the group. */
  boolean hasLeft(String name);

  /**
   * True if the view is the only record of who belongs to the group. Silence then does not shrink
   * it, and CONSISTENCY REMOVE also keeps a running node out.
   */
  default boolean keepsMembersInView() {
    return false;
  }

  /** {@link View#slots} for a group that is formed or forced now. */
  String initialSlots();

  /** Claims the primary's role without an election, for CONSISTENCY ACCEPT-LOSS. */
  void takeOver();

  /** The view, its commit or this node's leadership may have changed. */
  void review();
}
