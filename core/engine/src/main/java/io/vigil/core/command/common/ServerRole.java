package io.vigil.core.command.common;

/** What commands without data ask of the node they run in. */
public interface ServerRole {
  /** The role as HELLO says it: {@code master} or {@code replica}. */
  String roleName();

  /** The mode as HELLO says it: {@code standalone}, {@code sentinel} or {@code cluster}. */
  String mode();

  /** This node is one of a cluster: its keys are in one database, each in its slot. */
  default boolean isClustered() {
    return false;
  }

  /** True for a node of a self-managed group, which serves every client as the primary would. */
  default boolean forwards() {
    return false;
  }

  /** True if the read port has neither a recent copy nor a group to forward to. */
  default boolean refusesReadPort() {
    return false;
  }

  /** In a self-managed group, the epoch of its latest primary; otherwise 0. */
  default long groupEpoch() {
    return 0;
  }

  /** True on a primary that may run some steps of a scan, while a replica runs the others. */
  default boolean sharesScans() {
    return false;
  }

  /** The id of a self-managed group that has formed; otherwise empty. */
  default String groupId() {
    return "";
  }

  /** False if other shards hold, or may hold, some of the keys. */
  default boolean holdsAllKeys() {
    return true;
  }

  /** True if this database is spread over several shards. */
  default boolean isSpread(int database) {
    return false;
  }

  /** True while a hash slot is moved key by key, to or from this node. */
  default boolean isInTransit(int slot) {
    return false;
  }

  /** The primary has sent a PING with an argument, which other servers ignore. */
  default void primaryNoted(String note) {}

  /**
   * True while data are imported: what has expired is deleted by who writes, and by nobody else.
   */
  default boolean isImporting() {
    return false;
  }

  /** Number of databases; 1 where there are no data. */
  int databases();

  /** Refuses nothing less than a shutdown: see the SHUTDOWN command. */
  void shutdown(ShutdownRequest request, Invocation invocation);
}
