package io.vigil.core.keyspace;

import io.vigil.core.base.RedisVersion;
import io.vigil.core.config.TimeSeriesDefaults;

/** The settings that the keyspace reads; whoever owns the configuration keeps them current. */
public final class KeyspaceSettings {
  /** False when due keys are deleted only where they are looked at: DEBUG SET-ACTIVE-EXPIRE. */
  public boolean activeExpiry = true;

  /** True when {@link Effects} wants to know of every key that comes to be. */
  public boolean tellsNewKeys;

  /** True when {@link Effects} wants to know of every key that was to be read and is not there. */
  public boolean tellsMisses;

  /**
   * True when maxmemory-policy is one of the LFU policies: access clocks count frequency, not
   * idleness.
   */
  public boolean lfu;

  /** {@code maxmemory-policy}: which key goes first when memory is short. */
  public EvictionPolicy evictionPolicy = EvictionPolicy.NOEVICTION;

  /** {@code maxmemory-samples}: keys looked at for each one that goes, per database. */
  public int evictionSamples = 5;

  /**
   * False where every value counts its own use, so that small integers cannot be one shared value:
   * a limit of memory under a policy that goes by use.
   */
  public boolean sharesIntegers = true;

  /**
   * Records are moved when that can win back this share of what is used, in percent: the lower of
   * this and what the mover does by itself.
   */
  public int movePercent = Integer.MAX_VALUE;

  /** And at least so many bytes, likewise. */
  public long moveFloorBytes = Long.MAX_VALUE;

  /** {@code vigil-redis-version}. */
  public RedisVersion redisVersion = RedisVersion.V7;

  /** {@code lfu-log-factor}. */
  public int lfuLogFactor = 10;

  /** {@code lfu-decay-time}, in minutes; 0 for no decay. */
  public int lfuDecayMinutes = 1;

  /** {@code hll-sparse-max-bytes}: a longer HyperLogLog becomes dense. */
  public int hllSparseMaxBytes = 3000;

  /** How lists are cut into nodes. */
  public ListLimits lists = ListLimits.DEFAULT;

  /** {@code hash-max-listpack-entries}: a hash of more fields is called a hashtable. */
  public long hashMaxListpackEntries = 512;

  /** {@code hash-max-listpack-value}: so is one with a longer field or value, in bytes. */
  public long hashMaxListpackValue = 64;

  /** {@code set-max-intset-entries}: a set of more integers is called a hashtable. */
  public long setMaxIntsetEntries = 512;

  /**
   * {@code set-max-listpack-entries}: so is a set of more members that are not all integers; with
   * 0, as in Redis 7.0, each of them.
   */
  public long setMaxListpackEntries;

  /** {@code set-max-listpack-value}: so is one with a longer member, in bytes. */
  public long setMaxListpackValue = 64;

  /** {@code zset-max-listpack-entries}: a sorted set of more members is called a skiplist. */
  public long zsetMaxListpackEntries = 128;

  /** {@code zset-max-listpack-value}: so is one with a longer member, in bytes. */
  public long zsetMaxListpackValue = 64;

  /** {@code stream-node-max-bytes}: a node of a stream that would become longer; 0 for no limit. */
  public long streamNodeMaxBytes = 4096;

  /** {@code stream-node-max-entries}: a node of a stream with as many is full; 0 for no limit. */
  public long streamNodeMaxEntries = 100;

  /** {@code stream-idmp-duration}: for so many seconds a message of a producer is known. */
  public long streamIdmpSeconds = 100;

  /** {@code stream-idmp-maxsize}: so many messages of each producer are known. */
  public long streamIdmpMost = 100;

  /** What Redis makes the parts of arrays of; it is told, and steers nothing here. */
  public long arraySliceSize = 4096;

  /** {@code bf-*} and {@code cf-*}. */
  public FilterSettings filters = FilterSettings.DEFAULT;

  /** The {@code ts-*} directives. */
  public TimeSeriesDefaults timeSeries = TimeSeriesDefaults.BUILT_IN;
}
