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
 * The passwords that commands have removed, perhaps after a leak. Files cannot bring them back.
 *
 * <pre>
 *   retired:USER   digests, the oldest first, and "off" if a command has disabled the user
 *   retired:       those of deleted users
 * </pre>
 */
record RetiredPasswords(UnaryOperator<String> entries) {
  private static final String DELETED = Kind.RETIRED.entry("");
  private static final String NO_PASSWORD = "nopass";
  private static final String DISABLED = "off";
  private static final int PER_USER = 32;
  private static final int OF_DELETED_USERS = 256;
  private static final int DIGEST_DIGITS = 16;

  /** The records that must accompany these changes, which the entries do not have yet. */
  List<SharedRecord> after(List<SharedRecord> changes, Source source) {
    Map<String, List<String>> lists = new TreeMap<>();
    for (SharedRecord change : changes) {
      if (!Kind.USER.includes(change.name())) {
        continue;
      }
      List<String> own = lists.computeIfAbsent(entryFor(change.name()), this::stored);
      List<String> deleted = lists.computeIfAbsent(DELETED, this::stored);
      List<String> valid = digests(change.name(), change.value());
      own.removeAll(valid);
      deleted.removeAll(valid);
      boolean staysOff =
          own.remove(DISABLED) && (source == Source.MAJORITY || has(change.value(), DISABLED));
      if (source == Source.COMMAND) {
        current(change.name()).stream().filter(each -> !valid.contains(each)).forEach(own::add);
        staysOff |= has(change.value(), DISABLED) && has(entries.apply(change.name()), "on");
        if (change.value() == null) {
          deleted.addAll(own);
          own.clear();
        }
      }
      if (staysOff) {
        own.add(DISABLED);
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
   * A user's entry without what would undo a command, so that the rest of it, such as a revocation,
   * can take effect. The user's newest password replaces those that a command has removed.
   */
  SharedRecord keepingCommands(SharedRecord entry) {
    List<String> retired = stored(entryFor(entry.name()));
    String running = entries.apply(entry.name());
    if (retired.contains(DISABLED) && has(entry.value(), "on")) {
      return new SharedRecord(entry.name(), running);
    }
    retired.addAll(stored(DELETED));
    retired.removeAll(current(entry.name()));
    List<String> inFile = words(entry.value()).filter(FileValues::isPassword).toList();
    List<String> kept = new ArrayList<>(inFile);
    if (!kept.removeIf(rule -> retired.containsAll(digests(entry.name(), rule)))) {
      return entry;
    }
    if (running == null) {
      return new SharedRecord(entry.name(), null);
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

  /** Skips the digests with a suffix, by which 0.9.0 noted what files had removed. */
  private List<String> stored(String name) {
    return new ArrayList<>(
        words(entries.apply(name)).filter(each -> each.length() <= DIGEST_DIGITS).toList());
  }

  private static boolean has(String rules, String rule) {
    return words(rules).anyMatch(rule::equals);
  }

  private static Stream<String> words(String text) {
    return text == null ? Stream.empty() : Stream.of(text.split(" ", -1));
  }
}
