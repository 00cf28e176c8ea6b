package io.vigil.spring;

import java.time.Duration;
import java.util.Locale;
import java.util.Set;

/** Which commands a client may send again after their reply was lost. */
final class Replay {
  /** The proxy is on loopback, so a longer backoff would only prolong an outage. */
  static final Duration RECONNECT_DELAY = Duration.ofMillis(100);

  /** The commands that change no data. An unknown command counts as a write. */
  static final Set<String> READS =
      words(
          """
          AUTH HELLO SELECT CLIENT PING ECHO INFO TIME COMMAND WATCH UNWATCH
          SUBSCRIBE PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE PUBSUB
          DBSIZE DUMP EXISTS EXPIRETIME KEYS OBJECT PEXPIRETIME PTTL RANDOMKEY SCAN SORT_RO TTL TYPE
          GET GETRANGE LCS MGET STRLEN BITCOUNT BITFIELD_RO BITPOS GETBIT PFCOUNT
          HEXISTS HEXPIRETIME HGET HGETALL HKEYS HLEN HMGET HPEXPIRETIME HPTTL HRANDFIELD HSCAN
          HSTRLEN HTTL HVALS LINDEX LLEN LPOS LRANGE
          SCARD SDIFF SINTER SINTERCARD SISMEMBER SMEMBERS SMISMEMBER SRANDMEMBER SSCAN SUNION
          ZCARD ZCOUNT ZDIFF ZINTER ZINTERCARD ZLEXCOUNT ZMSCORE ZRANDMEMBER ZRANGE ZRANGEBYLEX
          ZRANGEBYSCORE ZRANK ZREVRANGE ZREVRANGEBYLEX ZREVRANGEBYSCORE ZREVRANK ZSCAN ZSCORE ZUNION
          GEODIST GEOHASH GEOPOS GEORADIUS_RO GEORADIUSBYMEMBER_RO GEOSEARCH
          XINFO XLEN XPENDING XRANGE XREAD XREVRANGE EVAL_RO EVALSHA_RO FCALL_RO
          JSON.GET JSON.MGET JSON.TYPE FT.SEARCH VSIM
          """);

  /** A worker waits in these. An error could end it for good, and would bring no job back. */
  private static final Set<String> POLLS =
      words("BLPOP BRPOP BLMPOP BLMOVE BRPOPLPUSH BZPOPMIN BZPOPMAX BZMPOP XREADGROUP");

  private Replay() {}

  private static Set<String> words(String text) {
    return Set.of(text.strip().split("\\s+"));
  }

  static boolean isRead(String command) {
    return READS.contains(command.toUpperCase(Locale.ROOT));
  }

  static boolean isPoll(String command) {
    return POLLS.contains(command.toUpperCase(Locale.ROOT));
  }

  static void warnOfPoll(String command) {
    System.getLogger("io.vigil")
        .log(
            System.Logger.Level.WARNING,
            "The connection closed during "
                + command
                + ", which is sent again. If it had just taken a job, the worker did not get it.");
  }

  /** The message for a write that is not sent again, with the server's code for that case. */
  static String inDoubt(String command) {
    return "INDOUBT The reply to " + command + " was lost. It may or may not have been applied.";
  }
}
