package io.vigil.core.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** The data that Redis's search module stores in an RDB file. */
public final class ModuleRecords {
  private static final byte LENGTH_64 = (byte) 0x81;

  private ModuleRecords() {}

  /** Encodes integers, doubles and strings. In a string, {@code !} stands for NUL. */
  public static byte[] record(int version, String values) {
    return record("ft_index0", version, values);
  }

  public static byte[] record(String module, int version, String values) {
    ByteBuffer out = ByteBuffer.allocate(4096).put(LENGTH_64).putLong(ModuleId.of(module, version));
    for (String value : ("1 " + values).split(" +")) {
      if (value.matches("-?\\d+")) {
        out.put((byte) ModuleValue.INTEGER).put(LENGTH_64).putLong(Long.parseLong(value));
      } else if (value.matches("\\d\\.\\d+")) {
        long bits = Double.doubleToLongBits(Double.parseDouble(value));
        out.put((byte) ModuleValue.DOUBLE).putLong(Long.reverseBytes(bits));
      } else {
        out.put((byte) ModuleValue.STRING).put((byte) value.length());
        out.put(value.replace('!', '\0').getBytes(ISO_8859_1));
      }
    }
    return Arrays.copyOf(out.put((byte) ModuleValue.END).array(), out.position());
  }
}
