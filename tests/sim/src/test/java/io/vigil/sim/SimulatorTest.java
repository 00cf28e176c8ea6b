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
    FixedSeeds.assertHold(40, seed -> SimMain.groups(seed, seed, false, false));
  }

  @Test
  @Tag("slow")
  void aSeedIsTheSameInTwoVirtualMachines() throws IOException, InterruptedException {
    int seeds = 6;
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
    long seed =
        LongStream.rangeClosed(1, 40)
            .filter(each -> electionsViolation(each, PlantedBug.VOTE_NOT_PERSISTED) != null)
            .findFirst()
            .orElseThrow();
    for (long each = seed; each < seed + 4; each++) {
      assertThat(electionsViolation(each, PlantedBug.NONE)).as("seed %d", each).isNull();
    }
  }

  private static String electionsViolation(long seed, PlantedBug bug) {
    FaultPlan plan = FaultPlan.ofElections(Rng.stream(seed, "elections"));
    return new World(seed, false, bug, plan).run().violation();
  }
}
