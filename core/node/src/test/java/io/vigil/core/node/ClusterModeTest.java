package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.cluster.Heard;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/**
 * What a server does otherwise once it is one of a cluster. This node has the slots up to 9999, the
 * other, which the tests play, the rest; the keys a, b and c are of the slots 15495, 3300 and 7365.
 */
class ClusterModeTest {
  private static final String SELF = "a".repeat(40);
  private static final String OTHER = "b".repeat(40);
  private static final String MOVED = "-MOVED 15495 10.0.0.2:7000\r\n";

  private final CommandTester tester = tester("0-9999");

  /** {@code slots} are the words behind this node in the file of the cluster. */
  static CommandTester tester(String slots) {
    String nodes =
        SELF
            + " 10.0.0.1:6379@16379 myself,master - 0 0 1 connected "
            + slots
            + "\n"
            + OTHER
            + " 10.0.0.2:7000@17000 master - 0 0 2 connected 10000-16383\n"
            + "vars currentEpoch 2 lastVoteEpoch 0\n";
    MemoryDisk disk = new MemoryDisk();
    disk.put("nodes.conf", nodes.getBytes(StandardCharsets.ISO_8859_1));
    CommandTester made = new CommandTester("enable-debug-command yes\n" + Heard.WITHOUT_BUS, disk);
    Heard.from(made.node().cluster(), OTHER);
    made.world().advanceMs(3000);
    return made;
  }

  private String error(String... words) {
    return ((Reply.Failure) tester.run(words)).text();
  }

  private String eval(String script, String... keys) {
    String[] words = new String[3 + keys.length];
    words[0] = "EVAL";
    words[1] = script;
    words[2] = Integer.toString(keys.length);
    System.arraycopy(keys, 0, words, 3, keys.length);
    return tester.text(words);
  }

  @Test
  void aScriptGetsTheAddressesThatItsClientWould() {
    tester.configure("cluster-announce-client-ipv6", "2001:db8::1");
    tester.world().advanceMs(200);
    TestClient overIpv6 = tester.connectFrom("[::1]:50001");
    for (String subcommand : new String[] {"SLOTS", "SHARDS", "NODES"}) {
      String script = "return redis.call('CLUSTER', '" + subcommand + "')";
      assertThat(overIpv6.raw("EVAL", script, "0")).contains("2001:db8::1");
      assertThat(eval(script)).contains("10.0.0.1").doesNotContain("2001:db8::1");
    }
  }

  // ---- one database

  @Test
  void thereIsOneDatabase() {
    tester.run("SET", "b", "1");
    assertThat(tester.text("SELECT", "0")).isEqualTo("+OK\r\n");
    assertThat(error("SELECT", "1")).isEqualTo("ERR SELECT is not allowed in cluster mode");
    assertThat(error("MOVE", "b", "1")).isEqualTo("ERR MOVE is not allowed in cluster mode");
    assertThat(error("SWAPDB", "0", "1")).isEqualTo("ERR SWAPDB is not allowed in cluster mode");
    assertThat(error("COPY", "b", "{b}2", "DB", "1"))
        .isEqualTo("ERR Copying to another database is not allowed in cluster mode");
    assertThat(tester.text("COPY", "b", "{b}2", "DB", "0")).isEqualTo(":1\r\n");
  }

  @Test
  void sortReadsNoOtherSlot() {
    tester.run("RPUSH", "b", "2", "1");
    assertThat(error("SORT", "b", "BY", "w_*"))
        .isEqualTo("ERR BY option of SORT denied in Cluster mode.");
    assertThat(error("SORT_RO", "b", "GET", "{a}*"))
        .isEqualTo("ERR GET option of SORT denied in Cluster mode.");
    assertThat(tester.text("SORT", "b", "BY", "nosort")).startsWith("*2\r\n");
  }

  @Test
  void sortPatternsNeedTheHashTagBeforeTheStar() {
    tester.run("RPUSH", "b", "1", "2");
    tester.run("MSET", "{b}1", "9", "{b}2", "8");
    assertThat(tester.text("SORT", "b", "BY", "{b}*", "GET", "#", "GET", "{b}*"))
        .isEqualTo("*4\r\n$1\r\n2\r\n$1\r\n8\r\n$1\r\n1\r\n$1\r\n9\r\n");
    for (String pattern : new String[] {"*{b}", "{b*}", "{}{b}*", "b*"}) {
      assertThat(error("SORT", "b", "BY", pattern)).contains("denied in Cluster mode");
    }
  }

  @Test
  void commandsAreRoutedByTheKeysThatTheyUse() {
    assertThat(tester.text("PFMERGE", "a")).isEqualTo(MOVED);
    assertThat(tester.text("XREADGROUP", "GROUP", "g", "streams", "STREAMS", "a", ">"))
        .isEqualTo(MOVED);
    assertThat(error("GEORADIUS", "b", "0", "0", "1", "m", "STORE", "b", "STORE", "a"))
        .startsWith("CROSSSLOT");
  }

