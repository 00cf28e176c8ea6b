package io.vigil.core.type.hash;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.PackedElements;

/** Decodes the RDB encodings of a hash. */
final class HashReader extends RdbValue.Elements {
  private final boolean hasTtls;
  private final long baseMs;
  private boolean hasField;

  /** Expiry times are stored relative to {@code baseMs}. */
  HashReader(RdbInput input, boolean hasTtls, long baseMs) throws RdbException {
    super(input, input.length());
    this.hasTtls = hasTtls;
    this.baseMs = baseMs;
  }

  @Override
  public void read(ValueVisitor visitor) throws RdbException {
    while (left > 0 && !input.starved()) {
      if (hasTtls && input.isValkey()) {
        valkeyField(visitor);
      } else if (!hasField) {
        hasField = field(visitor);
      } else if (element(visitor)) {
        hasField = false;
        left--;
      }
    }
  }

  private boolean field(ValueVisitor visitor) throws RdbException {
    long at = input.offset();
    long ttl = hasTtls ? input.length() : 0;
    input.string();
    if (ttl != 0 && !input.starved()) {
      if (baseMs + ttl < 0) {
        throw RdbInput.corrupt(at, "a field expiry time that is out of range");
      }
      visitor.integer(baseMs + ttl);
    }
    return input.passString(visitor);
  }

  /** The expiry time comes last, but visitors need it first. */
  private void valkeyField(ValueVisitor visitor) throws RdbException {
    long at = input.offset();
    input.string();
    byte[] field = input.stringArray;
    int fieldOffset = input.stringOffset;
    int fieldLength = input.stringLength;
    input.string();
    long expiryMs = input.littleEndian(8);
    if (input.starved()) {
      return;
    }
    if (expiryMs < FieldWriter.NO_TTL) {
      throw RdbInput.corrupt(at, "a field expiry time that is out of range");
    }
    if (expiryMs != FieldWriter.NO_TTL) {
      // The keyspace reserves both ends of the range for "no TTL".
      visitor.integer(Arithmetic.clamp(expiryMs, 1L, Long.MAX_VALUE - 1));
    }
    visitor.element(field, fieldOffset, fieldLength);
    input.passString(visitor);
    left--;
  }

  static void listpack(byte[] array, int offset, int length, ValueVisitor visitor)
      throws RdbException {
    PackedElements.requirePairs(PackedElements.listpack(array, offset, length, visitor));
  }

  static void ziplist(byte[] array, int offset, int length, ValueVisitor visitor)
      throws RdbException {
    PackedElements.requirePairs(PackedElements.ziplist(array, offset, length, visitor));
  }

  static void zipmap(byte[] array, int offset, int length, ValueVisitor visitor)
      throws RdbException {
    PackedElements.requirePairs(PackedElements.old("Zipmap", array, offset, length, visitor));
  }

  /** A listpack of fields, values and deadlines; a deadline of 0 is none. */
  static void listpackWithDeadlines(byte[] array, int offset, int length, ValueVisitor visitor)
      throws RdbException {
    if (!Listpack.isIntact(array, offset, length) || Listpack.count(array, offset) % 3 != 0) {
      throw RdbException.corrupt("Listpack integrity check failed.");
    }
    int entry = Listpack.first(array, offset);
    while (entry != Listpack.NONE) {
      int value = Listpack.end(array, entry);
      int deadline = Listpack.end(array, value);
      if (!Listpack.isInteger(array, deadline) || Listpack.integer(array, deadline) < 0) {
        throw RdbException.corrupt("a field expiry time that is not a number");
      }
      if (Listpack.integer(array, deadline) != 0) {
        visitor.integer(Listpack.integer(array, deadline));
      }
      byte[] field = Listpack.element(array, entry);
      byte[] text = Listpack.element(array, value);
      visitor.element(field, 0, field.length);
      visitor.element(text, 0, text.length);
      entry = Listpack.next(array, deadline);
    }
  }
}
