package io.vigil.server;

import io.vigil.transport.Platform;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/**
 * Signals of the process. A shutdown hook would not do: SIGTERM may be refused (the data set cannot
 * be saved) and the process must then live on and take the next one.
 */
public final class Signals {
  private Signals() {}

  /** Told of SIGTERM and SIGINT, on a thread of its own. */
  interface OnShutdown {
    void requested(boolean interrupt);
  }

  /** Runs {@code stop} on SIGTERM and SIGINT, instead of ending the process. */
  public static void onTermination(Runnable stop) {
    Signal.handle(new Signal("TERM"), unused -> stop.run());
    Signal.handle(new Signal("INT"), unused -> stop.run());
  }

  /**
   * Takes over the signals; {@code onAbort} is run on SIGABRT, which a supervisor sends to one that
   * hangs.
   */
  static void install(OnShutdown onShutdown, Runnable onAbort) {
    Signal.handle(new Signal("ABRT"), unused -> onAbort.run());
    Signal.handle(new Signal("TERM"), unused -> onShutdown.requested(false));
    Signal.handle(new Signal("INT"), unused -> onShutdown.requested(true));
    if (Platform.POSIX) {
      Signal.handle(new Signal("HUP"), SignalHandler.SIG_IGN);
      Signal.handle(new Signal("ALRM"), SignalHandler.SIG_IGN); // would end the process
    }
  }
}
