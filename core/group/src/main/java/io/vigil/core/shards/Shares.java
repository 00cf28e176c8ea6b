package io.vigil.core.shards;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * How many slots each shard should own. They are stored, so that only a real change moves slots.
 */
final class Shares {
  static final String NOTE = "shares";

  /** The {@link #ideal} shares from which the stored ones began, before memory changed them. */
  static final String BASIS = "share-basis";

  /** A share may be off by this part of the average before all are computed again. */
  private static final int TOLERANCE = 10;

  /** Even a first group that is full of other databases keeps this part of its limit. */
  private static final int LEAST = 20;

  private Shares() {}

  /** In proportion to the memory for the spread database; a leaving shard gets none. */
  static Map<String, Integer> ideal(ShardMap map, Map<String, ShardHost.Load> loads) {
    double total = map.shards().stream().mapToDouble(each -> weight(each, loads)).sum();
    Map<String, Integer> shares = new LinkedHashMap<>();
    double sum = 0;
    int given = 0;
    for (Shard shard : map.shards()) {
      sum += weight(shard, loads);
      int end = (int) Math.round(KeySlot.COUNT * (sum / total));
      shares.put(shard.id(), end - given);
      given = end;
    }
    return shares;
  }

  private static double weight(Shard shard, Map<String, ShardHost.Load> loads) {
    return shard.leaving() ? 0 : capacityBytes(loads.get(shard.id()));
  }

  /** The memory for the spread database. */
  static long capacityBytes(ShardHost.Load load) {
    return Math.max(load.limitBytes() - load.wholeBytes(), 1 + load.limitBytes() / LEAST);
  }

  /** {@code stored} if it is for the same shards and near enough, or else {@code ideal}. */
  static Map<String, Integer> choose(Map<String, Integer> stored, Map<String, Integer> ideal) {
    int slack = KeySlot.COUNT / ideal.size() / TOLERANCE;
    boolean fits =
        stored.keySet().equals(ideal.keySet())
            && ideal.entrySet().stream()
                .allMatch(
                    each ->
                        Math.abs(each.getValue() - stored.get(each.getKey()))
                            <= (each.getValue() == 0 || stored.get(each.getKey()) == 0
                                ? 0
                                : slack));
    return fits ? stored : ideal;
  }

  /** Makes the slots that each shard has its share. */
  static void keepAsTheyAre(Shards node, List<ShardLink> all) {
    Map<String, Integer> shares = new LinkedHashMap<>();
    all.forEach(link -> shares.put(link.id, link.report.slots()));
    node.entries.note(NOTE, encode(shares));
  }

  static String encode(Map<String, Integer> shares) {
    return shares.entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue())
        .collect(Collectors.joining(","));
  }

  static Map<String, Integer> parse(String text) {
    Map<String, Integer> shares = new LinkedHashMap<>();
    for (String each : text == null ? new String[0] : text.split(",", -1)) {
      int at = each.indexOf('=');
      shares.put(
          each.substring(0, Math.max(0, at)),
          (int) Numbers.parseLong(each.substring(at + 1)).orElse(0));
    }
    return shares;
  }
}
