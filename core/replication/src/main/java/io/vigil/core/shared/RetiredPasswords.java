package io.vigil.core.shared;

import io.vigil.core.acl.PortableUsers;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.shared.LastChange.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The passwords that users have lost, so that an old file cannot bring them back.
 *
 * <pre>
 *   retired:USER   digests, the oldest first, and "off" if a command has disabled the user
 *   retired:       those of deleted users
 * </pre>
 *
 * <p>A digest's suffix says what can restore the password, besides a command:
 *
 * <pre>
 *   ?      any file: one node's file has removed it, perhaps by a typing error
 *   ~      a majority of the files: files have removed it, and the user has been set again since
 *   none   no file: a command has removed it, or 0.6.0 has not recorded the cause
 * </pre>
 */
record RetiredPasswords(UnaryOperator<String> entries) {
  private static final String DELETED = Kind.RETIRED.entry("");
  private static final String NO_PASSWORD = "nopass";
  private static final String TENTATIVE = "?";
  private static final String BY_FILES = "~";
  private static final String DISABLED = "off";
  private static final int PER_USER = 32;
  private static final int OF_DELETED_USERS = 256;
  private static final int DIGEST_DIGITS = 16;

  /** The records that must accompany these changes, which the entries do not have yet. */
  List<SharedRecord> after(List<SharedRecord> changes, Source source) {
    boolean byFile = source != Source.COMMAND;
    String suffix =
        switch (source) {
          case FILE -> TENTATIVE;
          case LOAD, MAJORITY -> BY_FILES;
          case COMMAND, UNKNOWN -> "";
        };
    Map<String, List<String>> lists = new TreeMap<>();
    for (SharedRecord change : changes) {
      if (!Kind.USER.includes(change.name())) {
        continue;
      }
      List<String> own = lists.computeIfAbsent(entryFor(change.name()), this::stored);
      List<String> deleted = lists.computeIfAbsent(DELETED, this::stored);
      List<String> valid = digests(change.name(), change.value());
      boolean wasMarked = own.remove(DISABLED);
      own.replaceAll(each -> each.replace(TENTATIVE, BY_FILES));
      own.removeIf(each -> valid.contains(withoutSuffix(each)));
      deleted.removeAll(valid);
      current(change.name()).stream()
          .filter(each -> !valid.contains(each))
          .forEach(each -> own.add(each + suffix));
      if (wasMarked && byFile) {
        // The mark may end here, and a second edit must not undo the command either.
        own.replaceAll(each -> withoutSuffix(each).replace(TENTATIVE, ""));
      }
      if (isDisabled(change.value())
          && (wasMarked || (!byFile && isEnabled(entries.apply(change.name()))))) {
        own.add(DISABLED);
      }
      if (change.value() == null && !byFile) {
        own.forEach(each -> deleted.add(withoutSuffix(each)));
        own.clear();
      }
    }
    return lists.entrySet().stream()
        .filter(each -> !each.getValue().equals(stored(each.getKey())))
        .map(each -> recordOf(each.getKey(), each.getValue()))
        .toList();
  }

  private static String withoutSuffix(String digest) {
    return digest.replace(BY_FILES, "");
  }

  private static SharedRecord recordOf(String name, List<String> digests) {
    int from = Math.max(0, digests.size() - (name.equals(DELETED) ? OF_DELETED_USERS : PER_USER));
    return new SharedRecord(
        name, digests.isEmpty() ? null : String.join(" ", digests.subList(from, digests.size())));
  }

  /**
   * True if a file's edit would bring back a retired password, a disabled user's password, or
   * access without one.
   */
  boolean isRevivedBy(SharedRecord edit) {
    return proposed(edit).stream().anyMatch(retired(edit, true)::contains);
  }

  /**
   * A user's entry without what would undo a command, so that the rest of it, such as a revocation,
   * can take effect. The user's newest password replaces those that a command has removed.
   */
  SharedRecord keepingCommands(SharedRecord entry) {
    List<String> retired = retired(entry, false);
    List<String> inFile = words(entry.value()).filter(FileValues::isPassword).toList();
    List<String> kept = new ArrayList<>(inFile);
    if (!kept.removeIf(rule -> retired.containsAll(digests(entry.name(), rule)))) {
      return entry;
    }
    String running = entries.apply(entry.name());
    if (running == null
        || (isDisabled(running) && stored(entryFor(entry.name())).contains(DISABLED))) {
      return new SharedRecord(entry.name(), running);
    }
    words(running)
        .filter(FileValues::isPassword)
        .reduce((older, newer) -> newer)
        .filter(rule -> rule.equals(NO_PASSWORD) ? kept.isEmpty() : !kept.contains(rule))
        .ifPresent(kept::add);
    List<String> rules = new ArrayList<>(words(entry.value()).toList());
    int place = rules.indexOf(inFile.get(0));
    rules.removeAll(inFile);
    rules.addAll(place, kept);
    return new SharedRecord(entry.name(), String.join(" ", rules));
  }

  private List<String> retired(SharedRecord edit, boolean retiredByFilesToo) {
    String user = FileEdits.entryOf(edit);
    List<String> retired = stored(entryFor(user));
    retired.addAll(stored(DELETED));
    boolean enables =
        retired.contains(DISABLED) && isDisabled(entries.apply(user)) && isEnabled(edit.value());
    if (retiredByFilesToo || enables) {
      retired.replaceAll(RetiredPasswords::withoutSuffix);
    }
    retired.removeAll(current(user)); // A primary of 0.5.0 does not keep the lists.
    if (enables) {
      retired.addAll(current(user));
    }
    return retired;
  }

  private static boolean isEnabled(String rules) {
    return words(rules).anyMatch("on"::equals);
  }

  static boolean isDisabled(String rules) {
    return words(rules).anyMatch(DISABLED::equals);
  }

  /** True if {@code requirepass} has become one of several valid passwords, as in a rotation. */
  boolean isWithinOverlap(SharedRecord edit) {
    List<String> valid = current(LiveState.DEFAULT_USER);
    return edit.name().equals(FileEdits.PASSWORD)
        && valid.size() > 1
        && proposed(edit).stream().anyMatch(valid::contains);
  }

  private static List<String> proposed(SharedRecord edit) {
    String rules = edit.value();
    if (edit.name().equals(FileEdits.PASSWORD) && rules != null) {
      rules = rules.isEmpty() ? NO_PASSWORD : "#" + rules;
    }
    return digests(FileEdits.entryOf(edit), rules);
  }

  private List<String> current(String user) {
    return digests(user, entries.apply(user));
  }

  private static List<String> digests(String user, String rules) {
    return words(rules)
        .filter(FileValues::isPassword)
        .map(rule -> PortableUsers.hash(user + " " + rule).substring(0, DIGEST_DIGITS))
        .toList();
  }

  private static String entryFor(String user) {
    return Kind.RETIRED.entry(Kind.USER.id(user));
  }

  private List<String> stored(String name) {
    return new ArrayList<>(words(entries.apply(name)).toList());
  }

  private static Stream<String> words(String text) {
    return text == null ? Stream.empty() : Stream.of(text.split(" ", -1));
  }
}
