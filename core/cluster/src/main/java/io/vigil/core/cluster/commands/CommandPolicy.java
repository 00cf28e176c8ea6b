package io.vigil.core.cluster.commands;

import java.util.BitSet;

/**
 * What the shard's consistency mode adds to the CLUSTER subcommands. A method refuses a command by
 * throwing {@link CommandError}.
 */
public interface CommandPolicy {
  /** CLUSTER FAILOVER TAKEOVER. */
  void checkTakeover();

  /** CLUSTER REPLICATE and RESET. */
  void checkLeaveShard();

  /** CLUSTER SETSLOT, where it would move a slot to or from this node. */
  void checkKeyByKeyMigration();

  /** CLUSTER MIGRATESLOTS. */
  void checkExport(BitSet slots);

  /** CLUSTER SYNCSLOTS ESTABLISH; {@code sourceGroup} is null unless the source has named one. */
  void checkImport(String sourceGroup);

  /** CLUSTER ADDSLOTS, DELSLOTS and FLUSHSLOTS, before the slot map changes. */
  void assign(BitSet slots, boolean owned);

  /** The reply to CLUSTER SYNCSLOTS OUTCOME. */
  String outcome(String group, String name);
}
