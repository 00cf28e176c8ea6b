package io.vigil.core.type.json;

import io.vigil.core.base.KeyHash;
import io.vigil.core.rdb.ModuleId;
import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.type.ItemWriter;
import io.vigil.core.type.ModuleWriter;
import io.vigil.core.type.ValueConverter;

/** Rewrites a document as JSON text, which RedisJSON before 8.8 and valkey-json can load. */
final class TextConverter extends ValueConverter {
  private final StoredDocument stored = new StoredDocument(new KeyHash(0), null);
  private int version;
  private long longLength;

  TextConverter(RdbEncoder out) {
    super(out, RdbFormat.TYPE_MODULE_2);
  }

  @Override
  public void part(Part part) {
    if (part instanceof ModuleValue.LongString string) {
      longLength = string.length();
    } else {
      version = ModuleId.version(((ModuleValue.Header) part).id());
    }
  }

  @Override
  public void integer(long value) throws RdbException {
    throw StoredDocument.unexpectedField();
  }

  @Override
  public void real(double value) throws RdbException {
    throw StoredDocument.unexpectedField();
  }

  @Override
  public void element(byte[] array, int offset, int length) throws RdbException {
    stored.add(version, array, offset, length, longLength == 0 ? length : longLength);
  }

  @Override
  public void end() throws RdbException {
    stored.end();
    Buffer text = new Buffer(Budget.unlimited(), 256);
    new JsonPrinter(text, JsonPrinter.Style.COMPACT).value(stored.packed());
    out.length(ModuleId.of(JsonValues.TYPE.redisName(), StoredDocument.TEXT_VERSION));
    ModuleWriter fields = new ModuleWriter(new ItemWriter(out));
    fields.string(text.array, 0, text.size);
    fields.end();
  }

  /** A module value has no count. */
  @Override
  public void header(RdbEncoder file) {}
}
