package io.vigil.core.shards.guard;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Latin1;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.CommandTable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the guard concludes from commands alone, without a running shard. */
class CommandPlacesTest {
  private static final CommandTable TABLE = new CommandTester().node().services().table();

  private static String encode(String commands) {
    return Stream.of(commands.split("; "))
        .map(each -> TestClient.encode(each.split(" ")))
        .collect(Collectors.joining());
  }

  // The shard owns "b", "c" and "3560" (slot 0), has just given up "d", and never had "a".
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # first group, discarded, saved after the first SELECT
          true,  INCR b; INCR b; DEL b,                      INCR b; INCR b; DEL b
          true,  MULTI; INCR b; INCR c; EXEC; INCR c,        INCR b; INCR c; INCR c
          true,  MULTI; DEL b; DEL b; DEL b; DEL c; EXEC,    MULTI; DEL b; DEL b; DEL b; EXEC; DEL c
          true,  MULTI; DEL 3560; DEL 3560; EXEC,            MULTI; DEL 3560; DEL 3560; EXEC
          true,  MULTI; DEL b c; DEL b c; EXEC; UNKNOWN,     DEL b c; DEL b c; UNKNOWN
          true,  DEL b; SELECT 1; MULTI; DEL a; DEL b; EXEC, DEL b; SELECT 1; MULTI; DEL a; DEL b; EXEC
          true,  INCR a; INCR d; DEL d; UNLINK d,            INCR d
          true,  PUBLISH b m; SPUBLISH b m; DEL b,           DEL b
          false, FUNCTION FLUSH; DEL b c,                    DEL b c
          true,  FUNCTION FLUSH; DEL b; FLUSHDB; DEL c,      FUNCTION FLUSH; DEL c
          true,  SELECT 1; DEL a; SELECT 0; FLUSHALL; DEL c, DEL c
          true,  PING; SELECT 1; DEL a; SELECT 0; FLUSHDB,   PING; SELECT 1; DEL a
          """)
  void savedWritesCanBeReplayedThroughAnyNodeWithoutHarmToOtherShards(
      boolean first, String discarded, String saved) {
    SlotLedger ledger = SlotLedger.parse("0,8191/move:out:other:other:8192,12000");
    byte[] rewritten =
        new SavedWrites(TABLE, 0, 16, ledger, first).rewrite(Latin1.bytes(encode(discarded)));
    assertThat(new String(rewritten, ISO_8859_1)).isEqualTo(encode("SELECT 0; " + saved));
  }

  @Test
  void savedWritesLeaveOutAMovesDeletionsInSlotZero() {
    SlotLedger ledger = SlotLedger.parse("1,8191/move:out:other:other:0,0");
    byte[] discarded = Latin1.bytes(encode("INCR 3560; DEL 3560"));
    assertThat(new SavedWrites(TABLE, 0, 16, ledger, true).rewrite(discarded))
        .asString(ISO_8859_1)
        .isEqualTo(encode("SELECT 0; INCR 3560"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          REDISSON | EVAL; redis.call('get', KEYS[1]) redis.call('get', KEYS[2]); 2; a; b
                   | EVAL; redis.call('get', KEYS[1]); 1; a
          REDISSON | EVALSHA; 6a3d31570dc6f4b0bd32bcdc8e75667747c6f635; 1; lock
                   | EVAL; return; 2; a; redisson_lock__channel:{a}
          DJANGO   | SET; :1:page; 5
          DJANGO   | SET; shop:1:page; \u0080N.
                   | SET; {shop}:1:page; \u0080N.
                   | SET; shop:page; \u0080N.
                   | SET; user:1:name; Ann.
                   | SET; user:1:name; \u0080Ann
                   | SET; user:1:name; \u0080.
          """)
  void aLibraryIsKnownByItsScriptsOrByItsKeysAndPickles(Library expected, String command) {
    Arguments words =
        Arguments.of(Stream.of(command.split("; ")).map(Latin1::bytes).toArray(byte[][]::new));
    CommandSpec spec = TABLE.find(words, 0).spec();
    assertThat(Library.mayShowIn(spec)).isTrue();
    assertThat(Library.of(spec, words)).isEqualTo(expected);
  }

  @Test
  void aPlaceThatNoShardCanServeKeepsItsReason() {
    assertThat(Placement.join(Placement.ALL_SLOTS, 7)).isEqualTo(Placement.ALL_SLOTS);
    assertThat(Placement.join(Placement.WHOLE, Placement.SEVERAL_SLOTS))
        .isEqualTo(Placement.SEVERAL_SLOTS);
  }
}
