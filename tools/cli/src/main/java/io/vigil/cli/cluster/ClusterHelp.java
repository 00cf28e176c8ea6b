package io.vigil.cli.cluster;

/** What {@code --cluster help} prints. */
final class ClusterHelp {
  private ClusterHelp() {}

  static final String TEXT =
      """
      Usage: vigil-cli --cluster <command> [arguments] [options]

      <node> is any running node of the cluster, as host:port. Where it is the only
      argument, the host and port may also be two arguments.

        create <host:port> ...          Form a cluster from empty nodes
          --cluster-replicas <count>      Replicas for each primary
        check <node>                    Verify that nodes agree and that all slots are served
          --cluster-search-multiple-owners  Also look for a slot's keys on other primaries
        info <node>                     Show each primary's keys, slots and replicas
        fix <node>                      Close open slots and assign those without an owner
          --cluster-search-multiple-owners
          --cluster-fix-with-unreachable-masters  Reassign the slots of unreachable primaries
        reshard <node>                  Move slots to a primary
          --cluster-from <ids>            Source primaries, separated by commas, or "all"
          --cluster-to <id>               The receiving primary
          --cluster-slots <count>         How many slots to move
        rebalance <node>                Even out the slots across primaries
          --cluster-weight <id=weight> ...  Relative shares (default: 1 each)
          --cluster-use-empty-masters     Include primaries that have no slots
          --cluster-threshold <percent>   Tolerated imbalance
          --cluster-simulate              Show the moves without making them
        add-node <host:port> <node>     Add an empty node as a primary
          --cluster-slave                 Add it as a replica instead
          --cluster-master-id <id>        The primary that it replicates
        del-node <node> <id>            Remove a node that has no slots
        call <node> <command> ...       Run a command on every node
          --cluster-only-masters, --cluster-only-replicas
        set-timeout <node> <ms>         Set cluster-node-timeout on every node
        import <node>                   Move the keys of a standalone server into the cluster
          --cluster-from <host:port>      That server
          --cluster-from-user <name>, --cluster-from-pass <password>, --cluster-from-askpass
          --cluster-copy                  Leave the keys on that server
          --cluster-replace               Overwrite existing keys
        backup <node> <directory>       Save each primary's RDB file and the slot map
        help                            Show this text

      For reshard and rebalance:
        --cluster-timeout <ms>          Timeout of each MIGRATE
        --cluster-pipeline <count>      Keys per MIGRATE
        --cluster-replace               Overwrite keys that exist on the target
        --cluster-use-atomic-slot-migration  Move whole slots in the background

      --cluster-yes confirms every question.
      """;
}
