package io.vigil.core.rdb;

import io.vigil.core.rdb.RdbException.Kind;
import java.util.Locale;

/**
 * A type or opcode that Vigil cannot read, and what the user can do about it. Above 21, Redis and
 * Valkey give the same number different meanings, and Redis has renumbered its GCRA type twice.
 *
 * @param name null if Vigil does not know what the code stands for
 */
record Unreadable(int code, int version, String name, String remedy) {
  static final String DELETE = "Delete the key on the source, and export the data again";

  static final String SCAN_OR_DELETE =
      "Use 'vigil import --scan' with the running source, which reads such keys by ordinary"
          + " commands where it can, or delete the key there";

  private static final String SCAN =
      "Use 'vigil import --scan' with the running source, which needs no snapshot";

  /** Types are numbered up from 0, and opcodes down from 255. */
  private static final int FIRST_OPCODE = 128;

  private static final int REDIS_8_12_VERSION = 17;

  private record Feature(String name, String remedy) {}

  static Unreadable of(int code, int version) {
    Feature feature = RdbFormat.isValkey(version) ? inValkey(code) : inRedis(code, version);
    return feature != null
        ? new Unreadable(code, version, feature.name, feature.remedy)
        : new Unreadable(code, version, null, code < FIRST_OPCODE ? SCAN_OR_DELETE : SCAN);
  }

  private static Feature inValkey(int code) {
    return switch (code) {
      case 23 -> new Feature("a path hash of Valkey 9.2", DELETE);
      case 242 ->
          new Feature(
              "a write within a forkless full sync",
              "Set forkless-policy require-fork on the source");
      default -> null;
    };
  }

  private static Feature inRedis(int code, int version) {
    int gcra = version < RdbFormat.TEMPLATES_VERSION ? 29 : version < REDIS_8_12_VERSION ? 33 : 36;
    if (version < RdbFormat.FIELD_DEADLINES_VERSION) {
      return null;
    } else if (code == RdbFormat.KEY_METADATA) {
      return new Feature("the key metadata of a module", SCAN_OR_DELETE);
    } else if (code == gcra && version != REDIS_8_12_VERSION - 1) {
      return new Feature("a GCRA rate limiter", DELETE);
    } else if (version < REDIS_8_12_VERSION) {
      return null;
    }
    return switch (code) {
      case 33 -> new Feature("a Roaring bitmap of Redis 8.12", SCAN_OR_DELETE);
      case 34, 35 ->
          new Feature(
              "a set with member TTLs of Redis 8.12",
              "Copy its members to a set without TTLs on the source, or delete the key there");
      default -> null;
    };
  }

  /** True if the key's name follows the code. */
  boolean isType() {
    return code < FIRST_OPCODE;
  }

  /** In a version that real servers have been tried with, an unknown code can only be damage. */
  private Kind kind() {
    return name != null || RdbFormat.isUntried(version) ? Kind.UNSUPPORTED : Kind.CORRUPT;
  }

  /** {@code owner} is "the file", or names a key. */
  RdbException inFile(long offset, String owner) {
    String what =
        name == null
            ? "Unknown RDB encoding type " + code + " in " + owner
            : "Vigil cannot read " + owner + ", which has " + description();
    return new RdbException(kind(), offset, what + ". " + remedy);
  }

  /** The message is to follow "the key". */
  RdbException inPayload() {
    return new RdbException(
        kind(), 0, "has " + description() + ", which Vigil cannot read. " + remedy);
  }

  /** As {@link #inPayload}, for an unknown encoding within a value of a known type. */
  static RdbException encodingInPayload(int type, RdbException cause) {
    return new RdbException(
        Kind.UNSUPPORTED,
        cause.offset(),
        String.format(
            Locale.ROOT,
            "has RDB type %d with an %s. %s",
            type,
            cause.getMessage(),
            SCAN_OR_DELETE));
  }

  private String description() {
    return (isType() ? "RDB type " : "RDB opcode ")
        + code
        + (name == null ? "" : " (" + name + ")");
  }
}
