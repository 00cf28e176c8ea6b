package io.vigil.transport.epoll;

/** A channel that an {@link EpollSelector} can wait for. */
sealed interface EpollChannel permits EpollSocket, EpollListener {
  int descriptor();

  /** Somebody waits for it with {@code key}, from now to its end. */
  void registered(EpollKey key);
}
