package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.group.health.PrimaryVerdict;
import io.vigil.core.group.health.Vitals;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SickPrimaryTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # trouble, its delay in ms, ripe, urgent, reaction
          NONE,         9000, true,  true,  WAIT
          BLOCKED,      9000, false, true,  WAIT
          BLOCKED,      1499, true,  false, WAIT
          BLOCKED,      1500, true,  false, STEP_DOWN
          NARROW_LINKS, 0,    true,  true,  STEP_DOWN
          FAILING_DISK, 0,    true,  false, HAND_OVER
          SLOW_DISK,    99,   true,  true,  WAIT
          SLOW_DISK,    100,  true,  false, HAND_OVER
          SLOW_CPU,     249,  true,  false, HAND_OVER
          SLOW_CPU,     250,  true,  false, STEP_DOWN
          CUT_OFF,      9000, true,  false, HAND_OVER
          """)
  void aPrimaryStepsDownOnlyIfItCannotHandOver(
      PrimaryVerdict.Trouble trouble,
      long ms,
      boolean ripe,
      boolean urgent,
      SickPrimary.Reaction expected) {
    var delay = new Vitals.Delay(ms, ms);
    Vitals own = new Vitals("", delay, delay, ms, 0, Map.of(), ms, Map.of());
    assertThat(new SickPrimary.Symptom(trouble, own, ripe, urgent).reaction(1000, 100))
        .isEqualTo(expected);
  }
}
