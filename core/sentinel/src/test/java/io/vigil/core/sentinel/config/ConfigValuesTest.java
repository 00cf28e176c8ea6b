package io.vigil.core.sentinel.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ConfigValuesTest {
  @Test
  void numbersAreReadAsFarAsTheirDigitsGo() {
    assertThat(ConfigValues.number("12ms")).isEqualTo(12);
    assertThat(ConfigValues.number("-3")).isEqualTo(-3);
    assertThat(ConfigValues.number("x")).isZero();
  }
}
