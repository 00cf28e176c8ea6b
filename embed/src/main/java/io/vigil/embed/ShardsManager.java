package io.vigil.embed;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.node.Node;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.router.LocalSlots;
import io.vigil.embed.Waiting.Deadline;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Runs several self-managed groups as the shards of one deployment. */
final class ShardsManager implements GroupManager {
  private static final String RANGES = "vigil_shard_ranges";

  private final GroupPlan plan;
  private final Faults faults;
  private final List<VigilServer> servers;
  private final List<SelfManager> shards = new ArrayList<>();

  ShardsManager(GroupPlan plan, Faults faults, List<VigilServer> servers) {
    this.plan = plan;
    this.faults = faults;
    this.servers = servers;
  }

  @Override
  public void start(Deadline deadline) {
    while (shards.size() < plan.shards()) {
      SelfManager shard = new SelfManager(plan, faults, new ArrayList<>());
      try {
        shard.begin(shards.size());
      } finally {
        servers.addAll(shard.servers());
      }
      shards.add(shard);
    }
    shards.forEach(shard -> shard.awaitWhole(deadline));
    awaitBalanced(info -> info.number("vigil_shards_count") == shards.size(), deadline);
  }

  private void awaitBalanced(Predicate<InfoFields> condition, Deadline deadline) {
    Predicate<InfoFields> balanced =
        condition.and(info -> info.is("vigil_shards_state", "balanced"));
    while (!Waiting.allWithin(
        List.of(primary().when(node -> balanced.test(info(node, "replication")))), RECHECK)) {
      if (deadline.left().isZero()) {
        String awaited = field(primary(), "vigil_shard_waiting_for");
        throw new VigilException(
            "timed out waiting for "
                + (awaited.isEmpty() ? "the shards to get their slots" : awaited));
      }
    }
  }

  private static InfoFields info(Node node, String section) {
    return InfoFields.parse(node.observed().info.render(List.of(section)));
  }

  private static String field(VigilServer server, String name) {
    return Waiting.answer(server.ask(node -> info(node, "replication").text(name)));
  }

  @Override
  public VigilServer primary() {
    return shards.get(0).primary();
  }

  @Override
  public List<VigilServer> primaries() {
    return shards.stream().map(SelfManager::primary).toList();
  }

  @Override
  public VigilServer primaryOf(String key) {
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    int slot = KeySlot.of(bytes, 0, bytes.length);
    for (SelfManager shard : shards) {
      VigilServer primary = shard.primary();
      List<VigilServer> witnesses = shard.responsive();
      if ((witnesses.contains(primary) ? List.of(primary) : witnesses)
          .stream().anyMatch(each -> SlotRanges.parse(field(each, RANGES)).get(slot))) {
        return primary;
      }
    }
    throw new VigilException("no running server has the slot of the key " + key);
  }

  private SelfManager shardOf(VigilServer server) {
    return shards.stream()
        .filter(shard -> shard.servers().contains(server))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("node " + server + " is not in this group"));
  }

  @Override
  public VigilServer awaitFailover(VigilServer former, Deadline deadline) {
    return shardOf(former).awaitFailover(former, deadline);
  }

  @Override
  public void requestFailover(VigilServer primary, Deadline deadline) {
    shardOf(primary).requestFailover(primary, deadline);
  }

  @Override
  public void heal(Deadline deadline) {
    VigilNode.revive(servers);
    shards.forEach(shard -> shard.heal(deadline));
    awaitBalanced(info -> true, deadline);
  }

  /** Each primary flushes its own slots, and gets the empty set of functions from the first. */
  @Override
  public void clear(List<VigilServer> awaited) {
    primary().call("FUNCTION", "FLUSH", "SYNC");
    for (SelfManager shard : shards) {
      VigilServer primary = shard.primary();
      String ranges = field(primary, RANGES);
      if (!ranges.isEmpty()) {
        primary.call(LocalSlots.PART, ranges, "FLUSHALL", "SYNC");
      }
      primary.call("SCRIPT", "FLUSH", "SYNC");
      Waiting.answer(primary.when(node -> info(node, "memory").number("number_of_libraries") == 0));
      primary.awaitApplied(
          primary.othersIn(shard.servers()).stream().filter(awaited::contains).toList());
    }
    faults.resetClock();
  }
}
