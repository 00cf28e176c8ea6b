package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.resp.Reply;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the recordings do not show: replicas, limits, large values and differences from Redis. */
class ProbabilisticTypesTest {
  private static final String OK = "+OK\r\n";
  private static final String OPTIONS = "enable-debug-command yes\nrepl-diskless-sync-delay 0\n";

  private final List<CommandTester> nodes = new ArrayList<>();
  private final CommandTester node = start("", new MemoryDisk());

  @AfterEach
  void memoryIsAccountedFor() {
    nodes.forEach(each -> each.node().keyspace().verify());
  }

  // ---- Replicas ----

  /** The replica reloads its own snapshots, and is read at other moments than the primary. */
  @Test
  void aReplicaStaysIdenticalThroughDecayReadsAndReloads() {
    run(node, "TOPK.RESERVE top 5 4 2 0.9");
    run(node, "TDIGEST.CREATE digest COMPRESSION 10");
    run(node, "TDIGEST.ADD digest" + numbers(0, 40));
    CommandTester replica = start("", new MemoryDisk());
    run(replica, "REPLICAOF 10.0.0.1 6379");
    TestClient link = replica.world().outgoing().getLast();
    TestClient accepted = node.connect();
    link.accept();
    Random random = new Random(1);
    for (int round = 0; round < 300; round++) {
      run(node, "TOPK.INCRBY top item" + random.nextInt(30) + " " + random.nextInt(20));
      run(node, "TDIGEST.ADD digest " + random.nextInt(1000) + " " + random.nextGaussian());
      switch (random.nextInt(12)) {
        case 0 -> run(node, "TDIGEST.QUANTILE digest 0.5");
        case 1 -> run(node, "TDIGEST.MERGE merged 1 digest");
        case 2 -> run(replica, "TDIGEST.RANK digest 5");
        case 3 -> run(replica, "DEBUG RELOAD");
        default -> {}
      }
      for (int i = 0; i < (round == 0 ? 50 : 2); i++) {
        accepted.sendRaw(link.takeText());
        link.sendRaw(accepted.takeText());
        nodes.forEach(each -> each.world().advanceMs(20));
      }
      assertThat(digest(replica)).as("round %d", round).isEqualTo(digest(node));
    }
  }

  @Test
  void aReadMergesTheBufferAsInRedis() {
    run(node, "TDIGEST.CREATE t");
    run(node, "TDIGEST.ADD t 1 2 3");
    TestClient stream = node.follower();
    run(node, "TDIGEST.QUANTILE t 0.5");
    assertThat(stream.takeText()).isEmpty();
    run(node, "TDIGEST.ADD t 4");
    assertThat(stream.takeText())
        .containsSubsequence("MULTI", "TDIGEST.CDF", "TDIGEST.ADD", "EXEC");
    assertThat(run(node, "TDIGEST.INFO t"))
        .contains("+Merged nodes\r\n:3\r\n+Unmerged nodes\r\n:1");
  }

