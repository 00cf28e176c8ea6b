package io.vigil.core.group.health;

import io.vigil.core.base.Arithmetic;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What a node has lately measured, as its heartbeats carry it.
 *
 * @param flags one letter for each of the constants that applies
 * @param fsync how long its fsyncs take
 * @param delay how late its event loop runs on average; its own commands count only in the peak
 * @param stallMs the longest stall of its event loop in the last seconds, for any reason
 * @param receiveRate in bytes per second, on its replication link
 * @param paths its latest test of each peer, by {@link #keyOf key}
 * @param commitDelayMs on the primary, the age of the oldest entry that has not committed
 * @param lagsMs on the primary, the age of the oldest entry that a voter has not acknowledged; a
 *     voter that is detached, or has not caught up since it attached, is absent
 */
public record Vitals(
    String flags,
    Delay fsync,
    Delay delay,
    long stallMs,
    long receiveRate,
    Map<String, Path> paths,
    long commitDelayMs,
    Map<String, Long> lagsMs) {
  /** It cannot write its AOF, or could not save a vote. */
  public static final char DISK_FAILS = 'f';

  /** It has yet to apply or store what it has received, so more data would not help it. */
  public static final char OCCUPIED = 'o';

  /** CLIENT PAUSE holds its new connections. */
  public static final char PAUSED = 'p';

  /** It has lately given up the primary's role for being slow. */
  public static final char QUARANTINED = 'q';

  /** Its commits are overdue or, on a replica, the primary's replies to what it forwards. */
  public static final char STUCK = 's';

  /** It has clients that subscribe to its Sentinel events. See also {@link ResendingLibrary}. */
  public static final char SENTINEL_CLIENTS = 'c';

  /** It leads a group with a witness, whose data nodes in sync are no majority. */
  public static final char SINGLE_COPY = 'w';

  /** Before the first measurement. */
  public static final Vitals NONE =
      new Vitals(
          "", Delay.NONE, Delay.NONE, 0, 0, Collections.emptyMap(), 0, Collections.emptyMap());

  private static final int FIELDS = 10;
  private static final int KEY_LENGTH = 8;

  /**
   * A delay over the last few seconds.
   *
   * @param sustainedMs that of the best second, which convicts a node
   * @param peakMs that of the worst second, which acquits one
   */
  public record Delay(long sustainedMs, long peakMs) {
    public static final Delay NONE = new Delay(0, 0);
  }

  /** A heartbeat must fit into one packet, so it names voters by the start of their id. */
  public static String keyOf(String voterId) {
    return voterId.substring(0, Math.min(voterId.length(), KEY_LENGTH));
  }

  public boolean has(char flag) {
    return flags.indexOf(flag) >= 0;
  }

  /** Each new alarm has all nodes probe their links at once, to find where the trouble lies. */
  public int alarms() {
    int alarms = has(STUCK) ? 1 : 0;
    for (Path each : paths.values()) {
      alarms += each.fails() ? 1 : 0;
    }
    return alarms;
  }

  /** {@link #NONE} for malformed text. Fields that a later version appends are ignored. */
  public static Vitals parse(String text) {
    String[] fields = text.split("/", -1);
    if (fields.length < FIELDS) {
      return NONE;
    }
    try {
      Map<String, Path> paths = new LinkedHashMap<>();
      String[] words = fields[7].split(":", -1);
      for (int i = 0; i + 2 < words.length; i += 3) {
        paths.put(words[i], new Path(Path.Result.of(words[i + 1]), number(words[i + 2])));
      }
      Map<String, Long> lagsMs = new LinkedHashMap<>();
      words = fields[9].split(":", -1);
      for (int i = 0; i + 1 < words.length; i += 2) {
        lagsMs.put(words[i], number(words[i + 1]));
      }
      return new Vitals(
          fields[0],
          new Delay(number(fields[1]), number(fields[2])),
          new Delay(number(fields[3]), number(fields[4])),
          number(fields[5]),
          number(fields[6]),
          paths,
          number(fields[8]),
          lagsMs);
    } catch (NumberFormatException malformed) {
      return NONE;
    }
  }

  private static long number(String text) {
    return Arithmetic.clamp(Long.parseLong(text), 0, Integer.MAX_VALUE);
  }

  public String encode() {
    StringBuilder out = new StringBuilder(flags).append('/');
    for (long each :
        new long[] {
          fsync.sustainedMs, fsync.peakMs, delay.sustainedMs, delay.peakMs, stallMs, receiveRate
        }) {
      out.append(each).append('/');
    }
    paths.forEach(
        (key, path) -> out.append(key + ":" + path.result().code + ":" + path.echoMs() + ":"));
    out.append('/').append(commitDelayMs).append('/');
    lagsMs.forEach((key, lagMs) -> out.append(key + ":" + lagMs + ":"));
    return out.toString();
  }
}
