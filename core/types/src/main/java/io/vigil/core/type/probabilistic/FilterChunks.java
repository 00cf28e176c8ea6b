package io.vigil.core.type.probabilistic;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.memory.BigBytes;
import io.vigil.core.resp.ReplyWriter;
import java.util.List;

/**
 * The data chunks of SCANDUMP and LOADCHUNK. The sub-filters' data counts as one sequence, and a
 * chunk's cursor is 1 plus the position of its end in that sequence.
 */
final class FilterChunks {
  /** A range of a value's bytes. */
  record Span(long at, long length) {}

  private FilterChunks() {}

  /** The rest of the sub-filter that holds position {@code offset}, or null if none does. */
  static Span locate(List<Span> filters, long offset) {
    long left = offset;
    for (Span filter : filters) {
      if (left >= 0 && left < filter.length) {
        return new Span(filter.at + left, filter.length - left);
      }
      if (left < 0) {
        break;
      }
      left -= filter.length;
    }
    return null;
  }

  /** Writes the two elements of the chunk after a positive cursor; false if there is none. */
  static boolean scan(ReplyWriter reply, SketchBytes bytes, List<Span> filters, long cursor) {
    Span rest = locate(filters, cursor - 1);
    if (rest != null) {
      long length = Math.min(rest.length, Sketches.CHUNK_BYTES);
      reply.integer(cursor + length);
      bytes.reply(reply, rest.at, length);
    }
    return rest != null;
  }

  /** Stores the data argument of LOADCHUNK. */
  static void load(DataInvocation call, Sketch sketch, long at) {
    Arguments words = call.arguments();
    sketch.prepareWrite(call, words.length(3) / BigBytes.CHUNK_BYTES + 2, 0);
    sketch.bytes.write(at, words.array(3), words.offset(3), words.length(3));
  }
}
