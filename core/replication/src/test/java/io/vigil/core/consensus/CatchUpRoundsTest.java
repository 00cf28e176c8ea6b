package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatchUpRoundsTest {
  /** A step is {@code time:acknowledged:held}, with a dash for a voter that is absent. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # steps, away at the end
          0:0:10 999:0:20,                       false
          0:0:10 1000:0:20,                      true
          # Some progress does not restart the round, but reaching its goal does.
          0:0:10 500:9:20 1000:9:30,             true
          0:0:10 900:10:20 1800:20:30,           false
          # Nothing is owed while the group is idle.
          0:10:10 5000:10:10 5001:10:20,         false
          0:-:10,                                true
          0:-:10 100:10:10,                      false
          # After a long round it needs a short one.
          0:-:10 5000:10:90,                     true
          0:-:10 5000:10:90 5501:90:95,          true
          0:-:10 5000:10:90 5500:90:95,          false
          """)
  void aVoterIsAwayAfterALongRoundAndBackAfterAShortOne(String steps, boolean away) {
    CatchUpRounds rounds = new CatchUpRounds(0);
    for (String step : steps.split(" ")) {
      String[] parts = step.split(":");
      long nowMs = Long.parseLong(parts[0]);
      long held = Long.parseLong(parts[2]);
      if (parts[1].equals("-")) {
        rounds.observeAbsence(held, nowMs);
      } else {
        rounds.observe(Long.parseLong(parts[1]), held, nowMs - rounds.beganMs(), 1_000, nowMs);
      }
    }
    assertThat(rounds.isAway()).isEqualTo(away);
  }
}
