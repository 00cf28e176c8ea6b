package io.vigil.core.sentinel.members;

import io.vigil.core.sentinel.config.StateFields;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One version of a group's voting Sentinels. Consecutive versions differ by one voter, so their
 * majorities overlap.
 *
 * @param origin identifies version 1; an older origin sorts first
 * @param voters Sentinel ids, sorted
 * @param spares the voters that joined later and have not replaced anyone yet
 */
record MemberList(String origin, long version, List<String> voters, List<String> spares) {
  MemberList {
    voters = voters.stream().distinct().sorted().toList();
    spares = spares.stream().filter(voters::contains).distinct().sorted().toList();
    if (voters.isEmpty()) {
      throw new IllegalArgumentException("a member list needs a voter");
    }
  }

  static MemberList first(long wallMs, String creator, Collection<String> voters) {
    String origin = String.format(Locale.ROOT, "%015d-%.8s", wallMs, creator);
    return new MemberList(origin, 1, List.copyOf(voters), List.of());
  }

  /** The version that should follow, with removals first; null if this one is up to date. */
  MemberList next(
      Set<String> dismissed,
      BiPredicate<String, String> replaces,
      Collection<String> known,
      Predicate<String> inSync) {
    for (String voter : voters) {
      if (dismissed.contains(voter)) {
        return remove(voter, null);
      }
      for (String spare : spares) {
        if (replaces.test(spare, voter)) {
          return remove(voter, spare);
        }
      }
    }
    return known.stream()
        .filter(id -> !voters.contains(id) && inSync.test(id))
        .findFirst()
        .map(this::admit)
        .orElse(null);
  }

  MemberList admit(String id) {
    return new MemberList(origin, version + 1, plus(voters, id), plus(spares, id));
  }

  /** Removes a voter and uses up the spare that replaced it; null if none did. */
  MemberList remove(String id, String replacement) {
    return new MemberList(origin, version + 1, minus(voters, id), minus(spares, replacement));
  }

  /** Equal versions differ only after an operator's override; the tie-break reunites them. */
  boolean supersedes(MemberList other) {
    if (!origin.equals(other.origin) || equals(other)) {
      return false;
    }
    return version != other.version
        ? version > other.version
        : (voters + " " + spares).compareTo(other.voters + " " + other.spares) > 0;
  }

  void write(StateFields out, String prefix) {
    out.put(prefix + "origin", origin);
    out.put(prefix + "version", version);
    out.putAll(prefix + "voters", voters);
    out.putAll(prefix + "spares", spares);
  }

  static MemberList read(StateFields in, String prefix) {
    return new MemberList(
        in.text(prefix + "origin"),
        in.counter(prefix + "version"),
        in.all(prefix + "voters"),
        in.all(prefix + "spares"));
  }

  private static List<String> plus(List<String> ids, String id) {
    return Stream.concat(ids.stream(), Stream.of(id)).toList();
  }

  private static List<String> minus(List<String> ids, String id) {
    return ids.stream().filter(other -> !other.equals(id)).toList();
  }
}
