package io.vigil.it.monitoring;

import static io.vigil.it.Diagnosis.expect;
import static io.vigil.it.Diagnosis.expectWith;
import static io.vigil.it.Diagnosis.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.InfoFields;
import io.vigil.embed.VigilCluster;
import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilNode;
import io.vigil.embed.VigilServer;
import io.vigil.it.Await;
import io.vigil.it.Diagnosis;
import io.vigil.it.Ports;
import io.vigil.it.Resp;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** The doctor's findings on embedded groups that are really misconfigured. */
@Tag("extended")
class DoctorIT {
  private VigilGroup group;
  private int primary;
  private int replica;
  private int sentinel;

  private void start(VigilGroup.Builder builder) {
    group = builder.name("g").set("appendonly", "yes").start();
    primary = group.primary().port();
    replica = group.replicas().getFirst().port();
    sentinel = group.sentinels().getFirst().port();
  }

  /** No failover interferes with the test. */
  private static VigilGroup.Builder patient() {
    return VigilGroup.builder().downAfterMs(20_000);
  }

  private static void onAll(List<? extends VigilNode> nodes, String command) throws IOException {
    for (VigilNode node : nodes) {
      ok(node.port(), command);
    }
  }

  @AfterEach
  void stop() {
    if (group != null) {
      group.close();
    }
  }

  @Test
  void aHealthyGroupHasNoFindingsAndIsNotChanged() throws IOException {
    start(patient());
    String report = expect(sentinel);
    ok(primary, "CONFIG RESETSTAT");
    assertThat(expect(replica))
        .isEqualTo(report)
        .contains(group.sentinelAddresses())
        .contains("Synchronous replication")
        .endsWith("about one second of writes.\n");
    assertThat(InfoFields.parse(Resp.text(primary, "INFO", "commandstats")).all().keySet())
        .allMatch(
            name ->
                name.matches(
                    "cmdstat_(info|ping|publish|subscribe|replconf|client.list|function.list|acl.(list|getuser|dryrun)|config.(get|resetstat))"));
  }

  @Test
  @Tag("slow")
  void sentinelsThatDisagreeOrDie() throws IOException {
    start(patient());
    ok(sentinel, "SENTINEL SET g quorum 4");
    assertThat(expect(sentinel, "WARNING sentinels-disagree")).contains(sentinel + " has 4");
    onAll(group.sentinels(), "SENTINEL SET g quorum 4");
    expect(sentinel, "CRITICAL no-quorum");
    onAll(group.sentinels(), "SENTINEL SET g quorum 1");
    ok(group.sentinels().get(1).port(), "SENTINEL REMOVE g");
    expect(sentinel, "WARNING dead-sentinel", "WARNING no-spare-sentinel");
    group.sentinels().get(2).kill();
    group.servers().getFirst().kill();
    expect(
        sentinel,
        "WARNING dead-sentinel",
        "WARNING unreachable",
        "CRITICAL no-majority",
        "CRITICAL no-primary");
  }

  @Test
  @Tag("slow")
  void missingAndWrongMasterauth() throws IOException {
    start(patient().password("s3cret"));
    expectWith("s3cret", sentinel);
    expect(primary, "CRITICAL unchecked");
    Resp.askWith("s3cret", primary, "CONFIG", "SET", "masterauth", "");
    Resp.askWith("s3cret", replica, "CONFIG", "SET", "masterauth", "0ther");
    assertThat(expectWith("s3cret", sentinel, "WARNING masterauth"))
        .contains(primary + "\n  It has no masterauth", "would reject its masterauth")
        .doesNotContain("s3cret", "0ther");
  }

  @Test
  @Tag("slow")
  void missingAclRights() throws IOException {
    start(patient());
    onAll(group.servers(), "ACL SETUSER watcher on >w allchannels +@all");
    onAll(group.sentinels(), "SENTINEL SET g auth-user watcher auth-pass w");
    ok(replica, "ACL SETUSER watcher -slaveof");
    ok(replica, "ACL SETUSER default -psync");
    assertThat(
            expect(sentinel, "CRITICAL acl-rights", "WARNING acl-rights", "WARNING users-differ"))
        .contains("user watcher lacks: SLAVEOF", "user default lacks: PSYNC");
  }

