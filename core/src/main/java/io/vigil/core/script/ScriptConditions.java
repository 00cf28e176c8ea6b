package io.vigil.core.script;

import io.vigil.core.command.common.Invocation;

/** What the calls of a script ask of the node before a command runs. */
public interface ScriptConditions {
  /** This node is a replica without its primary and must not serve old data. */
  boolean isStale();

  /** This node is a replica that takes no writes from clients. */
  boolean isReadOnlyReplica();

  /** The error for writes while the disk fails, or null. */
  String diskError();

  /**
   * The error for writes while fewer replicas are in step than {@code min-replicas-to-write} asks
   * for, or fewer Sentinels let this primary write than {@code vigil-min-sentinels-to-write}; null
   * when there are enough.
   */
  String peerError();

  /** There was no memory left before the command that runs the script. */
  boolean lackedMemory();

  /**
   * What the calls of a script may reach that runs in {@code invocation}.
   *
   * @param anySlots whether it may use keys of several slots that it has not declared
   */
  ScriptSlots slotsOf(Invocation invocation, boolean anySlots);
}
