package io.vigil.core.group.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestSocket;
import io.vigil.core.node.WiredGroup;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The console's latency is what applications wait for their replies, counted once in the group. */
class RoundTripsTest {
  private final WiredGroup group = new WiredGroup(3);
  private final CommandTester primary = group.primary();
  private final CommandTester replica = group.replicas().getFirst();
  private final Map<CommandTester, Workload> workloads =
      Map.of(primary, probes(primary).attach(), replica, probes(replica).attach());

  @BeforeEach
  void learnTheMembers() {
    group.advanceMs(250);
    probes(primary).tick();
  }

  private static GroupActivity.Probes probes(CommandTester node) {
    return (GroupActivity.Probes) node.node().mode();
  }

  private String takeLatency(CommandTester node) {
    return workloads
        .get(node)
        .sample(0, "", 1_000, probes(node).gauges(), 0)
        .getFirst()
        .fields()
        .text("latency");
  }

  private static String latency(long ms, int commands) {
    LatencyBuckets buckets = new LatencyBuckets();
    buckets.record(1_000 * ms, commands);
    return buckets.encode();
  }

  @Test
  void aBurstIsTimedOnItsOwnNodeUntilItsRepliesMayLeave() {
    group.hold(traffic -> true);
    for (CommandTester node : List.of(primary, replica)) {
      TestSocket leaving = group.connect(node).send("INCR n");
      group.connect(node).send("INCR n", "INCR n").send("BLPOP l 0");
      leaving.hangUp();
      List.of("INFO", "WAIT 0 0", "BLPOP l 0.01")
          .forEach(untimed -> group.connect(node).send(untimed));
    }
    group.advanceMs(40);
    group.heal();
    assertThat(takeLatency(primary)).isEqualTo(latency(40, 2));
    assertThat(takeLatency(replica)).isEqualTo(latency(40, 2));
    group.connect(replica).send("PING").send("MULTI");
    assertThat(takeLatency(replica)).isEqualTo(latency(0, 2));
    primary.text("CLIENT", "PAUSE", "50", "WRITE");
    takeLatency(primary);
    group.connect(primary).send("INCR n");
    assertThat(takeLatency(primary)).isEmpty();
  }

  @Test
  void theWorkOfTimingIsBounded() {
    TestSocket client = group.connect(primary);
    group.hold(traffic -> true);
    IntStream.range(0, 260).forEach(i -> client.send("INCR n"));
    group.heal();
    assertThat(takeLatency(primary)).isEqualTo(latency(0, 256));
    client.write("PING\r\n".repeat(4_000));
    probes(primary).tick();
    takeLatency(primary);
    client.write("PING\r\n".repeat(1_000));
    assertThat(Integer.parseInt(takeLatency(primary).split(":", 2)[1]))
        .as("a weighted sample")
        .isBetween(900, 1_100);
  }
}
