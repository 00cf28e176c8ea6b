package io.vigil.core.keyspace;

import io.vigil.core.base.Rng;
import java.io.ByteArrayOutputStream;
import java.util.function.Function;

/** A snapshot of one value, which is written to while it is read. */
public final class DisturbedSnapshot {
  private DisturbedSnapshot() {}

  /**
   * Reads it, to the end unless it is abandoned.
   *
   * @param write changes the value
   * @param ofRecord what a value that lies in its record is to count as
   */
  public static byte[] read(
      Keyspace keyspace,
      Rng rng,
      boolean abandoned,
      Runnable write,
      Function<ImageBuffer, byte[]> ofRecord) {
    SnapshotCursor snapshot = keyspace.openSnapshot();
    ByteArrayOutputStream found = new ByteArrayOutputStream();
    ImageBuffer buffer = new ImageBuffer(1000);
    while (!snapshot.isDone() && !(abandoned && rng.nextInt(10) == 0)) {
      for (int i = rng.nextInt(60); i > 0; i--) {
        write.run();
      }
      if (rng.nextInt(10) == 0) {
        keyspace.verify();
      }
      buffer.clear();
      snapshot.step(20, buffer);
      while (buffer.next()) {
        if (buffer.isContinuation()) {
          found.write(buffer.array(), buffer.valueOffset(), buffer.pieceLength());
        } else if (!buffer.hasItems()) {
          found.writeBytes(ofRecord.apply(buffer));
        }
      }
    }
    snapshot.close();
    return found.toByteArray();
  }
}
