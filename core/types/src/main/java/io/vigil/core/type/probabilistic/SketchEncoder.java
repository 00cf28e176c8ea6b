package io.vigil.core.type.probabilistic;

import io.vigil.core.type.ModuleWriter;
import java.util.Arrays;

/** Writes the RDB fields of one value in steps of bounded size. */
abstract class SketchEncoder {
  /** Longer strings are written in pieces of this size, and so are not compressed. */
  private static final int PIECE_BYTES = 64 << 10;

  protected final SketchBytes bytes;
  private long group;
  private long pendingAt;
  private long pendingBytes;
  private boolean pendingTerminator;

  SketchEncoder(SketchBytes bytes) {
    this.bytes = bytes;
  }

  /** Writes a few fields. Groups are numbered from 0; returns false after the last. */
  protected abstract boolean writeGroup(long index, ModuleWriter out);

  /** Writes what a snapshot adds to the value, and DUMP does not. */
  void writeSupplement(ModuleWriter out) {}

  /** Writes a range of the value as a string. It must be the last field of its group. */
  protected final void string(ModuleWriter out, long at, long length) {
    if (length <= PIECE_BYTES) {
      out.string(bytes.read(at, (int) length));
    } else {
      out.beginString(length);
      pendingAt = at;
      pendingBytes = length;
    }
  }

  /** As {@link #string}, with a zero byte after the range. */
  protected final void terminatedString(ModuleWriter out, long at, int length) {
    if (length < PIECE_BYTES) {
      out.string(Arrays.copyOf(bytes.read(at, length), length + 1));
    } else {
      out.beginString(length + 1L);
      pendingAt = at;
      pendingBytes = length;
      pendingTerminator = true;
    }
  }

  /** Returns false once the value has ended. */
  final boolean step(ModuleWriter out) {
    if (pendingBytes > 0) {
      int size = (int) Math.min(pendingBytes, PIECE_BYTES);
      out.piece(bytes.read(pendingAt, size));
      pendingAt += size;
      pendingBytes -= size;
    } else if (pendingTerminator) {
      out.piece(new byte[1]);
      pendingTerminator = false;
    } else if (!writeGroup(group++, out)) {
      out.end();
      return false;
    }
    return true;
  }

  final void writeAll(ModuleWriter out) {
    boolean more = true;
    while (more) {
      more = step(out);
    }
  }
}
