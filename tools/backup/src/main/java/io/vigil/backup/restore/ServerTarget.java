package io.vigil.backup.restore;

import static io.vigil.admin.client.RedisConnection.words;

import io.vigil.admin.client.Pause;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Source;
import io.vigil.backup.capture.Sources;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.shared.SharedValues;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A running server, group or cluster that a dataset is written to. */
public final class ServerTarget implements AutoCloseable {
  private static final int POLLS = 600;
  private static final long POLL_MS = 50;
  private static final int MOST_RESTARTS = 10;

  private final Router router;
  private final Sources sources;
  private final Consumer<String> notes;
  private final SharedTarget shared;
  private final IndexTarget indexes;

  /** By run id. */
  private final Map<String, Long> evictedBefore = new HashMap<>();

  private List<Transfer> transfers;
  private long expired;
  private long evicted;

  /** {@code notes} gets what the user should know. */
  public ServerTarget(Connector connector, String groupName, Consumer<String> notes)
      throws IOException {
    this.notes = notes;
    sources = new Sources(connector);
    router = new Router(connector, groupName);
    shared = new SharedTarget(router, notes);
    indexes = new IndexTarget(router);
  }

  public void discover() throws IOException {
    router.discover();
  }

  public boolean isValkey() {
    InfoFields info = router.primaries().getFirst().sample().info();
    return info.has("valkey_version") && !info.has("vigil_version");
  }

  /** Its primaries' addresses. */
  public String name() {
    return router.primaries().stream()
        .map(each -> each.address().toString())
        .collect(Collectors.joining(", "));
  }

  public Source identity() {
    return sources.of(router.primaries());
  }

  public long keys() throws IOException {
    long[] keys = {0};
    router.retry(
        () -> {
          keys[0] = 0;
          for (Primary primary : router.primaries()) {
            keys[0] += Replay.keyCount(router.info(primary.address(), "keyspace"));
          }
        });
    return keys[0];
  }

  /**
   * Throws if the restore would be refused or not fit. Changes nothing.
   *
   * @param replacesAll whether all keys and functions are to be deleted first
   */
  public void check(Dataset dataset, SharedValues values, boolean replacesAll) throws IOException {
    router.retry(
        () -> {
          Preflight preflight = new Preflight(router);
          transfers = preflight.check(dataset);
          Fit fit = new Fit(router, dataset, transfers, replacesAll);
          fit.check();
          shared.check(values);
          if (replacesAll) {
            indexes.check(dataset, notes);
          }
          router.fence();
          fit.notes.forEach(notes);
        });
  }

  /** Throws if a primary denies or lacks a command that deletes. */
  public void checkDeletion() throws IOException {
    router.retry(() -> new Preflight(router).checkDeletion());
  }

  /** How many keys the primaries evicted while {@link #write} sent them the dataset. */
  public long evicted() {
    return evicted;
  }

  /**
   * Writes what {@link #check} has passed, and returns how many keys were left out because their
   * TTL has passed since.
   */
  public long write(Dataset dataset, boolean replacesAll, Progress progress) throws IOException {
    for (int restarts = 0; ; restarts++) {
      List<Primary> before = router.discover();
      try {
        writeKeys(dataset, replacesAll, progress);
        router.retry(this::awaitReplicas);
        router.retry(this::countEvictions);
        if (!mayHaveLostWrites(before)) {
          router.retry(shared::write);
          return expired;
        }
      } catch (IOException e) {
        if (!mayHaveLostWrites(before)) {
          throw e;
        }
      } finally {
        progress.end();
      }
      if (restarts == MOST_RESTARTS) {
        throw new IOException("the target keeps failing over");
      }
      notes.accept("A primary was replaced, which can lose writes. Starting over.");
    }
  }

  private void writeKeys(Dataset dataset, boolean replacesAll, Progress progress)
      throws IOException {
    if (replacesAll) {
      router.retry(() -> empty(dataset));
      indexes.begin(dataset);
    }
    evictedBefore.clear();
    router.retry(this::countEvictions);
    expired = 0;
    progress.begin("Restoring keys", dataset.keys());
    for (Transfer transfer : transfers) {
      if (Dataset.isExpired(transfer.entry())) {
        expired++;
      } else {
        transfer.run(router);
      }
      progress.advance(1);
    }
    Batch batch = new Batch(router, true);
    dataset.forEachSmall(
        entry -> {
          if (Dataset.isExpired(entry)) {
            expired++;
          } else {
            batch.add(entry, entry.restore(entry.key(), entry.expiryMs()));
          }
          progress.advance(1);
        });
    batch.send();
    indexes.end();
  }

  /** Outside strong mode, a new primary may lack acknowledged writes. */
  private boolean mayHaveLostWrites(List<Primary> before) throws IOException {
    List<String> now = router.discover().stream().map(each -> incarnation(each.sample())).toList();
    return before.stream()
        .map(Primary::sample)
        .anyMatch(old -> !old.isStrong() && !now.contains(incarnation(old)));
  }

  private static String incarnation(Sample primary) {
    return primary.runId() + primary.history();
  }

  /** So that a failover right after the restore does not undo its end. */
  private void awaitReplicas() throws IOException {
    for (Primary primary : router.primaries()) {
      InfoFields info = router.info(primary.address(), "replication");
      long offset = info.number("master_repl_offset");
      for (int i = 0; !primary.sample().isStrong() && hasReplicaBefore(info, offset); i++) {
        if (i == POLLS) {
          notes.accept("Warning: a replica of " + primary.address() + " has not caught up yet.");
          break;
        }
        Pause.forMs(POLL_MS);
        info = router.info(primary.address(), "replication");
      }
    }
  }

  private static boolean hasReplicaBefore(InfoFields info, long offset) {
    return info.replicas().stream()
        .anyMatch(each -> each.number("port") != 0 && each.number("offset") < offset);
  }

  private void countEvictions() throws IOException {
    evicted = 0;
    for (Primary primary : router.primaries()) {
      long now = router.info(primary.address(), "stats").number("evicted_keys");
      evicted += now - evictedBefore.computeIfAbsent(primary.sample().runId(), any -> now);
    }
  }

  /** Functions come first, so that the keys stay if they are refused, unless there is no room. */
  private void empty(Dataset dataset) throws IOException {
    List<byte[]> functions = new ArrayList<>(words("FUNCTION", "RESTORE", "FLUSH"));
    functions.add(2, DumpPayload.ofLibraries(dataset.libraries()));
    for (Primary primary : router.primaries()) {
      boolean full = false;
      try {
        send(primary, functions);
      } catch (Connector.Refusal refusal) {
        full = refusal.code().equals("OOM");
        if (!full) {
          throw refusal;
        }
      }
      send(primary, words("FLUSHALL", "ASYNC"));
      for (int i = 0; i < POLLS && isFreeing(primary); i++) {
        Pause.forMs(POLL_MS);
      }
      if (full) {
        send(primary, functions);
      }
    }
  }

  private void send(Primary primary, List<byte[]> command) throws IOException {
    String subject = LargeValue.name(command) + " on " + primary.address();
    router.send(primary.address(), 0, List.of(new Router.Command(0, command, subject)));
  }

  /** The old keys count toward maxmemory until they are freed. */
  private boolean isFreeing(Primary primary) throws IOException {
    InfoFields memory = router.info(primary.address(), "memory");
    return memory.number("maxmemory") > 0 && memory.number("lazyfree_pending_objects") > 0;
  }

  @Override
  public void close() {
    router.close();
  }
}
