package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.SplitArguments;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What Redis 7.2 to 8.8 and Valkey added, corrected or spell differently. */
class NewerRepliesTest {
  private final CommandTester tester = new CommandTester();

  /** The reply to the last of several commands, on one line. */
  @Test
  void aPastExpiryTimeInSetDeletesAndCounts() {
    run("CONFIG SET vigil-redis-version 8 repl-diskless-sync-delay 0; SET k old");
    tester.notifyEvents("EA");
    TestClient replica = tester.follower();
    TestClient events = tester.connect();
    events.raw("PSUBSCRIBE", "__keyevent@0__:*");
    assertThat(run("SET k new PXAT 1 GET")).isEqualTo("$3 old");
    assertThat(run("SET missing v EXAT 1")).isEqualTo("+OK");
    replica.pump();
    assertThat(replica.takeText()).endsWith(TestClient.encode("DEL", "k")).doesNotContain("SET");
    assertThat(events.takeText()).containsOnlyOnce("pmessage").contains(":del");
    assertThat(run("INFO stats")).contains("expired_keys:2 ", "expired_keys_active:0 ");
  }

  @Test
  void infoCountsExpiryAsRedis8Does() {
    run("CONFIG SET vigil-redis-version 8; SET k v PX 10; HSET h a 1 b 2 c 3");
    run("HEXPIRE h 0 FIELDS 1 a; HPEXPIRE h 10 FIELDS 1 b");
    assertThat(run("INFO keyspace")).endsWith(",subexpiry=1");
    tester.world().advanceMs(1000);
    assertThat(run("INFO stats"))
        .contains("expired_keys_active:1 ", "expired_subkeys:2 ", "expired_subkeys_active:1 ");
  }

  @Test
  void timeStandsStillInAScript() {
    tester.world().eachLookTakes(1000);
    String script = "EVAL \"return redis.call('TIME')[2] == redis.call('TIME')[2]\" 0";
    assertThat(run(script)).isEqualTo("$-1");
    assertThat(run("CONFIG SET vigil-redis-version 8; " + script)).isEqualTo(":1");
  }

  @Test
  void aSlowLogOfLengthZeroUsesNoIds() {
    run("CONFIG SET slowlog-max-len 0 slowlog-log-slower-than 0; PING; PING");
    assertThat(run("CONFIG SET slowlog-max-len 1; SLOWLOG GET")).matches("\\*1 \\*\\d :0 .*");
  }

  @ParameterizedTest
  @CsvSource({"7, TIMEOUT, 1", "8, TIMEOUT, 0", "8, ERROR, 1"})
  void anUnblockedCommandFailsAsInThatVersion(int version, String reason, int failures) {
    TestClient waiting = tester.connect();
    String id = waiting.raw("CLIENT", "ID").substring(1).strip();
    waiting.send("BLPOP", "list", "0");
    run("CONFIG SET vigil-redis-version " + version + "; CLIENT UNBLOCK " + id + " " + reason);
    assertThat(run("INFO commandstats"))
        .containsPattern("blpop:calls=1,\\S*failed_calls=" + failures);
  }

