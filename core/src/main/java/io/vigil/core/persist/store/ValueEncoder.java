package io.vigil.core.persist.store;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemParts;
import io.vigil.core.keyspace.StreamParts;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.persist.rdb.FieldTtlFormat;
import io.vigil.core.persist.rdb.RdbEncoder;
import io.vigil.core.persist.rdb.RdbFormat;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.array.ArrayValues;
import io.vigil.core.type.hash.HashValues;
import io.vigil.core.type.stream.StreamValues;

/**
 * How values stand in an RDB: which of Redis's types says it, and its bytes. What Redis would keep
 * as a listpack or intset is written as one where it lies as one; everything else element by
 * element.
 */
final class ValueEncoder {
  private ValueEncoder() {}

  /** The RDB type of a collection that lies in its record. */
  static int smallType(ValueType type, Encoding encoding) {
    return switch (type) {
      case STRING -> RdbFormat.TYPE_STRING;
      case LIST -> RdbFormat.TYPE_LIST_QUICKLIST_2;
      case SET -> encoding == Encoding.INTSET ? RdbFormat.TYPE_SET_INTSET : RdbFormat.TYPE_SET;
      case ZSET ->
          encoding == Encoding.LISTPACK ? RdbFormat.TYPE_ZSET_LISTPACK : RdbFormat.TYPE_ZSET_2;
      case HASH ->
          encoding == Encoding.LISTPACK ? RdbFormat.TYPE_HASH_LISTPACK : RdbFormat.TYPE_HASH;
      case STREAM -> RdbFormat.TYPE_STREAM_2;
      case ARRAY -> RdbFormat.TYPE_ARRAY;
    };
  }

  /** The RDB type of a collection that is told element by element. */
  static int bigType(ValueType type) {
    return switch (type) {
      case STRING -> RdbFormat.TYPE_STRING;
      case LIST -> RdbFormat.TYPE_LIST_QUICKLIST_2;
      case SET -> RdbFormat.TYPE_SET;
      case ZSET -> RdbFormat.TYPE_ZSET_2;
      case HASH -> RdbFormat.TYPE_HASH;
      case STREAM -> RdbFormat.TYPE_STREAM_2;
      case ARRAY -> RdbFormat.TYPE_ARRAY;
    };
  }

  /** Writes a collection as it lies in its record, {@code length} bytes, by its small type. */
  static void small(RdbEncoder out, int rdbType, byte[] array, int offset, int length) {
    switch (rdbType) {
      case RdbFormat.TYPE_LIST_QUICKLIST_2 -> {
        out.length(1);
        out.length(RdbFormat.NODE_PACKED);
        out.string(array, offset, length);
      }
      case RdbFormat.TYPE_SET, RdbFormat.TYPE_HASH, RdbFormat.TYPE_ZSET_2 ->
          elements(out, rdbType, array, offset);
      case RdbFormat.TYPE_STREAM_2 ->
          StreamValues.tellSmall(array, offset, new PartWriter(out, false));
      case RdbFormat.TYPE_ARRAY -> ArrayValues.tellSmall(array, offset, new PartWriter(out, true));
      default -> out.string(array, offset, length);
    }
  }

  private static void elements(RdbEncoder out, int rdbType, byte[] array, int at) {
    int count = Listpack.count(array, at);
    out.length(rdbType == RdbFormat.TYPE_SET ? count : count / 2);
    if (rdbType == RdbFormat.TYPE_ZSET_2) {
      scored(out, array, at);
      return;
    }
    for (int entry = Listpack.first(array, at);
        entry != Listpack.NONE;
        entry = Listpack.next(array, entry)) {
      byte[] element = Listpack.element(array, entry);
      out.string(element, 0, element.length);
    }
  }

  /** Members with their scores, from the highest to the lowest, as Redis writes them. */
  private static void scored(RdbEncoder out, byte[] array, int at) {
    int scoreEntry = Listpack.last(array, at);
    while (scoreEntry != Listpack.NONE) {
      int entry = Listpack.previous(array, at, scoreEntry);
      byte[] member = Listpack.element(array, entry);
      byte[] score = Listpack.element(array, scoreEntry);
      out.string(member, 0, member.length);
      out.binaryDouble(Numbers.parseDouble(score, 0, score.length));
      scoreEntry = Listpack.previous(array, at, entry);
    }
  }

