package io.vigil.core.replication;

import io.vigil.core.env.Timers;
import io.vigil.core.keyspace.KeyUsage;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.resp.ByteQueue;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;

/**
 * Tells the primary which keys a replica's clients read, so that it does not evict them. Only reads
 * that change a key's LRU or LFU clock are sent, in a form that other servers ignore:
 *
 * <pre>
 *   REPLCONF ACK offset USAGE lru|lfu KEYS base64((DATABASE KEY USAGE)...)
 * </pre>
 *
 * <p>Beyond one full report per interval, the reads are sampled, which favors the hot keys.
 */
public final class ReadReports implements KeyUsage.ReadLog {
  private static final long INTERVAL_MS = 10;
  private static final int MAX_BYTES = 32 * 1024;

  private final Keyspace keyspace;
  private final Timers timers;
  private final Consumer<List<String>> sender;
  private final ByteQueue entries = new ByteQueue();

  /** {@code sender} appends the arguments to an acknowledgement. */
  public ReadReports(Keyspace keyspace, Timers timers, Consumer<List<String>> sender) {
    this.keyspace = keyspace;
    this.timers = timers;
    this.sender = sender;
  }

  static String policyOf(Keyspace keyspace) {
    return keyspace.settings().lfu ? "lfu" : "lru";
  }

  @Override
  public boolean accepts(int keyBytes) {
    return entries.size() < MAX_BYTES && keyBytes <= UsageReports.MAX_KEY_BYTES;
  }

  @Override
  public void read(int database, byte[] key, int usage) {
    if (entries.isEmpty()) {
      timers.schedule(INTERVAL_MS, this::send);
    }
    entries.number(database).bytes(key).number(usage);
  }

  private void send() {
    String encoded = Base64.getEncoder().encodeToString(entries.copy());
    entries.dropTo(entries.end());
    sender.accept(List.of("USAGE", policyOf(keyspace), "KEYS", encoded));
  }
}