  private String run(String commands) {
    String reply = "";
    for (String command : commands.split("; ")) {
      reply = tester.text(SplitArguments.of(command).toArray(String[]::new));
    }
    return reply.replace("\r\n", " ").strip();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ZADD z 3.1 m; ZSCORE z m | $18 3.1000000000000001 | $3 3.1
          RPUSH l a; OBJECT ENCODING l | $9 quicklist | $8 listpack
          SADD s a; OBJECT ENCODING s | $9 hashtable | $8 listpack
          EVAL "return redis.REDIS_VERSION" 0 | $5 7.2.4 | $5 8.8.0
          EVAL "return redis.call('ECHO', 1e18)" 0 | $5 1e+18 | $19 1000000000000000000
          EVAL "return {double=0.1}" 0 | $19 0.10000000000000001 | $3 0.1
          BLPOP l inf | -ERR timeout is negative | -ERR timeout is out of range
          BITCOUNT missing 0 1 bogus | :0 | -ERR syntax error
          WAIT 0 9223372036854775807 | :0 | -ERR timeout is out of range
          SCAN 0 NOVALUES | -ERR syntax error | -ERR NOVALUES option can only be used in HSCAN
          SET k v IFDEQ 12 | -ERR must be exactly 16 hexadecimal characters | $-1
          ACL SETUSER u (+get (+set ~k) | +OK | -ERR Error in ACL SETUSER modifier '(+get (+set ~k)': Syntax error
          nosuch | -ERR unknown command 'nosuch', with args beginning with: | -ERR unknown command 'nosuch'
          """)
  void spellingFollowsTheVersion(String commands, String v7, String v8) {
    assertThat(run(commands)).isEqualTo(v7);
    assertThat(run("FLUSHALL; CONFIG SET vigil-redis-version 8; " + commands)).isEqualTo(v8);
    assertThat(run("FLUSHALL; CONFIG SET vigil-redis-version 7; " + commands)).isEqualTo(v7);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          RPUSH l a; EVAL "return redis.call('BLPOP', 'l', 0)" 0 | *2 $1 l $1 a
          EVAL "return redis.call('BLPOP', 'l', 0)" 0 | $-1
          EVAL "return redis.call('BRPOP', 'l', 0)" 0 | $-1
          EVAL "return redis.call('BRPOPLPUSH', 'l', 'm', 0)" 0 | $-1
          EVAL "return redis.call('BLMOVE', 'l', 'm', 'LEFT', 'LEFT', 0)" 0 | $-1
          EVAL "return redis.call('BZPOPMIN', 'z', 0)" 0 | $-1
          EVAL "return redis.call('BZPOPMAX', 'z', 0)" 0 | $-1
          EVAL "return redis.call('XREAD', 'BLOCK', 0, 'STREAMS', 's', '$')" 0 | $-1
          XGROUP CREATE s g 0 MKSTREAM; EVAL "return redis.call(unpack(ARGV))" 0 \
          XREADGROUP GROUP g c BLOCK 0 STREAMS s > | $-1
          EVAL "return redis.call('WAIT', 1, 0)" 0 | :0
          EVAL "return redis.call('WAITAOF', 0, 1, 0)" 0 | *2 :0 :0
          EVAL "return server.call('PING')" 0 | +PONG
          EVAL "return {type(os.clock()), next(os, (next(os)))}" 0 | *1 $6 number
          SET a foobar; BITCOUNT a 1 | :22
          CONFIG SET vigil-redis-version 8; SET a foobar; BITCOUNT a -2 | :7
          COMMAND GETKEYS PFMERGE a | *1 $1 a
          SET a b; CONFIG SET maxmemory 1; MULTI; GET a; DEL a; EXEC | *2 $1 b :1
          HSETEX h XX FIELDS 1 a b; EXISTS h | :0
          HSETEX h NX FIELDS 1 a b; HSETEX h NX FIELDS 1 c d; HKEYS h | *1 $1 a
          HSET h a b; HSETEX h XX FNX FIELDS 1 c d | :1
          HSETEX h NX XX FIELDS 1 a b | -ERR syntax error
          ZADD z 1 m; ZSCAN z 0 NOSCORES | *2 $1 0 *1 $1 m
          HELLO 2 SETNAME a BOGUS; CLIENT GETNAME | $-1
          HELLO 2 SETNAME a AUTH no no; CLIENT GETNAME | $-1
          ACL SETUSER u on nopass; HELLO 2 AUTH u x SETNAME "a b"; ACL WHOAMI | $7 default
          """)
  void additionsAndCorrectionsNeedNoDirective(String commands, String expected) {
    assertThat(run(commands)).isEqualTo(expected);
  }

  @Test
  void configuredSetLimitOverridesTheVersionsDefault() {
    CommandTester node = new CommandTester("set-max-listpack-entries 0\nvigil-redis-version 8\n");
    node.run("SADD", "s", "a");
    assertThat(node.text("OBJECT", "ENCODING", "s")).contains("hashtable");
    assertThat(node.text("INFO", "server")).contains("redis_version:8.8.0");
  }

  @Test
  void undeclaredKeyThatScriptReadIsInvalidated() {
    run("HELLO 3; CLIENT TRACKING ON; EVAL_RO \"return redis.call('GET', 'price')\" 0");
    tester.connect().raw("SET", "price", "2");
    tester.client().pump();
    assertThat(tester.client().takeText()).contains("invalidate", "price");
  }

  @Test
  void backgroundSaveCanBeCancelled() {
    assertThat(run("MULTI; BGSAVE; BGSAVE CANCEL; EXEC"))
        .endsWith("+Scheduled background saving cancelled");
    assertThat(run("BGSAVE CANCEL")).startsWith("-ERR Background saving is currently not");
    run("SET a 1");
    tester.client().sendRaw("BGSAVE\r\nBGSAVE CANCEL\r\n");
    tester.client().pump();
    assertThat(tester.client().takeText()).endsWith("+Background saving cancelled\r\n");
    tester.world().advanceMs(1000);
    assertThat(run("INFO persistence"))
        .contains(
            "rdb_changes_since_last_save:1 ",
            "rdb_bgsave_in_progress:0",
            "rdb_last_bgsave_status:ok");
  }

  @Test
  void jsonCanKeepEmptyArrays() {
    String roundTrip = "return cjson.encode(cjson.decode('[[],{},[1]]'))\" 0";
    assertThat(run("EVAL \"" + roundTrip)).isEqualTo("$11 [{},{},[1]]");
    assertThat(run("EVAL \"cjson.decode_array_with_array_mt(true) " + roundTrip))
        .isEqualTo("$11 [[],{},[1]]");
  }

  @Test
  void blockedMoveIsRefusedIfMemoryRanOutMeanwhile() {
    var blocked = tester.connect();
    blocked.sendRaw("BLMOVE from to LEFT LEFT 0\r\n");
    blocked.pump();
    run("MULTI; RPUSH from x; CONFIG SET maxmemory 1; EXEC");
    blocked.pump();
    assertThat(blocked.takeText()).startsWith("-OOM ");
    assertThat(run("LLEN from")).isEqualTo(":1");
    assertThat(run("INFO commandstats")).containsPattern("cmdstat_blmove:\\S*rejected_calls=1");
  }

  @Test
  void slowLogHidesKeyPasswordsAndUserNames() {
    run("CONFIG SET slowlog-log-slower-than 0; ACL GETUSER secret; ACL DELUSER a secret");
    run("CONFIG SET tls-key-file-pass secret tls-client-key-file-pass secret");
    assertThat(run("SLOWLOG GET")).contains("GETUSER", "file-pass").doesNotContain("secret");
  }

  @Test
  void resetClearsNoEvict() {
    assertThat(run("CLIENT NO-EVICT ON; RESET; CLIENT INFO")).contains(" flags=N ");
  }

  @Test
  void evictedScriptsAreCounted() {
    for (int i = 0; i < 502; i++) {
      tester.run("EVAL", "return " + i, "0");
    }
    assertThat(run("SCRIPT FLUSH; INFO stats")).contains("evicted_scripts:2 ");
    assertThat(run("CONFIG RESETSTAT; INFO stats")).contains("evicted_scripts:0 ");
  }
}
