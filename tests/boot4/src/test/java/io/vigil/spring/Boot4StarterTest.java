package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;

@Tag("extended")
class Boot4StarterTest extends StarterTest {
  @Test
  void theApplicationsVersionOfBootWins() {
    assertThat(SpringBootVersion.getVersion()).startsWith("4.");
  }
}
