package io.vigil.core.session;

import io.vigil.core.base.ByteString;
import io.vigil.core.env.Log;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Counts, by client library, the clients that gave up waiting for a write which was applied all the
 * same. A library that then resends it makes a duplicate that no server can recognize.
 */
public final class AbandonedWrites {
  /** Clients choose the names, so both their number and their length are limited. */
  private static final int MAX_LIBRARIES = 16;

  private static final int MAX_NAME_LENGTH = 32;

  private final Map<String, Long> counts = new TreeMap<>();

  /** The name without the details that libraries append, such as {@code go-redis(,go1.22)}. */
  private static String shortName(ByteString library) {
    String name = library == null ? "" : library.toString().replaceFirst("(?s)[^\\w.-].*", "");
    return name.isEmpty() ? "unnamed" : name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
  }

  /** Counts one, and logs a library's 1st, 2nd, 4th and so on. {@code library} may be null. */
  public void report(ByteString library, Log log) {
    String name = shortName(library);
    boolean fits = counts.size() < MAX_LIBRARIES || counts.containsKey(name);
    long count = counts.merge(fits ? name : "other", 1L, Long::sum);
    if (Long.bitCount(count) == 1) {
      log.warning(
          "A write was applied although its client had left (library "
              + name
              + ", "
              + count
              + " so far). The library may have repeated it, or lost a popped job. See vigil-cli"
              + " --doctor.");
    }
  }

  public long total() {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Such as {@code redis-py=2,unnamed=7}. */
  public String byLibrary() {
    return counts.entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue())
        .collect(Collectors.joining(","));
  }

  void reset() {
    counts.clear();
  }
}
