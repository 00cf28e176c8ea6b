package io.vigil.core.persist.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.SavePoints.SavePoint;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SaveTurnTest {
  private static final SavePoint MINUTE = new SavePoint(60, 10_000);
  private static final long START_MS = 1_700_000_001_234L;

  /** When a node saves during an hour of steady writes. It fails if the save point falls due. */
  private static List<Long> saves(SaveTurn turn, SavePoint point, long changesPerSecond) {
    List<Long> times = new ArrayList<>();
    long lastMs = START_MS;
    for (long nowMs = START_MS + 100; nowMs < START_MS + 3_600_000; nowMs += 100) {
      long changes = (nowMs - lastMs) * changesPerSecond / 1_000;
      assertThat(changes >= point.changes() && nowMs - lastMs > point.seconds() * 1_000).isFalse();
      if (turn.savesEarly(point, new SaveTurn.Snapshot(changes, lastMs, nowMs - 100, nowMs))) {
        times.add(nowMs);
        lastMs = nowMs;
      }
    }
    return times;
  }

  @ParameterizedTest
  @CsvSource({"1000, 60", "170, 60", "50, 200"})
  void nodesSaveApartAndBeforeTheSavePointFallsDue(long changesPerSecond, long dueSeconds) {
    List<Long> all = new ArrayList<>();
    for (int rank = 0; rank < 3; rank++) {
      List<Long> own = saves(new SaveTurn(rank, 3), MINUTE, changesPerSecond);
      assertThat(own).hasSizeLessThan((int) (1.2 * 3_600 / dueSeconds));
      all.addAll(own);
    }
    all.sort(null);
    for (int i = 1; i < all.size(); i++) {
      assertThat(all.get(i) - all.get(i - 1)).isGreaterThanOrEqualTo(2_400);
    }
  }

  @Test
  void nothingIsSavedWithoutChanges() {
    assertThat(saves(new SaveTurn(0, 3), new SavePoint(300, 1), 0)).isEmpty();
  }

  @Test
  void shortSavePointsAndNodesOutsideAGroupTakeNoTurns() {
    var overdue = new SaveTurn.Snapshot(1_000_000, 0, 0, 100_000);
    assertThat(new SaveTurn(0, 3).savesEarly(MINUTE, overdue)).isTrue();
    assertThat(SaveTurn.NONE.savesEarly(MINUTE, overdue)).isFalse();
    assertThat(new SaveTurn(0, 3).savesEarly(new SavePoint(29, 1), overdue)).isFalse();
  }

  @Test
  void aSaveIsSlowOnlyWithinItsTurnAndForAFewSeconds() {
    assertThat(new SaveTurn(1, 3).slowMs(MINUTE)).isEqualTo(2_500);
    assertThat(new SaveTurn(1, 3).slowMs(new SavePoint(3_600, 1))).isEqualTo(3_000);
  }
}
