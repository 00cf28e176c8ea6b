package io.vigil.core.structure;

import static io.vigil.core.structure.HyperLogLog.DENSE_BYTES;
import static io.vigil.core.structure.HyperLogLog.HEADER_BYTES;

import java.util.Arrays;

/** The highest value of each register among several HyperLogLogs, in buffers that are reused. */
public final class HyperLogLogUnion {
  private final byte[] merged = new byte[DENSE_BYTES];
  private final byte[] operand = new byte[DENSE_BYTES];
  private boolean empty;
  private boolean anyDense;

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
      System.arraycopy(array, at, operand, 0, DENSE_BYTES);
      DenseRegisters.merge(merged, operand);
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
