package io.vigil.core.search.aggregate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.RedisVersion;
import io.vigil.core.spec.CommandError;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExpressionTest {
  private static String evaluate(String text) {
    Object value =
        ExpressionParser.parse(text, List.of("n", "s", "missing")::indexOf, RedisVersion.V7)
            .evaluate(new Object[] {3.0, "Hello", null}, new CountingMeter());
    return value instanceof Double ? Values.text(value) : value.toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " -> ",
      textBlock =
          """
          1 + @n * 2 ^ 2 - 7 % 4 -> 10
          1 / @n -> 0.333333333333
          1.5e-7 -> 1.5e-07
          @n > 2 && !(@s == "x") || @missing -> 1
          @n < "10" -> 1
          case(exists(@missing), @missing, NULL) -> NULL
          log2(8) + floor(-0.5) + sqrt(abs(-4)) -> 4
          format("%s%%%s", upper(@s), lower(substr(@s, 0, -3))) -> HELLO%he
          contains("aaab", "aa") + strlen(@s) + startswith(@s, "He") -> 8
          split("a, b,,c") -> [a, b, c]
          geodistance("0,0", 0, 1) -> 111226.3
          timefmt(month(1709210096)) -> 2024-02-01T00:00:00Z
          parsetime("29 Feb 2024 12:34:56", "%d %b %Y %T") -> 1709210096
          parsetime("2023-02-30", "%F") -> NULL
          """)
  void evaluates(String text, String expected) {
    assertThat(evaluate(text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " -> ",
      textBlock =
          """
          1 + -> Syntax error at offset 3
          "open -> Syntax error
          nope(1) -> Unknown function name
          abs(1, 2) -> Invalid number of arguments
          @s + 1 -> Could not convert
          @missing -> consider using EXISTS
          format("%s") -> Not enough arguments
          matched_terms() -> matched_terms is not supported
          timefmt(0, "%U") -> %U is not supported
          """)
  void refuses(String text, String error) {
    assertThatThrownBy(() -> evaluate(text))
        .isInstanceOf(CommandError.class)
        .hasMessageContaining(error);
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "!", "-", "abs(", "1^", "1+"})
  void limitsSizeAndNesting(String repeated) {
    refuses(repeated.repeat(10_000) + "1", "an expression is limited");
  }
}
