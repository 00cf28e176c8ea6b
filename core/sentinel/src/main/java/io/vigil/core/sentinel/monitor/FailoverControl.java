package io.vigil.core.sentinel.monitor;

/** What monitoring needs from a group's failover: its progress, and where to report findings. */
public interface FailoverControl {
  FailoverState state();

  /** The epoch in which this Sentinel runs, or last ran, for election. */
  long epoch();

  /** The selected replica; null before there is one. */
  MonitoredReplica promoted();

  default boolean inProgress() {
    return state() != FailoverState.NONE;
  }

  boolean isForced();

  /** True while votes are requested, which is only after this Sentinel's own is durable. */
  boolean isStanding();

  /** True while the primary itself hands over. */
  boolean isHandingOver();

  /** True for a while if the leader of the latest failover has stopped, perhaps halfway. */
  boolean isLeaderless();

  /**
   * True from a vote until a configuration of that or a later epoch is known, however long that
   * takes.
   */
  boolean hasOpenVote();

  /** True when {@code replica}'s next INFO decides the next step. */
  boolean isAwaiting(MonitoredReplica replica);

  /** How long this Sentinel lets those ranked before it act first. */
  long turnMs();

  /** Starts a failover if one is due, and takes every step that is possible now. */
  void act(long nowMs, Deadline deadline);

  /** A data node's INFO has arrived. */
  void reported(DataNode node);

  /** {@code replica} reports the primary role; true if that completes its promotion. */
  boolean confirmPromotion(MonitoredReplica replica);

  /** The primary has just become ODOWN. */
  void resetStandDelay();

  /** True if a failover keeps acknowledged writes that the chosen replica lacks so far. */
  boolean isLossless();

  /** The primary is unfit or shutting down, and asks to be replaced. */
  void relieve(long nowMs);

  /** The primary has handed its role to {@code successor}, and no Sentinel has announced that. */
  void follow(MonitoredReplica successor);

  /** Monitoring restarts, under another primary or after SENTINEL RESET. */
  void reset(long nowMs);
}
