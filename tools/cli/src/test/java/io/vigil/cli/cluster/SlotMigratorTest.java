package io.vigil.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlotMigratorTest {
  private final FakeNodes nodes = new FakeNodes();
  private final List<Long> pauses = new ArrayList<>();

  private static String move(String target, String state, String message) {
    return "*6\r\n"
        + FakeNodes.bulk("target_node")
        + FakeNodes.bulk(target)
        + FakeNodes.bulk("state")
        + FakeNodes.bulk(state)
        + FakeNodes.bulk("message")
        + FakeNodes.bulk(message);
  }

  private void move(Cluster cluster) throws IOException {
    new SlotMigrator(nodes.links, nodes.report, pauses::add)
        .move(cluster.nodes.get(0), cluster.nodes.get(1), List.of(1, 2, 3, 7));
  }

  @Test
  void waitsForTheNewestMoveToThatNode() throws IOException {
    String older = move("b", "success", "");
    nodes.answer(
        "a CLUSTER GETSLOTMIGRATIONS",
        "*3\r\n" + move("c", "failed", "") + move("b", "replicating", "") + older,
        "*3\r\n" + move("c", "failed", "") + move("b", "success", "") + older);
    Cluster cluster = nodes.cluster(2);
    cluster.nodes.get(0).slots.set(0, 9);
    move(cluster);
    assertThat(pauses).hasSize(1);
    assertThat(nodes.commands("a CLUSTER MIGRATESLOTS"))
        .containsExactly("a CLUSTER MIGRATESLOTS SLOTSRANGE 1 3 7 7 NODE b");
    assertThat(cluster.nodes.get(0).slots).hasToString("{0, 4, 5, 6, 8}");
    assertThat(cluster.nodes.get(1).slots).hasToString("{1, 2, 3, 7}");
  }

  @Test
  void tellsWhyItHasFailed() throws IOException {
    nodes.answer("a CLUSTER GETSLOTMIGRATIONS", "*1\r\n" + move("b", "failed", "no memory"));
    Cluster cluster = nodes.cluster(2);
    assertThatThrownBy(() -> move(cluster))
        .isInstanceOf(Refusal.class)
        .hasMessage("The migration has failed: no memory");
    assertThat(cluster.nodes.get(1).slots.isEmpty()).isTrue();
  }
}
