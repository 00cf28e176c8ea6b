package io.vigil.it.upgrade;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("peer")
class ClusterMigrationIT extends RollingMigration {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "REDIS_8",
        "VALKEY_9",
        "RELEASE_0_1_0",
        "RELEASE_0_2_0",
        "RELEASE_0_3_0",
        "RELEASE_0_4_0",
        "RELEASE_0_5_0"
      })
  void cluster(String origin) throws IOException {
    migrateCluster(program(origin), SERVER, 1);
  }
}
