package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.core.env.Counter;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plays 30 seconds of reads against a table without a limit. */
class CacheAdmissionTest {
  private static final int SECONDS = 30;

  private final CacheAdmission admission = new CacheAdmission(new Counter(), 0);
  private final Map<Integer, Copy> table = new HashMap<>();
  private final Rng rng = new Rng(1);
  private int fills;
  private int hits;

  private static final class Copy {
    long endMs;
    int hits;
  }

  private void read(int perSecond, int replyBytes, IntUnaryOperator keys) {
    for (int i = 0; i < perSecond * SECONDS; i++) {
      long nowMs = i * 1000L / perSecond;
      int key = keys.applyAsInt(i);
      Copy copy = table.get(key);
      if (copy != null && nowMs < copy.endMs) {
        hits++;
        if (copy.hits++ < CacheAdmission.EARNING_HITS) {
          admission.hit(replyBytes);
        }
      } else if (admission.admits(key, 0, false, (long) table.size() * (replyBytes + 512), nowMs)) {
        fills++;
        admission.filled(replyBytes);
        table.put(key, new Copy());
        table.get(key).endMs = nowMs + CachedRead.MAX_AGE_MS;
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"100, 1", "100000, 1", "100, 2", "100000, 2"})
  void keysThatAreNeverReadAfterTheirFillAreHardlyCached(int replyBytes, int readsPerKey) {
    read(5_000, replyBytes, i -> readsPerKey == 1 ? i : i / 2);
    assertThat((long) (fills - hits) * (replyBytes + 1024)).isLessThan(6 << 20);
  }

  @Test
  void tooManyKeysAreHardlyCached() {
    read(10_000, 100, i -> rng.nextInt(5_000_000));
    assertThat(fills).isLessThan(10_000 * SECONDS / 100);
  }

  @ParameterizedTest
  @CsvSource({"100, 100, 100", "20000, 20000, 100", "1000, 500, 100000"})
  void keysThatAreReadAgainAreCached(int perSecond, int keys, int replyBytes) {
    read(perSecond, replyBytes, i -> rng.nextInt(keys));
    assertThat(hits).isGreaterThan(perSecond * SECONDS * 8 / 10);
  }

  @Test
  void aScanNeitherKeepsHotKeysOutNorLivesOnTheirHits() {
    read(10_000, 100, i -> i % 2 == 0 ? rng.nextInt(500) : 1_000 + i);
    assertThat(hits).isGreaterThan(5_000 * SECONDS * 95 / 100);
    assertThat(fills).isLessThan(5_000 * SECONDS / 10);
  }
}
