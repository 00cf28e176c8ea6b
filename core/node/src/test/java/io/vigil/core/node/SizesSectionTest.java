package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** INFO keysizes; the form is that of Redis 8. {@code verify} of the keyspace holds a recount. */
class SizesSectionTest {
  private final CommandTester tester = new CommandTester("enable-debug-command yes");

  @AfterEach
  void countsAreRight() {
    tester.node().keyspace().verify();
  }

  private void run(String line) {
    assertThat(tester.text(line.split(" "))).doesNotStartWith("-");
  }

  /** The section's lines without its title, a blank between them. */
  private String sizes() {
    String text = tester.run("INFO", "keysizes").asText();
    assertThat(text).startsWith("# Keysizes\r\n");
    return text.substring("# Keysizes\r\n".length()).replace("\r\n", " ").trim();
  }

  @Test
  void typesAreCountedBySize() {
    assertThat(sizes()).isEmpty();
    tester.text("SET", "empty", "");
    run("SET text 0123456789");
    run("SET number 1234567");
    run("SETRANGE long 3000 x");
    run("SETRANGE longer 2097152 x");
    run("RPUSH list 1 2 3 4 5");
    run("SADD set 1 2 3");
    run("ZADD zset 1 a");
    run("HSET hash a 1 b 2");
    run("XADD stream * a 1");
    run("SELECT 3");
    run("SET x 1");
    assertThat(sizes())
        .isEqualTo(
            "db0_distrib_strings_sizes:0=1,4=1,8=1,2K=1,2M=1 db0_distrib_lists_items:4=1"
                + " db0_distrib_sets_items:2=1 db0_distrib_zsets_items:1=1"
                + " db0_distrib_hashes_items:2=1 db3_distrib_strings_sizes:1=1");
  }

  @Test
  void valuesAreFollowedWhereverTheyGo() {
    run("RPUSH a 1 2 3 4");
    run("LPUSH a 5 6 7 8");
    assertThat(sizes()).isEqualTo("db0_distrib_lists_items:8=1");
    run("RENAME a b");
    run("COPY b c");
    run("MOVE b 1");
    run("LPOP c 5");
    assertThat(sizes()).isEqualTo("db0_distrib_lists_items:2=1 db1_distrib_lists_items:8=1");
    run("SWAPDB 0 1");
    assertThat(sizes()).isEqualTo("db0_distrib_lists_items:8=1 db1_distrib_lists_items:2=1");
    run("SET b 12");
    run("DEBUG RELOAD");
    assertThat(sizes()).isEqualTo("db0_distrib_strings_sizes:2=1 db1_distrib_lists_items:2=1");
    run("FLUSHDB");
    assertThat(sizes()).isEqualTo("db1_distrib_lists_items:2=1");
  }

  @Test
  void whatExpiresIsNotCounted() {
    run("SET a 1 PX 10");
    run("HSETEX h PX 10 FIELDS 3 a 1 b 2 c 3");
    run("HSET h d 4");
    assertThat(sizes()).isEqualTo("db0_distrib_strings_sizes:1=1 db0_distrib_hashes_items:4=1");
    tester.world().advanceMs(1000);
    assertThat(sizes()).isEqualTo("db0_distrib_hashes_items:1=1");
  }

  /** Clients of Redis 7.2 would take these lines for databases. */
  @Test
  void itIsShownWhenAskedFor() {
    assertThat(tester.run("INFO").asText()).doesNotContain("Keysizes");
    assertThat(tester.run("INFO", "all").asText()).contains("\r\n\r\n# Keysizes\r\n");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void randomCommandsKeepItRight(long seed) {
    Random random = new Random(seed);
    String[] commands = {
      "SET k v",
      "APPEND k vvv",
      "SETBIT k 9000 1",
      "INCR k",
      "DEL k",
      "RENAME k o",
      "COPY k o",
      "RPUSH k a b c",
      "LPOP k 2",
      "LMOVE k o LEFT RIGHT",
      "LTRIM k 1 4",
      "SADD k 1 2 x",
      "SPOP k",
      "SMOVE k o 1",
      "SUNIONSTORE k k o",
      "ZADD k 1 a 2 b 3 c",
      "ZPOPMIN k",
      "ZUNIONSTORE k 2 k o",
      "HSET k a 1 b 2 c 3",
      "HDEL k a c",
      "PERSIST k",
      "EXPIRE k 100",
      "SWAPDB 0 1",
      "MOVE k 1",
      "PFADD k a b",
      "SELECT 0",
      "SELECT 1",
      "SORT k STORE o",
      "BITOP NOT o k",
      "MSET k 1 o 22"
    };
    for (int i = 0; i < 5000; i++) {
      String line = commands[random.nextInt(commands.length)];
      String key = "k" + random.nextInt(20);
      String other = "o" + random.nextInt(20);
      tester.text(line.replaceAll("\\bk\\b", key).replaceAll("\\bo\\b", other).split(" "));
      if (i % 100 == 0) {
        tester.node().keyspace().verify();
      }
    }
  }
}