  @Test
  void announcedHostThatWouldCorruptNodesConfIsRefused() {
    for (String host : new String[] {"10.0.0.1 10.0.0.2", "a\r\nb", "a,b", "\"a", "a@1"}) {
      assertThat(error("CONFIG", "SET", "cluster-announce-ip", host)).contains("one IP address");
      assertThat(error("CONFIG", "SET", "replica-announce-ip", host)).contains("one IP address");
    }
    assertThat(tester.text("CONFIG", "SET", "cluster-announce-ip", "fe80::1%eth0")).contains("+OK");
  }

  // ---- replication

  @Test
  void aReplicaRunsATransactionThatOnlyPublishes() {
    tester.run("CLUSTER", "FLUSHSLOTS");
    assertThat(tester.text("CLUSTER", "REPLICATE", OTHER)).isEqualTo("+OK\r\n");
    tester.run("MULTI");
    tester.run("SPUBLISH", "a", "news");
    assertThat(tester.text("EXEC")).isEqualTo("*1\r\n:0\r\n");
  }

  @Test
  void publishingDoesNotExemptTheKeysOfATransaction() {
    tester.run("MULTI");
    tester.run("SPUBLISH", "b", "news");
    tester.run("GET", "b");
    tester.connect().raw("CLUSTER", "SETSLOT", "3300", "MIGRATING", OTHER);
    assertThat(error("EXEC")).startsWith("ASK 3300");
  }

  @Test
  void rolesAreOrderedByTheCommandsOfTheCluster() {
    assertThat(error("REPLICAOF", "NO", "ONE"))
        .isEqualTo("ERR REPLICAOF not allowed in cluster mode.");
    assertThat(error("FAILOVER", "ABORT"))
        .isEqualTo(
            "ERR FAILOVER not allowed in cluster mode. Use CLUSTER FAILOVER command instead.");
    assertThat(tester.text("READONLY")).isEqualTo("+OK\r\n");
    assertThat(tester.text("READWRITE")).isEqualTo("+OK\r\n");
  }

  /** Whoever sends a node away everywhere is overtaken by what the nodes tell each other. */
  @Test
  void aNodeMayBeSentAwayTwice() {
    assertThat(error("CLUSTER", "FORGET", "c".repeat(40))).startsWith("ERR Unknown node ccc");
    assertThat(tester.text("CLUSTER", "FORGET", OTHER)).isEqualTo("+OK\r\n");
    assertThat(tester.text("CLUSTER", "FORGET", OTHER)).isEqualTo("+OK\r\n");
    tester.world().advanceMs(61_000);
    assertThat(error("CLUSTER", "FORGET", OTHER)).startsWith("ERR Unknown node bbb");
  }

  @Test
  void noPrimaryIsConfigured() {
    assertThatThrownBy(() -> new CommandTester("cluster-enabled yes\nreplicaof 10.0.0.1 7000"))
        .hasMessageContaining("replicaof directive not allowed in cluster mode");
  }

  // ---- scripts

  @Test
  void aScriptReachesOnlyKeysOfThisNode() {
    assertThat(eval("return redis.call('set', 'b', 1)")).isEqualTo("+OK\r\n");
    assertThat(eval("return redis.call('get', 'a')"))
        .startsWith("-ERR Script attempted to access a non local key in a cluster node");
    assertThat(eval("return redis.call('mset', 'b', 1, 'c', 2)"))
        .startsWith("-ERR Script attempted to access a non local key in a cluster node");
    assertThat(eval("return 1", "a")).isEqualTo(MOVED);
  }

  @Test
  void aScriptThatSaysWhatItDoesKeepsToOneSlot() {
    String both = "redis.call('set', 'b', 1) return redis.call('set', 'c', 2)";
    String refusal = "-ERR Script attempted to access keys that do not hash to the same slot";
    assertThat(eval(both)).isEqualTo("+OK\r\n");
    assertThat(eval("#!lua\n" + both)).startsWith(refusal);
    assertThat(eval("#!lua\nreturn redis.call('set', 'b', 1)", "c")).startsWith(refusal);
    assertThat(eval("#!lua flags=allow-cross-slot-keys\n" + both, "c")).isEqualTo("+OK\r\n");
  }

  @Test
  void theSlotOfATransactionIsThatOfItsScripts() {
    tester.run("MULTI");
    tester.run("SET", "c", "1");
    eval("#!lua\nreturn redis.call('set', 'b', 1)");
    assertThat(tester.text("EXEC"))
        .startsWith("*2\r\n+OK\r\n-ERR Script attempted to access keys that do not hash");
  }

  @Test
  void aScriptMayRefuseClusters() {
    assertThat(eval("#!lua flags=no-cluster\nreturn 1"))
        .isEqualTo("-ERR Can not run script on cluster, 'no-cluster' flag is set.\r\n");
  }

