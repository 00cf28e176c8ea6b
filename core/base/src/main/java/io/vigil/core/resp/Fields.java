package io.vigil.core.resp;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Reads the numbers and strings that a {@link ByteQueue} has encoded. */
public final class Fields {
  /** Sums of positions and lengths cannot overflow. */
  private static final int NUMBER_BITS = 56;

  private byte[] array;
  private int position;
  private int end;

  /** The bytes are not what the protocol allows. */
  public static final class Malformed extends Exception {
    private static final long serialVersionUID = 1;

    public Malformed(String what) {
      super(what, null, false, false);
    }
  }

  public static Fields of(byte[] bytes) {
    return new Fields().view(bytes, 0, bytes.length);
  }

  public Fields view(byte[] bytes, int offset, int length) {
    array = bytes;
    position = offset;
    end = offset + length;
    return this;
  }

  public byte[] array() {
    return array;
  }

  public int remaining() {
    return end - position;
  }

  /** Passes over bytes, and returns where they start in {@link #array}. */
  public int skip(long length) throws Malformed {
    if (length > remaining()) {
      throw new Malformed("a field is cut short");
    }
    int from = position;
    position += (int) length;
    return from;
  }

  public long number() throws Malformed {
    long value = 0;
    for (int shift = 0; shift < NUMBER_BITS; shift += 7) {
      byte next = array[skip(1)];
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new Malformed("a number is too large");
  }

  /** A field at the end, which earlier revisions of the protocol do not send. */
  public long numberOr(long absent) throws Malformed {
    return remaining() == 0 ? absent : number();
  }

  /** A number below {@code limit}. */
  public int below(int limit) throws Malformed {
    long value = number();
    if (value >= limit) {
      throw new Malformed("a number is out of range");
    }
    return (int) value;
  }

  public boolean flag() throws Malformed {
    return below(2) == 1;
  }

  public byte[] bytesOrNull() throws Malformed {
    long length = number() - 1;
    if (length < 0) {
      return null;
    }
    int from = skip(length);
    return Arrays.copyOfRange(array, from, position);
  }

  public byte[] bytes() throws Malformed {
    byte[] bytes = bytesOrNull();
    if (bytes == null) {
      throw new Malformed("a field is missing");
    }
    return bytes;
  }

  public String textOrNull() throws Malformed {
    byte[] bytes = bytesOrNull();
    return bytes == null ? null : new String(bytes, StandardCharsets.ISO_8859_1);
  }

  public String text() throws Malformed {
    return new String(bytes(), StandardCharsets.ISO_8859_1);
  }
}
