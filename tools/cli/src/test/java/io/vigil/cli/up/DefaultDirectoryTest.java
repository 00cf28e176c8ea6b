package io.vigil.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DefaultDirectoryTest {
  @TempDir Path base;

  private void storeByPort(int primaries) throws IOException {
    Path directory = Files.createDirectory(base.resolve("6379"));
    Files.writeString(
        directory.resolve("group.properties"), "port=6379\ncluster=" + primaries + "\n");
  }

  @Test
  void theDefaultIsTheGroupUnlessAnEarlierReleaseHasUsedThePort() throws IOException {
    assertThat(DefaultDirectory.choose(base, 6379, -1, -1, false)).hasFileName("6379-sentinel");
    storeGroup("6379-sentinel");
    assertThat(DefaultDirectory.forAnyMode(base, 6379)).hasFileName("6379-group");
    storeGroup("6379-group");
    storeByPort(1);
    assertThat(DefaultDirectory.forAnyMode(base, 6379)).hasFileName("6379");
  }

  @Test
  void aSelfManagedGroupHasItsOwnDirectory() {
    assertThat(DefaultDirectory.choose(base, 6379, -1, -1, true)).hasFileName("6379-group");
    assertThat(DefaultDirectory.choose(base, 6379, -1, 2, true)).hasFileName("6379-shards-2");
  }

  @Test
  void shardsResizeTheOnlyDirectoryThatTheyCanMean() throws IOException {
    storeGroup("6379-group");
    assertThat(DefaultDirectory.choose(base, 6379, -1, 3, true)).hasFileName("6379-shards-3");
    Files.writeString(base.resolve("6379-group/group.properties"), "shards=2\n");
    assertThat(DefaultDirectory.choose(base, 6379, -1, 3, true)).hasFileName("6379-group");
    storeGroup("6379-shards-2");
    assertThat(DefaultDirectory.choose(base, 6379, -1, 3, true)).hasFileName("6379-shards-2");
    assertThat(DefaultDirectory.choose(base, 6379, -1, -1, true)).hasFileName("6379-group");
    storeGroup("6379-shards-4");
    assertThat(DefaultDirectory.choose(base, 6379, -1, 4, true)).hasFileName("6379-shards-4");
    assertThat(DefaultDirectory.choose(base, 6379, -1, 3, true)).hasFileName("6379-shards-3");
  }

  @Test
  void shardsWithAStandbyLeaveThePlainSitesAlone() throws IOException {
    storeGroup("6379-sites");
    assertThat(DefaultDirectory.forSites(base, 6379, -1)).hasFileName("6379-sites");
    assertThat(DefaultDirectory.forSites(base, 6379, 2)).hasFileName("6379-sites-shards-2");
    Files.writeString(base.resolve("6379-sites/group.properties"), "shards=2\n");
    assertThat(DefaultDirectory.forSites(base, 6379, 2)).hasFileName("6379-sites");
  }

  private void storeGroup(String name) throws IOException {
    Files.createFile(Files.createDirectory(base.resolve(name)).resolve("group.properties"));
  }

  @Test
  void aClusterLeavesTheSentinelGroupsDirectoryAlone() throws IOException {
    assertThat(DefaultDirectory.choose(base, 6379, 3, -1, false)).hasFileName("6379-cluster-3");
    storeByPort(1);
    assertThat(DefaultDirectory.choose(base, 6379, 3, -1, false)).hasFileName("6379-cluster-3");
    assertThat(DefaultDirectory.choose(base, 6379, -1, -1, false)).hasFileName("6379");
  }

  @Test
  void aClusterStoredByTheFirstReleaseIsResumed() throws IOException {
    storeByPort(3);
    assertThat(DefaultDirectory.choose(base, 6379, 3, -1, false)).hasFileName("6379");
    assertThat(DefaultDirectory.choose(base, 6379, 4, -1, false)).hasFileName("6379-cluster-4");
  }
}
