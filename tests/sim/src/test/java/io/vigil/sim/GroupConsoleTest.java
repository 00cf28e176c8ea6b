package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.base.JsonObject;
import io.vigil.core.forwarding.RoundTrips;
import io.vigil.core.session.CommandRunner;
import java.lang.reflect.Method;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the consoles of a group show. The first node is the first primary, and has no console. */
@Tag("extended")
final class GroupConsoleTest {
  private static final long EXCHANGED_MS = 8_000;

  private final Scenario scenario = new Scenario(1);
  private List<SimMachine> nodes;

  @BeforeEach
  void start() {
    String list = "vigil-group 10.0.0.1:6379 10.0.0.2:6379 10.0.0.3:6379";
    nodes =
        List.of(
            scenario.server("10.0.0.1", list, "replica-priority 10"),
            scenario.server("10.0.0.2", list, "replica-priority 20", "vigil-http-port 9122"),
            scenario.server("10.0.0.3", list, "replica-priority 30"));
    awaitWhole(nodes.getFirst());
    nodes.get(1).telemetry().requestSamples();
    scenario.run(EXCHANGED_MS);
  }

  private void awaitWhole(SimMachine primary) {
    scenario.await(
        "a whole group", 20_000, () -> primary.node().replication().consensus().servesWithAllOf(3));
  }

  private static String status(SimMachine node) {
    JsonObject out = new JsonObject();
    node.telemetry().writeStatus(out, "");
    return out.toString();
  }

  /** The charts, tables and failovers, which must be the same on every node. */
  private String shared() {
    scenario.run(EXCHANGED_MS);
    // The nodes add a point to the charts one after another.
    scenario.await("the same view on every node", 500, () -> views().size() == 1);
    return views().getFirst();
  }

  private List<String> views() {
    return nodes.stream()
        .filter(SimMachine::isAlive)
        .map(node -> status(node).replaceFirst(".*\"activity\"", ""))
        .distinct()
        .toList();
  }

  private static List<Long> numbers(String json, String name) {
    return Pattern.compile("\"" + name + "\":(\\d+)")
        .matcher(json)
        .results()
        .map(each -> Long.valueOf(each.group(1)))
        .toList();
  }

  private static void write(SimMachine via, int count) {
    try (SimClient client = via.connect()) {
      for (int i = 0; i < count; i++) {
        client.call("INCR", "secret");
      }
    }
  }

  @Test
  void aCommandCountsOnceAndOutlivesItsNode() {
    assertThat(numbers(shared(), "commandsPerMinute")).containsOnly(0L);
    SimMachine proxy = scenario.proxy("10.0.0.9", List.of(new Address("10.0.0.1", 6379)));
    nodes.forEach(node -> write(node, 100));
    write(proxy, 100);
    scenario.run(EXCHANGED_MS);
    nodes.getFirst().kill();

    String view = shared();
    assertThat(view).contains("\"busiest\":[{\"command\":\"incr\",\"calls\":400,");
    // A point covers five seconds.
    assertThat(numbers(view, "commandsPerMinute").stream().mapToLong(each -> each).sum() / 12)
        .isBetween(395L, 405L);
  }

  @Test
  void latencyIncludesForwardingAndTheMajority() {
    scenario.network.splitsMessages = false;
    scenario.delay(nodes.subList(0, 1), nodes.subList(1, 3), 20, 600_000);
    write(nodes.getFirst(), 20);
    List<Long> direct = numbers(shared(), "p50");
    write(nodes.getLast(), 20);
    List<Long> forwarded = numbers(shared(), "p50");
    write(scenario.proxy("10.0.0.9", List.of(new Address("10.0.0.1", 6379))), 20);
    List<Long> proxied = numbers(shared(), "p50");

    assertThat(direct.getLast()).isBetween(38_000L, 70_000L);
    assertThat(forwarded.getLast()).isBetween(76_000L, 110_000L);
    assertThat(proxied.getLast()).isBetween(38_000L, 70_000L);
  }

  @Test
  void theSlowLogHasNoArguments() {
    nodes.getFirst().require("CONFIG", "SET", "slowlog-log-slower-than", "0");
    write(nodes.getLast(), 1);

    assertThat(shared())
        .contains("\"node\":\"10.0.0.1:6379\",\"command\":\"incr\"")
        .doesNotContain("secret", "replconf");
  }

  @Test
  void failoversSurviveARestartOfEveryNodeAndWrongClocks() {
    nodes.get(2).jumpClock(600_000);
    scenario.run(EXCHANGED_MS);
    nodes.get(0).pause(3_000);
    scenario.run(6_000);
    nodes.get(0).kill().start();
    scenario.run(2_000);
    awaitWhole(nodes.get(1));
    nodes.get(1).require("FAILOVER", "TO", "10.0.0.1", "6379");
    awaitWhole(nodes.get(0));
    for (SimMachine node : nodes.subList(1, 3)) {
      scenario.run(EXCHANGED_MS);
      node.kill().start();
    }

    String view = shared();
    assertThat(view).containsSubsequence("Hand-over", "Serving", "Last reply", "Serving");
    assertThat(numbers(view, "outageMs"))
        .satisfiesExactly(
            handOver -> assertThat(handOver).isBetween(1L, 50L),
            freeze -> assertThat(freeze).isBetween(1_000L, 1_500L));
    assertThat(status(nodes.getLast())).containsOnlyOnce("\"console\":\"http:9122\"");
  }

  @Test
  void timingPassesOnEveryCallOfASession() throws NoSuchMethodException {
    for (Method method : CommandRunner.class.getMethods()) {
      assertThat(RoundTrips.class.getMethod(method.getName(), method.getParameterTypes()))
          .returns(RoundTrips.class, Method::getDeclaringClass);
    }
  }

  @Test
  void aStarvedNodeIsMarkedUntilItRecovers() {
    SimMachine console = nodes.get(1);
    nodes.getLast().slowCpu(200);
    scenario.await("the banner", 20_000, () -> status(console).contains("too little CPU"));
    assertThat(status(console)).containsPattern("10.0.0.3:6379[^{}]*\"defect\":\"stalling\"");
    nodes.getLast().slowCpu(0);
    scenario.run(15_000);
    assertThat(status(console)).doesNotContain("defect");
  }
}
