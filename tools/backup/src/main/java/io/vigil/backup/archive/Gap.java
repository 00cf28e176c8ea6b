package io.vigil.backup.archive;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** Why the time around {@code ms} cannot be restored. */
public record Gap(long ms, String reason) {
  void write(DataOutput out) throws IOException {
    out.writeLong(ms);
    out.writeUTF(reason);
  }

  static Gap read(DataInput in) throws IOException {
    return new Gap(in.readLong(), in.readUTF());
  }
}
