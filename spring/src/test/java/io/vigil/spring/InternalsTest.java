package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

class InternalsTest {
  private static final String PRESENT = "java.util.ArrayList size add() modCount\n";
  private static final String VERSIONS = "Spring Boot 3.5 or later";

  @AutoClose private final Warnings warnings = new Warnings();

  @Test
  void membersThatExistPassSilently() {
    Internals.require("guard", PRESENT);
    assertThat(Internals.allow("speed", PRESENT)).isTrue();
    new JedisAdapter(new JedisConnectionFactory(), null).optimize();
    assertThat(warnings.text()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "java.util.ArrayList add",
        "java.util.ArrayList modCount()",
        "java.util.ArrayList grow()",
        "no.Such x"
      })
  void aMissingMemberStopsAGuardAndTurnsOffAnOptimization(String line) {
    String member = line.replace(' ', '#');
    assertThatThrownBy(() -> Internals.require("guard", PRESENT + line))
        .hasMessageContainingAll("Cannot guard", member, VERSIONS);
    assertThat(Internals.allow("speed", PRESENT + line)).isFalse();
    assertThat(warnings.text()).contains("Turning off speed", member, VERSIONS);
  }

  @Test
  void aClientThatHidesItsAddressStopsTheStart() {
    assertThatThrownBy(() -> Internals.inspect(this, "address")).hasMessageContaining(VERSIONS);
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"2.7.18", "3.1.12", "5.0.0"})
  void anUnsupportedBootStopsTheStart(String version) {
    assertThatThrownBy(() -> Internals.checkBoot(version)).hasMessageContaining(VERSIONS);
  }

  @ParameterizedTest
  @CsvSource({"3.2.0, true", "3.4.9, true", "3.5.0, false", "4.0.0-RC1, false", "4.1.1, false"})
  void anUntestedBootWarns(String version, boolean warns) {
    Internals.checkBoot(version);
    assertThat(warnings.text().contains("not tested")).isEqualTo(warns);
  }
}
