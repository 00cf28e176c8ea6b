package io.vigil.core.search.query;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The options and replies of FT.SEARCH, FT.AGGREGATE, FT.CURSOR and FT.INFO. */
class QueryRepliesTest {
  private final CommandTester tester = new CommandTester();

  /** The reply without its framing. In an argument, {@code ^} stands for a space. */
  private String run(String line) {
    return flat(
        tester.run(
            Arrays.stream(line.split(" "))
                .map(each -> each.replace('^', ' '))
                .toArray(String[]::new)));
  }

  private static String flat(Reply reply) {
    return switch (reply) {
      case Reply.Array array ->
          array.elements().stream().map(QueryRepliesTest::flat).collect(joining(" ", "[", "]"));
      case Reply.Int integer -> Long.toString(integer.value());
      default -> reply.asText();
    };
  }

  @Test
  void aWideUnionScoresLikeANarrowOne() {
    String absent = IntStream.range(0, 100).mapToObj(i -> "|w" + i).collect(joining());
    for (String union : List.of("red|dogs|red", "big|do*", "(@n:[3^3])|cat")) {
      assertThat(run("FT.SEARCH i " + union + absent + " WITHSCORES NOCONTENT"))
          .contains(" a ", " c ")
          .isEqualTo(run("FT.SEARCH i " + union + " WITHSCORES NOCONTENT"));
    }
  }

  @BeforeEach
  void fill() {
    run(
        "FT.CREATE i STOPWORDS 1 of SCHEMA t TEXT m.g TAG n NUMERIC p GEO v VECTOR FLAT 6 TYPE"
            + " FLOAT32 DIM 1 DISTANCE_METRIC L2");
    run("HSET c t dog n 3 p 50,0 v CCCC");
    run("HSET b t cats^of^red^dogs m.g y n 2 p 1,0 v BBBB");
    run("HSET a t red^big^cat^red^red m.g x n 1 p 0,0 v AAAA");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " -> ",
      textBlock =
          """
          * -> [3 a b c]
          dogs -> [2 b c]
          dogs VERBATIM -> [1 b]
          "cats^of^red" -> [1 b]
          red^cat SLOP 0 INORDER -> [0]
          red^cat SLOP 1 INORDER -> [1 a]
          @m.g:({x}|{z}) -> [1 a]
          * SORTBY @n DESC LIMIT 1 5 -> [3 b a]
          * SORTBY m.g DESC -> [3 b a c]
          * INKEYS 3 c a z -> [2 a c]
          * FILTER n (1 +inf GEOFILTER p 0 0 200 km -> [1 b]
          *=>[KNN^1^@v^$q] FILTER n 2 3 PARAMS 2 q AAAA DIALECT 2 -> [1 b]
          * FILTER t 1 2 -> Expected a NUMERIC field at offset 0 near t
          * FILTER n 1 2]|x -> Syntax error at offset 3 near ]
          * SCORER HAMMING -> ERR SCORER HAMMING is not supported
          * HIGHLIGHT -> ERR HIGHLIGHT is not supported
          """)
  void selects(String arguments, String expected) {
    assertThat(run("FT.SEARCH i " + arguments + " NOCONTENT")).isEqualTo(expected);
  }

  /** The word is in one of three documents, which has 5 words against an average of 3. */
  @ParameterizedTest
  @CsvSource({
    "BM25STD, 0.77065",
    "BM25, 0.58824",
    "TFIDF, 0.66667",
    "TFIDF.DOCNORM, 0.4",
    "DOCSCORE, 1"
  })
  void scores(String scorer, double expected) {
    for (String command :
        List.of("FT.SEARCH i big NOCONTENT WITHSCORES", "FT.AGGREGATE i big ADDSCORES")) {
      String score = run(command + " SCORER " + scorer).replaceAll(".* |]", "");
      assertThat(Double.parseDouble(score)).isCloseTo(expected, within(1e-5));
    }
  }

  @Test
  void aRowHasItsPartsInTheOrderOfRedis() {
    String[] command =
        "FT.SEARCH i * WITHSORTKEYS WITHPAYLOADS WITHSCORES SORTBY n LIMIT 0 1 RETURN 3 n AS x"
            .split(" ");
    assertThat(tester.text(command))
        .isEqualToNormalizingWhitespace("*6 :3 $1 a $1 1 $-1 $2 #1 *2 $1 x $1 1");
    tester.run("HELLO", "3");
    assertThat(tester.text(command))
        .isEqualToNormalizingWhitespace(
            "%5 +attributes *0 +format +STRING +results *1 %6 +id $1 a +score ,1 +payload _"
                + " +sortkey $2 #1 +extra_attributes %1 $1 x $1 1 +values *0 +total_results :3"
                + " +warning *0");
  }

