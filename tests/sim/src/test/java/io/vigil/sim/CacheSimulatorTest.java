package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.PlantedBug;
import java.util.List;
import java.util.stream.LongStream;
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
  void aWriteThatDoesNotWaitForTheCachesIsFound() {
    assertThat(
            LongStream.rangeClosed(1, 20)
                .mapToObj(seed -> CacheSeeds.run(seed, PlantedBug.NEAR_CACHE_NOT_AWAITED, false))
                .anyMatch(each -> String.valueOf(each.violation()).contains(CacheWorkload.STALE)))
        .isTrue();
  }
}
