package io.vigil.core.replication;

import io.vigil.core.base.Arguments;
import io.vigil.core.env.Log;
import io.vigil.core.keyspace.KeyUsage;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.ReplyWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Tells replicas which keys are read, so that a new primary evicts the right ones. The primary
 * scans its keys in the background and sends the LRU or LFU clocks of those read since the last
 * pass, in a form that other servers ignore and that does not reach the AOF:
 *
 * <pre>
 *   PING "vigil-usage lru|lfu (DATABASE KEY USAGE)..."
 * </pre>
 *
 * <p>Lookups pay for the scan, so it ends when they do, and makes several passes in the time in
 * which misses replace the cache.
 */
public final class UsageReports {
  private static final String PREFIX = "vigil-usage ";
  static final int MAX_KEY_BYTES = 4096;
  private static final long MIN_STEP_MS = 20;

  /** The resolution of an LRU clock. */
  private static final long MIN_PASS_MS = 1000;

  private static final int BUCKETS_PER_LOOKUP = 4;
  private static final int BUCKETS_PER_STEP = 1024;
  private static final int BYTES_PER_STEP = 16 * 1024;

  /** What a reported key costs in buckets: one lookup. */
  private static final int KEY_COST = BUCKETS_PER_LOOKUP;

  /** A replica reports only the reads that change a clock, so each stands for many lookups. */
  private static final int LOOKUPS_PER_READ = 16;

  private final Keyspace keyspace;
  private final Propagation propagation;
  private final Log log;

  private long lookups;
  private long credit;
  private long steppedMs = Long.MIN_VALUE / 2;
  private long passStartMs = Long.MIN_VALUE / 2;

  // When this pass and the one before began, by the keyspace's clock.
  private long passWallMs;
  private long sinceWallMs;

  /** -1 between passes. */
  private int database = -1;

  private long cursor;

  public UsageReports(Keyspace keyspace, Propagation propagation, Log log) {
    this.keyspace = keyspace;
    this.propagation = propagation;
    this.log = log;
  }

  /** On the primary, between commands. */
  public void step(long nowMs) {
    if (nowMs - steppedMs < MIN_STEP_MS) {
      return;
    }
    steppedMs = nowMs;
    long counted = keyspace.stats().hits + keyspace.stats().misses + keyspace.stats().cachedReads;
    long earned = Math.max(0, counted - lookups) * BUCKETS_PER_LOOKUP;
    lookups = counted;
    credit = Math.min(credit + earned, 2 * KEY_COST * keyspace.size() + BUCKETS_PER_STEP);
    if (database < 0 && credit > 0 && nowMs - passStartMs >= MIN_PASS_MS) {
      passStartMs = nowMs;
      sinceWallMs = Math.min(passWallMs, keyspace.wallMs());
      passWallMs = keyspace.wallMs();
      database = 0;
    }
    if (database >= 0 && credit > 0) {
      scan();
    }
  }

  private void scan() {
    ByteQueue entries = new ByteQueue();
    KeyUsage.Sink sink =
        (key, usage) -> {
          entries.number(database).bytes(key).number(usage);
          credit -= KEY_COST;
        };
    for (int i = 0; i < BUCKETS_PER_STEP && credit > 0 && entries.size() < BYTES_PER_STEP; i++) {
      credit--;
      cursor =
          keyspace.database(database).usage().scanRead(cursor, sinceWallMs, MAX_KEY_BYTES, sink);
      if (cursor == 0 && ++database == keyspace.databaseCount()) {
        database = -1;
        break;
      }
    }
    if (!entries.isEmpty()) {
      propagation.control("PING", text(keyspace.settings().lfu, entries));
    }
  }

  /** Reports the keys of a slot move. */
  public static final class Builder {
    private final boolean lfu;
    private final ByteQueue entries = new ByteQueue();

    public Builder(boolean lfu) {
      this.lfu = lfu;
    }

    /** {@code usage} is the LFU counter, or else the idle seconds. */
    public Builder add(int database, byte[] key, int usage) {
      entries.number(database).bytes(key).number(usage);
      return this;
    }

    /** Writes the report as a command, and starts the next. */
    public void moveTo(ReplyWriter out) {
      out.array(2);
      out.bulk("PING");
      out.bulk(text(lfu, entries).getBytes(StandardCharsets.ISO_8859_1));
      entries.restartAt(0);
    }
  }

  public static boolean isCarriedBy(Arguments words) {
    return words.count() == 2
        && words.is(0, "PING")
        && words.text(1, PREFIX.length()).equals(PREFIX);
  }

  private static String text(boolean lfu, ByteQueue entries) {
    return header(lfu) + new String(entries.copy(), StandardCharsets.ISO_8859_1);
  }

  private static String header(boolean lfu) {
    return PREFIX + (lfu ? "lfu " : "lru ");
  }

  private String header() {
    return header(keyspace.settings().lfu);
  }

  /** Takes the argument of a PING of the primary, if it is a report for this node's policy. */
  public void received(String text) {
    if (text.startsWith(PREFIX) && text.startsWith(header())) {
      apply(text.substring(header().length()).getBytes(StandardCharsets.ISO_8859_1), false);
    }
  }

  /** Takes a replica's {@link ReadReports report}. Its keys pay for the scan as lookups do. */
  public void replicaRead(String policy, String entries) {
    if (policy.equals(ReadReports.policyOf(keyspace))) {
      try {
        apply(Base64.getDecoder().decode(entries), true);
      } catch (IllegalArgumentException malformed) {
        warn(malformed);
      }
    }
  }

  private void apply(byte[] entries, boolean fromReplica) {
    Fields fields = Fields.of(entries);
    try {
      while (fields.remaining() > 0) {
        long index = fields.number();
        byte[] key = fields.bytes();
        int usage = (int) fields.number();
        if (index < keyspace.databaseCount() && fromReplica) {
          keyspace.database((int) index).usage().merge(key, usage);
          credit += LOOKUPS_PER_READ * BUCKETS_PER_LOOKUP;
        } else if (index < keyspace.databaseCount()) {
          keyspace.database((int) index).usage().adopt(key, usage);
        }
      }
    } catch (Fields.Malformed malformed) {
      warn(malformed);
    }
  }

  private void warn(Exception malformed) {
    log.warning("Cannot read another node's report of key usage: " + malformed.getMessage());
  }
}
