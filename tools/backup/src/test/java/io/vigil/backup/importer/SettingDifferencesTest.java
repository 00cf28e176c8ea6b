package io.vigil.backup.importer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingDifferencesTest {
  @ParameterizedTest
  @CsvSource({
    "maxmemory-policy, volatile-lru, noeviction, 1",
    "notify-keyspace-events, xE, '', 1",
    "notify-keyspace-events, xE, Ex, 0",
    "notify-keyspace-events, AKE, g$lshzxetKE, 0",
    "client-output-buffer-limit, slave 1 1 1 pubsub 9 9 9, replica 2 2 2 pubsub 9 9 9, 0",
    "client-output-buffer-limit, slave 1 1 1 pubsub 9 9 9, slave 1 1 1 pubsub 8 9 9, 1",
    "bf-error-rate, 0.010000, 0.01, 0",
    "timeout, 300, 3, 1",
    "masterauth, one, other, 0",
    "dir, /a, /b, 0"
  })
  void onlyWhatApplicationsNoticeIsNamed(String name, String source, String target, int lines) {
    assertThat(SettingDifferences.between(Map.of(name, source), Map.of(name, target)))
        .hasSize(lines);
  }

  @Test
  void aSettingIsFoundByItsFormerName() {
    assertThat(
            SettingDifferences.between(
                Map.of("lua-time-limit", "9", "timeout", "1"), Map.of("busy-reply-threshold", "5")))
        .containsExactly(
            "Warning: busy-reply-threshold is \"9\" on the source, but \"5\" on the target.");
  }
}
