package io.vigil.core.env;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * Unpredictable bytes: run ids, replication ids, seeds. In the simulator they come from the seed.
 */
public interface Entropy {
  /** Hexadecimal digits in a run, replication, node or group id. */
  int ID_LENGTH = 40;

  /** Fills the whole of {@code target}. */
  void fill(byte[] target);

  default String nextId() {
    byte[] bytes = new byte[ID_LENGTH / 2];
    fill(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  default long nextLong() {
    byte[] bytes = new byte[Long.BYTES];
    fill(bytes);
    return ByteBuffer.wrap(bytes).getLong();
  }
}