  @Test
  @Tag("slow")
  void nodesThatClientsWouldFindChanged() throws IOException {
    start(patient().set("availability-zone", "east").set("vigil-shared-state", "no"));
    ok(primary, "ACL SETUSER only on");
    onAll(group.servers(), "ACL SETUSER app on >s3cret ~* +@all");
    ok(replica, "ACL SETUSER app resetpass >0ther");
    ok(replica, "CONFIG SET maxmemory-policy allkeys-lru maxclients 99 vigil-redis-version 7");
    ok(group.replicas().getLast().port(), "ACL SETUSER default -acl|list -function|list");
    assertThat(
            expect(
                sentinel,
                "WARNING users-differ",
                "WARNING settings-differ",
                "WARNING versions-differ",
                "WARNING same-zone",
                "WARNING unchecked"))
        .contains("differs on user app (passwords); it lacks user only. After a failover")
        .contains("allkeys-lru on 127.0.0.1:" + replica, "99 on 127.0.0.1:" + replica)
        .contains("Its users were not compared", "Its functions were not compared")
        .doesNotContain("s3cret", "0ther")
        .doesNotContainPattern("[0-9a-f]{64}");
  }

  @Test
  @Tag("slow")
  void shardsThatDiffer() throws IOException {
    try (VigilCluster cluster =
        VigilCluster.builder().replicas(1).nodeTimeoutMs(20_000).set("appendonly", "yes").start()) {
      int first = cluster.primaryOf("").port();
      String code = "#!lua name=lib\nredis.register_function('f', function() return 1 end)";
      Resp.ask(first, "FUNCTION", "LOAD", code);
      assertThat(expect(first, "WARNING functions-differ")).contains("library lib");
      Resp.ask(cluster.primaryOf("a").port(), "FUNCTION", "LOAD", code + " ");
      Resp.ask(cluster.primaryOf("c").port(), "FUNCTION", "LOAD", code);
      assertThat(expect(first, "WARNING functions-differ")).contains("library lib (code)");
    }
  }

  @Test
  @Tag("slow")
  void unfitReplicas() throws IOException {
    start(patient());
    onAll(group.replicas(), "CONFIG SET replica-priority 0");
    ok(replica, "CONFIG SET appendonly no maxmemory 8mb");
    assertThat(
            expect(
                sentinel,
                "CRITICAL no-promotable-replica",
                "WARNING no-persistence",
                "WARNING persistence-differs",
                "WARNING replica-memory"))
        .contains("has replica-priority 0", "can hold 8 MiB")
        .endsWith("can lose everything.\n");
  }

  @Test
  @Tag("slow")
  void anUnreachableAnnouncedAddress() throws IOException {
    start(patient());
    int unused = Ports.block(1);
    ok(replica, "CONFIG SET replica-announce-port " + unused);
    Resp.ask(replica, "CLIENT", "KILL", "TYPE", "master");
    assertThat(expect(sentinel, "WARNING unreachable"))
        .contains("unreachable: 127.0.0.1:" + unused);
  }

  @Test
  @Tag("slow")
  void lagAndASmallBacklog() throws IOException {
    start(patient().set("repl-backlog-size", "16kb"));
    ok(replica, "CLIENT PAUSE 60000 WRITE");
    CompletableFuture<String> report =
        CompletableFuture.supplyAsync(
            () -> expect(sentinel, "WARNING lag", "WARNING small-backlog"));
    while (!report.isDone()) {
      ok(primary, "SET key " + "x".repeat(2000));
      Await.pause();
    }
    assertThat(report.join()).contains("lag: 127.0.0.1:" + replica + "\n");
  }

  @Test
  @Tag("slow")
  void theGuaranteeFollowsTheWeakestNode() throws IOException {
    start(patient());
    onAll(
        group.servers(),
        "CONFIG SET vigil-min-sentinels-to-write 2 vigil-min-replicas-to-answer 1");
    assertThat(expect(sentinel)).contains("no acknowledged write is lost if one node fails");
    ok(replica, "CONFIG SET vigil-min-replicas-to-answer 0 min-replicas-to-write 2");
    assertThat(expect(sentinel, "WARNING settings-differ", "CRITICAL writes-would-stop"))
        .contains("until its lease expires");
  }

  @Test
  void strongMode() throws IOException {
    start(patient().strongConsistency());
    assertThat(expect(sentinel)).contains("linearizable").endsWith("loses nothing more.\n");
    ok(primary, "CONFIG SET appendfsync everysec");
    group.replicas().getFirst().kill();
    expect(
        sentinel,
        "WARNING voter-not-durable",
        "WARNING persistence-differs",
        "WARNING unreachable",
        "CRITICAL no-voter-majority");
  }

