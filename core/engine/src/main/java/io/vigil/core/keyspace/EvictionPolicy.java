package io.vigil.core.keyspace;

/** {@code maxmemory-policy}: which keys may go when memory is short, and which of them first. */
public enum EvictionPolicy {
  NOEVICTION("noeviction", false, Ranking.NONE),
  ALLKEYS_LRU("allkeys-lru", false, Ranking.IDLENESS),
  ALLKEYS_LFU("allkeys-lfu", false, Ranking.FREQUENCY),
  ALLKEYS_RANDOM("allkeys-random", false, Ranking.CHANCE),
  VOLATILE_LRU("volatile-lru", true, Ranking.IDLENESS),
  VOLATILE_LFU("volatile-lfu", true, Ranking.FREQUENCY),
  VOLATILE_RANDOM("volatile-random", true, Ranking.CHANCE),
  ALLKEYS_LRM("allkeys-lrm", false, Ranking.IDLENESS),
  VOLATILE_LRM("volatile-lrm", true, Ranking.IDLENESS),
  VOLATILE_TTL("volatile-ttl", true, Ranking.DEADLINE);

  /** What makes one key go before another. */
  enum Ranking {
    /** No key ever goes. */
    NONE,
    /** The longer it has not been used. */
    IDLENESS,
    /** The less often it has been used. */
    FREQUENCY,
    /** The sooner it would go anyway. */
    DEADLINE,
    /** Nothing. */
    CHANCE
  }

  private final String configName;
  private final boolean onlyWithDeadline;
  private final Ranking ranking;

  EvictionPolicy(String configName, boolean onlyWithDeadline, Ranking ranking) {
    this.configName = configName;
    this.onlyWithDeadline = onlyWithDeadline;
    this.ranking = ranking;
  }

  /** The policy of this name; one of those that the configuration accepts. */
  public static EvictionPolicy named(String name) {
    for (EvictionPolicy policy : values()) {
      if (policy.configName.equals(name)) {
        return policy;
      }
    }
    throw new IllegalArgumentException("no eviction policy: " + name);
  }

  /** True when access clocks are to count frequency rather than tell the last use. */
  public boolean countsFrequency() {
    return ranking == Ranking.FREQUENCY;
  }

  /** True when it matters when or how often each key is used. */
  public boolean goesByUse() {
    return ranking == Ranking.FREQUENCY || ranking == Ranking.IDLENESS;
  }

  /** True if reads affect which key is evicted. */
  public boolean goesByReads() {
    return goesByUse() && countsReads();
  }

  /** True when only keys with a deadline may go. */
  public boolean onlyWithDeadline() {
    return onlyWithDeadline;
  }

  Ranking ranking() {
    return ranking;
  }

  /** False for the least-recently-modified policies, where only writes count as use. */
  boolean countsReads() {
    return this != ALLKEYS_LRM && this != VOLATILE_LRM;
  }
}
