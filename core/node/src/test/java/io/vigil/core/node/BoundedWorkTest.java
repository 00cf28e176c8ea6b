package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Small commands on the module types do bounded work. A case that succeeds here would take from
 * seconds to hours if its cost were a product of its sizes.
 */
@Tag("extended")
class BoundedWorkTest {
  private static final String OPTIONS = "enable-debug-command yes\nrepl-diskless-sync-delay 0\n";
  private static final String NESTED = "[".repeat(120) + "1" + "]".repeat(120);

  private final CommandTester node = new CommandTester(OPTIONS);

  @AfterEach
  void memoryIsAccountedFor() {
    node.node().keyspace().verify();
  }

  private static String each(int count, IntFunction<Object> item) {
    return each(count, " ", item);
  }

  private static String each(int count, String separator, IntFunction<Object> item) {
    return IntStream.range(0, count)
        .mapToObj(i -> item.apply(i).toString())
        .collect(Collectors.joining(separator));
  }

  private static Reply run(CommandTester on, String command) {
    Reply reply = on.run(command.split(" "));
    assertThat(reply).isNotInstanceOf(Reply.Failure.class);
    return reply;
  }

  private Reply run(String command) {
    return run(node, command);
  }

  private void assertRefused(String command) {
    String before = node.text("DUMP", "k");
    long changes = changes();
    String reply = node.text(command.split(" "));
    assertThat(reply.substring(0, Math.min(100, reply.length())))
        .startsWith("-ERR")
        .contains("exceeds the cost limit");
    assertThat(node.text("DUMP", "k").equals(before)).as("the value is unchanged").isTrue();
    assertThat(changes()).isEqualTo(changes);
  }

  private long changes() {
    String info = node.text("INFO", "persistence");
    return Long.parseLong(info.replaceAll("(?s).*rdb_changes_since_last_save:(\\d+).*", "$1"));
  }

  private void assertSameValue(CommandTester other, String key) {
    assertThat(node.text("DUMP", key).equals(other.text("DUMP", key))).as(key).isTrue();
  }

  // ---- JSON

  @ParameterizedTest
  @CsvSource({
    "JSON.ARRAPPEND k $..*..*..* 1",
    "JSON.ARRINSERT k $..*..*..* 0 1",
    "JSON.ARRTRIM k $..*..*..* 0 0",
    "JSON.ARRPOP k $..*..*..*",
    "JSON.SET k $..*..*..* 1",
    "JSON.MSET k $..*..*..* 1",
    "JSON.MERGE k $..*..*..* {}",
    "JSON.CLEAR k $..*..*..*",
    "JSON.DEL k $..*..*..*"
  })
  void jsonChangesAtRepeatedDeepMatches(String command) {
    run("JSON.SET k $ " + NESTED);
    assertRefused(command);
    run(command.replace("..*..*..*", "[*]"));
  }

  @Test
  void jsonChangesAtRepeatedShallowMatches() {
    run("JSON.SET k $ [[[]]]");
    String union = "[" + each(700, ",", i -> 0) + "]";
    assertRefused("JSON.ARRINSERT k $" + union + union + " 0 1");
    run("JSON.ARRINSERT k $[0]" + union + " 0 1");
  }

  @Test
  void jsonArgumentsTimesMatches() {
    run("JSON.SET k $ [" + each(10_000, ",", i -> "[],{}") + "]");
    assertRefused("JSON.ARRAPPEND k $[*] " + each(1000, i -> 1));
    assertRefused("JSON.MERGE k $[*] {" + each(500, ",", i -> "\"" + i + "\":1") + "}");
    run("JSON.MERGE k $[*] {" + each(10, ",", i -> "\"" + i + "\":1") + "}");
  }

