package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.relay.Relay;
import io.vigil.core.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A failover is only a pause for every client whose own node lives. */
class ResumptionTest implements GroupFixture {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = startGroup(scenario, "databases 2");
  private final SimMachine primary = group.primary();
  private final List<SimMachine> replicas = group.others(primary);

  enum Fault {
    KILL,
    FREEZE,
    PARTITION,
    /** The primary's writes reach the replicas, but nothing returns. */
    DEAFNESS,
    HAND_OVER
  }

  private void inject(Fault fault) {
    List<String> others = replicas.stream().map(SimMachine::id).toList();
    switch (fault) {
      case KILL -> primary.kill();
      case FREEZE -> primary.pause(2_500);
      case PARTITION -> scenario.partition(List.of(primary), replicas, 2_500);
      case DEAFNESS ->
          scenario.network.cut(
              others.stream()
                  .flatMap(id -> SimNetwork.ways(id, List.of(primary.id()), true, false).stream())
                  .toList(),
              2_500);
      case HAND_OVER -> primary.connect().send("FAILOVER");
    }
  }

  /** One client on each node that will survive. */
  private List<RawClient> clients(Fault fault) {
    return (fault == Fault.KILL ? replicas : group.nodes())
        .stream().map(node -> new RawClient(scenario, node)).toList();
  }

  private void failOver(Fault fault) {
    inject(fault);
    group.awaitSuccessor(primary, 5_000);
    scenario.run(4_500);
  }

