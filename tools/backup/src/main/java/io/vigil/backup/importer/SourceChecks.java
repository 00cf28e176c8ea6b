package io.vigil.backup.importer;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Units;
import io.vigil.core.base.KeySlot;
import io.vigil.core.observe.InfoFields;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What must hold of a running source, however it is copied. */
final class SourceChecks {
  private static final long MOST_SKEW_MS = 1000;

  private final Side source;
  private final Side target;
  private final Report report;

  /** By run id, as each primary was first seen. */
  private final Map<String, Headroom> firstSeen = new HashMap<>();

  SourceChecks(Side source, Side target, Report report) {
    this.source = source;
    this.target = target;
    this.report = report;
  }

  void requireDistinct() throws IOException {
    source.primaries();
    List<String> own = target.samples().stream().map(Sample::runId).toList();
    if (source.samples().stream().anyMatch(each -> own.contains(each.runId()))) {
      throw new Refused("the target is the source, or replicates it");
    }
  }

  /** Returns the primaries, once no slot is moving. */
  List<Primary> awaitLayout(boolean waits) throws IOException {
    while (true) {
      List<Primary> primaries = source.primaries();
      BitSet stable = new BitSet();
      primaries.forEach(each -> stable.xor(each.slots()));
      primaries.forEach(each -> stable.andNot(each.open()));
      if (primaries.getFirst().sample().isOneOfSeveralShards()) {
        throw new Refused("the source is Vigil with several shards: copy it with vigil backup");
      }
      if (stable.cardinality() == KeySlot.COUNT) {
        return primaries;
      }
      String obstacle =
          "a slot of the source is moving or has no owner. See redis-cli --cluster check";
      if (!waits) {
        throw new Refused(obstacle);
      }
      report.sayOnce("Waiting: " + obstacle + ".");
      Pause.forMs(1000);
    }
  }

  /** True if the same shards have the same slots, whichever nodes are their primaries. */
  static boolean isSameLayout(List<Primary> before, List<Primary> now) {
    return before.size() == now.size()
        && now.stream().allMatch(each -> each.open().isEmpty())
        && now.stream()
            .map(Primary::slots)
            .toList()
            .containsAll(before.stream().map(Primary::slots).toList());
  }

  void requireLayout(List<Primary> before) throws IOException {
    if (!isSameLayout(before, source.primaries())) {
      throw new IOException("a slot of the source has moved");
    }
  }

  /** Throws if being read would make a primary evict keys or refuse writes. */
  void requireHeadroom(List<Primary> primaries, boolean scans) throws IOException {
    for (Primary primary : primaries) {
      String node = source.describe(primary.address());
      InfoFields info = source.info(primary.address(), "default");
      Headroom room = Headroom.of(info);
      firstSeen.putIfAbsent(primary.sample().runId(), room);
      if (room.evictedKeys() > 0) {
        report.sayOnce("Warning: " + node + " has evicted keys before, which the copy will lack.");
      }
      if (scans && room.isTooFullToScan()) {
        throw new Refused(
            "%s has only %s free, so reading it could evict keys. %s"
                .formatted(node, Units.size(room.freeBytes()), Headroom.REMEDY));
      }
      long backlog = info.is("repl_backlog_active", "0") ? info.number("repl_backlog_size") : 0;
      if (!scans && backlog > room.freeBytes()) {
        String problem =
            "%s has no memory left for the replication backlog of %s that the import starts"
                .formatted(node, Units.size(backlog));
        if (!room.evicts() || room.evictedKeys() == 0) {
          throw new Refused(problem + ". Raise its maxmemory, or lower its repl-backlog-size");
        }
        // A cache in use is always full, and would fill a higher limit too.
        report.sayOnce("Warning: " + problem + ", so it will evict that much more.");
      }
    }
  }

  void requireNoEvictions(List<Primary> primaries) throws IOException {
    for (Primary primary : primaries) {
      Headroom.of(source.info(primary.address(), "stats"))
          .requireNoEvictionSince(
              firstSeen.get(primary.sample().runId()), source.describe(primary.address()));
    }
  }

  /** Why closed primaries would still take writes; empty if they would not. */
  List<String> fenceLeaks(List<Primary> primaries) throws IOException {
    List<String> leaks = new ArrayList<>();
    for (Primary primary : primaries) {
      if (primary.sample().isBeforeRedis7()) {
        InfoFields info = source.info(primary.address(), "all");
        if (info.has("cmdstat_eval") || info.has("cmdstat_evalsha")) {
          leaks.add(
              source.describe(primary.address())
                  + " runs scripts, which ignore min-replicas-to-write before Redis 7.0");
        }
      }
    }
    return leaks;
  }

  void check(List<Primary> primaries, Findings findings) throws IOException {
    List<Primary> shards = target.primaries();
    Skew own = skew(target, shards.getFirst().address());
    for (Primary primary : primaries) {
      String node = source.describe(primary.address());
      String version = primary.sample().info().text("redis_version");
      if (version.matches("[1-4]\\..*")) {
        findings.add(node + " runs Redis " + version + ". Before 5.0, import its RDB files");
      }
      Skew other = skew(source, primary.address());
      long apartMs = Math.max(other.leastMs - own.mostMs, own.leastMs - other.mostMs);
      if (apartMs > MOST_SKEW_MS) {
        findings.add(
            "the clocks of "
                + node
                + " and the target differ by "
                + Report.seconds(apartMs)
                + ", which would change every TTL. Synchronize them");
      }
    }
    if (shards.size() > 1 && primaries.getFirst().sample().clusterNodes().isEmpty()) {
      report.sayOnce(
          "Warning: the source is no cluster. On shards, commands, transactions and scripts over"
              + " several slots fail.");
    }
  }

  /** The bounds of a node's clock minus this process's. */
  private record Skew(long leastMs, long mostMs) {}

  private static Skew skew(Side side, Address node) throws IOException {
    long beforeMs = Report.nowMs();
    long ms = timeMs(side, node);
    return new Skew(ms - Report.nowMs(), ms - beforeMs);
  }

  private static long timeMs(Side side, Address node) throws IOException {
    return ExpiryTimes.milliseconds(side.require(node, "TIME"));
  }

  static long latestTimeMs(Side side, List<Primary> primaries) throws IOException {
    long nowMs = 0;
    for (Primary primary : primaries) {
      nowMs = Math.max(nowMs, timeMs(side, primary.address()));
    }
    return nowMs;
  }
}
