package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.SimNetwork.DialFailure;
import io.vigil.sim.SimNetwork.Way;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The faults that let some traffic through. */
final class SimNetworkTest {
  private final Scenario scenario = new Scenario(1);
  private final SimMachine server = scenario.server("10.0.0.1");
  private final List<Way> toServer = List.of(new Way(Scenario.CLIENT, server.id()));

  @Test
  void aLargePacketStallsOneDirectionOfOneConnection() {
    scenario.network.dropLargePackets(toServer);
    SimClient stalled = server.connect();
    assertThat(stalled.call("SET", "key", "x".repeat(2_000))).isEqualTo(SimClient.TIMEOUT);
    assertThat(stalled.call("PING")).isEqualTo(SimClient.TIMEOUT);
    server.call("SETRANGE", "other", "1999", "x");
    assertThat(server.call("GET", "other")).hasSize(2_000);

    scenario.network.heal();
    assertThat(stalled.read().asText()).isEqualTo("OK");
    assertThat(stalled.read().asText()).isEqualTo("PONG");
  }

  @Test
  void connectionsShareANarrowLink() {
    scenario.network.narrow(toServer, 100_000);
    SimClient one = server.connect().send("SET", "one", "x".repeat(100_000));
    SimClient two = server.connect().send("SET", "two", "x".repeat(100_000));
    assertThat(server.call("PING")).isEqualTo("PONG");
    assertThat(scenario.nowMs()).isLessThan(100);
    assertThat(one.read().asText()).isEqualTo("OK");
    assertThat(two.read().asText()).isEqualTo("OK");
    assertThat(scenario.nowMs()).isBetween(2_000L, 2_100L);
  }

  @ParameterizedTest
  @EnumSource
  void oldConnectionsWorkWhileNewOnesFail(DialFailure failure) {
    SimClient old = server.connect();
    old.call("PING");
    scenario.network.failNewConnections(toServer, failure);
    assertThat(server.call("PING")).isEqualTo(SimClient.CLOSED);
    assertThat(old.call("PING")).isEqualTo("PONG");

    scenario.network.heal();
    assertThat(server.call("PING")).isEqualTo("PONG");
  }
}
