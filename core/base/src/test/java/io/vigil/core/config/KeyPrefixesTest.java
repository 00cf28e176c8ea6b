package io.vigil.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class KeyPrefixesTest {
  private final KeyPrefixes prefixes = new KeyPrefixes("prefixes");

  @Test
  void repeatedAndEmptyWordsAreDropped() {
    assertThat(prefixes.assign(List.of("a::", "", "{b}", "a::"))).isNull();
    assertThat(prefixes.text()).isEqualTo("a:: {b}");
    assertThat(prefixes.assign(List.of(""))).isNull();
    assertThat(prefixes.isSet()).isFalse();
  }

  @Test
  void aRefusedValueChangesNothing() {
    prefixes.assign(List.of("kept:"));
    for (String word : List.of("a*", "a?", "a,b", "a b", "a\n", "'a", "ON", "#", "a".repeat(257))) {
      assertThat(prefixes.assign(List.of("good:", word))).as(word).isNotNull();
    }
    assertThat(prefixes.assign(IntStream.range(0, 65).mapToObj(i -> i + ":").toList()))
        .contains("at most 64");
    assertThat(prefixes.text()).isEqualTo("kept:");
  }
}
