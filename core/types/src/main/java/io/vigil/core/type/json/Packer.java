package io.vigil.core.type.json;

import io.vigil.core.base.KeyHash;
import java.util.Arrays;

/** Builds {@link Packed} values on the heap. */
final class Packer extends Buffer {
  /** A decimal has at most 14 digits, so that they are also the shortest for its double. */
  private static final double DIGITS_LIMIT = 1e14;

  private static final int LARGEST_SCALE = 16;
  private static final int FEW_MEMBERS = 8;

  Packer(Budget budget, int capacity) {
    super(budget, capacity);
  }

  /** A packer for one small value. */
  static Packer small() {
    return new Packer(Budget.unlimited(), 16);
  }

  /** The first value that was packed. */
  Value value() {
    return Value.root(null, array, 0);
  }

  Packer literal(int tag) {
    put(tag);
    return this;
  }

  Packer reference(Branch branch) {
    put(Packed.REFERENCE);
    littleEndian(branch.id, Integer.BYTES);
    return this;
  }

  Packer integer(long value) {
    if (value >= 0 && value < Packed.SMALL_INTEGER) {
      put(Packed.SMALL_INTEGER | (int) value);
    } else {
      put(Packed.INTEGER + width(value) - 1);
      littleEndian(value, width(value));
    }
    return this;
  }

  void unsigned(long bits) {
    if (bits >= 0) {
      integer(bits);
    } else {
      put(Packed.UNSIGNED);
      littleEndian(bits, Long.BYTES);
    }
  }

  private static int width(long value) {
    return (Long.SIZE - Long.numberOfLeadingZeros(value < 0 ? ~value : value)) / Byte.SIZE + 1;
  }

  /** Packs a finite number in the smallest form that holds it exactly. */
  Packer real(double value) {
    boolean single = Precision.F32.holds(value);
    if (single && Precision.F16.holds(value)) {
      binary(Packed.HALF, Precision.F16, value);
    } else if (single && Precision.BF16.holds(value)) {
      binary(Packed.BFLOAT, Precision.BF16, value);
    } else if (single) {
      binary(Packed.FLOAT, Precision.F32, value);
    } else if (!asDecimal(value)) {
      binary(Packed.DOUBLE, Precision.F64, value);
    }
    return this;
  }

  private void binary(int tag, Precision precision, double value) {
    put(tag);
    littleEndian(precision.toBits(value), precision.bytes);
  }

  private boolean asDecimal(double value) {
    for (int scale = 0; scale <= LARGEST_SCALE; scale++) {
      double power = Decimals.powerOfTen(scale);
      double digits = Math.rint(value * power);
      if (Math.abs(digits) >= DIGITS_LIMIT) {
        return false;
      }
      if (digits / power == value) {
        int width = width((long) digits);
        put(Packed.DECIMAL + width - 1);
        put(scale);
        littleEndian((long) digits, width);
        return true;
      }
    }
    return false;
  }

  Packer string(byte[] source, int offset, int length) {
    if (length <= Packed.LONGEST_SHORT_STRING) {
      put(length);
    } else {
      boolean wide = length > 0xffff;
      put(wide ? Packed.STRING | Packed.WIDE : Packed.STRING);
      littleEndian(length, wide ? 4 : 2);
    }
    put(source, offset, length);
    return this;
  }

  /** Starts a string, object or array. Its content and {@link #close} follow. */
  int open(int tag) {
    ensure(Packed.HEADER_BYTES);
    array[size] = (byte) tag;
    size += Packed.HEADER_BYTES;
    return size - Packed.HEADER_BYTES;
  }

  Packer close(int start) {
    int content = start + Packed.HEADER_BYTES;
    int length = size - content;
    if (array[start] == Packed.STRING && length <= Packed.LONGEST_SHORT_STRING) {
      array[start] = (byte) length;
      System.arraycopy(array, content, array, start + 1, length);
      size -= 2;
    } else if (length <= 0xffff) {
      Packed.write(array, start + 1, length, 2);
    } else {
      ensure(2);
      System.arraycopy(array, content, array, content + 2, length);
      size += 2;
      array[start] |= Packed.WIDE;
      Packed.write(array, start + 1, length, 4);
    }
    return this;
  }

  /** Closes an array whose elements are all numbers of a precision. */
  void close(int start, Precision precision) {
    close(start);
    if (precision != Precision.F64 && precision.shortensAny(Value.root(null, array, start))) {
      array[start] = (byte) (precision.arrayTag() | array[start] & Packed.WIDE);
    }
  }

  /**
   * Closes an object. Of members with one name, the first keeps its place and gets the last's
   * value. Returns false if there were such members.
   */
  boolean closeObject(int start, int members, KeyHash hash) {
    int before = size;
    int content = start + Packed.HEADER_BYTES;
    if (members > FEW_MEMBERS || hasDuplicate(content)) {
      removeDuplicates(content, members, hash);
    }
    boolean distinct = size == before;
    close(start);
    return distinct;
  }

  private boolean hasDuplicate(int content) {
    for (int name = content; name < size; name = Packed.skip(array, name, 2)) {
      for (int other = content; other < name; other = Packed.skip(array, other, 2)) {
        if (isSameName(name, other)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isSameName(int one, int other) {
    return array[one] == array[other]
        && Arrays.equals(
            array, one, Packed.end(array, one), array, other, Packed.end(array, other));
  }

  private void removeDuplicates(int content, int members, KeyHash hash) {
    int slots = Integer.highestOneBit(members + members / 4) * 2;
    budget.reserve(4L * slots);
    int[] last = new int[slots];
    boolean found = false;
    for (int name = content; name < size; name = Packed.skip(array, name, 2)) {
      int slot = slotOf(name, last, hash);
      found |= last[slot] != 0;
      last[slot] = name;
    }
    if (found) {
      Buffer kept = new Buffer(budget, size - content);
      for (int name = content; name < size; name = Packed.skip(array, name, 2)) {
        int slot = slotOf(name, last, hash);
        if (last[slot] > 0) {
          kept.put(array, last[slot], Packed.skip(array, last[slot], 2) - last[slot]);
          last[slot] = -last[slot];
        }
      }
      size = content;
      put(kept.array, 0, kept.size);
      budget.release(kept.array.length);
    }
    budget.release(4L * slots);
  }

  private int slotOf(int name, int[] table, KeyHash hash) {
    int slot = (int) hash.hash(array, name, Packed.end(array, name) - name) & table.length - 1;
    while (table[slot] != 0 && !isSameName(name, Math.abs(table[slot]))) {
      slot = slot + 1 & table.length - 1;
    }
    return slot;
  }

  /** Packs a copy of any value that refers to nothing in the pages. */
  Packer copy(Value value) {
    if (value.kind() == Kind.STRING) {
      byte[] text = value.text();
      return string(text, 0, text.length);
    }
    if (!value.kind().isContainer()) {
      put(value.array, value.at, value.packedBytes());
      return this;
    }
    int start = open(value.tag());
    for (Value child = value.first(); child != null; child = child.next()) {
      if (value.kind() == Kind.OBJECT) {
        copy(child.name());
      }
      copy(child);
    }
    return close(start);
  }
}
