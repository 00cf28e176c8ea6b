package io.vigil.core.type;

import io.vigil.core.base.Invariant;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.ModuleId;
import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.RdbException;

/**
 * Loads the value of a {@link ModuleType} from its fields, which arrive in order through {@link
 * #integer}, {@link #real} and {@link #string}, followed by {@link #end}. They are untrusted: throw
 * {@link RdbException#corrupt} for one that is out of place, and {@link #abandon} is called.
 */
public abstract class ModuleBuilder extends CollectionBuilder {
  private int version;
  private long position;
  private long longLength;

  protected ModuleBuilder(Database database, ValueType type) {
    super(database, type);
  }

  /** The encoding version of the value; known from the first field on. */
  protected final int version() {
    return version;
  }

  @Override
  public abstract void integer(long value) throws RdbException;

  @Override
  public abstract void real(double value) throws RdbException;

  /**
   * A string field of {@code total} bytes, or the piece of it that begins at {@code position}. Only
   * strings of 256 KiB or more come in pieces. The caller has checked that {@code total} bytes fit.
   */
  protected abstract void string(byte[] array, int offset, int length, long position, long total)
      throws RdbException;

  /** A {@link ModuleValue.Supplement}, between the last field and {@link #end}. */
  protected void supplement(byte[] data) throws RdbException {
    throw RdbException.corrupt("A supplement follows a value that has none");
  }

  /** Validates that the value is complete. */
  @Override
  public abstract void end() throws RdbException;

  @Override
  public final void part(Part part) throws RdbException {
    if (part instanceof ModuleValue.LongString string) {
      longLength = string.length();
    } else if (part instanceof ModuleValue.Supplement extra) {
      supplement(extra.data);
    } else {
      version = ModuleId.version(((ModuleValue.Header) part).id());
    }
  }

  @Override
  public final void element(byte[] array, int offset, int length) throws RdbException {
    long total = longLength == 0 ? length : longLength;
    string(array, offset, length, position, total);
    position += length;
    if (position == total) {
      position = 0;
      longLength = 0;
    }
  }

  @Override
  public final boolean add(byte[] array, int offset, int length) {
    throw Invariant.broken("a module value has fields, not elements");
  }

  /** A module value may be empty, so it always counts as one. */
  @Override
  public final long count() {
    return 1;
  }
}
