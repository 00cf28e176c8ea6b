package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.memory.Pages;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing keeps a page alive once it has left the memory account. */
@Tag("extended")
class ReleasedPagesTest {
  private static final String LONG = "x".repeat(20_000);
  private static final List<String> USES =
      List.of(
          "HSET hash f VALUE",
          "HGETALL hash",
          "SADD set VALUE",
          "SMEMBERS set",
          "ZADD zset 1 VALUE",
          "ZRANGE zset 0 -1",
          "RPUSH list VALUE",
          "LRANGE list 0 -1",
          "XADD stream * f VALUE",
          "XADD stream * f v",
          "XRANGE stream - +",
          "ARSET array 0 VALUE",
          "ARGET array 0",
          "SET string VALUE",
          "GET string");

  private final CommandTester tester = new CommandTester("save \"\"\nenable-debug-command yes");
  private final MemoryAccount memory = tester.node().keyspace().memory();
  private final List<WeakReference<byte[]>> pages = new ArrayList<>();

  ReleasedPagesTest() {
    memory.setSource(
        bytes -> {
          byte[] page = new byte[bytes];
          pages.add(new WeakReference<>(page));
          return page;
        });
  }

  private void run(String command) {
    assertThat(tester.text(command.split(" "))).as(command).doesNotStartWith("-");
  }

  private void assertOnlyCountedPagesLive() {
    tester.world().advanceMs(1000);
    System.gc();
    assertThat(pages.stream().filter(page -> !page.refersTo(null)).count())
        .isEqualTo(memory.committedBytes() / Pages.PAGE_BYTES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FLUSHALL",
        "FLUSHALL ASYNC",
        "FLUSHDB",
        "SWAPDB 0 1;SELECT 1;FLUSHDB ASYNC;SELECT 0",
        "BGSAVE;FLUSHALL",
        "DEBUG RELOAD;FLUSHALL",
        "DEL hash set zset list stream array string;FLUSHALL"
      })
  void afterAFlush(String commands) {
    tester.configure("rdb-key-save-delay", "1000");
    for (String value : List.of("v", LONG)) {
      USES.forEach(use -> run(use.replace("VALUE", value)));
      List.of(commands.split(";")).forEach(this::run);
      assertOnlyCountedPagesLive();
      assertThat(memory.committedBytes()).isZero();
    }
  }

  /** Each list has last looked at a page that another database's flush then releases. */
  @Test
  void afterElementsWereRemovedFromCollectionsThatStay() {
    for (int i = 0; i < 4; i++) {
      for (int element = 0; element < 3; element++) {
        run("RPUSH list" + i + " " + "e".repeat(5000));
      }
    }
    for (int i = 0; i < 4; i++) {
      run("SELECT 1");
      for (int key = 0; key < 250; key++) {
        run("SET " + i + ":" + key + " " + LONG);
      }
      run("SELECT 0");
      run("RPUSH list" + i + " " + "e".repeat(6000 + 500 * i));
      run("LINDEX list" + i + " -1");
    }
    run("SELECT 1");
    run("FLUSHDB");
    assertOnlyCountedPagesLive();
    assertThat(memory.committedBytes()).isLessThan(2L * Pages.PAGE_BYTES);
    tester.node().keyspace().verify();
  }
}
