package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.group.SwitchOutcome;
import io.vigil.core.resp.Reply;
import org.junit.jupiter.api.Test;

class ShardSwitchTest {
  @Test
  void aForceThatAnOlderShardIgnoresIsAnError() {
    SwitchOutcome outcome = ShardSwitch.readForced(new Reply.Simple("OK already active"));

    assertThat(outcome.hasFailed()).isTrue();
    assertThat(outcome.text()).startsWith("ERR").contains("upgrade this shard");
  }

  @Test
  void aShardWithNothingToOverruleSucceeds() {
    Reply reply = new Reply.Simple("OK already active, and left as it is");

    assertThat(ShardSwitch.readForced(reply).hasFailed()).isFalse();
  }
}
