package io.vigil.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** The expected texts are those of redis-cli 7.0.15. */
class LatencySpectrumTest {
  private static final String NAMES = ".-*#123456789ABCDEFGHIJKLMNOPQ?";

  /** A line in which the ranges named have a colour. */
  private static String line(String names, int... colours) {
    StringBuilder line = new StringBuilder("\u001b[38;5;0m");
    for (char name : NAMES.toCharArray()) {
      int at = names.indexOf(name);
      line.append("\u001b[48;5;").append(at < 0 ? 0 : colours[at]).append('m').append(name);
    }
    return line.append("\u001b[0m\n").toString();
  }

  private static String run(FakeTiming timing, String... arguments) throws IOException {
    String[] answers = Collections.nCopies(50, "+PONG\r\n").toArray(String[]::new);
    try (FakeServer server = new FakeServer(answers)) {
      return Watcher.run(
              server,
              true,
              (options, session) -> new LatencySpectrum(options, session, timing).run(),
              arguments)
          .out();
    }
  }

  @Test
  void coloursTellTheShareOfEachRange() throws IOException {
    FakeTiming timing =
        FakeTiming.ofMicros(
            0,
            0,
            10,
            100,
            111,
            200,
            326,
            1_000_000,
            1_001_000, // a quarter each of . - * 1
            1_100_000,
            62_000_000); // longer than a minute
    String out = run(timing, "--latency-dist");
    assertThat(out)
        .startsWith(
            "---------------------------------------------\n"
                + ". - * #          .01 .125 .25 .5 milliseconds\n")
        .contains("\nFrom 0 to 100%: \u001b[48;5;0m \u001b[48;5;233m ")
        .endsWith(
            "\u001b[48;5;196m \u001b[0m\n---------------------------------------------\n"
                + line(".-*1", 239, 239, 239, 239)
                + line("?", 196));
  }

  @Test
  void theLegendComesAgainAfterTwentyLines() throws IOException {
    long[] readings = new long[43];
    for (int i = 1; i < readings.length; i++) {
      readings[i] = i * 200_000L;
    }
    String[] parts =
        run(FakeTiming.ofMicros(readings), "--latency-dist", "-i", "0.1").split("From");
    assertThat(parts).hasSize(3);
    assertThat(parts[1].split("\u001b\\[38;5;0m")).hasSize(21);
  }
}
