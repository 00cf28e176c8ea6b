package io.vigil.core.shared;

import io.vigil.core.base.SharedRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Digests of the values that a majority of a group's files last agreed on.
 *
 * <pre>
 *   files:agreed    "name digest name digest ..."; a user that is not listed was in no such majority
 *   files:members   the nodes whose files these are
 * </pre>
 */
final class MergeBase {
  private static final String AGREED = Kind.FILES.entry("agreed");
  private static final String MEMBERS = Kind.FILES.entry("members");
  private static final String UNKNOWN = "?";

  private final Map<String, String> digests = new TreeMap<>();
  private boolean exists;

  /** Empty if no member remains, since a restored backup has the base of other nodes' files. */
  static MergeBase read(Entries entries, List<String> members) {
    MergeBase base = new MergeBase();
    base.exists =
        isStored(entries)
            && Stream.of(entries.get(MEMBERS).split(" ", -1)).anyMatch(members::contains);
    String[] words = base.exists ? entries.get(AGREED).split(" ", -1) : new String[0];
    for (int i = 0; i + 1 < words.length; i += 2) {
      base.digests.put(words[i], words[i + 1]);
    }
    return base;
  }

  static boolean isStored(Entries entries) {
    return entries.get(AGREED) != null && entries.get(MEMBERS) != null;
  }

  static MergeBase of(FileValues file) {
    MergeBase base = new MergeBase();
    base.exists = true;
    file.names().forEach(name -> base.agree(name, file.get(name)));
    return base;
  }

  boolean exists() {
    return exists;
  }

  Set<String> names() {
    return digests.keySet();
  }

  /** Null if the files have never agreed on this value. */
  String digestOf(String name) {
    String unlisted = exists && Kind.USER.includes(name) ? FileValues.NO_USER : UNKNOWN;
    String digest = digests.getOrDefault(name, unlisted);
    return digest.equals(UNKNOWN) ? null : digest;
  }

  /** A null {@code value} says that the files have yet to agree. */
  void agree(String name, String value) {
    if (FileValues.NO_USER.equals(value)) {
      digests.remove(name);
    } else {
      digests.put(name, value == null ? UNKNOWN : FileValues.digest(value));
    }
  }

  List<SharedRecord> records(List<String> members) {
    String text =
        digests.entrySet().stream()
            .map(each -> each.getKey() + " " + each.getValue())
            .collect(Collectors.joining(" "));
    return List.of(
        new SharedRecord(AGREED, text), new SharedRecord(MEMBERS, String.join(" ", members)));
  }
}
