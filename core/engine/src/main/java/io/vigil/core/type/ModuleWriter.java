package io.vigil.core.type;

import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemSink;
import io.vigil.core.rdb.ModuleValue;

/**
 * Writes the fields of a {@link ModuleType}'s value, and then {@link #end}. It holds no state, so a
 * structure may create one for each step of a snapshot.
 */
public final class ModuleWriter {
  private final ItemSink out;
  private final Item item = new Item();

  public ModuleWriter(ItemSink out) {
    this.out = out;
  }

  /** A signed or unsigned integer. */
  public void integer(long value) {
    out.length(ModuleValue.INTEGER);
    out.length(value);
  }

  public void real(double value) {
    out.length(ModuleValue.DOUBLE);
    out.number(Double.doubleToRawLongBits(value));
  }

  public void string(byte[] bytes) {
    string(bytes, 0, bytes.length);
  }

  public void string(byte[] array, int offset, int length) {
    string(item.text(array, offset, length));
  }

  /** A snapshot shares the chunks of an {@link Item#big} string instead of copying them. */
  public void string(Item value) {
    out.length(ModuleValue.STRING);
    out.string(value);
  }

  /** Starts an uncompressed string. Exactly {@code length} bytes of {@link #piece}s follow. */
  public void beginString(long length) {
    out.length(ModuleValue.STRING);
    out.length(length);
  }

  public void piece(byte[] bytes) {
    out.bytes(bytes);
  }

  /** Ends the value. */
  public void end() {
    out.length(ModuleValue.END);
  }

  /** Writes a {@link ModuleValue.Supplement} after the {@link #end}. Only for snapshots. */
  public void supplement(byte[] data) {
    out.bytes(ModuleValue.supplementStart());
    out.string(item.text(data, 0, data.length));
  }
}
