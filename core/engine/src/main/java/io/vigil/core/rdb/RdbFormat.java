package io.vigil.core.rdb;

/**
 * Numbers of the RDB format, as Redis defines them. They are stored in files and sent to peers:
 * none of them may ever change.
 *
 * <pre>
 *   file    := "REDIS" version(4 digits) item* EOF [checksum(8, little endian, since version 5)]
 *   item    := AUX string string | SELECTDB length | RESIZEDB length length | FUNCTION2 string
 *              | HASH_TEMPLATE length(id) length string* | entry
 *   entry   := [EXPIRETIME_MS int64] [IDLE length | FREQ byte] [NO_EVICTION] type string(key) value
 *   length  := 00bbbbbb | 01bbbbbb byte | 0x80 int32 (big endian) | 0x81 int64 (big endian)
 *   string  := length bytes | 11000000 int8 | 11000001 int16 | 11000010 int32 | 11000011 length(packed) length LZF
 * </pre>
 */
public final class RdbFormat {
  /** What {@link RdbReader} takes. */
  public static final int OLDEST_VERSION = 1;

  /** The newest of Redis's versions whose format has been checked: that of Redis 8.12. */
  public static final int NEWEST_VERSION = 17;

  /** The same for Valkey: that of Valkey 9.2. */
  static final int NEWEST_VALKEY_VERSION = 81;

  /** That of Redis 8.10, which introduced hash templates. */
  static final int TEMPLATES_VERSION = 15;

  /** That of Redis 8.8. It holds every type that Vigil has. */
  public static final int ALL_TYPES_VERSION = 14;

  /** What {@link RdbWriter} writes: that of Redis 7.0, which every later server reads. */
  public static final int WRITTEN_VERSION = 10;

  /** What it writes where fields of hashes have deadlines, which no earlier version can say. */
  public static final int FIELD_DEADLINES_VERSION = 12;

  /**
   * Valkey 9.0's version, with the signature {@code VALKEY080}. It and all higher versions are
   * Valkey's, and share only the types 0 to 21 with Redis.
   */
  public static final int VALKEY_VERSION = 80;

  /** The last version that Redis and Valkey share: that of Redis 7.2 and of Valkey 7.2 to 8.1. */
  public static final int SHARED_VERSION = 11;

  /** Vigil reads no higher type in Valkey's versions. */
  static final int LAST_VALKEY_TYPE = 22;

  /** The length of the signature, including the version. */
  public static final int SIGNATURE_BYTES = 9;

  /** First version that ends in a checksum. */
  static final int CHECKSUM_SINCE = 5;

  static final int TYPE_MODULE = 6;
  public static final int TYPE_MODULE_2 = 7;
  public static final int FIRST_TEMPLATE_TYPE = 29;
  private static final int LAST_TEMPLATE_TYPE = 32;
  static final int NO_EVICTION = 241;
  static final int HASH_TEMPLATE = 242;
  static final int KEY_METADATA = 243;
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

  /** The first auxiliary field of a file that {@code vigil backup restore} wrote. */
  public static final String SEED_FIELD = "vigil-seed";

  private RdbFormat() {}

  public static boolean isValkey(int version) {
    return version >= VALKEY_VERSION;
  }

  /** The newest checked version that numbers its types as {@code version} does. */
  public static int newestInFamilyOf(int version) {
    return isValkey(version) ? NEWEST_VALKEY_VERSION : NEWEST_VERSION;
  }

  /** True for the versions that are known only from documentation, or not at all. */
  static boolean isUntried(int version) {
    return version > TEMPLATES_VERSION && version != VALKEY_VERSION;
  }

  /** True if the types 29 to 32 and the opcodes 241 and 242 mean what they do in Redis 8.12. */
  static boolean hasTemplates(int version) {
    return version >= TEMPLATES_VERSION && !isValkey(version);
  }

  /** True for the types of a hash with a template, in the versions that have them. */
  public static boolean isTemplateHash(int type) {
    return type >= FIRST_TEMPLATE_TYPE && type <= LAST_TEMPLATE_TYPE;
  }

  /** The newest version that both a reader of {@code one} and a reader of {@code other} read. */
  public static int commonVersion(int one, int other) {
    int older = Math.min(one, other);
    boolean forked = (one == VALKEY_VERSION) != (other == VALKEY_VERSION);
    return forked ? Math.min(older, SHARED_VERSION) : older;
  }

  /**
   * {@code version}, or the Redis version that replaces it to hold a type of {@code minVersion}.
   */
  public static int versionHolding(int version, int minVersion) {
    if (minVersion <= WRITTEN_VERSION) {
      return version;
    }
    return Math.max(minVersion, version == VALKEY_VERSION ? FIELD_DEADLINES_VERSION : version);
  }

  /** True if a file that begins with {@code head} is an RDB of Redis or Valkey. */
  public static boolean hasSignature(String head) {
    return head.startsWith("REDIS")
        || head.startsWith("VALKEY")
        || head.startsWith(CompressedFile.SIGNATURE);
  }
}
