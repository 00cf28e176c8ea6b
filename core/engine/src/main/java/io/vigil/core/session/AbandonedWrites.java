package io.vigil.core.session;

import io.vigil.core.base.ByteString;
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
  static String shortName(ByteString library) {
    String name = library == null ? "" : library.toString().replaceFirst("(?s)[^\\w.-].*", "");
    return name.isEmpty() ? "unnamed" : name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
  }

  /** Returns the library's new count. */
  long add(String name) {
    boolean fits = counts.size() < MAX_LIBRARIES || counts.containsKey(name);
    return counts.merge(fits ? name : "other", 1L, Long::sum);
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
