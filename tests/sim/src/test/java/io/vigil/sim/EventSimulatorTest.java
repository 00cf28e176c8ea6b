package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Event streams through failovers. */
@Tag("extended")
final class EventSimulatorTest {
  @Test
  void theFirstSeedsHold() {
    var summary = SimMain.events(1, 2, List.of());
    assertThat(summary.failures()).as(summary.toString()).isEmpty();
  }

  @Test
  @Tag("slow")
  void everySeedHolds() {
    FixedSeeds.assertHold(40, seed -> SimMain.events(seed, seed, List.of()));
  }

  @Test
  @Tag("slow")
  @Planted("EVENT_READ_EARLY")
  void controlAReadThatDoesNotWaitShowsAnEntryThatIsTakenBack() {
    assertThat(
            LongStream.range(1, 40)
                .mapToObj(seed -> new EventWorld(seed, false).run())
                .anyMatch(
                    outcome -> String.valueOf(outcome.violation()).contains(EventWorld.TAKEN_BACK)))
        .isTrue();
  }

  @Test
  void aMigratedKeyIsDeletedByItsClientAndWakesTheConsumer() {
    Scenario scenario = new Scenario(1);
    SimMachine source = scenario.server("10.0.0.1", "vigil-event-stream events del * values");
    scenario.server("10.0.0.2");
    scenario.run(100);
    source.require("SET", "k", "v");
    try (SimClient consumer = source.connect()) {
      consumer.send("XREAD", "BLOCK", "0", "STREAMS", "events", "0");
      source.require("MIGRATE", "10.0.0.2", "6379", "k", "0", "1000");
      assertThat(SimClient.text(consumer.read()))
          .contains("event, del, key, k, db, 0, user, default, client, " + Scenario.CLIENT)
          .contains("type, string, value, v");
    }
  }

  @Test
  void underSentinelTheNextPrimaryReportsAKeyThatWasStillStored() {
    Scenario scenario = new Scenario(1);
    String config = "vigil-event-stream events expired,del *\nreplica-read-only no";
    SentinelGroup group =
        new SentinelGroup(scenario, 3, SentinelGroup.Addressing.IP, config, "").awaitHealthy();
    SimMachine first = group.primary();
    first.require("SET", "early", "1", "PX", "10");
    first.require("SET", "late", "1", "PX", "600");
    scenario.run(500);
    first.kill();
    scenario.run(10_000);
    first.start();
    group.awaitHealthy();
    for (SimMachine server : group.servers()) {
      assertThat(server.reply("XRANGE", "events", "-", "+").elements())
          .map(entry -> SimClient.text(entry.elements().get(1)))
          .isEqualTo(
              List.of("[event, expired, key, early, db, 0]", "[event, expired, key, late, db, 0]"));
    }
  }
}
