package io.vigil.core.relay;

/** How recent a node's copy must be, so that no read is older than a message it has delivered. */
public final class ReadFloor {
  private long epoch;
  private long offset;

  // Another shard's message has no offset in this stream. The answer to the next ping gives one.
  private boolean needsPing;
  private boolean needsPong;

  public boolean isReachedAt(long copyEpoch, long copyOffset) {
    return !needsPing
        && !needsPong
        && (copyEpoch > epoch || (copyEpoch == epoch && copyOffset >= offset));
  }

  void delivered(long inEpoch, long upToOffset) {
    offset = inEpoch == epoch ? Math.max(offset, upToOffset) : upToOffset;
    epoch = inEpoch;
  }

  void deliveredFromOtherShard() {
    needsPing = true;
  }

  void pinged() {
    needsPong |= needsPing;
    needsPing = false;
  }

  void ponged(long primaryEpoch, long primaryOffset) {
    // An earlier epoch means that the group has been formed anew.
    if (needsPong || primaryEpoch < epoch) {
      needsPong = false;
      delivered(primaryEpoch, primaryOffset);
    }
  }
}
