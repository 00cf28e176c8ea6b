package io.vigil.backup.importer;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;

/** What must hold of a running source, however it is copied. */
record SourceChecks(Side source, Side target, Report report) {
  private static final long MOST_SKEW_MS = 1000;

  void requireDistinct() throws IOException {
    List<String> own = target.samples().stream().map(Sample::runId).toList();
    if (source.samples().stream().anyMatch(each -> own.contains(each.runId()))) {
      throw new Refused("the target is the source, or replicates it");
    }
  }

  /** Returns the primaries, once no slot is moving. */
  List<Primary> awaitLayout() throws IOException {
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
      report.sayOnce(
          "Waiting: a slot of the source is moving or has no owner. See redis-cli --cluster"
              + " check.");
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

  void check(List<Primary> primaries) throws IOException {
    List<Primary> shards = target.primaries();
    Skew own = skew(target, shards.getFirst().address());
    for (Primary primary : primaries) {
      String node = source.describe(primary.address());
      String version = primary.sample().info().text("redis_version");
      if (Numbers.leadingLong(version) < 7) {
        throw new Refused(node + " runs Redis " + version + ". Before 7.0, import its RDB files");
      }
      Skew other = skew(source, primary.address());
      long apartMs = Math.max(other.leastMs - own.mostMs, own.leastMs - other.mostMs);
      if (apartMs > MOST_SKEW_MS) {
        throw new Refused(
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

  static long timeMs(Side side, Address node) throws IOException {
    List<Reply> time = side.require(node, "TIME").elements();
    return Long.parseLong(time.get(0).asText()) * 1000
        + Long.parseLong(time.get(1).asText()) / 1000;
  }

  /** The names of the source's users, in parentheses; empty if it does not tell them. */
  String users(Primary primary) throws IOException {
    List<Reply> users = source.call(primary.address(), "ACL", "USERS").elements();
    return users.isEmpty()
        ? ""
        : users.stream().map(Reply::utf8).collect(Collectors.joining(", ", " (", ")"));
  }
}
