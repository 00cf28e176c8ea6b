package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.core.base.KeySlot;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * One primary and its replicas, with or without Sentinels. Addresses get reused, so a node belongs
 * to the group only if the user or a Sentinel named it, or if it shares a history with a member.
 */
final class GroupLayout implements Layout {
  /** A node that no member has named for this long, while a primary served, is forgotten. */
  private static final long FORGET_MS = 60_000;

  private static final String NO_HISTORY = "0".repeat(40);

  private final Set<Address> seeds;
  private final Set<Address> reachedDirectly = new HashSet<>();
  private final Set<String> histories;
  private final Map<Address, Long> namedMs = new LinkedHashMap<>();
  private final BitSet allSlots = new BitSet();
  private Sample current;

  /** {@code histories} are those that the group is known to have had. */
  GroupLayout(List<Address> seeds, Set<String> histories) {
    this.seeds = new HashSet<>(seeds);
    this.histories = new HashSet<>(histories);
    allSlots.set(0, KeySlot.COUNT);
  }

  @Override
  public Set<Address> members() {
    return namedMs.keySet();
  }

  @Override
  public List<Primary> primaries(List<Sample> samples, long nowMs) {
    Watch watch =
        samples.stream()
            .map(Sample::watch)
            .filter(Objects::nonNull)
            .max(Comparator.comparingLong(each -> each.primary().number("config-epoch")))
            .orElse(null);
    // A witness leads to the other nodes, but is no copy.
    List<Sample> nodes =
        withoutDetours(trusted(samples, watch, nowMs)).stream()
            .filter(each -> !each.isWitness())
            .toList();
    Address named = watch == null ? null : Address.of(watch.primary());
    Sample best =
        nodes.stream()
            .filter(each -> each.isPrimary() && mayLead(each, nodes, named))
            .max(
                Comparator.comparing((Sample each) -> each.address().equals(named))
                    // After a forced promotion, the old primary may still have more replicas.
                    .thenComparingLong(Sample::lossEpoch)
                    .thenComparingLong(each -> followers(each, nodes))
                    .thenComparingLong(each -> each.info().number("vigil_epoch"))
                    .thenComparing(this::isCurrent))
            .orElse(null);
    if (best != null) {
      // One process can have several addresses.
      String runId = best.runId();
      best =
          nodes.stream()
              .filter(each -> isCurrent(each) && each.isPrimary() && each.runId().equals(runId))
              .findAny()
              .orElse(best);
      List<Address> answering = samples.stream().map(Sample::address).toList();
      if (current == null && !Collections.disjoint(seeds, answering)) {
        seeds.retainAll(answering); // One that comes up later must show that it belongs.
      }
      current = best;
      namedMs.put(best.address(), nowMs);
      namedMs.values().removeIf(ms -> nowMs - ms > FORGET_MS);
    }
    return current == null
        ? List.of()
        : List.of(new Primary(current.address(), best, nodes, 0, allSlots, new BitSet(), true));
  }

  /**
   * A proxy answers INFO as the primary does, but carries no replication stream. Another address
   * counts only for a node that has never answered at its own, as behind a port mapping.
   */
  private List<Sample> withoutDetours(List<Sample> nodes) {
    nodes.stream().map(Sample::address).forEach(reachedDirectly::add);
    return nodes.stream()
        .filter(
            each ->
                each.address().equals(each.groupAddress())
                    || !reachedDirectly.contains(each.groupAddress()))
        .toList();
  }

  private List<Sample> trusted(List<Sample> samples, Watch watch, long nowMs) {
    Set<Address> vouched = new HashSet<>(seeds);
    if (watch != null) {
      watch.dataNodes().forEach(each -> vouched.add(Address.of(each)));
      vouched.forEach(each -> namedMs.put(each, nowMs));
      watch.peers().forEach(each -> namedMs.put(Address.of(each), nowMs));
    }
    samples.stream()
        .filter(each -> seeds.contains(each.address()))
        .forEach(each -> vouched.add(each.source()));
    List<Sample> nodes =
        samples.stream()
            .filter(each -> each.watch() == null)
            .filter(
                each ->
                    vouched.contains(each.address()) || isCurrent(each) || each.hadAny(histories))
            .toList();
    for (Sample node : nodes) {
      histories.add(node.history());
      histories.add(node.previousHistory());
      node.neighbours(true).forEach(each -> namedMs.put(each, nowMs));
    }
    histories.remove(NO_HISTORY);
    return nodes;
  }

  /** A former primary that returns must not take the place of one that is only slow to answer. */
  private boolean mayLead(Sample node, List<Sample> nodes, Address named) {
    if (current != null && current.overrules(node)) {
      return false;
    }
    return current == null
        || isCurrent(node)
        || node.isStrong()
        || node.address().equals(named)
        || node.previousHistory().equals(current.history())
        || followers(node, nodes) > 0;
  }

  private boolean isCurrent(Sample node) {
    return current != null && node.address().equals(current.address());
  }

  private static long followers(Sample primary, List<Sample> nodes) {
    return nodes.stream()
        .filter(each -> each.isLinked() && each.history().equals(primary.history()))
        .map(Sample::runId)
        .distinct()
        .count();
  }
}
