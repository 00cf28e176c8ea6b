package io.vigil.core.structure;

import static io.vigil.core.structure.DenseRegisters.BITS;
import static io.vigil.core.structure.HyperLogLog.DENSE_BYTES;
import static io.vigil.core.structure.HyperLogLog.HEADER_BYTES;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.List;

/** The highest value of each register among several HyperLogLogs, in buffers that are reused. */
public final class HyperLogLogUnion {
  private static final int WORDS = (DENSE_BYTES - HEADER_BYTES) / Long.BYTES;

  /** A register that spans two words in one pass lies within a word in the other. */
  private static final List<Pass> PASSES =
      List.of(new Pass(HEADER_BYTES), new Pass(HEADER_BYTES - 4));

  private final byte[] merged = new byte[DENSE_BYTES];
  private final long[] own = new long[WORDS];
  private final long[] other = new long[WORDS];
  private boolean empty;
  private boolean anyDense;

  /** Sees a dense value as words, from one of its bytes on. */
  private static final class Pass {
    private final int from;

    /** The highest bit of each register that lies within a word. */
    private final long[] topBits = new long[WORDS];

    Pass(int from) {
      this.from = from;
      for (int bit = 8 * (HEADER_BYTES - from); bit < WORDS * Long.SIZE; bit += BITS) {
        topBits[bit / Long.SIZE] |= (1L << (BITS - 1)) << (bit % Long.SIZE);
      }
    }

    LongBuffer words(byte[] array, int at) {
      return ByteBuffer.wrap(array, at + from, WORDS * Long.BYTES)
          .order(ByteOrder.LITTLE_ENDIAN)
          .asLongBuffer();
    }
  }

  /** With plain arrays, one index and no branch, the compiler turns this into vector code. */
  private static void maximum(long[] target, long[] source, long[] topBits) {
    for (int i = 0; i < WORDS; i++) {
      long a = target[i];
      long b = source[i];
      long tops = topBits[i];
      long different = a ^ b;
      // The top bit survives where b's low bits are at least a's. Unequal top bits overrule that.
      long lows = (b | tops) - (a & (tops - (tops >>> (BITS - 1))));
      long wins = (lows ^ ((lows ^ b) & different)) & tops;
      target[i] = a ^ (different & ((wins << 1) - (wins >>> (BITS - 1))));
    }
  }

  public void clear() {
    Arrays.fill(merged, (byte) 0);
    empty = true;
    anyDense = false;
  }

  /** Adds a value that {@link HyperLogLog#looksLike} accepts. */
  public void add(byte[] array, int at, int length) {
    if (!HyperLogLog.isDense(array, at)) {
      SparseRuns.raiseDense(array, at, length, merged);
    } else if (empty) {
      System.arraycopy(array, at, merged, 0, DENSE_BYTES);
    } else {
      for (Pass pass : PASSES) {
        pass.words(array, at).get(other);
        LongBuffer words = pass.words(merged, 0).get(0, own);
        maximum(own, other, pass.topBits);
        words.put(own);
      }
    }
    anyDense |= HyperLogLog.isDense(array, at);
    empty = false;
  }

  public long count() {
    return HyperLogLog.countOf(DenseRegisters.histogram(merged));
  }

  /** Overwrites the registers of a dense value. */
  public void copyTo(byte[] array, int at) {
    System.arraycopy(merged, HEADER_BYTES, array, at + HEADER_BYTES, DENSE_BYTES - HEADER_BYTES);
  }

  /** Raises the registers of a value that is empty or has been added. */
  public void raise(HyperLogLog target, int maxSparseBytes) {
    if (anyDense) {
      target.makeDense();
    }
    for (int register = 0; register < HyperLogLog.REGISTERS && !target.isDense(); register++) {
      int value = DenseRegisters.get(merged, 0, register);
      if (value != 0) {
        target.raise(register, value, maxSparseBytes);
      }
    }
    if (target.isDense()) {
      copyTo(target.bytes(), 0);
    }
  }
}
