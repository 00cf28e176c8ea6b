package io.vigil.it.upgrade;

import io.vigil.it.PreviousRelease;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("peer")
class SentinelMigrationIT extends RollingMigration {
  @ParameterizedTest
  @ValueSource(strings = {"REDIS_8", "VALKEY_9", PreviousRelease.LATEST})
  void sentinelGroup(String origin) throws IOException {
    migrateGroup(program(origin), SERVER);
  }

  @Test
  void strongSentinelGroup() throws IOException {
    migrateGroup(program(PreviousRelease.LATEST), STRONG);
  }
}
