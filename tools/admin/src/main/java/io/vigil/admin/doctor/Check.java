package io.vigil.admin.doctor;

import java.util.Locale;

/** The kinds of finding, each with its remedy. Their codes are part of the JSON output. */
enum Check {
  UNREACHABLE(
      "Start the node, or kill and restart it if it is frozen. Check bind, firewalls and the TLS"
          + " options. If the address is wrong, correct vigil-group, replica-announce-*, sentinel"
          + " announce-* or cluster-announce-*."),
  UNCHECKED(
      "Run the doctor with credentials that allow this. For Sentinels with their own password, set"
          + " VIGIL_SENTINEL_AUTH."),
  NO_SENTINELS(
      "Monitor the primary with three Sentinels on separate hosts. If there are some, check their"
          + " auth-pass and run the doctor against one of them."),
  NO_QUORUM("Restore or add Sentinels, or lower the quorum with SENTINEL SET <group> quorum."),
  NO_MAJORITY(
      "Restore the missing Sentinels. If they are gone for good, run SENTINEL RESET <group> on each"
          + " remaining one, and then CONSISTENCY ACCEPT-LOSS on each data node."),
  NO_SPARE_SENTINEL(
      "Run at least three Sentinels on separate hosts, with a quorum below their number."),
  DEAD_SENTINEL(
      "Restart it, or correct its announced address and sentinel-pass. If it is gone for good, run"
          + " SENTINEL RESET <group> on each remaining one."),
  SENTINELS_DISAGREE(
      "Align the settings with SENTINEL SET. Give a Sentinel that names the wrong primary SENTINEL"
          + " REMOVE and SENTINEL MONITOR."),
  SENTINEL_CANNOT_SAVE("Make its configuration file and directory writable, and free disk space."),
  SENTINEL_TILT(
      "Find what stalls the process or moves its clock. TILT ends 30 seconds after the last"
          + " stall."),
  SEEN_AS_DOWN(
      "Check the network between these nodes, the announced address (and bus port), and the"
          + " Sentinels' auth-user and auth-pass."),
  NO_PRIMARY(
      "Restart the primary, or fix the other findings so that a failover can finish. If most"
          + " voters of a group have lost their disks, follow docs/operate/recovery.md."),
  MASTERAUTH(
      "Set masterauth and masteruser on every data node, the primary included, to an account that"
          + " all of them accept. Then run CONFIG REWRITE."),
  ACL_RIGHTS(
      "Grant them with ACL SETUSER on every data node, and save the ACL. Users are not"
          + " replicated by default, except in a vigil-group."),
  NO_PROMOTABLE_REPLICA(
      "Add or repair a replica: it must be in sync, with a replica-priority above 0 or, in a"
          + " cluster, cluster-replica-no-failover no."),
  REPLICATION_DOWN(
      "Wait for a running sync. Otherwise see the replica's log, and check replicaof and"
          + " masterauth."),
  LAG("Look for slow commands or CLIENT PAUSE on the replica, and for a saturated network."),
  SMALL_BACKLOG("Raise repl-backlog-size on every data node."),
  NO_PERSISTENCE("Set appendonly yes, or configure save points."),
  PERSISTENCE_FAILING(
      "Free disk space and check the permissions of dir. The node's log has the error."),
  FILES_LOST("Find the program that changes the data directory. The node's log names the files."),
  RESTORE_UNFINISHED("Wait for vigil backup restore. If it has ended, run it again."),
  REPLICA_MEMORY("Give every data node the same maxmemory, heap and RAM."),
  WRITES_WOULD_STOP("Add replicas or Vigil Sentinels, or lower that setting."),
  SETTINGS_DIFFER("Set it to the same value on every data node, and run CONFIG REWRITE."),
  DATABASES_DIFFER(
      "Give every data node the same databases, or cluster-databases in a cluster, and restart"
          + " those that change."),
  PERSISTENCE_DIFFERS(
      "Give every data node the same appendonly, appendfsync and save, and run CONFIG REWRITE."),
  VERSIONS_DIFFER(
      "Finish the upgrade or migration, and set the same vigil-redis-version on every node."),
  USERS_DIFFER(
      "Compare ACL GETUSER on both, repeat ACL SETUSER or DELUSER on every data node, and save the"
          + " ACL."),
  FUNCTIONS_DIFFER(
      "Run FUNCTION LOAD REPLACE or FUNCTION DELETE on every primary; in a cluster, with vigil-cli"
          + " --cluster call and --cluster-only-masters."),
  CLOCKS_DIFFER("Synchronize the clocks of all hosts, for example with chrony."),
  SAME_ZONE(
      "Run a replica in another zone. In a cluster, exchange replicas between shards with CLUSTER"
          + " REPLICATE."),
  ZONE_MAJORITY(
      "Spread them over three zones. In a cluster, CLUSTER FAILOVER on a replica moves the primary"
          + " to its zone."),
  NO_VOTER_MAJORITY(
      "Repair or replace the voters that are down or sick. If there are fewer than three, add"
          + " more."),
  VOTER_NOT_DURABLE("Set appendonly yes, appendfsync always and no-appendfsync-on-rewrite no."),
  WRITES_LOST(
      "Look for the writes in a backup or on the old nodes; see docs/operate/recovery.md. This"
          + " finding ends by itself after an hour."),
  GROUP_WAITING(
      "Start any missing nodes, with the same vigil-group and password. If their data are lost,"
          + " see docs/operate/recovery.md."),
  GROUP_LINK_DOWN(
      "Check that it resolves and reaches that address, and that both have the same password and"
          + " TLS settings."),
  SINGLE_COPY(
      "Start, repair or reconnect the data nodes that are away, and let them catch up. Until then,"
          + " stop no other node."),
  ONLY_COPY_MISSING(
      "Start that node with its data directory. If its data are lost for good, CONSISTENCY"
          + " ACCEPT-LOSS on a data node goes on without the latest writes; see"
          + " docs/operate/recovery.md."),
  WITNESS_DIFFERS(
      "Give every node the same vigil-group-witness line, or none, and restart those that change,"
          + " one at a time. A node becomes the witness only with an empty data directory."),
  NO_SPARE("Stop no node until vigil status --wait succeeds."),
  SLOW_DISK("Find what else uses that disk, raise its IOPS limit, or replace the node."),
  NODE_STALLS("Check its CPU limit, swapping, and the other processes on its machine."),
  NEW_CONNECTIONS_FAIL(
      "Check DNS, firewalls, certificates, passwords and file limits. The log of the node that"
          + " dials has the error."),
  LARGE_PACKETS_LOST(
      "Give both machines the MTU of the path between them, and check that link for congestion."),
  SLOW_LINK("Check the bandwidth and packet loss between these nodes."),
  COMMITS_STALLED(
      "Fix the other findings. Otherwise look for slow commands, or a write rate that the links or"
          + " disks cannot carry."),
  NO_READ_PORT("Add vigil-group-read-port to its configuration, and restart it."),
  STALE_GROUP_LIST("List the current nodes in its configuration file, for its next start."),
  TWO_PRIMARIES(
      "Keep clients away from this node's side, and stop its nodes or restore their link to the new"
          + " primary. If a site was promoted by mistake, first run CONSISTENCY SWITCH <site> FORCE"
          + " on the one that should stay."),
  SEPARATE_GROUPS(
      "Keep clients away from one side. If the sides cannot reach each other, restore their link."
          + " Otherwise stop the nodes whose data should go, move their data directories away, and"
          + " start them with empty ones."),
  NO_STANDBY(
      "Give every node a vigil-group-site, with exactly two names in all, and start both sites."
          + " Voters in three sites need no such line."),
  STANDBY_DOWN("Start its nodes, or restore the link between the sites."),
  STANDBY_LAG(
      "Wait for a running sync. Otherwise compare the write rate with the link's bandwidth."),
  CANNOT_SWITCH("Repair the standby now: after a disaster, it would have the same fault."),
  STANDBY_LINK_DOWN("Check the link between the sites, and both nodes' password and TLS settings."),
  ONE_SITE_LISTED("List the nodes of both sites in its configuration file, and restart it."),
  SITE_SWITCHING(
      "If this lasts, restore the nodes of both sites. CONSISTENCY SWITCH with the other site's"
          + " name cancels it."),
  ACTIVE_SITES_DIFFER("Repeat CONSISTENCY SWITCH with the site that you want."),
  ACTIVE_SITE_DOWN(
      "It may only be cut off, and still serve. If it is lost, keep clients away from it and run"
          + " CONSISTENCY SWITCH <standby> FORCE on a standby node; see docs/operate/sites.md."),
  STALE_PASSWORD(
      "Put the current requirepass or masterauth into its configuration, and restart it."),
  FILE_IGNORED(
      "Make the same change in a majority of the files (with shards, the first group's), or with"
          + " CONFIG SET or ACL SETUSER. If most files have it already, only such a command helps."
          + " To withdraw the change, correct this node's file and restart it."),
  NEEDLESS_SENTINEL("Give clients the data nodes as their Sentinel addresses, then stop it."),
  NEAR_CACHE_OFF(
      "End what it names, for example with CLIENT KILL ID, or remove vigil-group-near-cache. Until"
          + " then, reads go to the primary."),
  NEAR_CACHE_SUSPENDED(
      "Raise the CPU limit of that proxy or application, shorten its pauses, or cache only keys"
          + " that rarely change. Its cache returns by itself."),
  CROSS_SLOT_COMMANDS(
      "Give their keys one hash tag, or move them to a database that is not spread. Then run SHARDS"
          + " SPREAD. docs/operate/shards.md has the remedies for MSET and for libraries."),
  SHARD_WAITING("Provide what it waits for. SHARDS STATUS and its log have the details."),
  SHARD_UNBALANCED(
      "Keys with one hash tag stay on one shard. Use more tags or smaller keys, or give that shard"
          + " more memory."),
  SHARD_UNREACHABLE(
      "Restore a majority of its nodes, or the network between the shards. If its files are gone"
          + " for good, run SHARDS ACCEPT-LOSS."),
  SHARD_LOST("Write the lost keys again, or restore a backup."),
  STOCK_SENTINEL("Replace it with vigil-sentinel."),
  UNCOVERED_SLOTS("Restore their primary, or assign them with vigil-cli --cluster fix."),
  OPEN_SLOTS("Let the resharding finish, or run vigil-cli --cluster fix."),
  NO_CLUSTER_MAJORITY("Run at least three primaries with slots, and restore those that are down."),
  TLS_FILES_REFUSED(
      "Correct the files before a restart loads them. If they are right, load them with CONFIG SET"
          + " tls-cert-file."),
  CERTIFICATE_EXPIRY(
      "Renew it and replace the files. Nodes reload them, unless tls-auto-reload-interval is 0.");

  final String remedy;

  Check(String remedy) {
    this.remedy = remedy;
  }

  String code() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
