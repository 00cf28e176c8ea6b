package io.vigil.core.persist.store;

import io.vigil.core.keyspace.ValueType;
import io.vigil.core.persist.rdb.RdbFormat;

/** What the types of an RDB are types of. */
public final class ValueTypes {
  private ValueTypes() {}

  /** What a value of {@code rdbType}, one that we read, is. */
  public static ValueType of(int rdbType) {
    return switch (rdbType) {
      case RdbFormat.TYPE_STRING -> ValueType.STRING;
      case RdbFormat.TYPE_LIST,
          RdbFormat.TYPE_LIST_ZIPLIST,
          RdbFormat.TYPE_LIST_QUICKLIST,
          RdbFormat.TYPE_LIST_QUICKLIST_2 ->
          ValueType.LIST;
      case RdbFormat.TYPE_SET, RdbFormat.TYPE_SET_INTSET, RdbFormat.TYPE_SET_LISTPACK ->
          ValueType.SET;
      case RdbFormat.TYPE_ZSET,
          RdbFormat.TYPE_ZSET_2,
          RdbFormat.TYPE_ZSET_ZIPLIST,
          RdbFormat.TYPE_ZSET_LISTPACK ->
          ValueType.ZSET;
      case RdbFormat.TYPE_ARRAY -> ValueType.ARRAY;
      default -> RdbFormat.isStream(rdbType) ? ValueType.STREAM : ValueType.HASH;
    };
  }

  /** The most widely readable RDB type for the same kind of value. */
  public static int plainType(int rdbType) {
    return switch (of(rdbType)) {
      case STRING -> RdbFormat.TYPE_STRING;
      case LIST -> RdbFormat.TYPE_LIST;
      case SET -> RdbFormat.TYPE_SET;
      case ZSET -> RdbFormat.TYPE_ZSET_2;
      case HASH -> RdbFormat.TYPE_HASH;
      case STREAM -> RdbFormat.TYPE_STREAM;
      case ARRAY -> RdbFormat.TYPE_ARRAY;
    };
  }
}
