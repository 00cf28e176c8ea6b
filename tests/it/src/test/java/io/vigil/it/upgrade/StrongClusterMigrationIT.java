package io.vigil.it.upgrade;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("peer")
class StrongClusterMigrationIT extends RollingMigration {
  @ParameterizedTest
  @ValueSource(strings = {"RELEASE_0_2_0", "RELEASE_0_3_0", "RELEASE_0_4_0", "RELEASE_0_5_0"})
  void strongCluster(String origin) throws IOException {
    migrateCluster(program(origin), STRONG, 2);
  }
}
