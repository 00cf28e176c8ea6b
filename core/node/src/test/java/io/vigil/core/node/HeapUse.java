package io.vigil.core.node;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Tells how much a command looks at by what it takes of the heap, whatever the machine's speed. */
final class HeapUse {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private HeapUse() {}

  /** How many bytes something takes, given back or not. */
  static long bytesOf(Runnable something) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    something.run();
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }
}
