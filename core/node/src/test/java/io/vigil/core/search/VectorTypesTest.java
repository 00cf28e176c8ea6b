package io.vigil.core.search;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vigil.core.node.CommandTester;
import io.vigil.core.resp.Reply;
import io.vigil.core.vector.Encoding;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Vector fields of each TYPE. */
class VectorTypesTest {
  private static final String KNN = "*=>[KNN 3 @v $q AS d]";

  private CommandTester tester = new CommandTester();

  private String create(String index, String algorithm, Encoding type, int dim, String metric) {
    String head = index.equals("json") ? " ON JSON SCHEMA $.v AS v" : " SCHEMA v";
    String field = " VECTOR " + algorithm + " 6 TYPE " + type + " DIM " + dim;
    return run("FT.CREATE " + index + head + field + " DISTANCE_METRIC " + metric);
  }

  private String run(String line) {
    return tester.text(line.split(" "));
  }

  private static String hex(String digits) {
    return new String(HexFormat.of().parseHex(digits), ISO_8859_1);
  }

  private static String blob(Encoding type, double... vector) {
    byte[] bytes = new byte[type.componentBytes(vector.length)];
    IntStream.range(0, vector.length).forEach(i -> type.put(bytes, i, vector[i]));
    return new String(bytes, ISO_8859_1);
  }

  private Reply search(String index, String query, String blob) {
    return tester.run(
        "FT.SEARCH", index, query, "PARAMS", "2", "q", blob, "RETURN", "1", "d", "DIALECT", "2");
  }

  private Map<String, Double> distances(String index, String query, String blob) {
    List<Reply> reply = search(index, query, blob).elements();
    Map<String, Double> found = new LinkedHashMap<>();
    for (int i = 1; i < reply.size(); i += 2) {
      found.put(reply.get(i).asText(), Double.valueOf(reply.get(i + 1).elements().get(1).asText()));
    }
    return found;
  }

  @ParameterizedTest
  @CsvSource({
    "FLOAT64, 0.1, 9a9999999999b93f, 0.01",
    "FLOAT16, 0.1, 662e, 0.00999511778",
    "BFLOAT16, 0.1, cd3d, 0.0100195408",
    "INT8, -56, c8, 3136",
    "UINT8, 200, c8, 40000"
  })
  void aJsonNumberIsRoundedToTheBitsThatAHashHolds(
      Encoding type, String number, String bits, double square) {
    create("hash", "FLAT", type, 1, "L2");
    create("json", "HNSW", type, 1, "L2");
    tester.run("HSET", "h", "v", hex(bits));
    run("JSON.SET j $ {\"v\":[" + number + "]}");
    assertThat(distances("json", KNN, hex(bits))).isEqualTo(Map.of("j", 0.0));
    assertThat(distances("hash", KNN, blob(type, 0)).get("h")).isCloseTo(square, within(1e-9));
    assertThat(run("FT.INFO hash")).contains("+data_type\r\n+" + type + "\r\n");
    assertThat(search("hash", KNN, "abcd").toString())
        .contains("expected size (" + bits.length() / 2);
  }

  @ParameterizedTest
  @EnumSource(names = {"FLOAT32", "FLOAT64", "FLOAT16", "BFLOAT16", "INT8", "UINT8"})
  void eachMetricIsRightForShortAndLongVectors(Encoding type) {
    Random random = new Random(1);
    int least = type == Encoding.UINT8 ? 0 : -128;
    for (int dim : new int[] {3, 3072, 3073}) {
      double[] a = random.ints(dim, least, least + 256).asDoubleStream().toArray();
      double[] b = random.ints(dim, least, least + 256).asDoubleStream().toArray();
      double cosine = dot(a, b) / Math.sqrt(dot(a, a) * dot(b, b));
      Map<String, Double> expected =
          Map.of(
              "L2",
              dot(a, a) + dot(b, b) - 2 * dot(a, b),
              "IP",
              1 - dot(a, b),
              "COSINE",
              1 - cosine);
      run("FLUSHALL");
      tester.run("HSET", "a", "v", blob(type, a));
      tester.run("HSET", "zero", "v", blob(type, new double[dim]));
      expected.forEach(
          (metric, distance) -> {
            create(metric, "HNSW", type, dim, metric);
            assertThat(distances(metric, KNN, blob(type, b)).get("a") / distance)
                .isCloseTo(1, within(1e-5));
          });
      assertThat(distances("COSINE", KNN, blob(type, b))).containsEntry("zero", 1.0);
    }
  }

