package io.vigil.backup.archive;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * A shard has left one history for another, which is the same up to {@code offset}.
 *
 * @param failover true if a replica took over, which discards the parent's later writes. A primary
 *     that restarts from an old file loses them too, but those are what a backup is for.
 */
public record Branch(String parent, String child, long offset, long ms, boolean failover) {
  void write(DataOutput out) throws IOException {
    out.writeUTF(parent);
    out.writeUTF(child);
    out.writeLong(offset);
    out.writeLong(ms);
    out.writeBoolean(failover);
  }

  static Branch read(DataInput in) throws IOException {
    return new Branch(in.readUTF(), in.readUTF(), in.readLong(), in.readLong(), in.readBoolean());
  }
}
