package io.vigil.core.type.json;

import static io.vigil.core.type.json.Assembler.check;

import io.vigil.core.rdb.RdbException;

/**
 * Decodes and validates the CBOR that RedisJSON stores: definite lengths, distinct text keys and
 * finite numbers. It takes its input in pieces.
 */
final class CborReader {
  private static final int NO_HEAD = -1;

  private final Assembler document;
  private final Packer out;

  // The item whose argument is arriving, or the element of a typed array.
  private int head = NO_HEAD;
  private int missingBytes;
  private long argument;

  /** Set between a tag and its byte string. */
  private TypedArray tagged;

  CborReader(Assembler document) {
    this.document = document;
    this.out = document.out;
  }

  void feed(byte[] input, int from, int to) throws RdbException {
    int at = from;
    while (at < to) {
      check(!document.isComplete(), "trailing bytes");
      Assembler.Open open = document.open;
      if (open != null && open.tag == Packed.STRING) {
        int bytes =
            (int) Math.min(open.total - open.count, Math.min(to - at, Assembler.SPILL_BYTES));
        out.put(input, at, bytes);
        at += bytes;
        document.added(bytes);
        continue;
      }
      if (head == NO_HEAD && open != null && open.type != null) {
        begin(0, open.type.bytes);
      }
      int octet = input[at++] & 0xff;
      if (head == NO_HEAD) {
        int info = octet & 31;
        check(info < 28, "indefinite length");
        begin(octet, info < 24 ? 0 : 1 << info - 24);
        argument = info < 24 ? info : 0;
      } else {
        argument = argument << 8 | octet;
        missingBytes--;
      }
      if (missingBytes == 0) {
        item();
        head = NO_HEAD;
      }
    }
  }

  private void begin(int itemHead, int argumentBytes) {
    head = itemHead;
    missingBytes = argumentBytes;
    argument = 0;
  }

  private void item() throws RdbException {
    Assembler.Open open = document.open;
    if (open != null && open.type != null) {
      element(open.type, Long.reverseBytes(argument) >>> Long.SIZE - Byte.SIZE * open.type.bytes);
      return;
    }
    int major = head >> 5;
    boolean isName = open != null && open.awaitsName();
    check(!isName || major == CborWriter.TEXT, "member name is not a string");
    check((tagged != null) == (major == CborWriter.BYTES), "unsupported CBOR item");
    switch (major) {
      case CborWriter.TEXT -> open(Packed.STRING, 1);
      case CborWriter.ARRAY -> open(Packed.ARRAY, 1);
      case CborWriter.MAP -> open(Packed.OBJECT, 2);
      case CborWriter.TAG -> {
        tagged = TypedArray.ofTag(argument);
        check(tagged != null, "unsupported CBOR tag");
      }
      case CborWriter.BYTES -> {
        check(argument % tagged.bytes == 0, "truncated typed array");
        argument /= tagged.bytes;
        open(Packed.ARRAY, 1);
      }
      default -> {
        scalar(major);
        document.added(1);
      }
    }
  }

  private void scalar(int major) throws RdbException {
    if (major == CborWriter.UNSIGNED) {
      out.unsigned(argument);
    } else if (major == CborWriter.NEGATIVE) {
      check(argument >= 0, "integer out of range");
      out.integer(~argument);
    } else {
      switch (head) {
        case CborWriter.FALSE -> out.put(Packed.FALSE);
        case CborWriter.TRUE -> out.put(Packed.TRUE);
        case CborWriter.NULL -> out.put(Packed.NULL);
        case CborWriter.HALF -> real(Precision.F16, argument);
        case CborWriter.FLOAT -> real(Precision.F32, argument);
        case CborWriter.DOUBLE -> real(Precision.F64, argument);
        default -> check(false, "unsupported CBOR item");
      }
    }
  }

  private void element(TypedArray type, long bits) throws RdbException {
    if (type.precision == null) {
      type.packInteger(bits, out);
    } else {
      real(type.precision, bits);
    }
    document.added(1);
  }

  private void real(Precision precision, long bits) throws RdbException {
    double value = precision.fromBits(bits);
    check(Double.isFinite(value), "number is not finite");
    out.real(value);
  }

  private void open(int tag, int valuesPerEntry) throws RdbException {
    check(argument >= 0 && argument < Integer.MAX_VALUE, "too large");
    TypedArray type = tagged;
    tagged = null;
    document.begin(tag, argument * valuesPerEntry, type);
  }
}
