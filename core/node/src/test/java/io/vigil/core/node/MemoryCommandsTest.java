package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vigil.core.resp.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** MEMORY, and what INFO says of moving and of memory given back later. */
class MemoryCommandsTest {
  private final CommandTester tester = new CommandTester();

  private String info(String field) {
    String text = ((Reply.Bulk) tester.run("INFO", "everything")).text();
    for (String line : text.split("\r\n")) {
      if (line.startsWith(field + ":")) {
        return line.substring(field.length() + 1);
      }
    }
    throw new AssertionError("no field " + field);
  }

  private void fill(int keys) {
    for (int i = 0; i < keys; i++) {
      tester.run("SET", "k" + i, "v".repeat(1000));
    }
  }

  @Test
  void statsNameEveryDatabaseThatHasKeys() {
    tester.run("SELECT", "3");
    fill(10);
    String text = tester.text("MEMORY", "STATS");
    assertThat(text)
        .startsWith("*56\r\n$14\r\npeak.allocated\r\n:")
        .contains("$4\r\ndb.3\r\n*6\r\n");
    assertThat(text).contains("$10\r\nkeys.count\r\n:10\r\n");
    tester.run("HELLO", "3");
    assertThat(tester.text("MEMORY", "STATS")).startsWith("%28\r\n");
  }

  @Test
  void partsAddUp() {
    fill(100);
    long used = Long.parseLong(info("used_memory"));
    long data = Long.parseLong(info("used_memory_dataset"));
    assertThat(data).isGreaterThan(100_000);
    assertThat(Long.parseLong(info("used_memory_overhead"))).isEqualTo(used - data);
  }

  @Test
  void theDoctorHasAnOpinion() {
    assertThat(tester.text("MEMORY", "DOCTOR")).contains("less than 5 MB");
    fill(12_000);
    assertThat(tester.text("MEMORY", "DOCTOR")).contains("No memory problems");
    tester.run("FLUSHALL");
    fill(6000);
    assertThat(tester.text("MEMORY", "DOCTOR")).contains("Peak memory");
    assertThat(tester.text("MEMORY", "MALLOC-STATS")).contains("Database 0", "block bytes");
  }

  @Test
  void purgeMovesWhatIsWorthASlab() {
    fill(3000);
    for (int i = 0; i < 3000; i++) {
      if (i % 10 != 0) {
        tester.run("DEL", "k" + i);
      }
    }
    tester.world().advanceMs(2000);
    long committed = Long.parseLong(info("allocator_active"));
    assertThat(tester.text("MEMORY", "PURGE")).isEqualTo("+OK\r\n");
    tester.world().advanceMs(5000);
    assertThat(Long.parseLong(info("active_defrag_key_hits"))).isPositive();
    assertThat(Long.parseLong(info("allocator_active"))).isLessThanOrEqualTo(committed);
    assertThat(tester.node().keyspace().isMovingDue()).isFalse();
    tester.node().keyspace().verify();
  }

  @Test
  void whatIsGivenBackLaterIsCounted() {
    for (int i = 0; i < 5000; i++) {
      tester.run("SADD", "s", "member" + i);
    }
    tester.run("UNLINK", "s");
    assertThat(info("lazyfree_pending_objects")).isEqualTo("1");
    tester.world().advanceMs(2000);
    assertThat(info("lazyfree_pending_objects")).isEqualTo("0");
    assertThat(info("lazyfreed_objects")).isEqualTo("1");
    tester.run("CONFIG", "RESETSTAT");
    assertThat(info("lazyfreed_objects")).isEqualTo("0");
  }

  /** Such a command is put back for a turn, in which a regular look at all clients may fall. */
  @Test
  void whoAsksForTheMemoryInUseDoesNotAddToIt() {
    String before = info("used_memory");
    tester.world().passMs(200);
    tester.client().arrives(TestClient.encode("INFO", "memory"));
    tester.world().runTurns();
    assertThat(tester.client().takeText()).contains("used_memory:" + before + "\r\n");
  }

  @Test
  void statsAgreeWithEachOther() {
    assertThat(tester.text("MEMORY", "STATS")).startsWith("*54\r\n").doesNotContain("nan", "inf");
    fill(100);
    List<Reply> fields = tester.run("MEMORY", "STATS").elements();
    Map<String, Double> stats = new HashMap<>();
    for (int i = 0; i < fields.size(); i += 2) {
      String name = fields.get(i).asText();
      Reply value = name.equals("db.0") ? fields.get(i + 1).elements().get(1) : fields.get(i + 1);
      stats.put(
          name,
          value instanceof Reply.Int(long number)
              ? (double) number
              : Double.parseDouble(value.asText()));
    }
    double total = stats.get("total.allocated");
    assertThat(stats.get("overhead.total") + stats.get("dataset.bytes")).isEqualTo(total);
    assertThat(stats.get("keys.bytes-per-key")).isCloseTo(total / 100, within(1.0));
    assertThat(stats.get("dataset.percentage") * total / 100)
        .isCloseTo(stats.get("dataset.bytes"), within(1.0));
    assertThat(stats.get("allocator-fragmentation.ratio") * stats.get("allocator.allocated"))
        .isCloseTo(stats.get("allocator.active"), within(1.0));
  }
}
