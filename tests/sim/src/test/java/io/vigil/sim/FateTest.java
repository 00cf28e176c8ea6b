package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.relay.Failures;
import io.vigil.core.relay.Outcome;
import io.vigil.core.relay.Relay;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** With default settings, what a client sees in an outage depends on its command's fate alone. */
@Tag("extended")
class FateTest implements GroupFixture {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = startGroup(scenario);
  private final SimMachine primary = group.primary();
  private final List<SimMachine> replicas = group.others(primary);

  private RawClient connect(SimMachine machine) {
    RawClient client = new RawClient(scenario, machine);
    client.call("GET n");
    return client;
  }

  /** The two nodes that leave the client's own, and if it can be spared the primary. */
  private List<SimMachine> majority(Entry entry, SimMachine machine) {
    return group.others(entry == Entry.REPLICA ? machine : primary);
  }

  private void dropPacketsTo(SimMachine machine, long durationMs) {
    for (SimMachine node : group.others(machine)) {
      scenario.network.cut(
          SimNetwork.ways(node.id(), List.of(machine.id()), true, false), durationMs);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aCommandThatHasNotRunIsClosedOnceTheOutageIsKnown(Entry entry) {
    SimMachine machine = entry.of(scenario, group);
    List<String> commands =
        List.of(
            "GET n",
            "INCR n",
            "HSET device last_heartbeat 1",
            "BRPOP rq:queue:default 0",
            "MULTI;INCR n;EXEC",
            "XREAD BLOCK 0 STREAMS s 0");
    List<RawClient> clients = commands.stream().map(_ -> connect(machine)).toList();
    RawClient blocked = connect(machine);
    RawClient idle = connect(machine);
    blocked.call("BLPOP jobs 0");
    clients.forEach(each -> each.call("SET {n}answered 1"));

    List<SimMachine> killed = majority(entry, machine);
    killed.forEach(SimMachine::kill);
    scenario.run(20);
    for (int i = 0; i < clients.size(); i++) {
      clients.get(i).send(commands.get(i).split(";"));
    }
    scenario.run(4_500);
    assertThat(clients).noneMatch(RawClient::isClosed);
    scenario.run(2_000);

    assertThat(clients).allMatch(RawClient::isClosed);
    assertThat(clients).allSatisfy(each -> assertThat(each.read(0)).doesNotContain("-"));
    // The primary says that the pop has taken nothing, unless it was killed.
    assertThat(blocked.isClosed()).isEqualTo(entry != Entry.REPLICA);
    assertThat(idle.isClosed()).isFalse();
    assertThat(new RawClient(scenario, machine).write(RawClient.encode(Failures.WHY)).read(500))
        .startsWith("-MASTERDOWN No primary: ");
    killed.forEach(SimMachine::start);
    assertThat(group.awaitWhole().primary().call("EXISTS", "n")).isEqualTo("0");
  }

  @ParameterizedTest
  @EnumSource
  void aPopThatMayHaveRunGetsItsReplyAndAnotherWriteIsInDoubt(Entry entry) {
    // A router that reads a transaction in parts sends no more until its shard has answered MULTI.
    scenario.network.splitsMessages = false;
    SimMachine machine = entry.of(scenario, group);
    List<String> pops =
        List.of("BRPOP {q}a 1", "LPOP {q}b", "LMOVE {q}c {q}d LEFT LEFT", "MULTI;RPOP {q}e;EXEC");
    List<RawClient> workers = pops.stream().map(_ -> connect(machine)).toList();
    RawClient writer = connect(machine);
    Stream.of("a", "b", "c", "e").forEach(each -> primary.call("RPUSH", "{q}" + each, "job"));
    scenario.run(100);
    scenario.network.cut(
        SimNetwork.ways(primary.id(), replicas.stream().map(SimMachine::id).toList(), true, false),
        200);
    for (int i = 0; i < workers.size(); i++) {
      workers.get(i).send(pops.get(i).split(";"));
    }
    writer.send("INCR n").read(100);

    List<SimMachine> killed = majority(entry, machine);
    killed.forEach(SimMachine::kill);
    assertThat(writer.read(12_000)).startsWith("-INDOUBT");
    killed.forEach(SimMachine::start);
    group.awaitWhole();
    scenario.run(2_000);

    // A pop whose timeout has passed, and whose effect is lost, leaves its element in the list.
    String first = workers.getFirst().read(0);
    assertThat(group.primary().call("LLEN", "{q}a")).isEqualTo(first.endsWith("job") ? "0" : "1");
    assertThat(workers.subList(1, 4)).allSatisfy(each -> assertThat(each.read(0)).endsWith("job"));
  }

  @ParameterizedTest
  @EnumSource
  void nobodyNoticesMoreThanAPauseWhileBothReplicasAreFrozen(Entry entry) {
    SimMachine machine = entry.of(scenario, group);
    List<RawClient> clients = Stream.generate(() -> connect(machine)).limit(4).toList();
    primary.call("RPUSH", "jobs", "job");
    scenario.run(100);

    majority(entry, machine).forEach(node -> node.pause(12_000));
    clients.get(0).send("BRPOP jobs 30");
    clients.get(1).send("INCR n");
    scenario.run(7_000);
    clients.get(2).send("INCR m");
    clients.get(3).send("GET none");
    scenario.run(9_000);

    assertThat(clients.stream().map(each -> each.read(0)))
        .containsExactly("*2 $4 jobs $3 job", ":1", ":1", "$-1");
  }

  @ParameterizedTest
  @EnumSource(names = {"PRIMARY", "REPLICA"})
  void inALongSilenceOnlyWhatMayHaveRunGoesOnWaiting(Entry entry) {
    SimMachine machine = entry.of(scenario, group);
    RawClient writer = connect(machine);
    RawClient reader = connect(machine);
    RawClient late = connect(machine);

    dropPacketsTo(machine, 40_000);
    writer.send("INCR n").read(10);
    reader.send("GET n");
    scenario.run(Outcome.SILENT_TIMEOUT_MS - 2_000);
    late.send("INCR m");
    assertThat(reader.isClosed()).isFalse();
    scenario.run(5_000);

    assertThat(List.of(reader, late)).allMatch(each -> each.isClosed() && each.read(0).isEmpty());
    assertThat(writer.read(22_000)).isEqualTo(":1");
    assertThat(writer.call("EXISTS m")).isEqualTo(":0");
  }

  @ParameterizedTest
  @EnumSource
  void theRestOfAPipelineOrTransactionGetsAnError(Entry entry) {
    scenario.network.splitsMessages = false; // Each part of a pipeline is one write.
    SimMachine machine = entry.of(scenario, group);
    RawClient caller = connect(machine);
    RawClient loader = connect(machine);
    RawClient worker = connect(machine);
    RawClient queueing = connect(machine);
    RawClient watching = connect(machine);
    queueing.call("MULTI");
    watching.call("WATCH n");
    String large = "SET {n}k " + "x".repeat(2_000);
    caller.call("LPUSH {q}calls c", "WAIT 5 0");
    RawClient finished = connect(machine);
    loader.call("INCR n", large);
    finished.call("INCR n", large, large, large);
    worker.call("MULTI", large, "EXEC");

    majority(entry, machine).forEach(SimMachine::kill);
    scenario.run(20);
    watching.send("MULTI", "INCR n", "EXEC");
    scenario.run(7_000);

    assertThat(watching.read(0)).contains("-MASTERDOWN");
    assertThat(queueing.send("INCR n", "EXEC").read(600)).startsWith("-MASTERDOWN");
    assertThat(caller.read(0)).startsWith("-");
    assertThat(loader.send("INCR n", large).read(600)).startsWith("-MASTERDOWN");
    assertThat(finished.send("BRPOP jobs 0").read(600)).isEmpty();
    assertThat(worker.send("MULTI", large, "EXEC").read(600)).isEmpty();
    assertThat(List.of(worker, finished)).allMatch(RawClient::isClosed);
  }

  @Test
  void aProxyThatHearsNoNodeOnlyWaits() {
    SimMachine proxy = Entry.PROXY.of(scenario, group);
    RawClient reader = connect(proxy);
    RawClient late = connect(proxy);

    dropPacketsTo(proxy, 40_000);
    reader.send("GET n").read(30_000);

    assertThat(late.send("INCR m").read(13_000)).isEqualTo(":1");
    assertThat(reader.read(0)).isEqualTo("$-1");
  }

  @Test
  void aPrimaryThatShutsDownWithoutASuccessorLeavesNoPopInDoubt() {
    replicas.getFirst().kill();
    SimMachine last = replicas.getLast();
    last.require("CONFIG", "SET", "replica-priority", "0");
    List<RawClient> workers = List.of(connect(last), connect(Entry.PROXY.of(scenario, group)));
    workers.forEach(each -> each.call("BRPOP jobs 0"));

    new RawClient(scenario, primary).send("SHUTDOWN");
    scenario.run(14_000);

    assertThat(workers).allMatch(each -> each.isClosed() && each.read(0).isEmpty());
  }

  @Test
  void aPopThatComesAfterItsOwnTimeoutTakesNothing() {
    SimMachine proxy = Entry.PROXY.of(scenario, group);
    RawClient late = connect(proxy);
    RawClient idle = connect(proxy);
    scenario.partition(List.of(proxy), group.nodes(), 8_000);
    late.send("BRPOP jobs 1");
    idle.send("BRPOP none 1");
    primary.call("RPUSH", "jobs", "job");

    assertThat(late.read(12_000)).isEmpty();
    assertThat(late.isClosed()).isTrue();
    assertThat(idle.read(0)).isEqualTo("*-1");
    assertThat(primary.call("LLEN", "jobs")).isEqualTo("1");
  }

  @Test
  void withErrorsAStreamListenerWaits() {
    SimMachine proxy = Entry.PROXY.of(scenario, group, "vigil-group-outage-errors yes");
    RawClient listener = connect(proxy);
    RawClient reader = connect(proxy);
    replicas.forEach(SimMachine::kill);
    scenario.run(20);
    listener.send("XREAD BLOCK 60000 STREAMS s 0");

    assertThat(reader.send("GET n").read(8_000)).startsWith("-MASTERDOWN No primary: ");
    replicas.forEach(SimMachine::start);
    group.awaitWhole().primary().call("XADD", "s", "1-1", "f", "v");
    assertThat(listener.read(2_000)).contains("1-1");
  }

  @Test
  @Tag("slow")
  void afterTheLongestWaitABlockedWorkerIsClosedAsWhenRedisIsDown() {
    RawClient worker = connect(Entry.PROXY.of(scenario, group));
    worker.call("BLPOP jobs 0");
    group.nodes().forEach(SimMachine::kill);

    scenario.run(Relay.RETENTION_MS - 5_000);
    assertThat(worker.isClosed()).isFalse();
    assertThat(worker.read(10_000)).isEmpty();
    assertThat(worker.isClosed()).isTrue();
  }
}
