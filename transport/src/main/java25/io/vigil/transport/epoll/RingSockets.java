package io.vigil.transport.epoll;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Serves a selector's busy sockets through io_uring, which saves two system calls per request.
 *
 * <p>A socket is adopted after a run of short reads. It returns to epoll when it fills a buffer,
 * stops being read, fails or the load becomes light. So bulk transfers and backpressure work as
 * without io_uring, and input that waits here never exceeds the fixed receive buffers.
 */
final class RingSockets implements IoUring.Completions {
  /** Older kernels account a wait in io_uring as iowait, so an idle loop returns to epoll. */
  private static final int IDLE_TURNS = 64;

  private static final int MAX_WAIT_MS = 50;
  private static final int MAX_SUBMITS_PER_TURN = 16;
  private static final int NONE = -1;

  // A send's tag is its index in the batch. A receive's is a serial number and the descriptor.
  private static final long EPOLL_TAG = IoUring.SUBMISSIONS;
  private static final long CANCEL_TAG = EPOLL_TAG + 1;

  /** An adopted socket, until its receive has ended and its buffers have been read. */
  static final class Receiver {
    private final EpollKey key;
    private final long tag;
    private boolean active = true;
    private boolean cancelled;
    private boolean bulk;
    private boolean listed;
    private int error;
    private int first = NONE;
    private int last = NONE;
    private int offset;
    private int window;

    private Receiver(EpollKey key, long tag) {
      this.key = key;
      this.tag = tag;
    }
  }

  private final IoUring ring;
  private final int epoll;
  private final IntFunction<EpollKey> keys;
  private final BatchWait batchWait = new BatchWait();
  private final int[] nextBuffer = new int[IoUring.BUFFERS];
  private final int[] lengths = new int[IoUring.BUFFERS];
  private final int[] sendResults = new int[IoUring.SUBMISSIONS];

  /** Receivers that have input or have ended. */
  private final List<Receiver> listed = new ArrayList<>();

  private int serial;
  private int activeReceives;
  private int highestDescriptor;
  private int heldBuffers;
  private int pendingSends;
  private int idleTurns;
  private boolean watchesEpoll;

  RingSockets(IoUring ring, int epoll, IntFunction<EpollKey> keys) {
    this.ring = ring;
    this.epoll = epoll;
    this.keys = keys;
  }

  boolean isInUse() {
    return activeReceives > 0 || !listed.isEmpty();
  }

  void adopt(EpollKey key) throws IOException {
    if (heldBuffers < IoUring.BUFFERS / 2) {
      serial = serial % Integer.MAX_VALUE + 1;
      key.receiveWith(new Receiver(key, (long) serial << 32 | key.descriptor()));
      ring.receive(key.receiver().tag, key.descriptor());
      activeReceives++;
      idleTurns = 0;
      highestDescriptor = Math.max(highestDescriptor, key.descriptor());
    }
  }

  /** Waits for input, or for epoll to have events. Returns whether it has. */
  boolean await(int timeoutMs) throws IOException {
    boolean readable = review();
    if (++idleTurns == IDLE_TURNS) {
      cancelAll();
    }
    if (!watchesEpoll) {
      watchesEpoll = true;
      ring.pollOnce(EPOLL_TAG, epoll);
    }
    if (timeoutMs != 0 && !readable) {
      int batch = batchWait.next();
      int waitMs = timeoutMs < 0 ? MAX_WAIT_MS : Math.min(timeoutMs, MAX_WAIT_MS);
      ring.await(batch, batch > 1 ? BatchWait.MAX_MICROS : waitMs * 1000);
    }
    ring.reap(this);
    for (int i = 0; i < MAX_SUBMITS_PER_TURN && ring.hasWork(); i++) {
      ring.submit();
      ring.reap(this);
      if (heldBuffers >= IoUring.BUFFERS / 2) {
        break;
      }
    }
    return !watchesEpoll;
  }

  /** Unlists the receivers that have been read. Returns whether any other is readable. */
  private boolean review() throws IOException {
    boolean readable = false;
    int kept = 0;
    for (int i = 0; i < listed.size(); i++) {
      Receiver each = listed.get(i);
      boolean wanted = (each.key.interestOps() & SelectionKey.OP_READ) != 0;
      each.listed = each.key.receiver() == each && (each.first != NONE || !each.active);
      if (each.bulk || each.listed && !wanted) {
        cancel(each);
      }
      if (each.listed) {
        listed.set(kept++, each);
        readable |= wanted;
      }
    }
    while (listed.size() > kept) {
      listed.removeLast();
    }
    return readable;
  }

