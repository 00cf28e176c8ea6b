package io.vigil.core.structure;

import static io.vigil.core.structure.HyperLogLog.DENSE_BYTES;
import static io.vigil.core.structure.HyperLogLog.HEADER_BYTES;
import static io.vigil.core.structure.HyperLogLog.REGISTERS;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Works on the packed registers of a dense {@link HyperLogLog} whose header begins at {@code at}.
 */
public final class DenseRegisters {
  private static final int BITS = 6;
  private static final int MASK = (1 << BITS) - 1;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** Has the highest bit of every register set. */
  private static final byte[] TOP_BITS = new byte[DENSE_BYTES];

  static {
    for (int bit = 8 * HEADER_BYTES + BITS - 1; bit < 8 * DENSE_BYTES; bit += BITS) {
      TOP_BITS[bit >>> 3] |= (byte) (1 << (bit & 7));
    }
  }

  private DenseRegisters() {}

  public static int get(byte[] array, int at, int register) {
    return (int) ((long) LONG.get(array, at + wordOf(register)) >>> shiftOf(register)) & MASK;
  }

  /** Returns false if the register is that high already. */
  public static boolean raise(byte[] array, int at, int register, int value) {
    long growth = value - get(array, at, register);
    if (growth > 0) {
      int word = at + wordOf(register);
      LONG.set(array, word, (long) LONG.get(array, word) + (growth << shiftOf(register)));
    }
    return growth > 0;
  }

  /** The word that ends with the register's group of eight, and so never passes the value's end. */
  private static int wordOf(int register) {
    return HEADER_BYTES - 2 + (register >>> 3) * BITS;
  }

  private static int shiftOf(int register) {
    return 16 + (register & 7) * BITS;
  }

  /** Raises each register of the target to that of the source. Both begin at index 0. */
  static void merge(byte[] target, byte[] source) {
    // A register that spans two words in one pass lies within a word in the other.
    mergeWords(target, source, HEADER_BYTES);
    mergeWords(target, source, HEADER_BYTES - 4);
  }

  /** With one index for all arrays and no branch, the compiler turns this into vector code. */
  private static void mergeWords(byte[] target, byte[] source, int from) {
    for (int i = from; i < DENSE_BYTES - 7; i += 8) {
      long a = (long) LONG.get(target, i);
      long b = (long) LONG.get(source, i);
      long tops = (long) LONG.get(TOP_BITS, i) & -(1L << (BITS - 1));
      long different = a ^ b;
      // The top bit survives where b's five low bits are at least a's. Unequal top bits overrule
      // it.
      long lows = (b | tops) - (a & (tops - (tops >>> (BITS - 1))));
      long wins = (lows ^ ((lows ^ b) & different)) & tops;
      LONG.set(target, i, a ^ (different & ((wins << 1) - (wins >>> (BITS - 1)))));
    }
  }

  /** How many registers have each value. */
  static int[] histogram(byte[] array) {
    // Most registers share a few values; with one table, each increment would wait for the last.
    int[] first = new int[MASK + 1];
    int[] second = new int[MASK + 1];
    int[] third = new int[MASK + 1];
    int[] fourth = new int[MASK + 1];
    for (int group = 0; group < REGISTERS / 4; group++) {
      int four = (int) ((long) LONG.get(array, HEADER_BYTES - 5 + 3 * group) >>> 40);
      first[four & MASK]++;
      second[(four >>> BITS) & MASK]++;
      third[(four >>> (2 * BITS)) & MASK]++;
      fourth[(four >>> (3 * BITS)) & MASK]++;
    }
    for (int value = 0; value <= MASK; value++) {
      first[value] += second[value] + third[value] + fourth[value];
    }
    return first;
  }
}
