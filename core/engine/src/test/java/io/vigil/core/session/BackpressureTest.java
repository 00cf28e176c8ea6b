package io.vigil.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.config.Settings;
import io.vigil.core.node.ManualEnv;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackpressureTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # from a node, KiB wanted, KiB free, admitted
          true,  80, 80,   true
          false, 80, 80,   false
          true,  80, 79,   false
          true,  81, 1000, false
          false, 80, 1000, false
          false, 16, 1000, true
          """)
  void underPressureOnlyAProbeSkipsTheQueue(
      boolean fromNode, long wantedKib, long freeKib, boolean admitted) {
    ManualEnv world = new ManualEnv();
    Sessions sessions = new Sessions(new Settings(world), world, world, world);
    Session session = sessions.detached(new NoConnection());
    if (fromNode) {
      session.markGroupPeer();
    }
    MemoryBudget budget = sessions.budget();
    budget.bind(new FullNode(0, 0, 0));
    budget.charge(budget.freeBytes() - freeKib * 1024);
    assertThat(budget.isUnderPressure()).isTrue();
    assertThat(sessions.backpressure().admitsInput(session, wantedKib * 1024)).isEqualTo(admitted);
  }

  private record FullNode(long dataLimitBytes, long pageBytes, long serverBufferBytes)
      implements MemoryBudget.Usage {}
}
