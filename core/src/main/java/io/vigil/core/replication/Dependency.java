package io.vigil.core.replication;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.consensus.UncommittedKeys;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import java.util.List;

/** What output waits for in the {@link ReplyGate}, weakest first. */
enum Dependency {
  NONE,
  /** In strong mode, the proof that no other primary serves. */
  READ,
  /** That, and the commit of all earlier writes. */
  EARLIER_WRITES,
  /** The commit of the current offset, and the write lease. */
  WRITE;

  /** These read data that their declared keys do not cover. */
  private static final List<String> WIDE_READS =
      List.of(
          "sort_ro",
          "cluster|countkeysinslot",
          "cluster|getkeysinslot",
          "function|list",
          "function|dump");

  Dependency max(Dependency other) {
    return compareTo(other) >= 0 ? this : other;
  }

  /** Classifies a command in strong mode, and notes the keys that it may have changed. */
  static Dependency of(DataInvocation call, UncommittedKeys uncommitted) {
    CommandSpec spec = call.spec();
    if (spec.has(CommandFlag.WRITE) || (spec.has(CommandFlag.READONLY) && call.dirtyCount() > 0)) {
      uncommitted.add(call.command(), call.arguments());
      if (call.unnamedKeys() != null) {
        call.unnamedKeys().forEach(key -> uncommitted.add(key, 0, key.length));
      }
      return WRITE;
    }
    if (spec.has(CommandFlag.RUNS_SCRIPT)) {
      return uncommitted.containsAll() ? EARLIER_WRITES : READ;
    }
    if (spec.has(CommandFlag.READONLY) && uncommitted.isEmpty()) {
      return READ;
    }
    // An aborted EXEC shows that a watched key was written.
    if (spec.has(CommandFlag.RUNS_QUEUE)
        || call.unnamedKeys() != null
        || WIDE_READS.contains(call.command().fullName())) {
      return uncommitted.isEmpty() ? READ : EARLIER_WRITES;
    }
    if (spec.has(CommandFlag.READONLY)) {
      return uncommitted.affects(call.command(), call.arguments()) ? EARLIER_WRITES : READ;
    }
    return NONE;
  }
}
