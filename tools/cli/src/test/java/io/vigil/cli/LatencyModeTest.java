package io.vigil.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected texts are those of redis-cli 7.0.15. */
class LatencyModeTest {
  private static final String CLEAR = "\u001b[0G\u001b[2K";

  private static Watcher.Result run(boolean terminal, FakeTiming timing, String... arguments)
      throws IOException {
    String[] answers = Collections.nCopies(9, "+PONG\r\n").toArray(String[]::new);
    try (FakeServer server = new FakeServer(answers)) {
      return Watcher.run(
          server,
          terminal,
          (options, session) -> new LatencyMode(options, session, timing).run(),
          arguments);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--raw | 1 10 3.50 4",
        "--csv | 1,10,3.50,4",
        "--json | {\"min\": 1, \"max\": 10, \"avg\": 3.50, \"count\": 4}",
      })
  void aProgramGetsTheFiguresOfOneInterval(String format, String figures) throws IOException {
    FakeTiming timing = FakeTiming.ofMilliseconds(0, 0, 2, 12, 13, 90, 100, 110, 111, 121, 122);
    assertThat(run(true, timing, "--latency", format, "-i", "0.1"))
        .isEqualTo(new Watcher.Result(0, figures + "\n"));
    assertThat(timing.pauses()).containsExactly(10L, 10L, 10L);
  }

  @Test
  void theIntervalIsASecondUnlessToldOtherwise() throws IOException {
    assertThat(run(false, FakeTiming.ofMilliseconds(0, 0, 1000, 1000, 1001), "--latency").out())
        .isEqualTo("1 1000 500.50 2\n");
  }

  @Test
  void peopleSeeTheFiguresChange() throws IOException {
    FakeTiming timing = FakeTiming.ofMilliseconds(0, 0, 2, 5000, 5001);
    assertThat(run(true, timing, "--latency"))
        .isEqualTo(
            new Watcher.Result(
                FakeTiming.INTERRUPTED,
                CLEAR
                    + "min: 2, max: 2, avg: 2.00 (1 samples)"
                    + CLEAR
                    + "min: 1, max: 2, avg: 1.50 (2 samples)"));
  }

  @Test
  void aHistoryBeginsAnewWithEachInterval() throws IOException {
    FakeTiming timing = FakeTiming.ofMilliseconds(0, 0, 7, 15_000, 15_004, 15_014, 15_016);
    assertThat(run(true, timing, "--latency-history", "--latency").out())
        .isEqualTo(
            CLEAR
                + "min: 7, max: 7, avg: 7.00 (1 samples)"
                + CLEAR
                + "min: 4, max: 7, avg: 5.50 (2 samples) -- 15.00 seconds range\n"
                + CLEAR
                + "min: 2, max: 2, avg: 2.00 (1 samples)");
  }

  @Test
  void aProgramGetsEverySampleOfAHistory() throws IOException {
    FakeTiming timing = FakeTiming.ofMilliseconds(0, 0, 7, 110, 114, 124, 126);
    assertThat(run(false, timing, "--latency-history", "-i", "0.1"))
        .isEqualTo(
            new Watcher.Result(
                FakeTiming.INTERRUPTED,
                "7 7 7.00 1\n4 7 5.50 2\n -- 0.11 seconds range\n2 2 2.00 1\n"));
  }
}
