package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that has gone takes nothing, and one that has only stopped sending gets its replies. */
@Tag("extended")
class DepartedClientTest implements GroupFixture {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = startGroup(scenario);
  private final SimMachine primary = group.primary();
  private final List<SimMachine> replicas = group.others(primary);

  private int proxies;

  enum Endpoint {
    REPLICA,
    PROXY
  }

  private SimMachine start(Endpoint endpoint, long timeoutMs) {
    if (endpoint == Endpoint.REPLICA) {
      replicas.getFirst().require("CONFIG", "SET", "vigil-group-client-timeout", "" + timeoutMs);
      replicas.getFirst().require("CONFIG", "SET", "vigil-group-outage-errors", "yes");
      return replicas.getFirst();
    }
    List<Address> nodes =
        group.nodes().stream().map(node -> new Address(node.address(), node.port())).toList();
    SimMachine proxy =
        scenario.proxy(
            "10.0.1." + ++proxies,
            nodes,
            "vigil-group-client-timeout " + timeoutMs,
            OutageTest.ERRORS);
    scenario.run(300);
    return proxy;
  }

  private void cutOff(SimMachine relay, long durationMs) {
    scenario.partition(List.of(relay), group.others(relay), durationMs);
  }

  @ParameterizedTest
  @ValueSource(longs = {100, 5_000})
  void aWorkerThatItsRelayHasGivenUpTakesNoJob(long timeoutMs) {
    for (Endpoint endpoint : Endpoint.values()) {
      SimMachine relay = start(endpoint, timeoutMs);
      RawClient worker = new RawClient(scenario, relay);
      worker.call("BRPOP jobs 0");
      scenario.run(500);
      cutOff(relay, 12_000);
      assertThat(worker.readAll(1)).startsWith("-INDOUBT");
      primary.call("LPUSH", "jobs", "job");
      scenario.run(20_000);
      assertThat(primary.call("RPOP", "jobs")).isEqualTo("job");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aWorkerIsServedAgainAfterAShortPartition(Endpoint endpoint) {
    SimMachine relay = start(endpoint, 5_000);
    RawClient worker = new RawClient(scenario, relay);
    worker.call("BRPOP jobs 0");
    cutOff(relay, 1_600);
    scenario.run(1_200);
    primary.call("LPUSH", "jobs", "job");
    assertThat(primary.call("LLEN", "jobs")).isEqualTo("1");
    assertThat(worker.read(3_000)).isEqualTo("*2 $4 jobs $3 job");
  }

  /** Without a delay the commands are already in the link's socket. */
  @ParameterizedTest
  @ValueSource(longs = {0, 4_000})
  void commandsOfAClientThatHasLeftDoNotRunLate(long delayMs) {
    for (Endpoint endpoint : Endpoint.values()) {
      for (long healMs : new long[] {2_000, 10_000}) {
        SimMachine relay = start(endpoint, 30_000);
        primary.call("LPUSH", "jobs", "job");
        RawClient client = new RawClient(scenario, relay);
        client.call("SET state first");
        cutOff(relay, delayMs + healMs);
        scenario.run(delayMs);
        client.send("SET state old", "BRPOP jobs 1").read(500);
        client.connection.close("timed out");
        primary.require("SET", "state", "new");
        scenario.run(25_000);
        assertThat(primary.call("GET", "state")).isEqualTo("new");
        assertThat(primary.call("RPOP", "jobs")).isEqualTo("job");
        assertThat(primary.info("vigil_relayed_clients")).isEqualTo("0");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeThatWasFrozenDropsWhatItsClientsHaveLeft(boolean wasPrimary) {
    SimMachine frozen = wasPrimary ? primary : replicas.getFirst();
    RawClient client = new RawClient(scenario, frozen);
    client.call("SET state first");
    frozen.pause(4_000);
    client.send("SET state old").read(500);
    client.connection.close("timed out");
    assertThat(new RawClient(scenario, replicas.getLast()).send("SET state new").read(3_000))
        .isEqualTo("+OK");
    scenario.run(5_000);
    assertThat(group.primary().call("GET", "state")).isEqualTo("new");
  }

  @Test
  void aClientThatClosesItsSendingSideGetsItsReplies() {
    for (SimMachine endpoint :
        List.of(primary, replicas.getFirst(), start(Endpoint.PROXY, 5_000))) {
      RawClient client = new RawClient(scenario, endpoint);
      client.send("SET n 1", "PING", "INFO none", "INCR n", "BLPOP l 0", "INCR n").shutdownOutput();
      assertThat(client.read(100)).isEqualTo("+OK +PONG $0  :2");
      assertThat(client.isClosed()).isTrue();
      assertThat(primary.call("GET", "n")).isEqualTo("2");
      assertThat(primary.info("blocked_clients")).isEqualTo("0");
    }
  }

  @Test
  void aClientThatDoesNotWaitForItsReplyIsServed() {
    for (SimMachine endpoint :
        List.of(primary, replicas.getFirst(), start(Endpoint.PROXY, 5_000))) {
      new RawClient(scenario, endpoint).send("INCR n").connection.closeAfterFlush("done");
      scenario.run(100);
    }
    assertThat(primary.call("GET", "n")).isEqualTo("3");
  }
}
