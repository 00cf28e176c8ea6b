package io.vigil.core.script;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.Obstacle;

/** What the calls of a script ask of the node before a command runs. */
public interface ScriptConditions {
  /** The reply to a read while this node {@link #awaitsFirstSync}. Clients retry after LOADING. */
  String NEVER_SYNCED = "LOADING This replica has not received its primary's data yet";

  /**
   * This node is a replica that has never had any data, so it cannot tell that a key is missing.
   */
  default boolean awaitsFirstSync() {
    return false;
  }

  /** This node is a replica without its primary and must not serve old data. */
  boolean isStale();

  /** What may stop a write. */
  Obstacle.Source obstacles();

  /** There was no memory left before the command that runs the script. */
  boolean lackedMemory();

  /** The buffers that a command needs for its entries in event streams. */
  default long entryBytes(Command command, Arguments arguments, int database) {
    return 0;
  }

  /**
   * What the calls of a script may reach that runs in {@code invocation}.
   *
   * @param anySlots whether it may use keys of several slots that it has not declared
   */
  ScriptSlots slotsOf(Invocation invocation, boolean anySlots);
}
