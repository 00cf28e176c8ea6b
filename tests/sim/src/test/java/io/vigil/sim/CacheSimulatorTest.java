package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link CacheSeeds} hold, and their control fails. */
@Tag("extended")
final class CacheSimulatorTest {
  @Test
  void theFirstSeedsHold() {
    var summary = SimMain.cache(1, 3, List.of());
    assertThat(summary.failures()).as("%s", summary).isEmpty();
  }

  @Test
  @Tag("slow")
  void everySeedHolds() {
    FixedSeeds.assertHold(20, seed -> SimMain.cache(seed, seed, List.of()));
  }

  @Test
  @Tag("slow")
  void aWriteThatDoesNotWaitForTheCachesIsFound() {
    new PlantedBug("NEAR_CACHE_NOT_AWAITED")
        .assertCaught(CacheWorkload.STALE, 20, seed -> CacheSeeds.run(seed, false).violation());
  }
}
