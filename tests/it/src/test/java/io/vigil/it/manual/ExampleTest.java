package io.vigil.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExampleTest {
  @Test
  void splitsABlockAtItsPrompts() {
    assertThat(Example.parse("$ a \\\n b\n1\n2\n$ c\n"))
        .containsExactly(new Example("a \\\n b", "1\n2\n"), new Example("c", ""));
  }

  @ParameterizedTest
  @CsvSource({
    "OK, OK, true",
    "OK, OK/ERR, false",
    "'', ERR, false",
    "3 of 3 nodes, 2 of 3 nodes, false",
    "lag  1.2 MiB, lag 0 B, true",
    "lag 1.2 MiB, lag -, false",
    "offset:902114, offset:7, true",
    ".../b/..., a/a/b, true",
    ".../b, ab, false",
    "a ..., a b c, true",
    "a ..., a b/c, false"
  })
  void allowsOnlyWhatVariesBetweenRuns(String shown, String actual, boolean matches) {
    Example example = new Example("", shown.replace('/', '\n'));
    assertThat(example.match(actual.replace('/', '\n')).isPresent()).isEqualTo(matches);
  }

  @Test
  void findsTheRealIds() {
    assertThat(new Example("", "event 24d7bd74-90211466").match("event 0a1b2c3d-17"))
        .contains(Map.of("24d7bd74-90211466", "0a1b2c3d-17"));
  }
}
