package io.vigil.core.keyspace;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Rng;
import io.vigil.core.structure.KeyTable;
import io.vigil.core.structure.Table;

/**
 * Chooses which key goes when memory is short, and deletes it.
 *
 * <p>The right key by the policy would take an order over all keys, kept current at every use.
 * Instead, as Redis does, a few keys drawn by chance are looked at for each that goes, and the best
 * of all that were looked at so far wait in a pool:
 *
 * <pre>
 *   table, a place drawn by chance        pool, sorted by how gladly a key is let go
 *   [..][k][k][..][k][k][k][..]  ----->   [ 3 | 4 | 9 | ... | 71 | 80 ]  -----> goes
 *        maxmemory-samples of them          at most 16          best
 * </pre>
 *
 * <p>The pool knows a key by its hash, so that nothing is copied and no address outlives its
 * record. What it takes out it looks at once more: a key that has gone, or has been used since it
 * came in, is passed over, where Redis would let it go.
 *
 * <p>Keys of the same score go in the order in which they were met. Under a policy by frequency,
 * keys of the same frequency go by how long ago they were used.
 */
public final class Evictor {
  static final int POOL = 16;

  /** Looking at more than this would make a single eviction long, and choose no better. */
  private static final int MOST_SAMPLES = 1024;

  /**
   * A database this large is sampled for several evictions at once, so that they share the wait for
   * memory. A smaller one is in the CPU cache, and each new key may well be its best candidate.
   */
  private static final int BATCHED_FROM_KEYS = 2048;

  /** Fruitless attempts after which all keys with a TTL are taken to be of unserved slots. */
  private static final int UNSERVED_TRIES = 100;

  /** What came of an attempt. */
  public enum Outcome {
    /** A key is gone. */
    EVICTED,
    /** None is gone, but another attempt may find one. */
    NOT_YET,
    /** There is no key that may go. */
    NOTHING_LEFT
  }

  private final Keyspace keyspace;
  private final AccessClock clock;
  private final Rng rng;
  private final Table.Visitor collect = this::collect;

  // Samples are read in a loop of their own, so that their cache misses overlap.
  private final long[] samples = new long[POOL];
  private final long[] usages = new long[POOL];
  private int sampleCount;

  // The pool: the key's hash, its database and its score when it came in, the lowest score first.
  private final long[] hashes = new long[POOL];
  private final int[] databases = new int[POOL];
  private final long[] scores = new long[POOL];
  private int pooled;
  private EvictionPolicy pooledFor = EvictionPolicy.NOEVICTION;

  /** Evictions until large databases are sampled again. */
  private int batchLeft;

  private int fruitless;
  private Database sampled;
  private int lastDatabase;
  private long drawn;
  private byte[] key = new byte[Records.MAX_INLINE_KEY];

  Evictor(Keyspace keyspace, AccessClock clock, Rng rng) {
    this.keyspace = keyspace;
    this.clock = clock;
    this.rng = rng;
  }

  /** Lets one key go, if the policy allows any to, and tells {@link Effects}. */
  public Outcome evictOne() {
    EvictionPolicy policy = keyspace.settings().evictionPolicy;
    if (policy != pooledFor) {
      pooledFor = policy;
      pooled = 0;
    }
    return switch (policy.ranking()) {
      case NONE -> Outcome.NOTHING_LEFT;
      case CHANCE -> evictAny();
      case IDLENESS, FREQUENCY, DEADLINE -> evictBest();
    };
  }

  /** True if the policy allows evicting any of the present keys. */
  public boolean hasCandidates() {
    EvictionPolicy policy = keyspace.settings().evictionPolicy;
    for (int i = 0; policy != EvictionPolicy.NOEVICTION && i < keyspace.databaseCount(); i++) {
      if (candidateCount(keyspace.database(i), policy) > 0) {
        return true;
      }
    }
    return false;
  }

  private boolean hasCandidates(Database database) {
    return candidateCount(database, pooledFor) > 0;
  }

  private long candidateCount(Database database, EvictionPolicy policy) {
    long count = policy.onlyWithDeadline() ? database.expiry().deadlineCount() : database.size();
    if (database.index() == 0 && keyspace.settings().hasEventStreams) {
      for (ByteString name : keyspace.settings().eventStreams) {
        long record = database.peekStored(name.array(), 0, name.length());
        if (record != 0 && (!policy.onlyWithDeadline() || database.records().hasDeadline(record))) {
          count--;
        }
      }
    }
    return count;
  }

  /** False for a key of an unserved slot, and for an event stream. */
  private boolean mayGo(Database database, long record) {
    if (database.index() == 0 && keyspace.settings().hasEventStreams) {
      byte[] name = database.key(record);
      return !keyspace.settings().isEventStream(name, 0, name.length);
    }
    return database.slotKeys().isServed(record);
  }