  private static String repeat(int count, IntFunction<String> each) {
    return IntStream.rangeClosed(1, count).mapToObj(each).collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @EnumSource
  void everyCommandRunsOnceWithItsTrueReply(Fault fault) {
    List<RawClient> clients = clients(fault);
    int rounds = 60;
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < clients.size(); i++) {
        String key = " k" + i;
        clients.get(i).send("SELECT 1", "INCRBY" + key + " 0", "MULTI", "INCR" + key);
        clients.get(i).send("EXEC", "SELECT 0", "INCR" + key, "EXISTS" + key, "DEL" + key);
      }
      scenario.run(1);
      if (round == rounds / 2) {
        inject(fault);
      }
    }
    scenario.run(5_000);
    assertThat(group.primary()).isNotSameAs(primary);
    for (RawClient client : clients) {
      assertThat(client.read(0))
          .isEqualTo(
              repeat(rounds, n -> "+OK :" + (n - 1) + " +OK +QUEUED *1 :" + n + " +OK :1 :1 :1"));
    }
  }

  /** The writes commit, and the primary dies before the relay hears of it. */
  private void loseReplies(Runnable send) {
    SimMachine relay = replicas.getFirst();
    scenario.network.cut(SimNetwork.ways(primary.id(), List.of(relay.id()), true, false), 60_000);
    send.run();
    scenario.run(100);
    primary.kill();
    scenario.run(3_000);
  }

  @Test
  void lostRepliesComeFromTheRecords() {
    RawClient client = new RawClient(scenario, replicas.getFirst());
    RawClient popper = new RawClient(scenario, replicas.getFirst());
    client.call("SET a 1");
    popper.call("BLPOP l 0");
    loseReplies(
        () -> {
          client.send("GET a", "HELLO 3", "INCR a", "SELECT 1", "INCR a", "INCR a", "GET a");
          primary.connect().send("RPUSH", "l", "x", "y");
        });
    assertThat(client.read(0)).startsWith("$1 1 %").endsWith(":2 +OK :1 :2 $1 2");
    assertThat(client.call("GET b", "GET a")).isEqualTo("_ $1 2");
    assertThat(popper.call("LLEN l")).isEqualTo("*2 $1 l $1 x :1");
  }

  @Test
  void aReplyTooLargeToRecordBecomesAnError() {
    primary.require("SET", "a", "x".repeat(1_100_000));
    RawClient client = new RawClient(scenario, replicas.getFirst());
    client.call("STRLEN a");
    loseReplies(() -> client.send("GETDEL a"));
    assertThat(client.read(0)).startsWith("-INDOUBT");
    assertThat(client.isClosed()).isNotEqualTo(this instanceof Routed);
  }

  @ParameterizedTest
  @EnumSource(names = {"KILL", "DEAFNESS", "HAND_OVER"})
  void connectionsKeepTheirState(Fault fault) {
    primary.require("ACL", "SETUSER", "app", "on", ">old", "~*", "&*", "+@all");
    List<RawClient> named = prepared(fault, "AUTH app old", "SELECT 1", "CLIENT SETNAME me");
    List<String> ids = named.stream().map(client -> client.call("CLIENT ID")).toList();
    List<RawClient> queueing = prepared(fault, "MULTI", "ECHO a");
    List<RawClient> failed = prepared(fault, "MULTI", "NOPE");
    List<RawClient> watching = prepared(fault, "WATCH w");
    List<RawClient> subscribed = prepared(fault, "SUBSCRIBE a b", "UNSUBSCRIBE b", "PSUBSCRIBE c*");
    List<RawClient> caching = prepared(fault, "HELLO 3", "CLIENT TRACKING ON BCAST PREFIX t");
    List<RawClient> scripting = prepared(fault, "EVAL return(1) 0");
    List<RawClient> blocked = prepared(fault, "BLPOP l 0");
    primary.require("ACL", "SETUSER", "app", "resetpass", ">new");
    List<RawClient> timed = prepared(fault, "BLPOP m 8");
    long timedOutMs = scenario.nowMs() + 8_000;
    failOver(fault);

    assertThat(named.stream().map(client -> client.call("CLIENT ID"))).isEqualTo(ids);
    assertThat(named)
        .allSatisfy(c -> assertThat(c.call("CLIENT INFO")).contains("name=me", "db=1", "user=app"));
    assertAllRead(queueing, "+QUEUED *2 $1 a $1 b", "ECHO b", "EXEC");
    assertThat(failed).allSatisfy(c -> assertThat(c.call("EXEC")).startsWith("-EXECABORT"));
    assertAllRead(scripting, ":1", "EVALSHA 930269f31393d0be681588b6ab08dccee7d6bb67 0");
    assertAllRead(watching, "+OK *-1", "MULTI", "EXEC");
    List.of("a", "b", "cd").forEach(channel -> group.primary().call("PUBLISH", channel, "m"));
    assertAllRead(subscribed, "*3 $7 message $1 a $1 m *4 $8 pmessage $2 c* $2 cd $1 m");
    assertThat(caching).allSatisfy(c -> assertThat(c.read(0)).endsWith(">2 $10 invalidate _"));
    group.primary().require("SET", "t", "1");
    assertAllRead(caching, ">2 $10 invalidate *1 $1 t");
    blocked.forEach(client -> group.primary().call("RPUSH", "l", "x"));
    assertAllRead(blocked, "*2 $1 l $1 x");
    scenario.run(Math.max(0, timedOutMs - scenario.nowMs()));
    assertAllRead(timed, "*-1");
  }

  private List<RawClient> prepared(Fault fault, String... commands) {
    List<RawClient> clients = clients(fault);
    clients.forEach(client -> client.call(commands));
    return clients;
  }

  private static void assertAllRead(List<RawClient> clients, String expected, String... commands) {
    assertThat(clients.stream().map(client -> client.send(commands).read(20)))
        .containsOnly(expected);
  }

  @Test
  void theRecordsSurviveARewriteAndARestartOfAllOtherNodes() {
    SimMachine relay = replicas.getFirst();
    SimMachine other = replicas.getLast();
    relay.require("CONFIG", "SET", "replica-priority", "0", "vigil-group-client-timeout", "60000");
    RawClient client = new RawClient(scenario, relay);
    client.call("INCR a");
    scenario.network.cut(SimNetwork.ways(primary.id(), List.of(relay.id()), true, false), 60_000);
    client.send("INCR a").read(50);
    other.call("BGREWRITEAOF");
    scenario.await("the rewrite", 800, () -> other.info("aof_rewrite_in_progress").equals("0"));
    primary.kill();
    other.kill().start();
    assertThat(client.send("INCR a").read(8_000)).isEqualTo(":2 :3");
  }

  @Test
  void aDeposedPrimaryDoesNotResendWhatATornAofMayHold() {
    SimMachine torn = replicas.getFirst();
    SimMachine other = replicas.getLast();
    other.require("CONFIG", "SET", "replica-priority", "0");
    RawClient client = new RawClient(scenario, primary);
    assertThat(client.call("INCR a")).isEqualTo(":1");
    scenario.partition(List.of(primary), List.of(other), 2_500);
    torn.disk().syncLatency(300);
    client.send("INCR a").read(20);
    scenario.partition(List.of(primary), replicas, 2_500);

    // The write is whole, but the annotation with its offset is not.
    SimDisk disk = torn.kill().disk();
    String aof = disk.paths().stream().filter(path -> path.endsWith(".incr.aof")).findAny().get();
    byte[] bytes = disk.contentOf(aof);
    int annotation = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("#OFF:");
    disk.install(aof, Arrays.copyOf(bytes, annotation + 2));
    disk.syncLatency(0);
    torn.start();

    assertThat(client.read(6_000)).startsWith("-INDOUBT");
    assertThat(client.isClosed()).isTrue();
    assertThat(new RawClient(scenario, torn).call("GET a")).isEqualTo("$1 2");
  }

  @Test
  void aPrimaryThatIsElectedAgainWithAShorterLogServes() {
    primary.require("CONFIG", "SET", "vigil-group-client-timeout", "60000");
    RawClient client = new RawClient(scenario, primary);
    client.call("INCR a");
    scenario.partition(List.of(primary), replicas, 3_000);
    client.send("SET b " + "x".repeat(10_000));
    SimMachine successor = group.awaitSuccessor(primary, 2_500);
    successor.kill();
    group.others(primary).stream()
        .filter(node -> node != successor)
        .forEach(node -> node.require("CONFIG", "SET", "replica-priority", "0"));

    assertThat(client.send("INCR a").read(5_000)).isEqualTo("+OK :2");
  }

  @Test
  @Tag("extended")
  void aRelayThatReturnsAfterItsRecordsHaveExpiredDoesNotResend() {
    SimMachine relay = replicas.getFirst();
    RawClient client = new RawClient(scenario, relay);
    client.call("INCR a");
    scenario.network.cut(
        SimNetwork.ways(primary.id(), List.of(relay.id()), true, false),
        Relay.RETENTION_MS + 36_000);
    client.send("INCR a").read(50);
    relay.pause(Relay.RETENTION_MS + 35_000);
    scenario.await(
        "the expiry",
        Relay.RETENTION_MS + 34_000,
        () -> primary.info("vigil_reply_table_entries").equals("0"));
    relay.resume();
    relay.require("CONFIG", "SET", "vigil-group-client-timeout", "60000");
    assertThat(client.read(15_000)).startsWith("-INDOUBT");
    assertThat(client.isClosed()).isNotEqualTo(this instanceof Routed);
    assertThat(group.primary().call("GET", "a")).isEqualTo("2");
  }

  @Test
  void aCommandIsNotSentToOnePrimaryAfterAnother() {
    SimMachine relay = replicas.getFirst();
    relay.require("CONFIG", "SET", "replica-priority", "0", "vigil-group-client-timeout", "60000");
    RawClient client = new RawClient(scenario, relay);
    replicas.getLast().slowCpu(5);
    primary.slowCpu(5);
    client.send("EVAL repeat--\nuntil(false) 0");
    for (int i = 0; i < 3; i++) {
      scenario.await("a script", 10_000, () -> runsScript(group.primary()));
      assertThat(client.isClosed()).isFalse();
      group.primary().kill().start().slowCpu(5);
    }
    assertThat(client.readAll(1)).startsWith("-INDOUBT");
    assertThat(group.nodes()).noneMatch(ResumptionTest::runsScript);
  }

  @Test
  void theClientsOwnNodeCountsAmongThosePrimaries() {
    SimMachine own = replicas.getFirst();
    own.require("CONFIG", "SET", "replica-priority", "1", "vigil-group-client-timeout", "60000");
    RawClient client = new RawClient(scenario, own);
    assertThat(client.call("MULTI", "SET k " + "x".repeat(10_000))).isEqualTo("+OK +QUEUED");
    scenario.run(500);
    client.send("EXEC");
    List<SimMachine> lost = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      SimMachine next = i == 0 ? primary : awaitLeaderAfter(lost.getLast());
      stepUntil(() -> hasUncommittedWrite(next));
      lost.add(next);
    }
    awaitLeaderAfter(lost.getLast());
    assertThat(lost.get(1)).isSameAs(own);
    assertThat(client.read(6_000)).startsWith("-INDOUBT");
    assertThat(client.isClosed()).isTrue();
    assertThat(group.primary().call("EXISTS", "k")).isEqualTo("0");
  }

  /** Isolates the leader until another is elected. */
  private SimMachine awaitLeaderAfter(SimMachine leader) {
    List<SimMachine> others = group.others(leader);
    List<SimNetwork.Way> ways =
        SimNetwork.ways(leader.id(), others.stream().map(SimMachine::id).toList(), true, true);
    Predicate<SimMachine> leads =
        node ->
            OneLineGroup.consensus(node).view().epoch()
                > OneLineGroup.consensus(leader).view().epoch();
    ways.forEach(scenario.network::cut);
    stepUntil(() -> others.stream().anyMatch(leads));
    ways.forEach(scenario.network::mend);
    return others.stream().filter(leads).findFirst().orElseThrow();
  }

  /** In steps that are shorter than any message takes. */
  private void stepUntil(BooleanSupplier condition) {
    for (int step = 0; !condition.getAsBoolean(); step++) {
      assertThat(step).isLessThan(2_000_000);
      scenario.scheduler.runUntil(scenario.scheduler.nowNanos() + 5_000);
    }
  }

  private static boolean hasUncommittedWrite(SimMachine node) {
    return OneLineGroup.consensus(node).isServing()
        && node.node().stream().offset()
            > OneLineGroup.consensus(node).leadership().committedOffset() + 10_000;
  }

  private static boolean runsScript(SimMachine node) {
    return node != null && node.node().sessions().exclusive().isActive();
  }

  @Test
  void aScanMissesNoKeyAndSentinelSubscribersHearOfTheSwitch() {
    RawClient subscriber = new RawClient(scenario, replicas.getFirst());
    subscriber.call("PSUBSCRIBE *");
    primary.require(("MSET " + repeat(500, n -> "k" + n + " 1")).split(" "));
    SimClient client = replicas.getFirst().connect();
    List<Reply> first = client.send("SCAN", "0", "COUNT", "250").read().elements();
    failOver(Fault.KILL);
    List<Reply> rest =
        client.send("SCAN", first.getFirst().asText(), "COUNT", "999").read().elements();
    assertThat(
            Stream.of(first, rest)
                .flatMap(each -> each.getLast().elements().stream())
                .map(Reply::asText)
                .distinct())
        .hasSize(500);
    assertThat(subscriber.read(0)).containsOnlyOnce("+switch-master");
  }

  @Test
  void withoutAMajorityCommandsAreRefusedUnlessInDoubt() {
    SimMachine last = replicas.getFirst();
    last.require(
        "CONFIG", "SET", "vigil-group-outage-errors", "yes", "vigil-group-client-timeout", "5000");
    RawClient writing = new RawClient(scenario, last);
    RawClient reading = new RawClient(scenario, last);
    RawClient later = new RawClient(scenario, last);
    writing.call("INCR a");
    primary.pause(60_000);
    replicas.getLast().kill();
    writing.send("INCR a");
    reading.send("GET a");
    scenario.run(2_000);
    assertThat(later.call("PING", "SELECT 1", "INCR a", "INCR a")).isEqualTo("+PONG +OK");
    assertThat(later.read(4_500)).matches("(-MASTERDOWN No primary: [^-]*){2}");
    assertThat(reading.read(0)).startsWith("-MASTERDOWN");
    assertThat(writing.read(0)).startsWith("-INDOUBT");
    assertThat(writing.isClosed()).isNotEqualTo(this instanceof Routed);
    // A router keeps a refused client, which other shards may still serve.
    assertThat(List.of(reading, later)).allMatch(each -> each.isClosed() != this instanceof Routed);
    assertThat(new RawClient(scenario, last).call("GET a")).startsWith("-MASTERDOWN");
  }

  @Test
  void aNodeThatShutsDownAnswersAllThatItHasRun() {
    List<RawClient> clients = new ArrayList<>();
    for (SimMachine node : List.of(primary, replicas.getFirst())) {
      RawClient client = new RawClient(scenario, node);
      RawClient blocked = new RawClient(scenario, node).send("BLPOP l 0");
      String key = "k" + clients.size();
      clients.add(client);
      scenario.run(10);
      node.connect().send("SHUTDOWN");
      for (int i = 0; node.isAlive() && i < 2_000; i++) {
        if (!client.isClosed()) {
          client.send("INCR " + key);
        }
        scenario.run(1);
      }
      assertThat(node.isAlive()).isFalse();
      assertThat(blocked.read(100)).isEmpty();
      node.start();
      group.awaitWhole();
      int count = Integer.parseInt(group.primary().call("GET", key));
      assertThat(client.read(0)).isEqualTo(repeat(count, n -> ":" + n));
    }
  }
}
