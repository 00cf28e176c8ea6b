package io.vigil.transport;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;

/**
 * Keeps a heap small whose maximum is large. By itself, the serial collector lets promoted garbage
 * grow the heap to that maximum before its first full collection.
 */
public final class SerialHeap {
  /** Set by the launcher for a program whose heap grows on demand; otherwise null. */
  static final Long USUAL_MIB = Long.getLong("vigil.heap.usual");

  /** A young collection does not clear a reference that it has promoted. */
  private static final long MAX_WAIT_MS = 1000;

  private SerialHeap() {}

  public static void keepSmall() {
    if (USUAL_MIB != null) {
      Daemons.start("vigil-collect", SerialHeap::watch);
    }
  }

  private static void watch() {
    ReferenceQueue<Object> cleared = new ReferenceQueue<>();
    long liveBytes = 0;
    try {
      while (true) {
        Reference<Object> nextCollection = new WeakReference<>(new Object(), cleared);
        cleared.remove(MAX_WAIT_MS);
        nextCollection.clear();
        liveBytes = Math.min(liveBytes, usedBytes());
        if (usedBytes() > Math.max((USUAL_MIB << 20) / 4 * 3, liveBytes / 3 * 4)) {
          System.gc();
          liveBytes = usedBytes();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static long usedBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
