package io.vigil.cli;

import java.io.IOException;

/**
 * {@code --latency-dist}: how the times that the server takes to answer PING are spread, a coloured
 * line for each interval. A character stands for a range of times, its background for the share of
 * the answers that took so long.
 */
final class LatencySpectrum {
  private static final long BETWEEN_SAMPLES_MS = 10;
  private static final long INTERVAL_MS = 1000;
  private static final int LINES_PER_LEGEND = 20;

  /** The longest time of each range in microseconds; the last range has no end. */
  private static final long[] LIMITS = {
    10,
    125,
    250,
    500,
    1000,
    2000,
    3000,
    4000,
    5000,
    6000,
    7000,
    8000,
    9000,
    10_000,
    20_000,
    30_000,
    40_000,
    50_000,
    100_000,
    200_000,
    300_000,
    400_000,
    500_000,
    1_000_000,
    2_000_000,
    4_000_000,
    8_000_000,
    16_000_000,
    30_000_000,
    60_000_000,
    Long.MAX_VALUE
  };

  private static final String NAMES = ".-*#123456789ABCDEFGHIJKLMNOPQ?";

  /** Of the 256 colours of xterm, from none of the answers to all of them. */
  private static final int[] COLOURS = {
    0, 233, 234, 235, 237, 239, 241, 243, 245, 247, 144, 143, 142, 184, 226, 214, 208, 202, 196
  };

  private static final String RULE = "---------------------------------------------\n";

  private final CliSession session;
  private final Timing timing;
  private final LastingCalls calls;
  private final long intervalMs;
  private long[] counts = new long[LIMITS.length];
  private long samples;

  LatencySpectrum(CliOptions options, CliSession session, Timing timing) {
    this.session = session;
    this.timing = timing;
    this.calls = new LastingCalls(session, timing);
    this.intervalMs = options.intervalMs != 0 ? options.intervalMs : INTERVAL_MS;
  }

  /** Never returns: it ends by Ctrl-C. */
  int run() throws IOException {
    calls.call("PING"); // the first call loads classes, which is no time of the server's
    long begin = timing.micros();
    int lines = 0;
    while (true) {
      long start = timing.micros();
      calls.call("PING");
      long end = timing.micros();
      add(end - start);
      if ((end - begin) / 1000 > intervalMs) {
        session.print(lines % LINES_PER_LEGEND == 0 ? legend() + line() : line());
        lines++;
        begin = end;
        counts = new long[LIMITS.length];
        samples = 0;
      }
      timing.pause(BETWEEN_SAMPLES_MS);
    }
  }

  private void add(long latency) {
    int range = 0;
    while (latency > LIMITS[range]) {
      range++;
    }
    counts[range]++;
    samples++;
  }

  private String line() {
    StringBuilder line = new StringBuilder("\u001b[38;5;0m");
    for (int i = 0; i < counts.length; i++) {
      int colour = (int) Math.ceil((float) counts[i] / samples * (COLOURS.length - 1));
      line.append(background(COLOURS[colour])).append(NAMES.charAt(i));
    }
    return line.append("\u001b[0m\n").toString();
  }

  private static String legend() {
    StringBuilder legend = new StringBuilder(RULE);
    legend.append(
        """
        . - * #          .01 .125 .25 .5 milliseconds
        1,2,3,...,9      from 1 to 9     milliseconds
        A,B,C,D,E        10,20,30,40,50  milliseconds
        F,G,H,I,J        .1,.2,.3,.4,.5       seconds
        K,L,M,N,O,P,Q,?  1,2,4,8,16,30,60,>60 seconds
        """);
    legend.append("From 0 to 100%: ");
    for (int colour : COLOURS) {
      legend.append(background(colour)).append(' ');
    }
    return legend.append("\u001b[0m\n").append(RULE).toString();
  }

  private static String background(int colour) {
    return "\u001b[48;5;" + colour + "m";
  }
}
