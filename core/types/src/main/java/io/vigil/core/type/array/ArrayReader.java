package io.vigil.core.type.array;

import io.vigil.core.base.Numbers;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;

/**
 * Reads an array as it stands in an RDB, behind the number of its elements:
 *
 * <pre>
 *   0 | 1 length(index of the last insertion)        [length(index) element] ...      see {@link ArrayElement}
 * </pre>
 */
final class ArrayReader extends RdbValue.Elements {
  private boolean begun;

  /** Where the next insertion goes; see {@link ArrayValues#next}. */
  record InsertIndex(long next) implements ValueVisitor.Part {}

  ArrayReader(RdbInput input) throws RdbException {
    super(input, input.length());
  }

  @Override
  public void read(ValueVisitor visitor) throws RdbException {
    if (!begun) {
      long next = nextInsertion();
      if (input.starved()) {
        return;
      }
      visitor.part(new InsertIndex(next));
      input.commit();
      begun = true;
    }
    for (; left > 0; left--) {
      long at = input.offset();
      long index = index(at);
      byte[] number = element(at, input.octet());
      if (input.starved()) {
        return;
      }
      visitor.integer(index);
      if (number == null) {
        input.passString(visitor);
      } else {
        visitor.element(number, 0, number.length);
        input.commit();
      }
    }
  }

  private long nextInsertion() throws RdbException {
    long at = input.offset();
    long inserted = input.length();
    if (inserted == 0) {
      return 0;
    }
    if (inserted != 1) {
      throw RdbInput.corrupt(at, "an invalid insertion flag in an array");
    }
    return index(at) + 1;
  }

  private long index(long at) throws RdbException {
    long index = input.identifier();
    if (index == -1) {
      throw RdbInput.corrupt(at, "an index of an array that is out of range");
    }
    return index;
  }

  /** The text of an element that is kept as a number; null for a string, which the input has. */
  private byte[] element(long at, int kind) throws RdbException {
    switch (kind) {
      case ArrayElement.INTEGER -> {
        return Numbers.longBytes(input.littleEndian(Long.BYTES));
      }
      case ArrayElement.DOUBLE -> {
        return KeptDouble.text(Double.longBitsToDouble(input.littleEndian(Long.BYTES)));
      }
      case ArrayElement.STRING, ArrayElement.SHORT -> {
        input.string();
        if (kind == ArrayElement.SHORT && input.stringLength > ArrayElement.SHORT_BYTES) {
          throw RdbInput.corrupt(at, "an array element that is too long");
        }
        return null;
      }
      default -> throw RdbInput.corrupt(at, "an element of an array of the kind " + kind);
    }
  }
}
