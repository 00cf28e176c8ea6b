package io.vigil.it.upgrade;

import io.vigil.it.PreviousRelease;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("peer")
class StrongClusterMigrationIT extends RollingMigration {
  @ParameterizedTest
  @ValueSource(strings = {"0.2.0", PreviousRelease.LATEST})
  void strongCluster(String origin) throws IOException {
    migrateCluster(program(origin), STRONG, 2);
  }
}
