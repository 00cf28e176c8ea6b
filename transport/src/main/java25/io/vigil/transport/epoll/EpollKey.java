package io.vigil.transport.epoll;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.spi.AbstractSelectionKey;

/** What a selector waits for on one descriptor. Any thread may change that. */
final class EpollKey extends AbstractSelectionKey {
  // Of epoll, which tells of errors and of a peer that is gone unasked.
  static final int READABLE = 1;
  private static final int WRITABLE = 4;
  private static final int ASKED = READABLE | WRITABLE;

  static final int ADD = 1;
  private static final int REMOVE = 2;
  private static final int MODIFY = 3;

  private static final int INWARDS = OP_READ | OP_ACCEPT;
  private static final int OUTWARDS = OP_WRITE | OP_CONNECT;

  private final EpollSelector selector;
  private final SelectableChannel channel;
  private final int descriptor;
  private volatile int interest;
  private int ready;
  private int watched;
  private long readyInTurn;

  /** Non-null while input arrives through io_uring. Only the selector's thread changes it. */
  private RingSockets.Receiver receiver;

  EpollKey(EpollSelector selector, SelectableChannel channel, int descriptor) {
    this.selector = selector;
    this.channel = channel;
    this.descriptor = descriptor;
  }

  int descriptor() {
    return descriptor;
  }

  @Override
  public SelectableChannel channel() {
    return channel;
  }

  @Override
  public EpollSelector selector() {
    return selector;
  }

  @Override
  public int interestOps() {
    return interest;
  }

  @Override
  public int readyOps() {
    return ready;
  }

  /**
   * As it says there.
   *
   * @throws UncheckedIOException when the system cannot wait for one more
   */
  @Override
  public SelectionKey interestOps(int operations) {
    if (!isValid()) {
      throw new CancelledKeyException();
    }
    if (operations != interest) {
      try {
        watch(operations);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return this;
  }

  /** Tells the kernel. With nothing to wait for it would still tell of a peer that is gone. */
  synchronized void watch(int operations) throws IOException {
    int events = (operations & INWARDS) == 0 || receiver != null ? 0 : READABLE;
    events |= (operations & OUTWARDS) == 0 ? 0 : WRITABLE;
    if (events != watched) {
      selector.control(events == 0 ? REMOVE : watched == 0 ? ADD : MODIFY, descriptor, events);
      watched = events;
    }
    interest = operations;
  }

  RingSockets.Receiver receiver() {
    return receiver;
  }

  /** Moves the input to io_uring, or with null back to epoll. */
  synchronized void receiveWith(RingSockets.Receiver value) throws IOException {
    receiver = value;
    watch(interest);
  }

  synchronized void forgetReceiver() {
    receiver = null;
  }

  /** By the selector's thread: notes events. True if they are the first wanted ones of the turn. */
  boolean becomesReady(int events, long turn) {
    int before = readyInTurn == turn ? ready : 0;
    readyInTurn = turn;
    boolean wrong = (events & ~ASKED) != 0;
    int operations = wrong || (events & READABLE) != 0 ? INWARDS : 0;
    operations |= wrong || (events & WRITABLE) != 0 ? OUTWARDS : 0;
    ready = before | (operations & interest);
    return before == 0 && ready != 0;
  }
}
