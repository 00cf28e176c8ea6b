package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A write whose client has left, and may resend it, is either dropped or counted. */
@Tag("extended")
class AbandonedWriteTest implements GroupFixture {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = startGroup(scenario);
  private final SimMachine primary = group.primary();
  private final List<SimMachine> replicas = group.others(primary);

  private RawClient connect(SimMachine machine) {
    RawClient client = new RawClient(scenario, machine);
    client.call("CLIENT SETINFO LIB-NAME go-redis(,go1.22)", "SET n 0");
    return client;
  }

  private String counts() {
    return group.primary().info("vigil_abandoned_writes_by_library");
  }

  @ParameterizedTest
  @EnumSource
  void aWriteThatCommitsLateIsCounted(Entry entry) {
    SimMachine machine = entry.of(scenario, group);
    RawClient impatient = connect(machine);
    RawClient hurried = connect(machine);
    RawClient reader = connect(machine);
    replicas.forEach(node -> node.slowFsync(400));
    primary.slowFsync(400);

    hurried.send("INCR other").connection.closeAfterFlush("it wants no reply");
    reader.send("GET n");
    assertThat(impatient.send("INCR n").read(200)).isEmpty();
    impatient.connection.close("timed out");
    reader.connection.close("timed out");
    scenario.run(2_000);

    assertThat(counts()).isEqualTo("go-redis=1");
    assertThat(primary.info("vigil_abandoned_writes")).isEqualTo("1");
    assertThat(primary.log()).anyMatch(line -> line.contains("library go-redis"));
  }

  @Test
  void theSuccessorCountsAWriteThatHasSurvived() {
    SimMachine proxy = Entry.PROXY.of(scenario, group);
    RawClient client = connect(proxy);
    scenario.network.cut(SimNetwork.ways(primary.id(), List.of(proxy.id()), true, false), 5_000);
    client.send("INCR n").read(200);
    primary.pause(10_000);
    client.connection.close("timed out");
    group.awaitSuccessor(primary, 5_000);
    scenario.run(1_000);

    assertThat(group.primary().call("GET", "n")).isEqualTo("1");
    assertThat(counts()).isEqualTo("go-redis=1");
  }

  @ParameterizedTest
  @EnumSource(names = {"REPLICA", "PROXY"})
  void theSuccessorGetsNothingOfAClientThatHasGivenUp(Entry entry) {
    RawClient client = connect(entry.of(scenario, group));
    primary.pause(10_000);
    scenario.run(700);

    assertThat(client.send("INCR n").read(150)).isEmpty();
    client.connection.close("timed out");
    group.awaitSuccessor(primary, 5_000);
    scenario.run(1_000);

    assertThat(group.primary().call("GET", "n")).isEqualTo("0");
    assertThat(counts()).isEmpty();
  }

  @Test
  void aFormerPrimaryLetsSentinelClientsLeaveBeforeItForwards() {
    RawClient events = new RawClient(scenario, replicas.getFirst());
    events.send("SUBSCRIBE +switch-master").read(1_000);
    RawClient leaving = connect(primary);
    RawClient staying = connect(primary);

    new RawClient(scenario, primary).send("SENTINEL FAILOVER mymaster");
    scenario.await("the switch", 5_000, () -> !primary.isPrimary());
    assertThat(events.read(100)).contains("+switch-master");
    assertThat(new RawClient(scenario, primary).call("GET n")).isEqualTo("$1 0");
    staying.send("INCR other");
    assertThat(leaving.send("INCR n").read(20)).isEmpty();
    leaving.connection.close("+switch-master");

    assertThat(staying.read(1_000)).isEqualTo(":1");
    assertThat(group.primary().call("GET", "n")).isEqualTo("0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "node-redis|SHUTDOWN",
        "node-redis|SENTINEL FAILOVER mymaster",
        "go-redis(,go1.22)|SHUTDOWN",
        "go-redis(,go1.22)|SENTINEL FAILOVER mymaster"
      })
  void aFormerPrimaryForwardsNothingForALibraryThatIsLateToLeave(String library, String command) {
    RawClient events = new RawClient(scenario, replicas.getFirst());
    events.call("CLIENT SETINFO LIB-NAME " + library);
    events.send("SUBSCRIBE +switch-master").read(1_000);
    RawClient writer = connect(primary);
    RawClient worker = connect(primary);
    RawClient idle = connect(primary);
    RawClient other = connect(primary);
    idle.call("CLIENT SETINFO LIB-NAME " + library);
    writer.call("CLIENT SETINFO LIB-NAME " + library);
    worker.call("CLIENT SETINFO LIB-NAME " + library);
    other.call(
        "CLIENT SETINFO LIB-NAME " + (library.equals("node-redis") ? "go-redis" : "node-redis"));
    assertThat(worker.send("BLPOP jobs 0").read(100)).isEmpty();

    new RawClient(scenario, primary).send(command);
    scenario.await("the hand-over", 5_000, () -> !primary.isPrimary());
    writer.send("INCR n");
    other.send("INCR other");
    assertThat(events.read(100)).contains("+switch-master");
    assertThat(new RawClient(scenario, group.primary()).call("RPUSH jobs one")).isEqualTo(":1");

    assertThat(other.read(1_000)).isEqualTo(":1");
    assertThat(writer.read(1_000)).isEmpty();
    assertThat(worker.read(1_000)).isEmpty();
    assertThat(List.of(writer, worker, idle)).allMatch(RawClient::isClosed);
    assertThat(new RawClient(scenario, group.primary()).call("GET n", "LLEN jobs"))
        .isEqualTo("$1 0 :1");
  }

  @Test
  void withoutSentinelClientsAHandOverHoldsNothingBack() {
    RawClient client = connect(primary);

    new RawClient(scenario, primary).send("SENTINEL FAILOVER mymaster");
    scenario.await("the switch", 5_000, () -> !primary.isPrimary());

    assertThat(client.send("INCR n").read(300)).isEqualTo(":1");
  }
}
