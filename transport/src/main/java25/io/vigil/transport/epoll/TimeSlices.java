package io.vigil.transport.epoll;

import static io.vigil.transport.epoll.SystemCalls.SCRATCH;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;

/** A thread's time slice, which Linux 6.12 and later take from {@code sched_attr.sched_runtime}. */
final class TimeSlices {
  private static final int ATTRIBUTE_BYTES = 48;
  private static final int POLICY_AT = 4;
  private static final int RUNTIME_AT = 24;
  private static final int SCHED_OTHER = 0;

  private TimeSlices() {}

  /** Keeps the thread's priority, and leaves a thread with another scheduling policy alone. */
  static void set(long threadId, long nanos) throws IOException {
    synchronized (SCRATCH) {
      long address = SCRATCH.address();
      SystemCalls.require(SystemCalls.SCHED_GETATTR, threadId, address, ATTRIBUTE_BYTES, 0, 0);
      if (SCRATCH.get(JAVA_INT, POLICY_AT) == SCHED_OTHER) {
        SCRATCH.set(JAVA_LONG, RUNTIME_AT, nanos);
        SystemCalls.require(SystemCalls.SCHED_SETATTR, threadId, address, 0, 0, 0);
      }
    }
  }
}
