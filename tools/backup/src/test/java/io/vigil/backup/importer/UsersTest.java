package io.vigil.backup.importer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class UsersTest {
  @Test
  void theRulesOfRedis6AreUpgraded() {
    assertThat(Users.upgraded("on ~a-post +@string +host: -stralgo +post", "6.2.6"))
        .isEqualTo("on ~a-post +@string -lcs");
    assertThat(Users.upgraded("on +get", "6.0.20")).isEqualTo("on +get allchannels");
  }

  @Test
  void rulesForCommandsThatTheTargetLacksAreFound() {
    assertThat(
            Users.unknownRules(
                "on ~a-* -@all +GET +select|1 +graph.query (~b +@gears) (+get)",
                Set.of("@all", "get", "select")))
        .containsExactly("+@gears", "+graph.query");
  }
}