  @Test
  void jsonKeysThatRepeat() {
    run("JSON.SET k $ [" + each(100_000, ",", i -> "{\"a\":" + i + "}") + "]");
    List<Reply> replies = run("JSON.MGET " + each(5000, i -> "k") + " $[?(@.a==7)]").elements();
    assertThat(replies).hasSize(5000).allMatch(reply -> reply.asText().equals("[{\"a\":7}]"));
    String whole = run("JSON.GET k $").asText();
    assertThat(run("JSON.MGET k missing k $").elements())
        .map(reply -> reply instanceof Reply.Nil ? -1 : reply.asText().compareTo(whole))
        .containsExactly(0, -1, 0);
    assertRefused("JSON.MSET " + each(200, i -> "k $[?(@.a==7)] 1"));
    run("JSON.MSET " + each(20_000, i -> "k $[" + i + "].a 1"));
  }

  @Test
  void jsonNarrowArraysAreNotSearchedForEachChange() {
    run("JSON.SET k $ [" + "0.5,".repeat(50_000) + "0.1] FPHA FP32");
    run("JSON.NUMINCRBY k $[:-1] 1");
    run("JSON.DEL k $[1::2]");
    assertThat(run("JSON.GET k .").asText()).endsWith(",1.5,0.1]");
  }

  // ---- Sketches

  @Test
  void topKDecay() {
    run("TOPK.RESERVE k 10 1 1000 0.9999999");
    run("TOPK.INCRBY k a 100000");
    assertRefused("TOPK.INCRBY k b 100000");
    run("DEL k");
    run("TOPK.RESERVE k 10 1 1000 0.9999999");
    assertRefused("TOPK.INCRBY k a 100000 b 100000");
    run("DEL k");
    run("TOPK.RESERVE k 10 1 1000 1");
    run("TOPK.INCRBY k " + each(100, i -> "a" + i + " 100000"));
  }

  @ParameterizedTest
  @CsvSource({"10 8 7 0.9, 100000", "5000 3000 4 0.9, 5", "5000 3000 4 1, 5"})
  void topKGivesTheSameResultsForItemsAtOnce(String shape, int mostUnits) {
    CommandTester single = new CommandTester(OPTIONS);
    run("TOPK.RESERVE k " + shape);
    run(single, "TOPK.RESERVE k " + shape);
    Random random = new Random(1);
    List<String> items = new ArrayList<>();
    List<String> expelled = new ArrayList<>();
    for (int i = 0; i < (mostUnits > 5 ? 300 : 8000); i++) {
      items.add(random.nextInt(20_000) + " " + random.nextInt(mostUnits));
      expelled.add(single.text(("TOPK.INCRBY k " + items.getLast()).split(" ")).substring(4));
    }
    assertThat(node.text(("TOPK.INCRBY k " + String.join(" ", items)).split(" ")))
        .isEqualTo("*" + items.size() + "\r\n" + String.join("", expelled));
    assertSameValue(single, "k");
    List<Reply> counts = run("TOPK.COUNT k " + each(200, i -> i)).elements();
    for (int i = 0; i < counts.size(); i++) {
      assertThat(counts.get(i)).isEqualTo(run("TOPK.COUNT k " + i).elements().getFirst());
    }
  }

  @Test
  void depthTimesItems() {
    run("TOPK.RESERVE k 1 1 20000 0.9");
    assertRefused("TOPK.ADD k " + each(1000, i -> i));
    assertRefused("TOPK.COUNT k " + "x".repeat(100_000));
    run("DEL k");
    run("CMS.INITBYDIM k 1 50000");
    assertRefused("CMS.INCRBY k " + each(1000, i -> i + " 1"));
    assertRefused("CMS.QUERY k " + each(1000, i -> i));
    assertRefused("CMS.MERGE k 1000 " + each(1000, i -> "k"));
    run("CMS.MERGE k 2 k k");
  }

  @ParameterizedTest
  @CsvSource({"1024, 2, 0", "128, 4, 1", "64, 1, 1"})
  void cuckooInsertionsAreUndoneAtTheLimit(int capacity, int bucketSize, int expansion) {
    run(
        "CF.RESERVE k "
            + capacity
            + " MAXITERATIONS 65535 BUCKETSIZE "
            + bucketSize
            + " EXPANSION "
            + expansion);
    run("CF.INSERT k ITEMS " + each(capacity / 2, i -> "old" + i));
    assertRefused("CF.INSERT k ITEMS " + each(30_000, i -> i));
    assertThat(node.text("CF.INSERT", "k", "ITEMS", "a", "b")).isEqualTo("*2\r\n:1\r\n:1\r\n");
  }

