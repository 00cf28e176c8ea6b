package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.core.base.Generations;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.observe.InfoFields;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The seeds' group and, once that has {@code vigil-shards}, all shards. The first group's primary
 * lists them, and each primary speaks for its own slots.
 */
final class ShardsLayout implements Layout {
  /** Shorter than the silence after which a shard's loss can be accepted. */
  private static final long FAREWELL_MS = 3000;

  private final GroupLayout group;
  private final Generations generations;
  private final Map<String, Primary> lastById = new HashMap<>();

  /** By id: when a shard last answered, if that was recently. */
  private final Map<String, Long> answeredMs = new LinkedHashMap<>();

  /** The latest INFO that had the map; null without one. */
  private NodeView guide;

  /** Of the seeds' primary. */
  private String ownId = "";

  ShardsLayout(GroupLayout group, Generations generations) {
    this.generations = generations;
    this.group = group;
  }

  @Override
  public Set<Address> members() {
    Set<Address> members = new LinkedHashSet<>(group.members());
    if (guide != null) {
      guide.shards().forEach(shard -> members.addAll(NodeView.nodesOf(shard)));
    }
    return members;
  }

  @Override
  public List<Primary> primaries(List<Sample> all, long nowMs) {
    List<Sample> samples = withoutOverruled(all);
    List<Primary> own = group.primaries(samples, nowMs);
    Sample seen = own.isEmpty() ? null : own.getFirst().sample();
    if (seen != null) {
      ownId = seen.info().text("vigil_shard_id");
      boolean first = !seen.info().is("vigil_shard_is_first", "0");
      guide = first || guide == null ? withMap(seen) : guide;
      if (guide == null && seen.isOneOfSeveralShards()) {
        return List.of();
      }
    }
    if (guide == null) {
      return own;
    }
    Sample first = primaryOf(guide.shards().getFirst(), samples);
    guide = first == null || withMap(first) == null ? guide : first;
    // While it is alone, a group may be reached by other addresses than those in the map.
    boolean alone = guide.shards().size() == 1 && guide.shards().getFirst().is("id", ownId);
    List<Primary> primaries = new ArrayList<>();
    if (alone && !own.isEmpty()) {
      Primary primary = own.getFirst();
      primaries.add(describe(ownId, primary.address(), primary.sample(), primary.members()));
    } else {
      guide.shards().forEach(shard -> primaries.add(find(shard, samples)));
      excuseEmptyShards(primaries);
    }
    primaries.addAll(departed(nowMs));
    return primaries;
  }

  /** Such a primary does not count even while its successor is down. */
  private List<Sample> withoutOverruled(List<Sample> samples) {
    samples.forEach(each -> generations.observe(each.groupId(), each.lossEpoch()));
    return samples.stream()
        .filter(
            each -> !(each.isPrimary() && generations.overrule(each.groupId(), each.lossEpoch())))
        .toList();
  }

  private Primary find(InfoFields shard, List<Sample> samples) {
    List<Address> nodes = NodeView.nodesOf(shard);
    List<Sample> members = samples.stream().filter(each -> nodes.contains(each.address())).toList();
    Sample primary = primaryOf(shard, members);
    Primary last = lastById.get(shard.text("id"));
    Address address =
        primary != null ? primary.address() : last != null ? last.address() : nodes.getFirst();
    return describe(shard.text("id"), address, primary, members);
  }

  /** A silent shard is known to have no slot only while the others have all. */
  private static void excuseEmptyShards(List<Primary> primaries) {
    BitSet claimed = new BitSet();
    primaries.stream()
        .filter(each -> each.sample() != null)
        .forEach(each -> claimed.or(claimsOf(each.sample())));
    for (int i = 1; i < primaries.size(); i++) { // The first group has the other databases.
      Primary shard = primaries.get(i);
      if (shard.sample() == null
          ? claimed.cardinality() == KeySlot.COUNT
          : claimsOf(shard.sample()).isEmpty()) {
        primaries.set(i, withoutSlots(shard, shard.sample()));
      }
    }
  }

  /** Includes the slots in the last step of a move, at both its ends. */
  private static BitSet claimsOf(Sample primary) {
    BitSet slots = slotsOf(primary);
    slots.or(SlotRanges.parse(primary.info().text("vigil_shard_held_ranges")));
    return slots;
  }

  private static Primary withoutSlots(Primary shard, Sample sample) {
    return new Primary(
        shard.address(), sample, shard.members(), shard.epoch(), new BitSet(), shard.open(), false);
  }

  /**
   * A shard that leaves the map while it answers has been drained, unless a new group has its
   * addresses. It stays for a moment, so that its end is not taken for a loss of data.
   */
  private List<Primary> departed(long nowMs) {
    Set<Address> listed = new HashSet<>();
    Set<String> ids = new HashSet<>();
    for (InfoFields shard : guide.shards()) {
      String id = shard.text("id");
      ids.add(id);
      listed.addAll(NodeView.nodesOf(shard));
      if (lastById.get(id).sample() != null) {
        answeredMs.put(id, nowMs);
      }
    }
    answeredMs.values().removeIf(ms -> nowMs - ms > FAREWELL_MS);
    lastById.keySet().removeIf(id -> !ids.contains(id) && !answeredMs.containsKey(id));
    return answeredMs.keySet().stream()
        .filter(id -> !ids.contains(id))
        .map(id -> withoutSlots(lastById.get(id), null))
        .filter(shard -> !listed.contains(shard.address()))
        .toList();
  }

  private static Sample withMap(Sample node) {
    return node.shards().isEmpty() || node.shards().getFirst().is("id", "") ? null : node;
  }

  /** A new group at the same addresses has another id. */
  private static Sample primaryOf(InfoFields shard, List<Sample> samples) {
    List<Address> nodes = NodeView.nodesOf(shard);
    return samples.stream()
        .filter(each -> nodes.contains(each.address()) && each.isPrimary())
        .filter(each -> each.info().is("vigil_shard_id", shard.text("id")))
        .max(Comparator.comparingLong(each -> each.info().number("vigil_epoch")))
        .orElse(null);
  }

  private Primary describe(String id, Address address, Sample sample, List<Sample> members) {
    Primary last = lastById.get(id);
    BitSet slots = sample != null ? slotsOf(sample) : last != null ? last.slots() : new BitSet();
    long database = guide.info().number("vigil_shards_database");
    Primary now = new Primary(address, sample, members, -1 - database, slots, new BitSet(), true);
    lastById.put(id, now);
    return now;
  }

  /** It may already be deleting the keys of slots that it holds at the end of a move. */
  private static BitSet slotsOf(Sample primary) {
    BitSet slots = new BitSet();
    if (primary.info().is("vigil_shards_spread", "0")) {
      slots.set(0, KeySlot.COUNT);
    } else {
      slots.or(SlotRanges.parse(primary.info().text("vigil_shard_ranges")));
      slots.andNot(SlotRanges.parse(primary.info().text("vigil_shard_held_ranges")));
    }
    return slots;
  }
}
