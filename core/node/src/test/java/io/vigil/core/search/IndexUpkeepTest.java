package io.vigil.core.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.Reply;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Indexes follow every way in which a key can change. */
class IndexUpkeepTest {
  private final CommandTester tester = new CommandTester();
  private final Corpus corpus = new Corpus(tester);

  @Test
  @Tag("slow")
  void everyWriteReachesTheIndexAndReplaysToTheSameGraph() {
    tester.configure("appendonly", "yes");
    tester.world().advanceMs(200);
    corpus.run("HIMPORT PREPARE set v");
    corpus.create("");
    corpus.run("FT.CREATE j ON JSON SCHEMA $.a AS a NUMERIC $..s AS s TEXT $.b AS b TAG");
    String[] commands =
        """
        DEL K;UNLINK K K;RENAME K K;RENAME K other;RENAME other K;COPY K K REPLACE;MOVE K 1;SET K x;\
        MSET K x K y;PEXPIRE K N;PEXPIRE K -1;PERSIST K;HDEL K t v;HDEL K t n w v big;HINCRBY K n 1;\
        HINCRBYFLOAT K n 0.5;HSET K n x;HSET K v short;HSETNX K t a,b;HPEXPIRE K N FIELDS 2 t v;\
        HPEXPIRE K 0 FIELDS 1 n;HPERSIST K FIELDS 1 t;HGETDEL K FIELDS 1 w;HGETEX K PX N FIELDS 1 n;\
        HSETEX K PX N FIELDS 2 t z n 1;HSETEX K PXAT 1 FIELDS 1 t z;HSET K big B;HSET K w B;\
        SUNIONSTORE K none;SORT none STORE K;BITOP OR K none;ZUNIONSTORE K 1 none;ZRANGESTORE K none 0 1;\
        JSON.SET K $ {"a":[1,1,N],"s":"cats","b":true};JSON.SET K $ {"a":[],"o":{"s":"B"}};\
        JSON.ARRAPPEND K $.a N;JSON.ARRPOP K $.a;JSON.TOGGLE K $.b;JSON.STRAPPEND K $.s "x";\
        JSON.DEL K $.a[0];JSON.DEL K;JSON.CLEAR K;JSON.NUMINCRBY K $.a[*] 1;JSON.MERGE K $ {"b":3};\
        JSON.MSET K $ {"a":N} K $ {"b":"x"};HIMPORT SET K set V;\
        HSETEX K PXAT 1 FIELDS 1 v V;HSETEX K PX N FIELDS 1 v V;FT.SEARCH i *;FT.SEARCH j cat\
        """
            .split(";");
    Random random = corpus.random;
    var placeholder = Pattern.compile("\\b[KNBV]\\b");
    for (int i = 0; i < 3000; i++) {
      if (i % 4 == 0) {
        tester.text(corpus.write(random.nextInt(12)));
      }
      String command =
          placeholder
              .matcher(commands[random.nextInt(commands.length)])
              .replaceAll(
                  found ->
                      switch (found.group()) {
                        case "K" -> "d" + random.nextInt(20);
                        case "N" -> "" + (1 + random.nextInt(60));
                        case "V" -> "A".repeat(32);
                        default -> "x".repeat(9000);
                      });
      assertThat(corpus.run(command)).isNotEmpty().doesNotContain("unknown", "syntax");
      tester.world().advanceMs(1);
      assertThatCode(tester.node().keyspace()::verify)
          .as("%.80s", command)
          .doesNotThrowAnyException();
      if (i % 200 == 0) {
        List<String> replayed =
            new Corpus(new CommandTester("appendonly yes", tester.disk().copy())).records();
        assertThat(replayed)
            .containsAll(corpus.records().stream().filter(each -> each.startsWith("N")).toList());
      }
    }
  }

