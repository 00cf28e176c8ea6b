package io.vigil.core.base;

/**
 * A mistake made on purpose, so that the simulator can be shown to find it. Only tests ask for one;
 * every product code path runs with {@link #NONE}.
 */
public enum PlantedBug {
  /** The code as it is. */
  NONE,
  /** A Sentinel takes its own view for the quorum's. */
  QUORUM_NOT_COUNTED,
  /** A Sentinel tells its vote without having saved it. */
  VOTE_NOT_PERSISTED,
  /** A Sentinel lets a primary write for longer than it holds itself to that. */
  WRITE_LENT_TOO_LONG,
  /** A restarted primary overwrites replicas that have more data. */
  RESTART_NOT_CHECKED,
  /** A replica that never completed a sync is promoted. */
  UNSYNCED_PROMOTED,
  /** A planned failover rewrites no configuration file and closes no client. */
  HANDOVER_NOT_FINISHED,
  /** A Sentinel chooses a replica without fencing the replicas first. */
  REPLICAS_NOT_FENCED,
  /** Whoever answers at a member's address is taken for that member. */
  GROUP_NOT_CHECKED,
  /** After a network outage, a link waits for TCP's next retransmission. */
  SILENT_LINK_NOT_REDIALLED,
  /** A partial resynchronisation starts one byte late. */
  BACKLOG_OFF_BY_ONE,
  /** A write that changes nothing, such as a retry, is acknowledged without waiting. */
  NO_OP_WRITE_NOT_HELD,
  /** A restarted cluster node counts the nodes in nodes.conf as reachable before they reply. */
  CLUSTER_UNHEARD_NODES_COUNTED,
  /** A cluster node never probes hostnames or former addresses for unreachable peers. */
  CLUSTER_ADDRESSES_NOT_PROBED,
  /** A cluster replica syncs from whichever server has its primary's address. */
  CLUSTER_SYNC_SOURCE_NOT_VERIFIED,
  /** A restarted cluster primary resumes although a replica is ahead of it. */
  CLUSTER_RESTART_NOT_CHECKED,
  /** A cluster replica that never completed a sync may be promoted. */
  CLUSTER_UNSYNCED_REPLICA_PROMOTED,
  /** A demoted cluster primary fails its blocked clients instead of redirecting them. */
  CLUSTER_BLOCKED_CLIENTS_NOT_REDIRECTED,
  /** A cluster replica runs for election without fencing the other replicas of its shard. */
  CLUSTER_REPLICAS_NOT_FENCED,
  /** A promoted cluster replica forgets which slots its shard migrates or imports. */
  CLUSTER_OPEN_SLOTS_FORGOTTEN,
  /** A node of a cluster sends its vote before that is on disk. */
  CLUSTER_VOTE_NOT_SAVED,
  /** An AOF is loaded although its checksums fail. */
  AOF_CHECKSUMS_IGNORED,
  /** A voter that was set to async ends strong mode for its group when it is elected. */
  LEAVING_VOTER_ENDS_STRONG_MODE,
  /** Elections ignore the delays that a node observes, do not back off, and never yield. */
  ELECTION_TIMEOUTS_FIXED,
  /** A node of a self-managed group runs for election without a pre-vote. */
  PRE_VOTE_SKIPPED,
  /** A voter that hears its primary votes for another node. */
  VOTE_NOT_WITHHELD,
  /** The primary of a self-managed group keeps its role without a majority. */
  PRIMARY_NEVER_STEPS_DOWN,
  /** A self-managed group forms although some listed nodes are silent. */
  SILENT_FOUNDERS_IGNORED,
  /** A node dials its stored voters although its list names none of them. */
  DISPLACED_NODE_DIALS_VOTERS,
  /** A forwarded command that got no reply is sent again, although it may have been applied. */
  RELAY_RESENDS_BLINDLY,
  /** A resumed subscriber does not get the messages that it has missed. */
  MESSAGES_NOT_REPLAYED,
  /** A primary serves the clients of a relay that it has not heard from. */
  RELAY_LEASE_IGNORED,
  /** A router sends a command by the new map while an earlier one for its slot is unanswered. */
  SHARD_COMMAND_OVERTAKES,
  /** A router sends a command again although its lane was lost with the outcome unknown. */
  SHARD_RESENDS_AFTER_LOST_LINK,
  /** A node of a group sets and expires TTLs by its own wall clock. */
  OWN_CLOCK_TRUSTED,
  /** A group's primary fills its own memory, whatever the other nodes have. */
  PEER_MEMORY_IGNORED,
  /** A group's replicas do not learn which keys are read. */
  KEY_USAGE_NOT_REPORTED,
  /** A voter does not notice that its log has become shorter. */
  STRONG_SHORT_LOG_IGNORED,
  /** A write commits with one acknowledgement less than a majority. */
  STRONG_MINORITY_COMMITS,
  /** A candidate takes office without a majority of votes. */
  STRONG_MINORITY_ELECTS,
  /** A candidate is elected although a voter has a later log. */
  STRONG_STALE_NODE_ELECTED,
  /** A voter goes on acknowledging the old primary after its vote. */
  STRONG_VOTER_NOT_FENCED,
  /** A restart forgets the promised epoch. */
  STRONG_VOTE_NOT_SAVED,
  /** A node that restarted without its state keeps its voter id. */
  STRONG_LOST_STATE_IGNORED,
  /** A durable voter acknowledges data that are not on its disk yet. */
  STRONG_ACKNOWLEDGED_BEFORE_FSYNC,
  /** A primary counts itself towards a majority while its own fsync still runs. */
  STRONG_UNSYNCED_PRIMARY_COUNTED,
  /** A primary serves reads without a lease. */
  STRONG_READ_WITHOUT_LEASE,
  /** A new primary serves while the old one's lease runs. */
  STRONG_LEASE_NOT_AWAITED,
  /** A read does not wait for the uncommitted writes that it shows. */
  STRONG_DIRTY_READ,
  /** A shard serves the slots of its gossip map, even those that it has given away. */
  STRONG_SLOTS_NOT_CHECKED,
  /** A shard goes on serving the slots that it has given away. */
  SHARD_SERVES_BY_MAP,
  /** Each node builds an HNSW graph in the order of its own keys. */
  INDEX_ORDER_NOT_SENT,
  /** A voter that has lost acknowledged writes in a restart votes as if it had them. */
  AMNESIA_IGNORED,
  /** A supervisor is told that a node is ready as soon as it has loaded its files. */
  READY_BEFORE_SYNC,
  /** The last node with a group's data ends while the others still copy them. */
  LAST_COPY_ENDS,
  /** A cache without memory for two copies receives the new one to disk. */
  SYNC_NEEDS_DISK,
  /** Garbage in writes that were never fsynced costs a node all its files. */
  GARBAGE_TAIL_IS_DAMAGE,
  /** A group gives up data although a majority may still have its state. */
  RECOVERY_TOO_EAGER,
  /** A recovery does not wait for a node that is absent or whose connections are refused. */
  ABSENT_COPY_NOT_AWAITED,
  /** A recovery compares only the logs of voters. */
  NON_VOTER_COPY_IGNORED,
  /** A recovery takes users, scripts and settings from the copy that wins. */
  SAVED_USERS_IGNORED,
  /** The node that is sent SWITCH FORCE wins although another has a later log. */
  FORCE_SKIPS_CATCH_UP,
  /** Slots move before the target's standby site has their keys. */
  MOVE_IGNORES_STANDBY,
  /** A primary that answers heartbeats keeps its role, whether or not it can work. */
  SICK_PRIMARY_KEEPS_ROLE,
  /** Every voter that answers heartbeats counts as healthy. */
  HEARTBEATS_PROVE_HEALTH,

  /** A steady node of a group skips its steps although their inputs have changed. */
  STEADY_NODE_IGNORES_CHANGES,
  /** A write is visible before the near caches have dropped its key. */
  NEAR_CACHE_NOT_AWAITED,
  /** An ordinary election can outbid CONSISTENCY ACCEPT-LOSS. */
  FORCED_PROMOTION_OUTBID;

  /** The wait after a restart would hide {@link #CLUSTER_UNHEARD_NODES_COUNTED}. */
  public boolean skipsRestartCheck() {
    return this == RESTART_NOT_CHECKED || this == CLUSTER_UNHEARD_NODES_COUNTED;
  }

  /** Rejects every bug unless the simulator, which is never shipped, is on the class path. */
  public void requireAllowed() {
    if (this != NONE && PlantedBug.class.getResource("/io/vigil/sim/SimMain.class") == null) {
      throw new IllegalStateException(this + " can be planted only in the simulator");
    }
  }
}
