package io.vigil.cli;

import io.vigil.admin.tool.CliExit;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jline.utils.Signals;

/** Ctrl-C where it ends the work but not the program, and the pauses that it cuts short. */
interface Interrupts extends AutoCloseable {
  boolean hasCome();

  /** Waits so long, or until Ctrl-C. */
  void pause(long milliseconds);

  /** Gives the signal its former meaning back. */
  @Override
  void close();

  /** Takes the signals of this process. */
  static Interrupts ofProcess() {
    CountDownLatch signal = new CountDownLatch(1);
    Object former = Signals.register("INT", signal::countDown);
    return new Interrupts() {
      @Override
      public boolean hasCome() {
        return signal.getCount() == 0;
      }

      @Override
      public void pause(long milliseconds) {
        try {
          signal.await(milliseconds, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
          throw new CliExit(1, null);
        }
      }

      @Override
      public void close() {
        Signals.unregister("INT", former);
      }
    };
  }
}
