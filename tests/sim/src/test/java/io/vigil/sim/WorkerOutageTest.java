package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.relay.Relay;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Workers that exit on an error reply get none, while their library's other users still do. */
@Tag("extended")
class WorkerOutageTest implements GroupFixture {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = startGroup(scenario);
  private final SimMachine primary = group.primary();

  private RawClient connect(SimMachine machine, String library) {
    RawClient client = new RawClient(scenario, machine);
    client.call("CLIENT SETINFO LIB-NAME " + library, "GET n");
    return client;
  }

  /** Kills two nodes, and neither the client's own nor, if it can be spared, the primary. */
  private List<SimMachine> loseMajority(Entry entry, SimMachine machine) {
    List<SimMachine> killed = group.others(entry == Entry.REPLICA ? machine : primary);
    killed.forEach(SimMachine::kill);
    return killed;
  }

  @ParameterizedTest
  @EnumSource
  void aWorkerWaitsThroughALostMajority(Entry entry) {
    SimMachine machine = entry.of(scenario, group);
    RawClient blocked = connect(machine, "redis-py");
    RawClient busy = connect(machine, "redis-py");
    RawClient late = connect(machine, "redis-py");
    RawClient control = connect(machine, "redis-py");
    RawClient listener = connect(machine, "Lettuce");
    blocked.call("BLPOP rq:queue:default 405");
    control.call("PSUBSCRIBE /0.celery.pidbox");

    List<SimMachine> killed = loseMajority(entry, machine);
    busy.send("HSET rq:worker:w state busy").read(10_000);
    late.send("ZADD unacked_index 1 tag");
    listener.send("XREAD BLOCK 60000 STREAMS s 0").read(10_000);
    killed.forEach(SimMachine::start);
    group.awaitWhole();
    group.primary().call("RPUSH", "rq:queue:default", "job");
    group.primary().call("XADD", "s", "1-1", "f", "v");

    assertThat(blocked.read(1_000)).endsWith("job");
    assertThat(busy.read(0)).isEqualTo(":1");
    assertThat(late.read(0)).isEqualTo(":1");
    assertThat(listener.read(0)).contains("1-1");
    assertThat(List.of(blocked, busy, late, control, listener)).noneMatch(RawClient::isClosed);
  }

  @ParameterizedTest
  @EnumSource
  void aWorkerIsKnownByTheAnsweredCommandsOfItsTransaction(Entry entry) {
    SimMachine machine = entry.of(scenario, group);
    RawClient worker = connect(machine, "redis-py");
    worker.call("MULTI", "HSET rq:worker:w state idle");
    scenario.partition(List.of(machine), group.others(machine), 10_000);

    assertThat(worker.send("EXEC").read(14_000)).isEqualTo("*1 :1");
  }

  @ParameterizedTest
  @EnumSource
  void aPythonPopIsClosedAndOtherCommandsGetErrors(Entry entry) {
    SimMachine machine = entry.of(scenario, group);
    RawClient blocked = connect(machine, "redis-py");
    RawClient late = connect(machine, "redis-py");
    RawClient application = connect(machine, "redis-py");
    blocked.call("BLPOP jobs 0");

    loseMajority(entry, machine);
    scenario.run(8_000);

    assertThat(application.call("SET page html")).startsWith("-MASTERDOWN");
    assertThat(late.send("BRPOP jobs 1").read(1_500)).isEmpty();
    assertThat(blocked.read(0)).isEmpty();
    assertThat(List.of(blocked, late)).allMatch(RawClient::isClosed);
  }

  @ParameterizedTest
  @EnumSource
  void aJobThatWasTakenAsTheNetworkFailedStillArrives(Entry entry) {
    SimMachine machine = entry.of(scenario, group);
    RawClient worker = connect(machine, "redis-py");
    worker.call("BLPOP rq:queue:default 405");
    RawClient producer = new RawClient(scenario, primary);
    for (SimMachine node : group.others(machine)) {
      scenario.network.cut(SimNetwork.ways(node.id(), List.of(machine.id()), true, false), 8_000);
    }

    producer.send("RPUSH rq:queue:default job");

    assertThat(worker.read(12_000)).endsWith("job");
  }

  @Test
  void onlyCelerysControlChannelOutlastsARestartThatMayHaveLostMessages() {
    SimMachine proxy = Entry.PROXY.of(scenario, group);
    RawClient control = connect(proxy, "redis-py");
    RawClient other = connect(proxy, "redis-py");
    control.call("PSUBSCRIBE /0.celery.pidbox");
    other.call("SUBSCRIBE news");
    scenario.network.cut(SimNetwork.ways(primary.id(), List.of(proxy.id()), true, false), 500);
    primary.call("INCR", "n");
    group.nodes().forEach(SimMachine::kill);
    scenario.run(10_000);
    group.nodes().forEach(SimMachine::start);
    group.awaitWhole();
    scenario.run(2_000);

    group.primary().call("PUBLISH", "/0.celery.pidbox", "ping");

    assertThat(control.read(100)).endsWith("ping");
    assertThat(other.isClosed()).isTrue();
  }

  @Test
  void aProxyClosesTheLoginOfAWorkerThatItHasClosed() {
    SimMachine proxy = Entry.PROXY.of(scenario, group, "vigil-group-client-timeout 2000");
    RawClient worker = connect(proxy, "redis-py");
    group.nodes().forEach(SimMachine::kill);
    scenario.run(3_000);
    assertThat(new RawClient(scenario, proxy).call("AUTH secret")).startsWith("-MASTERDOWN");

    assertThat(worker.send("BLPOP rq:queue:default 405").read(1_500)).isEmpty();
    RawClient again = new RawClient(scenario, proxy);

    assertThat(again.send("AUTH secret").read(1_500)).isEmpty();
    assertThat(List.of(worker, again)).allMatch(RawClient::isClosed);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void afterTheLongestWaitAWorkerIsClosedWithoutAnError(Entry entry) {
    SimMachine machine = entry.of(scenario, group);
    RawClient worker = connect(machine, "redis-py");
    loseMajority(entry, machine);

    assertThat(worker.send("HSET rq:worker:w state busy").read(Relay.RETENTION_MS + 5_000))
        .isEmpty();
    assertThat(worker.isClosed()).isTrue();
  }
}
