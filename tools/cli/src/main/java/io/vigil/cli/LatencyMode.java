package io.vigil.cli;

import io.vigil.core.base.Numbers;
import java.io.IOException;

/**
 * {@code --latency} and {@code --latency-history}: how long the server takes to answer PING, in
 * milliseconds. People see the figures change; a program gets those of one interval. The history
 * begins anew with each interval and never ends.
 */
final class LatencyMode {
  private static final long BETWEEN_SAMPLES_MS = 10;
  private static final long INTERVAL_MS = 1000;
  private static final long HISTORY_INTERVAL_MS = 15_000;
  private static final String CLEAR_LINE = "\u001b[0G\u001b[2K";

  private final CliOptions options;
  private final CliSession session;
  private final Timing timing;
  private final LastingCalls calls;
  private final long intervalMs;
  private long least;
  private long most;
  private long total;
  private long samples;

  LatencyMode(CliOptions options, CliSession session, Timing timing) {
    this.options = options;
    this.session = session;
    this.timing = timing;
    this.calls = new LastingCalls(session, timing);
    long usual = options.latencyHistory ? HISTORY_INTERVAL_MS : INTERVAL_MS;
    this.intervalMs = options.intervalMs != 0 ? options.intervalMs : usual;
  }

  int run() throws IOException {
    calls.call("PING"); // the first call loads classes, which is no time of the server's
    long begin = milliseconds();
    while (true) {
      long start = milliseconds();
      calls.call("PING");
      long end = milliseconds();
      add(end - start);
      boolean isOver = end - begin > intervalMs;
      if (session.isForPeople()) {
        session.print(CLEAR_LINE + figures());
      } else if (options.latencyHistory || isOver) {
        session.print(figures());
      }
      if (isOver && options.latencyHistory) {
        String seconds = Numbers.fixed((float) (end - begin) / 1000, 2);
        session.print(" -- " + seconds + " seconds range\n");
        begin = end;
        samples = 0;
      } else if (isOver && !session.isForPeople()) {
        return 0;
      }
      timing.pause(BETWEEN_SAMPLES_MS);
    }
  }

  private long milliseconds() {
    return timing.micros() / 1000;
  }

  private void add(long latency) {
    if (samples == 0) {
      least = latency;
      most = latency;
      total = 0;
    }
    least = Math.min(least, latency);
    most = Math.max(most, latency);
    total += latency;
    samples++;
  }

  private String figures() {
    String average = Numbers.fixed((double) total / samples, 2);
    return switch (options.output) {
      case STANDARD ->
          "min: " + least + ", max: " + most + ", avg: " + average + " (" + samples + " samples)";
      case RAW -> least + " " + most + " " + average + " " + samples + "\n";
      case CSV -> least + "," + most + "," + average + "," + samples + "\n";
      case JSON ->
          "{\"min\": "
              + least
              + ", \"max\": "
              + most
              + ", \"avg\": "
              + average
              + ", \"count\": "
              + samples
              + "}\n";
      case QUOTED_JSON -> ""; // redis-cli is silent here
    };
  }
}
