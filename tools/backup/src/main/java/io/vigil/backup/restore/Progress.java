package io.vigil.backup.restore;

import java.io.PrintStream;

/** A progress bar on a terminal; elsewhere one line for each step. */
public final class Progress {
  private static final int WIDTH = 30;

  private final PrintStream out;
  private final boolean terminal;
  private String step;
  private long total;
  private long done;
  private long shownPercent;

  public Progress(PrintStream out, boolean terminal) {
    this.out = out;
    this.terminal = terminal;
  }

  public void begin(String name, long units) {
    end();
    step = name;
    total = Math.max(1, units);
    done = 0;
    shownPercent = -1;
    if (!terminal) {
      out.println(name);
    }
    advance(0);
  }

  public void advance(long units) {
    done += units;
    long percent = Math.min(100, 100 * done / total);
    if (terminal && percent != shownPercent) {
      shownPercent = percent;
      int filled = (int) (percent * WIDTH / 100);
      out.print(
          "\r[" + "#".repeat(filled) + ".".repeat(WIDTH - filled) + "] " + percent + "% " + step);
      out.flush();
    }
  }

  /** Takes the bar off the terminal. */
  public void end() {
    if (terminal && step != null) {
      out.print("\r\033[K");
      out.flush();
    }
    step = null;
  }
}
