package io.vigil.transport.epoll;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * The queues and receive buffers of one io_uring instance (Linux 6.1 or later), for the thread that
 * created it. Under DEFER_TASKRUN the kernel reads submissions and posts completions only inside
 * that thread's system calls, so plain memory accesses suffice.
 */
@SuppressWarnings("restricted") // EpollProvider checks for native access.
final class IoUring {
  static final int SUBMISSIONS = 256;
  static final int BUFFERS = 256;
  static final int BUFFER_BYTES = 4096;
  private static final int COMPLETIONS = 4096;

  private static final long SETUP = 425;
  private static final long ENTER = 426;
  private static final long REGISTER = 427;

  /** CQSIZE, SUBMIT_ALL, TASKRUN_FLAG, SINGLE_ISSUER and DEFER_TASKRUN. */
  private static final int SETUP_FLAGS = 1 << 3 | 1 << 7 | 1 << 9 | 1 << 12 | 1 << 13;

  private static final int FEATURE_NO_IOWAIT = 1 << 17;
  private static final int ENTER_GETEVENTS = 1;
  private static final int ENTER_EXT_ARG = 1 << 3;
  private static final int ENTER_NO_IOWAIT = 1 << 7;
  private static final int REGISTER_PBUF_RING = 22;
  private static final int SQ_OVERFLOW_OR_TASKRUN = 6;

  private static final byte OP_POLL_ADD = 6;
  private static final byte OP_ASYNC_CANCEL = 14;
  private static final byte OP_SEND = 26;
  private static final byte OP_RECV = 27;
  private static final byte SQE_BUFFER_SELECT = 1 << 5;
  private static final short RECV_MULTISHOT = 2;
  private static final int MSG_DONTWAIT_NOSIGNAL = 0x4040;
  private static final int CQE_BUFFER = 1;
  private static final int CQE_MORE = 2;

  private static final int SQE_BYTES = 64;
  private static final int CQE_BYTES = 16;
  private static final int BUFFER_ENTRY_BYTES = 16;
  private static final long SQES_OFFSET = 0x10000000L;

  // Places in the arguments page, which starts with io_uring_params.
  private static final int REGISTRATION_AT = 128;
  private static final int WAIT_AT = 192;
  private static final int WAIT_BYTES = 24;
  private static final int TIMEOUT_AT = 224;

  interface Completions {
    /** {@code buffer} is -1 if none was used; {@code last} if the request has ended. */
    void completed(long tag, int result, int buffer, boolean last);
  }

  private final MemorySegment errorNote;
  private final List<MemorySegment> mappings = new ArrayList<>();
  private final ByteBuffer arguments;
  private final long argumentsAddress;
  private final ByteBuffer rings;
  private final ByteBuffer entries;
  private final ByteBuffer bufferRing;
  private final ByteBuffer buffers;
  private final long buffersAddress;
  private final int submissionHeadAt;
  private final int submissionTailAt;
  private final int flagsAt;
  private final int completionHeadAt;
  private final int completionTailAt;
  private final int completionsAt;
  private final int waitFlags;
  private int descriptor = -1;
  private int submissionTail;
  private short bufferTail;

  /** Throws if the kernel is too old, or a sandbox or limit forbids io_uring. */
  IoUring(MemorySegment errorNote) throws IOException {
    this.errorNote = errorNote;
    try {
      arguments = map(-1, 0, 256);
      argumentsAddress = mappings.getLast().address();
      arguments.putInt(4, COMPLETIONS).putInt(8, SETUP_FLAGS);
      descriptor = SystemCalls.require(SETUP, SUBMISSIONS, argumentsAddress, 0, 0, 0);
      boolean noIowait = (arguments.getInt(20) & FEATURE_NO_IOWAIT) != 0;
      waitFlags = ENTER_GETEVENTS | ENTER_EXT_ARG | (noIowait ? ENTER_NO_IOWAIT : 0);
      submissionHeadAt = arguments.getInt(40);
      submissionTailAt = arguments.getInt(44);
      flagsAt = arguments.getInt(56);
      int indexesAt = arguments.getInt(64);
      completionHeadAt = arguments.getInt(80);
      completionTailAt = arguments.getInt(84);
      completionsAt = arguments.getInt(100);
      rings =
          map(
              descriptor,
              0,
              Math.max(
                  indexesAt + SUBMISSIONS * Integer.BYTES,
                  completionsAt + COMPLETIONS * CQE_BYTES));
      for (int i = 0; i < SUBMISSIONS; i++) {
        rings.putInt(indexesAt + i * Integer.BYTES, i);
      }
      entries = map(descriptor, SQES_OFFSET, SUBMISSIONS * SQE_BYTES);
      buffers = map(-1, 0, BUFFERS * BUFFER_BYTES);
      buffersAddress = mappings.getLast().address();
      bufferRing = map(-1, 0, BUFFERS * BUFFER_ENTRY_BYTES);
      arguments
          .putLong(REGISTRATION_AT, mappings.getLast().address())
          .putInt(REGISTRATION_AT + 8, BUFFERS);
      SystemCalls.require(
          REGISTER, descriptor, REGISTER_PBUF_RING, argumentsAddress + REGISTRATION_AT, 1, 0);
      arguments.putLong(WAIT_AT + 16, argumentsAddress + TIMEOUT_AT);
      // A sandbox may allow the calls above and refuse these: find out before a socket needs them.
      submit();
      await(0, 0);
    } catch (IOException e) {
      close();
      throw e;
    }
    for (int i = 0; i < BUFFERS; i++) {
      recycle(i);
    }
  }

