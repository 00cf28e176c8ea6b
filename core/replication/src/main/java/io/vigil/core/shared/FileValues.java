package io.vigil.core.shared;

import io.vigil.core.acl.PortableUsers;
import io.vigil.core.base.SharedRecord;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Users and settings in the form in which files are compared with each other and with the group.
 *
 * <p>The names are those of the entries, except that the default user has two values: its passwords
 * under {@code requirepass}, and its other rules. A new {@code requirepass} therefore keeps the
 * rights that a command has given to that user.
 */
final class FileValues {
  static final String NO_USER = "-";

  /** In a report: the node abstains on every value that is not an edit. */
  static final String UNEDITED = "*";

  private static final String HELD = "held";
  private static final String ABSTAINS = "abstains";
  private static final int DIGEST_DIGITS = 16;

  private final Map<String, String> values = new TreeMap<>();

  /** In a node's report: its edits that wait for a majority. */
  final Set<String> held = new TreeSet<>();

  /** In a node's report: the values that do not count toward a majority. */
  private final Set<String> abstained = new TreeSet<>();

  /** What the group runs. */
  static FileValues of(Entries entries) {
    FileValues running = new FileValues();
    for (Kind kind : List.of(Kind.SETTING, Kind.USER)) {
      entries.names(kind).forEach(name -> running.put(name, entries.get(name)));
    }
    return running;
  }

  /** The same for only these entries, or for all if that is null. */
  static FileValues of(Entries entries, Set<String> chosen) {
    if (chosen == null) {
      return of(entries);
    }
    FileValues running = new FileValues();
    chosen.forEach(name -> running.put(name, entries.get(name)));
    return running;
  }

  static FileValues ofEntry(String entry, String value) {
    FileValues one = new FileValues();
    one.put(entry, value);
    return one;
  }

  /** The names of the values that an entry consists of. */
  static List<String> namesIn(String entry) {
    return entry.equals(LiveState.DEFAULT_USER)
        ? List.of(FileEdits.PASSWORD, entry)
        : List.of(entry);
  }

  static List<String> namesIn(Collection<String> entries) {
    return entries.stream().flatMap(entry -> namesIn(entry).stream()).toList();
  }

  /** The entry that a value belongs to. */
  static String entryOf(String name) {
    return name.equals(FileEdits.PASSWORD) ? LiveState.DEFAULT_USER : name;
  }

  /** The names of the values that {@code change} alters in an entry. */
  static List<String> changedBy(SharedRecord change, String former) {
    FileValues before = ofEntry(change.name(), former);
    FileValues after = ofEntry(change.name(), change.value());
    return namesIn(change.name()).stream()
        .filter(name -> !Objects.equals(before.get(name), after.get(name)))
        .toList();
  }

  /** A null {@code value} removes the entry. */
  void put(String entry, String value) {
    if (value == null) {
      values.remove(entry);
    } else if (entry.equals(LiveState.DEFAULT_USER)) {
      values.put(FileEdits.PASSWORD, join(rules(value).filter(FileValues::isPassword).sorted()));
      values.put(entry, join(rules(value).filter(rule -> !isPassword(rule))));
    } else {
      values.put(entry, Kind.USER.includes(entry) ? join(rules(value)) : value);
    }
  }

  /** Files and versions differ in whether they spell out {@code sanitize-payload}, the default. */
  private static Stream<String> rules(String text) {
    return Stream.of(text.split(" ", -1)).filter(rule -> !rule.equals("sanitize-payload"));
  }

  static boolean isPassword(String rule) {
    return rule.startsWith("#") || rule.equals("nopass");
  }

  private static String join(Stream<String> rules) {
    return rules.collect(Collectors.joining(" "));
  }

  /** Null if the value is unknown, as for a directive of a later version. */
  String get(String name) {
    return values.getOrDefault(name, Kind.USER.includes(name) ? NO_USER : null);
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  void set(String name, String value) {
    values.put(name, value);
  }

  Set<String> names() {
    return new TreeSet<>(values.keySet());
  }

  /** The entry that these values make up. */
  SharedRecord entry(String name) {
    String value = get(name);
    if (name.equals(LiveState.DEFAULT_USER)) {
      value = (value + " " + get(FileEdits.PASSWORD)).trim();
    }
    return new SharedRecord(name, Kind.USER.includes(name) && value.equals(NO_USER) ? null : value);
  }

  boolean abstainsOn(String name) {
    return abstained.contains(name) || (abstained.contains(UNEDITED) && !held.contains(name));
  }

  static String digest(String value) {
    return value.equals(NO_USER) ? NO_USER : PortableUsers.hash(value).substring(0, DIGEST_DIGITS);
  }

  /** Lines of the form "name value", "held name" and "abstains name". */
  String encode(List<String> heldNames, Collection<String> abstainedNames) {
    return Stream.of(
            values.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()),
            heldNames.stream().map(name -> HELD + " " + name),
            abstainedNames.stream().map(name -> ABSTAINS + " " + name))
        .flatMap(lines -> lines)
        .collect(Collectors.joining("\n"));
  }

  /** Null if the text is malformed. */
  static FileValues parse(String text) {
    FileValues report = new FileValues();
    for (String line : text.split("\n", -1)) {
      String[] fields = line.split(" ", 2);
      if (fields.length < 2) {
        return null;
      } else if (fields[0].equals(HELD)) {
        report.held.add(fields[1]);
      } else if (fields[0].equals(ABSTAINS)) {
        report.abstained.add(fields[1]);
      } else {
        report.values.put(fields[0], fields[1]);
      }
    }
    return report.values.containsKey(LiveState.DEFAULT_USER) ? report : null;
  }
}
