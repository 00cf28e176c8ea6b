package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.vigil.core.base.Arguments;
import io.vigil.core.script.LoadedScripts;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of {@code vigil-group-read-port}. */
@Tag("extended")
class ReadPortTest implements GroupFixture {
  static final int PORT = 6380;
  static final String LINE = "vigil-group-read-port " + PORT;

  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group =
      startGroup(scenario, LINE, "databases 2", OutageTest.ERRORS_IN_TIME);
  private final SimMachine primary = group.primary();
  private final SimMachine replica = group.others(primary).getFirst();

  @BeforeEach
  void writeAKey() {
    primary.require("SET", "a", "1");
    scenario.run(500);
  }

  private RawClient reader(SimMachine node) {
    return new RawClient(scenario, node, PORT);
  }

  static long hits(SimMachine node) {
    return node.node().keyspace().stats().hits;
  }

  private void assertReadsOn(SimMachine node, RawClient client) {
    long before = hits(node);
    assertThat(client.call("GET a")).isEqualTo("$1 1");
    assertThat(hits(node)).isEqualTo(before + 1);
  }

  @Test
  void connectionsStartInReadOnlyAndResetReturnsThere() {
    RawClient client = reader(replica);
    assertReadsOn(replica, client);
    assertThat(client.call("INCR n", "GET a", "INCR n", "READWRITE")).isEqualTo(":1 $1 1 :2 +OK");
    assertReadsOn(primary, client);
    assertThat(client.call("RESET")).isEqualTo("+RESET");
    assertReadsOn(replica, client);
    assertReadsOn(primary, new RawClient(scenario, replica));
    assertReadsOn(primary, reader(primary));
  }

  @Test
  void lookupsAndEventsNameItForReplicasOnly() {
    String host = OneLineGroup.host(group.nodes().indexOf(replica));
    for (SimMachine node : group.nodes()) {
      RawClient client = new RawClient(scenario, node);
      assertThat(client.call("SENTINEL REPLICAS mymaster"))
          .contains(host + ":6380", " port $4 6380", "master-port $4 6379")
          .doesNotContain(" port $4 6379");
      assertThat(client.call("SENTINEL MASTERS", "SENTINEL SENTINELS mymaster"))
          .contains(" port $4 6379")
          .doesNotContain(" port $4 6380");
    }
    RawClient subscriber = new RawClient(scenario, primary);
    subscriber.call("SUBSCRIBE +sdown");
    replica.kill();
    assertThat(subscriber.read(2_000)).contains(":6380 " + host + " 6380 @ mymaster");

    replica.config(replica.config().replace(LINE, "")).start();
    group.awaitWhole();
    assertThat(reader(primary).call("SENTINEL REPLICAS mymaster")).contains(host + ":6379");
  }

  @Test
  void lookupsLeaveOutAReplicaThatIsNotAnnounced() {
    String name = OneLineGroup.host(group.nodes().indexOf(replica)) + ":6380";
    for (String announced : List.of("no", "yes")) {
      replica.require("CONFIG", "SET", "replica-announced", announced);
      scenario.run(500);
      for (SimMachine node : group.nodes()) {
        assertThat(node.call("SENTINEL", "REPLICAS", "mymaster").contains(name))
            .isEqualTo(announced.equals("yes"));
      }
    }
  }

  @Test
  void readsBehindAWriteGoWithIt() {
    RawClient client = reader(replica);
    long before = hits(replica);
    assertThat(client.call("SET b 1", "GET b", "SET b 2", "GET b")).isEqualTo("+OK $1 1 +OK $1 2");
    assertThat(hits(replica)).isEqualTo(before);
    assertReadsOn(replica, client);
  }

  @Test
  void onlyNamedLibrariesSeeThePrimarysRole() {
    replica.require("CONFIG", "SET", "vigil-group-primary-for", "Glide* *");
    assertThat(reader(replica).call("ROLE")).contains("slave");
    assertThat(reader(replica).call("CLIENT SETINFO LIB-NAME GlidePy", "ROLE")).contains("master");
  }

