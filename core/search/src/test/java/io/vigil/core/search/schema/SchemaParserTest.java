package io.vigil.core.search.schema;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Arguments;
import io.vigil.core.spec.CommandError;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaParserTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SCHEMA t TEXT g TAG n NUMERIC SORTABLE p GEO NOINDEX",
        "on json prefix 2 a: b: stopwords 2 The x score 0.5 schema $.a as a tag $.b tag separator"
            + " ;",
        "STOPWORDS 0 SCHEMA t TEXT WEIGHT 2.5 NOSTEM INDEXEMPTY INDEXMISSING SORTABLE UNF",
        "SCHEMA t TEXT weight AS w NUMERIC sortable AS s TAG CASESENSITIVE WITHSUFFIXTRIE",
        "SCHEMA v VECTOR FLAT 8 TYPE FLOAT32 DIM 3 DISTANCE_METRIC IP BLOCK_SIZE 9",
        "SCHEMA v VECTOR HNSW 10 TYPE FLOAT32 DIM 3 DISTANCE_METRIC COSINE M 5 EPSILON 0.3"
      })
  void theStoredFormParsesToAnEqualSchema(String definition) {
    Schema schema = Schemas.of(definition);
    Arguments stored = Arguments.of(schema.toArguments().toArray(String[]::new));
    assertThat(SchemaParser.create(stored).schema()).isEqualTo(schema);
  }

  @Test
  void defaultsAreThoseOfRedis() {
    String vector = " TYPE FLOAT32 DIM 3 DISTANCE_METRIC L2";
    assertThat(
            String.join(
                " ", Schemas.of("SCHEMA t TEXT g TAG v VECTOR HNSW 6" + vector).toArguments()))
        .isEqualTo(
            "FT.CREATE idx ON HASH PREFIX 1  SCORE 1 SCHEMA t AS t TEXT WEIGHT 1 g AS g TAG"
                + " SEPARATOR , v AS v VECTOR HNSW 14"
                + vector
                + " M 16 EF_CONSTRUCTION 200 EF_RUNTIME 10 EPSILON 0.01");
  }

  @Test
  void alterAppendsFields() {
    Arguments alter = Arguments.of("FT.ALTER", "idx", "SCHEMA", "ADD", "n", "NUMERIC");
    Schema altered = SchemaParser.alter(Schemas.of("SCHEMA t TEXT"), alter);
    assertThat(altered).isEqualTo(Schemas.of("SCHEMA t TEXT n NUMERIC"));
    assertThatThrownBy(() -> SchemaParser.alter(altered, alter))
        .hasMessageContaining("Duplicate field");
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          ON HASH, No schema found
          ON SET SCHEMA t TEXT, ON takes HASH or JSON
          PREFIX 5 a, none provided
          PREFIX 1025 a, from 0 to 1024
          SCHEMA, Fields arguments are missing
          SCHEMA t, does not have a type
          SCHEMA t BLOB, Invalid field type
          SCHEMA t TAG SEPARATOR ab, single character
          SCHEMA v VECTOR FLAT 4 TYPE FLOAT32 DIM 3, without specifying DISTANCE_METRIC
          SCHEMA v VECTOR FLAT 2 DIM 32769, from 1 to 32768
          SCHEMA v VECTOR FLAT 2 M 4, algorithm FLAT: M
          SCHEMA v VECTOR FLAT 2 TYPE Q8, Bad arguments for vector TYPE
          SCHEMA v VECTOR SVS-VAMANA 0, SVS-VAMANA is not supported
          SCHEMA s GEOSHAPE, GEOSHAPE is not supported
          SCHEMA t TEXT PHONETIC dm:en, PHONETIC is not supported
          LANGUAGE german SCHEMA t TEXT, LANGUAGE german is not supported
          FILTER @a>1 SCHEMA t TEXT, FILTER is not supported
          """)
  void refuses(String definition, String error) {
    assertThatThrownBy(() -> Schemas.of(definition))
        .isInstanceOf(CommandError.class)
        .hasMessageContaining(error);
  }

  @Test
  void limitsFieldsAndNames() {
    String fields =
        IntStream.range(0, SchemaParser.MAX_FIELDS)
            .mapToObj(i -> " f" + i + " TAG")
            .collect(joining());
    assertThat(Schemas.of("SCHEMA" + fields).fields()).hasSize(SchemaParser.MAX_FIELDS);
    refuses("SCHEMA x TAG" + fields, "too many fields");
    refuses("SCHEMA " + "x".repeat(SchemaParser.MAX_NAME_BYTES + 1) + " TAG", "too many bytes");
  }
}
