package io.vigil.core.shared;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The edits of this node's files that wait for a majority, by their names in {@link FileValues}.
 * They are kept in the node's own file until the group runs the same value.
 */
final class HeldEdits {
  private static final String ALL = "held-edits";

  /** Begins a note with the digest of the group's value when an edit was first reported. */
  private static final String AGAINST = "held-against-";

  private final NodeFile file;
  private final Set<String> names;

  HeldEdits(NodeFile file) {
    this.file = file;
    names = new LinkedHashSet<>(file.notes.getOrDefault(ALL, List.of()));
  }

  List<String> names() {
    return file.notes.getOrDefault(ALL, List.of());
  }

  boolean contains(String name) {
    return names.contains(name);
  }

  void add(Collection<String> entries) {
    List<String> added = FileValues.namesIn(entries);
    added.forEach(name -> file.notes.put(AGAINST + name, List.of()));
    remember(added);
  }

  /** Keeps differences known through restarts, without asking the group to end them. */
  void remember(Collection<String> added) {
    if (names.addAll(added)) {
      store();
    }
  }

  void remove(Collection<String> done) {
    int before = names.size();
    for (String name : done) {
      if (names.remove(name)) {
        file.notes.remove(AGAINST + name);
      }
    }
    if (names.size() < before) {
      store();
    }
  }

  /** Those that a majority may still make, since the group's value has not changed. */
  List<String> requested(FileValues running) {
    List<String> requested =
        names.stream().filter(name -> isRequested(name, running.get(name))).toList();
    file.saveNotes();
    return requested;
  }

  private boolean isRequested(String name, String running) {
    List<String> now = List.of(file.digest(running));
    file.notes.replace(AGAINST + name, List.of(), now);
    return now.equals(file.notes.get(AGAINST + name));
  }

  private void store() {
    file.notes.compute(ALL, (any, old) -> names.isEmpty() ? null : List.copyOf(names));
  }
}
