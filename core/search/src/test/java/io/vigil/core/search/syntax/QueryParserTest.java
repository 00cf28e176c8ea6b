package io.vigil.core.search.syntax;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.search.schema.Schema;
import io.vigil.core.search.schema.Schemas;
import io.vigil.core.spec.CommandError;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QueryParserTest {
  private static final Schema SCHEMA =
      Schemas.of(
          "SCHEMA t TEXT u TEXT g TAG INDEXMISSING n NUMERIC p GEO v VECTOR HNSW 6 TYPE FLOAT32 DIM"
              + " 1 DISTANCE_METRIC L2");
  private static final Map<String, String> PARAMETERS =
      Map.of(
          "w",
          "X|y",
          "k",
          "3",
          "b",
          "\0\0\0\0",
          "nan",
          "\377\377\377\177",
          "big",
          "x".repeat(150_000));

  private static Query parse(int dialect, String text) {
    return QueryParser.parse(
        text, SCHEMA, new QueryOptions(dialect, PARAMETERS, false, false, -1, false, null, 1));
  }

  private static String show(List<Query> parts) {
    return parts.stream().map(QueryParserTest::show).collect(joining(" ", "(", ")"));
  }

  private static String show(Query query) {
    return switch (query) {
      case Query.And q -> "and" + show(q.parts());
      case Query.Or q -> "or" + show(q.parts());
      case Query.Near q -> (q.inOrder() ? "ordered" : "near") + q.slop() + show(q.parts());
      case Query.Not q -> "-" + show(q.part());
      case Query.Optional q -> "~" + show(q.part());
      case Query.Weighted q -> show(q.part()) + "^" + q.weight();
      case Query.Word q ->
          q.pattern() + (q.fields().cardinality() == 2 ? "" : q.fields().toString());
      case Query.Tags q -> q.patterns().toString();
      case Query.Range q -> q.min() + ".." + q.max();
      case Query.VectorRange q -> q.distanceName() + "<=" + q.radius();
      case Query.Nearest q ->
          show(q.filter()) + " k" + q.k() + " ef" + q.ef() + " " + q.distanceName();
      default -> query.toString();
    };
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " -> ",
      textBlock =
          """
          2 -> x y | z -> or(and(x y) z)
          2 -> -x y ~z -> and(-x y ~z)
          1 -> -x y -> -and(x y)
          2 -> @t:x y -> and(x{0} y)
          1 -> @t:x y -> and(x{0} y{0})
          1 -> @unknown:{x} -> None[]
          2 -> @t|u:(x|@u:y) -> or(x y{1})
          2 -> The X\\-y $w -> and(x-y x|y)
          2 -> the -(a|an) -> None[]
          2 -> "x of y" -> ordered0(x y)
          2 -> (x y)=>{$slop: 2}=>{$weight: 3;} -> near2(x y)^3.0
          2 -> x* *y *z* %%x%% w'x?' -> and(x* *y *z* %%x%% w'x?')
          2 -> @g:{New York | x\\.y* | "x-y" | $w} -> [new york, x.y*, x-y, x|y]
          2 -> @n:[(1 +inf] -> 1.0000000000000002..Infinity
          2 -> @n:[-$k 1e1] @n!=2 -> and(-3.0..10.0 -2.0..2.0)
          2 -> @n:[(1 1] -> None[]
          2 -> @p:[1 -2 3 km] -> Circle[field=4, longitude=1.0, latitude=-2.0, meters=3000.0]
          2 -> -ismissing(@g) -> -Missing[field=2]
          2 -> (*)=>[KNN $k @v $b] -> All[] k3 ef0 __v_score
          2 -> x=>{$weight: 2}=>[KNN 1 @v $b EF_RUNTIME 9 AS d] -> x^2.0 k1 ef9 d
          2 -> @v:[VECTOR_RANGE .5 $b]=>{$YIELD_DISTANCE_AS: d} x -> and(d<=0.5 x)
          """)
  void parses(int dialect, String text, String expected) {
    assertThat(show(parse(dialect, text))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " -> ",
      textBlock =
          """
          2 -> (x -> Syntax error at offset 2
          2 -> x | | y -> Syntax error at offset 4
          2 -> @g:{} -> Syntax error
          2 -> @n:[1 x] -> Syntax error
          2 -> @unknown:x -> Unknown field
          2 -> @n:{x} -> Expected a TAG field
          2 -> $unknown -> No such parameter `unknown`
          2 -> @g:{""} -> INDEXEMPTY
          2 -> ismissing(@t) -> INDEXMISSING
          2 -> @p:[0 90 1 m] -> Invalid GeoFilter lat/lon
          1 -> *=>[KNN 1 @v $b] -> needs DIALECT 2
          2 -> *=>[KNN -1 @v $b] -> Invalid value (-1)
          2 -> *=>[KNN 1 @v $w] -> blob size (3) does not match index's expected size (4)
          2 -> *=>[KNN 1 @v $nan] -> not finite
          2 -> *=>[KNN 1 @v $b AS n] -> already exists in schema
          2 -> @p:[WITHIN $w] -> GEOSHAPE is not supported
          2 -> x=>{$phonetic: true} -> PHONETIC is not supported
          2 -> $big $big -> too many bytes
          5 -> x -> DIALECT requires
          """)
  void refuses(int dialect, String text, String error) {
    assertThatThrownBy(() -> parse(dialect, text))
        .isInstanceOf(CommandError.class)
        .hasMessageContaining(error);
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "-", "~", "@t:"})
  void limitsNesting(String opening) {
    refuses(2, opening.repeat(QueryParser.MAX_DEPTH) + "x", "too many levels");
  }

  @ParameterizedTest
  @ValueSource(strings = {"x y ", "(*)(*)", "-x ", "@t:x ", "@g:{x|y}"})
  void limitsTermsAndOperators(String twoTerms) {
    String longest = twoTerms.repeat(QueryParser.MAX_TERMS / 2);
    assertThat(parse(2, longest)).isInstanceOf(Query.And.class);
    refuses(2, longest + "x", "too many terms");
  }

  @ParameterizedTest
  @CsvSource({
    "ab*, abc, cab",
    "*ab, cab, abc",
    "*ab*, aabb, ba",
    "w'a?c*d', aécdxd, acd",
    "w'a\\*', a*, ab",
    "%cafe%, café, acfe",
    "%%cafe%%, ca, c"
  })
  void patternsMatch(String text, String match, String mismatch) {
    Pattern pattern = ((Query.Word) parse(2, text)).pattern();
    assertThat(List.of(match, mismatch))
        .map(term -> ("_" + term).getBytes(UTF_8))
        .map(term -> pattern.matches(term, 1, term.length - 1))
        .containsExactly(true, false);
  }

  @Test
  void limitsTokensThatAreNoTerms() {
    refuses(2, "x" + "=>{}".repeat(Lexer.MAX_TOKENS), "too many tokens");
    refuses(2, "@g:{" + "x ".repeat(Lexer.MAX_TOKENS) + "}", "too many tokens");
  }
}
