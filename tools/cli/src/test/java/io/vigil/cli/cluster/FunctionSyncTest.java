package io.vigil.cli.cluster;

import static io.vigil.cli.cluster.FakeNodes.bulk;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FunctionSyncTest {
  private final FakeNodes nodes = new FakeNodes();
  private final FunctionSync sync = new FunctionSync(nodes.links, nodes.report);
  private Cluster cluster;
  private Node target;

  private static String library(String name, String code) {
    return "*4\r\n" + bulk("library_name") + bulk(name) + bulk("library_code") + bulk(code);
  }

  @BeforeEach
  void twoMastersWithSlots() throws IOException {
    cluster = nodes.cluster(3);
    cluster.nodes.get(0).slots.set(0);
    cluster.nodes.get(1).slots.set(1);
    target = cluster.nodes.get(2);
    nodes
        .answer("a FUNCTION LIST", "*2\r\n" + library("same", "s") + library("changed", "new"))
        .answer("b FUNCTION LIST", "*1\r\n" + library("missing", "m"))
        .answer("c FUNCTION LIST", "*2\r\n" + library("same", "s") + library("changed", "old"));
  }

  @Test
  void anEmptyMasterGetsTheLibrariesOfAllOthersOnce() throws IOException {
    sync.prepare(cluster, target);
    sync.prepare(cluster, target);
    assertThat(nodes.commands("c FUNCTION LOAD"))
        .containsExactly("c FUNCTION LOAD REPLACE new", "c FUNCTION LOAD REPLACE m");
  }

  @Test
  void aServingMasterKeepsItsOwnVersion() throws IOException {
    target.slots.set(2);
    sync.prepare(cluster, target);
    assertThat(nodes.commands("c FUNCTION LOAD")).containsExactly("c FUNCTION LOAD REPLACE m");
    assertThat(nodes.shown()).contains("keeps its own version of library changed");
  }

  @Test
  void aLibraryThatDoesNotLoadStopsTheMove() {
    nodes.answer("c FUNCTION LOAD", "-OOM no room\r\n");
    assertThatThrownBy(() -> sync.prepare(cluster, target)).hasMessage("OOM no room");
  }
}
