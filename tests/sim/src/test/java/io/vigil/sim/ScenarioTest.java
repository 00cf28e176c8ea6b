package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The harness injects the faults that it claims to, and the workload's probes detect loss. */
final class ScenarioTest {
  private final Scenario scenario = new Scenario(1);

  @Test
  void aRestartUsesTheKeptOldOrEmptyDiskAndTheRewrittenConfig() {
    SimMachine server = scenario.server("10.0.0.1", "appendonly yes");
    scenario.run(100);
    server.call("SET", "key", "old");
    SimDisk backup = server.disk().copy();
    server.call("SET", "key", "new");
    server.call("CONFIG", "SET", "hz", "7");
    server.call("CONFIG", "REWRITE");
    assertThat(valueAfterStart(server.kill())).isEqualTo("new");
    assertThat(valueAfterStart(server.kill().restore(backup))).isEqualTo("old");
    assertThat(valueAfterStart(server.kill().wipe())).isEqualTo("nil");
    assertThat(server.info("configured_hz")).isEqualTo("7");
  }

  private String valueAfterStart(SimMachine server) {
    server.start();
    scenario.run(100);
    return server.call("GET", "key");
  }

  @Test
  void aNameFollowsItsMachineAndAnAddressCanBeReused() {
    SimMachine one = scenario.server("10.0.0.1", "hz 1");
    SimMachine two = scenario.server("10.0.0.2", "hz 2");
    scenario.network.name("one.sim", one.id());
    one.kill().moveTo("10.0.0.9").start();
    two.kill().moveTo("10.0.0.1").start();
    assertThat(List.of("one.sim", "10.0.0.1", "10.0.0.2", "unknown.sim"))
        .map(host -> new SimClient(scenario, host, 6379).call("CONFIG", "GET", "hz"))
        .containsExactly("[hz, 1]", "[hz, 2]", SimClient.CLOSED, SimClient.CLOSED);
  }

  @Test
  void aPausedServerRepliesWhenItResumes() {
    SimMachine server = scenario.server("10.0.0.1");
    server.pause(60_000);
    SimClient client = server.connect();
    assertThat(client.call("PING")).isEqualTo(SimClient.TIMEOUT);
    server.resume();
    assertThat(client.read(10).asText()).isEqualTo("PONG");
  }

  @Test
  void everyTypeOfOperationIsFoundAfterAFailoverAndMissedAfterAFlush() {
    SentinelGroup group = SentinelGroup.start(scenario, 2, "", "");
    List<Operation> done = new ArrayList<>();
    Workload workload =
        new Workload(
            scenario.clients, scenario.rng("load"), "a", group::locate, (op, _) -> done.add(op));
    workload.pace(5);
    workload.start();
    scenario.await("300 operations", 10_000, () -> done.size() >= 300);
    workload.stop();
    group.awaitHealthy().server(0).kill();
    SimMachine promoted = group.server(1);
    scenario.await("a failover", 5_000, () -> group.primary() == promoted);
    assertThat(done).map(Operation::type).contains(Operation.Type.values());
    assertThat(done).allMatch(operation -> operation.isApplied(promoted::reply));
    assertThat(promoted.call("FLUSHALL")).isEqualTo("OK");
    assertThat(done).noneMatch(operation -> operation.isApplied(promoted::reply));
  }
}
