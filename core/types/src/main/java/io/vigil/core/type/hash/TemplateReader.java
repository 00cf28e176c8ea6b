package io.vigil.core.type.hash;

import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.structure.Listpack;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes the hashes of Redis 8.10 whose field names are stored apart from their values, in a
 * template. They load as ordinary hashes. A DUMP payload includes its template, while a file
 * defines each once and refers to it by its id.
 *
 * <pre>
 *   type 29 := fields packed
 *   type 30 := packed
 *   type 31 := fields value*
 *   type 32 := id value*
 *   fields  := 0 listpack(field*) | 1 count field*
 *   packed  := listpack(id value*)
 * </pre>
 */
final class TemplateReader extends RdbValue.Elements {
  static final int TYPE_LISTPACK = RdbFormat.FIRST_TEMPLATE_TYPE;
  static final int TYPE_LISTPACK_REFERENCE = TYPE_LISTPACK + 1;
  static final int TYPE_ARRAY = TYPE_LISTPACK + 2;
  static final int TYPE_ARRAY_REFERENCE = TYPE_LISTPACK + 3;

  private static final int FIELDS_IN_LISTPACK = 0;
  private static final int FIELDS_AS_STRINGS = 1;

  private final List<byte[]> fields;
  private final long nameBytes;

  private TemplateReader(RdbInput input, List<byte[]> fields) {
    super(input, fields.size());
    this.fields = fields;
    this.nameBytes = input.heldBytes();
  }

  static RdbValue begin(int rdbType, RdbInput input) throws RdbException {
    if (rdbType == TYPE_ARRAY_REFERENCE) {
      return new TemplateReader(input, input.template(input.length()));
    }
    List<byte[]> included = rdbType == TYPE_LISTPACK_REFERENCE ? null : fields(input);
    if (rdbType == TYPE_ARRAY) {
      return new TemplateReader(input, included);
    }
    long nameBytes = input.heldBytes();
    return input.packed(
        (array, offset, length, visitor) -> {
          visitor.holding(nameBytes + length);
          int id = firstEntry(array, offset, length);
          if (!Listpack.isInteger(array, id)) {
            throw RdbException.corrupt("a hash template id that is not a number");
          }
          List<byte[]> names =
              included != null ? included : input.template(Listpack.integer(array, id));
          pair(names, Listpack.count(array, offset) - 1, array, Listpack.next(array, id), visitor);
        });
  }

  private static List<byte[]> fields(RdbInput input) throws RdbException {
    long at = input.offset();
    long format = input.length();
    if (format == FIELDS_AS_STRINGS) {
      return input.templateFields();
    }
    if (format != FIELDS_IN_LISTPACK) {
      throw RdbInput.unknownEncoding(at, "unknown encoding " + format + " of a hash template");
    }
    input.string();
    if (input.starved()) {
      return List.of();
    }
    byte[] array = input.stringArray;
    List<byte[]> names = new ArrayList<>();
    for (int entry = firstEntry(array, input.stringOffset, input.stringLength);
        entry != Listpack.NONE;
        entry = Listpack.next(array, entry)) {
      input.holdCopy(Listpack.length(array, entry));
      names.add(Listpack.element(array, entry));
    }
    return names;
  }

  private static int firstEntry(byte[] array, int offset, int length) throws RdbException {
    if (!Listpack.isIntact(array, offset, length)
        || Listpack.first(array, offset) == Listpack.NONE) {
      throw RdbException.corrupt("Listpack integrity check failed.");
    }
    return Listpack.first(array, offset);
  }

  private static void pair(
      List<byte[]> names, int values, byte[] array, int first, ValueVisitor visitor)
      throws RdbException {
    if (names.size() != values) {
      throw RdbException.corrupt(
          values + " values for a hash template of " + names.size() + " fields");
    }
    int entry = first;
    for (byte[] name : names) {
      byte[] value = Listpack.element(array, entry);
      visitor.element(name, 0, name.length);
      visitor.element(value, 0, value.length);
      entry = Listpack.next(array, entry);
    }
  }

  @Override
  public void read(ValueVisitor visitor) throws RdbException {
    visitor.holding(nameBytes);
    for (; left > 0; left--) {
      input.string();
      if (input.starved()) {
        return;
      }
      byte[] field = fields.get(fields.size() - (int) left);
      visitor.element(field, 0, field.length);
      input.passString(visitor);
    }
  }
}
