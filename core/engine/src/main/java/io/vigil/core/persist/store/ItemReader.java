package io.vigil.core.persist.store;

import io.vigil.core.keyspace.ItemStream;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.type.ItemWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Parses an {@link ItemStream} that is cut into pieces anywhere, and writes its items. */
final class ItemReader {
  private final RdbEncoder out;
  private final ItemWriter items;
  private final int packedBytes;

  /** The contents of the notes that have followed the value, until the caller takes them. */
  final List<byte[]> notes = new ArrayList<>();

  private long head;
  private int headBytes;
  private int tag;
  private long left;
  private boolean passesThrough;
  private byte[] whole = new byte[256];
  private int collected;

  /** Strings longer than {@code packedBytes} pass through uncompressed. */
  ItemReader(RdbEncoder out, ItemWriter items, int packedBytes) {
    this.out = out;
    this.items = items;
    this.packedBytes = packedBytes;
  }

  /** Takes the next piece. */
  void feed(byte[] source, int offset, int length) {
    int at = offset;
    int end = offset + length;
    while (at < end) {
      if (headBytes < Long.BYTES) {
        head = head >>> 8 | (long) source[at++] << 56;
        if (++headBytes == Long.BYTES) {
          begin();
        }
      } else {
        int part = (int) Math.min(left, end - at);
        body(source, at, part);
        at += part;
      }
    }
  }

  private void begin() {
    tag = (int) (head >>> 56);
    left = head & (1L << 56) - 1;
    collected = 0;
    passesThrough = tag == ItemStream.STRING && left > packedBytes;
    if (passesThrough) {
      items.beginString(left);
    } else if (left == 0) {
      end(whole, 0, 0);
    }
  }

  private void body(byte[] source, int at, int length) {
    left -= length;
    if (passesThrough) {
      out.raw(source, at, length);
      if (left == 0) {
        items.endString();
        headBytes = 0;
      }
    } else if (collected == 0 && left == 0) {
      end(source, at, length);
    } else {
      if (whole.length - collected < length) {
        whole = Arrays.copyOf(whole, (int) (collected + length + left));
      }
      System.arraycopy(source, at, whole, collected, length);
      collected += length;
      if (left == 0) {
        end(whole, 0, collected);
      }
    }
  }

  private void end(byte[] source, int at, int length) {
    headBytes = 0;
    switch (tag) {
      case ItemStream.STRING -> items.string(source, at, length);
      case ItemStream.LENGTH -> items.length(littleEndian(source, at));
      case ItemStream.NUMBER -> items.number(littleEndian(source, at));
      case ItemStream.NOTE -> notes.add(Arrays.copyOfRange(source, at, at + length));
      default -> out.raw(source, at, length);
    }
  }

  private static long littleEndian(byte[] bytes, int at) {
    long number = 0;
    for (int i = Long.BYTES - 1; i >= 0; i--) {
      number = number << 8 | bytes[at + i] & 0xFF;
    }
    return number;
  }
}
