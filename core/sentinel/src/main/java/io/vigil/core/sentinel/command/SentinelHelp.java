package io.vigil.core.sentinel.command;

import java.util.List;

/** The lines of SENTINEL HELP. */
final class SentinelHelp {
  static final List<String> LINES =
      List.of(
          "CKQUORUM <master-name>",
          "    Test whether enough Sentinels are reachable to fail over this primary:",
          "    its quorum, to agree that it is down,",
          "    and a majority, to elect a leader.",
          "CONFIG SET <param> <value>",
          "    Change a setting of this Sentinel that applies to all primaries.",
          "CONFIG GET <param>",
          "    Show such settings, selected by a glob pattern.",
          "DEBUG [<param> <value> ...]",
          "    Without arguments, show the internal periods and timeouts, in milliseconds.",
          "    With arguments, change them.",
          "GET-MASTER-ADDR-BY-NAME <master-name>",
          "    Show the address and port of the current primary.",
          "FAILOVER <master-name>",
          "    Promote a replica now, even if the primary is up.",
          "    The other Sentinels do not vote.",
          "FLUSHCONFIG",
          "    Write this Sentinel's settings and state",
          "    to its configuration file now.",
          "INFO-CACHE <master-name>",
          "    Show the latest INFO reply of the primary and of each replica, with its age.",
          "IS-MASTER-DOWN-BY-ADDR <ip> <port> <current-epoch> <runid>",
          "    Used between Sentinels: ask whether the primary at this address is in SDOWN",
          "    and, unless <runid> is *, request a vote.",
          "MASTER <master-name>",
          "    Describe one monitored primary.",
          "MASTERS",
          "    Describe every monitored primary.",
          "MONITOR <name> <ip> <port> <quorum>",
          "    Add a primary to those that this Sentinel monitors.",
          "MYID",
          "    Show this Sentinel's ID.",
          "PENDING-SCRIPTS",
          "    List the notification and reconfiguration scripts that are queued or running.",
          "REMOVE <master-name>",
          "    Stop monitoring the primary.",
          "REPLICAS <master-name>",
          "    Describe each replica of the primary.",
          "RESET <pattern>",
          "    For primaries that match the glob pattern, forget replicas, Sentinels and any"
              + " failover.",
          "SENTINELS <master-name>",
          "    Describe the other Sentinels that monitor the primary.",
          "SET <master-name> <option> <value> [<option> <value> ...]",
          "    Change options of one monitored primary.",
          "SIMULATE-FAILURE [CRASH-AFTER-ELECTION] [CRASH-AFTER-PROMOTION] [HELP]",
          "    For tests: exit at the chosen step of the next failover.");

  private SentinelHelp() {}
}
