package io.vigil.spring;

import java.time.Duration;
import java.util.Locale;
import java.util.Set;

/** Which commands a client may send again after their reply was lost. */
final class Replay {
  /** The proxy is on loopback, so a longer backoff would only prolong an outage. */
  static final Duration RECONNECT_DELAY = Duration.ofMillis(100);

  static final String DISCARDED = "The transaction was discarded because its connection closed.";

  /** The commands that only read the keys that they name, and never block. */
  static final Set<String> KEY_READS =
      words(
          """
          DUMP EXISTS EXPIRETIME OBJECT PEXPIRETIME PTTL TTL TYPE
          GET GETRANGE LCS MGET STRLEN BITCOUNT BITFIELD_RO BITPOS GETBIT
          HEXISTS HEXPIRETIME HGET HGETALL HKEYS HLEN HMGET HPEXPIRETIME HPTTL HRANDFIELD HSCAN
          HSTRLEN HTTL HVALS LINDEX LLEN LPOS LRANGE
          SCARD SDIFF SINTER SINTERCARD SISMEMBER SMEMBERS SMISMEMBER SRANDMEMBER SSCAN SUNION
          ZCARD ZCOUNT ZDIFF ZINTER ZINTERCARD ZLEXCOUNT ZMSCORE ZRANDMEMBER ZRANGE ZRANGEBYLEX
          ZRANGEBYSCORE ZRANK ZREVRANGE ZREVRANGEBYLEX ZREVRANGEBYSCORE ZREVRANK ZSCAN ZSCORE ZUNION
          GEODIST GEOHASH GEOPOS GEORADIUS_RO GEORADIUSBYMEMBER_RO GEOSEARCH
          XINFO XLEN XPENDING XRANGE XREVRANGE EVAL_RO EVALSHA_RO FCALL_RO
          JSON.GET JSON.MGET JSON.TYPE VSIM
          """);

  /** All commands that change no data. An unknown command counts as a write. */
  static final Set<String> READS =
      words(
          """
          AUTH HELLO SELECT CLIENT PING ECHO INFO TIME COMMAND WATCH UNWATCH
          SUBSCRIBE PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE PUBSUB
          DBSIZE KEYS RANDOMKEY SCAN SORT_RO PFCOUNT XREAD FT.SEARCH
          """
              + String.join(" ", KEY_READS));

  private Replay() {}

  private static Set<String> words(String text) {
    return Set.of(text.strip().split("\\s+"));
  }

  static boolean isRead(String command) {
    return READS.contains(command.toUpperCase(Locale.ROOT));
  }

  /**
   * An error would end a stream listener for good, so an interrupted XREADGROUP returns nothing.
   */
  static boolean endsEmpty(String command) {
    return command.equalsIgnoreCase("XREADGROUP");
  }

  static void warnOfEmptyPoll() {
    Log.warn(
        "The connection closed during XREADGROUP, which returns no entries. Any that it had"
            + " just read are pending, or with NOACK have been skipped.");
  }

  /** The message for a write that is not sent again, with the server's code for that case. */
  static String inDoubt(String command) {
    return "INDOUBT The reply to " + command + " was lost. It may or may not have been applied.";
  }
}
