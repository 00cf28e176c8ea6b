package io.vigil.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AntiAffinityTest {

  @Test
  void aReplicaBesideItsMasterIsWorst() {
    List<Node> nodes = Nodes.at("x:1", "x:2", "y:1", "y:2");
    Node a = nodes.get(0);
    AntiAffinity affinity = new AntiAffinity(nodes);
    assertThat(affinity.score(Map.of(nodes.get(1), a))).isEqualTo(AntiAffinity.WITH_MASTER);
    assertThat(affinity.score(Map.of(nodes.get(2), a))).isZero();
    assertThat(affinity.score(Map.of(nodes.get(2), a, nodes.get(3), a))).isEqualTo(2);
  }

  @Test
  void replicasChangeMastersUntilNoHostHasDataTwice() {
    List<Node> nodes = Nodes.at("x:1", "y:1", "z:1", "x:2", "y:2", "z:2");
    Map<Node, Node> worst =
        Map.of(nodes.get(3), nodes.get(0), nodes.get(4), nodes.get(1), nodes.get(5), nodes.get(2));
    AntiAffinity affinity = new AntiAffinity(nodes);
    assertThat(affinity.score(worst)).isEqualTo(3 * AntiAffinity.WITH_MASTER);

    Map<Node, Node> better = affinity.improve(worst, new Random(1));

    assertThat(affinity.score(better)).isZero();
    assertThat(better.values()).containsExactlyInAnyOrderElementsOf(worst.values());
  }

  @Test
  void oneReplicaHasNobodyToChangeWith() {
    List<Node> nodes = Nodes.at("x:1", "x:2");
    Map<Node, Node> only = Map.of(nodes.get(1), nodes.get(0));
    assertThat(new AntiAffinity(nodes).improve(only, new Random(1))).isEqualTo(only);
  }
}
