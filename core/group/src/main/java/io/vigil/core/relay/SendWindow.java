package io.vigil.core.relay;

import io.vigil.core.base.Arithmetic;

/**
 * Bounds the input that the primary may have to buffer for all channels of a link. Each channel may
 * always send a little, so clients that wait on the primary cannot block the others.
 */
final class SendWindow {
  /** Until the primary has said what it can afford. */
  private long allowedBytes = Frame.INPUT_WINDOW_BYTES;

  private long usedBytes;

  /** True if the window has grown so much that waiting channels should try again. */
  boolean allow(long bytes) {
    boolean grows = bytes / 2 > allowedBytes;
    allowedBytes = bytes;
    return grows;
  }

  /** Counts input that the primary has not taken yet; negative once it has. */
  void use(long bytes) {
    usedBytes += bytes;
  }

  /** The window of a channel that uses {@code ownBytes} now. */
  int bytesFor(long ownBytes) {
    return Arithmetic.clamp(
        allowedBytes - (usedBytes - ownBytes),
        Frame.MIN_INPUT_WINDOW_BYTES,
        Frame.INPUT_WINDOW_BYTES);
  }
}
