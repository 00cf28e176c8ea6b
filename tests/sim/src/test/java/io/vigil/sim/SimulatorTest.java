package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
  @ValueSource(strings = {"QUORUM_NOT_COUNTED", "WRITE_LENT_TOO_LONG", "BACKLOG_OFF_BY_ONE"})
  @Tag("slow")
  void aPlantedBugIsFoundWithinTheSeeds(PlantedBug bug) {
    bug.assertCaught(".", SEEDS, seed -> new World(seed, false).run().violation());
  }

  /** It takes a Sentinel that votes, dies, and is asked by another one in the same epoch. */
  @Test
  @Tag("slow")
  void aVoteThatIsNotPersistedIsFoundAmongElections() {
    new PlantedBug("VOTE_NOT_PERSISTED").assertCaught(".", 40, seed -> electionsViolation(seed));
  }

  private static String electionsViolation(long seed) {
    FaultPlan plan = FaultPlan.ofElections(Rng.stream(seed, "elections"));
    return new World(seed, false, plan).run().violation();
  }
}
