package io.vigil.core.reply;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.session.Session;

/** Tells the {@link ReplyGate} what the output of a scope must wait for. */
public interface CommitRule {
  /** The offset of output that waits for no replica. */
  long NO_OFFSET = -1;

  /** The AOF mark of output that waits for no fsync of this node. */
  long NO_MARK = 0;

  /** Classifies a command of {@code client}, directly or inside EXEC or a script. */
  Dependency classify(DataInvocation call, Session client);

  /** True if an expiry or eviction is a write that later output may have to wait for. */
  boolean coversRemovals();

  /** Only if it {@link #coversRemovals}. */
  default void keyRemoved(byte[] key, int offset, int length) {}

  /** A write has completed outside a command handler. */
  default void wroteUnknownKeys() {}

  /**
   * The offset whose commit releases the output, or {@link #NO_OFFSET}.
   *
   * @param startOffset where the stream stood when the scope began
   * @param abandoned whether the role changed within the scope
   */
  long requiredOffset(Dependency total, long startOffset, long nowMs, boolean abandoned);

  /** How much of the AOF this node must fsync before the output leaves, or {@link #NO_MARK}. */
  default long requiredAofMark(Dependency total) {
    return NO_MARK;
  }

  /** False if the output need not wait for a commit. */
  boolean mustHold(Dependency total, long offset);

  /** True if even the timeout of a blocked client would tell it something. */
  boolean holdsBlockedClients();

  /** Output now waits for {@code offset}. */
  default void awaits(long offset) {}

  /** True if the output must never leave once another primary decides which writes survive. */
  boolean isLostWithRole(Dependency total);
}
