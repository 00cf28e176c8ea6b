package io.vigil.core.type.vectorset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Rng;
import io.vigil.core.keyspace.Item;
import io.vigil.core.spec.CommandError;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FilterTest {
  private static final String JSON =
      """
      {"o": {"n": ["}"]}, "n": 5, "s": "hello", "d": "5", "t": true, "z": null, "a": [1, "x", [2]],
       "u": "\\u00e9\\n", "a-b": 1}\
      """;

  private static boolean matches(String filter, String json) {
    return FilterParser.parse(filter)
        .matches(new Item().text(json.getBytes(StandardCharsets.ISO_8859_1), 0, json.length()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ".n -1 == 4",
        "2**3**2 == 512",
        "1 + 2 * 3 % 4 == 3",
        "1 or 0 and 0",
        ".d == 5",
        ".t == 1",
        ".z == null",
        "'ell' in .s",
        "'x' in .a",
        ".n in [4, '5']",
        ".a-b",
        "not not 1e-2",
        ".u == '\303\251\\n'"
      })
  void accepts(String filter) {
    assertThat(matches(filter, JSON)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1 or .missing",
        "!.missing",
        ".o",
        ".z == 0",
        "2 in .a",
        "not 1 == 2",
        ".d == '5.0'",
        "''"
      })
  void rejects(String filter) {
    assertThat(matches(filter, JSON)).isFalse();
  }

  @Test
  void limitsSizeNestingAndWork() {
    for (String opening : List.of("(", "!", "2**")) {
      assertThatThrownBy(() -> matches(opening.repeat(50_000) + "1", JSON))
          .hasMessageContaining("nested deeper");
    }
    assertThat(matches("1+".repeat(100_000) + "1", JSON)).isTrue();
    assertThatThrownBy(() -> matches("1+".repeat(200_000) + "1", JSON))
        .hasMessageContaining("256 KiB");
    assertThat(matches(".a", "{\"a\":" + "[".repeat(100_000))).isFalse();
    String large = "{\"s\":\"" + "a".repeat(1 << 20) + "\"}";
    for (String filter : List.of(".s+".repeat(1000) + "1", "'" + "a".repeat(9999) + "b' in .s")) {
      assertThatThrownBy(() -> matches(filter, large)).hasMessageContaining("too costly");
    }
  }

  @Test
  void randomInputGivesAnAnswerOrASyntaxError() {
    long seed = System.nanoTime();
    System.out.println("FilterTest seed " + seed);
    Rng rng = new Rng(seed);
    String[] tokens =
        ".n .s .a .u .z 1 -2 1e . ( ) [ ] , ' \" \\ \\u12 'x' ! in == < ** / and null \377 { } :"
            .split(" ");
    int answered = 0;
    for (int round = 0; round < 100_000; round++) {
      StringBuilder filter = new StringBuilder();
      StringBuilder json = new StringBuilder(JSON);
      for (int left = rng.nextInt(7); left >= 0; left--) {
        filter.append(tokens[rng.nextInt(tokens.length)]).append(" ".repeat(rng.nextInt(2)));
        json.insert(rng.nextInt(json.length()), tokens[rng.nextInt(tokens.length)]);
      }
      try {
        matches(filter.toString(), json.substring(0, Math.min(json.length(), rng.nextInt(300))));
        answered++;
      } catch (CommandError error) {
        assertThat(error.text()).startsWith("ERR syntax error in FILTER");
      }
    }
    assertThat(answered).isGreaterThan(1000);
  }
}
