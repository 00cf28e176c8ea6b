package io.vigil.core.group.health;

import io.vigil.core.env.Env;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.group.health.Vitals.Delay;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Measures, second by second, how late the event loop runs and how long fsyncs take. A loop that is
 * late while the process computes has slow commands or much load, as it would on any node. One that
 * is late although the process hardly runs is starved: throttled, swapped out or blocked.
 */
public final class SpeedMonitor {
  /** Irregular, because a fixed period would fall into step with that of a CPU quota. */
  private static final int[] PAUSES_MS = {61, 139, 83, 113, 127, 47, 151};

  private static final long WINDOW_MS = 1_000;
  private static final int WINDOWS = 3;

  /** Timers are about this late on an idle machine. */
  private static final long JITTER_MS = 3;

  private record Window(long fsyncMs, long delayMs, long stallMs, boolean starved) {}

  private final Env env;
  private final LongSupplier fsyncMs;
  private final ArrayDeque<Window> windows = new ArrayDeque<>();
  private Timer timer;
  private int pause;
  private long dueMs;
  private long stalledMs;
  private Delay fsync = Delay.NONE;
  private Delay delay = Delay.NONE;
  private long stallMs;

  // Of the current window.
  private long beganMs;
  private long workMicros;
  private int samples;
  private long lateMs;
  private long latestMs;
  private long slowestFsyncMs;

  public SpeedMonitor(Env env, LongSupplier fsyncMs) {
    this.env = env;
    this.fsyncMs = fsyncMs;
    for (int i = 0; i < WINDOWS; i++) {
      windows.add(new Window(0, 0, 0, false));
    }
  }

  /** Does nothing if it runs already. */
  public void start() {
    if (timer == null) {
      beganMs = env.clock().monotonicMs();
      workMicros = env.host().workMicros();
      schedule(beganMs);
    }
  }

  public void stop() {
    Timer.cancelIfSet(timer);
  }

  private void schedule(long nowMs) {
    pause = (pause + 1) % PAUSES_MS.length;
    dueMs = nowMs + PAUSES_MS[pause];
    timer = env.timers().schedule(PAUSES_MS[pause], this::sample);
  }

  private void sample() {
    long nowMs = env.clock().monotonicMs();
    long waitedMs = Math.max(0, nowMs - dueMs - JITTER_MS);
    samples++;
    lateMs += waitedMs;
    latestMs = Math.max(latestMs, waitedMs);
    slowestFsyncMs = Math.max(slowestFsyncMs, fsyncMs.getAsLong());
    schedule(nowMs);
    if (nowMs - beganMs >= WINDOW_MS) {
      endWindow(nowMs);
    }
  }

  private void endWindow(long nowMs) {
    long workedMicros = env.host().workMicros();
    boolean starved = isStarved(nowMs - beganMs, lateMs, (workedMicros - workMicros) / 1000);
    // An fsync in the background seems slow when the event loop is late to see it end.
    long ownFsyncMs =
        Math.max(0, slowestFsyncMs - 2 * Math.max(latestMs, windows.getLast().stallMs));
    windows.remove();
    windows.add(new Window(ownFsyncMs, lateMs / samples, latestMs, starved));
    fsync = new Delay(least(Window::fsyncMs), most(Window::fsyncMs));
    delay = new Delay(least(each -> each.starved ? each.delayMs : 0), most(Window::delayMs));
    stallMs = most(Window::stallMs);
    stalledMs += lateMs;
    beganMs = nowMs;
    workMicros = workedMicros;
    samples = 0;
    lateMs = 0;
    latestMs = 0;
    slowestFsyncMs = 0;
  }

  /** The process had under a quarter of a CPU, and that work cannot explain the delays. */
  static boolean isStarved(long windowMs, long lateMs, long workedMs) {
    return 4 * workedMs < windowMs && lateMs > 2 * workedMs;
  }

  private long least(ToLongFunction<Window> figure) {
    return windows.stream().mapToLong(figure).min().orElseThrow();
  }

  private long most(ToLongFunction<Window> figure) {
    return windows.stream().mapToLong(figure).max().orElseThrow();
  }

  public Delay fsync() {
    return fsync;
  }

  public Delay delay() {
    return delay;
  }

  /** The longest stall of the last seconds. */
  public long stallMs() {
    return stallMs;
  }

  /** The sum of all stalls that were sampled. */
  public long stalledMs() {
    return stalledMs;
  }
}
