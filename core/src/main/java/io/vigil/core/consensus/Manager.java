package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import java.util.List;

/** The Sentinels or the cluster, which know where the data nodes are and nominate a primary. */
public interface Manager {
  /** The other data nodes that may belong to this group. */
  List<Address> peers();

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

  /** {@link View#slots} for a group that is formed or forced now. */
  String initialSlots();

  /** Claims the primary's role without an election, for CONSISTENCY ACCEPT-LOSS. */
  void takeOver();

  /** The view, its commit or this node's leadership may have changed. */
  void review();
}
