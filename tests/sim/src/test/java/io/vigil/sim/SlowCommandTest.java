package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group waits for a node that computes, but not for one that is frozen or dead. */
@Tag("extended")
class SlowCommandTest implements GroupFixture {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = startGroup(scenario);
  private final SimMachine primary = group.primary();
  private final List<SimMachine> replicas = group.others(primary);
  private final long epoch = primary.node().mode().groupEpoch();
  private final SimMachine proxy =
      scenario.proxy("10.0.1.1", List.of(new Address(primary.address(), primary.port())));

  /** One on each node and on the proxy. Only the first replica has forwarded anything yet. */
  private List<RawClient> clients() {
    List<RawClient> clients = new ArrayList<>();
    for (SimMachine each : List.of(replicas.getFirst(), replicas.getLast(), primary, proxy)) {
      clients.add(new RawClient(scenario, each));
    }
    assertThat(clients.getFirst().call("INCR n")).isEqualTo(":1");
    scenario.run(500);
    return clients;
  }

  private void assertAnsweredOnce(List<RawClient> clients) {
    assertThat(clients.stream().map(client -> client.read(500)))
        .containsExactlyInAnyOrder(":2", ":3", ":4", ":5");
    assertThat(clients).noneMatch(RawClient::isClosed);
  }

  private void assertUndisturbed() {
    assertThat(group.awaitWhole().primary().node().mode().groupEpoch()).isEqualTo(epoch);
    for (SimMachine node : group.nodes()) {
      assertThat(node.log()).noneMatch(line -> line.matches(".*( is lost| is down|no longer).*"));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {3_000, 20_000, 45_000})
  void aSlowReadIsOnlyAPause(long durationMs) {
    List<RawClient> clients = clients();
    primary.compute(durationMs);
    clients.forEach(client -> client.send("INCR n"));
    scenario.run(durationMs);
    assertAnsweredOnce(clients);
    assertUndisturbed();
  }

  @ParameterizedTest
  @CsvSource({"3000, 1000", "20000, 1000", "20000, 300", "20000, 10000", "45000, 1000"})
  void aSlowWriteIsOnlyAPause(long durationMs, String timeoutMs) {
    group.nodes().forEach(node -> node.require("CONFIG", "SET", "vigil-group-timeout", timeoutMs));
    List<RawClient> clients = clients();
    primary.compute(durationMs);
    clients.forEach(client -> client.send("INCR n"));
    scenario.run(durationMs);
    replicas.forEach(replica -> replica.compute(durationMs));
    scenario.run(durationMs + 1_000);
    assertAnsweredOnce(clients);
    assertUndisturbed();
  }

  @Test
  void subscribersAndBlockedClientsStay() {
    List<SimMachine> endpoints = List.of(replicas.getFirst(), primary, proxy);
    List<RawClient> subscribers = new ArrayList<>();
    List<RawClient> workers = new ArrayList<>();
    for (SimMachine each : endpoints) {
      subscribers.add(new RawClient(scenario, each).send("SUBSCRIBE news"));
      workers.add(new RawClient(scenario, each).send("BRPOP jobs 0"));
      subscribers.getLast().read(500);
    }
    primary.compute(20_000);
    new RawClient(scenario, proxy).send("PUBLISH news m", "RPUSH jobs j j j");
    scenario.run(19_990);
    replicas.forEach(replica -> replica.compute(20_000));
    scenario.run(21_000);
    subscribers.forEach(each -> assertThat(each.read(100)).isEqualTo("*3 $7 message $4 news $1 m"));
    workers.forEach(each -> assertThat(each.read(100)).isEqualTo("*2 $4 jobs $1 j"));
    assertUndisturbed();
  }

  @Test
  void aWriteThatOutlastsTheReplicationTimeoutCausesNoElection() {
    primary.compute(90_000);
    scenario.run(90_000);
    replicas.forEach(replica -> replica.compute(90_000));
    scenario.run(90_000);
    assertUndisturbed();
  }

  @Test
  void oneSlowCommandAfterAnotherCausesNoElection() {
    for (int i = 0; i < 20; i++) {
      primary.compute(3_000);
      replicas.get(i % 2).compute(2_000);
      scenario.run(3_000);
    }
    assertUndisturbed();
  }

  @ParameterizedTest
  @CsvSource({"kill, 400", "freeze, 1400", "isolate, 1400"})
  void aPrimaryThatFailsInASlowCommandIsReplacedInTheUsualTime(String fault, long boundMs) {
    List<RawClient> clients = clients();
    RawClient direct = clients.remove(2);
    primary.compute(20_000);
    clients.forEach(client -> client.send("INCR n"));
    scenario.run(10_000);
    switch (fault) {
      case "kill" -> primary.kill();
      case "freeze" -> primary.pause(15_000);
      default ->
          scenario.partition(
              List.of(primary), List.of(proxy, replicas.get(0), replicas.get(1)), 15_000);
    }
    group.awaitSuccessor(primary, boundMs);
    assertThat(clients.stream().map(client -> client.read(500)))
        .containsExactlyInAnyOrder(":2", ":3", ":4");
    assertThat(direct.send("GET n").read(20_000)).isEqualTo(fault.equals("kill") ? "" : "$1 4");
  }

  @Test
  void replicasThatAreAlwaysBusyStillReplaceAFrozenPrimary() {
    primary.pause(120_000);
    for (int i = 0; i < 100 && group.primary() == null; i++) {
      replicas.forEach(replica -> replica.compute(600));
      scenario.run(650);
    }
    assertThat(group.primary()).isIn(replicas);
  }
}
