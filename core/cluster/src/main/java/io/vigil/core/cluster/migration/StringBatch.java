package io.vigil.core.cluster.migration;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.StringValues;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.replication.UsageReports;
import io.vigil.core.resp.ReplyWriter;
import java.util.Arrays;

/**
 * Sends a slot's short strings as one MSET and one usage report. A RESTORE for each would cost
 * every node of the target more than storing it does.
 */
final class StringBatch {
  /** Longer values gain more from RESTORE's compression. */
  private static final int MAX_ENTRY_BYTES = 512;

  private static final int MAX_BYTES = 8 * 1024;

  private final ReplyWriter out;
  private final ReplyWriter pairs = new ReplyWriter(new OutputBuffer());
  private final UsageReports.Builder usages;
  private int keys;
  private int slot;

  StringBatch(OutputBuffer output, boolean lfu) {
    out = new ReplyWriter(output);
    usages = new UsageReports.Builder(lfu);
  }

  /** True if MSET recreates the key exactly, with its encoding. */
  static boolean accepts(ImageBuffer image) {
    if (image.typeCode() != ValueType.STRING.code()
        || image.deadlineMs() != Database.NO_DEADLINE
        || image.pieceLength() != image.valueLength()
        || image.keyLength() + image.valueLength() > MAX_ENTRY_BYTES) {
      return false;
    }
    return switch (image.encoding()) {
      case INT -> true;
      case EMBSTR -> !Numbers.isLong(image.array(), image.valueOffset(), image.pieceLength());
      default -> image.pieceLength() > StringValues.MAX_EMBSTR_BYTES;
    };
  }

  void add(ImageBuffer image, int usage) {
    int keyAt = image.keyOffset();
    byte[] key = Arrays.copyOfRange(image.array(), keyAt, keyAt + image.keyLength());
    int keySlot = KeySlot.of(key, 0, key.length);
    if (keySlot != slot || pairs.output().pendingBytes() >= MAX_BYTES) {
      flush();
    }
    slot = keySlot;
    keys++;
    pairs.bulk(key);
    if (image.encoding() == Encoding.INT) {
      pairs.bulkInteger(image.integer());
    } else {
      pairs.bulk(image.array(), image.valueOffset(), image.pieceLength());
    }
    usages.add(image.database(), key, usage);
  }

  /** Call only between values. */
  void flush() {
    if (keys > 0) {
      out.array(1 + 2 * keys);
      out.bulk("MSET");
      pairs.output().moveTo(out.output());
      usages.moveTo(out);
      keys = 0;
    }
  }
}
