package io.vigil.transport.epoll;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.vigil.core.env.IoError;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * Calls of the kernel, by number. All go through libc's {@code syscall}, since each further shape
 * of function takes some milliseconds of a start to link. A result below 0 is an error's number,
 * negative, as the kernel itself says it.
 */
@SuppressWarnings("restricted") // EpollProvider asks whether it is allowed.
final class SystemCalls {
  private static final boolean X86 = System.getProperty("os.arch").equals("amd64");

  static final long READ = number(0, 63);
  static final long WRITE = number(1, 64);
  static final long CLOSE = number(3, 57);
  static final long MMAP = number(9, 222);
  static final long MUNMAP = number(11, 215);
  static final long IOCTL = number(16, 29);
  static final long SHUTDOWN = number(48, 210);
  static final long SOCKET = number(41, 198);
  static final long CONNECT = number(42, 203);
  static final long BIND = number(49, 200);
  static final long LISTEN = number(50, 201);
  static final long GETSOCKNAME = number(51, 204);
  static final long GETPEERNAME = number(52, 205);
  static final long SETSOCKOPT = number(54, 208);
  static final long GETSOCKOPT = number(55, 209);
  static final long ACCEPT4 = number(288, 242);
  static final long EVENTFD2 = number(290, 19);
  static final long EPOLL_CREATE1 = number(291, 20);
  static final long EPOLL_CTL = number(233, 21);
  static final long SCHED_SETATTR = number(314, 274);
  static final long SCHED_GETATTR = number(315, 275);

  /** On ARM it is the one that takes signals too: none, of 8 bytes. */
  static final long EPOLL_WAIT = number(232, 22);

  // Errors that are answers.
  static final int INTERRUPTED = -4;
  static final int WOULD_BLOCK = -11;
  static final int TIMER_EXPIRED = -62;
  static final int NO_SUCH_FAMILY = -97;
  static final int ABORTED = -103;
  static final int NO_BUFFERS = -105;
  static final int IN_PROGRESS = -115;
  static final int CANCELLED = -125;

  /** Bytes of an {@code epoll_event}, and where in it the data are: on x86-64 it is packed. */
  static final int EVENT_BYTES = X86 ? 12 : 16;

  static final int EVENT_DATA = X86 ? 4 : 8;

  private static final Linker LINKER = Linker.nativeLinker();
  private static final MemorySegment FUNCTION = find("syscall");

  private static final MethodHandle CALL =
      LINKER.downcallHandle(
          FUNCTION,
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
              JAVA_LONG),
          Linker.Option.captureCallState("errno"));

  private static final MethodHandle QUICK_CALL =
      LINKER.downcallHandle(
          FUNCTION,
          FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
          Linker.Option.critical(false),
          Linker.Option.captureCallState("errno"));

  /**
   * Room for what rare calls are told and tell: used in turns, as thousands may connect at once.
   */
  static final MemorySegment SCRATCH = Arena.global().allocate(128, 8);

  private static final MemorySegment RARE_ERROR = newErrorNote();

  private SystemCalls() {}

  private static long number(int x86, int arm) {
    return X86 ? x86 : arm;
  }

  private static MemorySegment find(String name) {
    return LINKER.defaultLookup().findOrThrow(name);
  }

  /**
   * Where {@link #call} and {@link #quickCall} note an error; for one thread at a time. These four
   * bytes stay for good: memory that is given back some day is locked, in a way, for each call.
   */
  static MemorySegment newErrorNote() {
    return Arena.global().allocate(Linker.Option.captureStateLayout());
  }

  /** Any call; it may wait. */
  static long call(
      MemorySegment errorNote, long number, long a, long b, long c, long d, long e, long f) {
    try {
      long result = (long) CALL.invokeExact(errorNote, number, a, b, c, d, e, f);
      return result >= 0 ? result : -errorNote.get(JAVA_INT, 0);
    } catch (Throwable failure) {
      throw unexpected(failure);
    }
  }

  /** A call that never waits, as the collector would have to wait with it. */
  static long quickCall(MemorySegment errorNote, long number, long a, long b, long c) {
    try {
      long result = (long) QUICK_CALL.invokeExact(errorNote, number, a, b, c);
      return result >= 0 ? result : -errorNote.get(JAVA_INT, 0);
    } catch (Throwable failure) {
      throw unexpected(failure);
    }
  }

  /** As {@link #quickCall}, for a read or write of a heap array, which cannot move meanwhile. */
  static long heapCall(MemorySegment errorNote, long number, long descriptor, MemorySegment bytes) {
    try {
      long result =
          (long) HeapCall.CALL.invokeExact(errorNote, number, descriptor, bytes, bytes.byteSize());
      return result >= 0 ? result : -errorNote.get(JAVA_INT, 0);
    } catch (Throwable failure) {
      throw unexpected(failure);
    }
  }

  /**
   * A call that comes rarely, from any thread, and never waits. What it is told in memory stands in
   * {@link #SCRATCH}, whose lock the caller then holds.
   */
  static long rareCall(long number, long a, long b, long c, long d, long e) {
    synchronized (SCRATCH) {
      return call(RARE_ERROR, number, a, b, c, d, e, 0);
    }
  }

  /** As {@link #rareCall}; an error is thrown. */
  static int require(long number, long a, long b, long c, long d, long e) throws IOException {
    return check(rareCall(number, a, b, c, d, e));
  }

  /** The result of a call, unless it is an error, which is thrown. */
  static int check(long result) throws IOException {
    if (result < 0) {
      throw error(result);
    }
    return (int) result;
  }

  private static Error unexpected(Throwable failure) {
    if (failure instanceof RuntimeException exception) {
      throw exception;
    }
    return failure instanceof Error error ? error : new AssertionError(failure);
  }

  /** The exception for a result below 0, with the system's own words. */
  static IOException error(long result) {
    int errno = (int) -result;
    IoError kind =
        switch (errno) {
          case 92, 93, 94, 96, 97 -> IoError.UNSUPPORTED; // ENOPROTOOPT to EAFNOSUPPORT
          case 98 -> IoError.ADDRESS_IN_USE;
          case 99 -> IoError.ADDRESS_UNAVAILABLE;
          case 101, 112, 113 -> IoError.UNREACHABLE; // ENETUNREACH, EHOSTDOWN, EHOSTUNREACH
          case 110 -> IoError.TIMED_OUT;
          case 111 -> IoError.REFUSED;
          default -> IoError.OTHER;
        };
    return kind.exception(ErrorText.of(errno));
  }

  /** Linked apart, so that a start does not wait for it. */
  private static final class HeapCall {
    static final MethodHandle CALL =
        LINKER.downcallHandle(
            FUNCTION,
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG),
            Linker.Option.critical(true),
            Linker.Option.captureCallState("errno"));
  }

  /** Linked when there is an error to be told. */
  private static final class ErrorText {
    private static final long MOST_BYTES = 256;

    private static final MethodHandle STRERROR =
        LINKER.downcallHandle(find("strerror"), FunctionDescriptor.of(ADDRESS, JAVA_INT));

    static String of(int number) {
      try {
        MemorySegment text = (MemorySegment) STRERROR.invokeExact(number);
        return text.reinterpret(MOST_BYTES).getString(0);
      } catch (Throwable failure) {
        throw unexpected(failure);
      }
    }
  }
}