  /** Maps part of {@code file} shared, or private zeros if that is -1. */
  private ByteBuffer map(int file, long offset, int bytes) throws IOException {
    int readWrite = 3;
    int flags = file < 0 ? 0x22 : 1;
    long address =
        SystemCalls.call(errorNote, SystemCalls.MMAP, 0, bytes, readWrite, flags, file, offset);
    SystemCalls.check(address);
    mappings.add(MemorySegment.ofAddress(address).reinterpret(bytes));
    return mappings.getLast().asByteBuffer().order(ByteOrder.nativeOrder());
  }

  /** Receives until cancelled, the stream ends or the buffers run out. */
  void receive(long tag, int socket) throws IOException {
    int at = prepare(OP_RECV, tag, socket, 0, 0, 0);
    entries.put(at + 1, SQE_BUFFER_SELECT).putShort(at + 2, RECV_MULTISHOT);
  }

  /** Like a non-blocking write: it completes when it is submitted. */
  void send(long tag, int socket, long address, int bytes) throws IOException {
    prepare(OP_SEND, tag, socket, address, bytes, MSG_DONTWAIT_NOSIGNAL);
  }

  void pollOnce(long tag, int file) throws IOException {
    prepare(OP_POLL_ADD, tag, file, 0, 0, EpollKey.READABLE);
  }

  void cancel(long tag, long target) throws IOException {
    prepare(OP_ASYNC_CANCEL, tag, -1, target, 0, 0);
  }

  private int prepare(byte operation, long tag, int file, long address, int length, int flags)
      throws IOException {
    while (unsubmitted() == SUBMISSIONS) {
      submit();
    }
    int at = (submissionTail++ & (SUBMISSIONS - 1)) * SQE_BYTES;
    entries.putInt(at, operation).putInt(at + 4, file).putLong(at + 16, address);
    entries.putInt(at + 24, length).putInt(at + 28, flags).putLong(at + 32, tag);
    return at;
  }

  private int unsubmitted() {
    return submissionTail - rings.getInt(submissionHeadAt);
  }

  /** Submits what is prepared and has the kernel post what is complete. */
  void submit() throws IOException {
    enter(0, ENTER_GETEVENTS, 0, 0);
  }

  /** The same, and waits for {@code completions}, for less than a second. */
  void await(int completions, int timeoutMicros) throws IOException {
    arguments.putLong(TIMEOUT_AT + 8, timeoutMicros * 1000L);
    enter(completions, waitFlags, argumentsAddress + WAIT_AT, WAIT_BYTES);
  }

  private void enter(int wanted, int flags, long argument, int argumentBytes) throws IOException {
    rings.putInt(submissionTailAt, submissionTail);
    long result =
        SystemCalls.call(
            errorNote, ENTER, descriptor, unsubmitted(), wanted, flags, argument, argumentBytes);
    if (result < 0
        && result != SystemCalls.TIMER_EXPIRED
        && result != SystemCalls.INTERRUPTED
        && result != SystemCalls.WOULD_BLOCK) {
      throw SystemCalls.error(result);
    }
  }

  /** Whether {@link #submit} would do anything. One call posts only a few dozen completions. */
  boolean hasWork() {
    return unsubmitted() > 0 || (rings.getInt(flagsAt) & SQ_OVERFLOW_OR_TASKRUN) != 0;
  }

  void reap(Completions target) {
    int tail = rings.getInt(completionTailAt);
    for (int head = rings.getInt(completionHeadAt); head != tail; head++) {
      int at = completionsAt + (head & (COMPLETIONS - 1)) * CQE_BYTES;
      int flags = rings.getInt(at + 12);
      int buffer = (flags & CQE_BUFFER) == 0 ? -1 : flags >>> 16;
      target.completed(rings.getLong(at), rings.getInt(at + 8), buffer, (flags & CQE_MORE) == 0);
    }
    rings.putInt(completionHeadAt, tail);
  }

  void copy(int buffer, int offset, int bytes, ByteBuffer target) {
    int at = target.position();
    target.put(at, buffers, buffer * BUFFER_BYTES + offset, bytes).position(at + bytes);
  }

  /** Returns a receive buffer to the kernel. */
  void recycle(int buffer) {
    int at = (bufferTail++ & (BUFFERS - 1)) * BUFFER_ENTRY_BYTES;
    bufferRing
        .putLong(at, buffersAddress + (long) buffer * BUFFER_BYTES)
        .putInt(at + 8, BUFFER_BYTES);
    bufferRing.putShort(at + 12, (short) buffer).putShort(14, bufferTail);
  }

  /** No receive may be active: it would write to unmapped memory. */
  void close() {
    if (descriptor >= 0) {
      Descriptors.close(descriptor);
    }
    for (MemorySegment each : mappings) {
      SystemCalls.rareCall(SystemCalls.MUNMAP, each.address(), each.byteSize(), 0, 0, 0);
    }
  }
}
