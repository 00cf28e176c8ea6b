package io.vigil.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The expected texts are those of redis-cli 7.0.15. */
class IntrinsicLatencyTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private record CtrlC(boolean hasCome) implements Interrupts {
    @Override
    public void pause(long milliseconds) {
      throw new AssertionError("nothing to wait for");
    }

    @Override
    public void close() {}
  }

  @Test
  void tellsEachLongerGapAndThenTheWhole() throws IOException {
    // After each gap that is told the clock is read once more.
    FakeTiming timing = FakeTiming.ofMicros(0, 0, 1, 5, 5, 6, 506, 900, 901, 1_000_900, 2_000_000);
    assertThat(new IntrinsicLatency(1, out, timing, new CtrlC(false)).run()).isZero();
    assertThat(out.toString(StandardCharsets.US_ASCII))
        .isEqualTo(
            """
            Max latency so far: 1 microseconds.
            Max latency so far: 500 microseconds.
            Max latency so far: 999999 microseconds.

            7 total runs (avg latency: 142928.8571 microseconds / 142928857.14 nanoseconds per run).
            Worst run took 7x longer than the average latency.
            """);
  }

  @Test
  void endsEarlyWithTheTimeThatPassed() throws IOException {
    FakeTiming timing = FakeTiming.ofMicros(0, 0, 3, 3);
    assertThat(new IntrinsicLatency(100, out, timing, new CtrlC(true)).run()).isZero();
    assertThat(out.toString(StandardCharsets.US_ASCII))
        .contains("2 total runs (avg latency: 1.5000 microseconds / 1500.00 nanoseconds per run)");
  }
}
