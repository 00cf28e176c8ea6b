package io.vigil.core.type.probabilistic;

import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.type.CommandWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes a filter as LOADCHUNK commands, for AOF rewrite and slot migration. Unlike one RESTORE,
 * that works for any size and needs no second copy at the receiver.
 */
abstract class FilterRewriter implements ValueVisitor {
  private static final int CHUNK_BYTES = 1 << 20;

  /** The numeric fields so far, doubles as their bits. */
  private final List<Long> fields = new ArrayList<>();

  private final CommandWriter out;
  private final String command;
  private final List<byte[]> heldChunks = new ArrayList<>();
  private final List<Long> heldCursors = new ArrayList<>();
  private boolean headerWritten;
  private long dataBytes;
  private long dataEnd;

  FilterRewriter(CommandWriter out, String command) {
    this.out = out;
    this.command = command;
  }

  /** Called before each sub-filter's data; calls {@link #writeHeader} as soon as it can. */
  protected abstract void beginData(long length);

  protected final long[] fields() {
    return fields.stream().mapToLong(Long::longValue).toArray();
  }

  @Override
  public final void part(Part part) {
    if (part instanceof ModuleValue.LongString string) {
      dataEnd += string.length();
      beginData(string.length());
    }
  }

  @Override
  public final void integer(long value) {
    fields.add(value);
  }

  @Override
  public final void real(double value) {
    integer(Double.doubleToRawLongBits(value));
  }

  @Override
  public final void element(byte[] array, int offset, int length) {
    if (dataBytes == dataEnd) {
      dataEnd += length;
      beginData(length);
    }
    for (int done = 0; done < length; done += CHUNK_BYTES) {
      int size = Math.min(CHUNK_BYTES, length - done);
      byte[] chunk = Arrays.copyOfRange(array, offset + done, offset + done + size);
      dataBytes += size;
      if (Arrays.equals(chunk, new byte[size])) {
        continue; // The header creates a filter of zeros.
      }
      if (headerWritten) {
        write(dataBytes + 1, chunk);
      } else {
        heldChunks.add(chunk);
        heldCursors.add(dataBytes + 1);
        out.holding(out.heldBytes() + size);
      }
    }
  }

  protected final void writeHeader(byte[] header) {
    write(1, header);
    headerWritten = true;
    for (int i = 0; i < heldChunks.size(); i++) {
      write(heldCursors.get(i), heldChunks.set(i, null));
    }
    out.holding(0);
  }

  private void write(long cursor, byte[] chunk) {
    ReplyWriter arguments = out.command(2, command);
    arguments.bulkInteger(cursor);
    arguments.bulk(chunk);
  }
}
