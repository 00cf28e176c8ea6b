package io.vigil.core.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.command.data.SlicedReads;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Queries that take many slices, while other clients write. */
@Tag("extended")
class SlicedQueryTest {
  private static final int KEYS = 12_000;

  private final CommandTester tester = new CommandTester();
  private final Corpus corpus = new Corpus(tester).fill(0, KEYS);
  private final TestClient reader = tester.connect();
  private final TestClient writer = tester.connect();

  private void create() {
    writer.arrives(
        TestClient.encode(
            "FT.CREATE i SCHEMA t TAG n NUMERIC w TEXT v VECTOR FLAT 6 TYPE FLOAT32 DIM 8 DISTANCE_METRIC L2"
                .split(" ")));
  }

  /** Runs {@code between} after each slice but the last. */
  private Reply query(String[] words, Runnable between) {
    tester.world().runTurns();
    reader.arrives(TestClient.encode(words));
    assertThat(reader.next()).isNull();
    between.run();
    tester
        .world()
        .schedule(
            0,
            new Runnable() {
              @Override
              public void run() {
                if (reader.output().isEmpty() && !reader.isClosed()) {
                  between.run();
                  tester.world().schedule(0, this);
                }
              }
            });
    tester.world().runTurns();
    return reader.next();
  }

  private void write(String... words) {
    writer.arrives(TestClient.encode(words));
    writer.takeText();
  }

  private void churn() {
    for (int i = 0; i < 100; i++) {
      write("DEL", "d" + corpus.random.nextInt(KEYS));
      write(corpus.write(corpus.random.nextInt(KEYS + 100)));
    }
  }

  @Test
  void theAnswerIsThatOfTheQuerysEnd() {
    create();
    for (String line :
        List.of(
            "*",
            "@n:[100 900];SORTBY;n;DESC",
            "-@t:{t1};SORTBY;w;LIMIT;50;50",
            "w1*|w2*|w3*;SORTBY;n",
            "running=>[KNN 20 @v $q];SORTBY;n",
            "@v:[VECTOR_RANGE 1 $q]")) {
      String[] words = ("FT.SEARCH;i;" + line + ";DIALECT;2;PARAMS;2;q;?").split(";");
      words[words.length - 1] = Corpus.vector(corpus.random);
      assertThat(query(words, this::churn))
          .as(line)
          .isInstanceOf(Reply.Array.class)
          .isEqualTo(tester.run(words));
    }
    corpus.verify();
  }

  @Test
  void deletingAllTheBestHitsStillFillsThePage() {
    create();
    List<String> deletion = new ArrayList<>(List.of("DEL"));
    tester.world().runTurns();
    tester.run("FT.SEARCH i * SORTBY n NOCONTENT LIMIT 0 3000".split(" ")).elements().stream()
        .skip(1)
        .forEach(key -> deletion.add(key.utf8()));
    String[] words = "FT.SEARCH i * SORTBY n".split(" ");
    assertThat(query(words, () -> write(deletion.toArray(String[]::new))).elements())
        .hasSize(21)
        .isEqualTo(tester.run(words).elements());
  }

  @Test
  void anAggregationCountsRewrittenKeysOnce() {
    create();
    Reply reply =
        query(
            "FT.AGGREGATE i * GROUPBY 0 REDUCE COUNT 0".split(" "),
            () -> write(corpus.write(corpus.random.nextInt(KEYS))));
    assertThat(reply.elements().getLast().elements().getLast().utf8()).isEqualTo("" + KEYS);
  }

  @Test
  void aQueryWaitsForTheBuildUnlessItCannot() {
    create();
    reader.arrives(
        "MULTI\r\nFT.SEARCH i *\r\nEXEC\r\nFT.SEARCH i (\r\nFT.SEARCH i * LIMIT 0 0\r\nPING\r\n");
    assertThat(reader.takeText()).contains("TRYAGAIN", "Syntax error").doesNotContain("PONG");
    tester.world().advanceMs(10);
    assertThat(reader.takeText()).isEqualTo("*1\r\n:" + KEYS + "\r\n+PONG\r\n");
  }

  @Test
  void anInterruptedQueryFailsAndFreesItsMemory() {
    create();
    long idle = tester.node().sessions().budget().bufferBytes();
    String[] words = "FT.SEARCH i * SORTBY w LIMIT 0 100000 TIMEOUT 50".split(" ");
    assertThat(query(words, () -> tester.world().passMs(5)))
        .hasToString(new Reply.Failure(SlicedReads.TIMED_OUT.text()).toString());
    assertThat(query(words, () -> write("FT.DROPINDEX", "i")).toString()).contains("no such index");
    create();
    assertThat(query(words, reader::hangUp)).isNull();
    assertThat(tester.node().sessions().budget().bufferBytes()).isLessThan(idle + 20_000);
  }

  @Test
  void droppingWithTheKeysLetsOthersRun() {
    create();
    assertThat(query("FT.DROPINDEX i DD".split(" "), () -> write("INCR", "slices")).utf8())
        .isEqualTo("OK");
    assertThat(corpus.run("DBSIZE")).isEqualTo(":1\r\n");
    assertThat(Integer.parseInt(tester.run("GET", "slices").utf8())).isGreaterThan(10);
    tester.node().keyspace().verify();
  }

  @Test
  void aPipelineOfCostlyWritesLetsOthersRun() {
    create();
    tester.world().runTurns();
    tester.world().eachLookTakes(500_000);
    reader.arrives(TestClient.encode(corpus.write(1)).repeat(50));
    String first = reader.takeText();
    assertThat(first.lines()).hasSizeBetween(1, 5);
    tester.world().eachLookTakes(0);
    reader.pump();
    assertThat(first + reader.takeText()).hasLineCount(50);
  }

  @Test
  void theSlowLogHasTheTimeOfAllSlices() {
    create();
    tester.world().runTurns();
    tester.world().eachLookTakes(1_000_000);
    corpus.run("FT.AGGREGATE i * GROUPBY 1 @w");
    tester.world().eachLookTakes(0);
    assertThat(corpus.run("SLOWLOG GET")).containsOnlyOnce("FT.AGGREGATE");
  }

  @Test
  void aDeletionStopsIfItsAliasMoves() {
    create();
    List.of("HSET other t x", "FT.CREATE j PREFIX 1 other SCHEMA t TAG", "FT.ALIASADD a i")
        .forEach(corpus::run);
    Reply reply =
        query(
            "FT.DROPINDEX a DD".split(" "),
            () -> {
              write("HSET", "other", "t", "x");
              write("FT.ALIASUPDATE", "a", "j");
            });
    assertThat(reply.toString()).contains("another index");
    assertThat(corpus.run("FT.SEARCH j * LIMIT 0 0")).contains(":1");
  }

  @Test
  @Tag("slow")
  void aQueryThatWritersOutrunFails() {
    create();
    String costly =
        IntStream.range(0, 1000).mapToObj(i -> "*x" + i + "*").collect(Collectors.joining("|"));
    Reply reply =
        query(
            new String[] {"FT.SEARCH", "i", costly},
            () -> IntStream.range(0, 30).forEach(key -> write("HINCRBY", "d" + key, "n", "1")));
    assertThat(reply.toString()).contains("TRYAGAIN");
  }
}