  @Test
  @Tag("slow")
  void aReplicaThatOnlyClientsReach() throws IOException {
    start(VigilGroup.builder().downAfterMs(1000));
    group.partition(group.replicas().getFirst());
    Resp.ask(replica, "CLIENT", "KILL", "TYPE", "master");
    expect(sentinel, "WARNING seen-as-down", "WARNING replication-down");
  }

  @Test
  @Tag("slow")
  void aSentinelThatMonitorsAnotherServer() throws IOException {
    start(patient());
    try (VigilServer other = VigilServer.start()) {
      int stray = group.sentinels().getLast().port();
      ok(stray, "SENTINEL REMOVE g");
      ok(stray, "SENTINEL MONITOR g 127.0.0.1 " + other.port() + " 2");
      assertThat(expect(sentinel, "WARNING sentinels-disagree", "WARNING no-spare-sentinel"))
          .contains("disagree on the primary", stray + " has " + other.address());
    }
  }

  @Test
  @Tag("slow")
  void aHealthyStrongCluster() {
    try (VigilCluster cluster =
        VigilCluster.builder().replicas(2).nodeTimeoutMs(20_000).strongConsistency().start()) {
      assertThat(expect(cluster.servers().getLast().port()))
          .containsOnlyOnce("Guarantee")
          .contains("linearizable");
    }
  }

  @Test
  @Tag("slow")
  void aSelfManagedGroupIsFoundFromAnyNode() throws IOException {
    group = VigilGroup.builder().selfManaged().password("secret").start();
    for (VigilServer node : group.servers()) {
      assertThat(expectWith("secret", node.port()))
          .contains(group.sentinelAddresses())
          .contains("Guarantee for mymaster:", "linearizable", "loses nothing more");
    }
  }

  @Test
  @Tag("slow")
  void aSelfManagedGroupWhosePasswordHasChanged() {
    group = VigilGroup.builder().selfManaged().password("old").start();
    VigilServer first = group.primary();
    try (Jedis client = new Jedis(first.host(), first.port(), 60_000)) {
      client.auth("old");
      client.configSet("requirepass", "new");
    }
    assertThat(expectWith("new", first.port(), "WARNING stale-password")).contains("node key");
  }

  @Test
  @Tag("slow")
  void aSelfManagedGroupThatLosesItsNodes() {
    group = VigilGroup.builder().selfManaged().start();
    VigilServer first = group.primary();
    List<VigilServer> others = group.replicas();
    group.partition(others.getFirst());
    expect(
        first.port(),
        "WARNING group-link-down",
        "WARNING group-waiting",
        "WARNING replication-down",
        "CRITICAL no-voter-majority");
    group.heal(Diagnosis.PATIENCE);
    others.getFirst().kill();
    expect(first.port(), "WARNING unreachable", "CRITICAL no-voter-majority");
    others.getLast().kill();
    expect(first.port(), "WARNING unreachable", "WARNING group-waiting", "CRITICAL no-primary");
  }

  @Test
  @Tag("slow")
  void aSelfManagedGroupThatHasNotFormed() throws IOException {
    int port = Ports.block(3);
    String[] list = {"127.0.0.1:" + port, "127.0.0.1:" + (port + 1), "127.0.0.1:" + (port + 2)};
    try (VigilServer alone = VigilServer.builder().port(port).set("vigil-group", list).start()) {
      assertThat(
              expect(
                  alone.port(),
                  "WARNING unreachable",
                  "WARNING group-waiting",
                  "CRITICAL no-primary"))
          .contains(list);
    }
  }

  @Test
  void cluster() throws IOException {
    try (VigilCluster cluster =
        VigilCluster.builder()
            .primaries(3)
            .replicas(1)
            .nodeTimeoutMs(20_000)
            .set("appendonly", "yes")
            .start()) {
      int first = cluster.primaryOf("").port();
      VigilServer other = cluster.primaryOf("a");
      assertThat(expect(first)).contains(cluster.addresses()).contains("Synchronous replication");
      onAll(cluster.servers(), "CONFIG SET cluster-replica-no-failover yes");
      ok(first, "CLUSTER SETSLOT 9 MIGRATING " + Resp.text(other.port(), "CLUSTER", "MYID"));
      ok(first, "CLUSTER DELSLOTSRANGE 0 5");
      other.kill();
      assertThat(
              expect(
                  first,
                  "CRITICAL uncovered-slots",
                  "WARNING open-slots",
                  "CRITICAL no-promotable-replica",
                  "CRITICAL no-primary",
                  "CRITICAL no-cluster-majority",
                  "WARNING unreachable"))
          .contains("serves slots 0-5, ");
    }
  }
}
