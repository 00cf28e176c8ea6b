package io.vigil.core.structure;

import static io.vigil.core.structure.HyperLogLog.HEADER_BYTES;
import static io.vigil.core.structure.HyperLogLog.REGISTERS;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Works on the packed registers of a dense {@link HyperLogLog} whose header begins at {@code at}.
 */
public final class DenseRegisters {
  static final int BITS = 6;
  private static final int MASK = (1 << BITS) - 1;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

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