  /** Reports the readable sockets, except those that epoll has reported in {@code turn}. */
  int report(Consumer<SelectionKey> action, long turn) {
    int count = 0;
    for (int i = 0; i < listed.size(); i++) {
      EpollKey key = listed.get(i).key;
      if (key.becomesReady(EpollKey.READABLE, turn)) {
        action.accept(key);
        count++;
      }
    }
    return count;
  }

  @Override
  public void completed(long tag, int result, int buffer, boolean last) {
    if (tag < EPOLL_TAG) {
      sendResults[(int) tag] = result;
      pendingSends--;
    } else if (tag == EPOLL_TAG) {
      watchesEpoll = false;
    } else if (tag != CANCEL_TAG) {
      received(tag, result, buffer, last);
    }
  }

  private void received(long tag, int result, int buffer, boolean last) {
    activeReceives -= last ? 1 : 0;
    idleTurns = 0;
    EpollKey key = keys.apply((int) tag);
    Receiver receiver = key == null ? null : key.receiver();
    boolean open = receiver != null && receiver.tag == tag;
    if (open && result > 0) {
      append(receiver, buffer, result);
    } else if (buffer != NONE) {
      ring.recycle(buffer);
    }
    if (open) {
      receiver.active = !last;
      if (result < 0 && result != SystemCalls.CANCELLED && result != SystemCalls.NO_BUFFERS) {
        receiver.error = result;
      }
      if (!receiver.listed) {
        receiver.listed = true;
        listed.add(receiver);
      }
    }
  }

  private void append(Receiver receiver, int buffer, int bytes) {
    lengths[buffer] = bytes;
    nextBuffer[buffer] = NONE;
    if (receiver.first == NONE) {
      receiver.first = buffer;
    } else {
      nextBuffer[receiver.last] = buffer;
    }
    receiver.last = buffer;
    receiver.window = batchWait.received(receiver.window);
    receiver.bulk |= bytes == IoUring.BUFFER_BYTES;
    heldBuffers++;
  }

  /** Copies buffered input. Once there will be no more, the socket returns to epoll. */
  int read(Receiver receiver, ByteBuffer target) throws IOException {
    if (receiver.first == NONE && !receiver.active) {
      receiver.key.receiveWith(null);
      return SystemCalls.check(receiver.error);
    }
    int start = target.position();
    while (receiver.first != NONE && target.hasRemaining()) {
      int bytes = Math.min(target.remaining(), lengths[receiver.first] - receiver.offset);
      ring.copy(receiver.first, receiver.offset, bytes, target);
      receiver.offset += bytes;
      if (receiver.offset == lengths[receiver.first]) {
        dropFirst(receiver);
      }
    }
    return target.position() - start;
  }

  private void dropFirst(Receiver receiver) {
    ring.recycle(receiver.first);
    receiver.first = nextBuffer[receiver.first];
    receiver.offset = 0;
    heldBuffers--;
  }

  /** Adds a write to the batch. Returns its index, or -1 if the batch is full. */
  int queueSend(int socket, long address, int bytes) throws IOException {
    if (pendingSends == sendResults.length) {
      return NONE;
    }
    ring.send(pendingSends, socket, address, bytes);
    return pendingSends++;
  }

  void submitSends() throws IOException {
    while (pendingSends > 0) {
      ring.submit();
      ring.reap(this);
    }
  }

  int sendResult(int index) {
    return sendResults[index];
  }

  private void cancel(Receiver receiver) throws IOException {
    if (receiver.active && !receiver.cancelled) {
      receiver.cancelled = true;
      ring.cancel(CANCEL_TAG, receiver.tag);
    }
  }

  /** Returns all sockets to epoll. */
  void cancelAll() throws IOException {
    for (int descriptor = 0; descriptor <= highestDescriptor; descriptor++) {
      EpollKey key = keys.apply(descriptor);
      if (key != null && key.receiver() != null) {
        cancel(key.receiver());
      }
    }
  }

  /** Call before closing the descriptor: an active receive would keep the socket open. */
  void release(Receiver receiver) throws IOException {
    cancel(receiver);
    while (receiver.active) {
      ring.await(1, MAX_WAIT_MS * 1000);
      ring.reap(this);
    }
    while (receiver.first != NONE) {
      dropFirst(receiver);
    }
    receiver.key.forgetReceiver();
  }

  /** Input that has not been read is lost. */
  void close() throws IOException {
    cancelAll();
    while (activeReceives > 0) {
      ring.await(1, MAX_WAIT_MS * 1000);
      ring.reap(this);
    }
    ring.close();
  }
}
