package io.vigil.core.relay;

import io.vigil.core.session.Session;

/**
 * How much a relay or a router buffers for one client. Normally that is a window in each direction,
 * and further replies wait on the primary. A client that writes its whole pipeline before it reads
 * would deadlock with that, so it gets more, in three steps:
 *
 * <ol>
 *   <li>Its replies are buffered here, until it {@linkplain #isBackedUp is backed up}.
 *   <li>Its commands pass the window, and are kept as long as {@link #mayKeep} allows.
 *   <li>Only a primary has the rest of its pipeline, which then does not survive a failover.
 * </ol>
 */
public final class FlowControl {
  /** The input window under memory pressure. */
  static final int MIN_WINDOW_BYTES = 8 * 1024;

  private static final int BACKLOG_BYTES = 64 * 1024;

  /** Of the free memory, what a client that does not read may take for output, and for input. */
  private static final int UNREAD_SHARE = 8;

  /** As for a client that {@code Backpressure} throttles. */
  private static final long STALL_MS = 10_000;

  private final Relay relay;
  private final Session session;
  private final int windowBytes;

  public FlowControl(Relay relay, Session session, int windowBytes) {
    this.relay = relay;
    this.session = session;
    this.windowBytes = windowBytes;
  }

  public boolean isWindowFull(long unansweredBytes) {
    if (unansweredBytes < MIN_WINDOW_BYTES) {
      return unansweredBytes > 0 && relay.sessions.backpressure().isCongested();
    }
    return unansweredBytes >= windowBytes || relay.budget().isUnderPressure();
  }

  /** True if its commands are answered even if it reads nothing now. */
  public boolean keepsUp() {
    return unreadBytes() <= Relay.MIN_OUTPUT_WINDOW;
  }

  /**
   * True if more replies should be fetched; {@code held} if the client's commands wait for that.
   */
  public boolean wantsOutput(boolean held) {
    return unreadBytes() <= relay.outputWindow() || (held && !isBackedUp());
  }

  /**
   * For a client with unanswered commands: true if a primary is why it is silent. It has nothing to
   * read, or is {@code held} in the middle of writing a pipeline.
   */
  public boolean awaitsPrimary(boolean held) {
    return unreadBytes() == 0 || (held && !isBackedUp());
  }

  /** Some input is read behind a suspended command, to notice if the client leaves; but no more. */
  public boolean hasBacklog() {
    return session.parser().pendingBytes() >= BACKLOG_BYTES;
  }

  /** True once the client has as many unread replies here as it may. */
  public boolean isBackedUp() {
    return unreadBytes() > relay.outputWindow() && unreadBytes() > shareBytes();
  }

  /** True if so much of a pipeline may be kept in order to resend it. */
  public boolean mayKeep(long inputBytes) {
    return inputBytes <= 2L * windowBytes || inputBytes <= shareBytes();
  }

  /** The same for an open transaction, which gets more since no window limits it. */
  public boolean mayKeepTransaction(long inputBytes) {
    return inputBytes <= 2L * windowBytes || inputBytes <= relay.budget().slackBytes() / 3;
  }

  /**
   * Call periodically while its input is held: evicts a client that neither reads nor can go on.
   */
  public void evictIfStalled() {
    if (session.output().stalledMs() >= STALL_MS
        && unreadBytes() > 0
        && relay.budget().isUnderPressure()) {
      relay.sessions.evictClient(session);
    }
  }

  private long unreadBytes() {
    return session.connection().written().pendingBytes();
  }

  private long shareBytes() {
    return relay.budget().slackBytes() / UNREAD_SHARE;
  }
}
