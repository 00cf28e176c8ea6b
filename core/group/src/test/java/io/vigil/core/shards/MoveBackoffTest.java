package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.SlotRanges;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MoveBackoffTest {
  private final Backoff backoff = new Backoff();

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # slots, blamed, reason, slots of the next move, set aside
          0-79, -1, full, 10,   ''
          0-79, 99, full, 10,   ''
          0-79, 0,  full, 4096, slot 0: full
          7-7,  -1, full, 4096, slot 7: full
          7-7,  -1, '',   4096, ''
          """)
  void movesShrinkUntilOneSlotIsToBlame(
      String slots, int blamed, String reason, int next, String aside) {
    backoff.failed(SlotRanges.parse(slots), blamed, reason, 0);
    assertThat(backoff.mostSlots).isEqualTo(next);
    assertThat(backoff.describe(0)).isEqualTo(aside);
    assertThat(backoff.isDue(999)).isFalse();
    assertThat(backoff.isDue(1_000)).isTrue();
  }

  @Test
  void aSlotStaysAsideTwiceAsLongEachTimeUntilItMoves() {
    BitSet slots = SlotRanges.parse("1-2");
    List.of(1, 2, 2).forEach(slot -> backoff.failed(slots, slot, "full", 0));
    assertThat(backoff.describe(29_999)).isEqualTo("slot 1 and 1 more: full");
    assertThat(backoff.nextReturnMs(29_999)).isEqualTo(30_000);
    assertThat(backoff.describe(30_000)).isEqualTo("slot 2: full");
    assertThat(backoff.nextReturnMs(30_000)).isEqualTo(60_000);
    backoff.succeeded(slots);
    assertThat(backoff.describe(0)).isEmpty();
  }
}
