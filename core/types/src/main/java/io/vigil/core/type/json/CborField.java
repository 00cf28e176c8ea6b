package io.vigil.core.type.json;

import io.vigil.core.type.ModuleWriter;
import java.util.Arrays;

/**
 * Writes a document as the one string field of its module value, in bounded steps. The field's
 * length precedes it, so a large document is encoded twice: to measure it, and to write it.
 */
final class CborField {
  static final int STEP_BYTES = 4096;

  /** A document up to this size is kept from the first pass, and may then be compressed. */
  private static final int KEPT_BYTES = 256 * 1024;

  private final Value root;
  private final Buffer buffer = new Buffer(Budget.unlimited(), 256);
  private CborWriter writer;
  private long discardedBytes;
  private boolean measured;

  CborField(Value root) {
    this.root = root;
    this.writer = new CborWriter(root);
  }

  static void write(Value root, ModuleWriter out) {
    CborField field = new CborField(root);
    boolean more = true;
    while (more) {
      more = field.step(out);
    }
  }

  /** True during the first pass, whose steps write nothing. */
  boolean isMeasuring() {
    return !measured;
  }

  /** Returns false once the value has been ended. */
  boolean step(ModuleWriter out) {
    boolean more = writer.write(buffer, buffer.size + STEP_BYTES);
    if (measured) {
      out.piece(Arrays.copyOf(buffer.array, buffer.size));
      buffer.size = 0;
    } else if (discardedBytes > 0 || buffer.size > KEPT_BYTES) {
      discardedBytes += buffer.size;
      buffer.size = 0;
      if (!more) {
        out.beginString(discardedBytes);
        writer = new CborWriter(root);
        measured = true;
        return true;
      }
    } else if (!more) {
      out.string(buffer.array, 0, buffer.size);
    }
    if (!more) {
      out.end();
    }
    return more;
  }
}
