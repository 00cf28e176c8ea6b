package io.vigil.it.consistency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.it.ServerProcess;
import io.vigil.sim.history.History;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
@Tag("alone")
class ConsistencyIT {
  @TempDir Path directory;

  private String failureOf(String arguments) throws IOException {
    Path programs = ServerProcess.script("vigil-server").getParent();
    return new ConsistencyCheck(Options.parse(arguments.split(" ")), programs, directory).run();
  }

  @Test
  void aSelfManagedGroupIsLinearizable() throws IOException {
    assertThat(failureOf("--group --failovers 3")).isNull();
  }

  @Test
  @Tag("slow")
  void aSentinelGroupIsLinearizable() throws IOException {
    assertThat(failureOf("--failovers 3")).isNull();
  }

  @Test
  @Tag("slow")
  void aGroupOfFiveIsLinearizableUnderEveryFault() throws IOException {
    assertThat(failureOf("--nodes 5 --failovers 8")).isNull();
  }

  @Test
  @Tag("slow")
  void aSelfManagedGroupIsLinearizableUnderEveryFault() throws IOException {
    assertThat(failureOf("--group --failovers 8")).isNull();
  }

  @Test
  @Tag("slow")
  void aGroupWithAWitnessIsLinearizableUnderEveryFault() throws IOException {
    assertThat(failureOf("--witness --failovers 9")).isNull();
  }

  @Test
  @Tag("slow")
  void nearCachesAreLinearizableUnderEveryFault() throws IOException {
    assertThat(failureOf("--near-cache --failovers 8")).isNull();
  }

  @Test
  @Tag("slow")
  void shardsAreLinearizableWhileTheyGrowAndShrink() throws IOException {
    assertThat(failureOf("--shards --down-after 2000")).isNull();
  }

  @Test
  @Tag("slow")
  void aClusterIsLinearizableUnderEveryFault() throws IOException {
    assertThat(failureOf("--cluster --failovers 8")).isNull();
  }

  @Test
  @Tag("slow")
  void asynchronousReplicationFailsTheCheck() throws IOException {
    assertThat(failureOf("--async --failovers 3")).startsWith(History.NOT_LINEARIZABLE);
  }

  @Test
  @Tag("slow")
  void aShortSoakPassesWithoutJudgingResources() throws IOException {
    Path programs = ServerProcess.script("vigil-server").getParent();
    Soak soak = new Soak(Options.parse("--soak", "1", "--sites"), programs, directory);
    assertThat(soak.run()).isNull();
    assertThat(soak.summary()).contains("too short");
  }

  @Test
  void badOptionsAreNamed() {
    assertThatThrownBy(() -> Options.parse("--sites")).hasMessage("--sites requires --soak");
    assertThatThrownBy(() -> Options.parse("--soak", "5", "--async"))
        .hasMessageContaining("only with");
    assertThatThrownBy(() -> Options.parse("--nodes", "2"))
        .hasMessage("--nodes requires a number from 3 to 9, not '2'");
    assertThatThrownBy(() -> Options.parse("--failovers"))
        .hasMessageContaining("--failovers requires");
    assertThatThrownBy(() -> Options.parse("--group", "--async")).hasMessageContaining("neither");
    assertThatThrownBy(() -> Options.parse("--near-cache", "--cluster"))
        .hasMessageStartingWith("--near-cache does not go");
    assertThatThrownBy(() -> Options.parse("--fast")).hasMessageContaining("'--fast'");
  }
}
