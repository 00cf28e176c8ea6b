package io.vigil.core.search.schema;

import static io.vigil.core.rdb.ModuleRecords.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RedisDefinitionsTest {
  private static List<RedisDefinitions.Definition> parse(byte[] record) {
    return RedisDefinitions.parse(record, Analysis.DEFAULT, Omission::refuse);
  }

  @ParameterizedTest
  @CsvSource({
    "23, 1024 1024, 1024 8 100 20, '', 0.01",
    "24, 1024 1024, 1024 8 100 20, 0, 0.01",
    "25, '', 8 100 20 0.5, 0, 0.5",
    "26, '', 8 100 20 0.5, 0, 0.5",
    "27, '', 8 100 20 0.5 1, 0, 0.5",
    "28, '', 8 100 20 0.5 0 0 1, 0, 0.5",
    "29, '', 8 100 20 0.5 0 0 1, 0, 0.5"
  })
  void readsEveryEncodingAndRefusesItsTruncations(
      int version, String flat, String hnsw, String indexAll, String epsilon) {
    byte[] record =
        record(
            version,
            String.join(
                " ",
                "1 idx! 91 6",
                "t! 1 title! 1 3 0 0 2.0",
                "g! 0 8 768 -1 3 ;",
                "n! 0 2 0 -1",
                "p! 0 4 4 -1",
                "f! 0 16 0 -1 12 0 0 3 1 0 " + flat,
                "h! 0 16 0 -1 16 2 1 1024 0 4 2 0 " + hnsw,
                "HASH! 2 a:! b:! 0 0 0 0 0.5 0 " + indexAll,
                "1 stop 0 1 alias!"));
    Schema expected =
        Schemas.of(
            "PREFIX 2 a: b: SCORE 0.5 STOPWORDS 1 stop SCHEMA title AS t TEXT WEIGHT 2 NOSTEM"
                + " SORTABLE g TAG SEPARATOR ; CASESENSITIVE INDEXEMPTY INDEXMISSING n NUMERIC p"
                + " GEO NOINDEX f VECTOR FLAT 6 TYPE FLOAT32 DIM 3 DISTANCE_METRIC IP h VECTOR HNSW"
                + " 14 TYPE FLOAT32 DIM 4 DISTANCE_METRIC COSINE M 8 EF_CONSTRUCTION 100 EF_RUNTIME"
                + " 20 EPSILON "
                + epsilon);
    assertThat(parse(record))
        .containsExactly(new RedisDefinitions.Definition(expected, List.of("alias")));
    for (int length = 0; length < record.length; length++) {
      byte[] truncated = Arrays.copyOf(record, length);
      assertThatThrownBy(() -> parse(truncated)).hasMessageContaining("damaged");
    }
  }

  @Test
  void aJsonTagHasNoSeparator() {
    byte[] record = record(24, "1 idx! 83 1 g! 1 $.g! 8 0 -1 6 ! JSON! 1 ! 0 0 0 0 1.0 0 0 0 0");
    assertThat(parse(record).getFirst().schema())
        .isEqualTo(Schemas.of("ON JSON SCHEMA $.g AS g TAG"));
  }

  @Test
  void anyEncodingWithoutIndexesLoads() {
    assertThat(parse(record(99, "0"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, FLOAT64", "2, BFLOAT16", "3, FLOAT16", "4, INT8", "5, UINT8"})
  void readsEachVectorType(int number, String name) {
    String values =
        "1 idx! 83 1 v! 0 16 0 -1 8 0 " + number + " 4 0 0 HASH! 1 ! 0 0 0 0 1.0 0 0 0 0";
    assertThat(parse(record(26, values)).getFirst().schema().toArguments())
        .containsSequence("TYPE", name, "DIM", "4");
  }

  @ParameterizedTest
  @ValueSource(ints = {22, 30})
  void refusesUnknownEncodings(int version) {
    assertThatThrownBy(() -> parse(record(version, "1 idx! 83")))
        .hasMessageContaining("encoding version " + version + " is not supported");
  }

  @ParameterizedTest
  @CsvSource({
    "339 1 n! 0 2 0 -1 HASH! 0 0 0 0 0 1.0 0 0 1 car! 2 g1! g2!, FT.SYNUPDATE",
    "595 1 n! 0 2 0 -1 HASH! 0 0 0 0 0 1.0 0 0, TEMPORARY",
    "83 1 s! 0 32 0 -1 1 HASH! 0 0 0 0 0 1.0 0 0, GEOSHAPE",
    "83 1 t! 0 1 8 -1 0 1.0 HASH! 0 0 0 0 0 1.0 0 0, PHONETIC",
    "83 1 v! 0 16 0 -1 8 2 3 9 0 2 0 0 0 32 200 0 10 0.01 HASH! 0 0 0 0 0 1.0 0 0, SVS-VAMANA",
    "83 1 n! 0 2 0 -1 HASH! 0 1 @n>1! 0 0 0 1.0 0 0, FILTER",
    "83 1 n! 0 2 0 -1 HASH! 0 0 0 1 s! 0 1.0 0 0, SCORE_FIELD",
    "83 1 n! 0 2 0 -1 HASH! 0 0 0 0 0 1.0 9 0, LANGUAGE german"
  })
  void namesWhatItCannotLoadAndReadsOn(String values, String feature) {
    String next = " next! 83 1 t! 0 1 0 -1 0 1.0 HASH! 1 ! 0 0 0 0 1.0 4 0 0 0";
    List<Omission> omissions = new ArrayList<>();
    byte[] record = record(26, "2 idx! " + values + " 0 0" + next);
    assertThat(RedisDefinitions.parse(record, Analysis.DEFAULT, omissions::add))
        .singleElement()
        .matches(each -> each.schema().analysis().isChinese());
    assertThat(omissions)
        .map(Omission::text)
        .containsExactly("index \"idx\": " + feature + " is not supported");
  }

  @Test
  void onlyADictionaryWithWordsIsAnObstacle() {
    assertThat(parse(record("scdtype00", 1, "2 a! 0 b! 0"))).isEmpty();
    assertThatThrownBy(() -> parse(record("scdtype00", 1, "2 a! 0 b! 1 word! 1.0")))
        .hasMessageContainingAll("FT.DICTDEL", "vigil-skip-unsupported-indexes");
  }
}
