package io.vigil.core.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class VersionTest {
  @Test
  void lineNamesBothVersions() {
    assertThat(Version.line()).isEqualTo("vigil " + Version.VIGIL + " (answers as Redis 8.8.0)");
  }

  /** Clients compare the version that Redis announces number by number. */
  @Test
  void redisVersionIsThreeNumbers() {
    assertThat(Version.REDIS).matches("\\d+\\.\\d+\\.\\d+");
    assertThat(Version.number(Version.REDIS)).isEqualTo(0x0007_0204);
  }
}
