package io.vigil.core.shards.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.relay.Greeting;
import io.vigil.core.resp.Reply;
import io.vigil.core.shards.PlayedShard;
import io.vigil.core.shards.ShardNet;
import io.vigil.core.shards.ShardNode;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The cluster port of the node "b", in the reply formats of Redis Cluster. */
class ClusterFacadeTest {
  private final ShardNet net = new ShardNet();
  private final PlayedShard first = net.play("a", "0-99,3300-3300");
  private ShardNode node;

  /** Aggregates are in brackets, and a node's id is shown as its host in angle brackets. */
  private String cluster(String subcommand) {
    net.run(0);
    String text = show(node.clusterClient().call(("CLUSTER " + subcommand).split(" ")));
    for (String host : List.of("a", "b", "replica")) {
      text = text.replace(Greeting.idOf(host + ":6379"), "<" + host + ">");
    }
    return text;
  }

  private static String show(Reply reply) {
    return reply instanceof Reply.Array
        ? reply.elements().stream()
            .map(ClusterFacadeTest::show)
            .collect(Collectors.joining(" ", "[", "]"))
        : reply.asText();
  }

  @Test
  void itListsTheNodesWithAClusterPortAndTheirPrimaryFirst() {
    first.replica("replica").clusterPort = 7001;
    first.replica("hidden").clusterPort = 0;
    node = net.start("b").following(first);
    assertThat(cluster("NODES"))
        .isEqualTo(
            """
            <a> a:7000@0 master - 0 0 5 connected 0-99 3300
            <replica> replica:7001@0 slave <a> 0 0 5 connected
            <b> b:7000@0 myself,master - 0 0 5 connected 100-3299 3301-16383
            """);
    assertThat(cluster("SLOTS"))
        .isEqualTo(
            "[[0 99 %1$s] [100 3299 %2$s] [3300 3300 %1$s] [3301 16383 %2$s]]"
                .formatted("[a 7000 <a> []] [replica 7001 <replica> []]", "[b 7000 <b> []]"));
    String entry =
        "[id <%1$s> ip %1$s endpoint %1$s port %2$s role %3$s replication-offset 0 health online]";
    assertThat(cluster("SHARDS"))
        .isEqualTo(
            "[[slots [0 99 3300 3300] nodes [%s %s]] [slots [100 3299 3301 16383] nodes [%s]]]"
                .formatted(
                    entry.formatted("a", 7000, "master"),
                    entry.formatted("replica", 7001, "replica"),
                    entry.formatted("b", 7000, "master")));
    assertThat(cluster("INFO")).contains("state:ok", "slots_ok:16384", "known_nodes:3", "size:2");
    assertThat(cluster("MYID")).isEqualTo("<b>");
    assertThat(cluster("LINKS")).isEqualTo("[]");
    assertThat(cluster("FORGET x")).contains("SHARDS STATUS");
  }

  @Test
  void aReachableNodeStandsInForAPrimaryThatIsDown() {
    PlayedShard replica = first.replica("replica");
    node = net.start("b").following(first);
    first.stop();
    assertThat(node.call(node.clusterClient(), "GET b")).isEqualTo("-MOVED 3300 replica:7000");
    assertThat(cluster("NODES")).contains("a:7000@0 slave,fail <replica> 0 0 5 disconnected");
    assertThat(cluster("SLOTS")).doesNotContain("<a>");
    assertThat(cluster("SHARDS")).containsOnlyOnce("health fail");
    replica.stop();
    assertThat(cluster("INFO")).contains("state:ok", "slots_fail:101");
  }

  @Test
  void slotsWithoutAClusterPortAreShownHereAndRefused() {
    first.clusterPort = 0;
    node = net.start("b").following(first);
    assertThat(cluster("SLOTS")).isEqualTo("[[0 16383 [b 7000 <b> []]]]");
    assertThat(node.call(node.clusterClient(), "GET b")).startsWith("-CLUSTERDOWN No node with");
  }

  @Test
  void aNodeIsListedBeforeItsShardHasJoinedOnceItKnowsItsAddress() {
    first.stop();
    node = net.start("b", "vigil-group elsewhere:6379");
    assertThat(List.of(cluster("MYID"), cluster("SLOTS")))
        .allMatch(text -> text.startsWith("LOADING"));
    first.restart();
    net.run(400);
    assertThat(cluster("SLOTS")).isEqualTo("[[0 16383 [a 7000 <a> []]]]");
    node = net.start("b").elected();
    assertThat(cluster("NODES")).contains("<b> b:7000@0 myself,master - 0 0 0 connected\n");
    assertThat(cluster("INFO")).contains("size:1");
  }

  @Test
  void itCountsAndListsOnlyTheKeysOfItsOwnSlots() {
    node = net.start("b").following(first);
    node.call("MSET a 1 {a}2 1");
    assertThat(node.call("CLUSTER KEYSLOT a", "CLUSTER MYID")).startsWith(":15495 -ERR");
    assertThat(cluster("COUNTKEYSINSLOT 15495")).isEqualTo("2");
    assertThat(cluster("GETKEYSINSLOT 15495 1")).isIn("[a]", "[{a}2]");
    assertThat(cluster("GETKEYSINSLOT 0 0")).isEqualTo("[]");
    for (String wrong :
        List.of("COUNTKEYSINSLOT -1", "COUNTKEYSINSLOT 16384", "GETKEYSINSLOT 1 -1")) {
      assertThat(cluster(wrong)).startsWith("ERR Invalid slot");
    }
    first.own("15495-15495");
    assertThat(List.of(cluster("COUNTKEYSINSLOT 15495"), cluster("COUNTKEYSINSLOT 0")))
        .containsOnly("0");
  }

  @Test
  void clusterClientsKnowTheSpreadDatabaseAsZero() {
    node = net.start("b", "vigil-shards b:6379", "vigil-shards-database 2").alone();
    assertThat(node.call(node.clusterClient(), "RESET", "ASKING", "SELECT 0", "INCR a", "SELECT 2"))
        .startsWith("+RESET +OK +OK :1 -ERR SELECT is not allowed");
    assertThat(node.call("SELECT 2", "INCR a", "RESET", "INCR a")).isEqualTo("+OK :2 +RESET :1");
  }
}
