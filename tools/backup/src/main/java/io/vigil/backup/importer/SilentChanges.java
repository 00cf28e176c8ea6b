package io.vigil.backup.importer;

import io.vigil.core.observe.InfoFields;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The values of one type that can change without a trace in the replication stream. Only the
 * source's command statistics show that one of them may have, and not which.
 */
final class SilentChanges {
  final String description;
  final InexactKeys keys = new InexactKeys(Set.of());
  private final String type;
  private final String statisticsPrefix;

  private SilentChanges(String description, String type, String commandPrefix) {
    this.description = description;
    this.type = type;
    statisticsPrefix = "cmdstat_" + commandPrefix;
  }

  /** Redis replicates no VADD of an existing element, and a read compresses a t-digest. */
  static List<SilentChanges> ofEachType() {
    return List.of(
        new SilentChanges("vector sets", "vectorset", "vadd"),
        new SilentChanges("t-digests", "TDIS-TYPE", "tdigest."));
  }

  void found(String moduleType, byte[] key, int database) {
    if (moduleType.equals(type)) {
      keys.add(key, database);
    }
  }

  /** Takes each command of the stream; {@code name} is in upper case. */
  void note(String name, List<byte[]> command, int database) {
    if (name.equals("RESTORE")) {
      found(Dumper.moduleOf(command.get(3)), command.get(1), database);
    }
    keys.spread(name, command, database);
  }

  /** From two replies of a shard's primary to INFO all. */
  boolean arePossible(InfoFields before, InfoFields now) {
    return !WriteWatch.continues(before, now)
        || now.all().keySet().stream()
            .filter(field -> field.toLowerCase(Locale.ROOT).startsWith(statisticsPrefix))
            .anyMatch(field -> WriteWatch.calls(now, field) != WriteWatch.calls(before, field));
  }
}
