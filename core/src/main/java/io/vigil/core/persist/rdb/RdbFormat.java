package io.vigil.core.persist.rdb;

/**
 * Numbers of the RDB format, as Redis defines them. They are stored in files and sent to peers:
 * none of them may ever change.
 *
 * <pre>
 *   file    := "REDIS" version(4 digits) item* EOF [checksum(8, little endian, since version 5)]
 *   item    := AUX string string | SELECTDB length | RESIZEDB length length | FUNCTION2 string | entry
 *   entry   := [EXPIRETIME_MS int64] [IDLE length | FREQ byte] type string(key) value
 *   length  := 00bbbbbb | 01bbbbbb byte | 0x80 int32 (big endian) | 0x81 int64 (big endian)
 *   string  := length bytes | 11000000 int8 | 11000001 int16 | 11000010 int32 | 11000011 length(packed) length LZF
 * </pre>
 */
public final class RdbFormat {
  /** What {@link RdbReader} takes. */
  public static final int OLDEST_VERSION = 1;

  /** The newest version {@link RdbReader} takes: that of Redis 8.8. */
  public static final int NEWEST_VERSION = 14;

  /** What {@link RdbWriter} writes: that of Redis 7.0, which every later server reads. */
  public static final int WRITTEN_VERSION = 10;

  /** What it writes where fields of hashes have deadlines, which no earlier version can say. */
  public static final int FIELD_DEADLINES_VERSION = 12;

  /** What it writes where there are arrays, which no earlier version has. */
  public static final int ARRAYS_VERSION = 14;

  /**
   * Valkey 9's version, with the signature {@code VALKEY080}. It shares types 0 to 21 with Redis.
   */
  public static final int VALKEY_VERSION = 80;

  /**
   * In Valkey's version: a count, then each field, value and expiry time (8 bytes, -1 for none).
   */
  public static final int TYPE_VALKEY_HASH = 22;

  /** The length of the signature, including the version. */
  public static final int SIGNATURE_BYTES = 9;

  /** First version that ends in a checksum. */
  static final int CHECKSUM_SINCE = 5;

  static final int TYPE_MODULE = 6;
  static final int TYPE_MODULE_2 = 7;
  static final int VALKEY_SLOT_IMPORT = 243;
  static final int SLOT_INFO = 244;
  static final int FUNCTION2 = 245;
  static final int FUNCTION_PRE_RELEASE = 246;
  static final int MODULE_AUX = 247;
  static final int IDLE = 248;
  static final int FREQ = 249;
  static final int AUX = 250;
  static final int RESIZEDB = 251;
  static final int EXPIRETIME_MS = 252;
  static final int EXPIRETIME = 253;
  static final int SELECTDB = 254;
  static final int EOF = 255;

  public static final int TYPE_STRING = 0;
  public static final int TYPE_LIST = 1;
  public static final int TYPE_SET = 2;

  /** Scores as text. */
  public static final int TYPE_ZSET = 3;

  public static final int TYPE_HASH = 4;

  /** Scores as doubles of 8 bytes, little-endian. */
  public static final int TYPE_ZSET_2 = 5;

  public static final int TYPE_HASH_ZIPMAP = 9;
  public static final int TYPE_LIST_ZIPLIST = 10;
  public static final int TYPE_SET_INTSET = 11;
  public static final int TYPE_ZSET_ZIPLIST = 12;
  public static final int TYPE_HASH_ZIPLIST = 13;

  /** A number of ziplists. */
  public static final int TYPE_LIST_QUICKLIST = 14;

  /** Nodes of a stream, each an ID and a listpack; facts; groups. */
  public static final int TYPE_STREAM = 15;

  public static final int TYPE_HASH_LISTPACK = 16;
  public static final int TYPE_ZSET_LISTPACK = 17;

  /** A number of nodes, each {@link #NODE_PLAIN} or {@link #NODE_PACKED} and a string. */
  public static final int TYPE_LIST_QUICKLIST_2 = 18;