  @Test
  void aclRulesAndTheirChangesApply() {
    primary.require("ACL", "SETUSER", "app", "on", ">secret", "~a", "+get");
    RawClient client = reader(replica);
    assertThat(client.call("AUTH app secret", "GET b")).startsWith("+OK -NOPERM");
    assertReadsOn(replica, client);
    primary.call("ACL", "DELUSER", "app");
    scenario.await("the user's clients are closed", 1_000, client::isClosed);
  }

  @Test
  void readsDoNotPauseInAFailover() {
    RawClient client = reader(replica);
    replica.require("CONFIG", "SET", "replica-priority", "0");
    primary.require("ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all");
    assertThat(client.call("INCR n")).isEqualTo(":1");
    primary.pause(60_000);
    assertThat(client.call("PING")).isEqualTo("+PONG");
    client = reader(replica);
    assertThat(client.call("AUTH app secret", "CLIENT SETINFO LIB-NAME x", "SELECT 0"))
        .isEqualTo("+OK +OK +OK");
    for (int i = 0; i < 80; i++) {
      assertReadsOn(replica, client);
    }
  }

  @Test
  void writesAreAppliedOnceWhileEveryNodeChangesItsRole() {
    List<RawClient> clients = group.nodes().stream().map(this::reader).toList();
    StringBuilder expected = new StringBuilder();
    for (int n = 1; n <= 200; n++) {
      for (RawClient client : clients) {
        client.send("INCR n" + clients.indexOf(client), "GET a");
      }
      expected.append(" :").append(n).append(" $1 1");
      scenario.run(n % 3);
      if (n % 80 == 0) {
        group.primary().pause(2_000);
        scenario.run(3_000);
      } else if (n % 40 == 0) {
        group.awaitWhole().primary().require("SENTINEL", "FAILOVER", "mymaster");
      } else if (n % 40 == 20) {
        scenario.run(1_000);
      }
    }
    for (RawClient client : clients) {
      assertThat(client.read(2_000)).isEqualTo(expected.toString().strip());
      assertReadsOn(group.node(clients.indexOf(client)), client);
    }
  }

  @Test
  void aReplicaThatIsLongOutOfTouchRefusesUntilItIsBack() {
    RawClient client = reader(replica);
    scenario.partition(List.of(replica), group.others(replica), 12_000);
    scenario.run(5_000);
    assertReadsOn(replica, client);
    scenario.run(1_500);
    assertThat(client.send("GET a").read(1_000)).startsWith("-MASTERDOWN");
    assertThat(replica.info("vigil_group_copy_is_recent")).isEqualTo("0");
    assertThat(new RawClient(scenario, replica).call("READONLY", "GET a")).isEqualTo("+OK $1 1");
    scenario.run(8_000);
    assertReadsOn(replica, reader(replica));
  }

  @Test
  void aReplicaWhoseStreamIsFarBehindForwards() {
    replica.require("CLIENT", "PAUSE", "20000", "WRITE");
    primary.require("SET", "a", "2");
    assertReadsOn(replica, reader(replica));
    scenario.run(7_000);
    assertThat(reader(replica).call("GET a")).isEqualTo("$1 2");
  }

