package io.vigil.core.shared;

import io.vigil.core.base.SharedRecord;
import io.vigil.core.base.SnapshotMap;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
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

  private SnapshotMap<String> digests = SnapshotMap.empty();
  private boolean exists;

  /** The entry that the digests were read from; null once they differ from it. */
  private String stored;

  /** Reads the base, and parses it only if it has changed. */
  static final class Reader {
    private final Entries entries;
    private String text = "";
    private SnapshotMap<String> digests = SnapshotMap.empty();

    Reader(Entries entries) {
      this.entries = entries;
    }

    /** Empty if no member remains, since a restored backup has the base of other nodes' files. */
    MergeBase read(List<String> members) {
      MergeBase base = new MergeBase();
      base.exists =
          isStored(entries)
              && Stream.of(entries.get(MEMBERS).split(" ", -1)).anyMatch(members::contains);
      if (base.exists) {
        base.stored = entries.get(AGREED);
        digests = base.stored.equals(text) ? digests : parse(base.stored);
        text = base.stored;
        base.digests = digests;
      }
      return base;
    }

    private static SnapshotMap<String> parse(String text) {
      SnapshotMap<String> parsed = SnapshotMap.empty();
      String[] words = text.split(" ", -1);
      for (int i = 0; i + 1 < words.length; i += 2) {
        parsed = parsed.with(words[i], words[i + 1]);
      }
      return parsed;
    }
  }

  static boolean isEntry(String name) {
    return name.equals(AGREED) || name.equals(MEMBERS);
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

  List<String> names() {
    List<String> names = new ArrayList<>();
    digests.forEach("", (name, digest) -> names.add(name));
    return names;
  }

  boolean has(String name) {
    return digests.get(name) != null;
  }

  /** Null if the files have never agreed on this value. */
  String digestOf(String name) {
    String unlisted = exists && Kind.USER.includes(name) ? FileValues.NO_USER : UNKNOWN;
    String digest = has(name) ? digests.get(name) : unlisted;
    return digest.equals(UNKNOWN) ? null : digest;
  }

  /** A null {@code value} says that the files have yet to agree. */
  void agree(String name, String value) {
    String digest = value == null ? UNKNOWN : FileValues.digest(value);
    SnapshotMap<String> next =
        digests.with(name, digest.equals(FileValues.NO_USER) ? null : digest);
    stored = next == digests ? stored : null;
    digests = next;
  }

  List<SharedRecord> records(List<String> members) {
    if (stored == null) {
      StringJoiner text = new StringJoiner(" ");
      digests.forEach("", (name, digest) -> text.add(name).add(digest));
      stored = text.toString();
    }
    return List.of(
        new SharedRecord(AGREED, stored), new SharedRecord(MEMBERS, String.join(" ", members)));
  }
}
