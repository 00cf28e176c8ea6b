package io.vigil.server;

import java.util.function.IntConsumer;

/** Ends the process with a status, and flushes nothing. */
record NativeExit() implements IntConsumer {
  @Override
  public void accept(int status) {
    try {
      NativeNotifier.function("_exit", 1).invoke(status);
    } catch (Throwable e) {
      throw new IllegalStateException("Cannot call _exit", e);
    }
  }
}
