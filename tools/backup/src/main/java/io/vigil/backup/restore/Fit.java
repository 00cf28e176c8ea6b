package io.vigil.backup.restore;

import static io.vigil.admin.client.RedisConnection.words;
import static io.vigil.backup.restore.LargeValue.bytes;

import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Units;
import io.vigil.core.memory.Pages;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides whether a dataset fits into the memory of a target. Sizes are those that the keys had
 * after the replay, which holds for any Vigil. Another server is asked to measure samples.
 */
final class Fit {
  /** For the requests in flight, and for a table that has grown in another order. */
  private static final long MARGIN_BYTES = 1 << 20;

  /** No other server needs this many times Vigil's memory for the same data. */
  private static final int SAFE_RATIO = 8;

  /** A key's slots in Redis's tables, which MEMORY USAGE leaves out. */
  private static final int TABLE_BYTES = 12;

  /** A full node's data may exceed its limit by this part: half of what a cache keeps free. */
  private static final int OVERSHOOT = 64;

  /** The same where the size is an estimate from samples. */
  private static final int SAMPLED_OVERSHOOT = 8;

  private static final int TTL_BYTES = 36;
  private static final int SAMPLE_BYTES = 256 << 10;
  private static final long SAMPLING_ROOM_BYTES = 2 << 20;

  private final Router router;
  private final Dataset dataset;
  private final List<Transfer> transfers;
  private final boolean replacesAll;
  private final boolean closes;

  /** What the user should know. */
  final List<String> notes = new ArrayList<>();

  Fit(
      Router router,
      Dataset dataset,
      List<Transfer> transfers,
      boolean replacesAll,
      boolean closes) {
    this.router = router;
    this.dataset = dataset;
    this.transfers = transfers;
    this.replacesAll = replacesAll;
    this.closes = closes;
  }

  void check(Losses losses) throws IOException {
    for (Primary primary : router.primaries()) {
      InfoFields memory = router.info(primary.address(), "memory");
      long limit = limit(memory);
      boolean vigil = memory.has("vigil_maxmemory_effective");
      double ratio = vigil || need(primary, SAFE_RATIO) < free(memory) ? 1 : ratio(primary, memory);
      long need = need(primary, ratio);
      long kept = replacesAll ? 0 : memory.number("used_memory_dataset");
      long room = room(primary, memory, need);
      if (kept > 0 && need + kept > room) {
        kept = Math.max(0, kept - replacedBytes(primary));
      }
      // With an eviction policy, the keys that should stay would make way.
      boolean displaces = need > 0 && kept > 0 && need + kept > room && evicts(memory);
      kept = evicts(memory) ? 0 : kept;
      room -= kept;
      boolean fills =
          need > room && need <= fullBytes(memory) && takesExcess(primary, memory, need - room);
      if (!fills) {
        require(primary.sample(), need, room, limit);
      }
      if (displaces || (fills && !closes)) {
        losses.require(
            Losses.Kind.EVICTION,
            primary.address() + " would evict keys to make room. Raise maxmemory or the heap.");
      } else if (fills) {
        notes.add(
            "Warning: the data fill the memory of %s, so it may %s."
                .formatted(
                    primary.address(), evicts(memory) ? "evict some keys" : "refuse writes"));
      }
      for (Sample replica : primary.members()) {
        if (replica.info().has("vigil_version")
            && replica.isLinked()
            && replica.history().equals(primary.sample().history())) {
          checkReplica(replica, need + kept);
        }
      }
    }
  }

  /** The most that the node's own backup can need. */
  private static long fullBytes(InfoFields memory) {
    long limit = limit(memory);
    return limit
        + limit / (memory.has("vigil_maxmemory_effective") ? OVERSHOOT : SAMPLED_OVERSHOOT);
  }

  /** A closed node ignores {@code maxmemory}, as in a load. An open one must evict to go on. */
  private boolean takesExcess(Primary primary, InfoFields memory, long excess) throws IOException {
    if (closes) {
      return evicts(memory) || !isBoundByHeap(memory);
    }
    if (!evicts(memory) || (memory.number("maxmemory") == 0 && !isBoundByHeap(memory))) {
      return false;
    }
    boolean anyKey = memory.text("maxmemory_policy").startsWith("allkeys");
    long[] evictable = {0};
    dataset.forEach(
        entry -> {
          if ((anyKey || entry.expiryMs() >= 0) && primary.holds(entry.database(), entry.slot())) {
            evictable[0] += entry.memoryBytes();
          }
        });
    return evictable[0] >= excess;
  }

  private static boolean evicts(InfoFields memory) {
    return !memory.is("maxmemory_policy", "noeviction");
  }

  /** A replica ignores {@code maxmemory}, but not its heap. */
  private void checkReplica(Sample replica, long need) throws IOException {
    InfoFields memory = router.info(replica.address(), "memory");
    if (isBoundByHeap(memory)) {
      require(replica, need, evicts(memory) ? fullBytes(memory) : limit(memory), limit(memory));
    }
  }

  private static void require(Sample node, long need, long room, long limit) throws IOException {
    if (need > room) {
      throw new Router.Failure(
          ("the restore needs %s of memory on %s, which has room for %s below its limit of %s."
                  + " Raise maxmemory or the heap, or start a new server with --dir")
              .formatted(
                  Units.size(need),
                  node.address(),
                  Units.size(Math.max(0, room)),
                  Units.size(limit)));
    }
  }

