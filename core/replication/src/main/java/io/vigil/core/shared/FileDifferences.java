package io.vigil.core.shared;

import io.vigil.core.env.Log;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.shared.LastChange.Source;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Names the users and settings that differ from this node's files, in the log and in INFO. It shows
 * no values, since they may be secrets.
 */
final class FileDifferences {
  /** Commands may have created thousands of users, and tools poll INFO. The log names them all. */
  private static final int MOST_INFO_LINES = 100;

  private enum Cause {
    /** The file asks for a change that has not taken effect. */
    IGNORED,
    /** A command or the other nodes' files have changed the value since. */
    OVERRIDDEN
  }

  private final SharedState state;
  private final Log log;
  private final ValueChanges unreviewed;
  private final Map<Cause, Set<String>> differences = new EnumMap<>(Cause.class);
  private long reviewedChanges = -1;
  private long reviewedFiles;

  /** True if this node is new, and the group had no base by which to tell what its file changes. */
  private boolean joinedWithoutBase;

  FileDifferences(SharedState state, Log log) {
    this.state = state;
    this.log = log;
    unreviewed = new ValueChanges(state.entries);
    for (Cause cause : Cause.values()) {
      differences.put(cause, new TreeSet<>());
    }
  }

  /** Call while the entries are the group's. It does nothing unless they or the files changed. */
  void review() {
    if (reviewedChanges == state.entries.configChanges && reviewedFiles == state.edits.version) {
      return;
    }
    joinedWithoutBase |=
        state.auth != null && state.edits.isFirstStart() && !MergeBase.isStored(state.entries);
    List<String> members = state.agreement.members();
    if (reviewedFiles != state.edits.version) {
      unreviewed.forget();
    }
    Set<String> chosen =
        unreviewed.take(List.of(members, state.agreement.self(), joinedWithoutBase));
    FileValues running = FileValues.of(state.entries, chosen);
    Set<String> names = running.names();
    if (chosen == null) {
      names.addAll(state.edits.names());
      differences.values().forEach(names::addAll);
    } else {
      names.addAll(FileValues.namesIn(chosen));
    }
    state.edits.compareWith(running, names);
    reviewedChanges = state.entries.configChanges;
    reviewedFiles = state.edits.version;
    compare(names, running, state.bases.read(members));
  }

  private void compare(Set<String> names, FileValues running, MergeBase base) {
    boolean differed = count() > 0;
    Map<String, Cause> found = new TreeMap<>();
    List<String> unexplained = new ArrayList<>();
    for (String name : names) {
      String own = state.edits.inFiles.get(name);
      Cause cause =
          own != null && running.get(name) != null && !own.equals(running.get(name))
              ? causeOf(name, running.get(name), base, unexplained)
              : null;
      if (cause == Cause.IGNORED) {
        state.edits.noteIgnored(name, base);
      }
      for (Cause each : Cause.values()) {
        if (each != cause) {
          differences.get(each).remove(name);
        } else if (differences.get(each).add(name)) {
          found.put(name, cause);
        }
      }
    }
    state.edits.held.remember(unexplained);
    logNew(found);
    if (differed && count() == 0) {
      log.notice("The users and settings in effect are now those of this node's files.");
    }
  }

  private int count() {
    return differences.values().stream().mapToInt(Set::size).sum();
  }

  private Cause causeOf(String name, String running, MergeBase base, List<String> unexplained) {
    if (state.edits.held.contains(name)) {
      return Cause.IGNORED;
    }
    LastChange change = LastChange.read(state.entries, name, running);
    boolean overridden;
    if (joinedWithoutBase && change.source() == Source.UNKNOWN) {
      overridden = false;
      unexplained.add(name);
    } else {
      overridden =
          !base.exists()
              || change.members().contains(state.agreement.self())
              || FileValues.digest(state.edits.inFiles.get(name)).equals(base.digestOf(name));
    }
    // Outside a group, a new replica is meant to take its primary's values.
    return overridden || state.auth == null ? Cause.OVERRIDDEN : Cause.IGNORED;
  }

  private void logNew(Map<String, Cause> found) {
    String ignored = describeNew(found, Cause.IGNORED);
    if (!ignored.isEmpty()) {
      String where =
          state.followsFirstGroup.getAsBoolean()
              ? "Only the first group's files count. Make the same change there"
              : "The change waits until a majority of the nodes has restarted with it. Make it"
                  + " there";
      log.warning(
          "This node's files are not in effect for "
              + ignored
              + ". "
              + where
              + ", or with CONFIG SET or ACL SETUSER, or else correct this node's files.");
    }
    String overridden = describeNew(found, Cause.OVERRIDDEN);
    if (!overridden.isEmpty()) {
      log.notice(
          "A command or a majority of the files overrides this node's files for "
              + overridden
              + ".");
    }
  }

  private static String describeNew(Map<String, Cause> found, Cause cause) {
    return found.keySet().stream()
        .filter(name -> found.get(name) == cause)
        .map(FileDifferences::describe)
        .collect(Collectors.joining(", "));
  }

  static String describe(String name) {
    return Kind.USER.includes(name) ? "the user '" + idOf(name) + "'" : idOf(name);
  }

  private static String idOf(String name) {
    return name.substring(name.indexOf(':') + 1);
  }

  void writeInfo(InfoLines out) {
    out.field("vigil_file_differences", count());
    out.field("vigil_file_values_ignored", differences.get(Cause.IGNORED).size());
    int line = 0;
    for (Cause cause : Cause.values()) {
      for (String name : differences.get(cause).stream().limit(MOST_INFO_LINES - line).toList()) {
        out.field(
            "vigil_file_difference" + line++,
            (Kind.USER.includes(name) ? "user=" : "setting=")
                + escaped(idOf(name))
                + ",cause="
                + cause.name().toLowerCase(Locale.ROOT));
      }
    }
  }

  /** Percent-encodes what would confuse a parser of INFO. */
  private static String escaped(String name) {
    return name.chars()
        .mapToObj(
            c ->
                c > ' ' && c <= '~' && ",=:%".indexOf(c) < 0
                    ? Character.toString(c)
                    : String.format(Locale.ROOT, "%%%02X", c))
        .collect(Collectors.joining());
  }
}