  @Test
  void expiredKeysAndFieldsAreNotFoundBeforeTheirDeletion() {
    corpus.fill(0, 3).create("");
    corpus.run("PEXPIRE d0 5");
    corpus.run("HPEXPIRE d1 5 FIELDS 1 t");
    tester.world().passMs(6);
    assertThat(corpus.count("*")).isEqualTo(2);
    assertThat(corpus.count("ismissing(@t)")).isEqualTo(1);
    corpus.run("PEXPIRE d2 5");
    corpus.run("CLIENT PAUSE 1000 WRITE");
    tester.world().passMs(6);
    assertThat(corpus.count("*")).isEqualTo(1);
    assertThat(corpus.run("DBSIZE")).isEqualTo(":2\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"t", "n", "w", "v"})
  void aNodeThatMayNotDeleteAnExpiredFieldAnswersAsIfItHad(String field) {
    corpus.fill(0, 6).create("");
    corpus.run("HSET d2 large " + "x".repeat(1000));
    corpus.run("HPEXPIRE d1 5 FIELDS 1 " + field);
    corpus.run("HPEXPIRE d2 5 FIELDS 1 " + field);
    Supplier<List<String>> answers =
        () ->
            Stream.of(
                    "@t:{t*}",
                    "ismissing(@t)",
                    "@n:[0 inf]",
                    "runs",
                    "-runs",
                    "unknown",
                    "*",
                    "*=>[KNN 6 @v $q]",
                    "@v:[VECTOR_RANGE 9 $q]")
                .map(
                    query ->
                        tester.text(
                            ("FT.SEARCH;i;"
                                    + query
                                    + ";NOCONTENT;SORTBY;n;DIALECT;2;PARAMS;2;q;"
                                    + "\0".repeat(32))
                                .split(";")))
                .toList();
    List<String> before = answers.get();
    corpus.run("CLIENT PAUSE 1000 WRITE");
    tester.world().passMs(6);
    List<String> hidden = answers.get();
    assertThat(corpus.run("INFO stats")).contains("expired_subkeys:0");
    corpus.run("CLIENT UNPAUSE");
    assertThat(hidden)
        .isEqualTo(answers.get())
        .isNotEqualTo(before)
        .allMatch(each -> each.startsWith("*"));
  }

  @Test
  void anInvalidFieldKeepsTheKeyOutUntilItIsCorrected() {
    corpus.fill(0, 2).create("");
    corpus.run("HSET d0 v short");
    assertThat(corpus.run("FT.INFO i"))
        .contains("hash_indexing_failures\r\n:1", "Invalid vector blob size in field v", "d0");
    assertThat(corpus.count("running")).isEqualTo(1);
    tester.world().advanceMs(500);
    assertThat(tester.world().logged()).filteredOn(line -> line.contains("leaves out")).hasSize(1);
    assertThat(corpus.run("INFO search")).contains("search_errors_indexing_failures:1");
    assertThat(corpus.fill(0, 1).count("running")).isEqualTo(2);
  }

  @Test
  void definitionsStayWithDatabaseZeroUntilItIsFlushed() {
    corpus.run("SELECT 1");
    corpus.fill(0, 7);
    assertThat(corpus.run("FT.CREATE i SCHEMA t TAG")).contains("db != 0");
    corpus.run("SELECT 0");
    corpus.fill(0, 3).create("");
    corpus.run("FT.ALIASADD a i");
    corpus.run("SWAPDB 0 1");
    tester.world().advanceMs(200);
    assertThat(corpus.run("FT.SEARCH a * LIMIT 0 0")).isEqualTo("*1\r\n:7\r\n");
    corpus.verify();
    corpus.run("FLUSHDB");
    assertThat(corpus.run("FT._LIST")).isEqualTo("*0\r\n");
  }

  @Test
  void memoryIsCountedDefragmentedAndReturned() {
    Keyspace keyspace = tester.node().keyspace();
    corpus.fill(0, 8000);
    long bare = keyspace.memory().usedBytes();
    corpus.create("");
    tester.world().advanceMs(200);
    assertThat(keyspace.memory().usedBytes()).isGreaterThan(bare + 8000 * 150);
    corpus.run("FT.DROPINDEX i");
    tester.world().advanceMs(1000);
    assertThat(keyspace.memory().usedBytes()).isEqualTo(bare);

    corpus.create("");
    IntStream.range(0, 8000).filter(key -> key % 10 != 0).forEach(key -> corpus.run("DEL d" + key));
    List<String> before = corpus.answers();
    keyspace.compactUntil(() -> false);
    assertThat(keyspace.database(0).allocator().reclaimableBytes()).isLessThan(300_000);
    corpus.verify();
    assertThat(corpus.answers()).isEqualTo(before);
  }

  @Test
  void aBuildWithoutMemoryFailsQueriesAndGoesOnWithEviction() {
    corpus.fill(0, 8000);
    long used =
        Long.parseLong(corpus.run("INFO memory").replaceAll("(?s).*used_memory:(\\d+).*", "$1"));
    tester.configure("maxmemory", "" + (used + 300_000));
    corpus.create("");
    assertThat(corpus.run("FT.SEARCH i *")).startsWith("-OOM The index is incomplete");
    tester.configure("maxmemory-policy", "allkeys-random");
    tester.world().advanceMs(500);
    assertThat(corpus.count("*"))
        .isBetween(1000L, 7000L)
        .isEqualTo(tester.node().keyspace().size());
    corpus.verify();
  }

  @Test
  void aUserNeedsTheRightToEveryKeyThatAnIndexCanHold() {
    corpus.fill(0, 3).create("");
    corpus.run("FT.ALIASADD a i");
    for (String keys : List.of("~d1*", "~d", "%W~d*", "~[d*", "%R~d*")) {
      corpus.run("ACL SETUSER u reset on nopass +@search " + keys);
      TestClient user = tester.connect();
      user.call("AUTH", "u", "x");
      boolean reads = keys.startsWith("%R");
      for (String line :
          List.of(
              "FT.SEARCH a *",
              "FT.AGGREGATE i *",
              "FT.INFO i",
              "FT.TAGVALS i t",
              "FT.ALTER i SCHEMA ADD x TAG",
              "FT.ALIASDEL a")) {
        assertThat(user.raw(line.split(" ")).startsWith("-NOPERM"))
            .as(keys + " " + line)
            .isEqualTo(!reads);
      }
      assertThat(user.call("FT._LIST").elements()).hasSize(reads ? 1 : 0);
      for (String line :
          List.of("FT.DROPINDEX i DD", "FT.CREATE all SCHEMA t TAG", "FT._RESTORE E")) {
        assertThat(user.raw(line.split(" "))).startsWith("-NOPERM");
      }
      assertThat(user.raw("_FT._DROPINDEXIFX", "i")).contains("only a primary");
    }
    assertThat(corpus.run("PING vigil-index:E")).isEqualTo("$13\r\nvigil-index:E\r\n");
  }

  @Test
  void overlappingPrefixesReachEachOfTheirIndexes() {
    corpus.run("FT.CREATE i PREFIX 3 d1 d d SCHEMA t TAG");
    corpus.run("FT.CREATE j PREFIX 2 d d10000 SCHEMA t TAG");
    corpus.run("FT.CREATE k SCHEMA t TAG");
    corpus.fill(0, 12).run("FT.DROPINDEX j");
    assertThat(corpus.fill(12, 30).count("*")).isEqualTo(30);
    corpus.verify();
  }

  @Test
  void aCursorEndsWithItsIndexOrItsUsersRights() {
    corpus.fill(0, 9).create("");
    Reply first = tester.run("FT.AGGREGATE i * WITHCURSOR COUNT 1".split(" "));
    String read = "FT.CURSOR READ i " + first.elements().getLast().asText();
    corpus.run("ACL SETUSER default resetkeys");
    assertThat(corpus.run(read)).startsWith("-NOPERM");
    corpus.run("FLUSHALL");
    assertThat(corpus.run(read)).contains("Cursor not found");
  }

  @Test
  void manyCostlyPathsInOneRowAreRefused() {
    corpus.run("FT.CREATE j ON JSON SCHEMA $.a AS a TAG");
    corpus.run("JSON.SET k $ [" + "[1],".repeat(5000) + "1]");
    String paths = IntStream.range(0, 500).mapToObj(i -> " $..z" + i).collect(Collectors.joining());
    assertThat(corpus.run("FT.SEARCH j * RETURN 500" + paths)).contains("cost limit");
  }
}
