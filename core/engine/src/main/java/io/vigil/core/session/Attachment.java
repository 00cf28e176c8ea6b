package io.vigil.core.session;

import io.vigil.core.config.OutputLimits;

/** What a {@link CommandRunner} that forwards commands keeps for one client. */
public interface Attachment {
  /** Counts as the client's memory. */
  long heapBytes();

  /** Of commands that are kept only until other nodes answer, whatever the client does. */
  default long transitBytes() {
    return 0;
  }

  /** True if another node keeps this client's session. */
  default boolean isForwarded() {
    return false;
  }

  /** True if its next request may be passed on in pieces, once the earlier ones allow that. */
  default boolean mayStream() {
    return isForwarded();
  }

  /** True if the client waits or subscribes elsewhere, or if another process applies the limit. */
  default boolean isExemptFromTimeout() {
    return false;
  }

  /** Replaces that of the session's own type, for a client that subscribes elsewhere; or null. */
  default OutputLimits.Limit outputLimit() {
    return null;
  }

  /** True while commands that have been read await an answer from elsewhere. */
  default boolean isBusy() {
    return false;
  }

  /** True if a forwarded command is unanswered and may have been applied. */
  default boolean isInDoubt() {
    return false;
  }

  /** Lists the forwarded commands that have no reply; false if it cannot. */
  default boolean listUnanswered(Refusal refusal) {
    return false;
  }

  /** True if the client is in a transaction that its session no longer shows. */
  default boolean isQueueing() {
    return false;
  }

  /** True if the client is in a blocking command that its session no longer shows. */
  default boolean isWaiting() {
    return false;
  }

  /** False if the client may have gone, so that its blocked command must take nothing. */
  default boolean mayBeServed() {
    return true;
  }

  /** Asked while its command is suspended: true if no more of its input should be read. */
  default boolean hasBacklog() {
    return false;
  }

  /** The client has closed its sending side, and may have gone. */
  default void inputEnded() {}

  /** A shutdown begins: a blocking pop should take nothing. True while its reply may still come. */
  default boolean recallPop() {
    return false;
  }

  /** The process shuts down: a command that blocks elsewhere should be dropped. */
  default void finish() {}

  /** All output has been sent. */
  default void drained() {}

  /** The client is about to be closed for its memory, so its unsent commands must not linger. */
  default void discard() {}

  /** The client is gone. */
  default void left() {}
}
