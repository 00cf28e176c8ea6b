package io.vigil.core.search.index;

import io.vigil.core.base.IndexRecord;
import io.vigil.core.rdb.RdbEncoder;
import java.util.Arrays;
import java.util.List;

/** Writes an {@link IndexRecord} from the lengths and strings of the RDB format. */
final class RecordWriter {
  private static final int FULL_BYTES = 32 * 1024;

  private final RdbEncoder out = new RdbEncoder(false);

  RecordWriter(byte kind, SearchIndex index) {
    out.octet(kind);
    if (kind == IndexRecord.DEFINITION) {
      out.littleEndian(index.blockBytes(), Long.BYTES);
    } else {
      out.string(index.schema().name());
    }
  }

  RecordWriter number(long value) {
    out.length(value);
    return this;
  }

  RecordWriter numbers(int[] values) {
    out.length(values.length);
    for (int value : values) {
      out.length(value);
    }
    return this;
  }

  RecordWriter checksum(long value) {
    out.littleEndian(value, Long.BYTES);
    return this;
  }

  RecordWriter bytes(byte[] value) {
    out.string(value, 0, value.length);
    return this;
  }

  RecordWriter texts(List<String> values) {
    out.length(values.size());
    values.forEach(out::string);
    return this;
  }

  boolean isFull() {
    return out.size() >= FULL_BYTES;
  }

  byte[] toBytes() {
    return Arrays.copyOf(out.array(), out.size());
  }
}
