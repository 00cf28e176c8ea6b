package io.vigil.it.upgrade;

import io.vigil.it.PreviousRelease;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("peer")
class SentinelMigrationIT extends RollingMigration {
  @ParameterizedTest
  @ValueSource(strings = {"REDIS_8", "VALKEY_9", "0.1.0", PreviousRelease.LATEST})
  void sentinelGroup(String origin) throws IOException {
    migrateGroup(program(origin), SERVER);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.2.0", PreviousRelease.LATEST})
  void strongSentinelGroup(String origin) throws IOException {
    migrateGroup(program(origin), STRONG);
  }
}
