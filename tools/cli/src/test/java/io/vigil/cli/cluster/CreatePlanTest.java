package io.vigil.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The expected plans are those of redis-cli 7.0.15. */
class CreatePlanTest {

  private static String text(CreatePlan plan) {
    String shares =
        plan.shares().stream()
            .map(share -> share.master().id + share.first() + "-" + share.last())
            .collect(Collectors.joining(" "));
    String extra = plan.extra() == null ? "" : " + " + text(plan.extra());
    return (shares + " | " + text(plan.replicas()) + extra).trim();
  }

  private static String text(List<CreatePlan.Pair> pairs) {
    return pairs.stream()
        .map(pair -> pair.replica().id + ">" + pair.master().id)
        .collect(Collectors.joining(" "));
  }

  @Test
  void slotsAreSharedEvenly() {
    assertThat(text(CreatePlan.of(Nodes.at("h:1", "h:2", "h:3"), 0)))
        .isEqualTo("a0-5460 b5461-10922 c10923-16383 |");
    assertThat(text(CreatePlan.of(Nodes.at("h:1", "h:2", "h:3", "h:4", "h:5"), 0)))
        .isEqualTo("a0-3276 b3277-6553 c6554-9829 d9830-13106 e13107-16383 |");
  }

  @Test
  void replicasStandOnOtherHosts() {
    List<Node> nodes = Nodes.at("x:1", "x:2", "y:1", "y:2", "z:1", "z:2");
    CreatePlan plan = CreatePlan.of(nodes, 1);
    assertThat(text(plan)).isEqualTo("a0-5460 c5461-10922 e10923-16383 | d>a f>c b>e");
    assertThat(new AntiAffinity(nodes).score(plan.masterByReplica())).isZero();
  }

  @Test
  void replicasStandInOtherZones() {
    for (String zones : List.of("aabbcc", "abcabc", "aaabbb", "aaabbc", "aabbccc", "aaabbbccc")) {
      for (String host : List.of("same:", "host%d:")) {
        List<Node> nodes =
            Nodes.at(
                IntStream.rangeClosed(1, zones.length())
                    .mapToObj(i -> host.formatted(i) + i)
                    .toArray(String[]::new));
        nodes.forEach(node -> node.zone = "" + zones.charAt(nodes.indexOf(node)));
        CreatePlan plan = CreatePlan.of(nodes, zones.length() / 3 - 1);
        Map<Node, Node> best =
            new AntiAffinity(nodes).improve(plan.masterByReplica(), new Random(1));
        assertThat(best)
            .as(zones)
            .noneSatisfy((replica, master) -> assertThat(replica.zone).isEqualTo(master.zone));
        assertThat(plan.shares().stream().map(share -> share.master().zone).distinct())
            .hasSize((int) zones.chars().distinct().count());
      }
    }
  }

  @Test
  void anAddedReplicaGoesToAMasterInAnotherZone() {
    Cluster cluster = Nodes.withSlots(1, 1, 1);
    cluster.nodes.forEach(node -> node.zone = node.id);
    cluster.byId("b").replicas = 2;
    cluster.byId("c").replicas = 1;
    Node replica = Nodes.at("h:1").getFirst();
    assertThat(cluster.masterFor(replica, null).id).isEqualTo("a");
    replica.zone = "a";
    assertThat(cluster.masterFor(replica, null).id).isEqualTo("c");
  }

  @Test
  void nodesLeftOverBecomeReplicasToo() {
    List<Node> nodes = Nodes.at("h:1", "h:2", "h:3", "h:4", "h:5", "h:6", "h:7");
    assertThat(text(CreatePlan.of(nodes, 1)))
        .isEqualTo("a0-5460 b5461-10922 c10923-16383 | e>a f>b g>c + d>a");
  }
}
