package io.vigil.cli.backup.restore;

import static io.vigil.transport.client.RedisConnection.words;

import io.vigil.cli.backup.archive.Source;
import io.vigil.cli.backup.archive.Units;
import io.vigil.cli.backup.capture.Sources;
import io.vigil.cli.backup.topology.Connector;
import io.vigil.cli.backup.topology.Primary;
import io.vigil.core.base.KeySlot;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.resp.Reply;
import io.vigil.transport.client.Pause;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/** A running server, group or cluster that a dataset is written to, with ordinary commands. */
public final class ServerTarget implements AutoCloseable {
  private static final int BATCH_KEYS = 1000;
  private static final int BATCH_BYTES = 1 << 20;
  private static final int FREEING_POLLS = 600;
  private static final long FREEING_POLL_MS = 50;

  private final Router router;
  private final Sources sources;
  private final List<Router.Command> batch = new ArrayList<>();
  private List<Primary> primaries;
  private int batchDatabase;
  private long batchBytes;
  private long expired;
  private long evictedBefore;

  public ServerTarget(Connector connector, String groupName) throws IOException {
    sources = new Sources(connector);
    router = new Router(connector, groupName);
  }

  public void discover() throws IOException {
    primaries = router.discover();
  }

  public boolean isValkey() {
    InfoFields info = primaries.getFirst().sample().info();
    return info.has("valkey_version") && !info.has("vigil_version");
  }

  /** Its primaries' addresses. */
  public String name() {
    return primaries.stream().map(p -> p.address().toString()).collect(Collectors.joining(", "));
  }

  public Source identity() {
    return sources.of(primaries);
  }

  public long keys() throws IOException {
    long keys = 0;
    for (Primary primary : primaries) {
      keys += Replay.keyCount(info(primary, "keyspace"));
    }
    return keys;
  }

  /** Throws if the dataset would be refused. Changes nothing. */
  public void check(Dataset dataset) throws IOException {
    BitSet slots = new BitSet();
    long roomBytes = 0;
    for (Primary primary : primaries) {
      slots.or(primary.slots());
      long limit = info(primary, "memory").number("maxmemory");
      roomBytes += limit == 0 ? dataset.bytes() : limit;
      call(primary, words("SELECT", Integer.toString(dataset.lastDatabase())));
      BitSet stable = (BitSet) primary.slots().clone();
      stable.andNot(primary.open());
      if (!stable.isEmpty()) {
        tryValues(primary, unusedKey(stable), dataset);
      }
    }
    if (slots.cardinality() < KeySlot.COUNT) {
      throw new IOException("no node serves slot " + slots.nextClearBit(0));
    }
    if (roomBytes < dataset.bytes()) {
      throw new IOException(
          "the data take over " + Units.size(dataset.bytes()) + ", more than maxmemory");
    }
  }

  /** A server validates a value that has expired, but does not store it. */
  private void tryValues(Primary primary, byte[] key, Dataset dataset) throws IOException {
    for (Dataset.Entry sample : dataset.samples()) {
      Reply reply = router.call(primary.address(), restore(key, 1, sample.payload()));
      // A full server has room once it is flushed.
      if (reply instanceof Reply.Failure failure && !failure.code().equals("OOM")) {
        throw new IOException(
            primary.address() + " would refuse " + describe(sample) + ": " + failure.text());
      }
    }
  }

  /** Throws if a primary denies or lacks a command that deletes. The arguments are invalid. */
  public void checkDeletion() throws IOException {
    for (Primary primary : primaries) {
      for (var probe : List.of(words("FLUSHALL", "?"), words("FUNCTION", "RESTORE", "?"))) {
        if (router.call(primary.address(), probe) instanceof Reply.Failure failure
            && (failure.code().equals("NOPERM") || failure.text().contains("unknown command"))) {
          throw refusal(primary, probe, failure);
        }
      }
    }
  }

  /** How many keys the primaries evicted while {@link #write} sent them the dataset. */
  public long evicted() throws IOException {
    return evictedKeys() - evictedBefore;
  }

  private long evictedKeys() throws IOException {
    long keys = 0;
    for (Primary primary : primaries) {
      keys += info(primary, "stats").number("evicted_keys");
    }
    return keys;
  }

