package io.vigil.it.upgrade;

import io.vigil.it.PreviousRelease;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("peer")
class ClusterMigrationIT extends RollingMigration {
  @ParameterizedTest
  @ValueSource(strings = {"REDIS_8", "VALKEY_9", PreviousRelease.LATEST})
  void cluster(String origin) throws IOException {
    migrateCluster(program(origin), SERVER, 1);
  }
}
