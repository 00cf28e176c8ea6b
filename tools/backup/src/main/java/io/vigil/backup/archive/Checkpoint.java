package io.vigil.backup.archive;

import io.vigil.core.base.SlotRanges;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The slots that a primary said it had when its stream was at {@code offset}. Outside a cluster,
 * and without shards, that is all of them.
 *
 * @param epoch in a cluster; with {@code vigil-shards}, -1 minus the spread database
 * @param open slots that were migrating or importing, key by key
 */
public record Checkpoint(long ms, long offset, long epoch, BitSet slots, BitSet open) {
  /** With {@code vigil-shards}, the only database to which the slots apply; otherwise -1. */
  public int spreadDatabase() {
    return epoch < 0 ? (int) (-1 - epoch) : -1;
  }

  void write(DataOutput out) throws IOException {
    out.writeLong(ms);
    out.writeLong(offset);
    out.writeLong(epoch);
    for (BitSet set : List.of(slots, open)) {
      List<Interval> ranges = new ArrayList<>();
      SlotRanges.forEach(set, (first, last) -> ranges.add(new Interval(first, last)));
      Lists.write(out, ranges, Interval::write);
    }
  }

  static Checkpoint read(DataInput in) throws IOException {
    return new Checkpoint(in.readLong(), in.readLong(), in.readLong(), slots(in), slots(in));
  }

  private static BitSet slots(DataInput in) throws IOException {
    BitSet slots = new BitSet();
    Lists.read(in, Interval::read)
        .forEach(each -> slots.set((int) each.from(), (int) each.to() + 1));
    return slots;
  }
}