  @Test
  void infoKeepsThePositionsThatNodeRedisReads() {
    List<Reply> info = tester.run("FT.INFO", "i").elements();
    assertThat(List.of(8, 40, 44, 46, 48, info.size() - 2))
        .map(at -> info.get(at).asText())
        .containsExactly(
            "num_docs", "indexing", "gc_stats", "cursor_stats", "stopwords_list", "Index Errors");
  }

  private String openCursor() {
    return run("FT.AGGREGATE i * LOAD 1 n WITHCURSOR COUNT 1 MAXIDLE 500").replaceAll(".* |]", "");
  }

  @Test
  void aCursorKeepsItsRowsForItsUser() {
    String id = openCursor();
    run("DEL b");
    run("ACL SETUSER other on nopass ~* +@all");
    TestClient other = tester.connect();
    other.call("AUTH", "other", "");
    assertThat(other.raw("FT.CURSOR", "READ", "i", id)).startsWith("-Cursor not found");
    assertThat(run("FT.CURSOR READ i " + id + " COUNT 5")).isEqualTo("[[3 [n 2] [n 3]] 0]");
    assertThat(run("FT.CURSOR DEL i " + id)).isEqualTo("Cursor does not exist");
  }

  @Test
  void onlyAShortReadEndsACursor() {
    String id = openCursor();
    assertThat(run("FT.CURSOR READ i " + id + " COUNT 2")).endsWith("[n 3]] " + id + "]");
    assertThat(run("FT.CURSOR READ i " + id)).isEqualTo("[[0] 0]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"FT.DROPINDEX i", "FT.DROPINDEX i DD", "FLUSHALL", "SWAPDB 0 1"})
  void cursorsEndWithTheirIndex(String end) {
    IntStream.range(0, 127).forEach(i -> openCursor());
    String id = openCursor();
    run(end);
    run("FT.CREATE i SCHEMA n NUMERIC");
    run("HSET a n 1");
    assertThat(run("FT.INFO i")).contains("global_total 0", "index_total 0");
    assertThat(run("FT.CURSOR READ i " + id)).startsWith("Cursor not found");
    assertThat(run("FT.CURSOR DEL i " + openCursor())).isEqualTo("OK");
  }

  @Test
  void onlyABranchThatMatchedYieldsItsDistance() {
    String query = "@n:[3^3]|@v:[VECTOR_RANGE^1^$q]=>{$YIELD_DISTANCE_AS:d}";
    String rest = " PARAMS 2 q AAAA DIALECT 2";
    assertThat(run("FT.SEARCH i " + query + " RETURN 1 d SORTBY d DESC" + rest))
        .isEqualTo("[2 a [d 0] c []]");
    assertThat(run("FT.AGGREGATE i " + query + " LOAD 1 n" + rest))
        .isEqualTo("[2 [d 0 n 1] [n 3]]");
  }

  @Test
  void aSortableJsonFieldKeepsItsCase() {
    run("FT.CREATE j ON JSON SCHEMA $.s AS s TEXT SORTABLE");
    run("JSON.SET x $ {\"s\":\"ant\"}");
    run("JSON.SET y $ {\"s\":\"Bee\"}");
    assertThat(run("FT.SEARCH j * NOCONTENT SORTBY s")).isEqualTo("[2 y x]");
    assertThat(run("FT.AGGREGATE j * SORTBY 1 @s")).isEqualTo("[2 [s Bee] [s ant]]");
    assertThat(run("FT.INFO j")).contains("SORTABLE UNF");
  }

  @Test
  void aReturnedNumberIsNormalized() {
    run("HSET a n 07.50");
    assertThat(run("FT.SEARCH i big RETURN 1 n")).isEqualTo("[1 a [n 7.5]]");
    assertThat(run("FT.SEARCH i big")).contains("n 07.50");
  }

  @ParameterizedTest
  @CsvSource({"8, 7/0, inf", "8, -7/0, -inf", "8, 0/0, nan", "7, 7/0, nan"})
  void divisionByZeroDependsOnTheVersion(String version, String quotient, String expected) {
    CommandTester node = new CommandTester("vigil-redis-version " + version);
    node.run("FT.CREATE i SCHEMA n NUMERIC".split(" "));
    node.run("HSET a n 1".split(" "));
    assertThat(flat(node.run("FT.AGGREGATE", "i", "*", "APPLY", quotient, "AS", "x")))
        .isEqualTo("[1 [x " + expected + "]]");
  }

  @Test
  void cursorsAreLimitedAndExpire() {
    IntStream.range(0, 128).forEach(i -> openCursor());
    assertThat(run("FT.AGGREGATE i * WITHCURSOR COUNT 1")).startsWith("INDEX_CURSOR_LIMIT");
    tester.world().advanceMs(501);
    assertThat(run("FT.CURSOR DEL i " + openCursor())).isEqualTo("OK");
  }
}
