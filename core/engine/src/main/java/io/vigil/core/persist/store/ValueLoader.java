package io.vigil.core.persist.store;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.StringValues;
import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbException.Kind;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.type.CollectionBuilder;
import io.vigil.core.type.DataTypes;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * From a value as it stands in an RDB to a value of a key, one at a time: {@link #begin}, elements
 * if there are any, {@link #attach}. Whatever encoding a collection comes in, it is checked whole
 * and then built of its elements, so that nothing from outside reaches the data set unchecked.
 */
final class ValueLoader implements ValueVisitor {
  /** What an element takes beside its bytes, for the question whether there is room. */
  private static final int ELEMENT_BYTES = 64;

  /** A reader may hold so much within the heap's reserve. */
  private static final int UNCOUNTED_BYTES = 1 << 20;

  private final DataTypes types;
  private final LongPredicate hasRoom;
  private Database database;
  private CollectionBuilder builder;
  private RdbValue.Text view;
  private Encoding formerEncoding;
  private long heldBytes;
  private long longestBytes;

  /** For how many copies of its longest string there must be room once the value is complete. */
  int laterCopies;

  /** Memory that is freed while the rest of the value is read. */
  long releasableBytes;

  /**
   * @param hasRoom tells whether so many more bytes may be stored
   */
  ValueLoader(DataTypes types, LongPredicate hasRoom) {
    this.hasRoom = hasRoom;
    this.types = types;
  }

  /** Begins a value and returns the receiver of its elements. */
  ValueVisitor begin(Database target, int rdbType, RdbValue value) {
    database = target;
    heldBytes = 0;
    view = value instanceof RdbValue.Text text ? text : null;
    builder = view == null ? types.of(rdbType, value).builder(target) : null;
    return this;
  }

  @Override
  public void holding(long bytes) {
    heldBytes = bytes > UNCOUNTED_BYTES ? bytes : 0;
  }

  @Override
  public void integer(long value) throws RdbException {
    builder.integer(value);
  }

  @Override
  public void real(double value) throws RdbException {
    builder.real(value);
  }

  @Override
  public void part(Part part) throws RdbException {
    boolean announced = part instanceof ModuleValue.LongString;
    requireRoom((int) Math.max(0, part.bytes() - (announced ? releasableBytes : 0)));
    builder.part(part);
  }

  @Override
  public void end() throws RdbException {
    if (builder != null) {
      builder.end();
    }
  }

  @Override
  public void element(byte[] array, int offset, int length) throws RdbException {
    requireRoom(length);
    builder.element(array, offset, length);
  }

  /** A compressed string may be far longer than the command that has brought it. */
  void requireRoomForString(int keyLength) throws RdbException {
    if (view != null) {
      requireRoom(keyLength + view.length());
    }
  }

  private void requireRoom(int length) throws RdbException {
    longestBytes = Math.max(longestBytes, length > UNCOUNTED_BYTES ? length : 0);
    if (!hasRoom.test(heldBytes + laterCopies * longestBytes + length + ELEMENT_BYTES)) {
      throw noRoom(database);
    }
  }

  /** What a command's payload may unpack at once. It shrinks as the value grows. */
  static LongSupplier unpackLimit(DataInvocation in) {
    return () ->
        in.origin().mustObey()
            ? Long.MAX_VALUE
            : Math.max(MemoryBudget.SMALL_BYTES, in.budget().availableBytes() / 2);
  }

  static RdbException noRoom(Database database) {
    long limit = database.keyspace().memory().limitBytes();
    return new RdbException(
        Kind.NO_ROOM, 0, "not enough memory for the data: the limit is " + limit + " bytes");
  }

  /** True when the value is a collection without elements, which no key may have. */
  boolean isEmpty() {
    return builder != null && builder.count() == 0;
  }

  /** Gives the value the encoding that it had elsewhere; null if that is unknown. */
  void keepEncoding(Encoding encoding) {
    formerEncoding = encoding;
  }

  boolean hasFormerEncoding() {
    return formerEncoding != null;
  }

  /** Makes the value that of a key; what was there is gone. */
  void attach(byte[] key, int offset, int length, long deadlineMs) {
    if (builder != null) {
      builder.keepEncoding(formerEncoding);
      builder.attach(key, offset, length, deadlineMs);
      builder = null;
    } else if (formerEncoding == Encoding.RAW || formerEncoding == Encoding.EMBSTR) {
      Encoding encoding =
          view.length() > StringValues.MAX_EMBSTR_BYTES ? Encoding.RAW : formerEncoding;
      database
          .strings()
          .setBytes(
              key,
              offset,
              length,
              view.array(),
              view.offset(),
              view.length(),
              encoding,
              deadlineMs);
    } else {
      database
          .strings()
          .set(key, offset, length, view.array(), view.offset(), view.length(), deadlineMs);
    }
  }

  /** Forgets the value. */
  void abandon() {
    if (builder != null) {
      builder.abandon();
      builder = null;
    }
  }
}
