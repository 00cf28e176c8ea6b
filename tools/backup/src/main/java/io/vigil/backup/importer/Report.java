package io.vigil.backup.importer;

import io.vigil.backup.archive.Units;
import io.vigil.core.base.Quote;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/**
 * What the operator sees. A status line is redrawn on a terminal, and repeated rarely elsewhere.
 */
final class Report {
  private final PrintStream out;
  private final boolean terminal;
  private final Set<String> said = new HashSet<>();
  private boolean redraws;
  private boolean drawn;
  private long shownMs;
  private String step;
  private long startMs;
  private long total;
  private long done;

  Report(PrintStream out, boolean terminal) {
    this.out = out;
    this.terminal = terminal;
  }

  static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }

  static String seconds(long ms) {
    return String.format(Locale.ROOT, "%.2f s", ms / 1000.0);
  }

  static String key(byte[] name) {
    return Quote.of(Arrays.copyOf(name, Math.min(name.length, 200)));
  }

  synchronized void say(String line) {
    erase();
    out.println(line);
    shownMs = nowMs();
  }

  synchronized void sayOnce(String line) {
    if (said.add(line)) {
      say(line);
    }
  }

  /** Until the next step nothing is redrawn, which would erase what the operator types. */
  synchronized void prompt(String line) {
    say(line);
    redraws = false;
  }

  synchronized void erase() {
    if (drawn) {
      out.print("\r\033[K");
      out.flush();
    }
    drawn = false;
  }

  /** {@code bytes} is 0 if the size is unknown. */
  synchronized void begin(String name, long bytes) {
    say(name + "...");
    redraws = terminal;
    step = name;
    startMs = nowMs();
    total = bytes;
    done = 0;
  }

  synchronized void advance(long bytes) {
    done += bytes;
    if (isDue() && done > 0) {
      long leftSeconds = (long) ((double) (total - done) / done * (nowMs() - startMs) / 1000);
      status(
          step
              + ": "
              + Units.size(done)
              + (done > total ? "" : ", " + 100 * done / total + "%, " + leftSeconds + " s left"));
    }
  }

  synchronized long doneBytes() {
    return done;
  }

  private boolean isDue() {
    return nowMs() - shownMs >= (redraws ? 250 : 5000);
  }

  synchronized void status(String line) {
    if (isDue()) {
      erase();
      out.print(redraws ? line : line + System.lineSeparator());
      out.flush();
      drawn = redraws;
      shownMs = nowMs();
    }
  }
}
