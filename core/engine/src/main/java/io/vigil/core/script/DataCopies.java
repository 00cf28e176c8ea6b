package io.vigil.core.script;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.CommandError;

/** Copies of all data, for scripts whose effects nobody shall see. */
public interface DataCopies {
  /** What is done on a copy. */
  @FunctionalInterface
  interface Task {
    /**
     * Begins it.
     *
     * @param in the same command of the same client, on the copy
     * @param scripting the scripts of the copy
     * @param drop forgets the copy; to be run at the end
     */
    void begin(DataInvocation in, Scripting scripting, Runnable drop);
  }

  /**
   * Copies all data, while others wait, and then begins a task on them, while others go on.
   *
   * @throws CommandError where there is no room for a copy
   */
  void onCopy(DataInvocation in, Task task);
}
