package io.vigil.core.session;

/** What a {@link CommandRunner} that forwards commands keeps for one client. */
public interface Attachment {
  /** Counts as the client's memory. */
  long heapBytes();

  /** True if another node keeps this client's session, and judges whether it is idle. */
  default boolean isForwarded() {
    return false;
  }

  /** True while commands that have been read await an answer from elsewhere. */
  default boolean isBusy() {
    return false;
  }

  /** False if the client may have gone, so that its blocked command must take nothing. */
  default boolean mayBeServed() {
    return true;
  }

  /** The client has closed its sending side, and may have gone. */
  default void inputEnded() {}

  /** The process shuts down: a command that blocks elsewhere should be dropped. */
  default void finish() {}

  /** All output has been sent. */
  default void drained() {}

  /** The client is gone. */
  default void left() {}
}
