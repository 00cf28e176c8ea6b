package io.vigil.core.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Quote;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Indexes come back from every kind of file with the same answers. */
@Tag("extended")
class IndexFilesTest {
  private static Corpus restart(Corpus old, String options) {
    return new Corpus(new CommandTester(options, old.tester.disk().copy()));
  }

  @ParameterizedTest
  @CsvSource({
    "no,yes,SAVE,''",
    "no,yes,SAVE,'SKIPINITIALSCAN '",
    "yes,yes,PING,''",
    "yes,yes,BGREWRITEAOF,''",
    "yes,no,BGREWRITEAOF,''",
    "yes,no,BGREWRITEAOF,'SKIPINITIALSCAN '"
  })
  void aRestartGivesTheSameAnswersAtOnce(String aof, String preamble, String save, String skip) {
    String options = "appendonly " + aof + "\naof-use-rdb-preamble " + preamble;
    Corpus first = new Corpus(new CommandTester(options)).fill(0, 800);
    first.create(skip);
    first.fill(600, 1100).run("FT.ALIASADD a i");
    first.run(save);
    first.tester.world().advanceMs(1500);
    Corpus second = restart(first, options);
    second.verify();
    assertThat(second.answers()).isEqualTo(first.answers());
    assertThat(second.run("FT.SEARCH a * LIMIT 0 0")).contains(skip.isEmpty() ? ":1100" : ":500");
    for (Corpus each : List.of(first, second)) {
      each.random.setSeed(5);
      each.fill(500, 700);
    }
    assertThat(second.answers()).isEqualTo(first.answers());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"PING", "FT.DROPINDEX i", "FLUSHDB", "SWAPDB 0 1", "FT.ALTER i SCHEMA ADD x TAG"})
  void aSnapshotHasTheIndexOfItsStart(String disturbance) {
    Corpus first = new Corpus(new CommandTester()).fill(0, 600);
    first.create("");
    List<String> answers = first.answers();
    TestClient client = first.tester.connect();
    client.arrives(TestClient.encode("BGSAVE"));
    for (int key = 0; key < 200; key++) {
      client.arrives(
          TestClient.encode("DEL", "d" + key) + TestClient.encode(first.write(key + 500)));
    }
    client.arrives(TestClient.encode(disturbance.split(" ")));
    assertThat(first.tester.node().keyspace().hasSnapshot()).isTrue();
    first.tester.world().advanceMs(500);
    first.tester.node().keyspace().verify();
    assertThat(restart(first, "").answers()).isEqualTo(answers);
  }

  @Test
  void anIndexWithoutKeysIsSaved() {
    Corpus first = new Corpus(new CommandTester());
    first.create("");
    first.run("SAVE");
    assertThat(restart(first, "").fill(0, 2).count("*")).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {600, 590, 100})
  void aRestoreSurvivesARestartAndMissingKeys(int keys) {
    Corpus source = new Corpus(new CommandTester()).fill(0, 600);
    source.create("");
    Corpus target = new Corpus(new CommandTester());
    for (String record : source.records()) {
      assertThat(target.tester.text("FT._RESTORE", record)).isEqualTo("+OK\r\n");
      target.run("SAVE");
      target = restart(target, "");
    }
    assertThat(target.fill(0, keys).run("FT.SEARCH i *")).contains("being restored");
    target.run("FT._RESTORE E");
    target.verify();
    assertThat(target.count("*")).isEqualTo(keys);
    assertThat(target.answers().equals(source.answers())).isEqualTo(keys == 600);
  }

  @Test
  void aReplacedIndexTakesItsAliasesAlong() {
    Corpus corpus = new Corpus(new CommandTester());
    corpus.create("");
    corpus.run("FT.ALIASADD saved i");
    List<String> records = corpus.records();
    corpus.run("FT.ALIASADD later i");
    records.forEach(record -> corpus.tester.text("FT._RESTORE", record));
    corpus.run("FT._RESTORE E");
    assertThat(corpus.run("FT.SEARCH saved *")).startsWith("*");
    assertThat(corpus.run("FT.SEARCH later *")).contains("no such index");
  }

  @Test
  void damagedRecordsAreRefusedOrRebuilt() {
    Corpus corpus = new Corpus(new CommandTester()).fill(0, 30);
    corpus.create("");
    List<String> records = corpus.records();
    Random random = new Random(3);
    for (int round = 0; round < 300; round++) {
      corpus.run("FLUSHDB");
      for (int i = 0; i < records.size(); i++) {
        char[] record = records.get(i).toCharArray();
        if (i > 0 && random.nextBoolean()) {
          record[1 + random.nextInt(record.length - 1)] ^= (char) (1 << random.nextInt(8));
        }
        assertThat(corpus.tester.text("FT._RESTORE", new String(record)))
            .matches("(?s)\\+OK.*|-ERR cannot restore.*");
      }
      corpus.fill(0, 30).run("FT._RESTORE E");
      corpus.fill(0, 5).verify();
      assertThat(corpus.count("*")).isEqualTo(30);
    }
  }

  @Test
  void theRecordsKeepTheirFormat() {
    Corpus corpus = new Corpus(new CommandTester());
    corpus.run("SET x y");
    corpus.run(
        "FT.CREATE i SKIPINITIALSCAN SCHEMA v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC IP");
    corpus.run("HSET a v AAAA");
    corpus.run("HSET b v BBBB");
    List<String> records = new ArrayList<>(corpus.records());
    records.set(0, records.getFirst().substring(9));
    assertThat(records.stream().map(Quote::of).collect(Collectors.joining(" ")))
        .isEqualTo(
            "\"\\x1e\\tFT.CREATE\\x01i\\x02ON\\x04HASH\\x06PREFIX\\xc0\\x01\\x00\\x05SCORE"
                + "\\xc0\\x01\\x06SCHEMA\\x01v\\x02AS\\x01v\\x06VECTOR\\x04HNSW\\xc0\\x0e\\x04TYPE"
                + "\\aFLOAT32\\x03DIM\\xc0\\x01\\x0fDISTANCE_METRIC\\x02IP\\x01M\\xc0\\x10"
                + "\\x0fEF_CONSTRUCTION\\xc1\\xc8\\x00\\nEF_RUNTIME\\xc0\\n\\aEPSILON\\x040.01"
                + "\\x00\\x15\" \"M\\x01i\\x01a\\x01b\" \"N\\x01i\\x00\\x01a\\x03\\x00\\x00\\x00"
                + "\\x01b\\t\\x01\\x00\\x01\\x00\\x00\\x00\\x00\\x00\\x00\" \"P\\x01i\\x00\\x01\"");
  }

  @Test
  void anAofThatWouldTakeLongToReplayIsRewritten() {
    Corpus corpus = new Corpus(new CommandTester("appendonly yes")).fill(0, 500);
    corpus.tester.world().advanceMs(1000);
    assertThat(corpus.run("INFO persistence")).contains("aof_rewrites:0");
    corpus.tester.world().eachLookTakes(5_000_000);
    corpus.create("");
    corpus.tester.world().eachLookTakes(0);
    corpus.tester.world().advanceMs(1000);
    String rewrites =
        corpus.run("INFO persistence").replaceAll("(?s).*(aof_rewrites:\\d+).*", "$1");
    assertThat(rewrites).isNotEqualTo("aof_rewrites:0");
    corpus.tester.world().advanceMs(5000);
    assertThat(corpus.run("INFO persistence")).contains(rewrites + "\r");
  }

  @ParameterizedTest
  @CsvSource({"d,true", "other,false"})
  void onlyIndexedWritesBringARewriteForward(String key, boolean isRewritten) {
    Corpus corpus = new Corpus(new CommandTester("appendonly yes"));
    corpus.run("FT.CREATE i PREFIX 1 d SCHEMA t TAG");
    TestClient writer = corpus.tester.connect();
    corpus.tester.world().eachLookTakes(4_000_000_000L);
    writer.arrives(TestClient.encode("HSET", key, "t", "x"));
    corpus.tester.world().eachLookTakes(0);
    corpus.tester.world().advanceMs(1000);
    assertThat(!corpus.run("INFO persistence").contains("aof_rewrites:0")).isEqualTo(isRewritten);
  }
}
