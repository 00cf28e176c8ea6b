package io.vigil.core.base;

/**
 * The Redis version that a node reports ({@code vigil-redis-version}), and every reply whose
 * spelling depends on it. File formats and the effect of a replicated command never depend on it,
 * so the nodes of a group may differ.
 */
public enum RedisVersion {
  V7(Version.REDIS),
  V8("8.8.0");

  /** Texts that the versions word differently. */
  public enum Message {
    HUGE_TIMEOUT("ERR timeout is negative", "ERR timeout is out of range"),
    MISPLACED_NOVALUES("ERR syntax error", "ERR NOVALUES option can only be used in HSCAN"),
    UNBALANCED_XREAD(
        "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.",
        "ERR Unbalanced 'xread' list of streams: for each stream key an ID, '+', or '$' must be"
            + " specified."),
    UNBALANCED_XREADGROUP(
        UNBALANCED_XREAD.v7,
        "ERR Unbalanced 'xreadgroup' list of streams: for each stream key an ID or '>' must be"
            + " specified."),
    LAST_ENTRY_IN_XREADGROUP(
        "ERR Invalid stream ID specified as stream command argument",
        "ERR The + ID is meaningless in the context of XREADGROUP: you want to read the history"
            + " of this consumer by specifying a proper ID, or use the > ID to get new messages."
            + " The + ID would just return an empty result set."),
    SORT_ACROSS_SLOTS(
        " option of SORT denied in Cluster mode.",
        " option of SORT denied in Cluster mode when keys formed by the pattern may be in"
            + " different slots."),
    LUA_NAN("-nan", "nan"),
    LUA_LOG_LEVEL("Invalid debug level.", "Invalid log level."),
    LUA_SET_REPL(
        "redis.set_repl() requires two arguments.", "redis.set_repl() requires one argument.");

    private final String v7;
    private final String v8;

    Message(String v7, String v8) {
      this.v7 = v7;
      this.v8 = v8;
    }

    /** The text as {@code version} words it. */
    public String in(RedisVersion version) {
      return version == V7 ? v7 : v8;
    }
  }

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

  /** Whether a client may RESTORE a payload whose checksum is zero. */
  public boolean restoresWithoutChecksum() {
    return this == V8;
  }

  /** Whether ACL LIST and GETUSER repeat command rules instead of summarizing them. */
  public boolean showsAclRulesAsGiven() {
    return this == V8;
  }

  /** Whether HELLO lists the built-in modules, as MODULE LIST always does. */
  public boolean greetsWithModules() {
    return this == V8;
  }

  /**
   * Whether SET with a past expiry time deletes the key instead of storing it as expired, and INFO
   * counts what such a time removes as expired.
   */
  public boolean expiresPastTimesAtOnce() {
    return this == V8;
  }

  /** Whether TIME stands still within a script or transaction. */
  public boolean freezesTime() {
    return this == V8;
  }

  /** Whether INFO keyspace counts the hashes that have field TTLs. */
  public boolean showsSubexpiry() {
    return this == V8;
  }

  /** Whether an unknown command without arguments, and a script's foreign key, have own errors. */
  public boolean hasSpecificErrors() {
    return this == V8;
  }

  /**
   * Whether MSETEX sends {@code expire} before {@code set}, and SET checks a digest only if used.
   */
  public boolean hasExactStringOptions() {
    return this == V8;
  }

  /** Whether a pattern in SENTINEL CONFIG GET finds {@code loglevel}, as its name always does. */
  public boolean listsSentinelLogLevel() {
    return this == V8;
  }

  /** Whether {@code failed_calls} also counts a wait that CLIENT UNBLOCK ends as a timeout. */
  public boolean countsEveryUnblockAsFailure() {
    return this == V7;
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

  /** A score as DEBUG DIGEST hashes it. */
  public String digestText(double score) {
    return this == V7 ? Numbers.doubleText(score) : BriefDouble.text(score);
  }

  /** Whether XINFO STREAM has the fields of IDMP and XNACK even where those were never used. */
  public boolean hasAllStreamFields() {
    return this == V8;
  }

  /** Whether coordinates, ZSCAN scores and Lua arguments also use {@link #doubleText}. */
  public boolean hasOneDoubleFormat() {
    return this == V8;
  }

  /** Whether OBJECT ENCODING calls a small list {@code listpack}. */
  public boolean hasListpackLists() {
    return this == V8;
  }

  /** The default of {@code set-max-listpack-entries}. */
  public int setMaxListpackEntries() {
    return this == V8 ? 128 : 0;
  }

  /**
   * Whether arguments that 7.0 tolerates are errors: a negative cursor, a timeout or count that
   * overflows, an invalid bit range of a missing key, an unclosed ACL selector before another.
   */
  public boolean validatesStrictly() {
    return this == V8;
  }

  /**
   * Whether a blocked command is retried on all its keys, with the errors of a first attempt,
   * rather than on the key that became ready.
   */
  public boolean retriesAllKeys() {
    return this == V8;
  }

  /** Whether a script that reads also has its declared keys tracked, besides those it reads. */
  public boolean tracksDeclaredKeys() {
    return this == V7;
  }
}
