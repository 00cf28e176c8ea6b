package io.vigil.cli;

import io.vigil.admin.tool.CliExit;

/** The time that measurements go by. Tests bring their own. */
interface Timing {
  /** Microseconds since an arbitrary origin; never decreases. */
  long micros();

  void pause(long milliseconds);

  /** The time of this machine. */
  Timing SYSTEM =
      new Timing() {
        @Override
        public long micros() {
          return System.nanoTime() / 1000;
        }

        @Override
        public void pause(long milliseconds) {
          try {
            Thread.sleep(milliseconds);
          } catch (InterruptedException e) {
            throw new CliExit(1, null);
          }
        }
      };
}
