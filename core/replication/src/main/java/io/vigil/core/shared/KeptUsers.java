package io.vigil.core.shared;

import io.vigil.core.base.SharedRecord;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.store.Sidecar;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Keeps the {@link SharedUsers} through a restart, in the node's own file. Data files are not used
 * for that, since they can be older than a revocation, or come from another deployment.
 *
 * <pre>
 *   change-NAME   the user's {@link UserChange}
 *   kept-NAME     three digests of the user in this node's files, and the rules in effect
 * </pre>
 */
final class KeptUsers {
  static final String CHANGE = "change-";
  static final String KEPT = "kept-";
  private static final int DIGESTS = UserParts.Part.values().length;

  /** The users in this node's files when it last read or wrote them, by name. */
  final Map<String, UserParts> inFiles = new TreeMap<>();

  private final Env env;
  private final Settings settings;

  /** Null until there is something to keep, so that most servers never have the file. */
  private NodeFile file;

  KeptUsers(Env env, Settings settings) {
    this.env = env;
    this.settings = settings;
  }

  /**
   * The kept users with which a node starts that now shares all state.
   *
   * @param inFiles supplies a user's rules in the node's files, or null
   * @return the rules by user, with null for a deleted one
   */
  static Map<String, String> resumedFrom(NodeFile file, UnaryOperator<String> inFiles) {
    Map<String, String> users = new TreeMap<>();
    file.forEachUserNote(
        KEPT,
        (name, note) -> {
          UserParts user = resumed(note, UserParts.parse(inFiles.apply(name)));
          users.put(name, user == null ? null : user.rules());
        });
    return users;
  }

  /** Such a node keeps a user only while the shared state, which must be complete, agrees. */
  static void removeOutdated(NodeFile file, Entries entries, List<SharedRecord> changes) {
    List<String> names = new ArrayList<>();
    for (SharedRecord change : changes) {
      if (change.equals(Entries.END)) {
        file.forEachUserNote(KEPT, (name, note) -> names.add(name));
      } else if (Kind.USER.includes(change.name())) {
        names.add(Kind.USER.id(change.name()));
      }
    }
    for (String name : names) {
      String note = file.userNote(KEPT + name);
      if (note != null
          && !UserParts.digests(UserParts.parse(entries.get(Kind.USER.entry(name))))
              .equals(UserParts.digests(userIn(wordsOf(note))))) {
        file.putUserNote(KEPT + name, null);
        file.putUserNote(CHANGE + name, null);
        file.saveNotes();
      }
    }
  }

  /** The changes that the last run has kept, by user. */
  Map<String, UserChange> read() {
    Map<String, UserChange> changes = new TreeMap<>();
    if (env.disk().exists(Sidecar.SHARED.path(settings))) {
      file = new NodeFile(env, settings);
      file.forEachUserNote(CHANGE, (name, note) -> changes.put(name, UserChange.parse(note)));
    }
    return changes;
  }

  /** What a user of {@link #read} is in this run. */
  UserParts resumed(String name) {
    return resumed(file.userNote(KEPT + name), inFiles.get(name));
  }

  private static UserParts resumed(String note, UserParts now) {
    List<String> words = wordsOf(note);
    return UserParts.resumed(userIn(words), now, UserParts.changedSince(words, now));
  }

  private static List<String> wordsOf(String note) {
    return List.of(note.split(" "));
  }

  private static UserParts userIn(List<String> words) {
    String rules = String.join(" ", words.subList(DIGESTS, words.size()));
    return UserParts.parse(rules.isEmpty() ? null : rules);
  }

  void put(String name, UserChange change, UserParts user) {
    if (file == null) {
      file = new NodeFile(env, settings);
    }
    List<String> words = new ArrayList<>(UserParts.digests(inFiles.get(name)));
    if (user != null) {
      words.add(user.rules());
    }
    file.putUserNote(KEPT + name, String.join(" ", words));
    file.putUserNote(CHANGE + name, change.text());
  }

  void remove(String name) {
    if (file != null) {
      file.putUserNote(KEPT + name, null);
      file.putUserNote(CHANGE + name, null);
    }
  }

  /** Writes the file in a job. */
  void save() {
    if (file != null) {
      file.saveNotes();
    }
  }

  void beforeShutdown() {
    if (file != null) {
      file.mergeChanges();
    }
  }

  /** Repeats a save that has failed; true while one is still owed. */
  boolean retry() {
    if (file == null) {
      return false;
    }
    file.tick();
    return file.isSaving() || file.hasFailed();
  }
}
