package io.vigil.backup.archive;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;

/**
 * An unbroken piece of one primary's replication stream. An offset counts the bytes before it.
 *
 * @param history the replication id
 * @param boundary the end of the last whole command or transaction, where a link can resume
 * @param confirmed how far the stream had been replicated or committed
 * @param required false for a cluster node that neither has slots nor imports any
 * @param database the one selected at the end, or -1 if unknown
 * @param nodes the address of the primary, then those of its present and former replicas
 */
public record Span(
    String history,
    Interval offsets,
    Interval time,
    long boundary,
    long confirmed,
    boolean required,
    int database,
    List<String> nodes) {

  boolean isContinuedBy(Span next) {
    return history.equals(next.history)
        && required == next.required
        && offsets.contains(next.offsets.from())
        && offsets.to() <= next.offsets.to()
        && time.contains(next.time.from());
  }

  /** From the start of this span to the end of a later one. */
  Span through(Span later) {
    return new Span(
        history,
        new Interval(offsets.from(), later.offsets.to()),
        new Interval(time.from(), Math.max(time.to(), later.time.to())),
        later.boundary,
        Math.max(confirmed, later.confirmed),
        required,
        later.database,
        later.nodes);
  }

  void write(DataOutput out) throws IOException {
    out.writeUTF(history);
    offsets.write(out);
    time.write(out);
    out.writeLong(boundary);
    out.writeLong(confirmed);
    out.writeBoolean(required);
    out.writeInt(database);
    Lists.write(out, nodes, (node, to) -> to.writeUTF(node));
  }

  static Span read(DataInput in) throws IOException {
    return new Span(
        in.readUTF(),
        Interval.read(in),
        Interval.read(in),
        in.readLong(),
        in.readLong(),
        in.readBoolean(),
        in.readInt(),
        Lists.read(in, DataInput::readUTF));
  }
}
