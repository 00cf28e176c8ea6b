package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.relay.Relay;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * With {@code vigil-group-outage-errors}, a client waits for the true reply or gets an error, so
 * that its library repeats no write. {@link FateTest} has the default.
 */
class OutageTest implements GroupFixture {
  static final String ERRORS = "vigil-group-outage-errors yes";
  static final String ERRORS_IN_TIME = ERRORS + "\nvigil-group-client-timeout 5000";

  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group =
      startGroup(scenario, "busy-reply-threshold 100", ERRORS_IN_TIME);
  private final SimMachine primary = group.primary();
  private final List<SimMachine> replicas = group.others(primary);

  private SimMachine proxy(String... config) {
    return Entry.PROXY.of(scenario, group, ERRORS, String.join("\n", config));
  }

  private SimMachine machine(Entry entry) {
    return entry.of(scenario, group, ERRORS_IN_TIME);
  }

  private RawClient connect(SimMachine machine) {
    RawClient client = new RawClient(scenario, machine);
    client.call("GET n");
    return client;
  }

  /** What the machine sends still arrives. */
  private void dropPacketsTo(SimMachine machine, long durationMs) {
    for (SimMachine node : group.others(machine)) {
      scenario.network.cut(
          SimNetwork.ways(node.id(), List.of(machine.id()), true, false), durationMs);
    }
  }

  /** The replies that arrive in that time, with only the code of each error. */
  private static String codes(RawClient client, long durationMs) {
    return client
        .readBytes(durationMs)
        .replaceAll("(?m)^(-[A-Z]+) .*$", "$1")
        .replace("\r\n", " ")
        .strip();
  }

  @ParameterizedTest
  @ValueSource(longs = {8_000, 70_000})
  void aProxysClientsOutlastLostPackets(long outageMs) {
    SimMachine proxy = proxy();
    RawClient writer = connect(proxy);
    RawClient worker = connect(proxy);
    RawClient listener = connect(proxy);
    RawClient subscriber = connect(proxy);
    worker.call("BLPOP jobs 0");
    subscriber.call("SUBSCRIBE news");

    dropPacketsTo(proxy, outageMs);
    writer.call("INCR n");
    primary.call("RPUSH", "jobs", "j");
    primary.call("PUBLISH", "news", "m");
    primary.call("XADD", "s", "1-1", "f", "v");
    scenario.run(6_000);
    listener.send("XREAD BLOCK 100 STREAMS s 0");

    assertThat(writer.read(outageMs - 4_000)).isEqualTo(":1");
    assertThat(worker.read(0)).isEqualTo("*2 $4 jobs $1 j");
    assertThat(listener.read(0)).contains("1-1");
    assertThat(subscriber.read(0)).isEqualTo("*3 $7 message $4 news $1 m");
    assertThat(writer.call("INCR n")).isEqualTo(":2");
  }

