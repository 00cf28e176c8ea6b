package io.vigil.core.service;

import io.vigil.core.env.Timers;
import io.vigil.core.observe.ChartSample;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The last hour of the console's charts: one series on a data node, one per group on a Sentinel.
 */
public final class ChartHistory {
  static final long PERIOD_MS = 5_000;
  static final int CAPACITY = 720;

  /** A Sentinel has to ask the primaries, and gives them this long to reply. */
  private static final long REPLY_MS = 1_000;

  /** Where the samples come from. */
  public interface Source {
    default void requestSamples() {}

    /** The current sample of every series, by its name; null for one that has none now. */
    Map<String, ChartSample> samples();
  }

  private final Source source;
  private final Timers timers;
  private final Map<String, Deque<ChartSample>> series = new LinkedHashMap<>();
  private Timers.Timer timer;

  public ChartHistory(Source source, Timers timers) {
    this.source = source;
    this.timers = timers;
  }

  /** While it is off, it has no timer and keeps nothing. */
  public void enable(boolean on) {
    if (on && timer == null) {
      timer = timers.schedule(0, this::request);
    } else if (!on && timer != null) {
      timer.cancel();
      timer = null;
      series.clear();
    }
  }

  /** Oldest first. */
  public List<ChartSample> of(String name) {
    return series.containsKey(name) ? List.copyOf(series.get(name)) : List.of();
  }

  private void request() {
    timer = timers.schedule(REPLY_MS, this::collect);
    source.requestSamples();
  }

  private void collect() {
    timer = timers.schedule(PERIOD_MS - REPLY_MS, this::request);
    Map<String, ChartSample> samples = source.samples();
    series.keySet().retainAll(samples.keySet());
    samples.forEach(
        (name, sample) -> {
          if (sample != null) {
            Deque<ChartSample> kept = series.computeIfAbsent(name, any -> new ArrayDeque<>());
            if (kept.size() == CAPACITY) {
              kept.removeFirst();
            }
            kept.addLast(sample);
          }
        });
  }
}
