package io.vigil.it.differential;

import io.vigil.it.differential.Comparison.Exactness;
import java.util.List;
import java.util.Set;

/**
 * Where Vigil may differ from Redis 8.8: by the clock, by chance, or as
 * docs/reference/differences.md says.
 */
final class Redis8Rules {
  private static final Set<String> TIMED =
      Set.of(
          "ttl",
          "pttl",
          "expiretime",
          "pexpiretime",
          "httl",
          "hpttl",
          "hexpiretime",
          "hpexpiretime",
          "xpending");

  /** Compared more strictly than their tips say, or than is possible with Redis 7.0. */
  private static final Set<String> EXACT =
      Set.of("set", "zrank", "zrevrank", "xadd", "xtrim", "xclaim", "xautoclaim", "xinfo groups");

  private Redis8Rules() {}

  static boolean isCompared(Grammar command) {
    return (DifferentialIT.GROUPS.contains(command.group()) || command.group().equals("array"))
        && !DifferentialIT.LEFT_OUT.contains(command.name())
        && !command.name().equals("waitaof");
  }

  /** True of calls that leave the servers in different states, and so are not made. */
  static boolean diverges(List<String> words) {
    return switch (words.getFirst()) {
      case "bitcount" -> DifferentialIT.isValkeyForm(words);
      case "xnack" -> true; // Vigil gives the entries to a consumer with an empty name.
      // Redis accepts a zero checksum.
      case "restore" -> words.stream().anyMatch(word -> word.endsWith("\0".repeat(8)));
      // DEBUG DIGEST of Redis visits every index of a gap.
      case "arset", "armset", "arseek", "arring" ->
          words.stream().anyMatch(word -> word.matches("\\d{4,}"));
      // A long field that expires at once turns the hash into a hashtable only in Redis.
      case "hsetex" ->
          words.stream().anyMatch(word -> word.length() > 64)
              && words.stream().anyMatch(word -> word.matches("[EP]X(AT)?"));
      // Redis truncates the index to 32 bits.
      case "lset" -> words.size() > 2 && words.get(2).matches("-?\\d{10,}");
      // Redis sends two replies: the value, and then the error.
      case "set" -> words.contains("GET") && hasMalformedDigest(words);
      default -> false;
    };
  }

  private static boolean hasMalformedDigest(List<String> words) {
    int option = Math.max(words.lastIndexOf("IFDEQ"), words.lastIndexOf("IFDNE"));
    return option > 0 && option + 1 < words.size() && words.get(option + 1).length() != 16;
  }

  /** True of calls that need none of these rules. */
  static boolean isExact(List<String> words) {
    return !diverges(words) && relaxed(words) == null;
  }

  static Exactness exactness(Grammar command, List<String> words) {
    Exactness relaxed = relaxed(words);
    if (relaxed != null) {
      return relaxed;
    }
    return EXACT.contains(command.name()) ? Exactness.BYTES : DifferentialIT.exactness(command);
  }

  private static Exactness relaxed(List<String> words) {
    String name = words.getFirst();
    if (TIMED.contains(name)
        || words.contains("CLAIM")
        || name.equals("xinfo") && !words.contains("groups")) {
      return Exactness.TIMES;
    }
    return name.equals("arinfo") || DifferentialIT.takesAnyElements(words)
        ? Exactness.SUCCESS
        : null;
  }
}
