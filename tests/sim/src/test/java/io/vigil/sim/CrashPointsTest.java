package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.acl.User;
import io.vigil.core.keyspace.Database;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.resp.Reply;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes each kind of node through its file operations, and tries all {@link CrashPoints}. */
@Tag("extended")
final class CrashPointsTest {
  private static final String FIRST = "10.0.0.1";
  private static final String SECOND = "10.0.0.2";
  private static final String COUNTER = "{b}n";
  private static final String QUICK_SYNC = "repl-diskless-sync-delay 0\nrepl-backlog-size 16kb";

  /** Redis's file in which the counter is 5. */
  private static final String FILE_OF_REDIS =
      "REDIS0010\372\5ctime\0121600000000\376\0\0\4" + COUNTER + "\0015\377" + "\0".repeat(8);

  private final Scenario scenario = new Scenario(1);
  private CrashPoints points;
  private SimMachine primary;
  private List<SimMachine> replicas = List.of();
  private long counter;
  private int passwords;

  @AfterEach
  void tryEveryPoint() {
    assertThat(points.count()).isGreaterThan(10);
    List<String> problems = points.problems();
    assertThat(problems.stream().limit(3))
        .as("%d of %d crash points fail", problems.size(), points.count())
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "appendonly yes", "appendonly yes\nappendfsync always"})
  void oneServer(String config) {
    points = new CrashPoints(scenario, FIRST);
    primary = scenario.server(FIRST, config);
    savesAndRewrites(primary);
    step("SAVE", () -> primary.require("SAVE"));
    restart(primary);

    points.step("AOF off");
    primary.require("CONFIG", "SET", "appendonly", "no");
    writeWithoutAof();
    points.step("AOF on");
    primary.require("CONFIG", "SET", "appendonly", "yes");
    awaitIdle(primary);
    primary.require("CONFIG", "SET", "aof-use-rdb-preamble", "no");
    step("rewrite as commands", () -> primary.call("BGREWRITEAOF"));
    step("CONFIG REWRITE", () -> primary.require("CONFIG", "REWRITE"));
    restart(primary);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "appendonly yes", "aof-use-rdb-preamble no"})
  void theFirstStartFromAFileOfRedis(String config) {
    points = new CrashPoints(scenario);
    scenario.onNewMachine = this::startFromFileOfRedis;
    primary = scenario.server(FIRST, config);
    awaitIdle(primary);
    step("rewrite", () -> primary.call("BGREWRITEAOF"));
    step("save", () -> primary.call("BGSAVE"));
  }

  private void startFromFileOfRedis(SimMachine machine) {
    machine.disk().install("dump.rdb", FILE_OF_REDIS.getBytes(ISO_8859_1));
    points.watch(machine);
    counter = 5;
    points.promiseDurably(machine, "writes", hasWrites());
  }

  @Test
  void aServerWithSnapshotsGetsItsFirstAof() {
    points = new CrashPoints(scenario, FIRST);
    primary = scenario.server(FIRST, "save 3600 1");
    writeWithoutAof();
    restart(primary);
    points.step("AOF on");
    primary.require("CONFIG", "SET", "appendonly", "yes");
    primary.require("CONFIG", "REWRITE");
    awaitIdle(primary);
    step("save", () -> primary.call("BGSAVE"));
  }

  @Test
  void aStartReplacesAnAofThatWasTurnedOff() {
    points = new CrashPoints(scenario);
    primary = scenario.server(FIRST);
    step("writes", () -> {});
    primary.require("CONFIG", "SET", "appendonly", "no");
    writeWithoutAof();
    points.watch(primary.kill());
    points.promiseDurably(primary, "writes", hasWrites());
    points.step("start");
    awaitIdle(primary.start());
    step("writes", () -> {});
  }

  @Test
  void aServerSavesItsUsers() {
    points = new CrashPoints(scenario);
    scenario.onNewMachine = machine -> machine.disk().install("users.acl", new byte[0]);
    primary = scenario.server(FIRST, "aclfile users.acl");
    points.watch(primary);
    for (int i = 0; i < 4; i++) {
      Predicate<SimMachine> changed = changeUser();
      primary.require("ACL", "SAVE");
      points.promiseDurably(primary, "a user", changed);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "appendonly yes"})
  void aPair(String config) {
    points = new CrashPoints(scenario, FIRST, SECOND);
    primary = scenario.server(FIRST, QUICK_SYNC, config);
    step("writes", () -> {});
    points.step("first sync");
    replicas = List.of(scenario.server(SECOND, QUICK_SYNC, config, "replicaof " + FIRST + " 6379"));
    awaitSync();
    replication(replicas.getFirst());
    restart(primary);
  }

  @Test
  void nodesUnderSentinel() {
    points = new CrashPoints(scenario, FIRST, SECOND);
    SentinelGroup group = SentinelGroup.start(scenario, 2, QUICK_SYNC, "");
    group.awaitGroupId();
    primary = group.server(0);
    replicas = List.of(group.server(1));
    changeUsers(List.of(primary));
    replication(replicas.getFirst());
    points.step("failover");
    group.sentinel(0).require("SENTINEL", "FAILOVER", SentinelGroup.NAME);
    scenario.await("a failover", 30_000, () -> group.primary() == group.server(1));
    primary = group.awaitHealthy().primary();
    replicas = List.of(group.server(0));
    step("writes", () -> {});
    restart(replicas.getFirst());
  }

  @Test
  void manyUsersUnderSentinel() {
    points = new CrashPoints(scenario);
    SentinelGroup group = SentinelGroup.start(scenario, 2, QUICK_SYNC, "");
    group.awaitGroupId();
    primary = group.server(0);
    // With so many users, a change is appended to a file of its own.
    for (int i = 0; i < 100; i++) {
      primary.require("ACL", "SETUSER", "u" + i, "~" + "k".repeat(400));
    }
    scenario.run(1_500);
    group.servers().forEach(points::watch);
    changeUsers(group.servers());
    assertThat(primary.disk().paths()).contains("dump.rdb.shared.changes");
    step("writes", () -> {});
    restart(primary);
  }

  @Test
  void aSentinel() {
    points = new CrashPoints(scenario, "10.0.1.1");
    SentinelGroup group = SentinelGroup.start(scenario, 2, "", "");
    SimMachine sentinel = group.sentinel(0);
    promiseSame(sentinel, "its id", node -> node.call("SENTINEL", "MYID"));
    points.step("SENTINEL SET");
    group.set("parallel-syncs", 7);
    points.promiseDurably(
        sentinel,
        "a setting",
        node -> node.call("SENTINEL", "MASTERS").contains("parallel-syncs, 7"));
    points.step("failover");
    group.server(0).kill();
    scenario.await("a failover", 30_000, () -> group.primary() == group.server(1));
    scenario.run(100);
    promiseSame(
        sentinel,
        "the primary",
        node -> node.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", SentinelGroup.NAME));
    group.server(0).start();
    group.awaitHealthy();
  }

  @Test
  void nodesOfACluster() {
    points = new CrashPoints(scenario, FIRST, "10.0.0.4");
    ClusterDeployment cluster = new ClusterDeployment(scenario, 1, QUICK_SYNC);
    primary = cluster.primary();
    replicas = cluster.replicas();
    for (SimMachine node : cluster.shard()) {
      promiseSame(node, "its id", each -> ClusterDeployment.view(each).id());
      promiseSame(node, "its peers", each -> ClusterDeployment.view(each).members().size());
    }
    changeUsers(List.of(primary));
    replication(replicas.getFirst());
    points.step("failover");
    SimMachine former = primary;
    replicas.getFirst().require("CLUSTER", "FAILOVER");
    scenario.await("a failover", 30_000, () -> cluster.primary() != former);
    cluster.awaitHealthy();
    primary = cluster.primary();
    replicas = List.of(former);
    promiseSame(primary, "its slots", each -> ClusterDeployment.view(each).self().slots());
    step("writes", () -> {});
    restart(former);
  }

  @Test
  void nodesOfAGroup() {
    runGroup("always");
  }

  @Test
  @Tag("slow")
  void nodesOfAGroupAtEverysec() {
    runGroup("everysec");
  }

  private void runGroup(String level) {
    points = new CrashPoints(scenario, FIRST, SECOND);
    OneLineGroup group = startGroup("vigil-group-durability " + level);
    changeUsers(group.nodes());
    savesAndRewrites(primary);
    SimMachine replica = replicas.getFirst();
    fullSync(replica, "full sync");
    group.awaitWhole();
    restart(primary);
    primary = group.awaitWhole().primary();
    replicas = group.others(primary);
    step("writes", () -> {});
  }

  @Test
  void aGroupChangesItsLevel() {
    points = new CrashPoints(scenario);
    OneLineGroup group = startGroup("vigil-group-durability always");
    step("writes", () -> {});
    points.watch(primary);
    for (String level : List.of("memory", "always")) {
      points.step("level " + level);
      primary.require("CONFIG", "SET", "vigil-group-durability", level);
      scenario.run(3_000);
      group.awaitWhole();
      changeUsers(group.nodes());
    }
  }

  @Test
  void aGroupFormsFromAFileOfRedis() {
    points = new CrashPoints(scenario);
    scenario.onNewMachine =
        machine -> {
          if (machine.id().equals(FIRST)) {
            startFromFileOfRedis(machine);
          }
        };
    startGroup("");
    step("writes", () -> {});
  }

  private OneLineGroup startGroup(String config) {
    OneLineGroup group = OneLineGroup.start(scenario, 3, QUICK_SYNC, config);
    primary = group.primary();
    replicas = group.others(primary);
    for (SimMachine node : group.nodes()) {
      promiseSame(node, "its id", each -> OneLineGroup.consensus(each).id());
    }
    return group;
  }

  // ---- steps

  private void savesAndRewrites(SimMachine node) {
    step("save", () -> node.call("BGSAVE"));
    step("rewrite", () -> node.call("BGREWRITEAOF"));
    step(
        "rewrite and save",
        () -> {
          node.call("BGREWRITEAOF");
          node.call("BGSAVE", "SCHEDULE");
        });
  }

  private void replication(SimMachine replica) {
    step("save", () -> replica.call("BGSAVE"));
    fullSync(replica, "full sync");
    replica.config(replica.config() + "repl-diskless-load swapdb\n");
    fullSync(replica, "diskless load");
    restart(replica);
  }

  /** The replica misses more than the backlog holds. */
  private void fullSync(SimMachine replica, String name) {
    points.step(name);
    int before = replica.log().size();
    replica.kill();
    primary.call(
        "EVAL",
        "for i = 1, 600 do redis.call('SET', KEYS[1], ARGV[1]) end",
        "1",
        "{b}x",
        "x".repeat(100));
    primary.call("INCR", COUNTER);
    scenario.run(300);
    replica.start();
    scenario.await(
        name,
        30_000,
        () -> replica.log().stream().skip(before).anyMatch(line -> line.startsWith("Full resync")));
    awaitSync();
    step("after the " + name, () -> {});
  }

  private void restart(SimMachine node) {
    points.step("shutdown");
    node.terminate();
    scenario.await("the shutdown", 30_000, () -> !node.isAlive());
    points.promiseDurably(node, "writes", hasWrites());
    points.step("start");
    awaitIdle(node.start());
    scenario.run(2_000);
  }

  /** Runs the action amid writes, and then waits until all nodes have fsynced those. */
  private void step(String name, Runnable action) {
    points.step(name);
    write();
    action.run();
    for (int i = 0; i < 3; i++) {
      write();
      scenario.run(2);
    }
    awaitIdle(primary);
    replicas.forEach(this::awaitIdle);
    try (SimClient client = primary.connect()) {
      counter = Long.parseLong(client.call("INCR", COUNTER));
      Reply reply = client.send("WAITAOF", "1", "" + replicas.size(), "0").read(10_000);
      assertThat(SimClient.text(reply)).isEqualTo("[1, " + replicas.size() + "]");
    }
    points.promiseDurably(primary, "writes", hasWrites());
    replicas.forEach(each -> points.promiseDurably(each, "writes", hasWrites()));
  }

  private void write() {
    try (SimClient client = primary.connect()) {
      counter = Long.parseLong(client.call("INCR", COUNTER));
      promiseWrites(primary);
      if (!replicas.isEmpty()
          && client.call("WAIT", "" + replicas.size(), "20").equals("" + replicas.size())) {
        replicas.forEach(this::promiseWrites);
      }
    }
  }

  private void promiseWrites(SimMachine node) {
    AppendOnlyFile aof = node.node().appendOnlyFile();
    if (aof.syncsAlways() && node == primary && replicas.isEmpty()) {
      points.promiseDurably(node, "writes", hasWrites());
    } else if (aof.isComplete()) {
      points.promise(node, "writes", hasWrites());
    }
  }

  private void writeWithoutAof() {
    counter = Long.parseLong(primary.call("INCR", COUNTER));
    primary.require("SAVE");
    points.promiseDurably(primary, "writes", hasWrites());
  }

  private void changeUsers(List<SimMachine> keepers) {
    points.step("users");
    for (int i = 0; i < 3; i++) {
      Predicate<SimMachine> changed = changeUser();
      points.promise(primary, "a user", changed);
      scenario.run(1_500);
      keepers.forEach(node -> points.promiseDurably(node, "a user", changed));
    }
  }

  /** Adds a password, so that a later change keeps this one. */
  private Predicate<SimMachine> changeUser() {
    String password = "p" + ++passwords;
    primary.require("ACL", "SETUSER", "app", "on", ">" + password);
    return node -> {
      User user = node.node().access().user("app");
      return user != null && user.accepts(password);
    };
  }

  private void promiseSame(SimMachine node, String name, Function<SimMachine, Object> fact) {
    Object value = fact.apply(node);
    points.promiseDurably(node, name, restarted -> fact.apply(restarted).equals(value));
  }

  private Predicate<SimMachine> hasWrites() {
    long promised = counter;
    return node -> {
      Database database = node.node().keyspace().database(0);
      long record = database.peekStored(COUNTER.getBytes(ISO_8859_1), 0, COUNTER.length());
      return record != 0
          && Long.parseLong(new String(database.strings().bytes(record), ISO_8859_1)) >= promised;
    };
  }

  private void awaitSync() {
    for (SimMachine replica : replicas) {
      scenario.await("a sync", 30_000, () -> replica.node().replica().isConnected());
      awaitIdle(replica);
    }
  }

  private void awaitIdle(SimMachine node) {
    AppendOnlyFile aof = node.node().appendOnlyFile();
    scenario.await(
        "the end of all snapshots",
        30_000,
        () ->
            !(node.node().loading().isActive()
                || node.node().persistence().isRunning()
                || aof.isRewriting()
                || aof.isScheduled()));
    scenario.run(150);
  }
}
