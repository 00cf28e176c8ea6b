package io.vigil.core.sentinel.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigValuesTest {
  @Test
  void integersAreRead() throws SentinelException {
    assertThat(ConfigValues.number("-3")).isEqualTo(-3);
    assertThat(ConfigValues.smallNumber("+06379")).isEqualTo(6379);
  }

  @ParameterizedTest
  @ValueSource(strings = {"5s", "x", "", "180,000", "1e3", "1.5", "4294967298"})
  void nothingIsCutShort(String text) {
    assertThatThrownBy(() -> ConfigValues.smallNumber(text)).isInstanceOf(SentinelException.class);
  }
}
