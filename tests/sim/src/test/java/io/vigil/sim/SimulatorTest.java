package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.PlantedBug;
import io.vigil.core.base.Rng;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The group bears every fault plan, and the simulator finds what it is there to find. */
@Tag("extended")
final class SimulatorTest {
  private static final int SEEDS = 200;

  @Test
  void theFirstSeedsHold() {
    SimMain.Summary<GroupTotals> summary = SimMain.groups(1, 2, false, false);
    assertThat(summary.failures()).as(summary.toString()).isEmpty();
  }

  @Test
  @Tag("slow")
  void everySeedHoldsAndEveryKindOfEventOccurs() {
    SimMain.Summary<GroupTotals> summary = SimMain.groups(1, 2 * SEEDS, false, false);
    System.out.println(summary);
    assertThat(summary.failures()).as(summary.toString()).isEmpty();
    assertThat(summary.totals().missing()).as("kinds of event that never occurred").isEmpty();
    assertThat(summary.totals().incidents).containsExactly(Incident.values());
  }

  @Test
  @Tag("slow")
  void aSeedIsTheSameInTwoVirtualMachines() throws IOException, InterruptedException {
    compareVirtualMachines(4);
  }

  @Test
  @Tag("slow")
  void manySeedsAreTheSameInTwoVirtualMachines() throws IOException, InterruptedException {
    compareVirtualMachines(50);
  }

  private static void compareVirtualMachines(int seeds) throws IOException, InterruptedException {
    List<String> full = hashes(seeds);
    List<String> simple = hashes(seeds, "-XX:TieredStopAtLevel=1", "-XX:hashCode=2");
    assertThat(full).hasSize(seeds);
    assertThat(simple).isEqualTo(full);
  }

  private static List<String> hashes(int seeds, String... flags)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    if (flags.length > 0) {
      command.add("-XX:+UnlockExperimentalVMOptions");
    }
    command.addAll(List.of(flags));
    command.addAll(
        List.of(
            "-cp",
            System.getProperty("java.class.path"),
            "io.vigil.sim.SimMain",
            "--hashes",
            "1.." + seeds));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.lines().toList();
  }

  @ParameterizedTest
  @EnumSource(names = {"QUORUM_NOT_COUNTED", "WRITE_LENT_TOO_LONG", "BACKLOG_OFF_BY_ONE"})
  @Tag("slow")
  void aPlantedBugIsFoundWithinTheSeeds(PlantedBug bug) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Outcome<GroupTotals> outcome = new World(seed, false, bug).run();
      if (outcome.violation() != null) {
        System.out.println(
            bug
                + " found by seed "
                + seed
                + ": "
                + outcome.violation().lines().findFirst().orElse(""));
        return;
      }
    }
    assertThat(bug).as("not found within " + SEEDS + " seeds").isEqualTo(PlantedBug.NONE);
  }

  /** It takes a Sentinel that votes, dies, and is asked by another one in the same epoch. */
  @Test
  @Tag("slow")
  void aVoteThatIsNotPersistedIsFoundAmongElections() {
    assertThat(electionsThatFind(PlantedBug.VOTE_NOT_PERSISTED)).isGreaterThan(2);
    assertThat(electionsThatFind(PlantedBug.NONE)).isZero();
  }

  private static long electionsThatFind(PlantedBug bug) {
    return LongStream.rangeClosed(1, 40)
        .filter(
            seed -> {
              FaultPlan plan = FaultPlan.ofElections(Rng.stream(seed, "elections"));
              return new World(seed, false, bug, plan).run().violation() != null;
            })
        .count();
  }
}