  @Test
  void whileTheClusterIsDownScriptsReadIfClientsMay() {
    tester.run("SET", "b", "1");
    tester.run("CLUSTER", "DELSLOTS", "0");
    tester.world().advanceMs(100);
    assertThat(eval("return redis.call('get', 'b')"))
        .startsWith("-ERR Script attempted to execute a command while the cluster is down script");
    tester.configure("cluster-allow-reads-when-down", "yes");
    assertThat(eval("return redis.call('get', 'b')")).isEqualTo("$1\r\n1\r\n");
    assertThat(eval("return redis.call('set', 'b', 2)"))
        .startsWith(
            "-ERR Script attempted to execute a write command while the cluster is down and"
                + " readonly");
  }

  @Test
  void askingHoldsForTheScriptOfTheNextCommand() {
    tester.run("CLUSTER", "SETSLOT", "15495", "IMPORTING", OTHER);
    String script = "return redis.call('set', 'a', 1)";
    assertThat(eval(script)).startsWith("-ERR Script attempted to access a non local key");
    tester.run("ASKING");
    assertThat(eval(script)).isEqualTo("+OK\r\n");
    assertThat(eval(script)).startsWith("-ERR Script attempted to access a non local key");
  }

  // ---- slots that move

  /** If it forgets the second, it is told again by the new owner; tools move thousands. */
  @Test
  void aSlotThatIsWonIsOnDiskBeforeOkButNotOneGivenAway() {
    tester.disk().failWrites(new IOException("No space left on device"));
    assertThat(error("CLUSTER", "SETSLOT", "15495", "NODE", SELF))
        .isEqualTo("ERR error saving the cluster node config: No space left on device");
    assertThat(tester.text("CLUSTER", "SETSLOT", "5", "NODE", OTHER)).isEqualTo("+OK\r\n");
  }

  // ---- MIGRATE

  @Test
  void migrateSendsWhatAnOpenSlotTakes() {
    tester.run("SET", "b", "1");
    tester.run("CLUSTER", "SETSLOT", "3300", "MIGRATING", OTHER);
    TestClient client = tester.connect();
    client.send("MIGRATE", "10.0.0.2", "7000", "", "0", "5000", "KEYS", "b", "{b}gone");
    TestClient target = tester.world().outgoing().getLast();
    target.accept();
    assertThat(target.takeText()).contains("RESTORE-ASKING\r\n$1\r\nb\r\n");
    target.sendRaw("+OK\r\n+OK\r\n");
    assertThat(client.takeText()).isEqualTo("+OK\r\n");
    assertThat(tester.text("GET", "b")).isEqualTo("-ASK 3300 10.0.0.2:7000\r\n");
  }

  // ---- what is seen of the bus

  @Test
  void connectionsOfTheBusCountAsClients() {
    assertThat(tester.text("INFO", "clients")).contains("\ncluster_connections:2\r\n");
    tester.node().sessions().settings().maxClients.adjust(4);
    assertThat(tester.connect().isClosed()).isFalse();
    assertThat(tester.connect().takeText())
        .isEqualTo("-ERR max number of clients + cluster connections reached\r\n");
  }

  @Test
  void whatLinksHoldIsMemoryInUse() {
    // Nobody takes the first message.
    tester.world().outgoing().getLast().stopReading();
    tester.world().outgoing().getLast().accept();
    tester.world().advanceMs(200);
    long bytes = tester.node().cluster().linkBytes();
    assertThat(bytes).isGreaterThan(2000);
    assertThat(tester.text("INFO", "memory")).contains("\nmem_cluster_links:" + bytes + "\r\n");
    assertThat(tester.text("MEMORY", "STATS")).contains("cluster.links\r\n:" + bytes + "\r\n");
  }

  @Test
  void debugClosesLinks() {
    int links = tester.world().outgoing().size();
    TestClient link = tester.world().outgoing().getLast();
    assertThat(error("DEBUG", "CLUSTERLINK", "KILL", "to", "x")).isEqualTo("ERR Unknown node x");
    assertThat(error("DEBUG", "CLUSTERLINK", "KILL", "x", OTHER))
        .isEqualTo("ERR Unknown direction x");
    assertThat(tester.text("DEBUG", "CLUSTERLINK", "KILL", "from", OTHER)).isEqualTo("+OK\r\n");
    assertThat(link.isClosed()).isFalse();
    assertThat(tester.text("DEBUG", "CLUSTERLINK", "KILL", "to", OTHER)).isEqualTo("+OK\r\n");
    assertThat(link.isClosed()).isTrue();
    tester.world().advanceMs(100);
    assertThat(tester.world().outgoing()).hasSize(links + 1);
  }

  @Test
  void aHostThatIsAnnouncedNoMoreIsForgotten() {
    tester.configure("cluster-announce-ip", "10.9.9.9");
    assertThat(tester.text("CLUSTER", "NODES")).contains("10.9.9.9:6379@16379 myself");
    tester.configure("cluster-announce-ip", "");
    assertThat(tester.text("CLUSTER", "NODES")).contains(" :6379@16379 myself");
  }
}
