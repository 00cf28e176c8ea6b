package io.vigil.admin.client;

import java.io.InterruptedIOException;

/** The wait between two attempts of a blocking client, which an interrupt ends like its I/O. */
public final class Pause {
  private Pause() {}

  public static void forMs(long ms) throws InterruptedIOException {
    try {
      Thread.sleep(Math.max(0, ms));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
