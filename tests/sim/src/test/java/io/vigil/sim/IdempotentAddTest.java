package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** XADD's IDMP state goes wherever its stream does. */
class IdempotentAddTest extends ShardFixture {
  private static List<String> send(SimMachine node, String key) {
    return List.of(
        node.call("XADD", key, "IDMP", "p", "i", "*", "f", "v"),
        node.call("XADD", key, "IDMPAUTO", "q", "*", "f", "v"));
  }

  private static List<String> create(SimMachine node, String key) {
    node.call("XADD", key, "*", "f", "v");
    node.require("XCFGSET", key, "IDMP-DURATION", "5000");
    return send(node, key);
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  @Tag("extended")
  void throughFailoversRestartsAndFullSyncs(String preamble) {
    OneLineGroup group = OneLineGroup.start(scenario, 3, "aof-use-rdb-preamble " + preamble);
    SimMachine first = group.primary();
    List<String> ids = create(first, "s");

    assertThat(send(group.awaitSuccessor(first.kill(), 5_000), "s")).isEqualTo(ids);
    group.nodes().forEach(each -> each.kill().start());
    assertThat(send(group.awaitWhole().primary(), "s")).isEqualTo(ids);
    for (SimMachine each : group.nodes()) {
      each.kill().wipe().start();
      scenario.run(3_000);
      group.awaitWhole();
    }
    assertThat(send(group.primary(), "s")).isEqualTo(ids);
    group.nodes().forEach(each -> each.kill().start());
    assertThat(send(group.awaitWhole().primary(), "s")).isEqualTo(ids);
    assertThat(group.primary().call("XINFO", "STREAM", "s"))
        .contains("length, 3,", "idmp-duration, 5000,");
  }

  @Test
  void toAnotherShard() {
    start(2);
    SimMachine node = groups.primary(0);
    List<String> ids = create(node, b);
    SimClient producer = node.connect();
    for (int i = 0; i < 90; i++) {
      String name = "during" + i;
      scenario.after(10L * i, () -> producer.send("XADD", b, "IDMP", "r", name, "*", "f", "v"));
    }
    removeSecondShard();
    scenario.run(1_000);

    assertThat(send(node, b)).isEqualTo(ids);
    assertThat(node.call("XINFO", "STREAM", b)).contains("length, 93,", "iids-tracked, 92,");
  }
}
