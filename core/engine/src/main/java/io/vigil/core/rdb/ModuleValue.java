package io.vigil.core.rdb;

import io.vigil.core.base.Ascii;

/**
 * A value in the framing of Redis modules, which can be read without knowing the type.
 *
 * <pre>
 *   value := id field* 0 [AUX "vigil-supplement" string]
 *   field := 1 length | 2 length | 3 float | 4 double | 5 string
 * </pre>
 *
 * <p>The visitor receives a {@link Header}, then {@code integer}, {@code real} or {@code element}
 * for each field. A long string arrives as a {@link LongString} followed by its pieces.
 *
 * <p>A {@link Supplement} holds state for which a module's format has no field. It is an AUX item
 * right after the value, which other servers skip.
 */
public final class ModuleValue extends RdbValue.Elements {
  public static final int END = 0;
  public static final int INTEGER = 2;
  public static final int DOUBLE = 4;
  public static final int STRING = 5;
  private static final int SIGNED_INTEGER = 1;
  private static final int FLOAT = 3;

  private static final byte[] SUPPLEMENT_START =
      Ascii.bytes((char) RdbFormat.AUX + "\020vigil-supplement");

  private final long id;
  private boolean begun;
  private boolean fieldsEnded;

  /** Precedes the fields. */
  public record Header(long id) implements ValueVisitor.Part {}

  /** Announces that the next {@code length} bytes of elements are one string. */
  public record LongString(long length) implements ValueVisitor.Part {
    @Override
    public int bytes() {
      return (int) Math.min(length, Integer.MAX_VALUE);
    }
  }

  /** Follows the fields, if the value has one. */
  public static final class Supplement implements ValueVisitor.Part {
    public final byte[] data;

    Supplement(byte[] data) {
      this.data = data;
    }

    @Override
    public int bytes() {
      return data.length;
    }
  }

  /** What precedes the string of a {@link Supplement}. */
  public static byte[] supplementStart() {
    return SUPPLEMENT_START.clone();
  }

  /** Reads the id. */
  public ModuleValue(RdbInput input) throws RdbException {
    super(input, 0);
    id = input.identifier();
  }

  public long id() {
    return id;
  }

  /** Why the value cannot be loaded, to follow "the key"; null if it can. */
  String missing(ValueDecoder types, int rdbType) {
    return rdbType == RdbFormat.TYPE_MODULE
        ? "needs the module '" + ModuleId.name(id) + "' in the format of Redis 4.0's previews"
        : types.missingModule(id);
  }

  @Override
  public void read(ValueVisitor visitor) throws RdbException {
    if (!begun) {
      begun = true;
      visitor.part(new Header(id));
    }
    boolean more = !fieldsEnded;
    while (more) {
      more = left > 0 ? piece(visitor) : field(visitor);
    }
    if (fieldsEnded && input.skipIfNext(SUPPLEMENT_START)) {
      input.string();
      if (!input.starved()) {
        visitor.part(new Supplement(input.copyString()));
      }
    }
  }

  /** Reads one field's content, whose tag is not {@link #END}, and returns its number or 0. */
  static long skipField(RdbInput input, long tag) throws RdbException {
    if (tag == STRING) {
      input.string();
    } else if (tag <= INTEGER) {
      return input.identifier();
    } else {
      input.littleEndian(tag == DOUBLE ? Double.BYTES : Float.BYTES);
    }
    return 0;
  }

  private boolean piece(ValueVisitor visitor) throws RdbException {
    input.stringPart(left);
    if (!input.passString(visitor)) {
      return false;
    }
    left -= input.stringLength;
    return true;
  }

  /** Reads and commits one field; false at the end of the value or of the input. */
  private boolean field(ValueVisitor visitor) throws RdbException {
    long at = input.offset();
    long tag = input.length();
    if (input.starved()) {
      return false;
    }
    if (tag == END) {
      fieldsEnded = true;
      input.commit();
      return false;
    }
    if (tag == STRING) {
      return string(visitor);
    }
    boolean integer = tag == INTEGER || tag == SIGNED_INTEGER;
    if (!integer && tag != DOUBLE && tag != FLOAT) {
      throw RdbInput.unknownEncoding(at, "unknown field type " + tag + " in a module value");
    }
    long bits = integer ? input.identifier() : input.littleEndian(tag == FLOAT ? 4 : 8);
    if (input.starved()) {
      return false;
    }
    if (integer) {
      visitor.integer(bits);
    } else {
      visitor.real(tag == FLOAT ? Float.intBitsToFloat((int) bits) : Double.longBitsToDouble(bits));
    }
    input.commit();
    return true;
  }

  private boolean string(ValueVisitor visitor) throws RdbException {
    long length = input.incompleteStringLength();
    if (length == 0) {
      input.string();
      return input.passString(visitor);
    }
    visitor.part(new LongString(length));
    left = length;
    input.commit();
    return true;
  }
}
