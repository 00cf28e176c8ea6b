package io.vigil.core.type.probabilistic;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.memory.BigBytes;

/** A value that can be changed and resized: that of a key, or one that is being loaded. */
final class Sketch {
  final SketchBytes bytes = new SketchBytes();

  private final SketchValues values;
  private long record;

  /** Null while the value lies in its record. */
  private SketchStructure structure;

  Sketch(SketchValues values, long record) {
    this.values = values;
    view(record);
  }

  /** A value that has no key yet. */
  Sketch(SketchStructure structure) {
    this.values = null;
    this.structure = structure;
    structure.view(bytes);
  }

  private void view(long newRecord) {
    record = newRecord;
    structure = values.view(newRecord, bytes);
  }

  SketchStructure structure() {
    return structure;
  }

  /**
   * Must precede a command's first change. Refuses the command unless there is memory for its
   * growth and for the chunks that an open snapshot makes it copy.
   *
   * @param places an upper bound on the number of chunks that the command changes
   */
  void prepareWrite(DataInvocation call, long places, long growthBytes) {
    long needed = growthBytes + copiedBytes(places);
    if (needed > 0) {
      call.requireRoom(needed);
    }
    if (structure == null) {
      view(call.database().store().writable(record));
    }
  }

  /** The memory that changing so many chunks takes for the sake of a snapshot. */
  long copiedBytes(long places) {
    if (structure == null || !structure.preserves()) {
      return 0;
    }
    long shared = Math.min(bytes.length(), structure.records().allocator.sharedBytes());
    return Math.min(shared, SketchBytes.times(places, BigBytes.CHUNK_BYTES));
  }

  /** Appends zero bytes and returns their position. */
  long append(long size) {
    long end = bytes.length();
    resize(end + size);
    return end;
  }

  /** Truncates the value, or pads it with zero bytes. */
  void resize(long length) {
    if (structure == null) {
      view(values.resizeSmall(record, length));
    } else {
      structure.resize(length);
      structure.view(bytes);
    }
  }
}
