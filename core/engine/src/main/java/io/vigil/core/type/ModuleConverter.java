package io.vigil.core.type;

import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbFormat;

/** Copies a module value field by field, in its own encoding version. */
public class ModuleConverter extends ValueConverter {
  private final ModuleWriter fields;
  private long pieceBytes;
  private byte[] supplement;

  ModuleConverter(RdbEncoder out) {
    super(out, RdbFormat.TYPE_MODULE_2);
    fields = new ModuleWriter(new ItemWriter(out));
  }

  @Override
  public void part(Part part) {
    if (part instanceof ModuleValue.LongString string) {
      pieceBytes = string.length();
      fields.beginString(pieceBytes);
    } else if (part instanceof ModuleValue.Supplement extra) {
      supplement = extra.data;
    } else {
      out.length(((ModuleValue.Header) part).id());
    }
  }

  @Override
  public void integer(long value) {
    fields.integer(value);
  }

  @Override
  public void real(double value) {
    fields.real(value);
  }

  @Override
  public void element(byte[] array, int offset, int length) {
    if (pieceBytes > 0) {
      out.raw(array, offset, length);
      pieceBytes -= length;
    } else {
      fields.string(array, offset, length);
    }
  }

  @Override
  public void end() {
    fields.end();
    if (supplement != null) {
      fields.supplement(supplement);
    }
  }

  @Override
  public void header(RdbEncoder file) {}
}
