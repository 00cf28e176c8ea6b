package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A recovery never destroys the best copy. */
@Tag("extended")
class BestCopyTest {
  private static final int KINDS = BestCopyWorld.Kind.values().length;

  @Test
  void theFirstSeedsHold() {
    var summary = SimMain.copies(1, KINDS, List.of());
    assertThat(summary.failures()).as(summary.toString()).isEmpty();
  }

  @Test
  @Tag("slow")
  void everySeedHolds() {
    FixedSeeds.assertHold(50, seed -> SimMain.copies(seed, seed, List.of()));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "NON_VOTER_COPY_IGNORED, NON_VOTER, is lost",
    "ABSENT_COPY_NOT_AWAITED, REJECTED, is lost",
    "SAVED_USERS_IGNORED, LOGINS, revoked",
    "FORCED_PROMOTION_OUTBID, OVERRULED, overrules the operator"
  })
  void eachRuleIsNeeded(PlantedBug bug, BestCopyWorld.Kind kind, String violation) {
    bug.assertCaught(
        violation,
        LongStream.range(0, 30).map(i -> i * KINDS + kind.ordinal()),
        seed -> BestCopyWorld.run(seed, false).violation());
  }
}