  /** With more facts of the stream, and of each group how much it has read. */
  public static final int TYPE_STREAM_2 = 19;

  public static final int TYPE_SET_LISTPACK = 20;

  /** With one more time of each consumer. */
  public static final int TYPE_STREAM_3 = 21;

  /**
   * A hash with deadlines of fields, of release candidates: for each field its deadline in
   * milliseconds or 0, the field, the value.
   */
  public static final int TYPE_HASH_DEADLINES_EARLY = 22;

  /**
   * Of release candidates: a listpack of fields, values and deadlines in milliseconds, or 0 for
   * none.
   */
  public static final int TYPE_HASH_LISTPACK_DEADLINES_EARLY = 23;

  /**
   * A hash with deadlines of fields: a moment no later than any of them (8 bytes), the number of
   * fields, then for each its deadline, as 1 for that moment and so on or 0 for none, the field,
   * the value.
   */
  public static final int TYPE_HASH_DEADLINES = 24;

  /** Such a moment, then a listpack of fields, values and deadlines. */
  public static final int TYPE_HASH_LISTPACK_DEADLINES = 25;

  /** A stream with what producers sent lately, so that nothing is added twice: of Redis 8.6. */
  public static final int TYPE_STREAM_4 = 26;

  /** Such a stream, each group with the pending entries that no consumer owns: of Redis 8.8. */
  public static final int TYPE_STREAM_5 = 27;

  /** Elements with their indices, and where one was inserted last: of Redis 8.8. */
  public static final int TYPE_ARRAY = 28;

  /** The node is one element. */
  public static final int NODE_PLAIN = 1;

  /** The node is a listpack. */
  public static final int NODE_PACKED = 2;

  static final int LENGTH_14_BITS = 0x40;
  static final int LENGTH_32_BITS = 0x80;
  static final int LENGTH_64_BITS = 0x81;
  static final int ENCODED = 0xC0;
  static final int INT8 = 0;
  static final int INT16 = 1;
  static final int INT32 = 2;
  static final int LZF = 3;

  /** The longest text that may be stored as an integer: "-2147483648". */
  static final int LONGEST_INTEGER_TEXT = 11;

  /** Redis tries to pack strings longer than this. */
  static final int PACKED_ABOVE_BYTES = 20;

  /** A packed string must save at least this, or it is stored as it is. */
  static final int PACKING_SAVES_BYTES = 4;

  private static final String[] TYPE_NAMES = {
    "string",
    "list",
    "set",
    "sorted set (version 1)",
    "hash",
    "sorted set",
    "module value (version 1)",
    "module value",
    null,
    "zipmap hash",
    "ziplist list",
    "intset set",
    "ziplist sorted set",
    "ziplist hash",
    "quicklist of ziplists",
    "stream",
    "listpack hash",
    "listpack sorted set",
    "quicklist",
    "stream (version 2)",
    "listpack set",
    "stream (version 3)",
    "hash with field TTLs (pre-release)",
    "listpack hash with field TTLs (pre-release)",
    "hash with field TTLs",
    "listpack hash with field TTLs",
    "stream (version 4)",
    "stream (version 5)",
    "array"
  };

  private RdbFormat() {}

  /** True if a file that begins with {@code head} is an RDB of Redis or Valkey. */
  public static boolean hasSignature(String head) {
    return head.startsWith("REDIS") || head.startsWith("VALKEY");
  }

  /** True of a stream in any of its forms. */
  public static boolean isStream(int type) {
    return switch (type) {
      case TYPE_STREAM, TYPE_STREAM_2, TYPE_STREAM_3, TYPE_STREAM_4, TYPE_STREAM_5 -> true;
      default -> false;
    };
  }

  /** What Redis's sources call the value type {@code type}, or null when no version has it. */
  static String typeName(int type) {
    return type < TYPE_NAMES.length ? TYPE_NAMES[type] : null;
  }
}
