package io.vigil.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.Timers;
import io.vigil.core.observe.ChartSample;
import io.vigil.core.observe.InfoFields;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ChartHistoryTest {
  private static final long HOUR_MS = 3_600_000;

  private long nowMs;
  private long dueMs;
  private Runnable due;
  private String group = "g";
  private final ChartHistory history =
      new ChartHistory(
          () -> Map.of(group, ChartSample.of(":1", InfoFields.parse(""), nowMs)), this::schedule);

  private Timers.Timer schedule(long delayMs, Runnable action) {
    dueMs = nowMs + delayMs;
    due = action;
    return () -> due = null;
  }

  private void runUntil(long endMs) {
    while (dueMs <= endMs) {
      nowMs = dueMs;
      due.run();
    }
  }

  @Test
  void keepsTheLastHour() {
    history.enable(true);
    runUntil(3 * HOUR_MS);
    List<ChartSample> samples = history.of("g");
    assertThat(samples).hasSize(ChartHistory.CAPACITY);
    assertThat(samples.getFirst().atMs())
        .isBetween(2 * HOUR_MS, 2 * HOUR_MS + ChartHistory.PERIOD_MS);
    assertThat(samples.getLast().atMs()).isGreaterThan(3 * HOUR_MS - ChartHistory.PERIOD_MS);
  }

  @Test
  void forgetsARemovedGroup() {
    history.enable(true);
    runUntil(60_000);
    group = "other";
    runUntil(70_000);
    assertThat(history.of("g")).isEmpty();
    assertThat(history.of("other")).hasSize(2);
  }

  @Test
  void costsNothingWhileOff() {
    history.enable(false);
    assertThat(due).isNull();
    history.enable(true);
    runUntil(60_000);
    history.enable(false);
    assertThat(due).isNull();
    assertThat(history.of("g")).isEmpty();
  }
}