  @Test
  void cuckooFiltersWithManySubFilters() {
    run("CF.INSERT k CAPACITY 1024 ITEMS " + each(60_000, i -> i));
    run("CF.COMPACT k");
    assertThat(run("CF.MEXISTS k " + each(60_000, i -> i)).elements())
        .containsOnly(new Reply.Int(1));
    run("DEL k");
    run("CF.INSERT k CAPACITY 4 ITEMS " + each(5000, i -> "same"));
    assertRefused("CF.MEXISTS k " + each(20_000, i -> i));
  }

  @Test
  @Tag("slow")
  void bloomFiltersWithManySubFilters() {
    assertRefused("BF.INSERT k CAPACITY 100 EXPANSION 1 ITEMS " + each(100_000, i -> i));
    run("BF.INSERT k CAPACITY 1 EXPANSION 1 ITEMS " + each(1000, i -> i));
    assertRefused("BF.MEXISTS k " + each(30_000, i -> "x" + i));
    assertRefused("BF.MADD k " + each(30_000, i -> "x" + i));
    run("BF.MEXISTS k " + each(1000, i -> "x" + i));
  }

  @Test
  void largeDigests() {
    run("TDIGEST.CREATE k COMPRESSION 100000");
    run("TDIGEST.ADD k " + each(60_000, i -> i));
    assertThat(run("TDIGEST.RANK k " + each(60_000, i -> i)).elements().getLast())
        .isEqualTo(new Reply.Int(59_999));
    run("TDIGEST.QUANTILE k " + each(60_000, i -> 0.999));
    assertRefused("TDIGEST.MERGE k 1000 " + each(1000, i -> "k"));
  }

  // ---- Time series

  @Test
  void samplesInDescendingOrder() {
    run("TS.CREATE k");
    String command = "TS.MADD " + each(100_000, i -> "k " + (100_000 - i) + " 1");
    assertThat(run(command).elements()).allMatch(Reply.Int.class::isInstance);
    assertThat(run(command).elements()).allMatch(reply -> reply.utf8().contains("BLOCK"));
    assertThat(node.text("TS.RANGE", "k", "-", "+", "AGGREGATION", "count", "1000000"))
        .contains("100000");
  }

  /** Chunks must fill and split alike, since earlier releases replay the same stream. */
  @ParameterizedTest
  @CsvSource({
    "CHUNK_SIZE 128 DUPLICATE_POLICY LAST, 2",
    "CHUNK_SIZE 256 DUPLICATE_POLICY SUM, 1",
    "CHUNK_SIZE 512 DUPLICATE_POLICY BLOCK, 1000000",
    "CHUNK_SIZE 128 DUPLICATE_POLICY LAST RETENTION 700, 3",
    "CHUNK_SIZE 1024 DUPLICATE_POLICY MAX ENCODING UNCOMPRESSED, 9"
  })
  void lateSamplesAtOnceGiveTheSameChunks(String options, int values) {
    CommandTester single = new CommandTester(OPTIONS);
    for (CommandTester each : List.of(node, single)) {
      run(each, "TS.CREATE k " + options);
      run(each, "TS.CREATE twa CHUNK_SIZE 512");
      run(each, "TS.CREATE sum CHUNK_SIZE 128");
      run(each, "TS.CREATERULE k twa AGGREGATION twa 20");
      run(each, "TS.CREATERULE k sum AGGREGATION sum 7");
    }
    Random random = new Random(values);
    long now = 2000;
    for (int round = 0; round < 9; round++) {
      StringBuilder command = new StringBuilder("TS.MADD");
      StringBuilder replies = new StringBuilder("*500\r\n");
      for (int i = 0; i < 500; i++) {
        now += random.nextInt(2);
        long back = round % 3 == 0 ? i * 3L : random.nextInt(round % 3 == 1 ? 4 : 2000);
        String sample = " k " + (now - back) + " " + random.nextInt(values) * 0.1;
        command.append(sample);
        replies.append(single.text(("TS.MADD" + sample).split(" ")).substring(4));
      }
      assertThat(node.text(command.toString().split(" "))).isEqualTo(replies.toString());
      List.of("k", "twa", "sum").forEach(key -> assertSameValue(single, key));
    }
  }

