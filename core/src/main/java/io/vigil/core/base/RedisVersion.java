package io.vigil.core.base;

/**
 * The Redis version that a node reports ({@code vigil-redis-version}), and every reply whose
 * spelling depends on it. Stored data and the replication stream never depend on it, so the nodes
 * of a group may differ.
 */
public enum RedisVersion {
  V7(Version.REDIS),
  V8("8.8.0");

  /** Whole numbers up to this are printed without an exponent. */
  private static final double MAX_PLAIN_INTEGER = 0x1p62;

  private final String text;

  RedisVersion(String text) {
    this.text = text;
  }

  /** The version in INFO and HELLO. */
  public String text() {
    return text;
  }

  /** Whether ACL LIST and GETUSER repeat command rules instead of summarizing them. */
  public boolean showsAclRulesAsGiven() {
    return this == V8;
  }

  public boolean namesUserInAclErrors() {
    return this == V8;
  }

  /** Whether clients of a user that is still in the file stay connected. */
  public boolean keepsClientsOnAclLoad() {
    return this == V8;
  }

  /** A double in a reply: 17 significant digits, or the shortest form that reads back the same. */
  public String doubleText(double value) {
    if (this == V7) {
      return Numbers.doubleText(value);
    }
    boolean plain = value != 0 && value == Math.rint(value) && Math.abs(value) <= MAX_PLAIN_INTEGER;
    return plain ? Long.toString((long) value) : BriefDouble.text(value);
  }
}
