package io.vigil.core.shared;

import java.util.List;
import java.util.stream.Stream;

/**
 * Notes the hashes of each user that has several passwords. Until a restarted node has loaded its
 * data or found the primary, it checks logins against its files, which in a rotation have only one.
 */
final class PasswordOverlaps {
  private static final String NOTE = "overlap-";

  private final NodeFile file;
  private final Entries entries;
  private long seenChanges = -1;

  PasswordOverlaps(NodeFile file, Entries entries) {
    this.file = file;
    this.entries = entries;
  }

  /** Call while the entries are in effect, and then save the notes. */
  void note() {
    if (seenChanges == entries.changes) {
      return;
    }
    seenChanges = entries.changes;
    file.notes.keySet().removeIf(name -> name.startsWith(NOTE));
    for (String user : entries.names(Kind.USER)) {
      List<String> hashes = hashesIn(entries.get(user));
      if (hashes.size() > 1) {
        file.notes.put(NOTE + user, hashes);
      }
    }
  }

  /** A user's rules from the files, with the other noted passwords if it has one of them. */
  static String complete(NodeFile file, String user, String rules) {
    List<String> noted = file.notes.getOrDefault(NOTE + user, List.of());
    return hashesIn(rules).stream().anyMatch(noted::contains)
        ? rules + " " + String.join(" ", noted)
        : rules;
  }

  private static List<String> hashesIn(String rules) {
    return Stream.of(rules.split(" ", -1)).filter(rule -> rule.startsWith("#")).toList();
  }
}
