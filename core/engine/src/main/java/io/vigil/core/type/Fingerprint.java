package io.vigil.core.type;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.KeyHash;
import io.vigil.core.rdb.ValueVisitor;

/**
 * A 64-bit hash of a decoded value, by which nodes compare their data. Unlike DEBUG DIGEST it is
 * computed from a snapshot, off the event loop, and covers expiry times and consumer groups.
 *
 * <p>A value is a set of members, and a member is a sequence of strings and numbers. A value whose
 * order matters is a single member. The hash detects accidents; it does not resist forgery.
 */
public final class Fingerprint implements ValueVisitor {
  /** Nodes compare only fingerprints of one version. Raise it when any value's hash changes. */
  public static final int VERSION = 1;

  private static final int BLOCK_BYTES = 4096;

  private final KeyHash hash = new KeyHash(VERSION);
  private final long nowMs;
  private long members;
  private long sequence;
  private boolean empty = true;

  // A string that arrives in pieces is hashed in the same blocks as one that arrives whole.
  private final byte[] block = new byte[BLOCK_BYTES];
  private int blockLength;
  private long missingBytes;

  /** What has expired at {@code nowMs} counts as absent, whether or not it has been deleted. */
  public Fingerprint(long nowMs) {
    this.nowMs = nowMs;
  }

  public boolean isExpired(long expiryMs) {
    return expiryMs <= nowMs;
  }

  /** Announces that the elements of the next {@code length} bytes are one string. */
  public void beginString(long length) {
    integer(length);
    missingBytes = length;
  }

  @Override
  public void element(byte[] array, int offset, int length) {
    if (missingBytes == 0) {
      beginString(length);
    }
    for (int at = offset, end = offset + length; at < end; ) {
      int part = Math.min(BLOCK_BYTES - blockLength, end - at);
      System.arraycopy(array, at, block, blockLength, part);
      at += part;
      blockLength += part;
      missingBytes -= part;
      if (blockLength == BLOCK_BYTES || missingBytes == 0) {
        integer(hash.hash(block, 0, blockLength));
        blockLength = 0;
      }
    }
  }

  public void element(byte[] string) {
    element(string, 0, string.length);
  }

  @Override
  public void integer(long value) {
    sequence = combine(sequence, value);
    empty = false;
  }

  /** The sign of a computed NaN depends on the processor, and that of a zero on the encoding. */
  @Override
  public void real(double value) {
    integer(Double.doubleToLongBits(value + 0.0));
  }

  @Override
  public void part(Part part) {
    throw Invariant.broken("no fingerprint for " + part.getClass().getName());
  }

  public void endMember() {
    members += sequence;
    sequence = 0;
  }

  /** A visitor for a set whose members consist of a fixed number of strings and scores. */
  public ValueVisitor unordered(int itemsPerMember) {
    return new ValueVisitor() {
      private int items;

      @Override
      public void element(byte[] array, int offset, int length) {
        Fingerprint.this.element(array, offset, length);
        count();
      }

      @Override
      public void real(double value) {
        Fingerprint.this.real(value);
        count();
      }

      private void count() {
        if (++items == itemsPerMember) {
          items = 0;
          endMember();
        }
      }
    };
  }

  /** True if nothing was added since {@link #take}. */
  public boolean isEmpty() {
    return empty;
  }

  /** Returns the hash and starts over. */
  public long take() {
    endMember();
    long result = members;
    members = 0;
    empty = true;
    return result;
  }

  /** Appends a number to a hash, with the finalizer of SplitMix64. */
  private static long combine(long hash, long value) {
    long mixed = (hash + 1) * 0x9E3779B97F4A7C15L + value;
    mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
    return mixed ^ mixed >>> 31;
  }
}
