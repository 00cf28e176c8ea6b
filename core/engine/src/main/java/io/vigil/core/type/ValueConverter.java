package io.vigil.core.type;

import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.ValueVisitor;

/** Re-encodes one value. The default writes a count and the elements, which all versions read. */
public class ValueConverter implements ValueVisitor {
  protected final RdbEncoder out;
  public final int rdbType;
  protected long count;

  public ValueConverter(RdbEncoder out, int rdbType) {
    this.out = out;
    this.rdbType = rdbType;
  }

  @Override
  public void element(byte[] array, int offset, int length) throws RdbException {
    out.string(array, offset, length);
    count++;
  }

  @Override
  public void real(double value) throws RdbException {
    out.binaryDouble(value);
  }

  /** Writes what precedes the elements, once they are counted. */
  public void header(RdbEncoder file) {
    file.length(count);
  }

  /** Describes what the target version could not hold, or returns null. */
  public String dropped() {
    return null;
  }
}
