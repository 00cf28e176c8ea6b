package io.vigil.backup.archive;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;

/**
 * Bytes of one replication stream, from offset {@code start} on, with what was observed while they
 * arrived. They may begin and end in the middle of a command.
 */
public record Chunk(
    String history, long start, byte[] bytes, List<Mark> marks, List<Checkpoint> checkpoints) {

  /** By {@code ms}, whole commands and transactions had arrived up to {@code offset}. */
  public record Mark(long ms, long offset) {}

  public long end() {
    return start + bytes.length;
  }

  public void write(DataOutput out) throws IOException {
    out.writeUTF(history);
    out.writeLong(start);
    out.writeInt(bytes.length);
    out.write(bytes);
    Lists.write(
        out,
        marks,
        (mark, to) -> {
          to.writeLong(mark.ms);
          to.writeLong(mark.offset);
        });
    Lists.write(out, checkpoints, Checkpoint::write);
  }

  static Chunk read(DataInput in) throws IOException {
    String history = in.readUTF();
    long start = in.readLong();
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    List<Mark> marks = Lists.read(in, from -> new Mark(from.readLong(), from.readLong()));
    return new Chunk(history, start, bytes, marks, Lists.read(in, Checkpoint::read));
  }
}
