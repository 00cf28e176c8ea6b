package io.vigil.core.cluster.commands;

import java.util.List;

/** The lines of CLUSTER HELP. */
final class ClusterHelp {
  static final List<String> LINES =
      List.of(
          "ADDSLOTS <slot> [<slot> ...]",
          "    Make this node the owner of the listed slots.",
          "ADDSLOTSRANGE <start slot> <end slot> [<start slot> <end slot> ...]",
          "    Make this node the owner of each range of slots, bounds included.",
          "BUMPEPOCH",
          "    Give this node the highest config epoch, unless it has it already.",
          "COUNT-FAILURE-REPORTS <node-id>",
          "    Count the primaries that currently report the node as unreachable.",
          "COUNTKEYSINSLOT <slot>",
          "    Count this node's keys in the slot.",
          "DELSLOTS <slot> [<slot> ...]",
          "    Mark the listed slots as unassigned in this node's slot map.",
          "DELSLOTSRANGE <start slot> <end slot> [<start slot> <end slot> ...]",
          "    As DELSLOTS, for each range of slots, bounds included.",
          "FAILOVER [FORCE|TAKEOVER]",
          "    Start a failover in which this replica replaces its primary.",
          "FORGET <node-id>",
          "    Drop the node from this node's table and ignore gossip about it for a while.",
          "GETKEYSINSLOT <slot> <count>",
          "    List up to <count> of this node's keys in the slot.",
          "FLUSHSLOTS",
          "    Give up all slots of this node, which must have no keys.",
          "INFO",
          "    Show the cluster's state, slot coverage, epochs and bus counters.",
          "KEYSLOT <key>",
          "    Compute which slot the key belongs to.",
          "MEET <ip> <port> [<bus-port>]",
          "    Start a handshake that joins this node and the one at the address.",
          "MYID",
          "    Show this node's ID.",
          "NODES",
          "    List the known nodes, one per line, with these fields:",
          "    <id> <ip:port> <flags> <master> <pings> <pongs> <epoch> <link> <slot> ...",
          "REPLICATE <node-id>",
          "    Make this node a replica of the given primary.",
          "REPLICATE NO ONE",
          "    Turn this replica into an empty primary.",
          "RESET [HARD|SOFT]",
          "    Forget all other nodes and all slots. HARD also resets the ID and epochs; SOFT is"
              + " the default.",
          "SET-CONFIG-EPOCH <epoch>",
          "    Choose the first config epoch of a node that has not joined a cluster.",
          "SETSLOT <slot> (IMPORTING <node-id>|MIGRATING <node-id>|STABLE|NODE <node-id>)",
          "    Begin or cancel the slot's migration, or name its owner.",
          "REPLICAS <node-id>",
          "    List the replicas of a primary, in the format of NODES.",
          "SAVECONFIG",
          "    Write the cluster configuration file now.",
          "SLOTS",
          "    List the assigned slot ranges. An entry has the first and last slot,",
          "    then the address, port and ID of the primary and of each replica.",
          "SHARDS",
          "    List the shards, each with its slot ranges and nodes.",
          "LINKS",
          "    List this node's inbound and outbound cluster bus connections,",
          "    with one map of properties for each.");

  private ClusterHelp() {}
}
