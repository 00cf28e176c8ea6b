package io.vigil.core.shared;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The edits of this node's files that one node may not make alone, by their names in {@link
 * FileValues}. They are kept in the node's own file until the group runs the same value.
 */
record HeldEdits(NodeFile file) {
  private static final String ALL = "held-edits";

  /** Those that were made together, and last. */
  private static final String LATEST = "held-latest";

  /** A digest of the group's values for the latest ones, from when they were first reported. */
  private static final String AGAINST = "held-against";

  List<String> names() {
    return note(ALL);
  }

  void add(String edit) {
    if (file.notes.remove(AGAINST) != null) {
      file.notes.remove(LATEST);
    }
    for (String list : List.of(ALL, LATEST)) {
      store(list, Stream.concat(note(list).stream(), FileValues.namesIn(edit).stream()));
    }
  }

  /** Keeps a difference known through restarts, without asking the group to end it. */
  void remember(String name) {
    store(ALL, Stream.concat(names().stream(), Stream.of(name)));
  }

  void removeIf(Predicate<String> done) {
    for (String list : List.of(ALL, LATEST)) {
      store(list, note(list).stream().filter(done.negate()));
    }
  }

  /** Those that a majority may still make: none once the group has changed one of the values. */
  List<String> requested(FileValues running) {
    List<String> latest = note(LATEST);
    if (latest.isEmpty()) {
      return latest;
    }
    List<String> now = List.of(file.digest(latest.stream().map(running::get).toList().toString()));
    file.notes.putIfAbsent(AGAINST, now);
    file.saveNotes();
    return now.equals(note(AGAINST)) ? latest : List.of();
  }

  private List<String> note(String name) {
    return file.notes.getOrDefault(name, List.of());
  }

  private void store(String name, Stream<String> words) {
    List<String> distinct = words.distinct().toList();
    file.notes.compute(name, (any, old) -> distinct.isEmpty() ? null : distinct);
  }
}
