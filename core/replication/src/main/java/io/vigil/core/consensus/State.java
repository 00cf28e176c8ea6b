package io.vigil.core.consensus;

import java.util.List;

/**
 * The state of {@link Consensus}, which alone changes it.
 *
 * <pre>
 *              nominated, or has the primary's role             wins
 *   Follower --------------------------------------&gt; Candidate ------&gt; Leader
 *     ^  ^-------------------------------------------------'             |
 *     |          gives up, or its role changes                           |
 *     '------------------------------------------------------------------'
 *                a later epoch, a demotion, or the group dissolves
 * </pre>
 *
 * CONSISTENCY ACCEPT-LOSS makes a leader without an election.
 */
sealed interface State permits Follower, Candidate, Leader {
  /** Does what is possible now. Runs after events and on each tick, never inside a command. */
  void step();

  /** What this state asks of a peer along with its status. */
  default List<String> request(Status peer) {
    return List.of();
  }

  /** The name of this state in INFO. */
  ConsensusState reported();

  /** Why this node may not serve as the primary; empty if it does. */
  String problem();

  /** True if too few voters with their data reply for any node to be elected. */
  default boolean lacksMajority() {
    return false;
  }

  /** True if clients may take this node for the primary. */
  boolean actsAsPrimary();
}
