package io.vigil.core.shared;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A copy of the group's users in the node's own file. A restarted node checks logins against it
 * until it has loaded its data, since its configuration may be out of date.
 */
final class NotedUsers {
  private static final String NOTE = "entry-";

  private NotedUsers() {}

  /** Call while the entries are complete and in effect. The file's next save stores the copy. */
  static void write(NodeFile file, Entries entries) {
    file.notes.keySet().removeIf(name -> name.startsWith(NOTE));
    for (String name : entries.names(Kind.USER)) {
      file.notes.put(NOTE + name, List.of(entries.get(name)));
    }
  }

  /** The entries by name; empty on a new node, or after a release that kept no copy. */
  static Map<String, String> read(NodeFile file) {
    Map<String, String> entries = new TreeMap<>();
    file.notes.forEach(
        (name, words) -> {
          if (name.startsWith(NOTE)) {
            entries.put(name.substring(NOTE.length()), String.join(" ", words));
          }
        });
    return entries;
  }
}
