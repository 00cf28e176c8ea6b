package io.vigil.core.observe;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** How often each code of error was answered: INFO errorstats. */
public final class ErrorStats {
  /** Scripts can invent any number of codes. */
  private static final int MAX_CODES = 1024;

  private static final List<String> SERVER_CODES =
      List.of(
"""
ASK BUSY BUSYGROUP BUSYKEY CLUSTERDOWN CROSSSLOT DENIED ERR EXECABORT FENCED
INDEX_CURSOR_LIMIT INPROG INVALIDOBJ IOERR LOADING MASTERDOWN MISCONF MOVED NOAUTH
NOGOODSLAVE NOGROUP NOMASTERLINK NOPERM NOPROTO NOQUORUM NOREPLICAS NOSCRIPT NOTBUSY
OOM PAUSED READONLY REDIRECT SEARCH_INDEX_EXISTS SEARCH_INDEX_NOT_FOUND
SEARCH_PARSE_ARGS STALE TRYAGAIN UNBLOCKED UNKILLABLE WRONGPASS WRONGTYPE
"""
              .strip()
              .split("\\s"));

  private final Map<String, Long> counts = new TreeMap<>();
  private long total;

  /** An error with {@code code}, such as {@code ERR}, was answered. */
  public void count(String code) {
    total++;
    if (counts.size() < MAX_CODES || counts.containsKey(code)) {
      counts.merge(code, 1L, Long::sum);
    }
  }

  /** False for a code that a script may have made up from its keys or values. */
  static boolean isServerCode(String code) {
    return SERVER_CODES.contains(code);
  }

  public long countOf(String code) {
    return counts.getOrDefault(code, 0L);
  }

  /** {@code total_error_replies}. */
  public long total() {
    return total;
  }

  public void write(InfoText out) {
    counts.forEach((code, count) -> out.field("errorstat_" + code, "count=" + count));
  }

  /** Forgets everything, as CONFIG RESETSTAT does. */
  public void reset() {
    counts.clear();
    total = 0;
  }
}
