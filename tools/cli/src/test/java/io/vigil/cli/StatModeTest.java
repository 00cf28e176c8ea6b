package io.vigil.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** The expected texts are those of redis-cli 7.0.15. */
class StatModeTest {
  private static final String HEADER =
      "------- data ------ --------------------- load -------------------- - child -\n"
          + "keys       mem      clients blocked requests            connections          \n";

  private final FakeTiming timing = FakeTiming.ofMicros();

  private static String info(long memory, long commands, String rest) {
    String text =
        "# Clients\r\nconnected_clients:4\r\nblocked_clients:1\r\nused_memory:"
            + memory
            + "\r\nused_memory_human:7\r\ntotal_connections_received:5\r\n"
            + "total_commands_processed:"
            + commands
            + "\r\n"
            + rest.replace(" ", "\r\n")
            + "\r\n";
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  private Watcher.Result run(String... answers) throws IOException {
    try (FakeServer server = new FakeServer(answers)) {
      return Watcher.run(
          server,
          false,
          (options, session) -> new StatMode(options, session, timing).run(),
          "--stat",
          "-i",
          "0.5");
    }
  }

  @Test
  void aLineForEachInterval() throws IOException {
    Watcher.Result result =
        run(
            info(1000, 10, "loading:0 db0:keys=5,expires=9 db3:keys=7,expires=0 db20:keys=1"),
            info(1290, 22, "loading:1 rdb_bgsave_in_progress:0"),
            info(5_123_456, 22, "rdb_bgsave_in_progress:1"),
            info(5_123_456_789L, 22, "aof_rewrite_in_progress:1"),
            info(1_048_575, 23, "rdb_bgsave_in_progress:1 aof_rewrite_in_progress:1"),
            "-ERR no\r\n");
    assertThat(result.out())
        .isEqualTo(
            HEADER
                + "12         1000B    4       1       10 (+0)             5           \n"
                + "0          1.26K    4       1       22 (+12)            5           LOAD\n"
                + "0          4.89M    4       1       22 (+0)             5           SAVE\n"
                + "0          4.77G    4       1       22 (+0)             5           AOF\n"
                + "0          1024.00K 4       1       23 (+1)             5           SAVE+AOF\n"
                + "ERROR: ERR no");
    assertThat(result.code()).isEqualTo(1);
    assertThat(timing.pauses()).containsOnly(500L).hasSize(5);
  }

  @Test
  void theHeaderComesAgainAfterTwentyLines() throws IOException {
    String[] answers = new String[22];
    Arrays.fill(answers, info(1, 1, ""));
    answers[21] = "-ERR no\r\n";
    String[] parts = run(answers).out().split("keys  ");
    assertThat(parts).hasSize(3);
    assertThat(parts[1].lines()).hasSize(22);
  }

  @Test
  void theDataOfShardsAreTheirTotals() throws IOException {
    String shard = "db0:keys=5 vigil_shards_count:2";
    Watcher.Result result =
        run(
            info(10, 1, shard + " vigil_shards_keys:11 vigil_shards_used_memory:25"),
            info(10, 1, shard),
            "-ERR no\r\n");
    assertThat(result.out()).contains("all shards", "\n11         25B ", "\n?          ? ");
  }
}
