package io.vigil.core.type.json;

import io.vigil.core.base.KeyHash;
import io.vigil.core.keyspace.Contents;
import io.vigil.core.rdb.RdbException;

/**
 * Decodes and validates the CBOR that RedisJSON stores: definite lengths, distinct text keys and
 * finite numbers. It takes its input in pieces and moves large values to the pages as they grow, so
 * a document that fitted in memory loads without room for a second copy.
 */
final class CborReader {
  /** An open value moves its content to a branch when it has this many bytes. */
  private static final int SPILL_BYTES = 32 * 1024;

  private static final int NO_HEAD = -1;

  /** A string, object or array whose content has not all arrived. */
  private static final class Open {
    Open parent;
    int depth;
    int tag;
    int header;

    /** The bytes of a string or the values of a container, in all and still to come. */
    long total;

    long left;
    TypedArray type;
    Branch branch;
  }

  private final KeyHash hash;
  private final Contents contents;
  private final Packer out = new Packer(Budget.unlimited(), 256);
  private JsonTree tree;
  private Open open;
  private boolean complete;

  // The item whose argument is arriving, or the element of a typed array.
  private int head = NO_HEAD;
  private int missingBytes;
  private long argument;

  /** Set between a tag and its byte string. */
  private TypedArray tagged;

  /** Without {@code contents}, the whole document stays on the heap. */
  CborReader(KeyHash hash, Contents contents) {
    this.hash = hash;
    this.contents = contents;
  }

  /** The tree that holds the document, or null if it is {@link #packed}. */
  JsonTree tree() {
    return tree;
  }

  Value packed() {
    return out.value();
  }

  private static void check(boolean condition, String problem) throws RdbException {
    if (!condition) {
      throw RdbException.corrupt("Invalid JSON document: " + problem);
    }
  }

  void feed(byte[] input, int from, int to) throws RdbException {
    int at = from;
    while (at < to) {
      check(!complete, "trailing bytes");
      if (open != null && open.tag == Packed.STRING) {
        int bytes = (int) Math.min(open.left, Math.min(to - at, SPILL_BYTES));
        out.put(input, at, bytes);
        at += bytes;
        added(bytes);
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

  void finish() throws RdbException {
    check(complete, "truncated");
    if (tree != null && out.array[0] != Packed.REFERENCE) {
      tree.buildRoot(out.value());
    }
  }

  private void begin(int itemHead, int argumentBytes) {
    head = itemHead;
    missingBytes = argumentBytes;
    argument = 0;
  }

  private void item() throws RdbException {
    if (open != null && open.type != null) {
      element(open.type, Long.reverseBytes(argument) >>> Long.SIZE - Byte.SIZE * open.type.bytes);
      return;
    }
    int major = head >> 5;
    boolean isName = open != null && open.tag == Packed.OBJECT && open.left % 2 == 0;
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
        added(1);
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
    added(1);
  }

  private void real(Precision precision, long bits) throws RdbException {
    double value = precision.fromBits(bits);
    check(Double.isFinite(value), "number is not finite");
    out.real(value);
  }

  private void open(int tag, int valuesPerEntry) throws RdbException {
    check(argument >= 0 && argument < Integer.MAX_VALUE, "too large");
    Open value = new Open();
    value.parent = open;
    value.depth = open == null ? 0 : open.depth + 1;
    check(tag == Packed.STRING || value.depth < Budget.MAX_LOADED_DEPTH, "nested too deeply");
    value.tag = tag;
    value.header = out.open(tag);
    value.total = argument * valuesPerEntry;
    value.left = value.total;
    value.type = tagged;
    tagged = null;
    open = value;
    added(0);
  }

  /** Counts content of the innermost open value, and closes the values that this completes. */
  private void added(int count) throws RdbException {
    int arrived = count;
    while (open != null && (open.left -= arrived) == 0) {
      close();
      open = open.parent;
      arrived = 1;
    }
    if (open == null) {
      complete = true;
    } else if (contents != null
        && out.size - open.header > SPILL_BYTES
        && (open.tag != Packed.OBJECT || open.left % 2 == 0)) {
      spill();
    }
  }

  private void spill() throws RdbException {
    if (tree == null) {
      tree = JsonTree.withoutRoot(contents);
    }
    if (open.branch == null) {
      open.branch = tree.begin(open.tag, open.parent == null);
    }
    int content = open.header + Packed.HEADER_BYTES;
    int end = out.size;
    if (open.tag == Packed.STRING) {
      // The last character may be incomplete, so it stays.
      while (open.left > 0 && out.size - end < 4 && (out.array[--end] & 0xc0) == 0x80) {
        check(out.size - end < 4, "invalid UTF-8");
      }
      check(Utf8.isValid(out.array, content, end), "invalid UTF-8");
    }
    tree.extend(open.branch, out.array, content, end);
    System.arraycopy(out.array, end, out.array, content, out.size - end);
    out.size -= end - content;
  }

  private void close() throws RdbException {
    boolean floats = open.type != null && open.type.precision != null;
    Precision precision = floats ? open.type.precision : Precision.F64;
    if (open.branch != null) {
      spill();
      check(tree.finish(open.branch), "duplicate member");
      if (precision != Precision.F64 && precision.shortensAny(tree.valueOf(open.branch))) {
        open.branch.tag = precision.arrayTag();
      }
      out.size = open.header;
      out.reference(open.branch);
    } else if (open.tag == Packed.OBJECT) {
      check(out.closeObject(open.header, (int) (open.total / 2), hash), "duplicate member");
    } else {
      int content = open.header + Packed.HEADER_BYTES;
      check(
          open.tag != Packed.STRING || Utf8.isValid(out.array, content, out.size), "invalid UTF-8");
      out.close(open.header, precision);
    }
  }
}