  @Test
  void lateSamplesInLargeBuckets() {
    run("TS.CREATE k");
    run("TS.CREATE hourly");
    run("TS.CREATERULE k hourly AGGREGATION avg 3600000");
    assertRefused("TS.MADD " + each(100_000, i -> "k " + (100_000 - i) + " 1"));
    run("TS.MADD " + each(100_000, i -> "k " + (i + 1) + " 1"));
    for (int i = 0; i < 200; i++) {
      run("TS.CREATE d" + i);
      run("TS.CREATERULE k d" + i + " AGGREGATION avg 3600000");
    }
    assertRefused("TS.ADD k 0 1");
    assertRefused("TS.DEL k 5 5");
  }

  @Test
  void lateSamplesBeyondTheLimitAreRefusedOneByOne() {
    run("TS.CREATE k CHUNK_SIZE 1048576");
    run("TS.MADD " + each(100_000, i -> "k " + 2 * i + " 1"));
    List<Reply> replies =
        run("TS.MADD " + each(5000, i -> "k " + (i % 2 == 0 ? i + 1 : 199_000 - i) + " 1"))
            .elements();
    assertThat(replies.getLast().utf8()).contains("exceeds the cost limit");
    long added = replies.stream().filter(Reply.Int.class::isInstance).count();
    assertThat(node.text("TS.INFO", "k")).contains("totalSamples\r\n:" + (100_000 + added));
  }

  @Test
  void emptyBucketsAndLabelConditions() {
    run("TS.ADD k 0 1");
    run("TS.ADD k 5000000 1");
    assertRefused("TS.RANGE k - + AGGREGATION twa 1 EMPTY");
    run("TS.RANGE k - + AGGREGATION twa 1000 EMPTY");
    for (int i = 0; i < 1000; i++) {
      run("TS.CREATE s" + i + " LABELS a 1 b 2 c 3");
    }
    assertRefused("TS.QUERYINDEX " + each(10_000, i -> "c=3"));
  }

  // ---- Accepted elsewhere

  @Test
  @Tag("slow")
  void aLoggedCommandIsNeverRefused() {
    List<String> commands =
        List.of(
            "CMS.INITBYDIM k 1 50000",
            "CMS.INCRBY k " + each(300, i -> "a 1"),
            "CF.RESERVE c 64 MAXITERATIONS 65535 EXPANSION 0",
            "CF.INSERT c ITEMS " + each(200, i -> i),
            "JSON.SET j $ [[[]]]",
            "JSON.ARRAPPEND j $" + ("[" + each(300, ",", i -> 0) + "]").repeat(2) + " 1");
    StringBuilder log = new StringBuilder();
    for (int i = 0; i < commands.size(); i += 2) {
      run(commands.get(i));
      assertRefused(commands.get(i + 1));
    }
    commands.forEach(command -> log.append(TestClient.encode(command.split(" "))));
    MemoryDisk disk = new MemoryDisk();
    disk.put("appendonly.aof", log.toString().getBytes(ISO_8859_1));
    CommandTester loaded = new CommandTester("appendonly yes", disk);
    assertThat(loaded.text("CMS.QUERY", "k", "a")).isEqualTo("*1\r\n:300\r\n");
    assertThat(loaded.text("CF.EXISTS", "c", "1")).isEqualTo(":1\r\n");
    assertThat(loaded.text("JSON.ARRLEN", "j", "$[0][0]")).isEqualTo("*1\r\n:90000\r\n");
  }
}
