package io.vigil.backup.restore;

import static io.vigil.admin.client.RedisConnection.words;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Source;
import io.vigil.backup.archive.Units;
import io.vigil.backup.capture.Sources;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.shared.SharedValues;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A running server, group or cluster that a dataset is written to. */
public final class ServerTarget implements AutoCloseable {
  private static final int POLLS = 600;
  private static final long POLL_MS = 50;
  private static final int MOST_RESTARTS = 10;

  private final Router router;
  private final Sources sources;
  private final Losses losses;
  private final Consumer<String> notes;
  private final SharedTarget shared;
  private final IndexTarget indexes;
  private final NoteTarget valueNotes;
  private final Closure closure;
  private final TargetFiles files;

  /** By run id. */
  private final Map<String, Long> evictedBefore = new HashMap<>();

  private List<Transfer> transfers;
  private boolean closes;

  /** True if expired keys are restored too, so that the target makes their events once it opens. */
  private boolean keepsExpired;

  private long expired;
  private long evicted;

  /** {@code notes} gets what the user should know. */
  public ServerTarget(Connector connector, String groupName, Losses losses, Consumer<String> notes)
      throws IOException {
    this.losses = losses;
    this.notes = notes;
    sources = new Sources(connector);
    router = new Router(connector, groupName);
    shared = new SharedTarget(router, notes);
    indexes = new IndexTarget(router);
    valueNotes = new NoteTarget(router);
    closure = new Closure(router);
    files = new TargetFiles(router, notes);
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
    if (closure.isUnfinished() && !replacesAll) {
      throw new IOException(
          "the target has an unfinished restore. Repeat that first, without --keys");
    } else if (closure.isUnfinished()) {
      notes.accept("The target has an unfinished restore, which this one replaces.");
    }
    if (replacesAll) {
      router.retry(() -> closes = canClose());
    }
    router.retry(
        () -> {
          Preflight preflight = new Preflight(router);
          transfers = preflight.check(dataset);
          Fit fit = new Fit(router, dataset, transfers, replacesAll, closes);
          fit.check(losses);
          shared.check(values);
          if (replacesAll) {
            indexes.check(dataset, losses);
          }
          router.fence();
          valueNotes.check(dataset, losses);
          fit.notes.forEach(notes);
        });
  }

  private boolean canClose() throws IOException {
    String obstacle = closure.obstacle();
    if (obstacle == null) {
      return true;
    }
    String problem = "the target cannot be closed for the restore, because " + obstacle;
    if (closure.isUnfinished()) {
      throw new Router.Failure(problem);
    }
    losses.require(
        Losses.Kind.OPEN_TARGET,
        problem
            + ". It would serve half-restored data, also after an interruption, so keep clients"
            + " away until the restore has finished.");
    return false;
  }

  /** Copies those of the files that a node would overwrite during the restore. */
  public void preserve(List<Path> sourceFiles) throws IOException {
    router.retry(() -> files.preserve(sourceFiles));
  }

  /** True if clients are kept away during {@link #write}. */
  public boolean closes() {
    return closes;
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
        if (closes) {
          closure.close();
          router.retry(this::awaitReplicas);
        }
        writeKeys(dataset, replacesAll, progress);
        router.retry(this::awaitReplicas);
        router.retry(this::countEvictions);
        if (!mayHaveLostWrites(before)) {
          if (closes) {
            open(dataset, before);
          }
          router.retry(shared::write);
          return expired;
        }
      } catch (IOException e) {
        if (closure.mayBeOpen() || !mayHaveLostWrites(before)) {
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

  private void open(Dataset dataset, List<Primary> before) throws IOException {
    long missing = dataset.keys() - expired - keys(); // Nothing expires in a closed target.
    if (missing > 0) {
      throw new IOException("the target lacks " + Units.count(missing, "restored key"));
    }
    closure.open(before);
    router.retry(this::awaitReplicas);
    if (mayHaveLostWrites(before)) {
      throw new IOException("a primary was replaced just as the target opened");
    }
    files.save();
    router.retry(this::countEvictions); // A closed cache evicts nothing.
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
    router.retry(() -> keepsExpired = closes && shared.hasEventStreams());
    progress.begin("Restoring keys", dataset.keys());
    for (Transfer transfer : transfers) {
      if (!keepsExpired && Dataset.isExpired(transfer.entry())) {
        expired++;
      } else {
        transfer.run(router, valueNotes);
      }
      progress.advance(1);
    }
    Batch batch = new Batch(router, true);
    dataset.forEachSmall(
        entry -> {
          if (!keepsExpired && Dataset.isExpired(entry)) {
            expired++;
          } else {
            batch.add(entry, entry.restore(entry.key(), entry.expiryMs()));
            valueNotes.write(entry, command -> batch.attach(entry, command));
          }
          progress.advance(1);
        });
    batch.send();
    indexes.end();
  }

  /** A new primary may lack acknowledged writes, outside strong mode or after a recorded loss. */
  private boolean mayHaveLostWrites(List<Primary> before) throws IOException {
    List<Sample> now = router.discover().stream().map(Primary::sample).toList();
    List<String> incarnations = now.stream().map(Closure::incarnation).toList();
    return before.stream()
        .map(Primary::sample)
        // A shard that has left has handed its keys over.
        .filter(
            old -> closes || !old.isStrong() || now.stream().anyMatch(each -> each.overrules(old)))
        .anyMatch(old -> !incarnations.contains(Closure.incarnation(old)));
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
      if (closes) {
        awaitStandby(primary, offset);
      }
    }
  }

  /** No commit waits for a standby site, and the first group's state opens all of its shards. */
  private void awaitStandby(Primary primary, long offset) throws IOException {
    Set<Address> nodes = primary.sample().siteMembers().keySet();
    long deadlineMs = System.currentTimeMillis() + POLLS * POLL_MS;
    while (router.primaries().getFirst().members().stream()
        .anyMatch(each -> nodes.contains(each.groupAddress()) && each.offset() < offset)) {
      if (System.currentTimeMillis() > deadlineMs) {
        notes.accept(
            "Warning: a replica or standby of " + primary.address() + " has not caught up yet.");
        return;
      }
      Pause.forMs(POLL_MS);
      router.discover();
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
