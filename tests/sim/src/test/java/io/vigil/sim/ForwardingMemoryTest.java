package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Forwarding between nodes that are short of memory. */
@Tag("slow")
class ForwardingMemoryTest implements GroupFixture {
  private static final String VALUE = "x".repeat(20_000);

  private final Scenario scenario = new Scenario(1);
  private final SimMachine primary;
  private final SimMachine replica;
  private final SimMachine proxy;

  ForwardingMemoryTest() {
    scenario.dataLimitBytes = 16 << 20;
    OneLineGroup group = startGroup(scenario, "databases 1");
    primary = group.primary();
    replica = group.others(primary).getFirst();
    proxy = scenario.proxy("10.0.1.1", List.of(new Address(primary.address(), primary.port())));
  }

  private static String[] sets(String prefix) {
    return IntStream.range(0, 10)
        .mapToObj(i -> "SET " + prefix + i + " " + VALUE)
        .toArray(String[]::new);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fullReplicasApplyBatchesThatDeleteOrEvict(boolean proxied) {
    RawClient client = new RawClient(scenario, proxied ? proxy : replica);
    int round = 0;
    while (!client.call(sets(round + ":")).contains("OOM")) {
      assertThat(++round).isLessThan(200);
    }
    assertThat(client.send("DEL 0:0 " + VALUE).read(5_000)).endsWith(":1");
    assertThat(client.call("CONFIG SET maxmemory-policy allkeys-random")).isEqualTo("+OK");
    for (int i = 0; i < 30; i++) {
      assertThat(client.send(sets("new" + i + ":")).read(300)).matches("(\\+OK ?){10}");
    }
    assertThat(primary.info("evicted_keys")).isNotEqualTo("0");
    assertThat(replica.info("vigil_stream_failures")).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowReadersHoldUpNobodyAndLeaveNothingBehind(boolean proxied) {
    SimMachine entry = proxied ? proxy : replica;
    primary.require("SET", "large", VALUE);
    List<RawClient> readers =
        Stream.generate(() -> new RawClient(scenario, entry)).limit(40).toList();
    for (RawClient reader : readers) {
      reader.stopReading();
      reader.write("GET large\r\n".repeat(200));
    }
    scenario.run(500);
    assertThat(new RawClient(scenario, entry).call("INCR a")).isEqualTo(":1");
    for (SimMachine node : List.of(primary, replica)) {
      assertThat(node.node().sessions().budget().freeBytes()).isPositive();
    }
    readers.forEach(reader -> reader.connection.close("done"));
    scenario.run(1_000);
    assertThat(primary.info("vigil_relayed_clients")).isEqualTo("1");
  }

  @Test
  void anEvictedReaderWithUnsentCommandsLeavesThePrimary() {
    // Many clients shrink the output window to its minimum.
    for (int i = 0; i < 500; i++) {
      new RawClient(scenario, replica).send("GET absent");
    }
    // One reply exceeds that window, but is too small to be discarded when its client closes.
    String key = "k".repeat(200);
    primary.require("SET", key, "x".repeat(10_000));
    for (int i = 0; i < 12; i++) {
      getWithoutReading(key, 1_000);
    }
    scenario.run(2_000);
    getWithoutReading(key, 100);
    scenario.run(1_000);
    Sessions sessions = replica.node().sessions();
    List<Session> clients = new ArrayList<>();
    sessions.forEach(clients::add);
    assertThat(clients.getLast().connection().written().pendingBytes()).isBetween(4_097L, 16_384L);
    assertThat(primary.node().sessions().budget().isUnderPressure()).isTrue();
    assertThat(primary.info("vigil_relayed_clients")).isEqualTo("513");

    sessions.evictClient(clients.getLast());
    scenario.run(3_000);
    assertThat(primary.info("vigil_relayed_clients")).isEqualTo("512");
    assertThat(primary.info("evicted_clients")).isEqualTo("0");
  }

  private void getWithoutReading(String key, int times) {
    RawClient reader = new RawClient(scenario, replica);
    reader.stopReading();
    reader.write(("GET " + key + "\r\n").repeat(times));
  }
}
