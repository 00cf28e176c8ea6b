package io.vigil.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.InfoFields;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClientChecksTest {
  @Test
  void eachLibraryWithAShortTimeoutIsNamedOnce() {
    String clients =
        "id=1 name=jedis lib-name=Lettuce\nid=2 lib-name=GlidePy\nid=3 lib-name=GlideJava\nid=4\n";
    assertThat(ClientChecks.notes(clients)).singleElement().asString().contains("GLIDE", "250 ms");
  }

  @Test
  void abandonedWritesAreAddedUpWithTheSettingThatStopsResending() {
    List<InfoFields> nodes =
        Stream.of("go-redis=2,unnamed=7", "", "unnamed=2,phpredis=1")
            .map(counts -> InfoFields.parse("vigil_abandoned_writes_by_library:" + counts))
            .toList();
    assertThat(ClientChecks.abandonedWrites(nodes))
        .satisfiesExactly(
            note -> assertThat(note).contains(": 2 (library: go-redis)", "MaxRetries: -1"),
            note -> assertThat(note).contains(": 1 (library: phpredis)", "retries off"),
            note -> assertThat(note).contains(": 9 ", "redis-rb", "reconnect_attempts: 0"));
  }
}
