package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replica applies what its primary has accepted, even where it would refuse a client. */
class ReplayedCommandsTest {
  private static final String STREAM = "{XADD k %-1 f v;}*3";

  @Test
  void theLowestCountOfLremRemovesAllMatchesOnReplicasToo() {
    CommandTester tester = Shadow.original();
    Shadow shadow = Shadow.of(tester);
    assertThat(tester.runAll("RPUSH k a a b; LREM k -9223372036854775808 a")).isEqualTo(":2\r\n");
    shadow.verify();
  }

  @ParameterizedTest
  @CsvSource({
    "SETRANGE k 1048576 x, STRLEN k, :1048577",
    "SETBIT k 8388608 1, STRLEN k, :1048577",
    "RPUSH k b a; LREM k -9223372036854775808 a, LLEN k, :1",
    "SET k a; PEXPIREAT k 1; PERSIST k, EXISTS k, :1",
    "HSET k f v; HPEXPIREAT k 1 FIELDS 1 f; HPERSIST k FIELDS 1 f, HLEN k, :1",
    STREAM + "XTRIM k MAXLEN = 1 LIMIT 1, XLEN k, :1",
    STREAM + "XDEL k 3-1; XSETID k 2-1; XADD k 2-2 f v, XLEN k, :3",
    STREAM
        + "XGROUP CREATE k g 0; XCLAIM k g c 0 9-1 RETRYCOUNT 77 JUSTID FORCE, XPENDING k g - + 1,"
        + " :77"
  })
  void appliesWhatThePrimarySent(String commands, String query, String line) {
    CommandTester replica = new CommandTester("vigil-redis-version 8\nproto-max-bulk-len 1mb");
    ComparedPair pair = new ComparedPair(new CommandTester(), replica);
    Template.commands("SELECT 0;" + commands).forEach(pair.link::send);
    assertThat(replica.runAll(query).lines()).contains(line);
  }
}
