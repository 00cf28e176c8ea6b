package io.vigil.embed;

import io.vigil.embed.Waiting.Deadline;
import java.time.Duration;
import java.util.List;

/** The operations of a {@link VigilGroup} that depend on who manages its failovers. */
sealed interface GroupManager permits SentinelManager, SelfManager, ShardsManager {
  /** An election may change the primary, so it is looked up again after this long. */
  Duration RECHECK = Duration.ofMillis(500);

  /** Starts the nodes, adds them to the group's lists and waits until it can fail over. */
  void start(Deadline deadline);

  VigilServer primary();

  default List<VigilServer> primaries() {
    return List.of(primary());
  }

  default VigilServer primaryOf(String key) {
    return primary();
  }

  default void clear(List<VigilServer> servers) {
    VigilServer primary = primary();
    primary.clear(primary.othersIn(servers));
  }

  VigilServer awaitFailover(VigilServer former, Deadline deadline);

  /** Returns once the planned failover is under way. */
  void requestFailover(VigilServer primary, Deadline deadline);

  /** Brings all nodes back and waits until they are in sync. The network is already repaired. */
  void heal(Deadline deadline);
}