  @ParameterizedTest
  @ValueSource(longs = {12_000, 45_000})
  void aFrozenProxysSubscriberMissesNothing(long frozenMs) {
    SimMachine proxy = proxy();
    RawClient subscriber = connect(proxy);
    subscriber.call("SUBSCRIBE news");

    proxy.pause(frozenMs);
    primary.call("PUBLISH", "news", "m");

    assertThat(subscriber.read(frozenMs + 2_000)).isEqualTo("*3 $7 message $4 news $1 m");
    assertThat(subscriber.isClosed()).isFalse();
    scenario.run(3_000);
    assertThat(primary.info("vigil_message_log_bytes")).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(longs = {12_000, 45_000})
  void aProxysSubscriberOutlastsALostMajorityWithAMessageOnItsWay(long outageMs) {
    SimMachine proxy = proxy();
    RawClient subscriber = connect(proxy);
    subscriber.call("SUBSCRIBE news");

    dropPacketsTo(proxy, 8_000);
    primary.call("PUBLISH", "news", "m");
    group.nodes().forEach(node -> dropPacketsTo(node, outageMs));

    assertThat(subscriber.read(outageMs + 5_000)).isEqualTo("*3 $7 message $4 news $1 m");
    assertThat(subscriber.isClosed()).isFalse();
    scenario.run(12_000);
    group.nodes().forEach(node -> assertThat(node.info("vigil_message_log_bytes")).isEqualTo("0"));
  }

  @Test
  void aWriteGetsItsReplyAfterTheWholeGroupHasRestarted() {
    SimMachine proxy = proxy();
    RawClient client = connect(proxy);
    dropPacketsTo(proxy, 500);
    client.call("INCR n");

    group.nodes().forEach(SimMachine::kill);
    scenario.run(1_000);
    group.nodes().forEach(SimMachine::start);
    group.awaitWhole();

    assertThat(client.send("INCR n").read(3_000)).isEqualTo(":1 :2");
  }

  @Test
  @Tag("extended")
  void aProxyWaitsNoLongerThanThePrimaryKeepsTheReply() {
    SimMachine proxy = proxy();
    RawClient client = connect(proxy);
    dropPacketsTo(proxy, 2 * Relay.RETENTION_MS);
    client.call("INCR n");

    assertThat(client.read(Relay.RETENTION_MS - 5_000)).isEmpty();
    assertThat(codes(client, 10_000)).isEqualTo("-INDOUBT");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nobodyWaitsForAGroupThatIsKnownToBeDown(boolean primaryLives) {
    SimMachine proxy = proxy();
    List<RawClient> clients = List.of(connect(proxy), connect(proxy), connect(proxy));
    (primaryLives ? replicas : group.nodes()).forEach(SimMachine::kill);

    clients.get(0).send("GET n");
    clients.get(1).send("INCR n");
    clients.get(2).send("BLPOP jobs 0");
    scenario.run(8_000);

    assertThat(clients).allSatisfy(client -> assertThat(client.read(0)).isNotEmpty());
    assertThat(clients).noneMatch(RawClient::isClosed);
  }

  @Test
  void anElectionAfterASilentOutageFailsNobody() {
    SimMachine proxy = proxy();
    RawClient client = connect(proxy);
    dropPacketsTo(proxy, 20_000);
    client.call("INCR n");
    group.nodes().forEach(node -> dropPacketsTo(node, 22_000));

    assertThat(client.read(27_000)).isEqualTo(":1");
  }

  @ParameterizedTest
  @EnumSource(names = {"PRIMARY", "PROXY"})
  void aPopIsInDoubtOnlyIfItMayHaveTakenSomething(Entry entry) {
    SimMachine machine = machine(entry);
    RawClient idle = connect(machine);
    RawClient served = connect(machine);
    idle.call("BLPOP none 0");
    served.call("BLPOP jobs 0");
    RawClient producer = connect(primary);
    replicas.forEach(node -> node.pause(1_000));

    producer.send("RPUSH jobs j").read(100);
    replicas.forEach(SimMachine::kill);

    assertThat(codes(served, 15_000)).isEqualTo("-INDOUBT");
    assertThat(codes(idle, 0)).isEqualTo("-MASTERDOWN");
  }

  @Test
  void aPopIsNotStartedAfterItsOwnTimeout() {
    SimMachine proxy = proxy();
    RawClient blocked = connect(proxy);
    RawClient late = connect(proxy);
    RawClient idle = connect(proxy);
    RawClient patient = connect(proxy);
    blocked.call("BRPOP {q}a 2");
    scenario.partition(List.of(proxy), group.nodes(), 26_000);
    late.send("BRPOP {q}a 2");
    idle.send("BLMOVE {q}none {q}a LEFT LEFT 2");
    patient.send("BRPOP {q}b 60");
    scenario.run(20_000);
    primary.call("RPUSH", "{q}a", "job");
    primary.call("RPUSH", "{q}b", "job");

    assertThat(codes(late, 10_000)).isEqualTo("-MASTERDOWN");
    assertThat(blocked.read(0)).isEqualTo("*-1");
    assertThat(idle.read(0)).isEqualTo("*-1");
    assertThat(patient.read(0)).endsWith("job");
    assertThat(late.call("LLEN {q}a")).isEqualTo(":1");
  }

  @Test
  void anUnsentCommandFailsInTimeAndLeavesTheConnectionOpen() {
    SimMachine proxy = proxy(ERRORS_IN_TIME);
    RawClient client = connect(proxy);
    dropPacketsTo(proxy, 8_000);
    scenario.run(4_000);

    assertThat(codes(client.send("INCR n"), 1_500)).isEqualTo("-MASTERDOWN");
    assertThat(codes(client.send("INCR n"), 100)).isEqualTo("-MASTERDOWN");
    scenario.run(4_000);
    assertThat(client.call("INCR n")).isEqualTo(":1");
  }

  @Test
  void aSetTimeoutEndsTheWaitAndKeepsTheLogin() {
    primary.require("CONFIG", "SET", "requirepass", "secret");
    SimMachine proxy = proxy(ERRORS_IN_TIME);
    RawClient client = connect(proxy);
    client.call("AUTH secret", "SELECT 3");
    dropPacketsTo(proxy, 8_000);

    client.send("INCR n").read(4_000);

    assertThat(codes(client.send("INCR n"), 1_600)).isEqualTo("-INDOUBT -MASTERDOWN");
    scenario.run(4_000);
    dropPacketsTo(proxy, 500);
    client.call("INCR n");
    primary.kill();
    assertThat(client.read(4_000)).isEqualTo(":2");
  }

  @ParameterizedTest
  @EnumSource
  void aLibraryThatResendsRepeatsNothing(Entry entry) {
    SimMachine machine = machine(entry);
    ResendingClient client = new ResendingClient(scenario, () -> machine);
    client.increment();
    scenario.run(100);

    dropPacketsTo(machine, 8_000);
    client.increment();
    client.increment();
    scenario.run(10_000);

    client.finish(group.primary().connect(), 1_000);
    assertThat(group.primary().call("GET", ResendingClient.KEY)).isEqualTo("3");
  }

  @ParameterizedTest
  @EnumSource
  void aSentTransactionIsInDoubt(Entry entry) {
    SimMachine machine = machine(entry);
    RawClient client = connect(machine);
    client.call("MULTI", "INCR n");
    dropPacketsTo(machine, 20_000);

    assertThat(codes(client.send("EXEC"), 9_000)).isEqualTo("-INDOUBT");
  }

  @ParameterizedTest
  @EnumSource
  void theRestOfARefusedTransactionNeverRuns(Entry entry) {
    SimMachine machine = machine(entry);
    RawClient client = connect(machine);
    dropPacketsTo(machine, 9_000);
    scenario.run(8_000);

    assertThat(codes(client.send("MULTI", "INCR n"), 4_000)).isEqualTo("+OK -MASTERDOWN");
    assertThat(codes(client.send("INCR n", "EXEC"), 100))
        .matches("-MASTERDOWN -(MASTERDOWN|EXECABORT)");
    assertThat(group.primary().call("GET", "n")).isEqualTo("nil");
  }

  @ParameterizedTest
  @EnumSource
  void aSubscriptionFailsAsItDoesWhenRedisIsDown(Entry entry) {
    SimMachine machine = machine(entry);
    RawClient client = connect(machine);
    group.others(machine).forEach(SimMachine::kill);
    scenario.run(8_000);

    assertThat(client.send("SUBSCRIBE news").read(600)).isEmpty();
    assertThat(client.isClosed()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void aLongSlowPipelineIsAnsweredToItsEnd(Entry entry) {
    SimMachine machine = machine(entry);
    RawClient client = connect(machine);
    client.call("INCR n");
    dropPacketsTo(machine, 20_000);
    StringBuilder replies = new StringBuilder();
    for (int i = 0; i < 100; i++) {
      replies.append(client.send("SET k " + "x".repeat(40_000)).readBytes(100));
    }
    assertThat(replies.toString().lines())
        .hasSize(100)
        .allMatch(line -> line.matches("-(INDOUBT|MASTERDOWN) .*"));
  }

  @ParameterizedTest
  @EnumSource
  void aPipelineThatBlocksBehindAWriteIsAnsweredToItsEnd(Entry entry) {
    SimMachine machine = machine(entry);
    RawClient caller = connect(machine);
    RawClient waiter = connect(machine);
    dropPacketsTo(machine, 20_000);

    caller.send("LPUSH {q}calls c", "BRPOP {q}results 0");
    waiter.send("INCR n", "BRPOP {n}results 0", "GET n");

    assertThat(codes(caller, 9_000)).matches("-INDOUBT -(INDOUBT|MASTERDOWN)");
    assertThat(codes(waiter, 0)).matches("-INDOUBT( -INDOUBT| -MASTERDOWN){2}");
  }

  @ParameterizedTest
  @EnumSource
  void aPipelineThatStallsBetweenCommandsGoesOnAfterTheOutage(Entry entry) {
    SimMachine machine = machine(entry);
    RawClient client = connect(machine);
    String[] part = {"INCR n", "SET {n}k " + "x".repeat(6_000)};
    dropPacketsTo(machine, 11_000);
    assertThat(codes(client.send(part), 9_000)).isEqualTo("-INDOUBT -INDOUBT");
    assertThat(codes(client.send(part), 4_000)).isEqualTo("-MASTERDOWN -MASTERDOWN");
    group.awaitWhole();
    assertThat(codes(client.send(part), 1_000)).isEqualTo(":2 +OK");
  }

  @Test
  void aClientThatWasKeptInAPipelineIsServedOnceItsNodeLeads() {
    SimMachine machine = replicas.getFirst();
    RawClient client = connect(machine);
    dropPacketsTo(machine, 8_000);
    client.send("INCR n", "SET {n}k " + "x".repeat(6_000)).read(9_000);
    group.awaitWhole();
    group.primary().require("FAILOVER", "TO", machine.address(), "" + machine.port());
    scenario.run(2_000);
    assertThat(group.primary()).isSameAs(machine);
    assertThat(client.call("INCR n")).isEqualTo(":2");
  }

  @Test
  void aDeposedPrimaryAnswersTheReadsBehindAWriteInDoubt() {
    RawClient client = connect(primary);
    dropPacketsTo(primary, 20_000);

    client.send("MSET a 1 b 1").read(4_000);

    assertThat(codes(client.send("GET a"), 5_000)).isEqualTo("-INDOUBT -MASTERDOWN");
  }

  @Test
  void aRefusedSelectClosesTheConnection() {
    SimMachine proxy = proxy();
    RawClient client = connect(proxy);
    group.nodes().forEach(SimMachine::kill);
    scenario.run(6_000);

    assertThat(codes(client.send("SELECT 1"), 100)).isEqualTo("-MASTERDOWN");
    assertThat(client.isClosed()).isTrue();
  }

  @Test
  void aReplyThatWasTooLargeToRecordBecomesAnError() {
    primary.call("RPUSH", "jobs", "x".repeat(1_100_000), "next");
    SimMachine proxy = proxy();
    RawClient client = connect(proxy);
    dropPacketsTo(proxy, 500);
    client.call("LPOP jobs");

    primary.kill();

    assertThat(codes(client, 4_000)).isEqualTo("-INDOUBT");
    assertThat(client.call("LPOP jobs")).isEqualTo("$4 next");
  }

  @ParameterizedTest
  @EnumSource
  void aKilledClientLearnsOfItsUncommittedWrite(Entry entry) {
    primary.require("ACL", "SETUSER", "app", "on", ">p", "~*", "+@all");
    RawClient client = connect(machine(entry));
    RawClient operator = connect(primary);
    client.call("AUTH app p");
    scenario.network.cut(
        SimNetwork.ways(primary.id(), replicas.stream().map(SimMachine::id).toList(), true, false),
        300);
    client.send("INCR n", "INCR n").read(50);

    operator.send("ACL DELUSER app");

    assertThat(codes(client, 2_000)).isEqualTo("-INDOUBT -INDOUBT");
    assertThat(client.isClosed()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void anEndlessScriptGetsAnErrorWhenItsPrimaryIsShutDown(Entry entry) {
    List<String> log = new ArrayList<>();
    scenario.onLog((_, line) -> log.add(line));
    RawClient client = connect(machine(entry));
    RawClient operator = connect(primary);
    client.call("CLIENT SETNAME shop");
    primary.slowCpu(40); // Otherwise a script takes no simulated time.
    client.write(
        RawClient.encode("EVAL", "redis.call('incr', KEYS[1]) while true do end", "1", "n")
            + RawClient.encode("GET", "n"));
    scenario.run(150);

    operator.send("SHUTDOWN NOSAVE");

    assertThat(codes(client, 3_000)).matches("-INDOUBT -(INDOUBT|MASTERDOWN)");
    assertThat(log).anyMatch(line -> line.contains("name=shop user=default"));
    assertThat(group.primary().call("INCR", "n")).isEqualTo("1");
  }
}
