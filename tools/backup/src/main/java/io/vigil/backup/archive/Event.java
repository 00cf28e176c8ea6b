package io.vigil.backup.archive;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * A FLUSHALL or FLUSHDB.
 *
 * @param offset where it, or the transaction or script that contains it, begins
 */
public record Event(String history, long offset, long ms, String command) {
  /** What users pass to {@code restore --before}. */
  public String id() {
    return history.substring(0, 8) + "-" + offset;
  }

  void write(DataOutput out) throws IOException {
    out.writeUTF(history);
    out.writeLong(offset);
    out.writeLong(ms);
    out.writeUTF(command);
  }

  static Event read(DataInput in) throws IOException {
    return new Event(in.readUTF(), in.readLong(), in.readLong(), in.readUTF());
  }
}
