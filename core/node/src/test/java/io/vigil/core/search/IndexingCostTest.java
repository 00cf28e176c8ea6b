package io.vigil.core.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command indexes a document once, and once more if it first deletes expired fields. */
class IndexingCostTest {
  private static final String TEXT = "word.".repeat(1000);

  private final CommandTester tester = new CommandTester();
  private final Corpus corpus = new Corpus(tester);

  @BeforeEach
  void fill() {
    corpus.run("FT.CREATE hashes PREFIX 1 h SCHEMA t TEXT");
    corpus.run("FT.CREATE i ON JSON PREFIX 1 j SCHEMA $.t AS t TEXT $.n AS n NUMERIC");
    corpus.run("JSON.SET j $ {\"t\":\"" + TEXT + "\",\"a\":[1,2,3],\"b\":[[],[]]}");
    corpus.run("COPY j j2");
    corpus.run("RPUSH list h");
    corpus.run("HSET h a 1 b 1 c 1 t " + TEXT);
    corpus.run("HSETEX h PX 5 FIELDS 3 x 1 y 1 z 1");
    tester.world().passMs(6);
  }

  @ParameterizedTest
  @CsvSource({
    "1, JSON.MSET j $.a[0] 0 j $.a[1] 0 j $.a[2] 0",
    "2, JSON.MSET j $.n 1 j2 $.n 2 j $.n 3 j2 $.n 4",
    "1, JSON.SET j $.a[*] 0",
    "1, JSON.MERGE j $.a[*] 0",
    "1, JSON.NUMINCRBY j $.a[*] 1",
    "1, JSON.ARRAPPEND j $.b[*] 1 2",
    "1, JSON.DEL j $.a[*]",
    "1, HSET h a 2 b 2 c 2",
    "1, HSETEX h EX 9 FIELDS 2 a 2 b 2",
    "1, HSETEX h KEEPTTL FIELDS 2 a 2 b 2",
    "0, HEXPIRE h 9 FIELDS 3 a b c",
    "1, HGETDEL h FIELDS 3 a b c",
    "1, HDEL h x y z",
    "1, HGETEX h PERSIST FIELDS 3 x y z",
    "1, SORT list BY *->x GET *->y GET *->z",
    "2, HSET h x 2 y 2 z 2",
    "2, HEXPIRE h 9 FIELDS 4 a x y z"
  })
  void passesOverTheDocument(long passes, String command) {
    double once = work("HSET h a 3");
    assertThat(Math.round(work(command) / once)).isEqualTo(passes);
    tester.node().keyspace().verify();
  }

  @Test
  void replayingKeptTtlsDoesNotIndexForEachField() {
    CommandTester primary = new CommandTester("appendonly yes");
    primary.run("FT.CREATE", "i", "SCHEMA", "t", "TEXT");
    StringBuilder command = new StringBuilder("HSETEX h KEEPTTL FIELDS 21 t " + TEXT);
    for (int i = 0; i < 20; i++) {
      primary.run("HSETEX", "h", "EX", "" + (100 - i), "FIELDS", "1", "f" + i, "1");
      command.append(" f").append(i).append(" 2");
    }
    primary.world().advanceMs(200);
    assertThat(primary.text(command.toString().split(" "))).isEqualTo(":1\r\n");
    CommandTester replayed = new CommandTester("appendonly yes", primary.disk().copy());
    long once = work("HSET h a 3");
    assertThat(replayed.node().keyspace().indexes().workUnits()).isBetween(once, 3 * once);
    replayed.node().keyspace().verify();
  }

  @Test
  void theTripletsBeforeAnErrorAreIndexed() {
    assertThat(corpus.run("JSON.MSET j $.n 7 j $.a [] j $.a[2] 1")).startsWith("-");
    assertThat(corpus.count("@n:[7 7]")).isEqualTo(1);
  }

  @Test
  void anExpiredFieldThatIsNamedRepeatedlyCountsOnce() {
    assertThat(corpus.run("HDEL h x x x x x x x")).isEqualTo(":0\r\n");
    assertThat(corpus.run("HEXISTS h a")).isEqualTo(":1\r\n");
  }

  private long work(String command) {
    long before = tester.node().keyspace().indexes().workUnits();
    assertThat(corpus.run(command)).doesNotStartWith("-");
    return tester.node().keyspace().indexes().workUnits() - before;
  }
}