  private static byte[] unusedKey(BitSet slots) {
    String prefix = "vigil-restore-" + UUID.randomUUID() + "-";
    for (int i = 0; ; i++) {
      byte[] key = (prefix + i).getBytes(StandardCharsets.US_ASCII);
      if (slots.get(KeySlot.of(key, 0, key.length))) {
        return key;
      }
    }
  }

  /**
   * Writes the keys, and returns how many were left out because their TTL has passed since.
   *
   * @param replacesAll whether all keys and functions are deleted first
   */
  public long write(Dataset dataset, boolean replacesAll, Progress progress) throws IOException {
    discover();
    List<Primary> before = primaries;
    for (Primary primary : replacesAll ? before : List.<Primary>of()) {
      empty(primary, dataset);
    }
    evictedBefore = evictedKeys();
    progress.begin("Restoring keys", dataset.keys());
    dataset.forEach(
        entry -> {
          add(entry);
          progress.advance(1);
        });
    send();
    progress.end();
    discover();
    for (Primary old : before) {
      boolean stayed =
          primaries.stream().anyMatch(each -> each.sample().runId().equals(old.sample().runId()));
      if (!stayed && !old.sample().isStrong()) {
        throw new IOException(old.address() + " was replaced meanwhile, which can lose writes");
      }
    }
    return expired;
  }

  /** Functions come first, so that the keys stay if they are refused, unless there is no room. */
  private void empty(Primary primary, Dataset dataset) throws IOException {
    List<byte[]> functions = new ArrayList<>(words("FUNCTION", "RESTORE", "FLUSH"));
    functions.add(2, DumpPayload.ofLibraries(dataset.libraries()));
    Reply reply = router.call(primary.address(), functions);
    if (reply instanceof Reply.Failure failure && !failure.code().equals("OOM")) {
      throw refusal(primary, functions, failure);
    }
    call(primary, words("FLUSHALL", "ASYNC"));
    for (int i = 0; i < FREEING_POLLS && isFreeing(primary); i++) {
      Pause.forMs(FREEING_POLL_MS);
    }
    if (reply instanceof Reply.Failure) {
      call(primary, functions);
    }
  }

  /** The old keys count toward maxmemory until they are freed. */
  private boolean isFreeing(Primary primary) throws IOException {
    InfoFields memory = info(primary, "memory");
    return memory.number("maxmemory") > 0 && memory.number("lazyfree_pending_objects") > 0;
  }

  private InfoFields info(Primary primary, String section) throws IOException {
    return InfoFields.parse(call(primary, words("INFO", section)).utf8());
  }

  private void add(Dataset.Entry entry) throws IOException {
    if (entry.database() != batchDatabase
        || batch.size() >= BATCH_KEYS
        || batchBytes >= BATCH_BYTES) {
      send();
      batchDatabase = entry.database();
    }
    byte[] key = entry.key();
    if (entry.expiryMs() >= 0 && entry.expiryMs() <= System.currentTimeMillis()) {
      expired++;
      return;
    }
    List<byte[]> command = restore(key, Math.max(0, entry.expiryMs()), entry.payload());
    batch.add(new Router.Command(KeySlot.of(key, 0, key.length), command, describe(entry)));
    batchBytes += key.length + entry.payload().length;
  }

  private void send() throws IOException {
    router.run(batchDatabase, batch);
    batch.clear();
    batchBytes = 0;
  }

  private static List<byte[]> restore(byte[] key, long expiryMs, byte[] payload) {
    List<byte[]> fixed = words("RESTORE", Long.toString(expiryMs), "REPLACE", "ABSTTL");
    return List.of(fixed.get(0), key, fixed.get(1), payload, fixed.get(2), fixed.get(3));
  }

  private static String describe(Dataset.Entry entry) {
    return "the key '" + new String(entry.key(), StandardCharsets.UTF_8) + "'";
  }

  private Reply call(Primary primary, List<byte[]> command) throws IOException {
    Reply reply = router.call(primary.address(), command);
    if (reply instanceof Reply.Failure failure) {
      throw refusal(primary, command, failure);
    }
    return reply;
  }

  private static IOException refusal(Primary primary, List<byte[]> command, Reply.Failure failure) {
    String name = new String(command.getFirst(), StandardCharsets.UTF_8);
    return new IOException(primary.address() + " refuses " + name + ": " + failure.text());
  }

  @Override
  public void close() {
    router.close();
  }
}
