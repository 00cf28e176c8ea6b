package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Valkey's names for SENTINEL subcommands. */
class ValkeySentinelOptionsTest {
  @Test
  void primaryIsAnAliasOfMaster() {
    Scenario scenario = new Scenario(1);
    SimMachine sentinel = scenario.sentinel("10.0.1.1", "sentinel monitor shop 10.0.0.1 6379 2");
    assertThat(sentinel.call("SENTINEL", "PRIMARIES")).contains("shop", "10.0.0.1");
    assertThat(sentinel.call("SENTINEL", "PRIMARY", "shop")).contains("quorum", "10.0.0.1");
    assertThat(sentinel.call("SENTINEL", "GET-PRIMARY-ADDR-BY-NAME", "shop")).contains("10.0.0.1");
    assertThat(sentinel.call("SENTINEL", "IS-PRIMARY-DOWN-BY-ADDR", "10.0.0.1", "6379", "0", "*"))
        .isEqualTo(
            sentinel.call("SENTINEL", "IS-MASTER-DOWN-BY-ADDR", "10.0.0.1", "6379", "0", "*"));
  }
}