  @Test
  void aReplicaThatWasFrozenServesNothingOld() {
    RawClient client = reader(replica);
    replica.pause(10_000);
    client.send("GET a").read(500);
    primary.require("SET", "a", "2");
    assertThat(client.read(12_000)).isEqualTo("$1 2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRestartedNodeLooksNeitherEmptyNorOld(boolean wiped) {
    replica.kill();
    primary.require("SET", "b", "2");
    (wiped ? replica.wipe() : replica).start();
    RawClient client = reader(replica);
    RawClient explicit = new RawClient(scenario, replica).send("READONLY");
    for (int i = 0; i < 400; i++) {
      client.send("GET b");
      explicit.send("GET a");
      scenario.run(1 + i / 10);
    }
    assertThat(client.read(1_000)).isEqualTo("$1 2 ".repeat(400).strip());
    assertThat(explicit.read(0)).isEqualTo("+OK" + " $1 1".repeat(400));
    assertReadsOn(replica, client);
  }

  @Test
  void aWipedNodeWithoutAPrimaryRefuses() {
    scenario.partition(List.of(replica), group.others(replica), 60_000);
    replica.kill().wipe().start();
    assertThat(reader(replica).send("DBSIZE").read(7_000)).startsWith("-MASTERDOWN");
  }

  @Test
  void aCursorMayContinueOnAnyNode() {
    List<RawClient> clients = group.nodes().stream().map(this::reader).toList();
    List<String> members = IntStream.range(0, 2_000).mapToObj(i -> "member" + i).toList();
    clients.getFirst().call("SADD set " + String.join(" ", members));
    Set<String> seen = new HashSet<>();
    String cursor = "0";
    for (int i = 0; i == 0 || !cursor.equals("0"); i++) {
      String[] reply = clients.get(i % 3).call("SSCAN set " + cursor + " COUNT 200").split(" ", -1);
      cursor = reply[2];
      seen.addAll(List.of(reply));
    }
    assertThat(seen).containsAll(members);
  }

  @Test
  void aScriptThatOnlyThePrimaryHasIsFound() {
    String source = "return(7)";
    String digest = LoadedScripts.digest(Arguments.of(source), 0);
    assertThat(reader(replica).call("EVAL " + source + " 0", "EVALSHA_RO " + digest + " 0"))
        .isEqualTo(":7 :7");
  }

  @Test
  void writesFollowTheStateThatWasSetLocally() {
    primary.require("ACL", "SETUSER", "app", "on", ">secret", "~n", "+@all");
    scenario.run(200);
    assertThat(
            reader(replica)
                .call("INCR n", "SELECT 1", "INCR n", "AUTH app secret", "INCR n", "INCR a"))
        .startsWith(":1 +OK :1 +OK :2 -NOPERM");
  }

  @Test
  void commandsAboutForwardedOnesAreForwardedToo() {
    RawClient blocked = reader(replica);
    String id = blocked.call("CLIENT ID", "XREAD BLOCK 0 STREAMS s $").substring(1);
    String digest = LoadedScripts.digest(Arguments.of("return(7)"), 0);
    assertThat(
            reader(replica)
                .call("CLIENT UNBLOCK " + id, "EVAL return(7) 0", "SCRIPT EXISTS " + digest))
        .isEqualTo(":1 :7 *1 :1");
  }

  @Test
  void anAggregationMayContinueOnAnyNode() {
    assumeFalse(this instanceof Routed, "a spread database has no indexes");
    RawClient client = reader(replica);
    client.call("FT.CREATE i SCHEMA n NUMERIC", "HSET h1 n 1", "HSET h2 n 2");
    String first = client.call("FT.AGGREGATE i * LOAD 1 @n WITHCURSOR COUNT 1");
    String cursor = first.substring(first.lastIndexOf(':') + 1);
    assertThat(reader(group.others(primary).getLast()).call("FT.CURSOR READ i " + cursor))
        .contains("$1 n");
  }

  @Test
  @Tag("slow")
  void aQueueOfEndlessScriptsDoesNotStopTheGroup() {
    String epoch = primary.info("vigil_epoch");
    List<RawClient> clients =
        IntStream.range(0, 12).mapToObj(i -> reader(group.others(primary).get(i % 2))).toList();
    group
        .others(primary)
        .forEach(node -> node.slowCpu(60)); // Time passes between a script's turns.
    clients.forEach(client -> client.write(RawClient.encode("EVAL_RO", "while true do end", "0")));
    scenario.run(200);
    assertThat(new RawClient(scenario, primary).send("INCR n").read(1_500)).isEqualTo(":1");
    scenario.run(4_000);
    clients.forEach(client -> assertThat(client.read(0)).startsWith("-ERR Script killed"));
    assertThat(primary.info("vigil_epoch")).isEqualTo(epoch);
  }

  @Test
  void blockedReadersSurviveAFailover() {
    List<RawClient> clients = group.others(primary).stream().map(this::reader).toList();
    clients.forEach(client -> client.call("XREAD BLOCK 0 STREAMS s $"));
    primary.kill();
    group.awaitSuccessor(primary, 5_000).call("XADD", "s", "1-1", "f", "v");
    clients.forEach(client -> assertThat(client.read(500)).contains("1-1"));
  }
}
