package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A pause promises that the stream stands still, also for ACL LOAD. */
final class PausedAclLoadTest {
  private static final String USERS =
      "user default on >word ~* &* +@all\nuser probe on nopass +ping\n";

  private final Scenario scenario = new Scenario(1);

  @Test
  void itWaitsForTheEndOfThePause() {
    OneLineGroup group = new OneLineGroup(scenario);
    for (int i = 0; i < 3; i++) {
      SimMachine node = group.add(OneLineGroup.line(3)).kill().wipe();
      node.disk().install("users.acl", USERS.getBytes(ISO_8859_1));
      node.config(node.config() + "\naclfile users.acl\nmasterauth word\n");
    }
    group.nodes().forEach(SimMachine::start);
    SimMachine primary = group.awaitWhole().primary();
    RawClient loader = new RawClient(scenario, primary);
    RawClient operator = new RawClient(scenario, primary);
    loader.send("AUTH word").read(2_000);
    assertThat(operator.send("AUTH word", "ACL DELUSER probe").read(1_000)).isEqualTo("+OK :1");

    assertThat(operator.send("CLIENT PAUSE 1000 WRITE").read(5)).isEqualTo("+OK");

    assertThat(loader.send("ACL LOAD").read(900)).isEmpty();
    assertThat(primary.node().services().access().user("probe")).isNull();
    assertThat(loader.read(1_000)).isEqualTo("+OK");
    assertThat(primary.node().services().access().user("probe")).isNotNull();
  }
}
