package io.vigil.transport.epoll;

/** A selector whose sockets another thread may write to while the selecting thread sleeps. */
public interface SharedSelector {
  /**
   * True if the selecting thread is waiting for events. It then does not return from that wait
   * before the caller has called {@link #release}.
   */
  boolean tryAcquire();

  void release();
}
