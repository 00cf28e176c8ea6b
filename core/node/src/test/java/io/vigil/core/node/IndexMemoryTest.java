package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Indexes in a small heap. */
class IndexMemoryTest {
  private final CommandTester tester = new CommandTester("", new MemoryDisk(), 16 << 20);

  private static String words(int from, int count) {
    return IntStream.range(from, from + count)
        .mapToObj(i -> "w" + i)
        .collect(Collectors.joining(" "));
  }

  @Test
  void aKeyThatCannotBeIndexedFailsQueriesUntilItIsDeleted() {
    tester.run("FT.CREATE", "i", "SCHEMA", "w", "TEXT");
    tester.run("HSET", "small", "w", "w1");
    assertThat(tester.text("HSET", "large", "w", words(0, 120_000))).isEqualTo(":1\r\n");
    tester.world().advanceMs(200);
    assertThat(tester.text("FT.SEARCH", "i", "w1")).startsWith("-OOM The index is incomplete");
    assertThat(tester.text("FT.INFO", "i")).contains("No memory", "large");
    tester.run("DEL", "large");
    tester.client().send("FT.SEARCH", "i", "w1");
    tester.world().advanceMs(200);
    assertThat(tester.client().takeText()).contains(":1\r\n", "small");
  }

  @Test
  void aBuildInAFullCacheEvictsAndCompacts() {
    tester.configure("maxmemory-policy", "allkeys-random");
    for (int key = 0; key < 15_000; key++) {
      tester.run("HSET", "k" + key, "w", words(20 * key, 20), "pad", "x".repeat(700));
    }
    tester.client().sendRaw("FT.CREATE i SCHEMA w TEXT\r\nFT.SEARCH i * LIMIT 0 0\r\n");
    tester.world().advanceMs(10_000);
    long keys = tester.node().keyspace().size();
    assertThat(keys).isBetween(1_000L, 10_000L);
    assertThat(tester.client().takeText()).isEqualTo("+OK\r\n*1\r\n:" + keys + "\r\n");
    tester.node().keyspace().verify();
  }
}
