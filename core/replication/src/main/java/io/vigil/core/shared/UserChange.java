package io.vigil.core.shared;

import io.vigil.core.base.Numbers;
import io.vigil.core.shared.UserParts.Part;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The latest change of one user on a primary, and what it means for a replica's user of that name.
 *
 * <pre>
 *   changed-user:NAME   "unix-ms later|now part,... digest,... [rules]"
 * </pre>
 *
 * @param waits whether it could lock out a script that has yet to log in to the replicas
 * @param parts what this change has altered
 * @param outdated digests of the values that this and earlier changes have replaced
 * @param user null if it is deleted
 */
record UserChange(
    long timeMs, boolean waits, Set<Part> parts, List<String> outdated, UserParts user) {
  private static final int MOST_OUTDATED = 64;

  /** The oldest digests always stay, since files that nobody saves have those values. */
  private static final int FIRST_OUTDATED = 8;

  static final Set<Part> NO_PARTS = Collections.unmodifiableSet(EnumSet.noneOf(Part.class));

  /** What precedes the first change of a user. */
  static final UserChange NONE = new UserChange(0, false, NO_PARTS, List.of(), null);

  /** Null if the text is not a change. */
  static UserChange parse(String text) {
    String[] words = text == null ? new String[0] : text.split(" ", 5);
    if (words.length < 4) {
      return null;
    }
    Set<Part> parts = EnumSet.allOf(Part.class);
    parts.removeIf(part -> !words[2].contains(part.name()));
    return new UserChange(
        Numbers.longOr(words[0], 0),
        words[1].equals("later"),
        parts,
        words[3].equals(",") ? List.of() : List.of(words[3].split(",", -1)),
        UserParts.parse(words.length > 4 ? words[4] : null));
  }

  String text() {
    return timeMs
        + (waits ? " later " : " now ")
        + parts.stream().map(Part::name).collect(Collectors.joining(",", "[", "] "))
        + (outdated.isEmpty() ? "," : String.join(",", outdated))
        + (user == null ? "" : " " + user.rules());
  }

  /**
   * The change that follows this one. Deleting a user that the primary lacks still deletes it on
   * the replicas.
   *
   * @param outdates whether nodes that miss the change and still have {@code before} take it later
   */
  UserChange then(UserParts before, UserParts after, boolean outdates, boolean later, long nowMs) {
    List<String> values = new ArrayList<>(outdated);
    if (outdates) {
      valuesOf(before).stream().filter(each -> !outdated.contains(each)).forEach(values::add);
    }
    values.removeAll(valuesOf(after));
    while (values.size() > MOST_OUTDATED) {
      values.remove(FIRST_OUTDATED);
    }
    Set<Part> changed =
        after == null
            ? EnumSet.allOf(Part.class)
            : UserParts.changedSince(UserParts.digests(before), after);
    return new UserChange(Math.max(nowMs, timeMs + 1), later, changed, values, after);
  }

  /** Says that the primary now has {@code actual}, as after an edit of its files, and no more. */
  UserChange correctedTo(UserParts actual, long nowMs) {
    UserChange next = then(actual, actual, false, false, nowMs);
    return new UserChange(next.timeMs, false, NO_PARTS, next.outdated, actual);
  }

  /** "off" is never outdated, so that no file's disabled user is turned on. */
  private static List<String> valuesOf(UserParts user) {
    List<String> values = new ArrayList<>(UserParts.digests(user));
    if (user != null) {
      user.passwords().forEach(each -> values.add(UserParts.digest(each)));
    }
    return values.stream().distinct().filter(each -> !each.equals("off")).toList();
  }

  /** The parts to take for a node that has missed changes. Any other value is the node's own. */
  Set<Part> outdatedIn(UserParts own) {
    List<String> digests = UserParts.digests(own);
    Set<Part> stale = EnumSet.noneOf(Part.class);
    for (int i = 0; i < digests.size(); i++) {
      if (outdated.contains(digests.get(i))) {
        stale.add(Part.values()[i]);
      }
    }
    if (own != null && own.passwords().stream().anyMatch(this::isRetired)) {
      stale.add(Part.PASSWORDS);
    }
    return user != null || stale.contains(Part.PASSWORDS) ? stale : NO_PARTS;
  }

  private boolean isRetired(String password) {
    return outdated.contains(UserParts.digest(password));
  }

  /** A node's user after it has taken these parts. Passwords that only it has had stay. */
  UserParts applyTo(UserParts own, Set<Part> taken) {
    if (taken.isEmpty()) {
      return own;
    }
    if (own == null || user == null) {
      return user;
    }
    List<String> kept = own.passwords().stream().filter(each -> !isRetired(each)).toList();
    return own.with(taken, new UserParts(user.enabled(), withNew(kept), user.rights()));
  }

  /** A node's user while the change waits: the old and the new passwords both work. */
  UserParts overlap(UserParts own) {
    return own == null || user == null || user.isOpen()
        ? own
        : new UserParts(own.enabled(), withNew(own.passwords()), own.rights());
  }

  private List<String> withNew(List<String> kept) {
    if (kept.contains(UserParts.NO_PASSWORD) || (!kept.isEmpty() && user.isOpen())) {
      return kept;
    }
    List<String> all = new ArrayList<>(kept);
    user.passwords().stream().filter(each -> !kept.contains(each)).forEach(all::add);
    return all;
  }
}