  private static double dot(double[] a, double[] b) {
    return IntStream.range(0, a.length).mapToDouble(i -> a[i] * b[i]).sum();
  }

  @ParameterizedTest
  @CsvSource({
    "FLOAT64, 1",
    "FLOAT64, 1e100",
    "FLOAT64, 1e-100",
    "FLOAT16, 1",
    "BFLOAT16, 1",
    "INT8, 1",
    "UINT8, 1"
  })
  void aGraphFindsTheNearestAndSurvivesARestart(Encoding type, double unit) {
    tester.configure("appendonly", "yes");
    tester.world().advanceMs(200);
    create("i", "HNSW", type, 2, "L2");
    for (int i = 0; i < 400; i++) {
      tester.run("HSET", "k" + i, "v", blob(type, i % 20 * unit, Math.floorDiv(i, 20) * 5 * unit));
    }
    for (String step : List.of("PING", "BGREWRITEAOF")) {
      run(step);
      tester.world().advanceMs(500);
      tester = new CommandTester("appendonly yes", tester.disk().copy());
      assertThat(distances("i", KNN, blob(type, 19 * unit, 50 * unit)).keySet())
          .containsExactly("k219", "k218", "k217");
      tester.node().keyspace().verify();
    }
  }

  @Test
  void float64KeepsDifferencesThatAFloatLoses() {
    Encoding type = Encoding.FLOAT64;
    create("i", "FLAT", type, 1, "L2");
    tester.run("HSET", "a", "v", blob(type, 1 + 2e-10));
    tester.run("HSET", "b", "v", blob(type, 1 + 1e-10));
    assertThat(distances("i", KNN, blob(type, 0)).keySet()).containsExactly("b", "a");
    String range = "@v:[VECTOR_RANGE 1.0000000003 $q]=>{$YIELD_DISTANCE_AS: d}";
    assertThat(distances("i", range, blob(type, 0))).isEqualTo(Map.of("b", 1.0000000002));
  }

  @Test
  void theLargestSumOfBytesDoesNotOverflow() {
    double[] full = new double[32_768];
    Arrays.fill(full, 255);
    create("i", "FLAT", Encoding.UINT8, full.length, "L2");
    tester.run("HSET", "a", "v", "\0".repeat(full.length));
    assertThat(distances("i", KNN, blob(Encoding.UINT8, full))).containsValue(dot(full, full));
  }

  @ParameterizedTest
  @CsvSource({
    "INT8, 128",
    "INT8, 1.5",
    "UINT8, -1",
    "UINT8, 256",
    "FLOAT16, 7e4",
    "BFLOAT16, 1e39"
  })
  void aNumberThatTheTypeCannotHoldKeepsItsKeyOut(Encoding type, String number) {
    create("json", "FLAT", type, 1, "L2");
    run("JSON.SET j $ {\"v\":[" + number + "]}");
    assertThat(run("FT.INFO json")).contains("num_docs\r\n:0", "hash_indexing_failures\r\n:1");
  }

  @ParameterizedTest
  @CsvSource({"FLOAT64, 000000000000f87f", "FLOAT16, 00fc", "BFLOAT16, c07f"})
  void aComponentMustBeFinite(Encoding type, String bits) {
    create("i", "FLAT", type, 1, "L2");
    tester.run("HSET", "a", "v", hex(bits));
    assertThat(run("FT.INFO i")).contains("not finite");
    assertThat(search("i", KNN, hex(bits)).toString()).contains("not finite");
  }
}
