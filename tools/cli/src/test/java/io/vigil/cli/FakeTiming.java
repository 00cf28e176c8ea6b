package io.vigil.cli;

import io.vigil.admin.tool.CliExit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** A clock that shows what it was told to show, reading by reading, and then presses Ctrl-C. */
final class FakeTiming implements Timing {
  static final int INTERRUPTED = 130;

  private final Deque<Long> readings = new ArrayDeque<>();
  private final List<Long> pauses = new ArrayList<>();

  private FakeTiming() {}

  static FakeTiming ofMicros(long... readings) {
    FakeTiming timing = new FakeTiming();
    for (long reading : readings) {
      timing.readings.add(reading);
    }
    return timing;
  }

  static FakeTiming ofMilliseconds(long... readings) {
    FakeTiming timing = new FakeTiming();
    for (long reading : readings) {
      timing.readings.add(reading * 1000);
    }
    return timing;
  }

  /** The pauses asked for so far, none of which took any time. */
  List<Long> pauses() {
    return pauses;
  }

  @Override
  public long micros() {
    if (readings.isEmpty()) {
      throw new CliExit(INTERRUPTED, null);
    }
    return readings.remove();
  }

  @Override
  public void pause(long milliseconds) {
    pauses.add(milliseconds);
  }
}
