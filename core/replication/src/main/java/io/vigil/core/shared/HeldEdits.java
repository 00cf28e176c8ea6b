package io.vigil.core.shared;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The edits of this node's files that wait for a majority, by their names in {@link FileValues}.
 * They are kept in the node's own file until the group runs the same value.
 */
record HeldEdits(NodeFile file) {
  private static final String ALL = "held-edits";

  /** Begins a note with the digest of the group's value when an edit was first reported. */
  private static final String AGAINST = "held-against-";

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