  private static long limit(InfoFields memory) {
    for (String field : List.of("vigil_maxmemory_effective", "maxmemory", "total_system_memory")) {
      if (memory.number(field) > 0) {
        return memory.number(field);
      }
    }
    return Long.MAX_VALUE;
  }

  private static long free(InfoFields memory) {
    return limit(memory) - memory.number("used_memory");
  }

  private static boolean isBoundByHeap(InfoFields memory) {
    return memory.has("vigil_maxmemory_effective") && limit(memory) != memory.number("maxmemory");
  }

  /** The most that data may take on an empty node. */
  private long room(Primary primary, InfoFields memory, long need) {
    long limit = limit(memory);
    if (isBoundByHeap(memory) && !evicts(memory)) {
      // The limit is on whole pages, in which each size of value leaves a slab partly empty.
      return limit / Pages.PAGE_BYTES * Pages.PAGE_BYTES - dataset.slackBytes(need) - MARGIN_BYTES;
    }
    InfoFields replication = primary.sample().info();
    long backlog =
        replication.is("repl_backlog_active", "1")
            ? Math.min(
                replication.number("repl_backlog_size"),
                replication.number("repl_backlog_histlen") + need)
            : 0;
    return limit
        - memory.number("used_memory_startup")
        - memory.number("mem_clients_normal")
        - memory.number("used_memory_scripts")
        - backlog
        - MARGIN_BYTES;
  }

  /** The peak: large values come first, and one may need memory beyond its own while it arrives. */
  private long need(Primary primary, double ratio) {
    double scale = ratio * dataset.overheadRatio();
    long peak = (long) (dataset.memoryBytes(primary) * scale);
    long sum = 0;
    for (Transfer transfer : transfers) {
      if (primary.holds(transfer.entry().database(), transfer.entry().slot())) {
        sum += (long) (transfer.entry().memoryBytes() * scale);
        peak = Math.max(peak, sum + transfer.extraBytes());
      }
    }
    return peak;
  }

  /** What the keys of the same names take now; 0 if the user may not ask. */
  private long replacedBytes(Primary primary) throws IOException {
    long[] total = {0};
    int[] database = {0};
    List<List<byte[]>> questions = new ArrayList<>();
    Router.Task ask =
        () -> {
          for (Reply reply : router.call(primary.address(), database[0], List.copyOf(questions))) {
            total[0] += reply instanceof Reply.Int size ? size.value() : 0;
          }
          questions.clear();
        };
    Dataset.Sink add =
        entry -> {
          if (entry.database() != database[0] || questions.size() == 1000) {
            ask.run();
            database[0] = entry.database();
          }
          if (primary.holds(entry.database(), entry.slot())) {
            questions.add(usage(entry.key()));
          }
        };
    dataset.forEach(add);
    ask.run();
    return total[0];
  }

  private static List<byte[]> usage(byte[] key) {
    return List.of(bytes("MEMORY"), bytes("USAGE"), key, bytes("SAMPLES"), bytes(0));
  }

  /** How much more memory than Vigil this server needs, judged by a value of each kind and size. */
  private double ratio(Primary primary, InfoFields memory) throws IOException {
    byte[] key = Preflight.probeKey(primary);
    double own = 0;
    double theirs = 0;
    for (Dataset.Stratum stratum : dataset.strata()) {
      double measured =
          key == null || free(memory) < SAMPLING_ROOM_BYTES
              ? -1
              : measure(primary, key, stratum.sample);
      if (measured < 0) {
        notes.add(
            "Warning: %s is too full to measure samples, or denies MULTI, MEMORY or DEL. The data"
                    .formatted(primary.address())
                + " may need more memory there than the check assumed.");
        return 1;
      }
      own += stratum.memoryBytes;
      theirs += stratum.memoryBytes * measured / stratum.sample.memoryBytes();
    }
    return own == 0 ? 1 : theirs / own;
  }

  /** Stores a value, or the start of a large one, for the length of a transaction. -1 if denied. */
  private double measure(Primary primary, byte[] key, Dataset.Entry sample) throws IOException {
    List<List<byte[]>> commands = new ArrayList<>(List.of(words("MULTI")));
    double share = 1;
    if (sample.isLarge()) {
      LargeValue value = new LargeValue(sample);
      long[] taken = {0};
      value.commands(
          key,
          command -> {
            if (taken[0] < SAMPLE_BYTES) {
              taken[0] += LargeValue.size(command);
              commands.add(command);
            }
          });
      if (!sample.isCollection() || taken[0] == 0 || taken[0] > 2 * SAMPLE_BYTES) {
        return Math.max(sample.memoryBytes(), sample.serializedBytes()); // Mostly plain bytes.
      }
      share = (double) taken[0] / value.commandBytes;
    } else {
      commands.add(sample.restore(key, -1));
    }
    commands.addAll(List.of(usage(key), List.of(bytes("DEL"), key), words("EXEC")));
    Reply reply = router.alone(primary.address(), commands).getLast();
    if (!(reply instanceof Reply.Array results)
        || !(results.elements().get(results.elements().size() - 2) instanceof Reply.Int size)) {
      return -1;
    }
    long perKey = sample.key().length - key.length + TABLE_BYTES;
    return Math.max(1, size.value() / share + perKey + (sample.expiryMs() < 0 ? 0 : TTL_BYTES));
  }
}
