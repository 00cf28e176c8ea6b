package io.vigil.core.shared;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The edits of this node's files that one node may not make alone, by their names in {@link
 * FileValues}. They are kept in the node's own file until the group runs the same value.
 */
record HeldEdits(NodeFile file) {
  private static final String ALL = "held-edits";

  /** Begins a note with the digest of the group's value when an edit was first reported. */
  private static final String AGAINST = "held-against-";

  // The notes of 0.7.0: the edits that were made last, and one digest for all of them.
  private static final String OLD_LATEST = "held-latest";
  private static final String OLD_AGAINST = "held-against";

  /**
   * Requests the edits that 0.7.0 has left waiting, unless the group has changed their values
   * since. Where its notes cannot tell, only a line that disables a user is requested.
   */
  void upgrade(FileValues inFiles, FileValues running) {
    List<String> latest = Objects.requireNonNullElse(file.notes.remove(OLD_LATEST), List.of());
    List<String> against = file.notes.remove(OLD_AGAINST);
    if (latest.isEmpty() && against == null) {
      return;
    }
    String now = file.digest(latest.stream().map(running::get).toList().toString());
    boolean unchanged = against == null || against.contains(now);
    for (String name : names()) {
      boolean disables = Kind.USER.includes(name) && RetiredPasswords.isDisabled(inFiles.get(name));
      if ((unchanged && latest.contains(name)) || (disables && !latest.equals(List.of(name)))) {
        file.notes.putIfAbsent(AGAINST + name, List.of());
      }
    }
  }

  List<String> names() {
    return file.notes.getOrDefault(ALL, List.of());
  }

  void add(String edit) {
    for (String name : FileValues.namesIn(edit)) {
      remember(name);
      file.notes.put(AGAINST + name, List.of());
    }
  }

  /** Keeps a difference known through restarts, without asking the group to end it. */
  void remember(String name) {
    store(Stream.concat(names().stream(), Stream.of(name)));
  }

  void removeIf(Predicate<String> done) {
    names().stream().filter(done).forEach(name -> file.notes.remove(AGAINST + name));
    store(names().stream().filter(done.negate()));
  }

  /** True if a majority may still make the edit, since the group's value has not changed. */
  boolean isRequested(String name, String running) {
    List<String> now = List.of(file.digest(running));
    file.notes.replace(AGAINST + name, List.of(), now);
    file.saveNotes();
    return now.equals(file.notes.get(AGAINST + name));
  }

  private void store(Stream<String> names) {
    List<String> distinct = names.distinct().toList();
    file.notes.compute(ALL, (any, old) -> distinct.isEmpty() ? null : distinct);
  }
}
