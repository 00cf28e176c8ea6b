package io.vigil.core.shared;

import io.vigil.core.base.SnapshotMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Tells a comparison with the files which users and settings it has to repeat. */
final class ValueChanges {
  private final Entries entries;

  /** Null before the first comparison. */
  private SnapshotMap<String> seen;

  private List<?> seenConditions;

  ValueChanges(Entries entries) {
    this.entries = entries;
  }

  /**
   * The names of the entries whose value or {@link LastChange} is new since the last call.
   *
   * @param conditions whatever else the comparison of every value depends on
   * @return null if all must be compared, since the conditions or the {@link MergeBase} are new
   */
  Set<String> take(List<?> conditions) {
    SnapshotMap<String> before = Objects.equals(conditions, seenConditions) ? seen : null;
    seen = entries.snapshot();
    seenConditions = conditions;
    if (before == null) {
      return null;
    }
    Set<String> names = new TreeSet<>();
    seen.changesSince(before, (name, old, value) -> names.add(LastChange.subjectOf(name)));
    if (names.stream().anyMatch(MergeBase::isEntry)) {
      return null;
    }
    names.removeIf(name -> !Kind.USER.includes(name) && !Kind.SETTING.includes(name));
    return names;
  }

  /** The next comparison covers all values. Until then, no outdated entries are kept in memory. */
  void forget() {
    seen = null;
  }
}
