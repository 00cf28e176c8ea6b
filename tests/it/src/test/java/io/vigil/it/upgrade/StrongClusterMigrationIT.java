package io.vigil.it.upgrade;

import io.vigil.it.PreviousRelease;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("peer")
class StrongClusterMigrationIT extends RollingMigration {
  @Test
  void strongCluster() throws IOException {
    migrateCluster(program(PreviousRelease.LATEST), STRONG, 2);
  }
}
