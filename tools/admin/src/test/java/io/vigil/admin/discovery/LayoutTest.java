package io.vigil.admin.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.vigil.admin.client.Address;
import io.vigil.core.base.Generations;
import io.vigil.core.observe.InfoFields;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LayoutTest {
  private static final String FOLLOWS = "role:slave master_link_status:up master_replid:";

  private final Layout group = new GroupLayout(List.of(new Address.Tcp("n", 1)), Set.of());

  private static Sample node(int port, String fields, String... clusterLines) {
    InfoFields info = InfoFields.parse(("run_id:" + port + " " + fields).replace(' ', '\n'));
    String nodes = clusterLines.length == 0 ? "" : String.join("\n", clusterLines) + "\n";
    return new Sample(new Address.Tcp("n", port), 0, info, nodes, null);
  }

  private static Sample primary(int port, String history, String previous) {
    return node(port, "role:master master_replid:" + history + " master_replid2:" + previous);
  }

  private static List<String> primaries(Layout layout, Sample... samples) throws IOException {
    return layout.primaries(List.of(samples), 0).stream()
        .map(each -> each.address() + (each.sample() == null ? " down" : ""))
        .toList();
  }

  @Test
  void theReplicasDecideBetweenTwoPrimaries() throws IOException {
    Sample old = primary(1, "a", "z");
    assertThat(primaries(group, old, node(2, FOLLOWS + "a"))).containsExactly("n:1");
    Sample promoted = primary(2, "b", "a");
    assertThat(primaries(group, old, promoted, node(3, FOLLOWS + "a"))).containsExactly("n:1");
    assertThat(primaries(group, old, promoted, node(3, FOLLOWS + "b"))).containsExactly("n:2");
    assertThat(primaries(group, old)).containsExactly("n:2 down");
  }

  @Test
  void aWitnessLeadsToThePrimaryButIsNoMember() throws IOException {
    Sample witness = node(1, FOLLOWS + "a master_host:n master_port:2 vigil_group_is_witness:1");
    List<Sample> copies = List.of(primary(2, "a", "z"), node(3, FOLLOWS + "a"));
    List<Sample> all = List.of(witness, copies.get(0), copies.get(1));
    group.primaries(all, 0); // The first poll learns the history.
    assertThat(group.primaries(all, 0).getFirst().members()).isEqualTo(copies);
  }

  @Test
  void aForcedPromotionOutweighsTheOldPrimarysReplicas() throws IOException {
    String serves = "role:master vigil_voters:3 vigil_consensus_state:serving vigil_group_id:g ";
    Sample old = node(1, serves + "master_replid:a master_replid2:z");
    Sample forced =
        node(2, serves + "master_replid:b master_replid2:a vigil_group_last_loss_epoch:9");
    assertThat(primaries(group, old)).containsExactly("n:1");
    assertThat(primaries(group, old, forced, node(3, FOLLOWS + "a"))).containsExactly("n:2");
    assertThat(primaries(group, old, node(3, FOLLOWS + "a"))).containsExactly("n:2 down");
  }

  @Test
  void noShardIsFollowedBackToAnOverruledPrimary() throws IOException {
    Layout shards =
        new ShardsLayout(
            new GroupLayout(List.of(new Address.Tcp("n", 1)), Set.of()), new Generations());
    Sample first =
        node(
            1,
            "role:master vigil_shard_id:a vigil_shards_member0:id=a,nodes=n:1"
                + " vigil_shards_member1:id=b,nodes=n:2");
    String second = "master_replid:b master_replid2:y vigil_shard_id:b vigil_group_id:b ";
    Sample old = node(2, second + "role:master");
    Sample promoted = node(3, second + "vigil_group_last_loss_epoch:" + (1L << 50));
    assertThat(primaries(shards, first, old)).containsExactly("n:1", "n:2");
    assertThat(primaries(shards, first, old, promoted)).containsExactly("n:1", "n:2 down");
    assertThat(primaries(shards, first, old)).containsExactly("n:1", "n:2 down");
  }

  @Test
  void theSamplesOfARemovedShardAreReleased() throws IOException {
    Layout shards =
        new ShardsLayout(
            new GroupLayout(List.of(new Address.Tcp("n", 1)), Set.of()), new Generations());
    String alone = "role:master vigil_shard_id:a vigil_shards_member0:id=a,nodes=n:1";
    Sample[] both = {
      node(1, alone + " vigil_shards_member1:id=b,nodes=n:2"),
      node(2, "role:master master_replid:b master_replid2:y vigil_shard_id:b")
    };
    assertThat(primaries(shards, both)).containsExactly("n:1", "n:2");
    WeakReference<Sample> removed = new WeakReference<>(both[1]);
    both[1] = null;

    assertThat(primaries(shards, node(1, alone))).containsExactly("n:1", "n:2 down");
    assertThat(shards.primaries(List.of(node(1, alone)), 100_000)).hasSize(1);
    System.gc();

    assertThat(removed.get()).isNull();
    assertThat(shards.members()).hasSize(1);
  }

  @Test
  void aStrangerAtAMembersAddressIsNotFollowed() throws IOException {
    primaries(group, primary(1, "a", "z"));
    assertThat(primaries(group, primary(2, "x", "y"), node(3, FOLLOWS + "x")))
        .containsExactly("n:1 down");
  }

  @Test
  void aProxyIsLeftOnceThePrimaryAnswersItself() throws IOException {
    String info = "role:master master_replid:a master_replid2:z vigil_group_self:n:2";
    assertThat(primaries(group, node(1, info))).containsExactly("n:1");
    assertThat(
            primaries(
                group,
                node(1, info),
                node(2, info + " vigil_voters:1 vigil_consensus_state:serving")))
        .containsExactly("n:2");
    assertThat(primaries(group, node(1, info))).containsExactly("n:2 down");
  }

  @Test
  void aListOfAddressesNamesOneDeployment() throws IOException {
    List<Address> seeds = Connector.addresses(new Address.Tcp("n,n:2, [::1]:3,::1", 1));
    assertThat(seeds).map(Address::toString).containsExactly("n:1", "n:2", "[::1]:3", "[::1]:1");
    assertThatIOException().isThrownBy(() -> Connector.addresses(new Address.Tcp("n,n:x", 1)));

    Seeds.requireOneDeployment(seeds, List.of(primary(1, "a", "z"), primary(2, "b", "a")));
    List<Sample> strangers = List.of(primary(1, "a", "0"), primary(2, "x", "0"));
    assertThatIOException()
        .isThrownBy(() -> Seeds.requireOneDeployment(seeds, strangers))
        .withMessage("n:1 and n:2 belong to different deployments");

    Layout several = new GroupLayout(seeds, Set.of());
    assertThat(primaries(several, strangers.getLast())).containsExactly("n:2");
    assertThat(primaries(several, strangers.getFirst(), node(3, FOLLOWS + "a")))
        .containsExactly("n:2 down");
  }

  @Test
  void aNodeThatHasNotBeenElectedIsNotFollowed() throws IOException {
    assertThat(
            primaries(group, node(1, "role:master vigil_voters:3 vigil_consensus_state:no-quorum")))
        .isEmpty();
  }

  @Test
  void aClustersPrimaryCountsUntilAHigherEpochHasItsSlots() throws IOException {
    Layout cluster = new ClusterLayout();
    String old = "a n:1@2 %smaster - 0 0 1 connected 0-16383";
    Sample replica =
        node(2, "role:slave", old.formatted(""), "b n:2@2 myself,slave a 0 0 1 connected");
    assertThat(primaries(cluster, replica)).containsExactly("n:1 down");
    Sample deposed =
        node(1, "role:master", old.formatted("myself,"), "b n:2@2 slave a 0 0 1 connected");
    Sample promoted =
        node(
            2,
            "role:master",
            old.formatted(""),
            "b n:2@2,h myself,master - 0 0 2 connected 0-16383");
    assertThat(primaries(cluster, deposed, promoted)).containsExactly("n:2");
  }

  @Test
  void aBalancedAddressStandsOnlyForANodeThatWasNeverReachedDirectly() throws IOException {
    Layout cluster = new ClusterLayout();
    String line = "a n:1@2 myself,master - 0 0 1 connected 0-16383";
    Sample balanced = node(9, "role:master", line);
    assertThat(primaries(cluster, balanced)).containsExactly("n:9");
    assertThat(cluster.members()).contains(new Address.Tcp("n", 1));
    assertThat(primaries(cluster, balanced, node(1, "role:master", line))).containsExactly("n:1");
    assertThat(primaries(cluster, balanced)).containsExactly("n:1 down");
  }
}
