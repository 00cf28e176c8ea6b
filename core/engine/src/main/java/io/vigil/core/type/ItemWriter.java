package io.vigil.core.type;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemSink;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.structure.Listpack;

/** Writes the items of a collection to an RDB. A type with its own framing overrides it. */
public class ItemWriter implements ItemSink {
  protected final RdbEncoder out;

  public ItemWriter(RdbEncoder out) {
    this.out = out;
  }

  /** Writes the element count and then each entry of a listpack as a string. */
  public static void unpacked(RdbEncoder out, ImageBuffer listpack, int entriesPerElement) {
    byte[] array = listpack.array();
    int start = listpack.valueOffset();
    out.length(Listpack.count(array, start) / entriesPerElement);
    for (int at = Listpack.first(array, start);
        at != Listpack.NONE;
        at = Listpack.next(array, at)) {
      byte[] element = Listpack.element(array, at);
      out.string(element, 0, element.length);
    }
  }

  public void string(byte[] array, int offset, int length) {
    out.string(array, offset, length);
  }

  @Override
  public final void string(Item item) {
    long length = item.length();
    if (!out.streams(length)) {
      string(item.bytes(), 0, (int) length);
      return;
    }
    beginString(length);
    byte[] part = new byte[OutputBuffer.BLOCK_BYTES];
    for (long from = 0; from < length; from += part.length) {
      int size = (int) Math.min(part.length, length - from);
      item.copy(from, part, 0, size);
      out.raw(part, 0, size);
    }
    endString();
  }

  /** Starts a string that is too long to compress. Its raw bytes and {@link #endString} follow. */
  public void beginString(long length) {
    out.length(length);
  }

  public void endString() {}

  @Override
  public void length(long value) {
    out.length(value);
  }

  @Override
  public void number(long value) {
    out.littleEndian(value, Long.BYTES);
  }

  @Override
  public final void bytes(byte[] bytes) {
    out.raw(bytes, 0, bytes.length);
  }
}
