package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A group's node whose files are well-formed, but not its own, takes a peer's data. */
final class MismatchedFilesTest {
  private final Scenario scenario = new Scenario(1);

  @ParameterizedTest
  @CsvSource({
    "EMPTY_FILE, true", "EMPTY_FILE, false",
    "OLDER_FILE, true", "OLDER_FILE, false",
    "FOREIGN_FILE, true", "FOREIGN_FILE, false",
    "TRUNCATE, false"
  })
  void theNodeRepairsItselfBeforeItLeads(DiskDamage damage, boolean base) {
    OneLineGroup group = OneLineGroup.start(scenario, 3).awaitWhole();
    SimMachine primary = group.primary();
    SimMachine replica = group.others(primary).getFirst();
    for (int i = 0; i < 2; i++) {
      primary.call("INCR", "rewritten");
      scenario.run(100);
      assertThat(replica.call("BGREWRITEAOF")).contains("started");
      scenario.run(1_000);
    }
    primary.call("INCR", "appended");
    replica.terminate();
    scenario.await("the shutdown", 30_000, () -> !replica.isAlive());

    if (damage.canShortenLog()) {
      damage.apply(replica.disk(), DiskDamage.aofFile(replica.disk(), base), scenario.rng("cut"));
    } else {
      assertThat(damage.replace(replica, base)).isTrue();
    }
    replica.start();
    scenario.run(5_000);
    group.awaitWhole();
    assertThat(replica.disk().paths()).anyMatch(path -> path.startsWith("vigil-replaced-"));

    primary.require("FAILOVER", "TO", replica.address(), "6379");
    scenario.await("the failover", 30_000, () -> group.primary() == replica);
    assertThat(replica.call("GET", "rewritten")).isEqualTo("2");
    assertThat(replica.call("GET", "appended")).isEqualTo("1");
  }
}
