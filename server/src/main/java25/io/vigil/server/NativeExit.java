package io.vigil.server;

import java.util.function.IntConsumer;

/** Ends the process with a status, and flushes nothing. It returns without native access. */
record NativeExit() implements IntConsumer {
  @Override
  public void accept(int status) {
    if (!getClass().getModule().isNativeAccessEnabled()) {
      return; // The JVM would first print a warning, perhaps to the same blocked pipe.
    }
    try {
      NativeNotifier.function("_exit", 1).invoke(status);
    } catch (Throwable e) {
      throw new IllegalStateException("Cannot call _exit", e);
    }
  }
}
