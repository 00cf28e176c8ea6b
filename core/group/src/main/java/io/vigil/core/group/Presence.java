package io.vigil.core.group;

import io.vigil.core.env.IoError;

/** What this node's connections show about whether a process runs at another address. */
enum Presence {
  /** It replies, and knows a primary. */
  WITH_PRIMARY,
  /** It replies, and knows none. */
  WITHOUT_PRIMARY,
  /**
   * Something accepts connections but gives no status, whatever the reason; or no attempt has ended
   * yet.
   */
  UNUSABLE,
  /** Its machine refuses connections. */
  STOPPED,
  /** No connection gets there, which shows nothing. */
  UNREACHABLE;

  static Presence of(Peer peer) {
    if (peer.replies()) {
      return peer.heartbeat().primary() == null ? WITHOUT_PRIMARY : WITH_PRIMARY;
    }
    IoError error = peer.contact().dialError();
    if (error == null || error == IoError.TLS) {
      return UNUSABLE;
    }
    return error == IoError.REFUSED ? STOPPED : UNREACHABLE;
  }

  boolean runs() {
    return this != STOPPED && this != UNREACHABLE;
  }
}
