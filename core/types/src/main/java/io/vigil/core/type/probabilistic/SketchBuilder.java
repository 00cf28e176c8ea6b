package io.vigil.core.type.probabilistic;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.type.ModuleBuilder;

/**
 * Loads one value. A subclass states which fields come next and what to do once they have arrived;
 * the value is complete when it expects nothing more. Memory is taken only for data that is there,
 * never for a size that a header merely claims.
 */
abstract class SketchBuilder extends ModuleBuilder {
  protected static final long ANY_LENGTH = -1;

  /** Receives a run of numbers, doubles as their bits. */
  protected interface AfterNumbers {
    void accept(long[] fields) throws RdbException;
  }

  /** Receives the length of a string, which has been appended to the value. */
  protected interface AfterString {
    void accept(long length) throws RdbException;
  }

  protected final Sketch sketch;
  protected final SketchBytes bytes;
  private final ValueType type;
  private String kinds = "";
  private long[] fields;
  private int received;
  private AfterNumbers afterNumbers;
  private long stringBytes;
  private AfterString afterString;

  SketchBuilder(Database database, ValueType type, int headerBytes) {
    super(database, type);
    this.type = type;
    this.sketch = new Sketch(SketchValues.of(database, type).newStructure(headerBytes));
    this.bytes = sketch.bytes;
  }

  /** Expects one number for each letter of {@code next}: i for an integer, d for a double. */
  protected final void expect(String next, AfterNumbers then) {
    kinds = next;
    fields = new long[next.length()];
    received = 0;
    afterNumbers = then;
  }

  protected final void expectString(long length, AfterString then) {
    stringBytes = length;
    afterString = then;
  }

  protected final void check(boolean valid, String what) throws RdbException {
    if (!valid) {
      throw RdbException.corrupt("Invalid " + what + " in a value of type " + type.redisName());
    }
  }

  /** Appends zero bytes and returns their position. */
  protected final long append(long size) throws RdbException {
    if (!database.keyspace().canTake(database, size)) {
      throw new RdbException(
          RdbException.Kind.NO_ROOM, 0, "not enough memory for a value of " + type.redisName());
    }
    return sketch.append(size);
  }

  @Override
  public final void integer(long value) throws RdbException {
    number('i', value);
  }

  @Override
  public final void real(double value) throws RdbException {
    number('d', Double.doubleToRawLongBits(value));
  }

  private void number(char kind, long value) throws RdbException {
    check(received < kinds.length() && kinds.charAt(received) == kind, "sequence of fields");
    fields[received++] = value;
    if (received == kinds.length()) {
      afterNumbers.accept(fields);
    }
  }

  @Override
  protected final void string(byte[] array, int offset, int length, long position, long total)
      throws RdbException {
    check(afterString != null, "sequence of fields");
    check(stringBytes == ANY_LENGTH || stringBytes == total, "length of a string");
    long at = append(length);
    bytes.write(at, array, offset, length);
    if (position + length == total) {
      AfterString then = afterString;
      afterString = null;
      then.accept(total);
    }
  }

  @Override
  public final void end() throws RdbException {
    check(isComplete(), "number of fields");
  }

  protected final boolean isComplete() {
    return received == kinds.length() && afterString == null;
  }

  @Override
  public final void attach(byte[] key, int offset, int length, long deadlineMs) {
    SketchValues values = SketchValues.of(database, type);
    if (!values.fitsRecord(bytes.length())) {
      attachStructure(sketch.structure(), Encoding.RAW, key, offset, length, deadlineMs);
      return;
    }
    byte[] small = bytes.read(0, (int) bytes.length());
    sketch.structure().reclaim(Long.MAX_VALUE);
    Sketch stored = values.create(key, offset, length, small.length, deadlineMs);
    stored.bytes.write(0, small, 0, small.length);
  }

  @Override
  public final void abandon() {
    abandonStructure(sketch.structure());
  }
}
