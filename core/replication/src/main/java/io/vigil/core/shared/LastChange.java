package io.vigil.core.shared;

import io.vigil.core.base.SharedRecord;
import java.util.List;
import java.util.stream.Stream;

/**
 * What last changed a user or setting, and which nodes were members then. Their files are older
 * than the change, so they must not revert it.
 *
 * <pre>
 *   files:changed:NAME   "source digest-of-the-value member..."
 * </pre>
 */
record LastChange(Source source, List<String> members) {
  /** The value has not changed since the files first agreed on it. */
  static final LastChange NONE = new LastChange(Source.UNKNOWN, List.of());

  enum Source {
    COMMAND,
    /** The password that a new machine has kept against its data, or one node's edit in 0.9.0. */
    FILE,
    /** ACL LOAD. */
    LOAD,
    /** A majority of the files. */
    MAJORITY,
    /** An earlier release, or the deployment that a backup comes from. */
    UNKNOWN
  }

  static String entryOf(String name) {
    return Kind.FILES.entry("changed:" + name);
  }

  /** The digest exposes a change under a primary of 0.6.0, which leaves this entry outdated. */
  static LastChange read(Entries entries, String name, String running) {
    String text = entries.get(entryOf(name));
    List<String> words = text == null ? List.of() : List.of(text.split(" ", -1));
    if (words.size() < 2) {
      return NONE;
    }
    boolean current = words.get(1).equals(FileValues.digest(running));
    Source source =
        Stream.of(Source.values())
            .filter(each -> current && each.name().equals(words.get(0)))
            .findFirst()
            .orElse(Source.UNKNOWN);
    return new LastChange(source, words.subList(2, words.size()));
  }

  /** The user's entry that ACL LOAD has changed according to this record, or null. */
  static String loadedUser(SharedRecord record) {
    boolean isLoad =
        record.name().startsWith(entryOf(""))
            && record.value() != null
            && record.value().startsWith(Source.LOAD + " ");
    return isLoad ? subjectOf(record.name()) : null;
  }

  /** The entry whose last change is stored under this name. Any other entry is its own subject. */
  static String subjectOf(String entry) {
    String prefix = entryOf("");
    return entry.startsWith(prefix) ? FileValues.entryOf(entry.substring(prefix.length())) : entry;
  }

  SharedRecord record(String name, String value) {
    return new SharedRecord(
        entryOf(name), source + " " + FileValues.digest(value) + " " + String.join(" ", members));
  }

  boolean isByFile() {
    return source != Source.COMMAND && source != Source.UNKNOWN;
  }

  boolean mayBeByCommand() {
    return !isByFile() && !equals(NONE);
  }
}
