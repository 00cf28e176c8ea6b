package io.vigil.core.type.json;

/** The element types of CBOR's typed arrays, in RedisJSON's order of preference. */
enum TypedArray {
  I8(72, 1, true),
  U8(64, 1, false),
  I16(77, 2, true),
  U16(69, 2, false),
  I32(78, 4, true),
  U32(70, 4, false),
  I64(79, 8, true),
  U64(71, 8, false),
  F16(Precision.F16),
  BF16(Precision.BF16),
  F32(Precision.F32),
  F64(Precision.F64);

  private static final TypedArray[] ALL = values();

  /** Choosing a type takes a pass over the array, which a snapshot cannot interrupt. */
  private static final int LONGEST_INSPECTED = 1 << 16;

  final int tag;
  final int bytes;
  private final boolean signed;

  /** Null for integers. */
  final Precision precision;

  TypedArray(int tag, int bytes, boolean signed) {
    this.tag = tag;
    this.bytes = bytes;
    this.signed = signed;
    this.precision = null;
  }

  TypedArray(Precision precision) {
    this.tag = precision.cborTag;
    this.bytes = precision.bytes;
    this.signed = true;
    this.precision = precision;
  }

  /** The type with a CBOR tag, or null. */
  static TypedArray ofTag(long tag) {
    for (TypedArray type : ALL) {
      if (type.tag == tag) {
        return type;
      }
    }
    return null;
  }

  /** The type in which to write an array of {@code length} elements, or null for none. */
  static TypedArray choose(Value array, int length) {
    if (array.precision() != Precision.F64) {
      return ofTag(array.precision().cborTag);
    }
    if (length == 0 || length > LONGEST_INSPECTED || !array.first().kind().isNumeric()) {
      return null;
    }
    int candidates = (1 << ALL.length) - 1;
    for (Value element = array.first();
        element != null && candidates != 0;
        element = element.next()) {
      for (int rest = candidates; rest != 0; rest &= rest - 1) {
        if (!ALL[Integer.numberOfTrailingZeros(rest)].holds(element)) {
          candidates &= ~Integer.lowestOneBit(rest);
        }
      }
    }
    for (; candidates != 0; candidates &= candidates - 1) {
      TypedArray type = ALL[Integer.numberOfTrailingZeros(candidates)];
      // A narrow type must not make the loaded array print other digits than this one.
      if (type.precision == null || type == F64 || !type.precision.shortensAny(array)) {
        return type;
      }
    }
    return null;
  }

  private boolean holds(Value element) {
    if (precision != null) {
      return element.kind() == Kind.NUMBER && precision.holds(element.real());
    }
    if (!element.isLong()) {
      return this == U64 && element.kind() == Kind.INTEGER;
    }
    long value = element.integer();
    return extend(value) == value && (signed || value >= 0);
  }

  /** The integer in the low bytes. */
  private long extend(long bits) {
    int unused = Long.SIZE - Byte.SIZE * bytes;
    return signed ? bits << unused >> unused : bits << unused >>> unused;
  }

  long toBits(Value element) {
    return precision == null ? element.integer() : precision.toBits(element.real());
  }

  /** Packs an element of an integer type. */
  void packInteger(long bits, Packer out) {
    if (signed) {
      out.integer(extend(bits));
    } else {
      out.unsigned(extend(bits));
    }
  }
}
