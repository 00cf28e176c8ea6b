package io.vigil.backup.importer;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Primary;
import io.vigil.core.observe.InfoFields;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Detects writes on a source whose writers should have stopped. It counts commands, since expiry
 * and heartbeats move the replication offset, and a save resets the number of changes.
 */
final class WriteWatch {
  private final Side source;
  private final Set<String> writes;
  private final List<Primary> primaries;
  private final List<InfoFields> before = new ArrayList<>();

  /** The target tells which commands write: a managed source may refuse COMMAND. */
  WriteWatch(Side source, List<Primary> primaries, Target target) throws IOException {
    this.source = source;
    writes = target.commands("FILTERBY", "ACLCAT", "write");
    this.primaries = primaries;
    for (Primary primary : primaries) {
      before.add(source.info(primary.address(), "all"));
    }
  }

  void requireNoWrites() throws IOException {
    if (!SourceChecks.isSameLayout(primaries, source.primaries())) {
      throw new IOException("a slot of the source has moved");
    }
    for (int i = 0; i < primaries.size(); i++) {
      Address node = primaries.get(i).address();
      InfoFields then = before.get(i);
      InfoFields now = source.info(node, "all");
      if (!now.is("role", "master")
          || !now.is("master_replid", then.text("master_replid"))
          || !continues(then, now)) {
        throw new IOException(source.describe(node) + " has failed over, or reset its statistics");
      }
      for (String field : now.all().keySet()) {
        String command = field.replaceFirst("^cmdstat_", "").toLowerCase(Locale.ROOT);
        if (isWrite(command, writes) && calls(now, field) != calls(then, field)) {
          throw new Refused(
              "the writers have not stopped: "
                  + source.describe(node)
                  + " has run "
                  + command.toUpperCase(Locale.ROOT));
        }
      }
    }
  }

  /**
   * Redis 6 counts no subcommands. Those of XGROUP write, and those of CLUSTER are mostly polls.
   */
  static boolean isWrite(String counted, Set<String> writes) {
    return writes.contains(counted) || counted.equals("xgroup");
  }

  /** True if both replies to INFO all have statistics, of one process and without a reset. */
  static boolean continues(InfoFields then, InfoFields now) {
    return now.is("run_id", then.text("run_id"))
        && now.is("cmdstat_config|resetstat", then.text("cmdstat_config|resetstat"))
        && calls(now, "cmdstat_info") > calls(then, "cmdstat_info");
  }

  static long calls(InfoFields info, String field) {
    return info.parts(field).number("calls");
  }
}
