package io.vigil.transport;

import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps one large array ready, so that the event loop does not wait for its memory: the system
 * hands it out page by page as it is filled with zeros, which takes a millisecond where memory is
 * at hand and twenty where a virtual machine has to ask its host.
 *
 * <pre>
 *   loop  --- take ---> [ spare ] <--- made again --- thread of its own
 * </pre>
 *
 * <p>All arrays are expected to be of one length; one of another length is made on the spot. Where
 * the heap is small, none is kept.
 */
final class SpareArray {
  /** A heap from which on a spare page of the data set does not matter. */
  private static final long LEAST_HEAP_BYTES = 1L << 30;

  private final AtomicReference<byte[]> spare = new AtomicReference<>();
  private final boolean kept = Runtime.getRuntime().maxMemory() >= LEAST_HEAP_BYTES;
  private Thread maker;

  /** An array of zeros that nobody else has. Called by one thread at a time. */
  byte[] take(int bytes) {
    if (!kept) {
      return new byte[bytes];
    }
    if (maker == null) {
      maker = Daemons.unstarted("vigil-spare", () -> make(bytes));
      startMaker();
    }
    byte[] ready = spare.getAndSet(null);
    LockSupport.unpark(maker);
    return ready != null && ready.length == bytes ? ready : new byte[bytes];
  }

  private void startMaker() {
    try {
      maker.start();
    } catch (OutOfMemoryError ignored) {
      // The system lets no more threads be started: all arrays are made on the spot.
    }
  }

  private void make(int bytes) {
    while (true) {
      if (spare.get() == null) {
        spare.set(madeIfThereIsRoom(bytes));
      }
      LockSupport.park(this);
    }
  }

  private static byte[] madeIfThereIsRoom(int bytes) {
    try {
      return new byte[bytes];
    } catch (OutOfMemoryError ignored) {
      return null; // Nobody has asked for it yet. Who does tries again, and answers for a failure.
    }
  }
}
