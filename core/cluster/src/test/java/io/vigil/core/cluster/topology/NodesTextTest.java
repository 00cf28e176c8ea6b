package io.vigil.core.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.cluster.Resource;
import io.vigil.core.cluster.topology.NodesText.Damaged;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Files of nodes of Redis 7.0.15 and in the form of 7.2, and damaged ones. */
final class NodesTextTest {
  private static final String A = "a".repeat(40);
  private static final String B = "b".repeat(40);
  private static final String MYSELF =
      A + " 10.0.0.1:7000@17000 myself,master - 0 0 1 connected 0-5 9\n";

  private final ClusterMap map = new ClusterMap();

  private void read(String text) throws Damaged {
    new NodesText(map, 1000, 5000, false).read(text);
  }

  private String written() {
    return new NodesText(map, 1000, 5000, false).forFile();
  }

  /** Lines without what a new process cannot know: times and links; replicas name nodes early. */
  private static List<String> comparable(String file) {
    return file.lines()
        .map(line -> line.replaceFirst(" \\d+ \\d+ (\\d+) (dis)?connected", " $1"))
        .sorted()
        .toList();
  }

  @Test
  void filesOfRedisAreReadAndWrittenAlike() throws Damaged {
    String moving = Resource.text("/cluster/nodes-moving.conf");
    read(moving);
    assertThat(comparable(written())).isEqualTo(comparable(moving));
    assertThat(map.migratingTo(77).hostname).isEqualTo("one.example.org");
    assertThat(map.importingFrom(9000)).isSameAs(map.owner(9000)).isNotNull();
    assertThat(map.myself().replicas).hasSize(1);
    assertThat(map.owner(5000)).isSameAs(map.myself());
  }

  @Test
  void aReplicasFencesAndFormerGroupAreVariables() throws Damaged {
    String vars = "vars currentEpoch 3 lastVoteEpoch 0 fences " + B + ":2 formerGroup " + A + "\n";
    read(MYSELF + vars);
    assertThat(map.fences()).containsEntry(B, 2L);
    assertThat(written()).endsWith(vars);
  }

  @Test
  void failedNodesStayFailed() throws Damaged {
    String failed = Resource.text("/cluster/nodes-failed.conf");
    read(failed);
    assertThat(comparable(written())).isEqualTo(comparable(failed));
    ClusterNode owner = map.owner(77);
    assertThat(owner.is(NodeFlag.FAILED)).isTrue();
    assertThat(owner.failedMs).isEqualTo(1000);
    assertThat(owner.pingSentMs).isEqualTo(1000);
    assertThat(map.currentEpoch).isEqualTo(4);
    assertThat(map.lastVoteEpoch).isEqualTo(4);
  }

  @Test
  void furtherNamesComeInAnyOrder() throws Damaged {
    read(
        (A + " 10.0.0.1:7000@17000,h.org,tls-port=0,shard-id=" + B + ",nodename=n,new=x")
            + " myself,master - 0 0 1 connected\n"
            + (B + " ::1:7001@17001,,nodename=m,shard-id=" + A + " slave " + A)
            + " 0 0 1 connected\n");
    assertThat(map.myself().hostname).isEqualTo("h.org");
    assertThat(map.myself().shardId).isEqualTo(B);
    assertThat(map.myself().humanName).isEqualTo("n");
    ClusterNode replica = map.find(B);
    assertThat(replica.address).isEqualTo(new NodeAddress("::1", 7001, 0, 17001));
    assertThat(replica.hostname).isEmpty();
    assertThat(replica.humanName).isEqualTo("m");
    assertThat(replica.primary).isSameAs(map.myself());
    ClusterMap again = new ClusterMap();
    new NodesText(again, 1000, 5000, false).read(written());
    assertThat(new NodesText(again, 1000, 5000, false).forFile()).isEqualTo(written());
  }

  private void refused(String text, String... says) {
    assertThatThrownBy(() -> new NodesText(new ClusterMap(), 0, 0, false).read(text))
        .isInstanceOf(Damaged.class)
        .hasMessageContainingAll(says);
  }

  @Test
  void damagedFilesAreRefusedWithThePlace() {
    refused("", "myself");
    refused(MYSELF + "\n" + B + " 10.0.0.1:70", "line 3", "2 words");
    refused(MYSELF + "xyz 10.0.0.1:1@1 master - 0 0 1 connected", "line 2", "xyz");
    refused(MYSELF + B + " 10.0.0.1:1@1 master,odd - 0 0 1 connected", "line 2", "odd");
    refused(MYSELF + B + " 10.0.0.1 master - 0 0 1 connected", "line 2", "10.0.0.1");
    refused(MYSELF + B + " 10.0.0.1:99999 master - 0 0 1 connected", "line 2", "99999");
    refused(MYSELF + B + " 10.0.0.1:1@x master - 0 0 1 connected", "line 2", "@x");
    refused(MYSELF + B + " 10.0.0.1:1@1 master - 0 0 x connected", "line 2", "epoch", "x");
    refused(MYSELF + B + " 10.0.0.1:1@1 slave " + B + " 0 0 0 connected", "line 2", "itself");
    refused(MYSELF + B + " 10.0.0.1:1@1 myself,master - 0 0 1 connected", "line 2", "myself");
    refused(MYSELF + "vars currentEpoch", "line 2", "value");
    refused(MYSELF + B + " 10.0.0.1:1@1 master - 0 0 1 connected [7->-odd]", "line 2", "odd");
    for (String slot : List.of("16384", "7-16384", "x", "7-x", "8-7", "-1", "7-", "[7")) {
      String line = B + " 10.0.0.1:1@1 master - 0 0 1 connected " + slot;
      refused(MYSELF + line, "line 2", slot);
    }
  }

  @Test
  void aFileCutAnywhereIsReadOrRefused() {
    String file = Resource.text("/cluster/nodes-moving.conf");
    for (int end = 0; end < file.length(); end++) {
      try {
        new NodesText(new ClusterMap(), 0, 0, false).read(file.substring(0, end));
      } catch (Damaged damaged) {
        assertThat(damaged.getMessage()).isNotEmpty();
      }
    }
  }

  /** People may call a node what would break its line; the configuration has that name too. */
  @Test
  void aNameThatIsNoWordIsLeftOut() throws Damaged {
    read(MYSELF);
    for (String name : List.of("my node", "a,b", "a\"b", "a'b", "a\nb")) {
      map.myself().humanName = name;
      assertThat(written()).as(name).startsWith(A + " 10.0.0.1:7000@17000 myself");
    }
    map.myself().humanName = "node-1";
    assertThat(written()).contains("@17000,,nodename=node-1 myself");
  }

  @Test
  void bothPortsOfARedisFileSurviveSaving() throws Exception {
    for (boolean tls : new boolean[] {false, true}) {
      String file =
          "a".repeat(40) + " 10.0.0.1:7000@17000,,tls-port=8000 myself,master - 0 0 1 connected";
      for (int restarts = 0; restarts < 2; restarts++) {
        NodesText nodes = new NodesText(new ClusterMap(), 0, 0, tls);
        nodes.read(file);
        assertThat(nodes.forClient(new ClientRoute(tls, false, false)))
            .as("plain client")
            .contains(":7000@");
        assertThat(nodes.forClient(new ClientRoute(tls, true, false)))
            .as("TLS client")
            .contains(":8000@");
        file = nodes.forFile();
      }
    }
  }
}
