package io.vigil.backup.importer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class UsersTest {
  @Test
  void rulesForCommandsThatTheTargetLacksAreFound() {
    assertThat(
            Users.unknownRules(
                "on ~a-* -@all +GET +select|1 +graph.query (~b +@gears) (+get)",
                Set.of("@all", "get", "select")))
        .containsExactly("+@gears", "+graph.query");
  }
}