  /** Nothing was found to let go: is there anything? Keys of unserved slots stay. */
  private Outcome afterNothing() {
    Database spread = keyspace.database(keyspace.slotDatabase());
    if (pooledFor.onlyWithDeadline()
        && spread.slotKeys().servedSize() < spread.size()
        && ++fruitless == UNSERVED_TRIES) {
      fruitless = 0;
      return Outcome.NOTHING_LEFT;
    }
    for (int i = 0; i < keyspace.databaseCount(); i++) {
      if (hasCandidates(keyspace.database(i)) && keyspace.database(i).slotKeys().servedSize() > 0) {
        return Outcome.NOT_YET;
      }
    }
    return Outcome.NOTHING_LEFT;
  }

  private Outcome evictAny() {
    for (int i = 0; i < keyspace.databaseCount(); i++) {
      lastDatabase = (lastDatabase + 1) % keyspace.databaseCount();
      Database database = keyspace.database(lastDatabase);
      if (hasCandidates(database)) {
        long record = draw(database.table());
        if (record != 0 && mayGo(database, record)) {
          evict(database, record);
          return Outcome.EVICTED;
        }
      }
    }
    return afterNothing();
  }

  private Outcome evictBest() {
    int wanted = Math.min(keyspace.config().maxMemorySamples.getInt(), MOST_SAMPLES);
    int batch = Math.max(1, POOL / wanted);
    boolean batchDue = --batchLeft <= 0 || pooled == 0;
    if (batchDue) {
      batchLeft = batch;
    }
    for (int i = 0; i < keyspace.databaseCount(); i++) {
      Database database = keyspace.database(i);
      long candidates = candidateCount(database, pooledFor);
      if (candidates >= BATCHED_FROM_KEYS) {
        if (batchDue) {
          sample(database, batch * wanted);
        }
      } else if (candidates > 0) {
        sample(database, wanted);
      }
    }
    while (pooled > 0) {
      pooled--;
      if (evictPooled(pooled)) {
        return Outcome.EVICTED;
      }
    }
    return afterNothing();
  }

  private void sample(Database database, int count) {
    sampled = database;
    database.contents().table.sample(rng, count, pooledFor.onlyWithDeadline(), collect);
    offerSamples();
  }

  private void collect(long record) {
    samples[sampleCount++] = record;
    if (sampleCount == samples.length) {
      offerSamples();
    }
  }

  private void offerSamples() {
    for (int i = 0; i < sampleCount; i++) {
      usages[i] = usage(sampled, samples[i]);
    }
    for (int i = 0; i < sampleCount; i++) {
      offer(samples[i], score(usages[i]));
    }
    sampleCount = 0;
  }

  /** Takes a key that was sampled into the pool, if it is better than the worst there. */
  private void offer(long record, long score) {
    if (pooled == POOL && score <= scores[0] || !mayGo(sampled, record)) {
      return;
    }
    long hash = sampled.records().keyHash(record);
    if (isPooled(hash)) {
      return;
    }
    if (pooled == POOL) {
      System.arraycopy(hashes, 1, hashes, 0, POOL - 1);
      System.arraycopy(databases, 1, databases, 0, POOL - 1);
      System.arraycopy(scores, 1, scores, 0, POOL - 1);
      pooled--;
    }
    int at = pooled;
    while (at > 0 && scores[at - 1] >= score) {
      hashes[at] = hashes[at - 1];
      databases[at] = databases[at - 1];
      scores[at] = scores[at - 1];
      at--;
    }
    hashes[at] = hash;
    databases[at] = sampled.index();
    scores[at] = score;
    pooled++;
  }

  private boolean isPooled(long hash) {
    for (int i = 0; i < pooled; i++) {
      if (hashes[i] == hash && databases[i] == sampled.index()) {
        return true;
      }
    }
    return false;
  }

  private boolean evictPooled(int index) {
    Database database = keyspace.database(databases[index]);
    long record = database.table().findHash(hashes[index]);
    boolean gone =
        record == 0
            || !mayGo(database, record)
            || pooledFor.onlyWithDeadline() && !database.records().hasDeadline(record);
    if (gone || score(usage(database, record)) < scores[index]) {
      return false;
    }
    evict(database, record);
    return true;
  }

  private long draw(KeyTable table) {
    if (!pooledFor.onlyWithDeadline()) {
      return table.random(rng);
    }
    drawn = 0;
    table.sample(rng, 1, true, record -> drawn = record);
    return drawn;
  }

  private void evict(Database database, long record) {
    int length = database.records().keyLength(record);
    byte[] name = length > key.length ? new byte[length] : key;
    database.records().copyKey(record, name, 0);
    database.store().remove(record);
    fruitless = 0;
    keyspace.stats().evictedKeys++;
    keyspace.effects().evicted(database.index(), name, 0, length);
  }

  /** What the policy reads of a record: its expiry time or its access clock. */
  private long usage(Database database, long record) {
    return pooledFor.ranking() == EvictionPolicy.Ranking.DEADLINE
        ? database.records().deadlineMs(record)
        : database.records().clock(record);
  }

  /** How gladly a key is let go. */
  private long score(long usage) {
    return switch (pooledFor.ranking()) {
      case IDLENESS -> clock.idleSeconds((int) usage);
      case FREQUENCY ->
          (255L - clock.frequency((int) usage)) << 16 | clock.idleMinutes((int) usage);
      case DEADLINE -> Long.MAX_VALUE - usage;
      case NONE, CHANCE -> 0;
    };
  }
}
