package io.vigil.cli;

import io.vigil.core.base.Numbers;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * {@code --intrinsic-latency}: for how long this machine keeps a busy program from running, which
 * no server on it can be faster than. It reads the clock over and over and looks for gaps. Ctrl-C
 * ends it early, with its results.
 */
final class IntrinsicLatency {
  private final long limitMicros;
  private final OutputStream out;
  private final Timing timing;
  private final Interrupts interrupts;

  IntrinsicLatency(int seconds, OutputStream out, Timing timing, Interrupts interrupts) {
    this.limitMicros = seconds * 1_000_000L;
    this.out = out;
    this.timing = timing;
    this.interrupts = interrupts;
  }

  int run() throws IOException {
    long measured = 0;
    long longest = 0;
    long runs = 0;
    long last = timing.micros();
    while (true) {
      long now = timing.micros();
      long latency = now - last;
      last = now;
      runs++;
      if (latency == 0) {
        continue;
      }
      measured += latency;
      if (latency > longest) {
        longest = latency;
        print("Max latency so far: " + longest + " microseconds.\n");
        last = timing.micros(); // to print takes time as well
      }
      if (interrupts.hasCome() || measured > limitMicros) {
        print(summary(runs, (double) measured / runs, longest));
        return 0;
      }
    }
  }

  private static String summary(long runs, double average, long longest) {
    return "\n"
        + runs
        + " total runs (avg latency: "
        + Numbers.fixed(average, 4)
        + " microseconds / "
        + Numbers.fixed(average * 1000, 2)
        + " nanoseconds per run).\nWorst run took "
        + Numbers.fixed(longest / average, 0)
        + "x longer than the average latency.\n";
  }

  private void print(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.US_ASCII));
    out.flush();
  }
}