  @Test
  void aSingleObservationSurvivesDump() {
    run(node, "TDIGEST.CREATE t");
    run(node, "TDIGEST.ADD t 5");
    assertThat(node.text("RESTORE", "u", "0", node.run("DUMP", "t").asText())).isEqualTo(OK);
    run(node, "TDIGEST.ADD u 7");
    assertThat(run(node, "TDIGEST.TRIMMED_MEAN u 0 1")).isEqualTo("$1\r\n6\r\n");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void filtersDoNotDependOnTheSettingsOfWhoReplaysThem(boolean primaryIsConfigured) {
    String settings = "bf-error-rate 0.2\nbf-expansion-factor 0\ncf-bucket-size 5\n";
    CommandTester primary = start(primaryIsConfigured ? settings : "", new MemoryDisk());
    TestClient stream = primary.follower();
    for (String command :
        List.of("BF.ADD a x", "BF.RESERVE b 0.1 9", "CF.ADDNX c x", "CF.RESERVE d 99")) {
      run(primary, command);
    }
    run(primary, "CF.INSERT e CAPACITY 10 ITEMS" + numbers(0, 50));
    run(primary, "CF.ADD e x");
    String other = primaryIsConfigured ? "" : settings + "cf-max-expansions 1\n";
    assertThat(digest(load(other, stream.takeText()))).isEqualTo(digest(primary));
  }

  @Test
  void errorsForSingleItemsDoNotStopAReplay() {
    TestClient stream = node.follower();
    run(node, "BF.RESERVE b 0.001 1 NONSCALING");
    run(node, "CMS.INITBYDIM c 5 1");
    run(node, "TOPK.RESERVE t 1");
    for (String command :
        List.of(
            "BF.MADD b x y", "BF.ADD b z", "CMS.INCRBY c x 5000000000", "TOPK.INCRBY t x 1 y z")) {
      assertThat(node.text(command.split(" "))).contains("-");
    }
    CommandTester replayed = load("", stream.takeText());
    assertThat(digest(replayed)).isEqualTo(digest(node));
    assertThat(run(replayed, "INFO errorstats")).doesNotContain("errorstat_");
  }

  @Test
  void compactionIsAWrite() {
    run(node, "CF.ADD c x");
    assertThat(node.text("EVAL_RO", "return redis.call('CF.COMPACT','c')", "0")).startsWith("-ERR");
    run(node, "REPLICAOF 10.0.0.1 6379");
    assertThat(node.text("CF.COMPACT", "c")).startsWith("-READONLY");
    assertThat(node.text("EVAL", "return redis.call('CF.COMPACT','c')", "0"))
        .startsWith("-READONLY");
  }

  /** Redis declares these with a key, but with an arity that allows them to have none. */
  @ParameterizedTest
  @ValueSource(strings = {"BF.DEBUG", "CF.DEBUG", "CF.COMPACT"})
  void aMissingKeyIsAnArityErrorInACluster(String command) {
    CommandTester member = start("cluster-enabled yes", new MemoryDisk());
    run(member, "CLUSTER ADDSLOTSRANGE 0 16383");
    member.world().advanceMs(3000);
    assertThat(member.text(command)).startsWith("-ERR wrong number of arguments");
  }

  // ---- Differences from Redis ----

  @Test
  void copyAndMergeKeepValuesAndTtls() {
    run(node, "TDIGEST.CREATE t");
    run(node, "TDIGEST.ADD t 1 2");
    run(node, "EXPIREAT t 4102444800");
    run(node, "TDIGEST.MERGE t 1 t");
    assertThat(run(node, "COPY t u")).isEqualTo(":1\r\n");
    assertThat(run(node, "EXPIRETIME u")).isEqualTo(":4102444800\r\n");
    assertThat(run(node, "OBJECT ENCODING u")).isEqualTo("$3\r\nraw\r\n");
    assertThat(run(node, "TDIGEST.INFO u")).contains("+Observations\r\n:4\r\n");
  }

  @Test
  void topKItemsAreBinarySafe() {
    String longItem = "x".repeat(70_000);
    run(node, "TOPK.RESERVE t 3 1000 3 0.9");
    node.run("TOPK.INCRBY", "t", longItem, "3", "a\0b", "2", "", "1");
    run(node, "DEBUG RELOAD");
    assertThat(run(node, "TOPK.LIST t")).isEqualTo(TestClient.encode(longItem, "a\0b", ""));
    assertThat(node.text("TOPK.QUERY", "t", "a\0b", "a", "")).isEqualTo("*3\r\n:1\r\n:0\r\n:1\r\n");
    assertThat(run(node, "TOPK.INCRBY t p 9 q 9")).isEqualTo(TestClient.encode("", "a\0b"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"BF", "CF"})
  void aLargeFilterMovesInChunksThatReachReplicas(String family) {
    run(node, family.equals("BF") ? "BF.RESERVE f 0.01 13000000" : "CF.RESERVE f 20000000");
    run(node, family + ".INSERT f ITEMS" + numbers(0, 100));
    CommandTester target = start("", new MemoryDisk());
    target.follower();
    int chunks = 0;
    for (long cursor = 0; chunks == 0 || cursor != 0; chunks++) {
      List<Reply> chunk =
          ((Reply.Array) node.run(family + ".SCANDUMP", "f", "" + cursor)).elements();
      cursor = ((Reply.Int) chunk.getFirst()).value();
      if (cursor != 0) {
        assertThat(target.text(family + ".LOADCHUNK", "f", "" + cursor, chunk.get(1).asText()))
            .isEqualTo(OK);
      }
    }
    assertThat(target.node().stream().offset()).isGreaterThan(16L << 20);
    assertThat(chunks).as("a header, two of data and the end").isEqualTo(4);
    assertThat(run(target, family + ".MEXISTS f" + numbers(0, 100))).doesNotContain(":0");
  }

  // ---- Size ----

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  void largeValuesSurviveARewriteUnderWrites(String preamble) {
    String options = "appendonly yes\nrdb-key-save-delay 1000\naof-use-rdb-preamble " + preamble;
    CommandTester large = start(options, new MemoryDisk());
    run(large, "BF.RESERVE b 1e-200 1500");
    run(large, "CF.RESERVE c 1500000");
    run(large, "CMS.INITBYDIM m 30000 3");
    run(large, "TOPK.RESERVE t 3000 9000 2 0.9");
    run(large, "TDIGEST.CREATE d COMPRESSION 2000");
    for (int round = 0; round < 2; round++) {
      StringBuilder writes = new StringBuilder(round == 0 ? "" : "BGREWRITEAOF\r\n");
      for (String write :
          List.of(
              "BF.MADD b", "CF.INSERT c ITEMS", "CMS.INCRBY m", "TOPK.ADD t", "TDIGEST.ADD d")) {
        writes.append(write).append(numbers(2000 * round, 2000)).append("\r\n");
      }
      large.client().arrives(writes.toString());
      large.world().advanceMs(1000);
      large.client().pump();
      assertThat(large.client().takeText()).doesNotContain("\n-");
    }
    assertThat(large.disk().list("appendonlydir")).anyMatch(name -> name.contains(".2.base"));
    assertThat(digest(start(options, large.disk().copy()))).isEqualTo(digest(large));
  }

  @Test
  void aLargeSketchKeepsRoomForItsTransferUntilItIsFreed() {
    FuzzNode small = FuzzNode.start("", new MemoryDisk());
    TestClient client = small.connect();
    MemoryAccount memory = small.node().keyspace().memory();
    long limit = memory.writeLimitBytes();
    assertThat(client.raw("CMS.INITBYDIM", "k", "5000000", "1")).startsWith("-OOM");
    assertThat(client.raw("CMS.INITBYDIM", "k", "2000000", "1")).isEqualTo(OK);
    assertThat(memory.writeLimitBytes()).isLessThan(limit - 5_000_000);
    client.raw("DEL", "k");
    small.node().keyspace().verify();
    assertThat(memory.writeLimitBytes()).isEqualTo(limit);
  }

  @Test
  void topKFindsHeavyHittersAndFreesExpelledNames() {
    run(node, "TOPK.RESERVE t 3 50 4 0.9");
    Random random = new Random(1);
    for (int i = 0; i < 3000; i++) {
      run(node, "TOPK.ADD t " + (i % 4 == 0 ? "heavy" + i % 3 : "light" + random.nextInt(5000)));
    }
    assertThat(run(node, "TOPK.LIST t")).contains("heavy0", "heavy1", "heavy2");
    run(node, "TOPK.RESERVE churn 2 100000 1 0.9");
    long empty = ((Reply.Int) node.run("MEMORY", "USAGE", "churn")).value();
    for (int i = 1; i <= 500; i++) {
      run(node, "TOPK.INCRBY churn " + "x".repeat(1000) + i + " " + i);
    }
    assertThat(((Reply.Int) node.run("MEMORY", "USAGE", "churn")).value())
        .isLessThan(empty + 40_000);
    assertThat(run(node, "TOPK.LIST churn")).containsSubsequence("x500\r\n", "x499\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "BF.RESERVE k 1e-300 1073741824",
        "BF.INSERT k CAPACITY 1073741824 ITEMS a",
        "CF.RESERVE k 1073741824",
        "CMS.INITBYDIM k 9223372036854775807 9223372036854775807",
        "CMS.INITBYDIM k 4294967296 4294967296",
        "CMS.INITBYPROB k 1e-300 1e-300",
        "TOPK.RESERVE k 4294967295",
        "TOPK.RESERVE k 1 4294967295 4294967295 0.9"
      })
  void aValueThatCannotFitIsRefused(String command) {
    TestClient client = FuzzNode.start("", new MemoryDisk()).connect();
    assertThat(client.raw(command.split(" "))).startsWith("-OOM");
    client.raw("MULTI");
    client.raw("SET", "other", "1");
    client.raw(command.split(" "));
    assertThat(client.raw("EXEC")).containsAnyOf("-OOM", "-EXECABORT");
    assertThat(client.raw("DBSIZE")).isEqualTo(":0\r\n");
  }

  @Test
  void growthThatCannotFitLosesNothing() {
    TestClient client = FuzzNode.start("", new MemoryDisk()).connect();
    client.raw("BF.RESERVE", "b", "1e-9", "1000", "EXPANSION", "32768");
    client.raw(("BF.MADD b" + numbers(0, 999)).split(" "));
    assertThat(client.raw("BF.MADD", "b", "x", "y")).startsWith("-OOM");
    assertThat(client.raw("BF.MADD", "b", "1", "x", "2")).isEqualTo("*3\r\n:0\r\n:1\r\n:0\r\n");

    client.raw("CF.RESERVE", "c", "4096", "BUCKETSIZE", "1", "EXPANSION", "32768");
    assertThat(client.raw("CF.INSERT", "c", "ITEMS", "a", "a", "a", "b"))
        .isEqualTo("*4\r\n:1\r\n:1\r\n:-1\r\n:-1\r\n");
    assertThat(client.raw("CF.ADD", "c", "a")).startsWith("-OOM");
    assertThat(client.raw("CF.COUNT", "c", "a")).isEqualTo(":2\r\n");
  }

  @Test
  void aReplayStopsWhereTheInsertDid() {
    TestClient stream = node.follower();
    run(node, "CF.RESERVE c 4");
    assertThat(run(node, "CF.INSERT c ITEMS" + " a".repeat(4200))).endsWith(":-1\r\n");
    assertThat(digest(load("", stream.takeText()))).isEqualTo(digest(node));
  }

  @Test
  void extremeObservationsKeepADigestLoadable() {
    run(node, "TDIGEST.CREATE t COMPRESSION 1");
    run(node, "TDIGEST.ADD t" + " 1.7e308 -1.7e308".repeat(50));
    assertThat(run(node, "TDIGEST.QUANTILE t 0.3 0.5 0.7")).doesNotContain("nan", "inf");
    String reply = OK;
    for (int i = 0; i < 60 && reply.equals(OK); i++) {
      reply = node.text("TDIGEST.MERGE", "t", "1", "t");
    }
    assertThat(reply).isEqualTo("-ERR T-Digest: overflow detected\r\n");
    String before = digest(node);
    run(node, "DEBUG RELOAD");
    assertThat(digest(node)).isEqualTo(before);
  }

  /** Every position of a header gets each extreme number, and what loads must then be usable. */
  @ParameterizedTest
  @ValueSource(strings = {"BF", "CF"})
  void aDamagedHeaderChunkIsRefusedOrHarmless(String family) {
    FuzzNode small = FuzzNode.start("", new MemoryDisk());
    TestClient client = small.connect();
    client.raw(family + ".INSERT", "f", "CAPACITY", "4", "ITEMS", "a", "b", "c", "d", "e");
    Reply.Array chunk = (Reply.Array) client.call(family + ".SCANDUMP", "f", "0");
    byte[] header = ((Reply.Bulk) chunk.elements().get(1)).bytes();
    int refused = 0;
    for (int at = 0; at + Integer.BYTES <= header.length; at++) {
      for (int value : new int[] {0, 1, -1, 1 << 30, Integer.MAX_VALUE, Integer.MIN_VALUE}) {
        ByteBuffer damaged = ByteBuffer.wrap(header.clone()).order(ByteOrder.LITTLE_ENDIAN);
        String text = new String(damaged.putInt(at, value).array(), ISO_8859_1);
        if (client.raw(family + ".LOADCHUNK", "g", "1", text).equals(OK)) {
          client.raw(family + ".INSERT", "g", "ITEMS", "u", "v", "w", "x", "y", "z");
          assertThat(client.raw(family + ".DEBUG", "g")).doesNotStartWith("-");
          assertThat(client.raw("DEL", "g")).isEqualTo(":1\r\n");
        } else {
          refused++;
        }
      }
    }
    assertThat(refused).isGreaterThan(header.length);
    small.assertNoUnexpectedFailure();
    small.node().keyspace().verify();
  }

  // ---- Helpers ----

  private CommandTester start(String options, MemoryDisk disk) {
    nodes.add(new CommandTester(OPTIONS + options, disk));
    return nodes.getLast();
  }

  /** A node that has loaded commands as its AOF. */
  private CommandTester load(String options, String commands) {
    MemoryDisk files = new MemoryDisk();
    files.put("appendonly.aof", commands.getBytes(ISO_8859_1));
    return start("appendonly yes\n" + options, files);
  }

  private static String run(CommandTester on, String command) {
    String reply = on.text(command.split(" "));
    assertThat(reply).doesNotStartWith("-");
    return reply;
  }

  private static String digest(CommandTester on) {
    return run(on, "DEBUG DIGEST");
  }

  private static String numbers(int from, int count) {
    return IntStream.range(from, from + count).mapToObj(n -> " " + n).collect(Collectors.joining());
  }
}
