package io.vigil.core.search.aggregate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.base.RedisVersion;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.search.schema.Schemas;
import io.vigil.core.spec.CommandError;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PipelineTest {
  private static final List<Map<String, Object>> DOCUMENTS =
      List.of(
          Map.of("g", "b", "n", 10.0),
          Map.of("g", "a", "n", -2.0),
          Map.of("g", "b", "n", 9.0),
          Map.of("g", "a,c"));

  private final CountingMeter meter = new CountingMeter();

  /** The total and the rows' names and values, separated by spaces. */
  private String run(String steps, List<Map<String, Object>> documents) {
    Pipeline pipeline =
        new Pipeline(Schemas.of("SCHEMA g TAG n NUMERIC"), List.of(), RedisVersion.V7);
    Arguments arguments = Arguments.of(steps.split(" "));
    for (int at = 0; at < arguments.count(); ) {
      at = assertThat(pipeline.parse(arguments, at)).isGreaterThan(at).actual();
    }
    pipeline.start(meter, 2);
    for (Map<String, Object> document : documents) {
      if (!pipeline.accept(
          pipeline.inputs().stream().map(input -> document.get(input.source())).toArray())) {
        break;
      }
    }
    for (long before = meter.work; !pipeline.finishStep(); before = meter.work) {
      assertThat(meter.work - before).as("the work of one step").isLessThan(5000);
    }
    OutputBuffer buffer = new OutputBuffer();
    pipeline.results().write(new ReplyWriter(buffer), Integer.MAX_VALUE);
    byte[] reply = new byte[(int) buffer.pendingBytes()];
    buffer.peek(reply, 0, reply.length);
    return new String(reply, ISO_8859_1)
        .lines()
        .filter(line -> !line.matches("[*$]\\d+"))
        .collect(joining(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " -> ",
      textBlock =
          """
          LOAD 3 @n AS m FILTER exists(@m)&&@m>0 APPLY @m*2 AS m -> :2 m 20 m 18
          SORTBY 1 @n -> :4 n -2 n 9 n 10
          SORTBY 4 @g DESC @n ASC MAX 2 -> :4 g b n 9 g b n 10
          LIMIT 1 1 APPLY strlen(@g) AS l SORTBY 2 @l DESC -> :4 g b l 1
          LIMIT 0 0 -> :4
          GROUPBY 1 @g REDUCE COUNT 0 LIMIT 0 1 -> :3 g b __generated_aliascount 2
          GROUPBY 1 @n -> :4 n 10 n -2 n 9 n $-1
          APPLY split(@g) AS g GROUPBY 1 @g REDUCE COUNT 0 AS c -> :3 g b c 2 g a c 2 g c c 1
          GROUPBY 1 @g GROUPBY 0 REDUCE COUNT 0 AS c -> :1 c 3
          """)
  void runsSteps(String steps, String expected) {
    assertThat(run(steps, DOCUMENTS)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "SUM 1 @n, 17",
    "AVG 1 @n, 5.66666666667",
    "MIN 1 @n, -2",
    "MAX 1 @n, 10",
    "STDDEV 1 @n, 6.65832811848",
    "QUANTILE 2 @n 0.5, 9",
    "COUNT_DISTINCT 1 @g, 3",
    "TOLIST 1 @g, 'b a a,c'",
    "FIRST_VALUE 1 @n, 10",
    "FIRST_VALUE 4 @g BY @n ASC, a"
  })
  void reduces(String reducer, String expected) {
    runsSteps("GROUPBY 0 REDUCE " + reducer + " AS r", ":1 r " + expected);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 100_000})
  void groupsAndSortsManyRowsInShortSteps(int limit) {
    int groups = 5000;
    List<Map<String, Object>> documents =
        IntStream.range(0, 2 * groups)
            .mapToObj(i -> Map.<String, Object>of("n", (double) (i * 7919 % groups)))
            .toList();
    assertThat(run("GROUPBY 1 @n REDUCE COUNT 0 AS c SORTBY 1 @n LIMIT 0 " + limit, documents))
        .isEqualTo(
            ":"
                + groups
                + IntStream.range(0, groups)
                    .limit(limit)
                    .mapToObj(i -> " n " + i + " c 2")
                    .collect(joining()));
    assertThat(meter.bytes).isGreaterThan(32L * groups);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          SORTBY 1 @x, not loaded nor in schema
          GROUPBY 1 @g FILTER @n, not loaded nor in schema
          GROUPBY 1 g, Did you mean `@g`
          GROUPBY 0 LOAD 1 g, LOAD cannot be applied
          GROUPBY 0 REDUCE SUM 0, wrong number of arguments
          GROUPBY 0 REDUCE HLL 1 @g, HLL is not supported
          LIMIT 0 -1, Bad arguments for LIMIT
          """)
  void refuses(String steps, String error) {
    assertThatThrownBy(() -> run(steps, DOCUMENTS))
        .isInstanceOf(CommandError.class)
        .hasMessageContaining(error);
  }

  @Test
  void limitsStepsAndWhatOneRowMayCost() {
    refuses("FILTER 1 ".repeat(300), "at most 256 steps");
    refuses("APPLY format('%s%s',@g,@g) AS g ".repeat(30), "a string in an expression is limited");
    String lists = "APPLY split('" + "x,".repeat(1000) + "') AS a APPLY @a AS b APPLY @a AS c";
    refuses(lists + " GROUPBY 3 @a @b @c", "exceeds the cost limit");
  }
}
