package io.vigil.core.shared;

import io.vigil.core.env.Log;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.shared.LastChange.Source;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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
  private Map<String, Cause> causes = new TreeMap<>();
  private long reviewedChanges = -1;
  private long reviewedFiles;

  /** True if this node is new, and the group had no base by which to tell what its file changes. */
  private boolean joinedWithoutBase;

  FileDifferences(SharedState state, Log log) {
    this.state = state;
    this.log = log;
  }

  /** Call while the entries are the group's. It does nothing unless they or the files changed. */
  void review() {
    if (reviewedChanges == state.entries.configChanges && reviewedFiles == state.edits.version) {
      return;
    }
    FileValues running = FileValues.of(state.entries);
    state.edits.compareWith(running);
    reviewedChanges = state.entries.configChanges;
    reviewedFiles = state.edits.version;
    joinedWithoutBase |=
        state.auth != null && state.edits.isFirstStart() && !MergeBase.isStored(state.entries);
    MergeBase base = MergeBase.read(state.entries, state.agreement.members());
    Set<String> names = running.names();
    names.addAll(state.edits.inFiles.names());
    Map<String, Cause> found = new TreeMap<>();
    for (String name : names) {
      String own = state.edits.inFiles.get(name);
      if (own != null && running.get(name) != null && !own.equals(running.get(name))) {
        found.put(name, causeOf(name, own, running.get(name), base));
      }
      if (found.get(name) == Cause.IGNORED) {
        state.edits.noteIgnored(name, base);
      }
    }
    logNew(found);
    causes = found;
  }

  private Cause causeOf(String name, String own, String running, MergeBase base) {
    if (state.edits.held.names().contains(name)) {
      return Cause.IGNORED;
    }
    LastChange change = LastChange.read(state.entries, name, running);
    boolean overridden;
    if (joinedWithoutBase && change.source() == Source.UNKNOWN) {
      overridden = false;
      state.edits.held.remember(name);
    } else {
      overridden =
          !base.exists()
              || change.members().contains(state.agreement.self())
              || FileValues.digest(own).equals(base.digestOf(name));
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
    if (found.isEmpty() && !causes.isEmpty()) {
      log.notice("The users and settings in effect are now those of this node's files.");
    }
  }

  private String describeNew(Map<String, Cause> found, Cause cause) {
    return found.keySet().stream()
        .filter(name -> found.get(name) == cause && causes.get(name) != cause)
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
    out.field("vigil_file_differences", causes.size());
    out.field(
        "vigil_file_values_ignored",
        causes.values().stream().filter(Cause.IGNORED::equals).count());
    List<String> names =
        causes.keySet().stream()
            .sorted(Comparator.comparing(causes::get))
            .limit(MOST_INFO_LINES)
            .toList();
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      out.field(
          "vigil_file_difference" + i,
          (Kind.USER.includes(name) ? "user=" : "setting=")
              + escaped(idOf(name))
              + ",cause="
              + causes.get(name).name().toLowerCase(Locale.ROOT));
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
