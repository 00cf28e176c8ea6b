package io.vigil.core.role;

import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import java.util.List;

/**
 * Tells which commands read data, for the commit rules. Diagnostics such as INFO, MEMORY STATS and
 * FUNCTION STATS do not count: they must reply while a disk hangs or a script runs.
 */
final class DataReads {
  /** These read data that their declared keys do not cover. */
  private static final List<String> WIDE_READS =
      List.of(
          "sort_ro",
          "cluster|countkeysinslot",
          "cluster|getkeysinslot",
          "function|list",
          "function|dump");

  private DataReads() {}

  static boolean showsData(Command command) {
    return command.spec().has(CommandFlag.READONLY)
        || command.spec().has(CommandFlag.RUNS_SCRIPT)
        || readsBeyondKeys(command);
  }

  /** An aborted EXEC counts, since it shows that a watched key was written. */
  static boolean readsBeyondKeys(Command command) {
    return command.spec().has(CommandFlag.RUNS_QUEUE) || WIDE_READS.contains(command.fullName());
  }
}