  /** Writes type and value of a record as it is now. */
  static void record(RdbEncoder out, Database database, long record, FieldTtlFormat ttls) {
    ValueType type = database.type(record);
    if (type == ValueType.STRING) {
      out.octet(RdbFormat.TYPE_STRING);
      long length = database.strings().length(record);
      if (out.streams(length)) {
        out.length(length);
        database.strings().writeTo(record, 0, length, out.drain());
      } else {
        byte[] value = database.strings().bytes(record);
        out.string(value, 0, value.length);
      }
      return;
    }
    if (type == ValueType.HASH && database.hashes().mayHaveDeadlines(record)) {
      hashWithDeadlines(out, database.hashes(), record, ttls);
      return;
    }
    CollectionValues values = database.collections(type);
    if (values.isSmall(record)) {
      int rdbType = smallType(type, database.encoding(record));
      byte[] small = values.smallBytes(record);
      out.octet(rdbType);
      small(out, rdbType, small, 0, small.length);
      return;
    }
    int rdbType = bigType(type);
    out.octet(rdbType);
    out.length(values.parts(record));
    if (type == ValueType.STREAM) {
      database.streams().tell(record, new PartWriter(out, false));
    } else if (type == ValueType.ARRAY) {
      database.arrays().tell(record, new PartWriter(out, true));
    } else if (type == ValueType.LIST) {
      values.nodes(record, (packed, bytes) -> node(out, packed, bytes));
    } else {
      boolean[] score = {false};
      values.walk(
          record,
          ItemParts.BOTH,
          item -> {
            element(out, item, score[0]);
            score[0] = type == ValueType.ZSET && !score[0];
          });
    }
  }

  private static void hashWithDeadlines(
      RdbEncoder out, HashValues hashes, long record, FieldTtlFormat wanted) {
    long earliestMs = hashes.earliestDeadlineMs(record);
    FieldTtlFormat ttls = earliestMs == Long.MAX_VALUE ? FieldTtlFormat.NONE : wanted;
    out.octet(ttls.hashType());
    ttls.header(out, earliestMs, hashes.count(record));
    hashes.forEachStored(
        record,
        (field, value, deadlineMs) -> {
          ttls.beforeField(out, earliestMs, deadlineMs);
          element(out, field, false);
          element(out, value, false);
          ttls.afterValue(out, deadlineMs);
        });
  }

  /** Writes type, key and value of a small hash whose listpack has a deadline behind each value. */
  static void withDeadlines(RdbEncoder out, ImageBuffer image, FieldTtlFormat wanted) {
    byte[] array = image.array();
    int first = Listpack.first(array, image.valueOffset());
    long earliestMs = Long.MAX_VALUE;
    for (int entry = first; entry != Listpack.NONE; entry = Listpack.next(array, entry)) {
      entry = Listpack.end(array, Listpack.end(array, entry));
      long deadlineMs = Listpack.integer(array, entry);
      earliestMs = deadlineMs == 0 ? earliestMs : Math.min(earliestMs, deadlineMs);
    }
    FieldTtlFormat ttls = earliestMs == Long.MAX_VALUE ? FieldTtlFormat.NONE : wanted;
    out.octet(ttls.hashType());
    out.string(array, image.keyOffset(), image.keyLength());
    ttls.header(out, earliestMs, Listpack.count(array, image.valueOffset()) / 3);
    for (int entry = first; entry != Listpack.NONE; entry = Listpack.next(array, entry)) {
      byte[] field = Listpack.element(array, entry);
      entry = Listpack.end(array, entry);
      byte[] value = Listpack.element(array, entry);
      entry = Listpack.end(array, entry);
      long number = Listpack.integer(array, entry);
      long expiryMs = number == 0 ? FieldTtlFormat.NO_TTL : number;
      ttls.beforeField(out, earliestMs, expiryMs);
      out.string(field, 0, field.length);
      out.string(value, 0, value.length);
      ttls.afterValue(out, expiryMs);
    }
  }

  /** Writes the parts of a stream or an array. */
  private record PartWriter(RdbEncoder out, boolean array) implements StreamParts {
    @Override
    public void string(Item item) {
      if (array) {
        byte[] bytes = item.bytes();
        out.arrayElement(bytes, 0, bytes.length);
      } else {
        element(out, item, false);
      }
    }

    @Override
    public void length(long value) {
      out.length(value);
    }

    @Override
    public void bytes(byte[] bytes) {
      out.raw(bytes, 0, bytes.length);
    }
  }

  private static void node(RdbEncoder out, boolean packed, byte[] bytes) {
    out.length(packed ? RdbFormat.NODE_PACKED : RdbFormat.NODE_PLAIN);
    out.string(bytes, 0, bytes.length);
  }

  private static void element(RdbEncoder out, Item item, boolean score) {
    if (out.streams(item.length())) {
      out.length(item.length());
      byte[] part = new byte[OutputBuffer.BLOCK_BYTES];
      for (long from = 0; from < item.length(); from += part.length) {
        int size = (int) Math.min(part.length, item.length() - from);
        item.copy(from, part, 0, size);
        out.raw(part, 0, size);
      }
      return;
    }
    byte[] bytes = item.bytes();
    if (score) {
      out.binaryDouble(Numbers.parseDouble(bytes, 0, bytes.length));
    } else {
      out.string(bytes, 0, bytes.length);
    }
  }
}
