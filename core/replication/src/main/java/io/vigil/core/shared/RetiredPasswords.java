package io.vigil.core.shared;

import io.vigil.core.acl.PortableUsers;
import io.vigil.core.base.SharedRecord;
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
 * <p>One node's file may have a typing error. What it removes is therefore tentative, and a file
 * can restore it until a command or the next file sets that user.
 */
record RetiredPasswords(UnaryOperator<String> entries) {
  private static final String DELETED = Kind.RETIRED.entry("");
  private static final String NO_PASSWORD = "nopass";
  private static final String TENTATIVE = "?";
  private static final String DISABLED = "off";
  private static final int PER_USER = 32;
  private static final int OF_DELETED_USERS = 256;
  private static final int DIGEST_DIGITS = 16;

  /** The records that must accompany these changes, which the entries do not have yet. */
  List<SharedRecord> after(List<SharedRecord> changes, boolean byFile) {
    Map<String, List<String>> lists = new TreeMap<>();
    for (SharedRecord change : changes) {
      if (!Kind.USER.includes(change.name())) {
        continue;
      }
      List<String> own = lists.computeIfAbsent(entryFor(change.name()), this::stored);
      List<String> deleted = lists.computeIfAbsent(DELETED, this::stored);
      List<String> valid = digests(change.name(), change.value());
      boolean wasMarked = own.remove(DISABLED);
      own.replaceAll(each -> each.replace(TENTATIVE, ""));
      own.removeAll(valid);
      deleted.removeAll(valid);
      current(change.name()).stream()
          .filter(each -> !valid.contains(each))
          .forEach(each -> own.add(byFile ? each + TENTATIVE : each));
      if (isDisabled(change.value())
          && (wasMarked || (!byFile && isEnabled(entries.apply(change.name()))))) {
        own.add(DISABLED);
      }
      if (change.value() == null && !byFile) {
        deleted.addAll(own);
        own.clear();
      }
    }
    return lists.entrySet().stream()
        .filter(each -> !each.getValue().equals(stored(each.getKey())))
        .map(each -> recordOf(each.getKey(), each.getValue()))
        .toList();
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
    String user = FileEdits.entryOf(edit);
    if (!Kind.USER.includes(user)) {
      return false;
    }
    List<String> retired = stored(entryFor(user));
    retired.addAll(stored(DELETED));
    retired.removeAll(current(user)); // A primary of 0.5.0 does not keep the lists.
    if (retired.contains(DISABLED) && isDisabled(entries.apply(user)) && isEnabled(edit.value())) {
      retired.addAll(current(user));
    }
    return proposed(edit).stream().anyMatch(retired::contains);
  }

  private static boolean isEnabled(String rules) {
    return words(rules).anyMatch("on"::equals);
  }

  private static boolean isDisabled(String rules) {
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
        .filter(rule -> rule.startsWith("#") || rule.equals(NO_PASSWORD))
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
