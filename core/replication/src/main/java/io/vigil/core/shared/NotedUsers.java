package io.vigil.core.shared;

import io.vigil.core.base.SnapshotMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * A copy of the group's users in the node's own file. A restarted node checks logins against it
 * until it has loaded its data, since its configuration may be out of date.
 */
final class NotedUsers {
  static final String NOTE = "entry-";

  private final NodeFile file;

  /** The entries that the copy stands for; null while it is that of the last run. */
  private SnapshotMap<String> noted;

  NotedUsers(NodeFile file) {
    this.file = file;
  }

  /** Call while the entries are complete and in effect. The file's next save stores the copy. */
  void write(Entries entries) {
    if (noted == null) {
      read().keySet().stream()
          .filter(name -> !Kind.USER.includes(name) || entries.get(name) == null)
          .forEach(name -> file.putUserNote(NOTE + name, null));
      noted = SnapshotMap.empty();
    }
    entries
        .snapshot()
        .changesSince(
            noted,
            (name, before, rules) -> {
              if (Kind.USER.includes(name)) {
                file.putUserNote(NOTE + name, rules);
              }
            });
    noted = entries.snapshot();
  }

  /** The entries by name; empty on a new node, or after a release that kept no copy. */
  Map<String, String> read() {
    Map<String, String> entries = new TreeMap<>();
    file.forEachUserNote(NOTE, entries::put);
    return entries;
  }
}
