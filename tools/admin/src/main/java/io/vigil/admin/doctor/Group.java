package io.vigil.admin.doctor;

import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.Watch;
import java.util.List;
import java.util.stream.Stream;

/**
 * A primary and the replicas that could replace it: a group of either kind, a shard, or neither.
 *
 * @param witnesses more than one only by mistake
 */
record Group(
    String name,
    Member primary,
    List<Member> replicas,
    List<Watch> watches,
    List<Member> witnesses) {
  Group(String name, Member primary, List<Member> replicas, List<Watch> watches) {
    this(name, primary, replicas, watches, List.of());
  }

  /** All members except the primary. */
  List<Member> followers() {
    return Stream.concat(replicas.stream(), witnesses.stream()).toList();
  }

  /** As {@link #nodes}, for the checks that apply to a witness too. */
  List<Member> nodesAndWitnesses() {
    return Stream.concat(nodes().stream(), witnesses.stream().filter(Member::isKnown)).toList();
  }

  /** The data nodes that could be examined. */
  List<Member> nodes() {
    return Stream.concat(Stream.of(primary), replicas.stream()).filter(Member::isDataNode).toList();
  }

  boolean isStrong() {
    return (primary.isKnown() ? List.of(primary) : nodes())
        .stream().anyMatch(each -> each.info.is("vigil_consistency", "strong"));
  }

  boolean isShard() {
    return nodes().stream().anyMatch(Member::isClustered);
  }

  /** The lowest value of a directive, which is all that holds after any failover. */
  long weakest(String directive) {
    return nodes().stream().mapToLong(each -> each.config.number(directive)).min().orElse(0);
  }

  long knownSentinels() {
    return watches.stream()
        .mapToLong(each -> each.primary().number("num-other-sentinels") + 1)
        .max()
        .orElse(0);
  }

  @Override
  public String toString() {
    return name;
  }
}
