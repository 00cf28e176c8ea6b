package io.vigil.core.consensus;

/**
 * A manager inside the data nodes, which replaces nominations from outside with Raft's election
 * timer. The links to the peers then stay open, and polling them is the heartbeat.
 */
public interface SelfManager extends Manager {
  /** How often each peer is asked for its status. */
  long heartbeatMs();

  /** What this node adds to its heartbeats; see {@link Status#note}. */
  String note();

  /** For how long the sender of this status may be silent before it counts as failed. */
  long patienceMs(Status peer);

  /** False if this node must neither copy from that peer nor vote for it. */
  boolean accepts(Status peer);

  /** True while this node hears a primary, or has yet to find out whether there is one. */
  boolean withholdsVote();

  /** The pre-vote: why a nominated node must not request votes now, or null. */
  String objectionToStanding();

  /** A peer has sent a heartbeat of its own. */
  void askedBy(Status peer);

  /** A peer has sent a heartbeat that this node cannot answer yet. */
  void askedWhileLoading(Status peer);

  /**
   * Runs before each step of {@link Consensus}.
   *
   * @param mayAct false during a script, when the role must not change
   */
  void step(boolean mayAct);

  /** This node has won an election. Its clients are still connected. */
  void elected();

  /** Cancels the timers. */
  void stop();
}
