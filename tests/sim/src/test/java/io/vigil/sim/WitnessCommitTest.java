package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.Durability;
import io.vigil.core.consensus.Leadership;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What has committed with the witness, while the replica was behind, is not lost. */
final class WitnessCommitTest extends WitnessFixture {
  @ParameterizedTest
  @ValueSource(strings = {"SET key new", "PUBLISH news text", "SPUBLISH news text"})
  void aReplicaThatLacksAWriteOrAMessageIsNotElected(String command) {
    start(Durability.ALWAYS);
    scenario.partition(List.of(primary), List.of(replica), 4_000);
    assertThat(new RawClient(scenario, primary).send(command).read(TIMEOUT_MS + 300))
        .matches("\\+OK|:0");

    primary.powerOff();
    scenario.run(3_000);
    assertThat(replica.info("vigil_group_waiting_for")).contains("waits for that node");

    primary.start();
    awaitSpare();
    assertThat(replica.call("GET", "key")).isEqualTo(command.startsWith("SET") ? "new" : "old");
  }

  /** Only trouble with its links is overlooked while the witness is ahead of the replica. */
  @Test
  void aPrimaryWithAFailingDiskHandsOverAsSoonAsTheReplicaHasCaughtUp() {
    start(Durability.ALWAYS);
    writeEvery(50, new RawClient(scenario, primary));
    scenario.delay(List.of(primary), List.of(replica), 300, 8_000);
    replica.pause(1_500);
    primary.disk().bar("dump.rdb.voter.probe");
    scenario.run(7_500);
    Leadership leadership = OneLineGroup.consensus(primary).leadership();
    assertThat(leadership.isWitnessAhead()).isTrue();

    scenario.await("the replica", 3_000, () -> !leadership.hasSingleCopy());

    assertThat(group.awaitSuccessor(primary, TIMEOUT_MS / 3)).isSameAs(replica);
  }

  private void writeEvery(long periodMs, RawClient client) {
    client.send("INCR counter");
    scenario.after(periodMs, () -> writeEvery(periodMs, client));
  }
}
